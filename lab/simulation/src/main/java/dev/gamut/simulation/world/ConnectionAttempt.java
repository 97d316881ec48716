package dev.gamut.simulation.world;

import dev.gamut.io.Caller;
import dev.gamut.simulation.event.Event;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.event.TraceEvent;
import java.util.List;

/// One attempt to connect: a request on its way, then the acceptance or refusal on its way back; or
/// silence, and a timeout, when a machine or a link is gone. A paused process cannot complete the
/// handshake, so that attempt times out too.
final class ConnectionAttempt {
  private static final long TIMEOUT_NANOS_MIN = 1_000_000_000L;
  private static final long TIMEOUT_NANOS_MAX = 10_000_000_000L;
  private static final long REQUEST_BYTES = 64;

  private final SimulatedWorld world;
  private final SimulatedProcess caller;
  private final String address;
  private final SimulatedConnection clientEnd;
  private final Caller proven;

  /// @param proven what the caller proves of itself
  ConnectionAttempt(SimulatedWorld world, SimulatedConnection clientEnd, Caller proven) {
    this.world = world;
    this.clientEnd = clientEnd;
    this.caller = clientEnd.owner;
    this.address = clientEnd.remote();
    this.proven = proven;
  }

  void failAfter(long nanos, String reason) {
    later(
        world.nowNanos() + nanos,
        () -> {
          world.record(TraceEvent.DIAL_FAILED, caller.machine(), 0, 0, 0);
          clientEnd.end(reason);
        });
  }

  void reach(List<SimulatedProcess.Listener> listeners, SeededRandom draws) {
    SimulatedMachine from = caller.machine();
    SimulatedMachine to = listeners.getFirst().process().machine();
    clientEnd.relay = caller.relayTo(to);
    ConnectionPath out = new ConnectionPath(from, clientEnd.relay, to);
    ConnectionPath back = new ConnectionPath(to, clientEnd.relay, from);
    long timeout = draws.between(TIMEOUT_NANOS_MIN, TIMEOUT_NANOS_MAX);
    long pick = draws.nextLong() >>> 1;
    later(
        world.nowNanos() + out.delay(REQUEST_BYTES, draws),
        () -> {
          if (out.checkBlocked() || back.checkBlocked() || !to.isPowered() || to.isPaused()) {
            failAfter(timeout, "connecting to " + address + " timed out");
          } else {
            arrive(listeners, back.delay(REQUEST_BYTES, draws), pick);
          }
        });
  }

  private void arrive(List<SimulatedProcess.Listener> listeners, long backNanos, long pick) {
    List<SimulatedProcess.Listener> live =
        listeners.stream().filter(l -> l.process().isAlive() && !l.process().isDraining()).toList();
    if (live.isEmpty()) {
      failAfter(backNanos, address + " refuses connections");
      return;
    }
    accept(live.get((int) (pick % live.size())), world.nowNanos() + backNanos);
  }

  private void accept(SimulatedProcess.Listener listener, long openedAt) {
    SimulatedProcess server = listener.process();
    SimulatedConnection serverEnd =
        new SimulatedConnection(
            server, listener.loop(), listener.handler(), caller.machine().name());
    long number = world.network().opened(clientEnd);
    serverEnd.caller(proven);
    clientEnd.join(serverEnd, number, openedAt);
    world.record(TraceEvent.CONNECTED, server.machine(), caller.machine().number(), number, 0);
    serverEnd.open();
    later(openedAt, () -> openOrEnd(serverEnd));
  }

  private void openOrEnd(SimulatedConnection serverEnd) {
    if (caller.isAlive()) {
      clientEnd.open();
    } else {
      serverEnd.end("reset by peer");
    }
  }

  private void later(long time, Runnable task) {
    world.schedule(time, Event.of(task));
  }
}

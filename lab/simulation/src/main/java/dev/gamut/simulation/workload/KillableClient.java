package dev.gamut.simulation.workload;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.io.Connection;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.nemesis.ClientNemesis;
import dev.gamut.simulation.pairs.CoverageFeature;
import dev.gamut.simulation.workload.LogicalProcess.Seat;
import dev.gamut.simulation.world.TappedConnections;
import java.util.function.Supplier;

/// The client of one application or background worker, which [ClientNemesis] can kill without the
/// other workloads of its machine.
///
/// The cluster sees a process that dies: requests that were sent still arrive, nothing follows
/// them, and the connections close. The replacement has a new client ID and no catalog. Pending
/// calls end as those of a closed client do, with an unknown outcome if they may have been applied,
/// so that the workload can record them in its history.
public final class KillableClient implements ClientNemesis.Victim {
  private final Seat seat;
  private final String name;
  private final Runnable onKilled;
  private Instance current;

  private KillableClient(Seat seat, String name, Runnable onKilled) {
    this.seat = seat;
    this.name = name;
    this.onKilled = onKilled;
    this.current = new Instance();
  }

  /// Returns the current instance of a client. In a run without kills, that is always the shared
  /// client of the machine, which costs less.
  ///
  /// @param onKilled runs on the client's loop after each kill
  static Supplier<ClientCore> of(Seat seat, String name, Runnable onKilled) {
    if (seat.process().machine().world().mix().rate(FaultKind.CLIENT_KILLED) == 0) {
      return seat::core;
    }
    KillableClient client = new KillableClient(seat, name, onKilled);
    seat.load().killableClients().add(client);
    return () -> client.current.core;
  }

  public static Supplier<ClientCore> of(Seat seat, String name) {
    return of(seat, name, () -> {});
  }

  @Override
  public boolean isSending() {
    return current.isSending;
  }

  /// Replaces the instance immediately, even if the machine is paused, so that a call that starts
  /// after the faults have healed never goes to a dead one.
  @Override
  public void kill() {
    Instance killed = current;
    current = new Instance();
    post(killed.core::close);
    post(onKilled);
  }

  private void post(Runnable task) {
    seat.process().loops().getFirst().post(task);
  }

  @Override
  public String toString() {
    return name + " on " + seat.process().machine();
  }

  private final class Instance implements TappedConnections.Tap {
    private final ClientCore core;
    private boolean isSending;

    Instance() {
      Connection.Dialer nodes = seat.load().dialer(seat.process(), CoverageFeature.LIBRARY);
      core =
          LogicalProcess.client(
              seat.process(),
              seat.load().configForNewClient(),
              (address, handler) -> nodes.dial(address, new TappedConnections(handler, this)));
      post(core::prepare);
    }

    @Override
    public void receives(Bytes frame) {}

    @Override
    public void sends(Connection connection, Bytes frame) {
      if (current == this) {
        isSending = true;
        connection.send(frame);
        isSending = false;
      }
    }
  }
}

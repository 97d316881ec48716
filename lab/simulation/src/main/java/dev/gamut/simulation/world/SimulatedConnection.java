package dev.gamut.simulation.world;

import dev.gamut.base.Bytes;
import dev.gamut.io.Caller;
import dev.gamut.io.Connection;
import dev.gamut.simulation.event.TraceEvent;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One end of a connection. Its owner hears `opened` once and, whatever ends it, `closed` once.
public final class SimulatedConnection implements Connection {
  final SimulatedProcess owner;
  private final SimulatedWorld world;
  final SimulatedLoop loop;
  private final Handler handler;
  private final String remote;
  private @Nullable SimulatedStream outgoing;
  private @Nullable SimulatedStream incoming;
  @Nullable SimulatedMachine relay;
  private long number;
  private long acceptedAtNanos = UNKNOWN;
  private Caller caller = Caller.ANYBODY;
  private boolean isClientEnd;
  private boolean over;
  private boolean closedHere;

  SimulatedConnection(SimulatedProcess owner, SimulatedLoop loop, Handler handler, String remote) {
    this.owner = owner;
    this.world = owner.machine().world();
    this.loop = loop;
    this.handler = handler;
    this.remote = remote;
  }

  /// Makes this the client's end and `server` the other.
  ///
  /// @param openedAt when the client will know that it is connected
  void join(SimulatedConnection server, long newNumber, long openedAt) {
    server.relay = relay;
    MessageFaults.OfConnection faults = world.messageFaults().new OfConnection(this, server);
    SimulatedStream out = new SimulatedStream(world, this, server, openedAt, faults);
    SimulatedStream back = new SimulatedStream(world, server, this, openedAt, faults);
    isClientEnd = true;
    outgoing = out;
    incoming = back;
    server.outgoing = back;
    server.incoming = out;
    acceptedAtNanos = server.owner.clock().monotonicNanos();
    number = newNumber;
    server.number = newNumber;
    owner.connections.add(this);
    server.owner.connections.add(server);
  }

  void open() {
    loop.post(() -> handler.opened(this));
  }

  @Override
  public void send(Bytes frame) {
    if (!over && owner.isAlive()) {
      world.network().steps().connectionFrame(this, incoming().source.owner.machine(), frame);
      outgoing().add(frame);
    }
  }

  @Override
  public long queuedBytes() {
    return outgoing == null ? 0 : outgoing.queuedBytes();
  }

  @Override
  public void close() {
    if (!over && owner.isAlive()) {
      closedHere = true;
      outgoing().finish("closed by peer");
      end("closed here");
    }
  }

  @Override
  public String remote() {
    return remote;
  }

  /// What the other end has proven of itself.
  void caller(Caller proven) {
    caller = proven;
  }

  @Override
  public Caller caller() {
    return caller;
  }

  @Override
  public long acceptedAtNanos() {
    return acceptedAtNanos;
  }

  /// The connection has ended for this end.
  void end(String reason) {
    if (over) {
      return;
    }
    over = true;
    owner.connections.remove(this);
    world.record(
        TraceEvent.CONNECTION_CLOSED, owner.machine(), otherMachine(), number, reason.length());
    loop.post(() -> handler.closed(this, reason));
  }

  /// The process of this end has ended.
  ///
  /// @param told whether its kernel tells the other end
  void ownerEnded(boolean told) {
    over = true;
    if (told) {
      outgoing().finish("reset by peer");
    }
  }

  /// Breaks the connection for both ends at once.
  public void reset(String reason) {
    outgoing().clear();
    incoming().clear();
    incoming().source.end(reason);
    end(reason);
  }

  void receive(Bytes frame) {
    if (!closedHere) {
      handler.receive(this, frame);
    }
  }

  /// Delivers the other end's request to close the connection.
  void receiveDrainNotice() {
    if (!over) {
      handler.draining();
    }
  }

  long number() {
    return number;
  }

  boolean isClientEnd() {
    return isClientEnd;
  }

  boolean isOver() {
    return over;
  }

  public SimulatedStream outgoing() {
    return Objects.requireNonNull(outgoing, "not joined");
  }

  public SimulatedStream incoming() {
    return Objects.requireNonNull(incoming, "not joined");
  }

  private int otherMachine() {
    return incoming == null ? 0 : incoming.source.owner.machine().number();
  }
}

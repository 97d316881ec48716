package dev.gamut.simulation.world;

import dev.gamut.base.Bytes;
import dev.gamut.io.Caller;
import dev.gamut.io.Connection;
import java.util.IdentityHashMap;

/// Stands between the owner of some connections and the network.
public final class TappedConnections implements Connection.Handler {
  private final Connection.Handler owner;
  private final Tap tap;
  private final IdentityHashMap<Connection, Tapped> connections = new IdentityHashMap<>();

  public TappedConnections(Connection.Handler owner, Tap tap) {
    this.owner = owner;
    this.tap = tap;
  }

  /// Hears of every frame.
  public interface Tap {
    /// A frame has come; its owner gets it next.
    void receives(Bytes frame);

    /// The owner sends a frame; the tap has to send it on.
    void sends(Connection connection, Bytes frame);
  }

  @Override
  public void opened(Connection connection) {
    owner.opened(tapped(connection));
  }

  @Override
  public void receive(Connection connection, Bytes frame) {
    tap.receives(frame);
    owner.receive(tapped(connection), frame);
  }

  @Override
  public void closed(Connection connection, String reason) {
    owner.closed(tapped(connection), reason);
    connections.remove(connection);
  }

  @Override
  public void nobodyThere() {
    owner.nobodyThere();
  }

  @Override
  public void draining() {
    owner.draining();
  }

  /// The owner knows a connection by its identity.
  private Tapped tapped(Connection connection) {
    return connections.computeIfAbsent(connection, Tapped::new);
  }

  private final class Tapped implements Connection {
    private final Connection connection;

    Tapped(Connection connection) {
      this.connection = connection;
    }

    @Override
    public void send(Bytes frame) {
      tap.sends(connection, frame);
    }

    @Override
    public Caller caller() {
      return connection.caller();
    }

    @Override
    public long queuedBytes() {
      return connection.queuedBytes();
    }

    @Override
    public void close() {
      connection.close();
    }

    @Override
    public String remote() {
      return connection.remote();
    }

    @Override
    public long acceptedAtNanos() {
      return connection.acceptedAtNanos();
    }
  }
}

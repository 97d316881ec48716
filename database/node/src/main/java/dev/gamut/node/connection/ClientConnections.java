package dev.gamut.node.connection;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.io.Connection;
import dev.gamut.io.Loop;
import dev.gamut.node.admission.LoadSampler;
import dev.gamut.node.request.RequestChain;
import dev.gamut.node.request.RequestCounters;
import dev.gamut.node.strategy.replica.NodeCall;
import java.util.IdentityHashMap;

/// Manages the client connections of one shard.
public final class ClientConnections implements Connection.Handler {
  private static final Limit IN_TRANSIT_BYTES_MAX =
      new Limit("connection.in-transit-bytes", 4 << 20, 1, 20);

  private final ConnectionHost host;
  private final NodeAuditLog audit;
  private final ResponsesInTransit inTransit = new ResponsesInTransit(IN_TRANSIT_BYTES_MAX.get());
  private final IdentityHashMap<Connection, ClientConnection> clients = new IdentityHashMap<>();

  /// Provides the services of a shard that its client connections need. Used on the shard's loop.
  public interface ConnectionHost {
    Loop loop();

    RequestChain chain();

    LoadSampler load();

    RequestCounters requests();

    long monotonicNanos();

    void event(String what);

    /// Routes an admitted request to its replica.
    void route(NodeCall call);

    /// Requests a call of [ClientConnection#flush] at the end of the loop iteration.
    void flushAtTurnEnd(ClientConnection connection);
  }

  public ClientConnections(ConnectionHost host) {
    this.host = host;
    audit = new NodeAuditLog(host::event, host::monotonicNanos);
  }

  public int count() {
    return clients.size();
  }

  @Override
  public void opened(Connection connection) {
    clients.put(connection, new ClientConnection(host, connection, audit, inTransit));
    audit.opened(connection, host.chain().access());
  }

  @Override
  public void receive(Connection connection, Bytes frame) {
    ClientConnection client = clients.get(connection);
    if (client != null) {
      client.receive(frame);
    }
  }

  @Override
  public void closed(Connection connection, String reason) {
    ClientConnection client = clients.remove(connection);
    if (client != null) {
      client.closed();
    }
  }
}

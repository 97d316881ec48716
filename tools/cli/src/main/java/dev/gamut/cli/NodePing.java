package dev.gamut.cli;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Connection;
import dev.gamut.model.Priority;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.world.ClientWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Measures round trips to one node through a client's own network, so that its encryption and any
/// emulated latency between sites apply. Each is a request for a catalog that the client already
/// has, which the node answers from memory. Confined to the client's event loop.
final class NodePing implements Connection.Handler {
  private final long catalogVersion;
  private final int count;
  private final long timeoutNanos;
  private final List<Long> nanos = new ArrayList<>();
  private final CompletableFuture<List<Long>> done = new CompletableFuture<>();
  private @Nullable Connection open;
  private long sentNanos;

  NodePing(long catalogVersion, int count, long timeoutNanos) {
    this.catalogVersion = catalogVersion;
    this.count = count;
    this.timeoutNanos = timeoutNanos;
  }

  /// Starts the measurement from any thread; see [TcpClient#ping].
  CompletableFuture<List<Long>> start(ClientWorld world, String address) {
    world
        .loop()
        .post(
            () -> {
              world.loop().schedule(world.clock().monotonicNanos() + timeoutNanos, this::end);
              world.dialer().dial(address, this);
            });
    return done;
  }

  @Override
  public void opened(Connection connection) {
    open = connection;
    next(connection);
  }

  @Override
  public void receive(Connection connection, Bytes frame) {
    nanos.add(System.nanoTime() - sentNanos);
    next(connection);
  }

  @Override
  public void closed(Connection connection, String reason) {
    open = null;
    end();
  }

  private void next(Connection connection) {
    if (done.isDone() || nanos.size() >= count) {
      end();
      return;
    }
    Envelope envelope = Envelope.own(Priority.INTERACTIVE, timeoutNanos, PartitionId.CATALOG, 0);
    MessageBatch out = new MessageBatch();
    out.add(
        new Request(
                envelope.forwarded(nanos.size() + 1, timeoutNanos),
                new Operation.GetCatalog(catalogVersion))
            ::write);
    sentNanos = System.nanoTime();
    connection.send(out.take());
  }

  private void end() {
    done.complete(List.copyOf(nanos));
    Connection connection = open;
    open = null;
    if (connection != null) {
      connection.close();
    }
  }
}

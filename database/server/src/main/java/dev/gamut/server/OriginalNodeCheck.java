package dev.gamut.server;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.io.Connection;
import dev.gamut.iosystem.RealNodeIo;
import dev.gamut.server.config.ConfigException;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.wire.frame.Hello;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Rejects a data directory at a new address while its node still responds at the previous one.
final class OriginalNodeCheck {
  private OriginalNodeCheck() {}

  /// Call it before this node listens, because both addresses may lead here.
  static void run(NodeConfig config, RealNodeIo world) throws IOException {
    String previous = AddressFile.previous(config.dataDirectory());
    if (previous == null || previous.equalsIgnoreCase(config.self().frameAddress())) {
      return;
    }
    CompletableFuture<Boolean> isRunning = new CompletableFuture<>();
    world
        .dialer(NodeConfig.clusterUuid(config.clusterId()), "gamut")
        .dial(previous, new Probe(config.nodeId(), isRunning));
    if (isRunning
        .completeOnTimeout(false, Hello.HANDSHAKE_NANOS_MAX, TimeUnit.NANOSECONDS)
        .join()) {
      throw new ConfigException(
          Text.format(
              "%s is a copy of the data directory of %s, which is still running at %s. To move"
                  + " the node, stop it and copy the directory again. To clone a cluster, restore"
                  + " a backup into a new one",
              config.dataDirectory(), config.nodeId(), previous));
    }
  }

  private record Probe(NodeId node, CompletableFuture<Boolean> isRunning)
      implements Connection.Handler {
    @Override
    public void opened(Connection connection) {
      isRunning.complete(node.equals(connection.node()));
      connection.close();
    }

    @Override
    public void receive(Connection connection, Bytes frame) {}

    @Override
    public void closed(Connection connection, String reason) {
      isRunning.complete(false);
    }
  }
}

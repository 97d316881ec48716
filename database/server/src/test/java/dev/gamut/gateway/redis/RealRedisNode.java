package dev.gamut.gateway.redis;

import dev.gamut.base.NodeId;
import dev.gamut.client.Gamut;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.replication.leaderless.merkle.ConsistencyCheckConfig;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.server.BootstrapFile;
import dev.gamut.server.DirectoryStorage;
import dev.gamut.server.ServerNode;
import dev.gamut.server.ServerNodeSetup;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.storage.journal.segment.JournalConfig;
import dev.gamut.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// A node of its own with its port for Redis clients. Databases 1 and 2 are tables that tests make.
record RealRedisNode(ServerNode node, RedisGateway redis, int port, Gamut gamut)
    implements AutoCloseable {
  private static final int MEBIBYTE = 1 << 20;
  private static final JournalConfig JOURNAL =
      new JournalConfig(
          16 * MEBIBYTE,
          1,
          256L * MEBIBYTE,
          128L * MEBIBYTE,
          16 * MEBIBYTE,
          8 * MEBIBYTE,
          4096,
          5_000_000,
          500_000_000,
          false);

  static RealRedisNode start(Path folder) throws IOException {
    return start(folder, 1);
  }

  static RealRedisNode start(Path folder, int loops) throws IOException {
    MemberAddress member =
        new MemberAddress(new NodeId(1), "127.0.0.1", FreePorts.next(), FreePorts.next());
    NodeConfig config = new NodeConfig(7, member.id(), List.of(member), folder, loops, 128 * loops);
    BootstrapFile.allow(folder);
    ServerNode node =
        ServerNode.start(
            new ServerNodeSetup(
                config,
                RaftConfig.defaults(),
                ConsistencyCheckConfig.defaults(),
                new DirectoryStorage(config, JOURNAL, MEBIBYTE),
                SiteLinkEmulation.NONE,
                (where, cause) -> {
                  throw new AssertionError(where, cause);
                }));
    // There is no HTTP here, so its port is free.
    RedisConfig wanted = new RedisConfig(member.httpPort(), List.of("redis", "cache", "carts"));
    RedisGateway redis = RedisGateway.open(node, wanted, node.redisCounters());
    while (!node.mode().equals("serving")) {
      LockSupport.parkNanos(1_000_000);
    }
    return new RealRedisNode(node, redis, wanted.port(), Gamut.connect(member.frameAddress()));
  }

  RespClient connect() throws IOException {
    return new RespClient(port);
  }

  @Override
  public void close() throws IOException {
    gamut.close();
    redis.close();
    node.close();
  }
}

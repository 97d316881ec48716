package dev.gamut.gateway.redis;

import dev.gamut.gateway.GatewayHost;
import dev.gamut.node.request.Access;
import io.netty.channel.EventLoop;

/// The node as the Redis connections of one event loop see it. Confined to that loop.
final class RedisNode {
  private final GatewayHost node;
  private final RedisConfig config;
  final RedisShared shared;
  final Tables tables;
  final KeyEstimates keyEstimates;

  RedisNode(GatewayHost node, RedisConfig config, RedisShared shared, EventLoop loop) {
    this.shared = shared;
    this.node = node;
    this.config = config;
    this.tables = new Tables(node, shared, loop);
    this.keyEstimates = new KeyEstimates(tables);
  }

  RedisConfig config() {
    return config;
  }

  Access access() {
    return node.access();
  }

  /// See [GatewayHost#mayLackUsers].
  boolean mayLackUsers() {
    return node.mayLackUsers();
  }

  boolean isEncrypted() {
    return node.tls() != null;
  }
}

package dev.gamut.gateway.redis;

import dev.gamut.gateway.GatewayHost;
import dev.gamut.node.request.RequestAuthorizer;
import dev.gamut.redis.command.Job;
import io.netty.channel.EventLoop;

/// The node as the Redis connections of one event loop see it. Confined to that loop.
final class RedisNode {
  private final GatewayHost node;
  private final RedisConfig config;
  final RedisGatewayState shared;
  final RedisTableAccess tables;
  final RedisKeyCountEstimator keyEstimates;

  RedisNode(GatewayHost node, RedisConfig config, RedisGatewayState shared, EventLoop loop) {
    this.shared = shared;
    this.node = node;
    this.config = config;
    this.tables = new RedisTableAccess(node, shared, loop);
    this.keyEstimates = new RedisKeyCountEstimator(tables);
  }

  RedisConfig config() {
    return config;
  }

  /// Counts a job as a request from this node's site.
  void countOrigin(String table, Job job) {
    shared.counters.origins().count(node.catalog(), shared.host.self(), table, job);
  }

  RequestAuthorizer access() {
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

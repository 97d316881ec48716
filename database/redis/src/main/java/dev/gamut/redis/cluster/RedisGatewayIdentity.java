package dev.gamut.redis.cluster;

import dev.gamut.base.RandomSource;

/// Identifies this process among the gateways that the node has had, and numbers its jobs and
/// attachments.
final class RedisGatewayIdentity {
  final long incarnation;

  private long lastNumber;

  RedisGatewayIdentity(RandomSource entropy) {
    this.incarnation = entropy.nextLong();
  }

  long nextNumber() {
    return ++lastNumber;
  }
}

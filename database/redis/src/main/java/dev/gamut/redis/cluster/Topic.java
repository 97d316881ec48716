package dev.gamut.redis.cluster;

import dev.gamut.base.Bytes;
import dev.gamut.redis.command.Publication;

/// What a client subscribes to.
public record Topic(Kind kind, Bytes name) {
  /// The ordinals are part of the message format.
  public enum Kind {
    CHANNEL,
    PATTERN,
    SHARD_CHANNEL
  }

  /// Returns the channel of a message.
  static Topic of(Publication message) {
    return new Topic(message.isSharded() ? Kind.SHARD_CHANNEL : Kind.CHANNEL, message.channel());
  }
}

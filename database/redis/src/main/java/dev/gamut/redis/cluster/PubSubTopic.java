package dev.gamut.redis.cluster;

import dev.gamut.base.Bytes;
import dev.gamut.redis.command.PubSubMessage;

/// What a client subscribes to.
public record PubSubTopic(Kind kind, Bytes name) {
  /// The ordinals are part of the message format.
  public enum Kind {
    CHANNEL,
    PATTERN,
    SHARD_CHANNEL
  }

  /// Returns the channel of a message.
  static PubSubTopic of(PubSubMessage message) {
    return new PubSubTopic(
        message.isSharded() ? Kind.SHARD_CHANNEL : Kind.CHANNEL, message.channel());
  }
}

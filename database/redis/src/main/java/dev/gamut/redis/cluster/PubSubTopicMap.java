package dev.gamut.redis.cluster;

import dev.gamut.redis.command.PubSubMessage;
import dev.gamut.redis.protocol.RedisGlobPattern;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// A map of topics that finds those to which a message belongs.
final class PubSubTopicMap<T> {
  private final Map<PubSubTopic, T> channels = new LinkedHashMap<>();
  private final Map<PubSubTopic, T> patterns = new LinkedHashMap<>();

  /// Returns the map that holds the topics of a kind.
  Map<PubSubTopic, T> of(PubSubTopic.Kind kind) {
    return kind == PubSubTopic.Kind.PATTERN ? patterns : channels;
  }

  void forEachMatch(PubSubMessage message, BiConsumer<PubSubTopic, T> visitor) {
    PubSubTopic channel = PubSubTopic.of(message);
    T exact = channels.get(channel);
    if (exact != null) {
      visitor.accept(channel, exact);
    }
    if (!message.isSharded()) {
      patterns.forEach(
          (pattern, value) -> {
            if (new RedisGlobPattern(pattern.name()).matches(message.channel())) {
              visitor.accept(pattern, value);
            }
          });
    }
  }

  void forEach(BiConsumer<PubSubTopic, T> visitor) {
    channels.forEach(visitor);
    patterns.forEach(visitor);
  }

  void removeIf(Predicate<T> isObsolete) {
    channels.values().removeIf(isObsolete);
    patterns.values().removeIf(isObsolete);
  }
}

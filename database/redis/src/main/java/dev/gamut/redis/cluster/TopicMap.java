package dev.gamut.redis.cluster;

import dev.gamut.redis.command.Publication;
import dev.gamut.redis.protocol.Glob;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// A map of topics that finds those to which a message belongs.
final class TopicMap<T> {
  private final Map<Topic, T> channels = new LinkedHashMap<>();
  private final Map<Topic, T> patterns = new LinkedHashMap<>();

  /// Returns the map that holds the topics of a kind.
  Map<Topic, T> of(Topic.Kind kind) {
    return kind == Topic.Kind.PATTERN ? patterns : channels;
  }

  void forEachMatch(Publication message, BiConsumer<Topic, T> visitor) {
    Topic channel = Topic.of(message);
    T exact = channels.get(channel);
    if (exact != null) {
      visitor.accept(channel, exact);
    }
    if (!message.isSharded()) {
      patterns.forEach(
          (pattern, value) -> {
            if (new Glob(pattern.name()).matches(message.channel())) {
              visitor.accept(pattern, value);
            }
          });
    }
  }

  void forEach(BiConsumer<Topic, T> visitor) {
    channels.forEach(visitor);
    patterns.forEach(visitor);
  }

  void removeIf(Predicate<T> isObsolete) {
    channels.values().removeIf(isObsolete);
    patterns.values().removeIf(isObsolete);
  }
}

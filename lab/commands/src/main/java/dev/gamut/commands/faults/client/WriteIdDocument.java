package dev.gamut.commands.faults.client;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/// A document that lists the ids of the writes that were applied to it, in order.
public record WriteIdDocument(List<String> ids) {
  public static final WriteIdDocument EMPTY = new WriteIdDocument(List.of());

  /// @param json null for a missing item
  public static WriteIdDocument parse(@Nullable String json) {
    return json == null ? EMPTY : JsonMapper.shared().readValue(json, WriteIdDocument.class);
  }

  public WriteIdDocument with(String id) {
    return new WriteIdDocument(Stream.concat(ids.stream(), Stream.of(id)).toList());
  }

  /// Merges two concurrent versions. Unlike a set union it keeps an id that one version repeats.
  public WriteIdDocument union(WriteIdDocument other) {
    Stream<String> missing = other.ids.stream().filter(id -> !ids.contains(id));
    return new WriteIdDocument(Stream.concat(ids.stream(), missing).toList());
  }
}

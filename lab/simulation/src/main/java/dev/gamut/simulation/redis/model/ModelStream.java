package dev.gamut.simulation.redis.model;

import static dev.gamut.simulation.redis.model.RedisReplyMatcher.orNil;

import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// A stream in the model. An ID is one number: `milliseconds * SEQUENCES + sequence`.
final class ModelStream {
  static final long SEQUENCES = 10_000;

  final NavigableMap<Long, List<String>> entries = new TreeMap<>();
  final NavigableMap<String, Group> groups = new TreeMap<>();
  long last;
  long added;
  long maxDeleted;

  record Delivery(long id, String consumer, long idleMillis, long count) {}

  static final class Group {
    final NavigableSet<String> consumers = new TreeSet<>();
    final NavigableMap<Long, Delivery> pending = new TreeMap<>();
    long last;

    /// -1 if unknown.
    long entriesRead;

    void deliver(long id, String consumer, long idleMillis, long count) {
      consumers.add(consumer);
      pending.put(id, new Delivery(id, consumer, idleMillis, count));
    }

    List<Delivery> pendingOf(String consumer) {
      return pending.values().stream().filter(it -> it.consumer().equals(consumer)).toList();
    }
  }

  static String formatId(long id) {
    return id / SEQUENCES + "-" + id % SEQUENCES;
  }

  static long parseId(String word) {
    return parseBound(word, false);
  }

  /// Returns the first or last ID that an end of a range includes.
  static long parseBound(String word, boolean isUpper) {
    if (word.equals("-") || word.equals("+")) {
      return word.equals("-") ? 0 : Long.MAX_VALUE;
    }
    if (word.startsWith("(")) {
      return parseBound(word.substring(1), isUpper) + (isUpper ? -1 : 1);
    }
    String[] parts = word.split("-", 2);
    return Long.parseLong(parts[0]) * SEQUENCES
        + (parts.length == 2 ? Long.parseLong(parts[1]) : isUpper ? SEQUENCES - 1 : 0);
  }

  static <T> NavigableMap<Long, T> range(NavigableMap<Long, T> all, String min, String max) {
    long from = parseBound(min, false);
    long to = parseBound(max, true);
    return from > to ? new TreeMap<>() : all.subMap(from, true, to, true);
  }

  Object entry(long id) {
    return List.of(formatId(id), orNil(entries.get(id)));
  }

  long first() {
    return entries.isEmpty() ? 0 : entries.firstKey();
  }

  /// Returns whether the read counter of a group is valid at an ID.
  boolean isCounted(Group group, long id) {
    return group.entriesRead >= 0 && (entries.isEmpty() || maxDeleted < Math.max(first(), id));
  }

  /// Returns how many entries were added up to an ID, or -1 where Redis does not know.
  long addedUpTo(long id) {
    if (added == 0 || id == last || (entries.isEmpty() && id < last)) {
      return added;
    }
    return id <= first() && maxDeleted < first() ? added - entries.tailMap(id, false).size() : -1;
  }

  ModelStream copy() {
    ModelStream copy = new ModelStream();
    copy.entries.putAll(entries);
    copy.last = last;
    copy.added = added;
    copy.maxDeleted = maxDeleted;
    groups.forEach(
        (name, group) -> {
          Group other = new Group();
          other.consumers.addAll(group.consumers);
          other.pending.putAll(group.pending);
          other.last = group.last;
          other.entriesRead = group.entriesRead;
          copy.groups.put(name, other);
        });
    return copy;
  }
}

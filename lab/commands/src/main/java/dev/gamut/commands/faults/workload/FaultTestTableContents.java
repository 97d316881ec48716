package dev.gamut.commands.faults.workload;

import dev.gamut.model.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/// The items of all tables, as the cluster or a restored backup holds them.
///
/// @param source names the cluster or the backup in messages
/// @param tables the values of each key, by table; a key has several values if it has siblings
/// @param fromNanos every write that was acknowledged before this time must be present
/// @param toNanos no write that began after this time may be present
public record FaultTestTableContents(
    String source, Map<String, Map<String, List<String>>> tables, long fromNanos, long toNanos) {

  private static final int TEXT_BYTES_MAX = 12 << 10;

  /// Returns a value as text, or the checksum of a large one, so that any table fits in memory.
  public static String textOf(Value value) {
    if (value.bytes().length() <= TEXT_BYTES_MAX) {
      return value.asText();
    }
    CRC32C checksum = new CRC32C();
    checksum.update(value.bytes().toByteArray());
    return value.bytes().length() + " bytes with checksum " + checksum.getValue();
  }

  /// Returns the tables that only one side has, and the keys whose values differ.
  public List<String> differences(Map<String, Map<String, List<String>>> other) {
    List<String> found = new ArrayList<>();
    for (String name : union(tables.keySet(), other.keySet())) {
      Map<String, List<String>> own = tables.get(name);
      Map<String, List<String>> theirs = other.get(name);
      if (own == null || theirs == null) {
        found.add("table " + name);
        continue;
      }
      for (String key : union(own.keySet(), theirs.keySet())) {
        if (!Objects.equals(own.get(key), theirs.get(key))) {
          found.add("key " + key + " of table " + name);
        }
      }
    }
    return found;
  }

  private static Set<String> union(Set<String> first, Set<String> second) {
    Set<String> all = new TreeSet<>(first);
    all.addAll(second);
    return all;
  }

  Map<String, List<String>> table(String name) {
    return tables.getOrDefault(name, Map.of());
  }
}

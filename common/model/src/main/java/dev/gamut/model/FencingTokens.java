package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The fencing tokens that a partition or table has accepted. Immutable.
///
/// @param floor the lowest token that is accepted for a lock that is not in `tokens`
/// @param tokens the highest accepted token of each lock; lower ones are rejected
public record FencingTokens(long floor, SortedMap<String, Long> tokens) {
  public static final FencingTokens NONE = new FencingTokens(0, new TreeMap<>());

  /// The number of locks whose tokens a partition keeps.
  public static final int COUNT_MAX = 10_000;

  public FencingTokens {
    tokens = Collections.unmodifiableSortedMap(new TreeMap<>(tokens));
  }

  /// Returns whether a migration, a restore or its undo can have passed tokens to a table.
  public static boolean mayBeInheritedBy(TableSpec table) {
    return TableLineage.hasPredecessor(table) || TableRestore.restoredMillis(table) != 0;
  }

  /// Returns tokens that reject every write that either of the two rejects.
  public FencingTokens merge(FencingTokens other) {
    SortedMap<String, Long> merged = new TreeMap<>(tokens);
    merged.putAll(other.tokens);
    merged.replaceAll((lock, unused) -> Math.max(lowest(lock), other.lowest(lock)));
    return new FencingTokens(Math.max(floor, other.floor), merged);
  }

  /// Returns what a partition keeps of these tokens: the highest ones, and a floor for the others.
  public FencingTokens forPartition() {
    SortedMap<String, Long> kept = new TreeMap<>(tokens);
    long raised = floor;
    List<String> lowestFirst =
        tokens.keySet().stream().sorted(Comparator.comparingLong(this::lowest)).toList();
    for (String lock : lowestFirst.subList(0, Math.max(0, tokens.size() - COUNT_MAX))) {
      raised = Math.max(raised, lowest(lock));
      kept.remove(lock);
    }
    return new FencingTokens(raised, kept);
  }

  private long lowest(String lock) {
    return tokens.getOrDefault(lock, floor);
  }

  /// Writes `floor LEB128 · count LEB128 · (lock text · token LEB128)…`.
  public void write(ByteWriter out) {
    out.varint(floor)
        .list(tokens.entrySet(), each -> out.text(each.getKey()).varint(each.getValue()));
  }

  /// Returns the output of [#write].
  public Bytes encode() {
    ByteWriter out = new ByteWriter();
    write(out);
    return out.take();
  }

  public static FencingTokens read(ByteReader in) throws MalformedException {
    long floor = in.varint();
    SortedMap<String, Long> tokens = new TreeMap<>();
    for (int left = in.count(2); left > 0; left--) {
      tokens.put(in.text(), in.varint());
    }
    return new FencingTokens(floor, tokens);
  }
}

package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import java.util.ArrayList;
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

  /// The number of tokens in a partition's cache, and in a partition of release 0.5.0.
  public static final int COUNT_MAX = 10_000;

  /// The lock name that marks a [#summary].
  private static final String SUMMARY = "gamut.more-fencing-tokens";

  public FencingTokens {
    tokens = Collections.unmodifiableSortedMap(new TreeMap<>(tokens));
  }

  /// Returns some tokens of a partition that has too many for one response. A client of release
  /// 0.5.0 cannot read the others, so the floor must reject every write that they reject.
  public static FencingTokens summary(long highest, SortedMap<String, Long> some) {
    SortedMap<String, Long> marked = new TreeMap<>(some);
    marked.putIfAbsent(SUMMARY, 1L);
    return new FencingTokens(highest, marked);
  }

  /// Returns whether this may be a [#summary], which also rejects valid tokens.
  public boolean isSummary() {
    return tokens.containsKey(SUMMARY);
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

  /// Returns at least one page. Each has the floor and at most `countMax` tokens.
  public List<FencingTokens> split(int countMax) {
    List<FencingTokens> pages = new ArrayList<>();
    SortedMap<String, Long> page = new TreeMap<>();
    tokens.forEach(
        (lock, token) -> {
          if (page.size() == countMax) {
            pages.add(new FencingTokens(floor, page));
            page.clear();
          }
          page.put(lock, token);
        });
    pages.add(new FencingTokens(floor, page));
    return pages;
  }

  /// Returns what a partition of release 0.5.0 retains: the highest tokens, and a floor for others.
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

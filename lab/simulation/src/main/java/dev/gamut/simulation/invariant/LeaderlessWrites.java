package dev.gamut.simulation.invariant;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.Invariant;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Every write of a leaderless table, by key; no dot is of two of them.
public final class LeaderlessWrites implements CoordinatedWriteListener {
  private final ConflictPolicy conflict;
  private final int siteCount;
  private final TreeMap<Bytes, KeyWrites> keys = new TreeMap<>();

  /// Only looked up.
  private final Map<Dot, Bytes> places = new HashMap<>();

  /// Judged by who writes there, as what expires. Only looked up.
  private final Set<Bytes> elsewhere = new HashSet<>();

  private long events;
  private long checks;

  public LeaderlessWrites(ConflictPolicy conflict) {
    this(conflict, 1);
  }

  /// @param siteCount how many sites take writes by themselves
  public LeaderlessWrites(ConflictPolicy conflict, int siteCount) {
    this.conflict = conflict;
    this.siteCount = siteCount;
  }

  @Override
  public void made(Bytes encodedKey, Item.Sibling sibling, Frontier superseded) {
    checks++;
    if (sibling.value().expires() || elsewhere.contains(encodedKey)) {
      // What goes by itself is judged by who wrote it, and so is all else that is written there.
      judgedElsewhere(encodedKey);
      return;
    }
    Bytes first = places.putIfAbsent(sibling.dot(), encodedKey);
    Invariant.check(
        first == null || first.equals(encodedKey),
        "a dot is one write: %s was given to %s and to %s",
        sibling.dot(),
        first,
        encodedKey);
    if (!isTotal(sibling.value())) {
      key(encodedKey).made(sibling, superseded);
    }
  }

  /// Whether it is of a counter, which is judged by who added to it: nothing else writes lists.
  private static boolean isTotal(Value value) {
    return value.kind() == Value.Kind.DOCUMENT && value.asText().startsWith("[");
  }

  /// Whoever writes to this key judges what it holds.
  public void judgedElsewhere(Bytes encodedKey) {
    elsewhere.add(encodedKey);
    keys.remove(encodedKey);
  }

  public KeyWrites key(Bytes encodedKey) {
    return keys.computeIfAbsent(
        encodedKey, _ -> new KeyWrites(encodedKey.toString(), conflict, siteCount));
  }

  SortedMap<Bytes, KeyWrites> keys() {
    return keys;
  }

  /// The number of what happens now, among what is put in order here.
  public long next() {
    checks++;
    return ++events;
  }

  public long checks() {
    return checks;
  }

  public boolean areNone() {
    return keys.isEmpty() && elsewhere.isEmpty();
  }
}

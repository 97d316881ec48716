package dev.gamut.replication.leaderless.antientropy;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.model.Item;
import dev.gamut.replication.leaderless.merkle.KeyPage;
import dev.gamut.replication.leaderless.merkle.KeyPage.KeyHashes;
import dev.gamut.replication.leaderless.merkle.KeyQuery;
import dev.gamut.replication.leaderless.merkle.MerkleBuckets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A comparison of this replica with another, while it is under way.
final class ConsistencyCheckRound {
  final NodeId peer;

  /// Those that were not equal in any look.
  final BitSet buckets = new BitSet(MerkleBuckets.COUNT);

  int looks;
  int pagesSinceLook;

  /// This replica's frontier at the previous step.
  Frontier seen = Frontier.EMPTY;

  /// Whether writes are arriving, and the remaining buckets are expensive to list.
  boolean isThrottled;

  /// The question under way; 0 for none.
  long asked;

  /// What the other holds of the page under way.
  @Nullable KeyPage theirs;

  /// Where the next page begins.
  private Bytes from = Bytes.EMPTY;

  /// Whether all pages were held against each other.
  boolean isListed;

  final ArrayDeque<Suspect> suspects = new ArrayDeque<>();
  int confirmLooks;
  final Set<Bytes> differing = new TreeSet<>();

  /// A key of which this replica holds something that the other should hold and does not.
  ///
  /// @param mine the values in question, as this replica held them
  /// @param theirs what the other held
  /// @param until what this replica must have seen to know
  record Suspect(Bytes encodedKey, List<KeyHashes.Live> mine, List<Dot> theirs, Frontier until) {
    /// Those that are there still.
    List<Dot> stillThere(Item item) {
      KeyHashes now = KeyHashes.of(encodedKey, item);
      List<Dot> still = new ArrayList<>(mine.size());
      for (KeyHashes.Live each : mine) {
        if (now != null && each.equals(now.of(each.dot()))) {
          still.add(each.dot());
        }
      }
      return still;
    }
  }

  ConsistencyCheckRound(NodeId peer) {
    this.peer = peer;
    buckets.set(0, MerkleBuckets.COUNT);
  }

  KeyQuery query(int bytesMax) {
    return new KeyQuery(buckets.stream().boxed().toList(), from, bytesMax);
  }

  /// Holds what both have against each other, as far as both have read. Returns whether that was
  /// the end.
  boolean hold(KeyPage mine) {
    KeyPage others = theirs;
    if (others == null) {
      throw new IllegalStateException("nothing to hold against");
    }
    theirs = null;
    Bytes end = earlier(mine.next(), others.next());
    Map<Bytes, KeyHashes> there = new HashMap<>();
    others.keys().forEach(key -> there.put(key.encodedKey(), key));
    for (KeyHashes key : mine.keys()) {
      if (end == null || key.encodedKey().compareTo(end) < 0) {
        hold(key, there.get(key.encodedKey()), others);
      }
    }
    from = end == null ? from : end;
    return end == null;
  }

  private static @Nullable Bytes earlier(@Nullable Bytes one, @Nullable Bytes other) {
    if (one == null || other == null) {
      return one == null ? other : one;
    }
    return one.compareTo(other) < 0 ? one : other;
  }

  private void hold(KeyHashes key, @Nullable KeyHashes other, KeyPage page) {
    List<KeyHashes.Live> mine = new ArrayList<>();
    for (KeyHashes.Live each : key.live()) {
      KeyHashes.Live same = other == null ? null : other.of(each.dot());
      boolean dropped = same == null && page.before().covers(each.dot());
      boolean changed = same != null && same.hash() != each.hash();
      if (dropped || changed) {
        mine.add(each);
      }
    }
    if (!mine.isEmpty()) {
      List<Dot> dots = other == null ? List.of() : other.dots();
      suspects.add(new Suspect(key.encodedKey(), mine, dots, page.after()));
    }
  }
}

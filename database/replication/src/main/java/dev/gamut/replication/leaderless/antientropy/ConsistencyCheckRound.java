package dev.gamut.replication.leaderless.antientropy;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.model.Item;
import dev.gamut.replication.leaderless.merkle.MerkleBuckets;
import dev.gamut.replication.leaderless.merkle.MerkleKeyPage;
import dev.gamut.replication.leaderless.merkle.MerkleKeyPage.KeyHashes;
import dev.gamut.replication.leaderless.merkle.MerkleKeyQuery;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The state of one running consistency check between this replica and a peer.
final class ConsistencyCheckRound {
  final NodeId peer;

  /// The Merkle buckets whose hashes have differed in every comparison so far.
  final BitSet buckets = new BitSet(MerkleBuckets.COUNT);

  int looks;
  int pagesSinceLook;

  /// This replica's frontier at the previous step.
  Frontier seen = Frontier.EMPTY;

  /// Whether writes are arriving, and the remaining buckets are expensive to list.
  boolean isThrottled;

  /// The ID of the outstanding request or read; 0 if there is none.
  long asked;

  /// The peer's key hashes for the current page, until the local ones are read.
  @Nullable MerkleKeyPage theirs;

  /// The encoded key at which the next page starts.
  private Bytes from = Bytes.EMPTY;

  /// Whether the listing of keys has ended, so that only suspect keys remain to be confirmed.
  boolean isListed;

  final ArrayDeque<Suspect> suspects = new ArrayDeque<>();
  int confirmLooks;
  final Set<Bytes> differing = new TreeSet<>();

  /// A key with local values that the peer has seen, but does not store or stores differently.
  ///
  /// @param mine the local values in question, at the time of the comparison
  /// @param theirs the dots of the peer's values
  /// @param until the writes that this replica must have seen before the difference can be
  ///   confirmed
  record Suspect(Bytes encodedKey, List<KeyHashes.Live> mine, List<Dot> theirs, Frontier until) {
    /// Returns the dots of the suspect values that the current local item still contains unchanged.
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

  MerkleKeyQuery query(int bytesMax) {
    return new MerkleKeyQuery(buckets.stream().boxed().toList(), from, bytesMax);
  }

  /// Compares a local page of key hashes with the peer's, as far as both reach, and records suspect
  /// keys. Returns whether that was the last page.
  boolean hold(MerkleKeyPage mine) {
    MerkleKeyPage others = theirs;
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

  private void hold(KeyHashes key, @Nullable KeyHashes other, MerkleKeyPage page) {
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

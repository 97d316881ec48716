package dev.gamut.replication.leaderless.antientropy;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.NodeId;
import dev.gamut.model.Item;
import dev.gamut.replication.leaderless.merkle.ConsistencyCheckConfig;
import dev.gamut.replication.leaderless.merkle.MerkleKeyPage;
import dev.gamut.replication.leaderless.merkle.MerkleKeyQuery;
import dev.gamut.replication.leaderless.merkle.MerkleTree;
import dev.gamut.replication.leaderless.message.LeaderlessContinuation;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessTimer;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.LeaderlessState;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Continuously compares this replica's data with that of each other replica in turn, to verify
/// that replication works. It reports differences, but repairs nothing.
///
/// Bucket hashes are compared several times; each comparison is a *look*. A bucket that matches in
/// any look is equal, and the keys of the remaining buckets are listed on both sides. The peer may
/// rightly lack a local value if it has not seen the value, or has seen a superseding write that
/// this replica has not. A value that the peer has seen and dropped is therefore only *suspect*
/// until this replica has seen all of the peer's writes, when it must have dropped the value too.
/// Each side detects only its own values that the other lacks.
///
/// Writes in flight make buckets differ, and the cost of listing a bucket grows with the partition.
/// While a large partition is being written, the check therefore compares hashes more often before
/// it lists keys, and then lists them slowly.
///
/// By default, buckets are compared up to three times, one second apart. While writes arrive and
/// the remaining buckets have more than about 1,000 keys, they are compared up to 30 times, and
/// keys are then listed at one page per second. Buckets are compared again every 16 pages. A check
/// ends if either replica has been missing a write for more than two seconds.
///
/// Each page of keys includes the sender's frontier from *before* and *after* reading it. A local
/// value that the peer lacks is explained by lag unless the former includes it. It counts as a
/// difference if it is still present once this replica has seen the latter. So do two different
/// values with the same dot.
public final class ConsistencyCheck {
  private static final Limit LOOKS = new Limit("leaderless.check-looks", 3, 1, 2);
  private static final Limit THROTTLED_LOOKS =
      new Limit("leaderless.check-throttled-looks", 30, 1, 4);

  /// The pages of keys after which hashes are compared again. They may have become equal.
  private static final Limit PAGES_PER_LOOK = new Limit("leaderless.check-pages", 16, 1, 2);

  /// The number of keys to list above which concurrent writes throttle a comparison.
  private static final Limit UNTHROTTLED_KEYS_MAX =
      new Limit("leaderless.check-unthrottled-keys", 1_000, 0, 2);

  /// The number of suspect keys at which a check stops listing. With so many, more add nothing.
  private static final Limit SUSPECT_COUNT_MAX =
      new Limit("leaderless.check-suspects", 1_000, 1, 2);

  /// How many intervals a check waits for this replica to see the peer's writes, before it gives up
  /// confirming suspect keys.
  private static final Limit CONFIRM_LOOKS_MAX =
      new Limit("leaderless.check-confirmations", 60, 0, 2);

  private final LeaderlessState state;
  private final ReplicaSet replicaSet;
  private final LeaderlessConfig config;
  private final MerkleTree tree;
  private final AntiEntropy antiEntropy;
  private final long firstAfterNanos;
  private final Map<NodeId, Findings> findingsOf = new HashMap<>();
  private int nextPeer;
  private long dueNanos;
  private @Nullable ConsistencyCheckRound under;

  /// The findings of a comparison with one replica.
  private static final class Findings {
    /// The keys that differed in the last complete check or since, up to the limit on suspect keys.
    private Set<Bytes> differing = new TreeSet<>();

    private long count;
    private long endedNanos;
    private long keys;
    private long found;
  }

  /// The result of checking this replica against a peer. Each replica checks only its own values,
  /// so the two are known to be equal only if both checks find no difference.
  ///
  /// @param agoNanos the time since the last complete check; -1 if this process has completed none
  /// @param keys the number of keys in that check
  /// @param differing the number of keys that differed in that check or since
  /// @param found the number of differing keys found by this process; a key counts once while it
  ///   differs
  /// @param count the number of checks that this process has completed
  public record ConsistencyCheckResult(
      long agoNanos, long keys, long differing, long found, long count) {
    public static final ConsistencyCheckResult NEVER = new ConsistencyCheckResult(-1, 0, 0, 0, 0);
  }

  public ConsistencyCheck(LeaderlessState state, AntiEntropy antiEntropy) {
    this.state = state;
    this.replicaSet = state.start().replicaSet();
    this.config = state.start().config();
    this.tree = state.start().tree();
    this.antiEntropy = antiEntropy;
    this.firstAfterNanos = Math.floorMod(state.start().firstId(), config.comparing().everyNanos());
  }

  public void start() {
    if (replicaSet.isReplica() && !replicaSet.others().isEmpty()) {
      // The partitions of a node should not all compare at once.
      due(firstAfterNanos);
    }
  }

  ConsistencyCheckResult with(NodeId peer) {
    Findings findings = findingsOf.get(peer);
    if (findings == null) {
      return ConsistencyCheckResult.NEVER;
    }
    return new ConsistencyCheckResult(
        findings.count > 0 ? state.nowNanos() - findings.endedNanos : -1,
        findings.keys,
        findings.differing.size(),
        findings.found,
        findings.count);
  }

  private void due(long inNanos) {
    dueNanos = state.nowNanos() + inNanos;
    state.ensure(LeaderlessTimer.COMPARE, dueNanos);
  }

  /// Abandons the running check and schedules a new one, because a new catalog epoch has started.
  public void reconfigure() {
    under = null;
    findingsOf.keySet().retainAll(replicaSet.others());
    start();
  }

  public void timerFired() {
    if (state.nowNanos() < dueNanos) {
      state.ensure(LeaderlessTimer.COMPARE, dueNanos);
      return;
    }
    ConsistencyCheckRound one = under;
    if (one == null) {
      begin();
    } else if (one.asked != 0) {
      end();
    } else {
      proceed(one);
    }
  }

  private void begin() {
    if (!replicaSet.isReplica() || replicaSet.others().isEmpty()) {
      return;
    }
    if (!tree.isBuilt()) {
      due(config.comparing().lookNanos());
      return;
    }
    nextPeer = (nextPeer + 1) % replicaSet.others().size();
    ConsistencyCheckRound begun = new ConsistencyCheckRound(replicaSet.others().get(nextPeer));
    under = begun;
    look(begun);
  }

  /// Ends the running check, whether or not it is complete, and schedules the next.
  private void end() {
    under = null;
    due(config.comparing().everyNanos());
  }

  private void proceed(ConsistencyCheckRound one) {
    double keysToList = tree.keys() * tree.buckets().shareToRead(one.buckets);
    one.isThrottled =
        UNTHROTTLED_KEYS_MAX.isExceededBy((long) Math.ceil(keysToList))
            && !one.seen.equals(antiEntropy.seen());
    one.seen = antiEntropy.seen();
    if (one.isListed) {
      confirm(one);
    } else if (one.looks < (one.isThrottled ? THROTTLED_LOOKS.getInt() : LOOKS.getInt())
        || PAGES_PER_LOOK.isReachedBy(one.pagesSinceLook)) {
      look(one);
    } else if (antiEntropy.isOutOfSync(one.peer)) {
      // Anti-entropy has yet to close a known gap, and listing those keys would be wasted work.
      end();
    } else {
      list(one);
    }
  }

  private void ask(ConsistencyCheckRound one, LeaderlessMessage message) {
    state.send(one.peer, message);
    due(config.fetchTimeoutNanos());
  }

  private void look(ConsistencyCheckRound one) {
    one.asked = state.nextId();
    ask(one, new LeaderlessMessage.MerkleTreeRequest(one.asked, tree.groups()));
  }

  private void list(ConsistencyCheckRound one) {
    one.pagesSinceLook++;
    one.asked = state.nextId();
    MerkleKeyQuery query = one.query(config.comparing().pageBytesMax());
    ask(one, new LeaderlessMessage.KeyHashesRequest(one.asked, query));
  }

  public void received(NodeId from, LeaderlessMessage.AboutHashes message) {
    switch (message) {
      case LeaderlessMessage.MerkleTreeRequest(long id, List<Long> groups) ->
          state.send(from, buckets(id, groups));
      case LeaderlessMessage.KeyHashesRequest(long id, MerkleKeyQuery query) ->
          state.add(
              new LeaderlessEffect.ReadKeys(
                  query.within(config.comparing().pageBytesMax()),
                  new LeaderlessContinuation.Keys(from, id)));
      case LeaderlessMessage.MerkleTreeResponse answer -> bucketsAre(from, answer);
      case LeaderlessMessage.KeyHashesResponse(long id, MerkleKeyPage page) -> {
        ConsistencyCheckRound one = asked(from, id);
        if (one != null && one.theirs == null) {
          one.theirs = page;
          state.add(
              new LeaderlessEffect.ReadKeys(
                  one.query(config.comparing().pageBytesMax()),
                  new LeaderlessContinuation.OwnKeys(id)));
        }
      }
    }
  }

  private LeaderlessMessage buckets(long id, List<Long> theirs) {
    return new LeaderlessMessage.MerkleTreeResponse(
        id, tree.isBuilt(), tree.isBuilt() ? tree.differing(theirs) : Collections.emptyMap());
  }

  private @Nullable ConsistencyCheckRound asked(NodeId from, long id) {
    ConsistencyCheckRound one = under;
    return one != null && one.asked == id && one.peer.equals(from) ? one : null;
  }

  private void bucketsAre(NodeId from, LeaderlessMessage.MerkleTreeResponse answer) {
    ConsistencyCheckRound one = asked(from, answer.id());
    if (one == null) {
      return;
    }
    one.asked = 0;
    one.looks++;
    if (!answer.built()) {
      end();
      return;
    }
    one.buckets.and(tree.differingBuckets(answer.groups()));
    if (one.buckets.isEmpty()) {
      whole(one);
    } else {
      ConsistencyCheckConfig paces = config.comparing();
      due(PAGES_PER_LOOK.isReachedBy(one.pagesSinceLook) ? paces.pageNanos() : paces.lookNanos());
      one.pagesSinceLook = 0;
    }
  }

  public void keysRead(LeaderlessContinuation.OfKeys purpose, MerkleKeyPage page) {
    switch (purpose) {
      case LeaderlessContinuation.Keys(NodeId to, long id) ->
          state.send(to, new LeaderlessMessage.KeyHashesResponse(id, page));
      case LeaderlessContinuation.OwnKeys(long id) -> ownKeysRead(id, page);
    }
  }

  /// Compares a page of this replica's key hashes with the page received from the peer.
  private void ownKeysRead(long id, MerkleKeyPage mine) {
    ConsistencyCheckRound one = under;
    if (one == null || one.asked != id || one.theirs == null) {
      return;
    }
    one.asked = 0;
    one.isListed = one.hold(mine) || SUSPECT_COUNT_MAX.isReachedBy(one.suspects.size());
    if (one.isListed && one.suspects.isEmpty()) {
      whole(one);
    } else {
      ConsistencyCheckConfig paces = config.comparing();
      due(one.isListed || one.isThrottled ? paces.lookNanos() : paces.pageNanos());
    }
  }

  /// Rereads the next suspect key once this replica has seen the peer's writes, or completes the
  /// check if no suspect remains.
  private void confirm(ConsistencyCheckRound one) {
    ConsistencyCheckRound.Suspect next = one.suspects.peek();
    if (next == null) {
      whole(one);
    } else if (antiEntropy.seen().coversAll(next.until())) {
      one.asked = state.nextId();
      state.add(
          new LeaderlessEffect.ReadItem(
              next.encodedKey(), new LeaderlessContinuation.Suspect(one.asked)));
      due(config.fetchTimeoutNanos());
    } else if (CONFIRM_LOOKS_MAX.isExceededBy(++one.confirmLooks)) {
      end();
    } else {
      due(config.comparing().lookNanos());
    }
  }

  /// Reports a difference if a suspect key still has the values that the peer lacks, although this
  /// replica has now seen all of the peer's writes.
  public void suspectRead(long id, Item item) {
    ConsistencyCheckRound one = under;
    if (one == null || one.asked != id) {
      return;
    }
    one.asked = 0;
    ConsistencyCheckRound.Suspect suspect = one.suspects.remove();
    List<Dot> still = suspect.stillThere(item);
    if (!still.isEmpty()) {
      differs(one, suspect, still);
    }
    confirm(one);
  }

  private void differs(
      ConsistencyCheckRound one, ConsistencyCheckRound.Suspect suspect, List<Dot> still) {
    one.differing.add(suspect.encodedKey());
    Findings findings = findingsOf.computeIfAbsent(one.peer, _ -> new Findings());
    if (!SUSPECT_COUNT_MAX.isReachedBy(findings.differing.size())
        && findings.differing.add(suspect.encodedKey())) {
      findings.found++;
      state.add(
          new LeaderlessEffect.Differs(one.peer, suspect.encodedKey(), still, suspect.theirs()));
    }
  }

  private void whole(ConsistencyCheckRound one) {
    Findings findings = findingsOf.computeIfAbsent(one.peer, _ -> new Findings());
    findings.count++;
    findings.endedNanos = state.nowNanos();
    findings.keys = tree.keys();
    findings.differing = one.differing;
    state.add(new LeaderlessEffect.ComparisonEnded(one.peer));
    end();
  }
}

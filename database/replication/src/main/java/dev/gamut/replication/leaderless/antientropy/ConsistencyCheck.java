package dev.gamut.replication.leaderless.antientropy;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.NodeId;
import dev.gamut.model.Item;
import dev.gamut.replication.leaderless.merkle.ConsistencyCheckConfig;
import dev.gamut.replication.leaderless.merkle.KeyPage;
import dev.gamut.replication.leaderless.merkle.KeyQuery;
import dev.gamut.replication.leaderless.merkle.MerkleTree;
import dev.gamut.replication.leaderless.message.Continuation;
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

/// Compares what this replica holds with what the others hold, one after the other, for as long as
/// it runs: the check that everything else worked. It repairs nothing.
///
/// Buckets whose hashes are equal once in a few looks are equal. The keys of the others are read on
/// both sides. That this replica holds a value and the other does not is right when the other has
/// not seen it, or has seen what superseded it and this one has not. So a value that the other had
/// seen and dropped is only suspected, until this replica has seen all that the other had: then it
/// must have dropped it as well. Each side finds what it holds itself and the other does not.
///
/// Writes in flight make buckets differ, and the cost of listing a bucket grows with the partition.
/// While a large partition is being written, the check therefore compares hashes more often before
/// it lists keys, and then lists them slowly.
public final class ConsistencyCheck {
  private static final Limit LOOKS = new Limit("leaderless.check-looks", 3, 1, 2);
  private static final Limit THROTTLED_LOOKS =
      new Limit("leaderless.check-throttled-looks", 30, 1, 4);

  /// The pages of keys after which hashes are compared again. They may have become equal.
  private static final Limit PAGES_PER_LOOK = new Limit("leaderless.check-pages", 16, 1, 2);

  /// The number of keys to list above which concurrent writes throttle a comparison.
  private static final Limit UNTHROTTLED_KEYS_MAX =
      new Limit("leaderless.check-unthrottled-keys", 1_000, 0, 2);

  /// Keys that are suspected in one comparison; with so many it does not matter which.
  private static final Limit SUSPECT_COUNT_MAX =
      new Limit("leaderless.check-suspects", 1_000, 1, 2);

  /// Looks for which a suspicion waits until this replica has seen what the other had.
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
    /// Of the last whole comparison and since; no more than are looked for.
    private Set<Bytes> differing = new TreeSet<>();

    private long count;
    private long endedNanos;
    private long keys;
    private long found;
  }

  /// The result of comparing this replica with another replica. Each of two compares what it holds
  /// itself with the other, so that only both together say that they are equal.
  ///
  /// @param agoNanos since the last whole comparison; -1 for none since this process began
  /// @param keys compared then
  /// @param differing keys then
  /// @param found differing keys since this process began, each once as long as it differs
  /// @param count of whole comparisons since then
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

  /// The catalog's next epoch has begun: what is on its way is dropped.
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

  /// It is over, whole or not.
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
      // What it lacks it fetches; until then all of that would be read and explained.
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
    KeyQuery query = one.query(config.comparing().pageBytesMax());
    ask(one, new LeaderlessMessage.KeyHashesRequest(one.asked, query));
  }

  public void received(NodeId from, LeaderlessMessage.AboutHashes message) {
    switch (message) {
      case LeaderlessMessage.MerkleTreeRequest(long id, List<Long> groups) ->
          state.send(from, buckets(id, groups));
      case LeaderlessMessage.KeyHashesRequest(long id, KeyQuery query) ->
          state.add(
              new LeaderlessEffect.ReadKeys(
                  query.within(config.comparing().pageBytesMax()),
                  new Continuation.Keys(from, id)));
      case LeaderlessMessage.MerkleTreeResponse answer -> bucketsAre(from, answer);
      case LeaderlessMessage.KeyHashesResponse(long id, KeyPage page) -> {
        ConsistencyCheckRound one = asked(from, id);
        if (one != null && one.theirs == null) {
          one.theirs = page;
          state.add(
              new LeaderlessEffect.ReadKeys(
                  one.query(config.comparing().pageBytesMax()), new Continuation.OwnKeys(id)));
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

  public void keysRead(Continuation.OfKeys purpose, KeyPage page) {
    switch (purpose) {
      case Continuation.Keys(NodeId to, long id) ->
          state.send(to, new LeaderlessMessage.KeyHashesResponse(id, page));
      case Continuation.OwnKeys(long id) -> ownKeysRead(id, page);
    }
  }

  /// This replica's own keys, to be held against the other's.
  private void ownKeysRead(long id, KeyPage mine) {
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

  /// Looks again at what is suspected, one key after the other.
  private void confirm(ConsistencyCheckRound one) {
    ConsistencyCheckRound.Suspect next = one.suspects.peek();
    if (next == null) {
      whole(one);
    } else if (antiEntropy.seen().coversAll(next.until())) {
      one.asked = state.nextId();
      state.add(
          new LeaderlessEffect.ReadItem(next.encodedKey(), new Continuation.Suspect(one.asked)));
      due(config.fetchTimeoutNanos());
    } else if (CONFIRM_LOOKS_MAX.isExceededBy(++one.confirmLooks)) {
      end();
    } else {
      due(config.comparing().lookNanos());
    }
  }

  /// The item of a suspected key, read after this replica had seen all that the other had.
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

package dev.gamut.replication.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.CallerWrites;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.Marker;
import dev.gamut.model.internal.Markers;
import dev.gamut.replication.leaderless.antientropy.AntiEntropy;
import dev.gamut.replication.leaderless.message.LeaderlessContinuation;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessTimer;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.leaderless.state.LeaderlessInitialState;
import dev.gamut.replication.leaderless.state.LeaderlessState;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Ensures that a retried write takes effect only once. It combines the record of recent operation
/// IDs ([RecentWrites]), the search for earlier attempts ([RetryLookup]), and the removal of writes
/// that were nevertheless executed twice ([DuplicateWrites]).
final class WriteDeduplication {
  private final LeaderlessState state;
  private final MergeRules rules;

  /// Prevents a second execution of counter writes; null in other tables, which tolerate
  /// duplicates.
  private final @Nullable RetryPromises promises;

  private final RecentWrites recentWrites;
  private final RetryLookup retryLookup;

  /// Whether the replica that this one replaced is still leaving, and so may still execute writes.
  private boolean hasPredecessor;

  private final DuplicateWrites duplicates;

  Supplier<WriteNumbers> numbers = () -> WriteNumbers.UNKNOWN;

  WriteDeduplication(LeaderlessState state, AntiEntropy antiEntropy) {
    this.state = state;
    this.rules = state.start().rules();
    this.promises = rules.counts() ? new RetryPromises() : null;
    this.recentWrites =
        new RecentWrites(
            RecentWrites.CAPACITY_MAX.getInt(),
            state.start().config().namesKeptNanos(),
            name -> state.isUpgraded() && numbers.get().mayBeUsed(name));
    recentWrites.isForgotten = this::isForgotten;
    this.duplicates = new DuplicateWrites(state, recentWrites);
    this.retryLookup =
        new RetryLookup(
            state,
            recentWrites,
            promises,
            duplicates,
            new RetryLookupMissPolicy(
                state,
                antiEntropy,
                recentWrites,
                new ConfinedRetries(state, recentWrites, promises)));
  }

  /// Records that a coordinator has executed a write, and returns whether this replica may count
  /// toward its quorum. See [RetryLookupLeases].
  boolean mayAcknowledge(NodeId coordinator, WriteName name) {
    retryLookup.leases.release(name, coordinator);
    return !retryLookup.leases.mayBeHeld(name, List.of(coordinator));
  }

  void start(Frontier seen, List<LeaderlessInitialState.Left> left) {
    boolean isNew =
        (state.start().fresh() && seen.isEmpty()) || Defect.TAKE_FORGOTTEN_FOR_NEW.isPlanted();
    long sinceNanos = state.nowNanos();
    if (promises != null) {
      sinceNanos = state.start().askedSinceNanos();
      promises.begin(sinceNanos);
    }
    recentWrites.begin(isNew ? Long.MIN_VALUE : sinceNanos);
    for (LeaderlessInitialState.Left each : left) {
      // The log may not contain the value that the client wrote, so its hash is unknown.
      note(each.encodedKey(), each.sibling(), RecentWrites.ANY_VALUE);
      duplicates.doubt(each.encodedKey(), each.sibling(), RecentWrites.ANY_VALUE);
      ensure();
    }
  }

  /// Adapts to a change of members. Departed nodes can no longer report which writes they executed,
  /// so this replica stops ruling out earlier writes if it has replaced one of them, or if a node
  /// has left a counter table.
  ///
  /// @param before the other nodes that lookups queried before the change
  /// @param wasTakingOver whether this replica was still copying the data of another
  void reconfigure(List<NodeId> before, boolean wasTakingOver) {
    ReplicaSet replicaSet = state.start().replicaSet();
    retryLookup.misses.confined().reconfigure();
    boolean tookOver =
        wasTakingOver
            && !replicaSet.isTakingOver()
            && !Defect.DENY_WRITES_OF_PREDECESSOR.isPlanted();
    if (tookOver
        || hasPredecessor
        || (promises != null && !replicaSet.lookupPeers().containsAll(before))) {
      recentWrites.begin(state.nowNanos());
    }
    // The replaced replica may execute more writes until it has handed over all of its data.
    hasPredecessor = (tookOver || hasPredecessor) && replicaSet.leaver() != null;
  }

  /// Returns whether a client may have sent a write so long ago that its operation ID is forgotten.
  boolean mayHaveForgotten(WriteName name) {
    return promises == null && recentWrites.mayHaveForgotten(name) && numbers.get().mayBeUsed(name);
  }

  /// Returns whether a number may be used, and its ID may have left the memory. The age of an
  /// attempt cannot rule that out, because it omits any delay before the gateway.
  private boolean isForgotten(WriteName name) {
    return name.isOfCaller()
        && (numbers.get().isUsed(name) || numbers.get().isUntracked(name))
        && (recentWrites.mayHaveForgotten(name) || numbers.get().mayHaveForgotten(name))
        && !Defect.TAKE_FORGOTTEN_FOR_NEW.isPlanted();
  }

  /// Returns whether this replica may have promised not to execute an attempt that claims to be the
  /// first, and has since forgotten that promise.
  boolean mayBeForgotten(long sentNanos) {
    return promises != null && promises.mayLack(sentNanos);
  }

  List<CallerWrites> ofCallers(Frontier seen, int countMax) {
    return recentWrites.ofCallers(seen, countMax);
  }

  /// Records a coordinator's check of the first attempt of a delete, or returns false if a lookup
  /// allows another node to execute a retry.
  boolean grantCheck(NodeId coordinator, WriteName name, long untilNanos) {
    if (retryLookup.isDeletePending(name)
        || retryLookup.leases.isHeld(name, List.of(coordinator))) {
      return false;
    }
    retryLookup.leases.recordCheck(name, coordinator, untilNanos);
    return true;
  }

  /// Returns the component that searches for earlier attempts of retried writes.
  RetryLookup lookups() {
    return retryLookup;
  }

  /// Starts a lookup instead of executing a put, and returns true, if another attempt may exist.
  /// That is so if one already has a dot here, for which this attempt then waits, or if other nodes
  /// may have executed one.
  boolean isUnderWay(LeaderlessEvent.Put put, Frontier seen) {
    if (put.name().isNone() || Defect.RETRY_WITHOUT_LOOKING.isPlanted()) {
      return false;
    }
    boolean isKnown = known(put.encodedKey(), put.name()) != null;
    Long sentNanos =
        isKnown || promises == null ? null : promises.take(put.name(), put.encodedKey());
    boolean isForgotten =
        !isKnown
            && !recentWrites.takeNew(put.name())
            && (mayHaveForgotten(put.name()) || (promises != null && isForgotten(put.name())));
    if (!isKnown && !isForgotten && sentNanos == null) {
      return false;
    }
    // A known attempt may still be rejected, and a counter's lookup then needs the write's age.
    long ageOfKnown = promises == null && !isForgotten ? 1 : RetryLookup.UNKNOWN_AGE_NANOS;
    LeaderlessEvent.LookUpRetry lookup =
        new LeaderlessEvent.LookUpRetry(
            put.call(),
            put.encodedKey(),
            put.value(),
            put.name(),
            sentNanos == null ? ageOfKnown : Math.max(1, state.nowNanos() - sentNanos),
            false,
            put.quorum(),
            put.deadlineNanos());
    DefensiveBranch.CONCURRENT_ATTEMPT_DEFERRED.taken();
    retryLookup.begin(lookup, seen);
    return true;
  }

  void answered(NodeId from, LeaderlessMessage.RetryLookupResponse answer) {
    retryLookup.answered(from, answer);
    duplicates.answered(from, answer);
  }

  /// Remembers a write that was coordinated here or decided by Paxos, as it is logged. Under
  /// last-writer-wins, the later of two attempts is retained, so that all replicas report the same.
  void note(Bytes encodedKey, Item.Sibling sibling) {
    if (!sibling.name().isNone()) {
      note(encodedKey, sibling, RecentWrites.fingerprint(sibling.value()));
    }
  }

  /// Remembers a write by its stored value, which for a counter differs from what the client wrote.
  private void noteKept(Bytes encodedKey, Item.Sibling sibling) {
    if (!sibling.name().isNone()) {
      note(encodedKey, sibling, RecentWrites.fingerprint(rules.written(sibling.value())));
    }
  }

  private void note(Bytes encodedKey, Item.Sibling sibling, int value) {
    Version known = rules.keepsSiblings() ? null : known(encodedKey, sibling.name());
    if (known == null || known.compareTo(sibling.version()) < 0) {
      recentWrites.note(encodedKey, sibling, value, state.now());
    }
  }

  /// Returns whether a different write to the key has already used this operation ID.
  boolean isOfAnother(Bytes encodedKey, WriteName name, Value value) {
    return known(encodedKey, name) != null
        && recentWrites.isOfAnother(name, encodedKey, RecentWrites.fingerprint(value))
        && !Defect.KNOW_REPETITION_BY_ID.isPlanted();
  }

  boolean isOfAnotherKey(Bytes encodedKey, WriteName name) {
    return recentWrites.isOfAnotherKey(name, encodedKey);
  }

  Frontier arrivedSince(Bytes encodedKey, long nanos) {
    return recentWrites.arrivedSince(encodedKey, nanos);
  }

  @Nullable Version known(Bytes encodedKey, WriteName name) {
    return recentWrites.find(name, encodedKey);
  }

  /// Records the final version of this replica's write, if its timestamp was raised.
  void applied(Write write) {
    Version version = write.sibling().version();
    Version known = known(write.encodedKey(), write.sibling().name());
    if (known != null && known.dot().equals(version.dot()) && !known.equals(version)) {
      noteKept(write.encodedKey(), write.sibling());
    }
  }

  /// Forgets a write that was coordinated here and then rejected. Other attempts of it, which may
  /// have arrived meanwhile, remain remembered.
  void forget(LeaderlessContinuation.Write refused) {
    if (!Defect.COUNT_REFUSED_ATTEMPT.isPlanted()) {
      recentWrites.forget(refused.name(), refused.encodedKey(), refused.dot());
      duplicates.forget(refused.dot());
    }
  }

  /// Remembers another replica's write before it is applied, and checks whether it is a duplicate.
  void arrived(Bytes encodedKey, Item.Sibling sibling) {
    duplicates.arrived(encodedKey, sibling);
    ensure();
    noteKept(encodedKey, sibling);
  }

  /// Remembers a write that is acknowledged because its dot was already seen. The dot may have
  /// arrived in an item that had superseded the write, and so without its operation ID.
  void acknowledged(Write write) {
    if (known(write.encodedKey(), write.sibling().name()) == null
        && !Defect.ACKNOWLEDGE_WITHOUT_NAME.isPlanted()) {
      noteKept(write.encodedKey(), write.sibling());
    }
  }

  /// Remembers the recent writes in items received from another replica, before they are merged.
  void transferred(List<TransferredItem> items) {
    for (TransferredItem item : items) {
      markersArrived(item.encodedKey(), item.item());
      if (Markers.of(item.item()).stream().anyMatch(Marker.Archived.class::isInstance)) {
        recentWrites.noteUnremembered(state.nowNanos());
      }
      for (Item.Sibling sibling : item.item().siblings()) {
        if (recentWrites.isRecent(sibling.version(), state.now())
            && item.dots().covers(sibling.dot())) {
          arrived(item.encodedKey(), sibling);
        }
      }
    }
  }

  /// Remembers the puts that an item identifies only by markers, so that none is executed again
  /// after this replica has collected them.
  void markersArrived(Bytes encodedKey, Item item) {
    for (Marker marker : Markers.of(item)) {
      if (marker instanceof Marker.Attempt attempt
          && attempt.isSupersededIn(item)
          && known(encodedKey, attempt.name()) == null) {
        Item.Sibling named = new Item.Sibling(attempt.version(), Value.TOMBSTONE, attempt.name());
        note(encodedKey, named, RecentWrites.ANY_VALUE);
      } else if (marker instanceof Marker.Replaced puts) {
        recentWrites.noteReplaced(puts, state.nowNanos());
      }
    }
  }

  /// Starts to search for duplicates of a write coordinated here that did not reach its quorum.
  void doubt(Bytes encodedKey, Item.Sibling sibling) {
    duplicates.doubt(encodedKey, sibling, RecentWrites.fingerprint(sibling.value()));
    ensure();
  }

  void itemRead(LeaderlessContinuation.Twins of, Item item) {
    duplicates.itemRead(of.id(), item);
  }

  void timerFired(LeaderlessTimer timer, Frontier seen) {
    if (timer == LeaderlessTimer.RECALLS) {
      retryLookup.timerFired(seen);
    } else {
      duplicates.proceed();
      ensure();
    }
  }

  private void ensure() {
    if (duplicates.isBusy()) {
      state.ensure(
          LeaderlessTimer.TWINS, state.nowNanos() + state.start().config().idleExchangeNanos());
    }
  }
}

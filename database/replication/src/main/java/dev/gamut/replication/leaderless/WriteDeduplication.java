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
import dev.gamut.replication.leaderless.message.Continuation;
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

/// Remembers writes so that one that is sent again takes effect once: their [RecentWrites], the
/// lookups of callers' retries ([RetryLookup]), and what is done when one was carried out twice all
/// the same ([DuplicateWrites]).
final class WriteDeduplication {
  private final LeaderlessState state;
  private final MergeRules rules;

  /// Null where a write that was carried out twice is mended.
  private final @Nullable RetryPromises promises;

  private final RecentWrites recentWrites;
  private final RetryLookup retryLookup;

  /// Whether the one whose place this replica took is still there.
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
            new LookupMisses(
                state,
                antiEntropy,
                recentWrites,
                new ConfinedRetries(state, recentWrites, promises)));
  }

  /// Records that a coordinator has executed a write, and returns whether this replica may count
  /// toward its quorum. See [LookupLeases].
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
      // What the log has of it need not be its value.
      note(each.encodedKey(), each.sibling(), RecentWrites.ANY_VALUE);
      duplicates.doubt(each.encodedKey(), each.sibling(), RecentWrites.ANY_VALUE);
      ensure();
    }
  }

  /// Others take part from now on. Nobody can be asked any more what those who left have carried
  /// out: where one word more or less counts, that of whoever took the place of one of them.
  ///
  /// @param before who else took part
  /// @param wasTakingOver whether this replica was still taking over what another had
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
    // Until it has handed over everything it may carry out more.
    hasPredecessor = (tookOver || hasPredecessor) && replicaSet.leaver() != null;
  }

  /// Whether a caller may have sent a write before, so long ago that its name is no longer known.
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

  /// Whether an attempt that is said to be the first may be one that this replica has promised not
  /// to carry out, and has forgotten.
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

  /// The lookups of callers' retries.
  RetryLookup lookups() {
    return retryLookup;
  }

  /// Whether a write has a dot here already: of two attempts at it that nobody knew of, both sent
  /// here, the second waits for the first. Or whether others may have carried it out by now.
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
    // What is known here may come to nothing. Who counts must then know how old it is.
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

  /// A write that got its dot here, or was decided, gets into the log. Of two dots of one write,
  /// where the last writer wins, every replica must come to call it by the same.
  void note(Bytes encodedKey, Item.Sibling sibling) {
    if (!sibling.name().isNone()) {
      note(encodedKey, sibling, RecentWrites.fingerprint(sibling.value()));
    }
  }

  /// The same of what another replica has made of a write.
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

  /// Whether a caller has given the name of another write to this one.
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

  /// A write of this replica was not applied. Another attempt at it may have come meanwhile.
  void forget(Continuation.Write refused) {
    if (!Defect.COUNT_REFUSED_ATTEMPT.isPlanted()) {
      recentWrites.forget(refused.name(), refused.encodedKey(), refused.dot());
      duplicates.forget(refused.dot());
    }
  }

  /// Another replica's write is about to be applied.
  void arrived(Bytes encodedKey, Item.Sibling sibling) {
    duplicates.arrived(encodedKey, sibling);
    ensure();
    noteKept(encodedKey, sibling);
  }

  /// A write of another replica had been seen, and its coordinator was told so: perhaps in an item
  /// that had superseded it, and so without its name.
  void acknowledged(Write write) {
    if (known(write.encodedKey(), write.sibling().name()) == null
        && !Defect.ACKNOWLEDGE_WITHOUT_NAME.isPlanted()) {
      noteKept(write.encodedKey(), write.sibling());
    }
  }

  /// States of keys are about to be merged.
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

  /// Too few have a write of this replica.
  void doubt(Bytes encodedKey, Item.Sibling sibling) {
    duplicates.doubt(encodedKey, sibling, RecentWrites.fingerprint(sibling.value()));
    ensure();
  }

  void itemRead(Continuation.Twins of, Item item) {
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

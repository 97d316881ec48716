package dev.gamut.node.strategy.transaction;

import static java.time.Duration.ofMillis;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Version;
import dev.gamut.model.Outcome;
import dev.gamut.node.statemachine.TransactionLocks;
import dev.gamut.node.strategy.replica.LoggedCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaErrorResponses;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RangeLock;
import dev.gamut.wire.Result;
import dev.gamut.wire.SlowRequestDetails.Wait;
import dev.gamut.wire.SortedRangeLocks;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.KeyUse;
import dev.gamut.wire.TransactionRequest.Step;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Queues the writes and transactions that wait for locked keys on a leader, in arrival order.
///
/// A lock stops blocking as soon as the entry that releases it is proposed, because later proposals
/// are applied after it. The next waiter therefore does not wait for a sync.
///
/// A write waits for the locks that it conflicted with on arrival. A multi-partition transaction
/// waits for its *turn*, behind all earlier transactions that need the same keys, even those that
/// are waiting themselves. Otherwise a transaction with many keys could starve. Its keys are then
/// reserved against other transactions until it locks them or the reservation expires.
///
/// A transaction that locks a range also waits behind the writes to that range that are already
/// waiting. A *reservation* is a turn that belongs to the reruns of a transaction ([RerunTracker]).
/// It blocks single writes too, and the rerun skips the queue.
///
/// The queue is not replicated, and a new leader starts with an empty one. It only reduces
/// conflicts; correctness depends on [TransactionLocks] alone.
public final class LockQueue {
  /// The response to a transaction whose keys were reserved for it without waiting.
  static final Result GRANTED = new Result.Missing();

  /// The response to a transaction whose keys were reserved for it after it waited for others. It
  /// differs from `GRANTED` so that the coordinator learns that the keys are contended.
  static final Result GRANTED_AFTER_WAIT = new Result.Written(new Outcome.Applied(Version.NONE));

  static final Result COLLISION = new Result.Written(Outcome.Aborted.COLLISION);

  private static final Result.Refused SUPERSEDED =
      Result.Refused.forNow(
          Result.Reason.RECOVERING, "the transaction coordinator has requested the locks again");

  /// How long keys stay reserved for a transaction that has reached the head of the queue and has
  /// not locked them yet. It may still be waiting in the queue of another partition, or its
  /// coordinator may have failed.
  private static final Limit RESERVATION_NANOS =
      new Limit("transaction.reservation", ofMillis(1_500), ofMillis(1), ofMillis(300));

  private static final Limit TURN_COUNT_MAX = new Limit("transaction.queue-length", 10_000, 1, 3);
  private static final Limit PAIRWISE_KEYS_MAX = new Limit("transaction.pairwise-keys", 16, 0, 1);

  private static final RarePath LOCK_MISSED = new RarePath("transaction.lock-missed");

  private final @Nullable TransactionLocks locks;
  private final TransactionLockWaiters reads;
  private final LongSupplier nowNanos;
  private long extensionNanos;
  private List<WaitingWrite> writes = new ArrayList<>();
  private final Map<TransactionId, Turn> turns = new LinkedHashMap<>();

  /// The transactions whose prepare entry is proposed but not yet applied, and the keys that it
  /// will lock.
  private final Map<TransactionId, List<KeyUse>> locking = new HashMap<>();

  /// How many of the keys and ranges in `locking` have each encoded key, which is empty for a
  /// range. Most requests share no key with them, and so need not be compared with each.
  private final Map<Bytes, Integer> lockingCounts = new HashMap<>();

  /// The transactions whose finish entry, which releases their locks, is proposed but not yet
  /// applied.
  private final Set<TransactionId> ending = new HashSet<>();

  private boolean isReplaced;

  /// Whether this queue has ever had a reservation. Most never do.
  private boolean hasReserved;

  private record WaitingWrite(
      NodeCall call,
      List<KeyUse> keys,
      Set<TransactionId> blockers,
      long untilNanos,
      Runnable then) {}

  private static final class Turn {
    final List<KeyUse> keys;
    Consumer<Result> answer;
    long untilNanos;

    /// The writes that were waiting when a consistent read arrived, and that precede it. Otherwise
    /// overlapping reads could keep a key locked indefinitely.
    List<WaitingWrite> earlierWrites = List.of();

    /// If this is a reservation, for how long it lasts once it is granted; otherwise 0.
    long reserveNanos;

    /// The ticket whose reservation this transaction may use; 0 for none.
    long ticket;

    final boolean hasRanges;
    boolean hasWaited;
    boolean isHeld;

    Turn(List<KeyUse> keys, Consumer<Result> answer, long untilNanos) {
      this.keys = keys;
      this.hasRanges = keys.stream().anyMatch(key -> key.range() != null);
      this.answer = answer;
      this.untilNanos = untilNanos;
    }
  }

  /// Creates an empty queue for the requests that wait for one partition's key locks.
  ///
  /// @param locks null if the partition does not support transactions
  public LockQueue(@Nullable TransactionLocks locks, LongSupplier nowNanos) {
    this.locks = locks;
    this.reads = new TransactionLockWaiters(locks);
    this.nowNanos = nowNanos;
    if (locks != null) {
      locks.onReleased(this::released);
    }
  }

  /// Sets the extra time for which keys stay reserved for a transaction, to allow for round trips
  /// to its other partitions.
  void extendTurns(long nanos) {
    extensionNanos = nanos;
  }

  private void released() {
    reads.released();
    proceed();
  }

  /// Returns the separate queue of the reads that wait for transaction locks.
  public TransactionLockWaiters reads() {
    return reads;
  }

  boolean isReplaced() {
    return isReplaced;
  }

  boolean isEmpty() {
    return writes.isEmpty() && turns.isEmpty();
  }

  /// Returns whether a write must wait for a lock. If so, `then` runs when the lock is released.
  public boolean waits(NodeCall call, Runnable then) {
    boolean concludes = call instanceof LoggedCall logged && logged.conclusion() != null;
    return !concludes && waits(call, false, then);
  }

  /// Runs `retry` for a write that met a lock when it was applied, once that lock is released.
  public void retryLocked(NodeCall call, Runnable retry) {
    if (locks == null || !locks.hasRanges() || !waits(call, true, retry)) {
      retry.run();
    }
  }

  /// @param hasMetLock whether to assume that the result of an update matches any range lock
  private boolean waits(NodeCall call, boolean hasMetLock, Runnable then) {
    if (isUnlocked() && turns.isEmpty()) {
      return false;
    }
    Operation operation = call.request().operation();
    List<KeyUse> keys =
        switch (operation) {
          case Operation.Write write -> {
            KeyUse use = KeyUse.of(write.encodedKey(), false, write);
            yield List.of(hasMetLock && write.derivesValue() ? use.withoutValue() : use);
          }
          case Operation.OfTransaction(TransactionRequest.Decide decide)
              when decide.others().isEmpty() ->
              hasMetLock ? usesWhileQueued(decide.steps(), List.of()) : keys(decide.steps());
          default -> List.of();
        };
    Set<TransactionId> blockers =
        operation instanceof Operation.KeepChanges keep && locks != null
            ? locks.blockersOf(keep)
            : holders(keys);
    if (hasReserved) {
      turns.forEach(
          (id, turn) -> {
            if (turn.reserveNanos > 0 && turn.isHeld && conflict(keys, turn.keys)) {
              blockers.add(id);
            }
          });
    }
    if (blockers.isEmpty() || LOCK_MISSED.isTaken()) {
      return false;
    }
    long now = nowNanos.getAsLong();
    call.waitsFor(Wait.LOCK, now);
    writes.add(
        new WaitingWrite(call, keys, blockers, now + (call.deadlineNanos() - now) / 2, then));
    return true;
  }

  private boolean isUnlocked() {
    return locks == null || (locks.isEmpty() && locking.isEmpty());
  }

  static List<KeyUse> keys(List<Step> steps) {
    List<KeyUse> keys = new ArrayList<>(steps.size());
    for (Step step : steps) {
      keys.add(KeyUse.of(step));
    }
    return keys;
  }

  static List<KeyUse> uses(List<Step> steps, List<RangeLock> ranges) {
    List<KeyUse> uses = keys(steps);
    ranges.forEach(range -> uses.add(KeyUse.of(range)));
    return uses;
  }

  /// Returns the uses of a request that has met a lock. The results of its updates are unknown, so
  /// they wait for every range lock that covers their keys.
  static List<KeyUse> usesWhileQueued(List<Step> steps, List<RangeLock> ranges) {
    List<KeyUse> uses = uses(steps, ranges);
    for (int i = 0; i < steps.size(); i++) {
      Operation.Write write = steps.get(i).write();
      if (write != null && write.derivesValue()) {
        uses.set(i, uses.get(i).withoutValue());
      }
    }
    return uses;
  }

  /// Returns the ID under which a ticket's reservation is queued. No transaction has this ID.
  static TransactionId reservationOf(long ticket) {
    return new TransactionId(0, ticket, -1);
  }

  /// Returns whether keys are reserved for the rerun of any transaction.
  public boolean hasReservation() {
    return hasReserved
        && turns.values().stream().anyMatch(turn -> turn.reserveNanos > 0 && turn.isHeld);
  }

  boolean isReserved(long ticket) {
    Turn turn = ticket == 0 || !hasReserved ? null : turns.get(reservationOf(ticket));
    return turn != null && turn.isHeld;
  }

  /// Returns the transactions whose locks would block an entry for these keys that is proposed now.
  private Set<TransactionId> holders(List<KeyUse> keys) {
    Set<TransactionId> found = new TreeSet<>();
    if (isUnlocked() || locks == null) {
      return found;
    }
    for (KeyUse key : keys) {
      RangeLock range = key.range();
      if (range != null) {
        locks.addWriters(range, found);
      } else if (key.isWritten() && locks.hasRanges()) {
        locks.addRangeHolders(key.encodedKey(), key.next(), found);
      }
      locks.addHolders(key.encodedKey(), key.isWritten(), found);
    }
    found.removeAll(ending);
    if (mayConflictWithLocking(keys)) {
      locking.forEach(
          (id, locked) -> {
            if (conflict(keys, locked)) {
              found.add(id);
            }
          });
    }
    return found;
  }

  private boolean mayConflictWithLocking(List<KeyUse> keys) {
    for (KeyUse key : keys) {
      if (key.range() != null || lockingCounts.containsKey(key.encodedKey())) {
        return true;
      }
    }
    return lockingCounts.containsKey(Bytes.EMPTY);
  }

  /// Returns the transactions other than `own` whose locks block these keys. `own` is excluded
  /// because it may already have locked them under an earlier leader.
  private Set<TransactionId> holders(TransactionId own, List<KeyUse> keys) {
    Set<TransactionId> found = holders(keys);
    found.remove(own);
    return found;
  }

  /// Returns whether two sets of keys conflict: they share a key that at least one of them writes,
  /// or one writes to a range of the other.
  private static boolean conflict(List<KeyUse> some, List<KeyUse> others) {
    if (blocksRange(some, others) || blocksRange(others, some)) {
      return true;
    }
    if (PAIRWISE_KEYS_MAX.isExceededBy(Math.min(some.size(), others.size()))) {
      Map<Bytes, Boolean> wanted = new HashMap<>();
      some.forEach(key -> wanted.put(key.encodedKey(), key.isWritten()));
      return others.stream().anyMatch(key -> conflictsWith(wanted.get(key.encodedKey()), key));
    }
    for (KeyUse one : some) {
      for (KeyUse other : others) {
        if ((one.isWritten() || other.isWritten()) && one.encodedKey().equals(other.encodedKey())) {
          return true;
        }
      }
    }
    return false;
  }

  /// Returns whether a range among `some` blocks a write among `others`. Ranges follow the keys.
  private static boolean blocksRange(List<KeyUse> some, List<KeyUse> others) {
    if (some.isEmpty()
        || some.getLast().range() == null
        || Defect.IGNORE_RANGE_LOCKS.isPlanted()
        || Defect.LOCK_RANGE_OVER_PREPARED.isPlanted()) {
      return false;
    }
    if (PAIRWISE_KEYS_MAX.isExceededBy(Math.min(some.size(), others.size()))) {
      SortedRangeLocks ranges =
          new SortedRangeLocks(some.stream().map(KeyUse::range).filter(Objects::nonNull).toList());
      return others.stream()
          .anyMatch(other -> other.isWritten() && ranges.blocks(other.encodedKey(), other.next()));
    }
    for (int i = some.size() - 1; i >= 0; i--) {
      RangeLock range = some.get(i).range();
      if (range == null) {
        break;
      }
      for (KeyUse other : others) {
        if (other.isWritten() && range.blocks(other.encodedKey(), other.next())) {
          return true;
        }
      }
    }
    return false;
  }

  /// Returns whether locking these keys now would conflict with another transaction.
  boolean isBusy(TransactionId id, List<KeyUse> keys) {
    return isBusy(id, keys, 0);
  }

  /// @param ticket whose reservation the transaction may use; 0 for none
  boolean isBusy(TransactionId id, List<KeyUse> keys, long ticket) {
    Turn own = turns.get(id);
    if (own != null && own.isHeld) {
      return false;
    }
    if (isReserved(ticket)) {
      return !holders(id, keys).isEmpty();
    }
    for (Turn turn : turns.values()) {
      if (turn != own && conflict(keys, turn.keys)) {
        return true;
      }
    }
    return !holders(id, keys).isEmpty() || !precedingWrites(keys).isEmpty();
  }

  /// Returns the waiting writes that precede a consistent read of these keys, or the range locks of
  /// another kind of transaction.
  private List<WaitingWrite> precedingWrites(List<KeyUse> keys) {
    if (writes.isEmpty()) {
      return List.of();
    }
    boolean onlyLocks = keys.stream().noneMatch(key -> key.isRead() || key.isWritten());
    return writes.stream()
        .filter(write -> onlyLocks ? conflict(keys, write.keys()) : blocksRange(keys, write.keys()))
        .toList();
  }

  /// Queues a transaction, and responds once its keys are reserved for it. If it has read a key
  /// that another transaction is about to write, it receives a conflict immediately, because it has
  /// to read that key again in any case.
  void await(TransactionId id, List<KeyUse> keys, long untilNanos, Consumer<Result> answer) {
    await(id, new TransactionRequest.AwaitTurn(id.request(), keys), untilNanos, answer);
  }

  void await(
      TransactionId attempt,
      TransactionRequest.AwaitTurn request,
      long untilNanos,
      Consumer<Result> answer) {
    boolean reserves = request.reserveNanos() > 0;
    TransactionId id = reserves ? reservationOf(request.ticket()) : attempt;
    List<KeyUse> keys = request.keys();
    hasReserved |= reserves;
    Turn known = turns.get(id);
    if (isReplaced) {
      answer.accept(ReplicaErrorResponses.REPLACED);
    } else if (known == null) {
      boolean hasPriority = reserves || isReserved(request.ticket());
      if (TURN_COUNT_MAX.isReachedBy(turns.size()) || (!hasPriority && hasStaleReads(id, keys))) {
        answer.accept(COLLISION);
        return;
      }
      Turn turn = new Turn(keys, answer, untilNanos);
      turn.earlierWrites = precedingWrites(keys);
      turn.reserveNanos = request.reserveNanos();
      turn.ticket = request.ticket();
      turns.put(id, turn);
      proceed();
    } else if (known.isHeld) {
      answer.accept(GRANTED_AFTER_WAIT);
    } else {
      Consumer<Result> earlier = known.answer;
      known.answer = answer;
      earlier.accept(SUPERSEDED);
    }
  }

  private boolean hasStaleReads(TransactionId id, List<KeyUse> keys) {
    if (locks != null && locks.isAllLocked()) {
      // A cutover has locked the whole partition. It changes no item, so no read is stale.
      return false;
    }
    List<KeyUse> read =
        keys.stream()
            .filter(KeyUse::isRead)
            .map(key -> new KeyUse(key.encodedKey(), true, false))
            .toList();
    return !read.isEmpty()
        && (!holders(id, read).isEmpty()
            || turns.values().stream().anyMatch(turn -> conflict(read, turn.keys)));
  }

  /// Records that a transaction's prepare entry is being proposed.
  void locking(TransactionId id, List<KeyUse> keys) {
    removeLocking(id);
    locking.put(id, keys);
    keys.forEach(key -> lockingCounts.merge(key.encodedKey(), 1, Integer::sum));
  }

  private void removeLocking(TransactionId id) {
    List<KeyUse> keys = locking.remove(id);
    if (keys != null) {
      for (KeyUse key : keys) {
        lockingCounts.computeIfPresent(key.encodedKey(), (_, n) -> n == 1 ? null : n - 1);
      }
    }
  }

  boolean isLocking(TransactionId id) {
    return locking.containsKey(id);
  }

  /// Records that a transaction's prepare entry, which locks its keys, has been applied or has
  /// failed. Removes the transaction from the queue, and resumes the waiters.
  void locked(TransactionId id) {
    removeLocking(id);
    leave(id);
  }

  /// Records that the entry that releases a transaction's locks is about to be proposed, so that
  /// they stop blocking later requests. Call [#leave] after proposing it, to resume the waiters.
  void ending(TransactionId id) {
    ending.add(id);
  }

  /// Records that the entry that releases a transaction's locks has been applied or has failed.
  void ended(TransactionId id) {
    ending.remove(id);
  }

  /// Removes a transaction from the queue, frees the keys that were reserved for it, and resumes
  /// the requests that were waiting for them.
  void leave(TransactionId id) {
    Turn left = turns.remove(id);
    if (left != null && !left.isHeld) {
      left.answer.accept(COLLISION);
    }
    proceed();
  }

  /// Frees the keys that the queue has reserved for a transaction, because its coordinator has
  /// abandoned the commit attempt. Does nothing if the transaction is still waiting for its keys,
  /// because that waiting request may belong to a retry.
  void release(TransactionId id) {
    Turn turn = turns.get(id);
    if (turn != null && turn.isHeld) {
      leave(id);
    }
  }

  /// Resumes the queued writes and transactions whose keys are no longer locked or reserved by
  /// others.
  private void proceed() {
    if (isEmpty()) {
      return;
    }
    List<Runnable> next = new ArrayList<>();
    proceedWrites(next);
    proceedTurns(next);
    next.forEach(Runnable::run);
  }

  private void proceedWrites(List<Runnable> next) {
    if (writes.isEmpty()) {
      return;
    }
    List<WaitingWrite> left = new ArrayList<>();
    for (WaitingWrite write : writes) {
      if (write.blockers().stream().anyMatch(this::isHolding)) {
        left.add(write);
      } else {
        next.add(write.then());
      }
    }
    writes = left;
  }

  private boolean isHolding(TransactionId id) {
    return locking.containsKey(id)
        || (id.client() == 0 && turns.containsKey(id))
        || (locks != null && locks.isHolding(id) && !ending.contains(id));
  }

  private void proceedTurns(List<Runnable> next) {
    // The keys of the earlier transactions, and whether any of them writes the key.
    Map<Bytes, Boolean> wanted = new HashMap<>();
    List<Turn> earlier = new ArrayList<>();
    boolean hasRanges = false;
    long now = nowNanos.getAsLong();
    for (Map.Entry<TransactionId, Turn> entry : turns.entrySet()) {
      Turn turn = entry.getValue();
      hasRanges |= turn.hasRanges;
      if (!turn.isHeld) {
        boolean isFirst =
            turn.keys.stream().noneMatch(key -> conflictsWith(wanted.get(key.encodedKey()), key))
                && !(hasRanges
                    && earlier.stream().anyMatch(other -> conflict(turn.keys, other.keys)))
                && turn.earlierWrites.stream().noneMatch(writes::contains);
        if ((isFirst || isReserved(turn.ticket)) && holders(entry.getKey(), turn.keys).isEmpty()) {
          turn.isHeld = true;
          long heldNanos = turn.reserveNanos > 0 ? turn.reserveNanos : RESERVATION_NANOS.get();
          turn.untilNanos = now + heldNanos + extensionNanos;
          Result result = turn.hasWaited ? GRANTED_AFTER_WAIT : GRANTED;
          next.add(() -> turn.answer.accept(result));
        }
        turn.hasWaited = true;
      }
      earlier.add(turn);
      turn.keys.forEach(key -> wanted.merge(key.encodedKey(), key.isWritten(), Boolean::logicalOr));
    }
  }

  private static boolean conflictsWith(@Nullable Boolean forWriting, KeyUse key) {
    return forWriting != null && (forWriting || key.isWritten());
  }

  /// Rejects the waiters that have timed out, so that their clients learn before the deadline that
  /// nothing was executed. Also drops expired reservations.
  public void expire() {
    long now = nowNanos.getAsLong();
    reads.expire(now);
    if (isEmpty()) {
      return;
    }
    List<Runnable> refused = new ArrayList<>();
    writes.removeIf(
        write -> {
          boolean isLate = write.untilNanos() <= now;
          if (isLate) {
            refused.add(() -> write.call().answer(TransactionLocks.LOCKED, null));
          }
          return isLate;
        });
    for (Iterator<Turn> all = turns.values().iterator(); all.hasNext(); ) {
      Turn turn = all.next();
      if (turn.untilNanos <= now) {
        all.remove();
        if (!turn.isHeld) {
          refused.add(() -> turn.answer.accept(COLLISION));
        }
      }
    }
    refused.forEach(Runnable::run);
    proceed();
  }

  /// Rejects all waiting requests, and all later requests to wait for keys, because a migration has
  /// replaced the table. A replaced table remains locked permanently, so they would wait in vain.
  public void tableReplaced() {
    isReplaced = true;
    endAll(ReplicaErrorResponses.REPLACED);
  }

  /// Rejects all waiting requests, including reads.
  public void endAll(Result.Refused error) {
    reads.endAll(error);
    leadershipLost(error);
  }

  /// Rejects the waiting writes and transactions, which only a leader can serve.
  void leadershipLost(Result.Refused error) {
    List<Runnable> refused = new ArrayList<>();
    writes.forEach(write -> refused.add(() -> write.call().answer(error, null)));
    turns.values().stream()
        .filter(turn -> !turn.isHeld)
        .forEach(turn -> refused.add(() -> turn.answer.accept(error)));
    writes = new ArrayList<>();
    turns.clear();
    refused.forEach(Runnable::run);
  }
}

package dev.gamut.node.strategy.transaction;

import static dev.gamut.node.strategy.transaction.TransactionResults.restartAfter;
import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Loop;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.node.statemachine.TransactionLocks;
import dev.gamut.node.strategy.replica.CrossPartitionSender;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs one attempt at a consistent read of several keys, on the leader of its home partition. It
/// is a transaction that only locks, and is never decided:
///
///     queue     wait for the keys in each partition, in the order of partition ids ([LockQueue])
///     lock      all partitions, including the home, prepare: they lock the keys against writes
///     read      read each key from its leader ([LockedItems])
///     confirm   a majority confirms that this replica has led the home throughout
///     release   the partitions release their locks
///
/// The read has no conditions, so concurrent writes can delay it but not invalidate it.
///
/// Queueing takes one round trip after another. If that is too slow, the read queues only in the
/// partitions where its keys are contended. A conflict in another partition ends the attempt, and
/// the next attempt queues there too, or in all partitions if the timeout permits.
///
/// A participant releases a lock without a request only if the home's log aborts the transaction,
/// or if the home is closed ([OrphanedTransactionLocks]). A leader logs no abort while it runs the
/// read. The confirmation therefore proves that all keys were locked while they were read.
///
/// No outcome is stored. A failed attempt responds with an abort, and the client starts another.
final class LockingRead {
  /// The time for which an attempt may hold locks, excluding network round trips. It bounds the
  /// delay of writes if one of the partitions fails.
  private static final long LOCKED_NANOS = 3_000_000_000L;

  /// The timeout of a request to lock or read, so that a lost one leaves time for another attempt.
  private static final long REQUEST_NANOS = 1_000_000_000;

  /// The total time of round trips up to which a read queues in all of its partitions.
  private static final Limit QUEUE_NANOS =
      new Limit("transaction.read-queue-time", 1_000_000_000, 0, 1_000_000);

  /// After a conflict, it also does so if they fit this many times into the caller's timeout.
  private static final int QUEUE_SHARE_DIVISOR = 4;

  /// The part of the caller's timeout that is reserved for the response. It includes no round
  /// trips, because an attempt that ends this late has no successor.
  private static final long RESPONSE_NANOS = 500_000_000;

  private static final long RELEASE_RETRY_NANOS = 200_000_000;
  private static final int RELEASE_RETRY_COUNT_MAX = 3;
  private static final Outcome.Aborted TIMED_OUT =
      Outcome.Aborted.unavailable(-1, "a partition did not respond in time");
  private static final Result.Refused NOT_UPGRADED =
      Result.Refused.forNow(
          Result.Reason.RECOVERING, "a consistent read requires that all nodes are upgraded");

  private final TransactionCoordinator coordinator;
  private final NodeCall call;
  private final List<NodeCall> callers = new ArrayList<>();
  private final long term;

  /// The number by which partitions recognize this attempt's request to release its locks.
  private final long attempt;

  /// The ID has a random checksum, so that no lock or outcome of an earlier attempt with the same
  /// operation ID is mistaken for one of this attempt.
  private final TransactionId id;

  /// The partitions that have reserved or locked keys, and have no request in flight.
  private final Set<PartitionId> holders = new TreeSet<>();

  /// The partitions in which the keys are known to be contended.
  private final Set<PartitionId> contended = new TreeSet<>();

  private SortedMap<PartitionId, List<Step>> parts = new TreeMap<>();
  private int unlockedCount;
  private boolean hasCollided;
  private long untilNanos;
  private Loop.@Nullable Timer timer;
  private boolean isEnded;

  LockingRead(TransactionCoordinator coordinator, NodeCall call) {
    this.coordinator = coordinator;
    this.call = call;
    this.term = coordinator.log.leadingTerm();
    this.attempt = coordinator.host.seed() | 1;
    this.id = TransactionId.of(operation(), Long.hashCode(attempt) | 1);
    callers.add(call);
  }

  /// Gives this attempt's response to a call too, if that is a retry of the same request. A
  /// separate attempt could not lock the keys, because this one uses the operation ID.
  ///
  /// @return whether the call is such a retry
  boolean join(NodeCall retry) {
    boolean isRetry =
        id.equals(TransactionId.of(retry.request().envelope().operation(), id.request()))
            && !operation().equals(OperationId.NONE)
            && call.request().operation().equals(retry.request().operation());
    if (isRetry) {
      callers.add(retry);
    }
    return isRetry;
  }

  private OperationId operation() {
    return call.request().envelope().operation();
  }

  private long now() {
    return coordinator.host.monotonicNanos();
  }

  private long remainingNanos() {
    return Math.max(1, untilNanos - now());
  }

  private long requestNanos() {
    return Math.min(remainingNanos(), coordinator.host.withRoundTrips(REQUEST_NANOS, 6));
  }

  void start(TransactionRequest.Submitted request) {
    coordinator.reading.put(id, this);
    if (!coordinator.host.clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      end(NOT_UPGRADED);
      return;
    }
    expireHalfway();
    coordinator.others.locate(request, this::located);
  }

  /// Leaves time for another attempt if the next request is lost.
  private void expireHalfway() {
    expireAt(now() + (call.deadlineNanos() - now()) / 2);
  }

  private void expireAt(long nanos) {
    if (timer != null) {
      timer.cancel();
    }
    untilNanos = nanos;
    timer = coordinator.host.loop().schedule(nanos, () -> abort(TIMED_OUT));
  }

  private void located(CrossPartitionSender.Located located) {
    if (located.fault() != null) {
      end(located.fault());
    } else if (located.isOutdated()) {
      abort(Outcome.Aborted.DROPPED);
    } else if (!isEnded) {
      parts = located.steps();
      awaitTurns(partitionsToQueueIn(located));
    }
  }

  private List<PartitionId> partitionsToQueueIn(CrossPartitionSender.Located located) {
    if (!QUEUE_NANOS.isReachedBy(coordinator.host.withRoundTrips(0, parts.size()))) {
      return List.copyOf(parts.keySet());
    }
    parts.forEach(
        (partition, steps) -> {
          if (coordinator.contended.containsAny(List.of(steps), now())) {
            contended.add(partition);
          }
        });
    long queueNanos = coordinator.host.withRoundTrips(0, parts.size());
    if (!contended.isEmpty()
        && queueNanos <= (call.deadlineNanos() - now()) / QUEUE_SHARE_DIVISOR) {
      return List.copyOf(parts.keySet());
    }
    return parts.keySet().stream()
        .filter(each -> contended.contains(each) || located.inCutover().contains(each))
        .toList();
  }

  private void awaitTurns(List<PartitionId> left) {
    if (left.isEmpty()) {
      lockAll();
      return;
    }
    PartitionId next = left.getFirst();
    expireHalfway();
    request(
        next,
        TransactionRequest.AwaitTurn.of(id.request(), requireNonNull(parts.get(next))),
        () -> awaitTurns(left.subList(1, left.size())));
  }

  private void lockAll() {
    long lockedNanos = coordinator.host.withRoundTrips(LOCKED_NANOS, 40);
    long leftNanos = call.deadlineNanos() - now();
    long usableNanos = Math.max(leftNanos / 2, leftNanos - RESPONSE_NANOS);
    expireAt(now() + Math.min(lockedNanos, usableNanos));
    unlockedCount = parts.size();
    holders.clear();
    parts.forEach(
        (partition, steps) ->
            request(
                partition,
                new TransactionRequest.Prepare(
                    coordinator.partition(), id.request(), steps, List.of(), attempt),
                this::locked));
  }

  /// Asks a partition to reserve or lock its keys, and runs `then` if it has.
  private void request(PartitionId partition, TransactionRequest request, Runnable then) {
    coordinator.others.send(
        partition,
        operation(),
        request,
        request instanceof TransactionRequest.AwaitTurn ? remainingNanos() : requestNanos(),
        result -> {
          if (isEnded) {
            release(partition, RELEASE_RETRY_COUNT_MAX);
            return;
          }
          holders.add(partition);
          if (result.equals(LockQueue.GRANTED_AFTER_WAIT)) {
            recordConflict(List.of(partition));
          }
          if (result.equals(LockQueue.GRANTED) || TransactionResults.isCommitted(result)) {
            then.run();
          } else if (result.equals(LockQueue.COLLISION)
              && request instanceof TransactionRequest.Prepare) {
            // Wait for the other partitions, so that the next attempt knows all of the conflicts.
            hasCollided = true;
            contended.add(partition);
            then.run();
          } else {
            fail(partition, result);
          }
        });
  }

  private void locked() {
    if (--unlockedCount > 0) {
      return;
    }
    if (hasCollided) {
      recordConflict(contended);
      abort(Outcome.Aborted.COLLISION);
    } else {
      new LockedItems(this, parts).read();
    }
  }

  /// Makes later attempts queue in these partitions, including the retry of a distant client.
  private void recordConflict(Collection<PartitionId> partitions) {
    coordinator.contended.add(
        partitions.stream().map(each -> requireNonNull(parts.get(each))).toList(),
        coordinator.host.withRoundTrips(now(), 4));
  }

  /// Reads one of the locked keys. Does nothing if this attempt has ended.
  void get(PartitionId partition, Step step, Consumer<Result> done) {
    if (!isEnded) {
      coordinator.others.get(
          partition, step.encodedKey(), requestNanos(), (result, _) -> done.accept(result));
    }
  }

  /// Responds with the items, once it is certain that they were locked while they were read.
  void found(List<Result.EncodedItem> items) {
    coordinator.confirmLeadership.accept(
        () -> {
          if (coordinator.state.isClosed()) {
            abort(Outcome.Aborted.DROPPED);
          } else if (coordinator.log.leadingTerm() != term) {
            end(TransactionResults.UNDECIDED);
          } else {
            end(new Result.Page(items, null));
          }
        });
  }

  /// Ends this attempt because of a partition's response.
  void fail(PartitionId partition, Result result) {
    if (result instanceof Result.Written(Outcome.Aborted aborted)) {
      abort(aborted);
    } else if (restartAfter(result) != null && !result.equals(TransactionLocks.IN_CUTOVER)) {
      abort(Outcome.Aborted.DROPPED);
    } else {
      abort(
          TransactionResults.missing(
              partition,
              requireNonNull(parts.get(partition)),
              result instanceof Result.Refused refused ? refused : null));
    }
  }

  void abort(Outcome.Aborted why) {
    end(new Result.Written(why));
  }

  /// Responds to the client and releases the locks, unless this attempt has already ended.
  void end(Result result) {
    if (isEnded) {
      return;
    }
    isEnded = true;
    coordinator.reading.remove(id);
    if (timer != null) {
      timer.cancel();
    }
    holders.forEach(partition -> release(partition, RELEASE_RETRY_COUNT_MAX));
    callers.forEach(each -> each.answer(result, null));
  }

  /// Asks a partition to release its locks. If that fails, the partition asks the home later.
  private void release(PartitionId partition, int retries) {
    coordinator.others.send(
        partition,
        OperationId.NONE,
        new TransactionRequest.Release(id, attempt),
        coordinator.log.timeoutNanos(),
        result -> {
          if (!(result instanceof Result.Missing) && retries > 0) {
            coordinator
                .host
                .loop()
                .schedule(now() + RELEASE_RETRY_NANOS, () -> release(partition, retries - 1));
          }
        });
  }
}

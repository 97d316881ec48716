package dev.gamut.node.strategy.transaction;

import static dev.gamut.node.strategy.transaction.TransactionResults.isFinal;
import static dev.gamut.node.strategy.transaction.TransactionResults.restartAfter;
import static java.time.Duration.ofMillis;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.HybridTime;
import dev.gamut.base.PartitionId;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Priority;
import dev.gamut.model.SessionMark;
import dev.gamut.node.statemachine.Vote;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.transaction.PrepareWave.Participant;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.KeyUse;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The requests of one attempt of a [VotingCommit]: it waits in the partitions' queues, prepares
/// them, and releases their locks. It ignores all responses once it has ended.
///
/// An attempt has a random ID, and participants store no outcome for it. A prepare request is
/// therefore repeated only after a rejection. If its result is unknown, another attempt starts.
final class VotingAttempt {
  /// The timeout of a prepare request, and of a whole wave with a partition that is unavailable.
  private static final long PREPARE_NANOS = 700_000_000;

  private static final Limit RETRY_NANOS =
      new Limit("transaction.vote-retry-delay", ofMillis(20), ofMillis(5), ofMillis(200));

  final TransactionId id;

  /// The partitions that have prepared this attempt.
  final Set<PartitionId> prepared = new TreeSet<>();

  /// The log positions of the prepares, for the client's session token.
  SessionMark positions = SessionMark.NONE;

  /// A partition whose response to the prepare was lost; null if there is none.
  @Nullable PartitionId lostAt;

  private final TransactionCoordinator coordinator;
  private final Listener listener;
  private final OperationId operation;
  private final long ticket;

  /// The partitions that may have locks or a place in their queue for this attempt.
  private final Set<PartitionId> touched = new TreeSet<>();

  private final Map<PartitionId, Participant> awaited = new TreeMap<>();
  private final Map<PartitionId, Result.Refused> lastErrors = new HashMap<>();
  private long outageUntilNanos = Long.MAX_VALUE;
  private boolean isEnded;

  /// Receives what outlasts an attempt.
  interface Listener {
    /// Reports that another transaction holds or awaits conflicting locks in a partition.
    void contended(PartitionId partition);

    /// Reports that a partition has a reservation for the transaction's ticket.
    void reserved(PartitionId partition);

    /// Reports that a partition's table is in a cutover, replaced or dropped.
    void removed(PartitionId partition, Result.Refused reason);

    long untilNanos();

    /// Returns the time at which the client stops waiting.
    long deadlineNanos();
  }

  VotingAttempt(
      TransactionCoordinator coordinator, Listener listener, OperationId operation, long ticket) {
    long random = coordinator.host.seed();
    this.coordinator = coordinator;
    this.listener = listener;
    this.ticket = ticket;
    // A node's own write has no operation ID, and would leave too few random bits.
    this.operation =
        operation.client() != 0
            ? operation
            : new OperationId((coordinator.host.seed() >>> 2) | 1, 1, 1, HybridTime.ZERO);
    this.id = TransactionId.of(this.operation, Long.hashCode(random) | 1);
  }

  boolean isEnded() {
    return isEnded;
  }

  /// Waits for the turn in each partition, one after the other, or until the wave is aborted.
  ///
  /// @param reserveNanos see [TransactionRequest.AwaitTurn]
  void awaitTurns(PrepareWave wave, List<PartitionId> left, long reserveNanos, Runnable then) {
    if (isEnded) {
      return;
    }
    if (left.isEmpty() || wave.abortReason() != null) {
      then.run();
      return;
    }
    PartitionId next = left.getFirst();
    Participant participant = wave.at(next);
    List<KeyUse> uses = LockQueue.usesWhileQueued(participant.steps, participant.ranges);
    touched.add(next);
    awaited.put(next, participant);
    send(
        next,
        operation,
        new TransactionRequest.AwaitTurn(id.request(), uses, ticket, reserveNanos),
        turnTimeoutNanos(),
        result -> {
          if (isEnded) {
            release(next);
          } else if (result.equals(LockQueue.GRANTED)
              || result.equals(LockQueue.GRANTED_AFTER_WAIT)) {
            awaited.remove(next);
            awaitTurns(wave, left.subList(1, left.size()), reserveNanos, then);
          } else if (result instanceof Result.Written(Outcome.Aborted why)) {
            awaited.remove(next);
            wave.abort(why);
            then.run();
          } else if (!isRejected(wave, next, result)) {
            later(() -> awaitTurns(wave, left, reserveNanos, then));
          } else if (!isEnded) {
            then.run();
          }
        });
  }

  /// Returns for how long to wait for a turn. It leaves time to use the turn. Otherwise every
  /// commit in a long queue could reach its head only to time out.
  private long turnTimeoutNanos() {
    long leftNanos = Math.max(2, listener.untilNanos() - now());
    return Math.max(leftNanos / 2, leftNanos - coordinator.host.withRoundTrips(0, 6));
  }

  /// Prepares the given partitions of a wave concurrently, and runs `then` after the last response.
  void prepare(PrepareWave wave, Collection<PartitionId> partitions, Runnable then) {
    if (partitions.isEmpty() || wave.abortReason() != null) {
      then.run();
      return;
    }
    if (!Collections.disjoint(coordinator.unavailable, partitions)) {
      outageUntilNanos = now() + coordinator.host.withRoundTrips(PREPARE_NANOS, 6);
    }
    touched.addAll(partitions);
    partitions.forEach(each -> awaited.put(each, wave.at(each)));
    partitions.forEach(each -> prepare(wave, each, then));
  }

  private void prepare(PrepareWave wave, PartitionId partition, Runnable then) {
    if (isEnded) {
      return;
    }
    if (now() >= outageUntilNanos) {
      wave.abort(unavailable(partition));
      answered(partition, then);
      return;
    }
    Participant participant = wave.at(partition);
    TransactionRequest.Voting voting =
        new TransactionRequest.Voting(participant.ranges, wave.backfill, ticket);
    send(
        partition,
        operation,
        new TransactionRequest.Prepare(
            coordinator.partition(), id.request(), participant.steps, List.of(), 0, voting),
        Math.clamp(
            listener.deadlineNanos() - now(), 1, coordinator.host.withRoundTrips(PREPARE_NANOS, 6)),
        result -> {
          if (isEnded) {
            // The earlier request to release the locks may have overtaken the prepare.
            release(partition);
          } else if (result instanceof Result.Written(Outcome outcome)) {
            voted(wave, partition, outcome);
            answered(partition, then);
          } else if (!isRejected(wave, partition, result)) {
            later(() -> prepare(wave, partition, then));
          } else if (!isEnded) {
            answered(partition, then);
          }
        });
  }

  private void voted(PrepareWave wave, PartitionId partition, Outcome outcome) {
    if (outcome instanceof Outcome.Changed success) {
      Vote vote = Vote.of(success);
      Participant participant = wave.at(partition);
      coordinator.unavailable.remove(partition);
      prepared.add(partition);
      positions = positions.and(success.version().dot());
      participant.changes = vote.changes();
      for (int i = 0; i < participant.checks.size(); i++) {
        participant.checks.get(i).accept(vote.matches().get(i));
      }
      if (vote.isReserved()) {
        listener.reserved(partition);
      }
    } else if (outcome.equals(Outcome.Aborted.COLLISION)) {
      listener.contended(partition);
      wave.retry();
    } else if (outcome instanceof Outcome.Aborted why) {
      wave.abort(why);
    } else if (outcome instanceof Outcome.Unknown(Outcome.Cause cause) && cause.isFinal()) {
      wave.abort(TransactionResults.unprepared(cause));
    } else if (coordinator.unavailable.contains(partition)) {
      wave.abort(unavailable(partition));
    } else {
      lostAt = partition;
      wave.retry();
    }
  }

  /// Handles an error, and returns false if the request can be repeated.
  private boolean isRejected(PrepareWave wave, PartitionId partition, Result result) {
    Result.Refused reason = restartAfter(result);
    if (reason != null) {
      listener.removed(partition, reason);
      return true;
    }
    if (result instanceof Result.Refused refused && refused.reason() != Result.Reason.TOO_LATE) {
      lastErrors.put(partition, refused);
      if (isFinal(refused)) {
        awaited.remove(partition);
        wave.abort(TransactionResults.rejected(refused));
        return true;
      }
    }
    return false;
  }

  private void answered(PartitionId partition, Runnable then) {
    awaited.remove(partition);
    if (awaited.isEmpty() && !isEnded) {
      then.run();
    }
  }

  /// Returns why the attempt has not finished in time, and remembers the unresponsive partitions.
  Outcome.Aborted timedOut(boolean isContended) {
    PartitionId missing = awaited.isEmpty() ? lostAt : awaited.keySet().iterator().next();
    if (missing == null || (isContended && lostAt == null && !lastErrors.containsKey(missing))) {
      return Outcome.Aborted.COLLISION;
    }
    coordinator.unavailable.add(missing);
    return unavailable(missing);
  }

  private Outcome.Aborted unavailable(PartitionId partition) {
    Participant participant = awaited.get(partition);
    return TransactionResults.missing(
        partition, participant == null ? List.of() : participant.steps, lastErrors.get(partition));
  }

  /// Ends the attempt without releasing its locks, because its conclusion is being logged.
  void conclude() {
    isEnded = true;
  }

  /// Ends an attempt that cannot commit, and asks the partitions to release its locks. A partition
  /// that misses the request asks the coordinator later.
  void release() {
    isEnded = true;
    List<PartitionId> all = List.copyOf(touched);
    touched.clear();
    all.forEach(this::release);
  }

  private void release(PartitionId partition) {
    finish(partition, id);
  }

  /// Ends the reservation that a partition has for the transaction's ticket.
  void endReservation(PartitionId partition) {
    finish(partition, LockQueue.reservationOf(ticket));
  }

  private void finish(PartitionId partition, TransactionId holder) {
    TransactionRequest finish = new TransactionRequest.Finish(holder, false);
    send(partition, OperationId.NONE, finish, coordinator.log.timeoutNanos(), _ -> {});
  }

  private void send(
      PartitionId partition,
      OperationId name,
      TransactionRequest request,
      long timeoutNanos,
      Consumer<Result> done) {
    if (!partition.equals(coordinator.partition())) {
      coordinator.others.send(partition, name, request, timeoutNanos, done);
      return;
    }
    long epoch = coordinator.descriptor.epoch();
    Envelope envelope = Envelope.own(Priority.CONTROL, timeoutNanos, partition, epoch, name, false);
    coordinator.handle(
        new InternalCall(
            new Request(envelope, new Operation.OfTransaction(request)),
            now() + timeoutNanos,
            (result, _) -> done.accept(result)),
        request);
  }

  /// Runs a task after the delay between retries.
  void later(Runnable task) {
    coordinator.host.loop().schedule(now() + RETRY_NANOS.get(), task);
  }

  private long now() {
    return coordinator.host.monotonicNanos();
  }
}

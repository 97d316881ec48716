package dev.gamut.node.strategy.transaction;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.PartitionId;
import dev.gamut.model.OperationId;
import dev.gamut.node.strategy.replica.CrossPartitionSender;
import dev.gamut.node.strategy.replica.ReplicaErrorResponses;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Tracks one attempt at a two-phase commit, so that its coordinator can release the participants'
/// locks as soon as the attempt certainly cannot commit. That is so if it ends without proposing a
/// decision, or if the log has applied its decision without effect.
///
/// If a leader that has lost its majority proposed the commit, the outcome would stay unknown, and
/// the participants locked, until the majority returned. The leader therefore confirms its
/// leadership while they prepare. If it turns out to be deposed, it has proposed nothing, and can
/// release their locks.
final class CommitAttempt {
  private static final Limit RETRY_NANOS =
      new Limit("transaction.release-retry", ofMillis(200), ofMillis(100), ofSeconds(1));
  private static final int RETRY_COUNT_MAX = 50;

  private final TransactionCoordinator coordinator;
  private final TransactionId id;

  /// A random number that identifies this commit attempt, so that participants can release its
  /// locks on request. It is 0 if the cluster may include a node that does not support `Release`
  /// requests.
  private final long number;

  private final Set<PartitionId> participants = new TreeSet<>();

  /// The participants that may have reserved or locked keys for this commit attempt, and must be
  /// asked to release them if it is abandoned.
  private final Set<PartitionId> holders = new TreeSet<>();

  private Runnable onReleased = () -> {};
  private @Nullable Runnable proposal;
  private boolean isConfirmed;
  private boolean isReleased;

  CommitAttempt(TransactionCoordinator coordinator, TransactionId id) {
    this.coordinator = coordinator;
    this.id = id;
    number =
        coordinator.host.clusterVersion().isAtLeast(ClusterVersion.V0_6)
            ? coordinator.host.seed()
            : 0;
    isConfirmed = number == 0;
  }

  /// Returns the prepare request to send to a participant. The first call also asks a majority to
  /// confirm the coordinator's leadership, which the commit waits for.
  TransactionRequest.Prepare prepare(
      PartitionId participant, List<Step> steps, List<Integer> fingerprints) {
    if (participants.isEmpty() && !isConfirmed) {
      coordinator.confirmLeadership.accept(this::confirmed);
    }
    participants.add(participant);
    holders.add(participant);
    return new TransactionRequest.Prepare(
        coordinator.partition(), id.request(), steps, fingerprints, number);
  }

  TransactionRequest.AwaitTurn awaitTurn(PartitionId participant, List<Step> steps) {
    holders.add(participant);
    return TransactionRequest.AwaitTurn.of(id.request(), steps);
  }

  /// Returns whether this commit attempt can be abandoned for a retry without leaving locks behind.
  /// That is true if all nodes support requests to release locks. It is also true if every
  /// partition that may hold locks for the attempt has been dropped or replaced (`isRemoved`).
  boolean canRestart(Predicate<PartitionId> isRemoved) {
    return number != 0 || holders.stream().allMatch(isRemoved);
  }

  /// Releases the participants' locks for an attempt that cannot commit, and runs `done` once they
  /// have confirmed that, or after a timeout. The client must not retry before then: after a
  /// migration's cutover, its retry has another transaction ID, and would conflict with these
  /// locks.
  ///
  /// @param done may run more than once
  void restart(Runnable done) {
    if (number == 0 || holders.isEmpty()) {
      done.run();
    } else {
      onReleased = done;
      coordinator
          .host
          .loop()
          .schedule(coordinator.host.monotonicNanos() + coordinator.log.timeoutNanos(), done);
    }
    proposal = null;
    release();
  }

  private void confirmed() {
    isConfirmed = true;
    if (proposal != null) {
      commit(proposal);
    }
  }

  /// Runs `propose` to log the commit decision, once a majority has confirmed that the coordinator
  /// still leads. Does nothing if this attempt's locks are released first.
  void commit(Runnable propose) {
    proposal = propose;
    if (mayCommit() && !isReleased) {
      propose.run();
    }
  }

  private boolean mayCommit() {
    return proposal != null && (isConfirmed || participants.isEmpty());
  }

  /// Asks the participants to release the locks of this commit attempt. Does nothing if the
  /// decision to commit may already have been proposed.
  void release() {
    if (!isReleased && !mayCommit()) {
      isReleased = true;
      List.copyOf(holders).forEach(this::releaseIfEnded);
    }
  }

  /// Asks a participant again to release its locks, if the coordinator has abandoned this commit
  /// attempt. Call this after each response to a prepare request, because the first release request
  /// may have overtaken the prepare, and so had no effect.
  void releaseIfEnded(PartitionId participant) {
    if (isReleased && number != 0) {
      send(participant, RETRY_COUNT_MAX);
    }
  }

  private void send(PartitionId participant, int retries) {
    coordinator.others.send(
        participant,
        OperationId.NONE,
        new TransactionRequest.Release(id, number),
        coordinator.log.timeoutNanos(),
        result -> {
          boolean isDone =
              result instanceof Result.Missing
                  || result.equals(CrossPartitionSender.DROPPED)
                  || result.equals(ReplicaErrorResponses.REPLACED);
          if (isDone && holders.remove(participant) && holders.isEmpty()) {
            onReleased.run();
          } else if (!isDone && retries > 0) {
            long next = coordinator.host.monotonicNanos() + RETRY_NANOS.get();
            coordinator.host.loop().schedule(next, () -> send(participant, retries - 1));
          }
        });
  }
}

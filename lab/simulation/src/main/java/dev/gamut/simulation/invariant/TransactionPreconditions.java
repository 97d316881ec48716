package dev.gamut.simulation.invariant;

import dev.gamut.base.Invariant;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.node.statemachine.Conclusion;
import dev.gamut.node.statemachine.TransactionLocks;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RangeLock;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Checks each step of two-phase commit against the logs of all partitions:
///
/// - a coordinator commits only while every participant is prepared;
/// - a participant finishes only after the coordinator has decided, and with that decision;
/// - no put of another transaction that matches a locked range is prepared or applied;
/// - a participant releases only a transaction that is not committed;
/// - a coordinator forgets a commit, or is forgotten with its dropped table, only after every
///   participant has finished.
///
/// An attempt with ranges or index rows is decided by its [Conclusion], and can be aborted without
/// one. Participants do not deduplicate it, so none may prepare it again after committing it.
///
/// A coordinator announces a commit as soon as it has executed the entry, but the simulator learns
/// of the entry only when the store has accepted it. A participant may thus be seen to commit
/// first, and is then checked when the decision appears.
final class TransactionPreconditions {
  private final CommittedCatalog catalog;
  private final WritePreconditions writes;

  /// The coordinator of each transaction that is currently prepared at a participant.
  private final Map<Branch, PartitionId> prepared = new LinkedHashMap<>();

  /// The latest request with which each transaction was prepared at a participant.
  private final Map<Branch, TransactionRequest.Prepare> requests = new HashMap<>();

  /// The prepares that only one attempt has seen.
  private final Map<Branch, Long> soleAttempts = new LinkedHashMap<>();

  /// The participants of each committed transaction, by its coordinator.
  private final Map<Branch, List<PartitionId>> committed = new HashMap<>();

  /// The transactions for which a coordinator has logged any decision.
  private final Set<Branch> decided = new HashSet<>();

  /// The transactions that a coordinator has aborted.
  private final Set<Branch> aborted = new HashSet<>();

  /// The participants that committed before the decision of their coordinator appeared.
  private final Map<Branch, List<PartitionId>> committedEarly = new HashMap<>();

  /// The participants that have prepared an attempt with votes, and whether they have committed it.
  private final Map<Branch, Boolean> voters = new HashMap<>();

  /// The part of a transaction in one partition.
  private record Branch(PartitionId partition, TransactionId id) {
    boolean sharesOperation(Branch other) {
      return partition.equals(other.partition)
          && id.client() == other.id.client()
          && id.sequence() == other.id.sequence();
    }
  }

  TransactionPreconditions(CommittedCatalog catalog, WritePreconditions writes) {
    this.writes = writes;
    this.catalog = catalog;
  }

  void committed(CommittedCommand step, TransactionRequest request) {
    Branch branch =
        new Branch(step.partition(), TransactionId.of(step.command().id(), request.request()));
    long sender = request instanceof TransactionRequest.Prepare prepare ? prepare.attempt() : 0;
    soleAttempts
        .entrySet()
        .removeIf(each -> each.getValue() != sender && each.getKey().sharesOperation(branch));
    switch (request) {
      case TransactionRequest.Prepare prepare -> {
        if (step.tookEffect() && prepare.voting() != null) {
          Invariant.check(
              !Boolean.TRUE.equals(voters.put(branch, false)),
              "deduplication precondition: %s prepares %s, which it has committed",
              step,
              branch.id());
        }
        if (step.tookEffect()) {
          checkNoPuts(step, prepare.ranges());
          requests.put(branch, prepare);
          prepared.put(branch, prepare.home());
          soleAttempts.put(branch, prepare.attempt());
        }
      }
      case TransactionRequest.Decide decide -> {
        if (!TransactionLocks.IN_CUTOVER.equals(step.result())) {
          decided(step, branch);
        }
        if (step.tookEffect()) {
          commit(step, branch, decide.others());
        }
      }
      case TransactionRequest.Abort _ -> decided(step, branch);
      case TransactionRequest.Finish(TransactionId id, boolean commits) ->
          finish(step, new Branch(step.partition(), id), commits);
      case TransactionRequest.FinishAll(List<TransactionId> ids) ->
          ids.forEach(id -> finish(step, new Branch(step.partition(), id), true));
      case TransactionRequest.Release(TransactionId id, long attempt) ->
          release(step, new Branch(step.partition(), id), attempt);
      case TransactionRequest.Forget(List<TransactionId> ids) ->
          ids.forEach(id -> checkFinished(new Branch(step.partition(), id)));
      case TransactionRequest.Close _,
          TransactionRequest.Submitted _,
          TransactionRequest.Resolve _,
          TransactionRequest.DefineIndexes _,
          TransactionRequest.AwaitTurn _ -> {}
    }
  }

  /// Checks writes that an entry applies or prepares. Its own locks must not have been recorded.
  void checkUnlocked(CommittedCommand step, List<Operation.Write> writes) {
    for (TransactionRequest.Prepare other : preparedIn(step.partition())) {
      Invariant.check(
          !putsInto(other.ranges(), writes),
          "range precondition: %s writes to a locked range",
          step);
    }
  }

  private void checkNoPuts(CommittedCommand step, List<RangeLock> ranges) {
    for (TransactionRequest.Prepare other : preparedIn(step.partition())) {
      Invariant.check(
          !putsInto(ranges, Preconditions.writesOf(other.steps())),
          "range precondition: %s locks a range with a prepared write",
          step);
    }
  }

  private List<TransactionRequest.Prepare> preparedIn(PartitionId partition) {
    return prepared.keySet().stream()
        .filter(branch -> branch.partition().equals(partition))
        .map(branch -> Objects.requireNonNull(requests.get(branch)))
        .toList();
  }

  private static boolean putsInto(List<RangeLock> ranges, List<Operation.Write> writes) {
    return writes.stream()
        .anyMatch(
            write ->
                write instanceof Operation.Put put
                    && ranges.stream()
                        .anyMatch(range -> range.matches(put.encodedKey(), put.value())));
  }

  /// A rejected write also commits its attempt if it removes an expired item, which its result does
  /// not show.
  void concluded(CommittedCommand step, Conclusion conclusion) {
    Branch coordinator = new Branch(step.partition(), conclusion.attempt());
    boolean wasPrepared = prepared.remove(coordinator) != null;
    if (step.tookEffect()) {
      Invariant.check(
          wasPrepared || !voters.containsKey(coordinator),
          "commit precondition: %s commits %s, whose locks it has released",
          step,
          coordinator.id());
      commit(step, coordinator, conclusion.others());
    } else if (step.result() instanceof Result.Written(Outcome.Aborted _)) {
      decided(step, coordinator);
    }
  }

  private void decided(CommittedCommand step, Branch coordinator) {
    decided.add(coordinator);
    if (step.result() instanceof Result.Written(Outcome.Aborted _)
        && !committed.containsKey(coordinator)) {
      aborted.add(coordinator);
      Invariant.check(
          !committedEarly.containsKey(coordinator),
          "finish precondition: %s aborts %s, which a participant has committed",
          step,
          coordinator.id());
    }
  }

  private void commit(CommittedCommand step, Branch coordinator, List<PartitionId> participants) {
    List<PartitionId> finished = committedEarly.getOrDefault(coordinator, List.of());
    for (PartitionId participant : participants) {
      Invariant.check(
          prepared.containsKey(new Branch(participant, coordinator.id()))
              || finished.contains(participant)
              || isLocal(participant),
          "commit precondition: %s commits %s, which is not prepared in %s",
          step,
          coordinator.id(),
          participant);
    }
    committed.put(coordinator, participants);
  }

  /// A local table takes part only through a Redis `WATCH`. It has no replicated log, so its
  /// prepares are not observed.
  private boolean isLocal(PartitionId partition) {
    return catalog.get().tables().values().stream()
        .filter(table -> table.spec().strategy() == StrategyKind.LOCAL)
        .flatMap(table -> table.partitions().stream())
        .anyMatch(each -> each.id().equals(partition));
  }

  private void finish(CommittedCommand step, Branch participant, boolean commits) {
    soleAttempts.remove(participant);
    PartitionId home = prepared.remove(participant);
    if (home == null) {
      return;
    }
    Branch coordinator = new Branch(home, participant.id());
    boolean needsDecision = voters.replace(participant, commits) == null;
    if (commits && !committed.containsKey(coordinator) && !aborted.contains(coordinator)) {
      committedEarly
          .computeIfAbsent(coordinator, _ -> new ArrayList<>())
          .add(participant.partition());
      return;
    }
    boolean isCommitted =
        committed.getOrDefault(coordinator, List.of()).contains(participant.partition());
    boolean isDropped = catalog.partition(home) == null;
    Invariant.check(
        commits
            ? isCommitted
            : isDropped || (!isCommitted && (!needsDecision || decided.contains(coordinator))),
        "finish precondition: %s %s %s, which its coordinator %s has %s",
        step,
        commits ? "commits" : "aborts",
        participant.id(),
        home,
        isCommitted ? "committed" : decided.contains(coordinator) ? "aborted" : "not decided");
  }

  private void release(CommittedCommand step, Branch participant, long attempt) {
    PartitionId home =
        soleAttempts.remove(participant, attempt) ? prepared.remove(participant) : null;
    if (home == null) {
      return;
    }
    writes.released(
        participant.partition(), participant.id().client(), participant.id().sequence());
    Invariant.check(
        !committed.containsKey(new Branch(home, participant.id())),
        "finish precondition: %s releases %s, which is committed",
        step,
        participant.id());
  }

  private void checkFinished(Branch coordinator) {
    for (PartitionId participant : committed.getOrDefault(coordinator, List.of())) {
      Invariant.check(
          !prepared.containsKey(new Branch(participant, coordinator.id()))
              || catalog.partition(participant) == null,
          "forget precondition: %s forgets the commit of %s, which is still prepared in %s",
          coordinator.partition(),
          coordinator.id(),
          participant);
    }
  }

  /// The catalog has forgotten a dropped table, so its replicas are deleted.
  void forgotten(Table table) {
    for (PartitionDescriptor partition : table.partitions()) {
      if (partition.replicas().stream().noneMatch(catalog::isLost)) {
        prepared.keySet().forEach(each -> checkFinished(new Branch(partition.id(), each.id())));
      }
    }
  }

  boolean hasPrepared(PartitionId partition) {
    return prepared.keySet().stream().anyMatch(branch -> branch.partition().equals(partition));
  }

  /// Describes the transactions that hold locks in a table that exists.
  List<String> unfinished() {
    return prepared.keySet().stream()
        .filter(branch -> catalog.partition(branch.partition()) != null)
        .map(branch -> "the recovery of " + branch.id() + " in " + branch.partition())
        .toList();
  }
}

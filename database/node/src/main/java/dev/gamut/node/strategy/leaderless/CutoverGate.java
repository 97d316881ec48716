package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.DefensiveBranch;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.statemachine.MigratedWriteOutcomes;
import dev.gamut.node.statemachine.RetryMatcher;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.leaderless.state.MigrationRecords;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaErrorResponses;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.wire.FeedEndRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.SlowRequestDetails.Wait;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Blocks requests to a leaderless replica around the cutover of a migration ([TableState]).
///
/// A replica of the source table is blocked while it is locked for the cutover, and a replica of
/// the target table until its node learns that the cutover has completed. Requests wait until the
/// catalog reports the outcome. A replaced table rejects them.
final class CutoverGate {
  private static final Result.Refused CUTOVER_PENDING =
      Result.Refused.forNow(
          Result.Reason.RECOVERING,
          "the table is being migrated, and this node has not yet learned from the catalog"
              + " whether the cutover completed");

  /// The margin by which the estimated first attempt of a retried write may follow a cutover, and
  /// still count as possibly sent to the replaced table. It allows for clock skew, and for errors
  /// in the age that the retry reports.
  private static final long MARGIN_MILLIS = 2_000;

  private final ReplicaHost host;
  private final MigrationRecords records;
  private final RetryMatcher retries;
  private final Consumer<NodeCall> redispatch;
  private TableSpec table;
  private boolean isBeingFilled;
  private boolean isReplaced;

  /// The number of the latest cutover attempt that has asked this replica to stop serving requests.
  /// It takes effect before that lock is in the log.
  private long requestedLockAttempt;

  private List<Held> held = new ArrayList<>();

  /// A call that waits until a cutover no longer blocks this replica.
  ///
  /// @param untilNanos when the call is rejected, early enough for its client to learn that it was
  ///   not executed
  private record Held(NodeCall call, long untilNanos) {}

  /// Creates the gate for the requests to one replica.
  ///
  /// @param redispatch receives the calls that were waiting, when the table's definition changes
  CutoverGate(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      LeaderlessStateMachine machine,
      Consumer<NodeCall> redispatch) {
    this.host = host;
    this.records = machine.migrationRecords();
    this.redispatch = redispatch;
    this.table = machine.table();
    this.retries = new RetryMatcher(descriptor, records.inherited());
    retries.setTable(table);
    alter(table);
  }

  /// Applies a new table definition from the catalog, and dispatches the held calls again.
  void alter(TableSpec changed) {
    table = changed;
    TableState state = TableState.of(changed);
    isBeingFilled = state.isTarget();
    isReplaced = state.isReplaced();
    List<NodeCall> all = held.stream().map(Held::call).toList();
    held = new ArrayList<>();
    (isOpen() ? FirstAttemptCheck.withoutOvertaken(all, host.monotonicNanos()) : all)
        .forEach(redispatch);
  }

  TableSpec table() {
    return table;
  }

  /// Returns whether the table is the target of a migration. Its replicas are filled independently,
  /// outside the replication protocol, and must not exchange messages until the cutover.
  boolean isBeingFilled() {
    return isBeingFilled;
  }

  boolean isReplaced() {
    return isReplaced;
  }

  void lock(long attempt) {
    requestedLockAttempt = Math.max(requestedLockAttempt, attempt);
  }

  private boolean isLocked() {
    long logged = records.marks().lockedFor();
    long attempt = Math.max(requestedLockAttempt, logged);
    return attempt != 0 && TableState.of(table).isLockedFor(attempt);
  }

  /// Returns whether the replica serves requests.
  boolean isOpen() {
    return !(isBeingFilled || isReplaced || isLocked());
  }

  /// Holds a call while a cutover blocks this replica, or rejects it if it cannot run on this
  /// table. Returns false if the call may proceed.
  boolean intercept(NodeCall call) {
    if (isOpen() && isDelayed(call) && mayMissEarlierOutcome(call)) {
      // After a delay, a first attempt looks like a retry. Only its client can tell them apart.
      call.refuseForNow(
          Result.Reason.RECOVERING, "the write was delayed just after a migration: send it again");
      return true;
    }
    if (isOpen() || !isBlockable(call)) {
      return false;
    }
    if (isReplaced) {
      // The lookup of a retry precedes this check, so no earlier attempt was applied.
      boolean isRetry = call.request().operation() instanceof Operation.Write && age(call) > 0;
      call.answer(
          isRetry ? Result.Refused.NEVER_CARRIED_OUT : ReplicaErrorResponses.REPLACED, null);
    } else {
      long now = host.monotonicNanos();
      DefensiveBranch.REQUEST_HELD_DURING_CUTOVER.taken();
      call.waitsFor(Wait.LOCK, now);
      held.add(new Held(call, now + (call.deadlineNanos() - now) / 2));
    }
    return true;
  }

  private boolean isBlockable(NodeCall call) {
    return switch (call.request().operation()) {
      case Operation.ReadChanges read -> isBeingFilled || read.equals(FeedEndRequest.REQUEST);
      case Operation.ScanStored _, Operation.NodeRead _ -> false;
      default -> true;
    };
  }

  private long age(NodeCall call) {
    return call.ageNanos(host.monotonicNanos());
  }

  /// Returns the outcome that a write had in the table that this one replaced, or null if it was
  /// not applied there. The outcome is unknown if this replica may not have inherited it.
  @Nullable Outcome earlierOutcome(NodeCall call) {
    WriteName name = WriteName.of(call.request().envelope().operation());
    if (!name.isOfCaller() || !(call.request().operation() instanceof Operation.Write)) {
      return null;
    }
    Outcome inherited = records.marks().openedFor() == 0 ? null : records.inherited().adopted(name);
    if (inherited != null) {
      return inherited;
    }
    return !isDelayed(call) && mayMissEarlierOutcome(call)
        ? new Outcome.Unknown(Outcome.Cause.FORGOTTEN)
        : null;
  }

  private static boolean isDelayed(NodeCall call) {
    return call.request().envelope().attempts().isDelayed();
  }

  /// Returns whether a retried write may have been applied in the replaced table without this
  /// replica knowing its outcome. Handoff nodes and replicas added later have inherited no
  /// outcomes, and no replica has those of the clients that the replaced table had evicted.
  private boolean mayMissEarlierOutcome(NodeCall call) {
    OperationId id = call.request().envelope().operation();
    long cutoverMillis = TableState.of(table).cutoverMillis();
    long sentMillis = host.wallMillis() - age(call) / 1_000_000;
    return cutoverMillis != 0
        && WriteName.of(id).isOfCaller()
        && age(call) > 0
        && sentMillis < cutoverMillis + MARGIN_MILLIS
        && (records.marks().openedFor() == 0
            || records.inherited().adopted(MigratedWriteOutcomes.evictionOf(id)) != null);
  }

  /// Returns whether the call's operation ID was used for a different write in the replaced table,
  /// so that its [#earlierOutcome] is not its own.
  boolean isIdReused(NodeCall call) {
    return retries.isReused(call.request().envelope().operation(), call.request().operation());
  }

  /// Rejects the calls that a cutover has blocked for half of the time that they had left.
  void expire() {
    rejectDue(host.monotonicNanos());
  }

  void close() {
    rejectDue(Long.MAX_VALUE);
  }

  private void rejectDue(long dueNanos) {
    List<Held> all = held;
    held = new ArrayList<>();
    for (Held each : all) {
      if (each.untilNanos() <= dueNanos) {
        each.call().answer(CUTOVER_PENDING, null);
      } else {
        held.add(each);
      }
    }
  }
}

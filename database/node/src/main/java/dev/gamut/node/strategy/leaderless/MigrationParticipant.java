package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.CallerWrites;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.statemachine.MigratedWriteOutcomes;
import dev.gamut.node.statemachine.MigrationSteps;
import dev.gamut.node.statemachine.PartitionFencingTokens;
import dev.gamut.node.strategy.leaderless.state.ClientSequences;
import dev.gamut.node.strategy.leaderless.state.ExpiredOutcomeNumbers;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.leaderless.state.MigrationRecords;
import dev.gamut.node.strategy.leaderless.state.UsedWriteNumbers;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.Leaderless;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.MigrationRequest.Adopted;
import dev.gamut.wire.MigrationRequest.LossSummary;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;

/// Handles the [MigrationRequest]s of a leaderless replica. In the target table it stores the
/// copied items, and in the source table it drains writes for the cutover.
final class MigrationParticipant {
  private static final long POLL_NANOS = 1_000_000;

  /// The maximum number of recent operation IDs passed to the target. Clients wait during the
  /// transfer.
  private static final Limit OPERATION_IDS_MAX = new Limit("leaderless.migrated-ids", 4_096, 1, 16);

  private final ReplicaHost host;
  private final Shared replica;
  private final CutoverGate gate;
  private final OrphanedPaxosProposals orphans;

  /// The pages of write outcomes that the migration's target table needs in order to recognize
  /// retries. They were encoded for the cutover attempt [#pagedFor].
  private List<Bytes> pages = List.of();

  private long pagedFor;
  private boolean isClosed;
  private PartitionDescriptor partition;

  /// The components shared with the replica.
  ///
  /// @param onFrontierAdvanced notifies the protocol that the frontier has advanced
  /// @param converge starts anti-entropy immediately
  record Shared(
      LeaderlessStateMachine machine,
      Leaderless core,
      LeaderlessLog log,
      PaxosParticipant paxos,
      Runnable onFrontierAdvanced,
      Runnable converge) {}

  MigrationParticipant(
      ReplicaHost host, PartitionDescriptor descriptor, Shared replica, CutoverGate gate) {
    this.host = host;
    this.replica = replica;
    this.gate = gate;
    this.partition = descriptor;
    this.orphans = new OrphanedPaxosProposals(host, descriptor, replica.machine(), replica.paxos());
  }

  /// Switches to the partition's descriptor for a new epoch.
  void reconfigure(PartitionDescriptor next) {
    partition = next;
    orphans.reconfigure(next);
  }

  void runMaintenance() {
    gate.expire();
    if (TableState.of(gate.table()).isMigrating()) {
      orphans.finish();
    } else {
      pages = List.of();
      pagedFor = 0;
    }
  }

  void handle(NodeCall call, MigrationRequest request) {
    switch (request) {
      case MigrationRequest.LockAll lock -> lock(call, lock);
      case MigrationRequest.Converge _ -> {
        replica.converge().run();
        if (replica.machine().hasUnlistedDots()) {
          call.refuseForNow(Result.Reason.RECOVERING, "the replica is still catching up");
          return;
        }
        ByteWriter seen = new ByteWriter();
        replica.machine().seen().write(seen);
        call.answer(new Result.MigrationState(seen.take(), latest()), null);
      }
      case MigrationRequest.ForTarget step -> fill(call, step);
      case MigrationRequest.MergeFences merge ->
          replica
              .log()
              .appendRequest(
                  call,
                  MigrationRecords.encode(merge),
                  HybridTime.ZERO,
                  result -> call.answer(result, null));
      case MigrationRequest.ReadFences read -> readFences(call, read);
      case MigrationRequest.ReadLosses _ -> {
        LossSummary losses = new LossSummary(List.of(), replica.machine().ledger().keepMillis());
        call.answer(new Result.MigrationState(losses.encode(), latest()), null);
      }
      case MigrationRequest.Backfill _ ->
          call.refuse(Result.Reason.BAD_REQUEST, "a replica logs this step itself");
      case MigrationRequest.ReadOutcomes _ ->
          call.refuse(
              Result.Reason.BAD_REQUEST, "this step requires the leaderless replica to be locked");
      case MigrationRequest.UnlockAll _, MigrationRequest.DropItems _ ->
          call.refuse(
              Result.Reason.BAD_REQUEST, "a leaderless replica takes this step from the catalog");
    }
  }

  private void readFences(NodeCall call, MigrationRequest.ReadFences read) {
    if (!partition.replicas().contains(host.self()) || partition.isRebuilding(host.self())) {
      call.refuseForNow(Result.Reason.RECOVERING, "this node has no complete replica");
      return;
    }
    PartitionFencingTokens fences = replica.machine().migrationRecords().fences();
    fences.read(
        read,
        MigrationRecords.position(replica.log().writtenIndex()),
        page -> call.answer(new Result.MigrationState(page.encode(), latest()), null));
  }

  private void fill(NodeCall call, MigrationRequest.ForTarget request) {
    if (!gate.isBeingFilled()) {
      call.refuse(Result.Reason.BAD_REQUEST, "the cutover has already completed");
      return;
    }
    HybridTime timestamp = HybridTime.ZERO;
    if (request instanceof MigrationRequest.Adopt(_, List<Adopted> items)) {
      for (Adopted each : items) {
        Item item = each.item();
        timestamp = item == null ? timestamp : later(timestamp, item.time());
      }
    }
    replica.core().clock().observe(timestamp, host.now());
    replica
        .log()
        .appendRequest(
            call,
            MigrationRecords.encode(request),
            timestamp,
            result -> {
              replica.onFrontierAdvanced().run();
              if (request instanceof MigrationRequest.Open) {
                inheritEvictions();
              }
              call.answer(
                  result instanceof Result.MigrationState state
                      ? new Result.MigrationState(state.state(), version(now()))
                      : result,
                  null);
            });
  }

  /// After a migration, copies into this replica's `ClientSequences` the record of the expired
  /// clients whose write outcomes the source table had discarded. From there it reaches the
  /// partition's other nodes, so that they do not take a retry from such a client for a new write.
  /// A restart repeats this.
  private void inheritEvictions() {
    LeaderlessStateMachine machine = replica.machine();
    machine
        .migrationRecords()
        .inherited()
        .listSequences(
            (client, used) -> {
              if (client == MigratedWriteOutcomes.EVICTED_IDS) {
                machine.sequences().addRemote(client, new UsedWriteNumbers(used, Long.MAX_VALUE));
              }
            });
  }

  private void lock(NodeCall call, MigrationRequest.LockAll lock) {
    gate.lock(lock.attempt());
    orphans.finish();
    if (lock.from().isNone()) {
      replica
          .log()
          .appendRequest(
              call, MigrationRecords.encode(lock), HybridTime.ZERO, _ -> awaitDrained(call, lock));
    } else if (pagedFor == lock.attempt() && lock.from().client() < pages.size()) {
      respondWithPage(call, (int) lock.from().client());
    } else {
      call.answer(MigrationSteps.CUTOVER_CANCELED, null);
    }
  }

  private void awaitDrained(NodeCall call, MigrationRequest.LockAll lock) {
    long now = host.monotonicNanos();
    if (isClosed || now >= call.deadlineNanos()) {
      call.refuseForNow(Result.Reason.RECOVERING, "earlier writes are still completing");
    } else if (!TableState.of(gate.table()).isLockedFor(lock.attempt())) {
      call.answer(MigrationSteps.CUTOVER_CANCELED, null);
    } else if (!isDrained()) {
      DefensiveBranch.CUTOVER_AWAITS_WRITES.taken();
      var _ = host.loop().schedule(now + POLL_NANOS, () -> awaitDrained(call, lock));
    } else {
      if (pagedFor != lock.attempt()) {
        pages = earlierWrites(lock.sizeMax());
        pagedFor = lock.attempt();
      }
      respondWithPage(call, 0);
    }
  }

  /// Returns whether the replica has no unfinished writes, so that a cutover can proceed. It must
  /// have applied every write to which it assigned a dot, and every Paxos proposal of a former
  /// replica that it may have helped to decide.
  private boolean isDrained() {
    return replica.log().isIdle()
        && !replica.core().isBusy()
        && replica.paxos().isSettled()
        && replica.machine().proposedDots().all().isEmpty()
        && orphans.areFinished();
  }

  private List<Bytes> earlierWrites(int sizeMax) {
    ClientSequences numbers = replica.machine().sequences();
    List<CallerWrites> callers =
        new ArrayList<>(replica.core().callerWrites(OPERATION_IDS_MAX.getInt()));
    callers.addAll(numbers.forgotten());
    boolean isExact =
        host.clusterVersion().isAtLeast(ClusterVersion.V0_6)
            && TableState.of(gate.table()).cutover() != null;
    return MigratedWriteOutcomes.pages(
        replica.machine().migrationRecords().inherited(),
        replica.machine().migrationRecords().fences().toBytes(),
        isExact ? ExpiredOutcomeNumbers.enumerate(callers, numbers) : callers,
        gate.table(),
        new MigratedWriteOutcomes.Paging(sizeMax, host.wallMillis()));
  }

  private void respondWithPage(NodeCall call, int page) {
    // The cursor's client field holds the number of the next page.
    WriteName next = page + 1 < pages.size() ? new WriteName(page + 1, 0) : WriteName.NONE;
    call.answer(new Result.MigrationState(pages.get(page), next, latest()), null);
  }

  /// Returns a version that is no earlier than any timestamp on this replica, or any expiration
  /// that a client has observed.
  private Version latest() {
    return version(later(now(), replica.core().clock().last()));
  }

  private HybridTime now() {
    return HybridTime.ofMillis(host.wallMillis());
  }

  private static HybridTime later(HybridTime one, HybridTime other) {
    return one.compareTo(other) >= 0 ? one : other;
  }

  private static Version version(HybridTime time) {
    return new Version(time, Version.NONE.dot());
  }

  void close() {
    isClosed = true;
    orphans.close();
    gate.close();
  }
}

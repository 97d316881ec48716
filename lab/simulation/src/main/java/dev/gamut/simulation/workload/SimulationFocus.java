package dev.gamut.simulation.workload;

import dev.gamut.model.StrategyKind;
import java.util.List;

/// The feature that a focused run exercises. Such a run has little other load, repeats the
/// feature's operation quickly, and injects most faults at the steps of its protocol.
public enum SimulationFocus {
  /// An ordinary run.
  NONE(List.of(), ""),
  /// Any one workload, with no preference among steps.
  WORKLOAD(List.of(), ""),
  /// Two-phase commit and its recovery.
  TRANSACTIONS(List.of(Workload.TRANSACTIONS), "Transaction."),
  /// Holding decisions, and opening and reading views.
  BACKUPS(
      List.of(Workload.BACKUPS, Workload.RESTORE_POINTS, Workload.TRANSACTIONS, Workload.SETS),
      "Cut. Request.ReadView Request.ScanReplica Transaction.Decide Transaction.Finish"),
  /// Copy, lock, cutover and abort. Standby workers take over when a lease expires.
  MIGRATION(
      List.of(Workload.CONVERTED_TABLES),
      "Copy. Catalog.ProceedCopy.SWITCH Catalog.ProceedCopy.REPLACE Catalog.ProceedCopy.UNLOCK"),
  /// Index creation, the workers' locks, and their reads and writes.
  GLOBAL_INDEX(
      List.of(Workload.GLOBAL_INDEX),
      "Lock. Catalog.CreateIndex Catalog.DropIndex Request.ReadChanges Request.Scan Request.Put"
          + " Request.Delete"),
  /// Acquisition, renewal and release of locks.
  LOCKS(List.of(Workload.LOCKS), "Lock."),
  /// Elections, log repair and leadership transfer. Most runs also have `DeposedLeaders`.
  FAILOVER(
      List.of(),
      "Raft.NOOP Raft.JOINED Raft.LOST Raft.LostTail Raft.RequestVote Raft.TimeoutNow"
          + " Raft.AppendEntriesRejected Request.Put.a"),
  /// Transfer and installation of Raft snapshots. Most runs also have `DeposedLeaders`.
  SNAPSHOTS(List.of(), "Raft.InstallSnapshot Raft.Recovery Event.snapshot"),
  /// Membership changes and the stages of a move.
  REPLICA_MOVES(
      List.of(Workload.RESIZED_TABLES),
      "Raft.MEMBERS Raft.InstallSnapshot Raft.TimeoutNow Move. Leaderless.FullSync"
          + " Catalog.MoveReplica Catalog.AdvanceMove Catalog.ResizePartition Event.replica"),
  /// Adding, draining and removing nodes.
  NODE_CHANGES(
      List.of(Workload.NODES_THAT_JOIN),
      "Catalog.AddMember Catalog.SetMemberState Catalog.RemoveMember Catalog.MemberJoined"
          + " Catalog.AdvanceMove Raft.MEMBERS Move. Event.replica Event.serving"),
  /// Conditional writes that compete for a few keys.
  PAXOS(List.of(), "Paxos.Pr Paxos.Accept Paxos.Commit Paxos.Settle"),
  /// Hinted handoff, read repair, anti-entropy and rebuilds.
  REPAIR(
      List.of(),
      "Leaderless.Write Leaderless.Fetch Leaderless.FullSync Leaderless.Repair"
          + " Leaderless.RetryLookup Move. Catalog.Rebuil");

  private final String stepPrefixes;

  @SuppressWarnings("ImmutableEnumChecker") // An unmodifiable list.
  private final List<Workload> workloads;

  SimulationFocus(List<Workload> workloads, String stepPrefixes) {
    this.workloads = workloads;
    this.stepPrefixes = stepPrefixes;
  }

  /// Returns the workloads that the feature needs.
  public List<Workload> workloads() {
    return workloads;
  }

  /// Returns the prefixes of the names of the feature's protocol steps.
  public List<String> stepPrefixes() {
    return stepPrefixes.isEmpty() ? List.of() : List.of(stepPrefixes.split(" "));
  }

  /// Whether the feature is exercised by the basic load of reads and writes, not by a workload.
  public boolean needsBasicLoad() {
    return switch (this) {
      case FAILOVER, SNAPSHOTS, REPLICA_MOVES, PAXOS, REPAIR -> true;
      default -> false;
    };
  }

  /// Returns whether the key with this number in a leaderless table has only conditional writes.
  boolean isConditional(int key, boolean drawn) {
    boolean servesFeature = key % 4 != 3 && (this == PAXOS || this == REPAIR);
    return servesFeature ? this == PAXOS : drawn;
  }

  /// Returns how much longer than usual faults are injected. Light runs cost little per simulated
  /// second, so that starting the cluster and the final checks would otherwise dominate.
  public int extraSeconds() {
    return switch (this) {
      case NONE, WORKLOAD, MIGRATION, BACKUPS, NODE_CHANGES, REPLICA_MOVES -> 0;
      case GLOBAL_INDEX, SNAPSHOTS -> 5;
      default -> 15;
    };
  }

  /// Returns the relative frequency of this focus among runs of a shape; 0 if it does not apply.
  public int weight(RunParameters shape) {
    StrategyKind strategy = shape.strategy();
    boolean hasLog = strategy.ordersWrites() && strategy.isReplicated();
    return switch (this) {
      case NONE -> 0;
      case WORKLOAD -> 2;
      case MIGRATION -> 4;
      case TRANSACTIONS -> hasLog ? 4 : 0;
      case BACKUPS -> hasLog ? 2 : strategy.hasQuorums() ? 1 : 0;
      case GLOBAL_INDEX, LOCKS -> strategy.ordersWrites() ? 2 : 0;
      case FAILOVER, SNAPSHOTS -> hasLog ? 3 : 0;
      case REPLICA_MOVES -> strategy.isReplicated() ? 3 : 0;
      case NODE_CHANGES -> strategy.isReplicated() ? 1 : 0;
      case PAXOS -> strategy == StrategyKind.LEADERLESS ? 4 : 0;
      case REPAIR -> strategy.hasQuorums() ? 4 : 0;
    };
  }
}

package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Defect;
import dev.gamut.base.Frontier;
import dev.gamut.base.RandomSource;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.ReplicaOrigins;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.strategy.leaderless.state.CutoverLock;
import dev.gamut.node.strategy.leaderless.state.LeaderlessRoles;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.leaderless.state.ReplicaIdentity.ReplicaMarker;
import dev.gamut.node.strategy.replica.ReplicaHost;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Chooses the origin under which one run of a leaderless replica, from start to shutdown, assigns
/// dots, so that no dot is assigned twice. Maintains the [ReplicaMarker] from which the next run
/// chooses.
///
/// A disk that was reverted, or has lost synced writes, does not show which dots were assigned. A
/// process therefore continues the previous origin only after a normal shutdown, and if every peer
/// has confirmed that the disk is current. Otherwise it derives a random origin ([ReplicaOrigins]),
/// which needs neither a peer nor a clock.
///
/// Origins remain in frontiers permanently, so their number is limited. A replica that has used
/// [#ORIGINS_MAX] of them reuses a random one other than the last. That repeats a dot only if the
/// disk has lost writes of that very origin, and no peer has reported the loss in the meantime.
final class Incarnation {
  static final int ORIGINS_MAX = 8;

  private final ReplicaHost host;
  private final ReplicaMarker initial;
  private final boolean isFirst;
  private final boolean hasOldMarker;
  private final LeaderlessStateMachine machine;
  private final CutoverLock cutover;
  private long loggedEpoch;
  private PartitionDescriptor partition;
  private long dotOrigin;
  private boolean isReleased;
  private Frontier converged;

  /// Whether this replica's log is known to contain every dot that was ever assigned under
  /// [#dotOrigin], so that the replica can continue that numbering without reusing a dot. This
  /// assumes that the disk has not been reverted or lost synced writes.
  private boolean isComplete;

  /// Restores what a leaderless replica recorded about its previous run.
  ///
  /// @param recovered the encoded `ReplicaMarker` that the previous process left in the journal;
  ///   null if there is none
  Incarnation(
      ReplicaHost host,
      PartitionDescriptor partition,
      LeaderlessStateMachine machine,
      @Nullable Bytes recovered) {
    this.initial = machine.identity().mark(partition);
    ReplicaMarker previous =
        recovered == null || recovered.isEmpty() ? initial : ReplicaMarker.decode(recovered);
    this.host = host;
    this.partition = partition;
    this.machine = machine;
    this.isFirst = recovered == null;
    this.hasOldMarker = recovered != null && recovered.length() < previous.encode().length();
    this.isReleased = previous.isReleased();
    this.converged = previous.converged();
    this.dotOrigin = previous.dotOrigin();
    this.isComplete = isFirst || previous.isStopped();
    this.loggedEpoch = isFirst ? 0 : previous.epoch();
    this.cutover = machine.identity().cutover();
    cutover.prepare(previous.epoch(), previous.isUnlocked());
    cutover.logWith(() -> log(false));
  }

  /// Logs the partition epoch that the replica enters, so that a restart cannot return to an
  /// earlier one.
  void enter(PartitionDescriptor next) {
    if (next.epoch() > loggedEpoch) {
      loggedEpoch = next.epoch();
      cutover.prepare(
          next.epoch(),
          host.clusterVersion().isAtLeast(ClusterVersion.V0_6)
              && LeaderlessRoles.suppliesJoiningNode(machine.table(), next, host.self()));
    }
    partition = next;
    log(false);
  }

  /// Logs that this replica has passed its writes to the other replicas, so that a rebuild may
  /// discard it ([RebuildHandover]).
  void release() {
    isReleased = true;
    log(false);
  }

  boolean isReleased() {
    return isReleased;
  }

  /// On an add-wins table, logs a set of writes that every replica is known to have, and then
  /// passes it to `onDurable`. The retry of a put replaces exactly the values of such writes.
  /// Without the record, a node that restarts while it reaches no other replica could not determine
  /// them.
  void recordConverged(Frontier writes, Consumer<Frontier> onDurable) {
    if (machine.rules().conflict() == ConflictPolicy.ADD_WINS
        && !converged.coversAll(writes)
        && host.hasDiskSpace()) {
      converged = converged.join(writes);
      log(false);
      host.onceDurable(() -> onDurable.accept(writes));
    }
  }

  /// Returns, from the recovered log, the writes that every replica is known to have. On an
  /// add-wins table, the retry of a put replaces exactly the values of these writes. Call it once
  /// the log is applied.
  ///
  /// Release 0.5.0 does not log this set, and its retries replace every value. After an upgrade,
  /// the set is therefore initialized with the writes that this replica has, and logged.
  Frontier recoverConverged(TableSpec table) {
    boolean isUpgrading =
        hasOldMarker
            || !(host.clusterVersion().isAtLeast(ClusterVersion.V0_6)
                || machine.hasStoredMarkers());
    if (isUpgrading && converged.isEmpty() && machine.rules().replica()) {
      recordConverged(machine.seen().bases(), _ -> {});
    }
    return converged.join(migratedWrites(table));
  }

  /// Returns the writes that a migration to an add-wins table has copied to every replica.
  Frontier migratedWrites(TableSpec table) {
    boolean addsWin = machine.rules().conflict() == ConflictPolicy.ADD_WINS;
    Frontier seen = addsWin ? machine.seen().bases() : Frontier.EMPTY;
    Frontier copied = Frontier.EMPTY;
    for (int i = 0; i < seen.originCount(); i++) {
      long origin = seen.origin(i);
      if (TableState.of(table).mayHaveInherited(origin) && !partition.isOrigin(origin)) {
        copied = copied.join(Frontier.ofRange(origin, 1, seen.base(origin)));
      }
    }
    return copied;
  }

  /// Logs that the replica is shutting down normally and assigns no more dots, so that the next
  /// process may continue with the same origin.
  void shutDown() {
    if (isComplete && host.hasDiskSpace()) {
      log(true);
    }
  }

  /// Returns the origin under which this process assigns dots: the previous one if that is safe,
  /// and otherwise another. `earlier` has the dots that earlier processes assigned.
  long chooseOrigin(Frontier earlier) {
    if (!mayContinue()) {
      dotOrigin = otherOrigin(ReplicaOrigins.ownedBy(List.of(initial.origin()), earlier));
      log(false);
    }
    isComplete = true;
    return dotOrigin;
  }

  private boolean mayContinue() {
    return isFirst
        || (isComplete
            && partition.participants().stream()
                .allMatch(node -> node.equals(host.self()) || host.hasConfirmedDisk(node)))
        || !host.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        || Defect.FORGET_SEQUENCE_AT_RESTART.isPlanted();
  }

  private long otherOrigin(List<Long> used) {
    RandomSource random = RandomSource.seeded(host.seed());
    while (true) {
      long origin =
          used.size() < ORIGINS_MAX
              ? ReplicaOrigins.derive(initial.origin(), random.below(ReplicaOrigins.VARIANTS))
              : used.get(random.below(used.size()));
      if (origin != dotOrigin && (used.size() >= ORIGINS_MAX || !used.contains(origin))) {
        return origin;
      }
    }
  }

  private void log(boolean isStopped) {
    host.logState(
        new ReplicaMarker(
                initial.origin(),
                partition.epoch(),
                initial.isHandoffNode(),
                dotOrigin,
                isStopped,
                cutover.isOpenIn(partition.epoch()),
                isReleased,
                converged)
            .encode());
  }
}

package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.LogLine;
import dev.gamut.model.Level;
import dev.gamut.model.LevelOffer;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.RebuildSafety;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.UnresponsiveReplicaStub;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Result;
import org.jspecify.annotations.Nullable;

/// Stands in for a leaderless replica that has lost data.
///
/// The replica may have lost acknowledged writes and Paxos promises, and could assign a dot twice.
/// It therefore sends no messages, serves no requests, and asks the catalog for a rebuild. If the
/// other replicas may be missing a write that it acknowledged, it leaves that decision to an
/// operator.
public final class DamagedReplica extends UnresponsiveReplicaStub {
  private final ReplicaHost host;
  private TableSpec table;
  private final boolean lost;
  private @Nullable String loggedRisk;

  /// Creates the placeholder for a damaged replica, and logs `reason`.
  ///
  /// @param lost whether the data is permanently lost, so that waiting for a restart cannot help
  public DamagedReplica(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      TableSpec table,
      boolean lost,
      String reason) {
    super(descriptor);
    this.host = host;
    this.lost = lost;
    this.table = table;
    host.event(LogLine.of("replica-quarantined", "partition", descriptor.id(), "reason", reason));
  }

  @Override
  public void handle(NodeCall call) {
    call.refuse(
        Result.Reason.RECOVERING,
        descriptor().id()
            + " is damaged on this node; if that lasts, check its log for replica-not-rebuilt");
  }

  @Override
  public void alter(TableSpec changed) {
    table = changed;
  }

  @Override
  public boolean isRecovering() {
    return rebuildRisk() == null;
  }

  private @Nullable String rebuildRisk() {
    if (TableState.of(table).isTarget()) {
      // All data of a migration target is also in the source table, so a rebuild is safe.
      return null;
    }
    return lost
        ? RebuildSafety.nothingLeft(descriptor(), host.self())
        : RebuildSafety.riskWithHints(table, descriptor(), host.self());
  }

  @Override
  public void runMaintenance() {
    String risk = rebuildRisk();
    if (risk == null) {
      long origin = descriptor().originOf(host.self());
      host.suggest(new CatalogChange.RebuildReplica(descriptor().id(), host.self(), origin, lost));
    } else if (!risk.equals(loggedRisk)) {
      host.event(
          LogLine.of(
              "replica-not-rebuilt",
              "partition",
              descriptor().id(),
              "reason",
              risk,
              "help",
              "restart the node if the disk failure was transient; or discard the data that"
                  + " only this node had: gamut table rebuild TABLE --node "
                  + host.self()
                  + " --force"));
    }
    loggedRisk = risk;
  }

  @Override
  public LevelOffer offer(Level.Kind level) {
    return new LevelOffer(level, "unavailable until the replica is rebuilt");
  }
}

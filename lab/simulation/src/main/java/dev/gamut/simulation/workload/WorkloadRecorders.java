package dev.gamut.simulation.workload;

import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.checker.history.History;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.simulation.pairs.FeaturePairRecorder;
import java.util.function.Predicate;

/// The recorders and cluster information that a run provides to its workloads.
///
/// @param history of a table with one order of writes
/// @param mayLose which nodes' disks may lose what they had synced
/// @param machines for nodes that join and leave
/// @param pairs which features have met
/// @param limits of all nodes
public record WorkloadRecorders(
    History.Builder history,
    Predicate<NodeId> mayLose,
    Machines machines,
    FeaturePairRecorder pairs,
    ReplicaLimits limits) {
  /// Where nodes run.
  public interface Machines {
    /// Returns the latest catalog that a running node has.
    Catalog latest();

    /// Returns whether a single-leader table has ever listed a write as lost.
    boolean isReportedLost(Version write);

    /// A machine that has not run a node yet, as the node that it would be.
    Member free();

    /// Runs a node that the cluster has taken, if it does not run yet.
    void run(Member joined);

    /// Takes away the machine of a node for good.
    void remove(NodeId node);
  }
}

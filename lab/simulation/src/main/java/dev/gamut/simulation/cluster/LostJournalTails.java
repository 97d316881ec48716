package dev.gamut.simulation.cluster;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.storage.journal.Journal;
import dev.gamut.storage.journal.RecoveredGroup;
import dev.gamut.storage.journal.RecoveredJournal;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Tells a node what it cannot find out: that its disk has lost the last of what it claimed to have
/// synced. Nothing that is left tells such a loss from a write that never was. Raft is let err
/// then; a replica of a leaderless table, which would give dots again that it had given, is told
/// that it is damaged. An empty disk it must notice by itself.
final class LostJournalTails {
  /// The last journal of each node.
  private final Map<NodeId, Journal> journals = new TreeMap<>();

  /// The node must notice a replaced disk without help.
  void forget(NodeId node) {
    journals.remove(node);
  }

  /// What was recovered, with what is left of some groups called damaged when the end is lost.
  ///
  /// @param tables that the node may have had replicas of
  RecoveredJournal told(NodeId node, RecoveredJournal recovered, List<Table> tables) {
    Journal before = journals.put(node, recovered.journal());
    boolean isNewDisk = !recovered.groups().containsKey(PartitionId.CATALOG);
    if (before == null
        || isNewDisk
        || recovered.journal().stats().durable() >= before.stats().durable()) {
      return recovered;
    }
    SortedMap<PartitionId, RecoveredGroup> told = new TreeMap<>(recovered.groups());
    for (Table table : tables) {
      for (PartitionDescriptor partition : table.partitions()) {
        RecoveredGroup left = told.get(partition.id());
        Bytes state = left == null ? Bytes.EMPTY : left.state();
        told.put(partition.id(), RecoveredGroup.damaged(partition.id(), state));
      }
    }
    return new RecoveredJournal(recovered.journal(), told, recovered.report());
  }
}

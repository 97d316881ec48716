package dev.gamut.node.recovery;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import java.util.List;

/// What a node learned from its peers after it found that its disk is an outdated copy, and before
/// it started to recover. If too many peers have outdated disks as well, the node cannot recover
/// from them, and its outdated replicas must be used anyway.
///
/// @param recovering the nodes that were already recovering from outdated disks
/// @param witnesses the other nodes that knew of a later state of this node's disk
record DiskRollback(List<NodeId> recovering, List<NodeId> witnesses) {
  static final DiskRollback NONE = new DiskRollback(List.of(), List.of());

  /// Returns whether a partition can have no majority without this node's outdated replica, because
  /// some of its other nodes are recovering from outdated disks too.
  boolean needsThisNode(List<NodeId> group) {
    long absent = group.stream().filter(recovering::contains).count();
    return absent > 0 && group.size() - absent - 1 <= group.size() / 2;
  }

  boolean hasWitnessIn(List<NodeId> group) {
    return group.stream().anyMatch(witnesses::contains);
  }

  void write(ByteWriter out) {
    out.list(recovering, node -> out.varint(node.value()));
    out.list(witnesses, node -> out.varint(node.value()));
  }

  static DiskRollback read(ByteReader in) throws MalformedException {
    return new DiskRollback(readNodes(in), readNodes(in));
  }

  private static List<NodeId> readNodes(ByteReader in) throws MalformedException {
    return in.list(1, each -> new NodeId(each.natural()));
  }
}

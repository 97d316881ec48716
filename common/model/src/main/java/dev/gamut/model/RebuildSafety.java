package dev.gamut.model;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.model.internal.GuaranteedCopies;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What is at stake when a replica of a leaderless partition is written off, to be rebuilt from the
/// others. Whatever was acknowledged W replicas have, and whatever was decided or promised a
/// majority; so nothing of that is lost as long as fewer than W, and no majority, are written off
/// at a time.
public final class RebuildSafety {
  private RebuildSafety() {}

  /// Why nobody would be left to rebuild it from; null if somebody is.
  public static @Nullable String nothingLeft(PartitionDescriptor partition, NodeId node) {
    return with(partition, node).size() < partition.replicas().size()
        ? null
        : partition.id() + " has no other replica to rebuild from";
  }

  /// Why something that was acknowledged or decided may be lost with it; null if nothing can be.
  public static @Nullable String risk(TableSpec spec, PartitionDescriptor partition, NodeId node) {
    String nothing = nothingLeft(partition, node);
    if (nothing != null) {
      return nothing;
    }
    List<NodeId> gone = with(partition, node);
    if (spec.strategy().isOfSites()) {
      List<NodeId> site = partition.siteOf(node, spec);
      gone.removeIf(each -> !each.equals(node) && !site.contains(each));
      return unacknowledged(spec, partition, gone);
    }
    int majority = partition.replicas().size() / 2 + 1;
    if (gone.size() >= majority) {
      return Text.format(
          "%s of %d replicas of %s would be discarded: conditional writes that they"
              + " decided may exist nowhere else",
          gone, partition.replicas().size(), partition.id());
    }
    return unacknowledged(spec, partition, gone);
  }

  /// Like [#risk], but also counts a handoff node that is handing off its writes in a move. The
  /// catalog checks only [#risk] while nodes of release 0.5.0 must reach the same decision.
  public static @Nullable String riskWithHints(
      TableSpec spec, PartitionDescriptor partition, NodeId node) {
    String risk = risk(spec, partition, node);
    boolean handsOff =
        spec.quorums().sloppy()
            && partition.isGuest(node)
            && partition.hintHolders().contains(node);
    if (risk != null || !handsOff) {
      return risk;
    }
    List<NodeId> gone = with(partition, node);
    gone.add(node);
    return unacknowledged(spec, partition, gone);
  }

  private static @Nullable String unacknowledged(
      TableSpec spec, PartitionDescriptor partition, List<NodeId> gone) {
    int copies = GuaranteedCopies.in(spec, partition.id());
    Set<NodeId> all = new LinkedHashSet<>(gone);
    all.addAll(GuaranteedCopies.discarded(spec, partition.id()));
    if (gone.isEmpty() || all.size() < copies || spec.quorums().conditionalOnly()) {
      return null;
    }
    return gone.size() < spec.quorums().write()
        ? Text.format(
            "the replicas of %s have not synchronized since a rebuild or a change of W: data on %s"
                + " may exist nowhere else",
            partition.id(), gone)
        : Text.format(
            "writes to %s are acknowledged with W=%d: data on %s may exist nowhere else",
            partition.id(), spec.quorums().write(), gone);
  }

  /// Those whose data is gone with that of a node. One that joins or leaves has nothing that others
  /// lack.
  private static List<NodeId> with(PartitionDescriptor partition, NodeId node) {
    List<NodeId> gone = new ArrayList<>(partition.peers().rebuilding());
    Move move = partition.peers().move();
    if (move != null && move.lost() && !gone.contains(move.from())) {
      gone.add(move.from());
    }
    if (!gone.contains(node) && !partition.isGuest(node)) {
      gone.add(node);
    }
    return gone;
  }
}

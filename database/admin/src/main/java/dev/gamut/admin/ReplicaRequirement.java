package dev.gamut.admin;

import dev.gamut.admin.ObservedCluster.NodeReach;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.Table;
import dev.gamut.model.internal.GuaranteedCopies;
import dev.gamut.model.internal.SiteFailureTolerance;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// How many replicas need to answer so that something can be done.
///
/// @param table its name; null for a command that is about none
/// @param access what the command does to it
/// @param quorum that the command asks for; 0 for the table's
public record ReplicaRequirement(@Nullable String table, Access access, int quorum) {

  public enum Access {
    READ,
    WRITE,
    SCAN
  }

  /// Too few replicas of something answer.
  ///
  /// @param of what they are replicas of, in words
  /// @param replicas where they are
  public record Shortage(String of, List<NodeId> replicas, long answering, int needed) {}

  /// Why something cannot be done now, and what to do about it.
  public record Cause(String what, List<HealthRemedy> remedies) {}

  /// Why too few nodes answer for this; null when enough do.
  public @Nullable Cause unmet(ObservedCluster facts, String dataOption) {
    return firstUnmet(List.of(this), facts, dataOption);
  }

  /// The same for the first demand that is not met.
  static @Nullable Cause firstUnmet(
      List<ReplicaRequirement> demands, ObservedCluster facts, String dataOption) {
    Set<NodeId> answering = facts.answering();
    int nodes = facts.nodes().size();
    if (answering.isEmpty()) {
      return new Cause(
          "none of " + nodes + " nodes responds",
          HealthRemedy.of(facts.nodes(), nodes, dataOption));
    }
    Catalog catalog = facts.catalog();
    if (catalog == null) {
      return null;
    }
    Set<PartitionId> led = facts.led();
    for (ReplicaRequirement demand : demands) {
      Shortage shortage = demand.shortage(catalog, answering, led);
      if (shortage != null) {
        return cause(shortage, facts.nodes(), dataOption);
      }
    }
    return null;
  }

  private static Cause cause(Shortage shortage, List<NodeReach> nodes, String dataOption) {
    List<NodeReach> silent =
        nodes.stream()
            .filter(node -> !node.answers() && shortage.replicas().contains(node.id()))
            .toList();
    int replicas = shortage.replicas().size();
    if (replicas == 1) {
      return new Cause(
          Text.format(
              "%s is only on %s, which does not respond",
              shortage.of(), shortage.replicas().getFirst()),
          HealthRemedy.of(silent, 1, dataOption));
    }
    return new Cause(
        Text.format(
            "%d of %d nodes%s %s, and %s needs %d",
            shortage.answering(),
            replicas,
            replicas == nodes.size() ? "" : " that store it",
            shortage.answering() == 1 ? "responds" : "respond",
            shortage.of(),
            shortage.needed()),
        HealthRemedy.of(silent, shortage.needed() - (int) shortage.answering(), dataOption));
  }

  /// What cannot be done for want of replicas; null when enough of them answer. While a group under
  /// Raft gets other members, it alone knows how many votes it needs: as long as it has a leader,
  /// it has them.
  ///
  /// @param led partitions that have a leader
  public @Nullable Shortage shortage(Catalog catalog, Set<NodeId> answering, Set<PartitionId> led) {
    Table known = table == null ? null : catalog.table(table);
    if (known != null) {
      for (PartitionDescriptor partition : known.partitions()) {
        // Where sites take writes by themselves, one that can is enough.
        List<NodeId> replicas =
            partition.sites(known.spec()).stream()
                .max(
                    Comparator.comparingLong(
                        site -> site.stream().filter(answering::contains).count()))
                .orElseThrow();
        int needed = needed(known, partition.id(), replicas.size());
        long count = count(replicas, answering);
        boolean isChanging = partition.peers().move() != null;
        if (count < needed && !(isChanging && led.contains(partition.id()))) {
          return new Shortage(name(partition.id(), known), replicas, count, needed);
        }
      }
    }
    boolean isChanging =
        catalog.members().stream().anyMatch(member -> member.state() != Member.State.ACTIVE);
    if (isChanging && led.contains(PartitionId.CATALOG)) {
      return null;
    }
    List<NodeId> voters = SiteFailureTolerance.catalogVoters(catalog);
    int needed = majority(voters.size());
    long count = count(voters, answering);
    return count < needed ? new Shortage("the catalog", voters, count, needed) : null;
  }

  /// A table whose partitions all lie on the same nodes is named as a whole.
  private static String name(PartitionId partition, Table table) {
    Set<NodeId> first = Set.copyOf(table.partitions().getFirst().replicas());
    boolean same =
        table.partitions().stream().allMatch(each -> first.equals(Set.copyOf(each.replicas())));
    return same ? "table " + table.name() : "partition " + partition + " of " + table.name();
  }

  private static long count(List<NodeId> replicas, Set<NodeId> answering) {
    return replicas.stream().filter(answering::contains).count();
  }

  /// @param replicas that there are, which may be fewer or more than the table is to have
  int needed(Table known, PartitionId partition, int replicas) {
    if (!known.spec().strategy().hasQuorums()) {
      return majority(replicas);
    }
    Quorums quorums = known.spec().quorums();
    int write =
        GuaranteedCopies.of(known.spec()).isSynchronized(partition)
            ? quorums.write()
            : GuaranteedCopies.assumedByReads(known.spec());
    return switch (access) {
      case READ -> quorum > 0 ? quorum : quorums.read();
      case WRITE -> quorum > 0 ? quorum : write;
      case SCAN -> 1;
    };
  }

  private static int majority(int replicas) {
    return replicas / 2 + 1;
  }
}

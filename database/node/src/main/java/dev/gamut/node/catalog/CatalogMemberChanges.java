package dev.gamut.node.catalog;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.Limits;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Validates and applies the catalog changes by which nodes join and leave the cluster. A node id
/// is never reused, so that messages from a removed node cannot be attributed to another one. The
/// results depend only on the catalog, so every node computes the same.
final class CatalogMemberChanges {
  private CatalogMemberChanges() {}

  /// Returns why a node cannot join, or null if it can or already has.
  static Result.@Nullable Refused validate(Catalog catalog, CatalogChange.AddMember change) {
    Member known = change.isMadeIn(catalog) ? catalog.member(change.node()) : null;
    if (known != null) {
      return known.state() == Member.State.LOST
          ? Result.Refused.of(
              Result.Reason.ALREADY_EXISTS,
              Text.format(
                  "%s at %s was declared lost: remove it first with `gamut node remove %s`,"
                      + " and it will join under a new id",
                  known.id(), known.address(), known.id()))
          : null;
    }
    if (catalog.members().size() >= Limits.NODE_COUNT_MAX) {
      return Result.Refused.of(
          Result.Reason.BAD_REQUEST,
          Text.format(
              "the cluster has reached the limit of %d nodes: remove a node first",
              Limits.NODE_COUNT_MAX));
    }
    return change.node().equals(catalog.nextNode())
        ? null
        : Result.Refused.of(
            Result.Reason.ALREADY_EXISTS,
            Text.format(
                "another node joined concurrently, so the next id is %s, not %s: add this"
                    + " node again",
                catalog.nextNode(), change.node()));
  }

  /// Returns the catalog with a new member, or the same catalog if the node has already joined.
  static Catalog add(Catalog catalog, long version, CatalogChange.AddMember change) {
    if (change.isMadeIn(catalog)) {
      return catalog;
    }
    NodeId id = change.node();
    List<Member> members = new ArrayList<>(catalog.members());
    members.add(
        new Member(
            id, change.address(), change.httpAddress(), change.site(), Member.State.JOINING));
    return catalog
        .withCounters(catalog.counters().withNode(id.value() + 1))
        .withMembers(version, members);
  }

  /// Returns why a node cannot enter a state, or null if it can.
  static Result.@Nullable Refused validate(Catalog catalog, NodeId node, Member.State state) {
    Member member = catalog.member(node);
    if (member == null) {
      return unknown(catalog, node);
    }
    if (member.with(state).takesReplicas()) {
      return null;
    }
    for (Table table : catalog.tables().values()) {
      String error = dependencyError(catalog, table, member.with(state));
      if (error != null) {
        return Result.Refused.of(Result.Reason.BAD_REQUEST, error);
      }
    }
    return null;
  }

  /// Returns why a node cannot leave because a table depends on it, or null if the table can do
  /// without it. A table can depend even on a node that has none of its replicas, if no other node
  /// could receive the replicas of those that are leaving.
  static @Nullable String dependencyError(Catalog catalog, Table table, Member member) {
    boolean hasReplica =
        table.partitions().stream()
            .anyMatch(partition -> partition.replicas().contains(member.id()));
    boolean isAdaptable = ReplacedTableRelocation.isAdaptable(catalog, table);
    if (table.spec().strategy() == StrategyKind.LOCAL && !isAdaptable) {
      return hasReplica
          ? Text.format(
              "table '%s' uses the local strategy, and %s has the only replica of one of"
                  + " its partitions: change its strategy with `gamut table alter`, or drop the"
                  + " table first",
              table.name(), member.id())
          : null;
    }
    if (member.state() == Member.State.LOST
        && table.partitions().stream()
            .anyMatch(
                each ->
                    isAdaptable
                        ? !ReplacedTableRelocation.survivesWithout(catalog, each, member.id())
                        : each.isOnlyReplica(member.id()))) {
      return Text.format(
          "table '%s' has a partition whose only replica is on %s, so it cannot be rebuilt:"
              + " drop the table first",
          table.name(), member.id());
    }
    if (isAdaptable
        && catalog.replicaNodes().stream().anyMatch(each -> !each.id().equals(member.id()))) {
      return null;
    }
    int needed =
        SystemTableReplication.isAutomatic(catalog, table) ? 1 : table.spec().replicaCount();
    return shortage(catalog, table, member, needed);
  }

  /// Returns an error message if fewer nodes than needed remain for a table, or null.
  static @Nullable String shortage(Catalog catalog, Table table, Member member, int needed) {
    boolean isOfSites = table.spec().strategy().isOfSites();
    if (isOfSites && !isIn(catalog, table, member.site())) {
      return null;
    }
    long others =
        catalog.replicaNodes().stream()
            .filter(other -> !other.id().equals(member.id()))
            .filter(other -> !isOfSites || other.site().equals(member.site()))
            .count();
    return others >= needed
        ? null
        : Text.format(
            "table '%s' has %d replicas%s, and without %s only %d nodes remain for them:"
                + " add a node first, or %s",
            table.name(),
            table.spec().replicaCount(),
            isOfSites ? " in site " + member.site() : "",
            member.id(),
            others,
            others > 0 && table.spec().strategy().canBeResized()
                ? "reduce the replica count: gamut table alter "
                    + table.name()
                    + " --replicas "
                    + others
                    + (others <= 2 ? ", which tolerates no node failure" : "")
                : "drop the table");
  }

  private static boolean isIn(Catalog catalog, Table table, String site) {
    return table.partitions().stream()
        .flatMap(partition -> partition.replicas().stream())
        .map(catalog::member)
        .anyMatch(member -> member != null && member.site().equals(site));
  }

  private static Result.Refused unknown(Catalog catalog, NodeId node) {
    return Result.Refused.of(
        Result.Reason.NOT_FOUND,
        Text.format(
            "%s is not a member of this cluster; the members are %s",
            node, catalog.members().stream().map(Member::id).toList()));
  }

  static Catalog set(Catalog catalog, long version, NodeId node, Member.State state) {
    List<Member> members = new ArrayList<>(catalog.members());
    members.replaceAll(member -> member.id().equals(node) ? member.with(state) : member);
    return members.equals(catalog.members())
        ? catalog
        : ReplacedTableRelocation.shrink(
            SystemTableReplication.lower(catalog.withMembers(version, members), version), version);
  }

  /// Returns why a node cannot be removed, or null if it can or already has been.
  static Result.@Nullable Refused validateRemoval(Catalog catalog, NodeId node) {
    if (catalog.member(node) == null) {
      return node.value() < catalog.nextNode().value() && catalog.hasOtherMembers()
          ? null
          : unknown(catalog, node);
    }
    if (catalog.members().size() == 1) {
      return Result.Refused.of(Result.Reason.BAD_REQUEST, node + " is the only node");
    }
    int replicas = 0;
    for (PartitionDescriptor partition : catalog.partitionsWithReplicas().values()) {
      replicas += partition.participants().contains(node) ? 1 : 0;
    }
    return replicas == 0
        ? null
        : Result.Refused.of(
            Result.Reason.BAD_REQUEST,
            Text.format(
                "%s still has %d replicas: move them to other nodes first with `gamut node"
                    + " drain %s`, adding `--lost` if the node is permanently lost",
                node, replicas, node));
  }

  /// Returns the catalog without a member. The counter of node ids is raised past the member's id,
  /// even in a cluster that still has only its initial nodes, so that the id is never reused.
  static Catalog remove(Catalog catalog, long version, NodeId node) {
    List<Member> members = new ArrayList<>(catalog.members());
    return members.removeIf(member -> member.id().equals(node))
        ? catalog
            .withCounters(catalog.counters().withNode(catalog.nextNode().value()))
            .withMembers(version, members)
        : catalog;
  }
}

package dev.gamut.model.internal;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The site in which a table's leaders are whenever possible ([TableOptions#HOME]). Immutable.
///
/// A home site is a preference, on which safety never depends. Three mechanisms implement it:
///
///     placement     a new partition has a replica there (`Placement`)
///     rebalancing   a partition that has none there moves one (`Rebalancing`)
///     leadership    a leader elsewhere transfers to such a replica (`HomeLeadership`)
///
/// @param name empty if the table has no home site
/// @param nodes the members in that site
public record HomeSite(String name, List<NodeId> nodes) {
  /// The home site of a table that has none.
  public static final HomeSite NONE = new HomeSite("", List.of());

  public HomeSite {
    nodes = List.copyOf(nodes);
  }

  /// Returns a table's home site in a cluster with the given members.
  public static HomeSite of(TableSpec table, Collection<Member> members) {
    String name = TableOptions.HOME.of(table);
    return name == null
        ? NONE
        : new HomeSite(
            name,
            members.stream().filter(each -> each.site().equals(name)).map(Member::id).toList());
  }

  /// Returns why a table cannot be given its home site, or null if it can. A table may retain a
  /// home site whose nodes have left the cluster.
  ///
  /// @param before the table's present definition; null for a new table
  public static @Nullable String fault(
      Catalog catalog, TableSpec wanted, @Nullable TableSpec before) {
    HomeSite home = of(wanted, catalog.members());
    if (!home.isSet()
        || !home.nodes.isEmpty()
        || (before != null && home.name.equals(TableOptions.HOME.of(before)))) {
      return null;
    }
    List<String> sites =
        Member.sites(catalog.members()).keySet().stream().filter(site -> !site.isEmpty()).toList();
    return Text.format(
        "unknown home site '%s': %s",
        home.name,
        sites.isEmpty()
            ? "no node has a site; set GAMUT_SITE on each node, or use `gamut local up --sites`"
            : "the sites are " + String.join(", ", sites));
  }

  /// Returns whether the table has a home site.
  public boolean isSet() {
    return !name.isEmpty();
  }

  public boolean contains(NodeId node) {
    return nodes.contains(node);
  }

  /// Returns a partition's replicas in this site, in the order in which they should lead. The
  /// destination of a running move counts instead of its source.
  ///
  /// Placement spreads the first replicas over the nodes, so the first leads if it is in this site.
  /// Otherwise the order depends on the partition's ID, which spreads the leaders too.
  public List<NodeId> preferredLeaders(PartitionDescriptor partition) {
    if (nodes.isEmpty()) {
      return List.of();
    }
    List<NodeId> replicas = new ArrayList<>(partition.replicas());
    Move move = partition.peers().move();
    if (move != null && move.stage() == Move.Stage.JOINING) {
      Collections.replaceAll(replicas, move.from(), move.to());
    }
    boolean isFirstAtHome = contains(replicas.getFirst());
    replicas.retainAll(nodes);
    if (!isFirstAtHome && replicas.size() > 1) {
      Collections.sort(replicas);
      Collections.rotate(replicas, Math.floorMod(partition.id().value(), replicas.size()));
    }
    return replicas;
  }
}

package dev.gamut.model.internal;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The rules by which a majority survives the failure of any one site: each site must have fewer
/// than half of the replicas. That takes at least three sites and three replicas.
public final class SiteFailureTolerance {
  /// The largest number of nodes that vote on the catalog.
  public static final int CATALOG_VOTERS_MAX = 5;

  private static final int REPLICAS_MIN = 3;

  private SiteFailureTolerance() {}

  /// Returns how many of a group's replicas one site may have.
  public static int perSiteMax(int replicaCount) {
    return (replicaCount - 1) / 2;
  }

  /// Returns whether the nodes allow such a placement, and all of them follow these rules.
  public static boolean isAchievable(Catalog catalog, int replicaCount) {
    return replicaCount >= REPLICAS_MIN
        && spread(catalog, catalog.replicaNodes(), replicaCount).size() == replicaCount;
  }

  /// Returns the replicas that are in a site with half of all replicas or more.
  public static List<Member> crowded(Catalog catalog, List<NodeId> replicas) {
    List<Member> members =
        catalog.members().stream().filter(member -> replicas.contains(member.id())).toList();
    return members.stream()
        .filter(member -> countInSite(members, member) > perSiteMax(replicas.size()))
        .toList();
  }

  /// Returns the nodes that should vote on the catalog: the largest set that survives the failure
  /// of any site, or else the first five. Earlier members are preferred, and draining ones come
  /// last.
  public static List<NodeId> catalogVoters(Catalog catalog) {
    return catalogVoters(catalog, catalog.members());
  }

  /// Returns the [#catalogVoters(Catalog)] among some of the members.
  public static List<NodeId> catalogVoters(Catalog catalog, List<Member> candidates) {
    List<Member> ordered =
        candidates.stream()
            .filter(member -> member.state() != Member.State.LOST)
            .sorted(Comparator.comparing(member -> !member.takesReplicas()))
            .toList();
    for (int count = CATALOG_VOTERS_MAX; count >= REPLICAS_MIN; count--) {
      List<Member> voters = spread(catalog, ordered, count);
      if (voters.size() == count) {
        return voters.stream().map(Member::id).toList();
      }
    }
    return ordered.stream().map(Member::id).limit(CATALOG_VOTERS_MAX).toList();
  }

  /// Selects up to `count` nodes in order, skipping those whose site has its maximum. Nodes without
  /// a site count as one site.
  private static List<Member> spread(Catalog catalog, List<Member> candidates, int count) {
    List<Member> chosen = new ArrayList<>();
    if (catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      for (Member member : candidates) {
        if (chosen.size() < count && countInSite(chosen, member) < perSiteMax(count)) {
          chosen.add(member);
        }
      }
    }
    return chosen;
  }

  private static long countInSite(List<Member> members, Member of) {
    return members.stream().filter(member -> member.site().equals(of.site())).count();
  }
}

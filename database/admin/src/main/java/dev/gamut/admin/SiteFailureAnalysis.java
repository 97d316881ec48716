package dev.gamut.admin;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.SiteFailureTolerance;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Finds the sites whose failure would leave the catalog or a partition without a majority.
public final class SiteFailureAnalysis {
  /// With fewer sites or replicas, no placement avoids that.
  private static final int COUNT_MIN = 3;

  private SiteFailureAnalysis() {}

  /// Returns a warning for each such site.
  public static List<String> warnings(Catalog catalog) {
    Map<String, List<NodeId>> sites = Member.sites(catalog.replicaNodes());
    if (sites.size() < COUNT_MIN || sites.containsKey("")) {
      return List.of();
    }
    List<NodeId> voters = SiteFailureTolerance.catalogVoters(catalog);
    List<String> warnings = new ArrayList<>();
    sites.forEach(
        (site, nodes) -> {
          List<String> affected = new ArrayList<>();
          if (hasHalf(nodes, voters)) {
            affected.add("the catalog");
          }
          long tables =
              catalog.userTables().stream().filter(table -> dependsOn(table, nodes)).count();
          if (tables > 0) {
            affected.add("partitions of " + Text.count(tables, "table"));
          }
          if (!affected.isEmpty()) {
            warnings.add(
                Text.format(
                    "a failure of site %s would leave %s without a majority: see"
                        + " docs/how-to/operate/kubernetes.md#zones-and-sites",
                    site, String.join(" and ", affected)));
          }
        });
    catalog.userTables().forEach(table -> warnings.addAll(warnings(catalog, table.spec())));
    return warnings;
  }

  /// Returns a warning if no placement lets a table survive the failure of every site.
  public static List<String> warnings(Catalog catalog, TableSpec table) {
    Map<String, List<NodeId>> sites = Member.sites(catalog.replicaNodes());
    int count = table.replicaCount();
    int perSite = SiteFailureTolerance.perSiteMax(count);
    int capacity = sites.values().stream().mapToInt(nodes -> Math.min(perSite, nodes.size())).sum();
    if (sites.size() < COUNT_MIN
        || sites.containsKey("")
        || count < COUNT_MIN
        || table.strategy().isOfSites()
        || capacity >= count) {
      return List.of();
    }
    return List.of(
        Text.format(
            "table %s can lose its majority with one site: that is avoided only with at most %d of"
                + " its %d replicas in each site. Use 3 replicas, or add %s",
            table.name(),
            perSite,
            count,
            perSite * sites.size() < count ? "a site" : "nodes to the smaller sites"));
  }

  private static boolean dependsOn(Table table, List<NodeId> site) {
    return !table.spec().strategy().isOfSites()
        && table.partitions().stream().anyMatch(partition -> hasHalf(site, partition.replicas()));
  }

  private static boolean hasHalf(List<NodeId> site, List<NodeId> replicas) {
    return replicas.size() >= COUNT_MIN
        && 2 * replicas.stream().filter(site::contains).count() >= replicas.size();
  }
}

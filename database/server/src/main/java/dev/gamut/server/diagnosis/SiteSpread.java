package dev.gamut.server.diagnosis;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.SiteTolerance;
import dev.gamut.model.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Finds the sites whose failure would leave the catalog or a partition without a majority.
public final class SiteSpread {
  /// With fewer sites or replicas, no placement avoids that.
  private static final int COUNT_MIN = 3;

  private SiteSpread() {}

  /// Returns a warning for each such site.
  public static List<String> warnings(Catalog catalog) {
    Map<String, List<NodeId>> sites = Member.sites(catalog.replicaNodes());
    if (sites.size() < COUNT_MIN || sites.containsKey("")) {
      return List.of();
    }
    List<NodeId> voters = SiteTolerance.catalogVoters(catalog);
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
    return warnings;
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

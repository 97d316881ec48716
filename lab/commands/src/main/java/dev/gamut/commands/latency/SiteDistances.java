package dev.gamut.commands.latency;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.cli.TcpClient;
import dev.gamut.commands.latency.LatencyRow.KnownLatency;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The measured round trips from the client to each site, and the one that is the unit of all
/// results: that to the nearest site which completes a majority of the sites.
///
/// @param site the client's site
/// @param unitSite the site at the other end of the unit; empty if the nodes measured the unit,
///   because the client is not nearer to its own site than to the others
/// @param siteNanos the round trip to each site that responded
/// @param nodeSites the site of each node that responded
/// @param rows the round trip to each of these nodes
record SiteDistances(
    String site,
    String unitSite,
    long unitNanos,
    SortedMap<String, Long> siteNanos,
    Map<NodeId, String> nodeSites,
    List<LatencyRow> rows) {
  /// Below this round trip, disks and CPUs determine latency more than the distance does.
  static final long DISTANT_NANOS_MIN = 5_000_000;

  private static final int PINGS = 7;

  /// Measures the round trips to all nodes. Returns null unless the sites are distant.
  ///
  /// @param notes receives sentences about what could not be measured
  static @Nullable SiteDistances measure(
      TcpClient client, Catalog catalog, long timeoutNanos, Consumer<String> notes)
      throws InterruptedException {
    // Connecting first loads the client's code, and obtains the nodes' own measurement.
    var _ = client.catalog(timeoutNanos);
    List<Member> members = catalog.members();
    List<List<Long>> pings =
        Parallel.map(members, node -> client.ping(catalog, node, PINGS, timeoutNanos / 2).join());
    return of(client.site(), members, pings, client.withRoundTrips(0, 1), notes);
  }

  /// Evaluates the round trips to each member.
  ///
  /// @param specified the site that the user specified; empty for the nearest
  /// @param reportedNanos the round trip that the nodes report, or 0
  static @Nullable SiteDistances of(
      String specified,
      List<Member> members,
      List<List<Long>> pings,
      long reportedNanos,
      Consumer<String> notes) {
    SortedMap<String, Long> siteNanos = new TreeMap<>();
    Map<NodeId, String> nodeSites = new TreeMap<>();
    List<LatencyRow> rows = new ArrayList<>();
    for (int i = 0; i < members.size(); i++) {
      Member member = members.get(i);
      List<Long> sorted = pings.get(i).stream().sorted().toList();
      if (sorted.isEmpty()) {
        notes.accept(member.id() + " is not responding.");
        continue;
      }
      // The shortest round trip is the distance; the others include load.
      siteNanos.merge(member.site(), sorted.getFirst(), Math::min);
      nodeSites.put(member.id(), member.site());
      rows.add(row(member, sorted));
    }
    if (siteNanos.size() < 2) {
      notes.accept("Results are not shown in round trips: fewer than two sites respond.");
      return null;
    }
    String site =
        specified.isEmpty()
            ? Collections.min(siteNanos.entrySet(), Map.Entry.comparingByValue()).getKey()
            : specified;
    Map.Entry<String, Long> unit = unit(site, siteNanos, Member.sites(members).size());
    long own = siteNanos.getOrDefault(site, 0L);
    if (unit.getValue() >= Math.max(3 * own, DISTANT_NANOS_MIN)) {
      return new SiteDistances(site, unit.getKey(), unit.getValue(), siteNanos, nodeSites, rows);
    }
    if (reportedNanos > 0) {
      return new SiteDistances(site, "", reportedNanos, siteNanos, nodeSites, rows);
    }
    notes.accept(
        unit.getValue() < DISTANT_NANOS_MIN
            ? "Results are not shown in round trips: a majority of sites is less than 5 ms away."
            : "Results are not shown in round trips: run the command inside site " + site + ".");
    return null;
  }

  private static Map.Entry<String, Long> unit(String own, Map<String, Long> siteNanos, int sites) {
    List<Map.Entry<String, Long>> others =
        siteNanos.entrySet().stream()
            .filter(each -> !each.getKey().equals(own))
            .sorted(Map.Entry.comparingByValue())
            .toList();
    int needed = sites / 2 + (siteNanos.containsKey(own) ? 0 : 1);
    return others.get(Math.min(needed, others.size()) - 1);
  }

  private static LatencyRow row(Member member, List<Long> sorted) {
    return new LatencyRow(
        "this cluster",
        "round trip to " + member.id(),
        sorted.get(sorted.size() / 2),
        sorted.getLast(),
        KnownLatency.DATACENTER_ROUND_TRIP);
  }

  /// Returns the fewest round trips in which the client can get responses from `count` replicas.
  double limit(List<NodeId> replicas, int count) {
    double[] distances =
        replicas.stream()
            .filter(nodeSites::containsKey)
            .mapToDouble(node -> roundTrips(nodeSites.getOrDefault(node, "")))
            .sorted()
            .toArray();
    return count == 0 || distances.length == 0
        ? 0
        : distances[Math.min(count, distances.length) - 1];
  }

  private double roundTrips(String to) {
    if (to.equals(site)) {
      return 0;
    }
    return unitSite.isEmpty() ? 1 : (double) siteNanos.getOrDefault(to, 0L) / unitNanos;
  }

  /// Returns the lines that state the client's site and the unit.
  String text() {
    List<String> each = new ArrayList<>();
    siteNanos.forEach((name, nanos) -> each.add(name + " " + millis(nanos) + " ms"));
    String unit =
        unitSite.isEmpty()
            ? "as the nodes measure it: this client is about equally far from all sites"
            : Text.format(
                "as measured from %s to %s, which completes a majority of sites", site, unitSite);
    return Text.format(
        "The client is in site %s. Round trips to the sites: %s.\nOne round trip is %s ms, %s.",
        site, String.join(", ", each), millis((double) unitNanos), unit);
  }

  static String millis(double nanos) {
    return nanos < 9.95e6 ? Text.format("%.1f", nanos / 1e6) : Text.format("%.0f", nanos / 1e6);
  }
}

package dev.gamut.admin;

import dev.gamut.admin.ObservedCluster.NodeReach;
import dev.gamut.base.NodeId;
import dev.gamut.base.Release;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.LastBackup;
import dev.gamut.model.Member;
import dev.gamut.model.Table;
import dev.gamut.wire.NodeLoadMetrics.TableLoad;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.report.NodeReport;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Summarizes a cluster for applications and the web console: the content of `gamut status`, and
/// the totals that the console draws. It remains small with thousands of partitions.
///
/// @param facts only what the caller may know
/// @param isWhole whether that is all there is
public record ClusterOverview(
    ObservedCluster facts, ClusterHealth health, boolean isWhole, Instant now) {
  /// In place of a table's name: all tables.
  public static final String ALL = "all";

  /// So many partitions are listed without being asked for.
  private static final int LISTED_PARTITIONS_MAX = 100;

  /// @param listed the table whose partitions are listed, or [#ALL]; empty for those of a small
  ///   cluster
  public Map<String, Object> toMap(String listed) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("health", health.toMap());
    List<Map<String, Object>> nodes = new ArrayList<>();
    NodeStatusAnnotations notes = new NodeStatusAnnotations(facts);
    facts.members().forEach(member -> nodes.add(toMap(member, notes)));
    fields.put("nodes", nodes);
    Catalog catalog = facts.catalog();
    if (catalog == null) {
      fields.put("tables", List.of());
      return fields;
    }
    boolean isSmall = catalog.partitions().size() <= LISTED_PARTITIONS_MAX;
    List<Map<String, Object>> tables = new ArrayList<>();
    for (Table table : catalog.tables().values()) {
      if (catalog.isInPlace(table)) {
        boolean isAsked = listed.equals(ALL) || listed.equals(table.name());
        Map<String, Object> one = toMap(table, isAsked || (listed.isEmpty() && isSmall));
        MigrationView copying = MigrationView.of(catalog, table, facts.members());
        if (copying != null) {
          one.put("becomes", copying.toMap());
        }
        ReplacedTableView.put(catalog, table, one);
        tables.add(one);
      }
    }
    fields.put("tables", tables);
    LastBackup backup = LastBackup.of(catalog);
    if (backup != null) {
      fields.put("lastBackup", backup.toMap());
    }
    return fields;
  }

  private Map<String, Object> toMap(Reply.MemberStatus told, NodeStatusAnnotations notes) {
    Member member = told.member();
    NodeId id = member.id();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("node", id.toString());
    if (!member.site().isEmpty()) {
      fields.put("site", member.site());
    }
    fields.put("address", member.address());
    fields.put("httpAddress", member.httpAddress());
    fields.put("membership", member.state().label());
    NodeStatus status = told.status();
    if (status == null) {
      NodeReach reach = facts.reach(id);
      fields.put("state", reach != null && reach.isStopped() ? "stopped" : "silent");
      fields.put("trouble", told.trouble());
      putSince(reach == null ? null : reach.since(), fields);
    } else {
      fields.put("state", status.mode().equals("recovering") ? "starting" : status.mode());
      putSince(now.minusMillis(status.uptimeMillis()), fields);
      put(status, fields);
    }
    fields.put("notes", notes.of(id));
    return fields;
  }

  private static void putSince(@Nullable Instant since, Map<String, Object> fields) {
    if (since != null) {
      fields.put("since", since.truncatedTo(ChronoUnit.SECONDS).toString());
    }
  }

  private void put(NodeStatus status, Map<String, Object> fields) {
    Release release = status.release();
    if (release != null) {
      fields.put("release", release.toString());
    }
    fields.put("uptimeMillis", status.uptimeMillis());
    fields.put("replicas", status.replicas().size());
    fields.put(
        "leads", status.replicas().stream().filter(each -> each.role().equals("leader")).count());
    NodeReport report = NodeReport.of(status);
    fields.put("busyPercent", report.loopBusyPercent());
    fields.put("diskBusyPercent", report.diskBusyPercent());
    fields.put("isRefusing", report.isRejectingRequests());
    fields.put("perSecond", perSecond(report));
    if (isWhole) {
      putIfKnown("dataBytes", report.dataBytes(), fields);
    }
    putIfKnown("freeDiskBytes", report.freeDiskBytes(), fields);
    putIfKnown("memoryBytes", report.residentMemoryBytes(), fields);
    putIfKnown("hostMemoryBytes", report.hostMemoryBytes(), fields);
    putIfKnown("heapBytes", report.heapUsedBytes(), fields);
  }

  private static void putIfKnown(String name, @Nullable Long value, Map<String, Object> fields) {
    if (value != null) {
      fields.put(name, value);
    }
  }

  private long perSecond(NodeReport report) {
    Catalog catalog = facts.catalog();
    return isWhole
        ? report.requestsPerSecond()
        : catalog == null
            ? 0
            : catalog.tables().values().stream()
                .mapToLong(table -> report.requestsPerSecond(table.id()))
                .sum();
  }

  private Map<String, Object> toMap(Table table, boolean isListed) {
    Map<String, Object> fields = TableText.fields(table.spec());
    List<SiteLag> sites = SiteLag.of(table, facts);
    TableHealth tableHealth = TableHealth.of(table, facts, sites);
    TableLoad load = TableLoad.of(facts.known().nodes().values(), table.id());
    fields.put("perSecond", load.perSecond());
    fields.put("refusedPerSecond", load.refusedPerSecond());
    fields.put("p50Micros", load.p50Micros());
    fields.put("p99Micros", load.p99Micros());
    fields.put("troubles", tableHealth.troubles());
    Map<String, Object> byNode = new LinkedHashMap<>();
    tableHealth
        .byNode()
        .forEach((node, share) -> byNode.put(node.toString(), toMap(table, node, share)));
    fields.put("byNode", byNode);
    if (isListed) {
      fields.put("partitionList", tableHealth.partitions().stream().map(this::toMap).toList());
    } else {
      fields.remove("splitAt");
    }
    if (!sites.isEmpty()) {
      fields.put("sites", sites.stream().map(SiteLag::toMap).toList());
    }
    return fields;
  }

  private Map<String, Object> toMap(Table table, NodeId node, TableHealth.Share share) {
    Map<String, Object> fields = share.toMap();
    NodeStatus status = facts.status(node);
    if (status != null && NodeReport.of(status).hasTableBytes(table.id())) {
      fields.put("bytes", NodeReport.of(status).tableBytes(table.id()));
    }
    return fields;
  }

  private Map<String, Object> toMap(PartitionView partition) {
    Map<String, Object> fields = partition.toMap();
    long perSecond = 0;
    for (NodeStatus node : facts.known().nodes().values()) {
      perSecond += NodeReport.of(node).requestsPerSecond(partition.descriptor().id());
    }
    fields.put("perSecond", perSecond);
    return fields;
  }
}

package dev.gamut.admin;

import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Key;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.SlowRequest;
import dev.gamut.wire.SlowRequestDetails;
import dev.gamut.wire.SlowRequestTable;
import dev.gamut.wire.report.NodeReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The slowest requests of the last ten minutes, as the nodes report them in their status.
public final class SlowRequests {
  private static final double MICROS_PER_MILLI = 1e3;

  private SlowRequests() {}

  /// One slow request.
  ///
  /// @param key null for a scan or query that does not start at a key
  /// @param details null if the node runs a release that does not report them
  public record Entry(
      String operation,
      String table,
      @Nullable Key key,
      double millis,
      NodeId node,
      @Nullable SlowRequestDetails details) {
    /// Returns the JSON fields, with the key formatted by the caller.
    public Map<String, Object> toMap(String keyText) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("operation", operation);
      fields.put("table", table);
      fields.put("key", keyText);
      fields.put("millis", millis);
      fields.put("node", node.toString());
      if (details != null) {
        fields.put("askedLevel", details.asked().toString());
        if (details.given() != null) {
          fields.put("givenLevel", Text.label(details.given()));
        }
        if (details.waitedFor() != null) {
          fields.put("waitedFor", Text.label(details.waitedFor()));
          fields.put("waitedMillis", details.waitedMicros() / MICROS_PER_MILLI);
        }
      }
      return fields;
    }

    /// Returns the JSON fields of `GET /v1/slow`.
    public Map<String, Object> toMap() {
      if (key == null) {
        return toMap("");
      }
      String sort = key.sortKey().isEmpty() ? "" : " / " + TableText.text(key.sortKey());
      return toMap(TableText.text(key.partitionKey()) + sort);
    }
  }

  /// Returns the requests of all nodes that responded, slowest first.
  public static List<Entry> of(Catalog catalog, List<Reply.MemberStatus> members) {
    List<Entry> all = new ArrayList<>();
    for (Reply.MemberStatus member : members) {
      NodeStatus status = member.status();
      if (status == null) {
        continue;
      }
      for (NodeReport.Slow reported : NodeReport.of(status).slowRequests()) {
        SlowRequest slow = reported.request();
        SlowRequestTable table = reported.table() != null ? reported.table() : table(catalog, slow);
        if (table != null) {
          all.add(
              new Entry(
                  slow.kind().name().toLowerCase(Locale.ROOT),
                  table.name(),
                  key(table, slow),
                  reported.micros() / MICROS_PER_MILLI,
                  member.member().id(),
                  reported.details()));
        }
      }
    }
    all.sort(Comparator.comparingDouble(Entry::millis).reversed());
    return all;
  }

  /// Falls back to the catalog for nodes of earlier releases, which do not report the table.
  private static @Nullable SlowRequestTable table(Catalog catalog, SlowRequest slow) {
    return catalog.tables().values().stream()
        .filter(table -> table.partitions().stream().anyMatch(p -> p.id().equals(slow.partition())))
        .map(table -> new SlowRequestTable(table.name(), table.spec().partitionBy()))
        .findFirst()
        .orElse(null);
  }

  private static @Nullable Key key(SlowRequestTable table, SlowRequest slow) {
    try {
      return slow.encodedKey().isEmpty()
          ? null
          : Key.fromEncodedKey(table.partitionBy(), slow.encodedKey());
    } catch (MalformedException _) {
      // A scan can start at a partition boundary, which need not be a key.
      return null;
    }
  }
}

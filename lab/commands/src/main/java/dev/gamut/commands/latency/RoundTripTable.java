package dev.gamut.commands.latency;

import dev.gamut.base.Text;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;

/// The latency of operations in round trips between sites, alongside their physical limits.
record RoundTripTable(SiteDistances distances, List<Row> rows) {
  /// The operations, in the order of their rows.
  enum Operation {
    PUT("put", "put"),
    CONDITIONAL_PUT("conditionalPut", "conditional put"),
    GET("get", "get"),
    LINEARIZABLE_GET("linearizableGet", "linearizable get"),
    CONCURRENT_GETS("concurrentGets", "concurrent linearizable gets"),
    TRANSACTION("transaction", "transaction"),
    READ_AND_TRANSACTION("readAndTransaction", "transaction that first reads one item"),
    LOCK("lock", "lock acquisition");

    private final String id;
    private final String label;

    Operation(String id, String label) {
      this.id = id;
      this.label = label;
    }

    String label() {
      return label;
    }
  }

  /// The latency of one operation. That of a partition is the median of its calls.
  ///
  /// @param meanNanos the mean of the partitions
  /// @param limit in round trips, with the table's present options and placement
  /// @param isLeaseMissing whether lease reads would lower the limit to 0
  record Row(
      String group,
      Operation operation,
      String name,
      double meanNanos,
      double bestNanos,
      double worstNanos,
      double limit,
      boolean isLeaseMissing) {}

  String text(BinaryOperator<String> styled) {
    int width = rows.stream().mapToInt(row -> row.name().length()).max().orElse(1);
    StringBuilder text = new StringBuilder(styled.apply("bold", "Round trips between sites"));
    text.append('\n').append(distances.text()).append("\n\n");
    text.append(columns(width, "", "ms", "round trips", "by partition", "limit"));
    String group = "";
    for (Row row : rows) {
      if (!row.group().equals(group)) {
        group = row.group();
        text.append('\n').append(styled.apply("bold", group));
      }
      String limit = Text.format("%.1f", row.limit()).replaceFirst("\\.0$", "");
      text.append('\n')
          .append(
              columns(
                  width,
                  row.name(),
                  SiteDistances.millis(row.meanNanos()),
                  Text.format("%.2f", roundTrips(row.meanNanos())),
                  Text.format(
                      "%.1f to %.1f", roundTrips(row.bestNanos()), roundTrips(row.worstNanos())),
                  row.isLeaseMissing() ? limit + " (0 with a lease)" : limit));
    }
    return text.toString();
  }

  private static String columns(
      int width, String name, String millis, String mean, String range, String limit) {
    String padded = name + " ".repeat(width - name.length());
    return Text.format("  %s %5s %12s %13s  %s", padded, millis, mean, range, limit);
  }

  private double roundTrips(double nanos) {
    return rounded(nanos / distances.unitNanos());
  }

  private static double rounded(double value) {
    return Math.round(100 * value) / 100.0;
  }

  Map<String, Object> toMap() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("site", distances.site());
    fields.put("unitNanos", distances.unitNanos());
    fields.put("unitSite", distances.unitSite().isEmpty() ? null : distances.unitSite());
    fields.put("siteNanos", distances.siteNanos());
    fields.put("operations", rows.stream().map(this::toMap).toList());
    return fields;
  }

  private Map<String, Object> toMap(Row row) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("group", row.group());
    fields.put("operation", row.operation().id);
    fields.put("name", row.name());
    fields.put("millis", rounded(row.meanNanos() / 1e6));
    fields.put("roundTrips", roundTrips(row.meanNanos()));
    fields.put("bestRoundTrips", roundTrips(row.bestNanos()));
    fields.put("worstRoundTrips", roundTrips(row.worstNanos()));
    fields.put("limit", rounded(row.limit()));
    return fields;
  }
}

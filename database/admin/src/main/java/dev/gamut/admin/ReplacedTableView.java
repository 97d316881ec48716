package dev.gamut.admin;

import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.LossReports;
import dev.gamut.model.Table;
import dev.gamut.model.internal.TableState;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A hidden table that a conversion has replaced, and that stays until its change feed and loss
/// reports expire.
public record ReplacedTableView(Table table) {
  /// Returns the predecessors of a table, newest first.
  public static List<ReplacedTableView> of(Catalog catalog, Table table) {
    List<ReplacedTableView> views = new ArrayList<>();
    for (Table old = catalog.replacedBy(table.id());
        old != null;
        old = catalog.replacedBy(old.id())) {
      views.add(new ReplacedTableView(old));
    }
    return views;
  }

  /// Adds the predecessors of a table to its JSON fields, if it has any.
  public static void put(Catalog catalog, Table table, Map<String, Object> fields) {
    List<ReplacedTableView> views = of(catalog, table);
    if (!views.isEmpty()) {
      fields.put("replaced", views.stream().map(ReplacedTableView::toMap).toList());
    }
  }

  /// Returns an indented line for `gamut status`.
  public String toText() {
    List<String> purposes = new ArrayList<>();
    if (table.spec().changesMillis() > 0) {
      purposes.add("change feed");
    }
    if (LossReports.areKeptBy(table.spec())) {
      purposes.add("loss reports");
    }
    return Text.format(
        "  replaced table %s (%s, %s) is retained until %s%s",
        table.name(),
        table.spec().strategy().label(),
        Text.count(table.partitions().size(), "partition"),
        until(),
        purposes.isEmpty() ? "" : " for its " + String.join(" and ", purposes));
  }

  private Map<String, Object> toMap() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("name", table.name());
    fields.put("strategy", table.spec().strategy().label());
    fields.put("partitions", table.partitions().size());
    fields.put("until", until());
    return fields;
  }

  private String until() {
    Instant until = Instant.ofEpochMilli(TableState.of(table).retainedUntilMillis());
    return until.truncatedTo(ChronoUnit.SECONDS).toString();
  }
}

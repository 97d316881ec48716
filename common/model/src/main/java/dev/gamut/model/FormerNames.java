package dev.gamut.model;

import dev.gamut.model.internal.TableHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Records when a table gave up its names, by a rename or a replacing restore. A write whose first
/// attempt is older may be in this table, and must not be applied to the next one with the name.
///
/// The internal option `formerNames` lists the latest names as `name:millis,…`, oldest first.
public final class FormerNames {
  static final String OPTION = "formerNames";

  private static final int COUNT_MAX = 4;

  private FormerNames() {}

  /// Returns the specification of a table that gives up its present name at the given time.
  public static TableSpec leaving(TableSpec table, long millis) {
    List<String> all = new ArrayList<>(entries(table));
    all.add(table.name() + ":" + millis);
    List<String> latest = all.subList(Math.max(0, all.size() - COUNT_MAX), all.size());
    return table.with(table.settings().with(OPTION, String.join(",", latest)));
  }

  /// Returns when a table last gave up a name, in milliseconds since 1970; 0 if it never had it.
  public static long leftMillis(TableSpec table, String name) {
    return entries(table).stream()
        .filter(entry -> entry.startsWith(name + ":"))
        .mapToLong(entry -> Long.parseLong(entry.substring(name.length() + 1)))
        .max()
        .orElse(0);
  }

  /// Returns the recorded names of a table as events.
  public static Stream<TableHistory.Event> events(Table table) {
    return entries(table.spec()).stream()
        .map(entry -> entry.split(":", 2))
        .map(
            entry ->
                new TableHistory.Event(
                    TableHistory.Kind.RENAMED, Long.parseLong(entry[1]), table.id(), entry[0], 0));
  }

  private static List<String> entries(TableSpec table) {
    String value = table.settings().more().get(OPTION);
    return value == null ? List.of() : List.of(value.split(",", -1));
  }
}

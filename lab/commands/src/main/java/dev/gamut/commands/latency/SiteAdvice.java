package dev.gamut.commands.latency;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.SystemTables;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.RequestOrigin;
import dev.gamut.wire.RequestOrigin.Counts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Suggests home sites and lease reads from the recent requests of applications, as the nodes count
/// them by site ([RequestOrigin]).
///
/// @param tables the tables with leaders that had requests
/// @param uncounted the nodes whose counts are missing
/// @param connection the options with which a suggested command reaches the cluster
record SiteAdvice(List<Traffic> tables, List<NodeId> uncounted, String connection) {
  /// The fewest requests from which anything is concluded.
  static final int REQUESTS_MIN = 10;

  /// The share of linearizable reads from which a lease is suggested.
  private static final double READS_SHARE_MIN = 0.25;

  /// The recent requests to one table.
  ///
  /// @param sites by site; the empty name stands for clients that state none
  record Traffic(TableSpec table, SortedMap<String, Counts> sites) {
    Counts all() {
      return sites.values().stream().reduce(new Counts(0, 0), Counts::plus);
    }

    /// Returns the site that sends most requests, or null if none does or it is already the home.
    @Nullable String betterHome() {
      long total = all().total();
      return sites.entrySet().stream()
          .filter(each -> total >= REQUESTS_MIN && 2 * each.getValue().total() > total)
          .map(Map.Entry::getKey)
          .filter(site -> !site.isEmpty() && !site.equals(TableOptions.HOME.of(table)))
          .findAny()
          .orElse(null);
    }

    boolean wantsLease() {
      Counts all = all();
      return !hasLease(table)
          && all.total() >= REQUESTS_MIN
          && all.reads() >= READS_SHARE_MIN * all.total();
    }

    private long percent(long count) {
      return Math.round(100.0 * count / all().total());
    }
  }

  /// A command that would lower the latency of a table.
  ///
  /// @param option the name of the table option that it changes
  record Suggestion(String table, String option, String value, String reason, String command) {}

  /// Collects the counts of the nodes.
  ///
  /// @param named the only table to consider besides that of the locks; null for all
  static SiteAdvice of(
      Catalog catalog, @Nullable Table named, List<Reply.MemberStatus> members, String connection) {
    List<NodeStatus> nodes = new ArrayList<>();
    List<NodeId> uncounted = new ArrayList<>();
    for (Reply.MemberStatus member : members) {
      NodeStatus status = member.status();
      if (status != null && RequestOrigin.isCountedBy(status)) {
        nodes.add(status);
      } else {
        uncounted.add(member.member().id());
      }
    }
    List<Table> tables = new ArrayList<>(named == null ? catalog.userTables() : List.of(named));
    Table locks = catalog.table(SystemTables.LOCKS);
    if (locks != null) {
      tables.add(locks);
    }
    List<Traffic> traffic =
        tables.stream()
            .filter(table -> hasLeaders(table.spec()))
            .map(table -> new Traffic(table.spec(), RequestOrigin.recorded(table.id(), nodes)))
            .filter(each -> !each.sites().isEmpty())
            .toList();
    return new SiteAdvice(traffic, uncounted, connection);
  }

  /// Returns whether a table has leaders that can move between sites.
  static boolean hasLeaders(TableSpec table) {
    return table.strategy().ordersWrites() && table.strategy().isReplicated();
  }

  static boolean hasLease(TableSpec table) {
    return "lease".equals(TableOptions.READS.of(table));
  }

  List<Suggestion> suggestions(Traffic traffic) {
    List<Suggestion> all = new ArrayList<>();
    String home = traffic.betterHome();
    if (home != null) {
      all.add(
          suggest(
              traffic,
              "home",
              home,
              "Most requests come from " + home + ". Move the leaders there"));
    }
    if (traffic.wantsLease()) {
      String reason =
          Text.format(
              "%d%% are linearizable reads. If clock drift is bounded, a lease saves a round trip",
              traffic.percent(traffic.all().reads()));
      all.add(suggest(traffic, "reads", "lease", reason));
    }
    return all;
  }

  private Suggestion suggest(Traffic traffic, String option, String value, String reason) {
    String table = traffic.table().name();
    String command =
        Text.format("gamut table alter %s --%s %s%s", table, option, value, connection);
    return new Suggestion(table, option, value, reason, command);
  }

  String text(BinaryOperator<String> styled) {
    List<String> lines = new ArrayList<>();
    lines.add(styled.apply("bold", "Application requests to leaders in the last 5 to 10 minutes"));
    for (Traffic traffic : tables) {
      String home = TableOptions.HOME.of(traffic.table());
      lines.add(
          Text.format(
              "  %s (%s): %,d, from %s",
              traffic.table().name(),
              home == null ? "no home site" : "home " + home,
              traffic.all().total(),
              shares(traffic)));
      for (Suggestion suggestion : suggestions(traffic)) {
        lines.add("    " + suggestion.reason() + ":");
        lines.add("      " + styled.apply("bold", suggestion.command()));
      }
      if (traffic.all().total() < REQUESTS_MIN) {
        lines.add("    A suggestion needs at least " + REQUESTS_MIN + " requests.");
      }
    }
    if (tables.isEmpty()) {
      lines.add("  None. For a suggested home site, run this command while applications run.");
    }
    if (!uncounted.isEmpty()) {
      lines.add(
          "  Requests to "
              + uncounted.stream().map(NodeId::toString).collect(Collectors.joining(", "))
              + " are missing: a node must respond, and be later than release 0.5.0.");
    }
    return String.join("\n", lines);
  }

  private static String shares(Traffic traffic) {
    return traffic.sites().entrySet().stream()
        .sorted(Comparator.comparingLong(each -> -each.getValue().total()))
        .map(
            each ->
                Text.format(
                    "%s %d%%",
                    each.getKey().isEmpty() ? "older clients in unknown sites" : each.getKey(),
                    traffic.percent(each.getValue().total())))
        .collect(Collectors.joining(", "));
  }

  /// Returns the fields that this adds to the command's JSON output.
  Map<String, Object> toMap() {
    List<Object> traffic = new ArrayList<>();
    List<Object> suggestions = new ArrayList<>();
    for (Traffic table : tables) {
      table.sites().forEach((site, counts) -> traffic.add(toMap(table, site, counts)));
      suggestions(table).forEach(suggestion -> suggestions.add(toMap(suggestion)));
    }
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("traffic", traffic);
    fields.put("uncountedNodes", uncounted.stream().map(NodeId::toString).toList());
    fields.put("suggestions", suggestions);
    return fields;
  }

  private static Map<String, Object> toMap(Traffic traffic, String site, Counts counts) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("table", traffic.table().name());
    fields.put("site", site.isEmpty() ? null : site);
    fields.put("reads", counts.reads());
    fields.put("writes", counts.writes());
    return fields;
  }

  private static Map<String, Object> toMap(Suggestion suggestion) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("table", suggestion.table());
    fields.put("option", suggestion.option());
    fields.put("value", suggestion.value());
    fields.put("command", suggestion.command());
    return fields;
  }
}

package dev.gamut.commands.latency;

import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Interruption;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.OutputWriter;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.certificate.NodeSockets;
import dev.gamut.cli.data.DataCommand;
import dev.gamut.cli.data.Replies;
import dev.gamut.cli.data.Tables;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Reply;
import dev.gamut.commands.latency.LatencyRow.KnownLatency;
import dev.gamut.commands.latency.LatencyRow.LogScale;
import dev.gamut.commands.latency.LatencyRow.TimeText;
import dev.gamut.commands.latency.TableLatencyProbe.TemporaryTables;
import dev.gamut.model.Catalog;
import dev.gamut.model.Level;
import dev.gamut.model.LevelOffer;
import dev.gamut.model.Member;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableOptions;
import dev.gamut.wire.RequestOrigin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `gamut latency`.
@Command(
    name = "latency",
    description = {
      "Measure the latency of this machine and the cluster, and suggest home sites.",
      "",
      "Measures CPU caches, memory, disk, network, and reads and writes of the cluster, one"
          + " operation at a time. For comparison, ◆ marks the values from the well-known list by"
          + " Jeff Dean and Peter Norvig, from about 2010. Bars are logarithmic: nine characters"
          + " represent a factor of 1,000.",
      "",
      "If no table is specified, a temporary table is created for each strategy. If one is"
          + " specified, up to 1,000 items are added to it and removed at the end. If no cluster is"
          + " running, only the machine is measured.",
      "",
      "If the cluster's sites are at least 5 ms apart, puts, gets, transactions and locks are also"
          + " reported in measured round trips between sites, alongside their physical limits. Run"
          + " the command in the application's site. On a local cluster, it runs in --site, or else"
          + " in the table's home site or the first site. This takes about 150 round trips, and"
          + " creates the system table of the locks if it does not exist.",
      "",
      "A home site is suggested for a table if more than half of its writes and linearizable reads"
          + " in the last 5 to 10 minutes came from one site. The command's own requests are not"
          + " counted."
    },
    footer = {
      "",
      "Examples:",
      "  gamut lab latency",
      "  gamut lab latency carts  # the consistency levels of one table",
      "  gamut lab latency --site eu  # round trips as seen from one site",
      "  gamut lab latency --svg latency.svg  # also write a chart",
      "  gamut lab latency --output json",
      "",
      "Exit codes: 0 success; 1 table not found; 2 usage; 4 the specified cluster or table"
          + " is unreachable."
    })
public final class LatencyCommand implements Callable<Integer> {
  private static final double SECONDS_MAX = 600;

  /// Rows of the machine, each about a slice, and the tables with the rest.
  private static final int SLICES = 30;

  private static final int SLICES_OF_TABLES = 18;

  /// The default strategy first.
  private static final List<StrategyKind> ORDER =
      List.of(
          StrategyKind.CONSENSUS,
          StrategyKind.SINGLE_LEADER,
          StrategyKind.LEADERLESS,
          StrategyKind.LOCAL);

  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "TABLE",
      description = "The table to measure. Default: a temporary table for each strategy.")
  private @Nullable String table;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "12",
      description =
          "Approximate total duration, unless sites are distant. Default: ${DEFAULT-VALUE}.")
  private double seconds;

  @Option(
      names = "--svg",
      paramLabel = "FILE",
      description = "Also write the results as an SVG chart.")
  private @Nullable Path svg;

  // The results that only a cluster with several sites has.
  private @Nullable RoundTripTable roundTrips;
  private @Nullable SiteAdvice advice;
  private final List<String> notes = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!(seconds > 0 && seconds <= SECONDS_MAX)) {
      throw CommandException.usage(
          "--seconds is " + seconds, "Specify more than 0 and at most 600.");
    }
    Path drawing = svg;
    if (drawing != null) {
      // Who cannot write there learns of it first.
      OutputWriter.write(drawing, "");
    }
    List<LatencyRow> rows = new ArrayList<>();
    String missing = "";
    try (Interruption _ = Interruption.ofThisThread()) {
      if (table != null || !connection.isLocal()) {
        measureAll(rows);
      } else {
        missing = measureWhatRuns(rows);
      }
    } finally {
      output.endProgress();
    }
    if (drawing != null) {
      OutputWriter.write(drawing, new LatencyChart().draw(rows));
    }
    say(rows, missing);
    return ExitCode.DONE.code();
  }

  private void say(List<LatencyRow> rows, String missing) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("rows", rows.stream().map(LatencyRow::toMap).toList());
    String text = new LatencyTable(rows, output::styled).text();
    if (!missing.isEmpty()) {
      fields.put("missing", missing);
      text += "\n\nOnly this machine was measured: " + missing;
    }
    if (roundTrips != null) {
      fields.put("roundTrips", roundTrips.toMap());
      text += "\n\n" + roundTrips.text(output::styled);
    }
    if (!notes.isEmpty()) {
      fields.put("notes", notes);
      text += "\n\n" + String.join("\n", notes);
    }
    if (advice != null) {
      fields.putAll(advice.toMap());
      text += "\n\n" + advice.text(output::styled);
    }
    output.say(text, fields);
  }

  private void measureAll(List<LatencyRow> rows) throws IOException, InterruptedException {
    try (TcpClient client = connection.open()) {
      // A table that is not there is told before anything is measured.
      Table named = table == null ? null : Tables.find(client, table, connection.timeoutNanos());
      machine(rows);
      cluster(client, named, rows);
    }
  }

  /// Returns why there is nothing of a cluster; empty if there is.
  private String measureWhatRuns(List<LatencyRow> rows) throws IOException, InterruptedException {
    TcpClient opened;
    try {
      opened = connection.open();
    } catch (CommandException none) {
      machine(rows);
      return none.text()
          + ". Start a cluster with `gamut local up`, and run `gamut lab latency` again for the"
          + " remaining results.";
    }
    try (TcpClient client = opened) {
      machine(rows);
      cluster(client, null, rows);
    }
    return "";
  }

  private void machine(List<LatencyRow> rows) throws IOException {
    rows.addAll(
        new MachineLatencyProbe(slice(), output::progressInPlace)
            .measure(connection.data().directory()));
  }

  private long slice() {
    return (long) (seconds * 1e9 / SLICES);
  }

  private void cluster(TcpClient client, @Nullable Table named, List<LatencyRow> rows)
      throws IOException, InterruptedException {
    Catalog catalog = client.catalog(connection.timeoutNanos());
    List<String> sites = RequestOrigin.sites(catalog);
    if (sites.isEmpty() || !client.site().isEmpty() || !connection.isLocal()) {
      probe(client, catalog, named, rows);
      return;
    }
    // A local cluster's emulated latency applies only to a client that is in one of its sites.
    String home = named == null ? null : TableOptions.HOME.of(named.spec());
    try (TcpClient inSite =
        connection.openIn(home != null && sites.contains(home) ? home : sites.getFirst())) {
      probe(inSite, catalog, named, rows);
    }
  }

  private void probe(TcpClient usual, Catalog catalog, @Nullable Table named, List<LatencyRow> rows)
      throws IOException, InterruptedException {
    long timeoutNanos = connection.timeoutNanos();
    try (TcpClient client = usual.openForProbes()) {
      SiteDistances distances = null;
      if (!RequestOrigin.sites(catalog).isEmpty()) {
        output.progressInPlace("measuring the round trips between sites");
        distances = SiteDistances.measure(client, catalog, timeoutNanos, notes::add);
        advice = advise(client, catalog, named);
      }
      if (distances == null) {
        NodeSockets sockets = NodeSockets.of(connection.credentials());
        for (Member member : catalog.members()) {
          roundTrip(member, sockets, rows);
        }
      } else {
        rows.addAll(distances.rows());
      }
      TemporaryTables temporary = new TemporaryTables(client, catalog.members(), timeoutNanos);
      try {
        List<Table> tables = named == null ? temporaryTables(temporary, catalog) : List.of(named);
        rows.addAll(levels(client, tables, distances));
        if (distances != null) {
          DistantMeasurement distant =
              new DistantMeasurement(
                  client, distances, timeoutNanos, output::progressInPlace, notes::add);
          roundTrips =
              named == null ? distant.ofTemporary(tables, temporary) : distant.of(named.name());
        }
      } finally {
        temporary.drop();
      }
    }
  }

  private @Nullable SiteAdvice advise(TcpClient client, Catalog catalog, @Nullable Table named)
      throws InterruptedException {
    Reply reply = client.ask(new BackupCall.ProbeMembers(connection.timeoutNanos()));
    if (reply instanceof Reply.Statuses statuses) {
      return SiteAdvice.of(catalog, named, statuses.members(), connection.asArguments());
    }
    notes.add("No home site is suggested: " + Replies.unexpected(reply).text());
    return null;
  }

  private List<Table> temporaryTables(TemporaryTables temporary, Catalog catalog)
      throws InterruptedException {
    List<StrategyKind> kinds = new ArrayList<>(ORDER);
    if (Member.sites(catalog.members()).size() > 1) {
      kinds.add(StrategyKind.MULTI_LEADER);
    }
    output.progressInPlace("creating temporary tables");
    return Parallel.map(kinds, kind -> temporary.create(kind, spec -> spec));
  }

  /// Measures puts, and gets at each consistency level.
  private List<LatencyRow> levels(
      TcpClient client, List<Table> tables, @Nullable SiteDistances distances)
      throws InterruptedException {
    long timeoutNanos = connection.timeoutNanos();
    try (TableLatencyProbe probe =
        distances != null
            ? TableLatencyProbe.distant(client, timeoutNanos)
            : new TableLatencyProbe(client, timeoutNanos)) {
      for (Table each : tables) {
        String strategy = each.spec().strategy().label();
        probe.add(
            table == null ? "a " + strategy + " table" : "table " + each.name() + ", " + strategy,
            each);
      }
      output.progressInPlace("measuring gets and puts");
      long nanos = SLICES_OF_TABLES * slice();
      return distances != null
          ? probe.measureDistant(distances.unitNanos(), nanos)
          : probe.measure(nanos);
    }
  }

  private void roundTrip(Member member, NodeSockets sockets, List<LatencyRow> rows) {
    String name = "round trip to " + member.id();
    try {
      rows.add(
          LatencyRow.of(
              "this cluster",
              name,
              TcpRoundTripProbe.toNode(member.address(), slice(), sockets),
              KnownLatency.DATACENTER_ROUND_TRIP));
    } catch (IOException silent) {
      output.progress(member.id() + " is not responding: " + silent.getMessage());
    }
  }

  /// The rows for people: a line each, with a bar on a logarithmic scale.
  static final class LatencyTable {
    private static final int CELLS_A_DECADE = 3;
    private static final int CELLS = LogScale.DECADES * CELLS_A_DECADE;
    private static final String MEDIAN = "━";
    private static final String TO_P99 = "─";
    private static final String KNOWN = "◆";

    private final List<LatencyRow> rows;
    private final BinaryOperator<String> styled;
    private final int width;

    /// @param styled gives a text a style, first the one and then the other
    LatencyTable(List<LatencyRow> rows, BinaryOperator<String> styled) {
      this.rows = rows;
      this.styled = styled;
      width = rows.stream().mapToInt(row -> row.name().length()).max().orElse(0);
    }

    String text() {
      StringBuilder text = new StringBuilder(heading());
      String group = "";
      for (LatencyRow row : rows) {
        if (!row.group().equals(group)) {
          group = row.group();
          text.append('\n').append(styled.apply("bold", group));
        }
        text.append('\n').append(line(row));
      }
      return text.toString();
    }

    private String heading() {
      StringBuilder scale = new StringBuilder();
      for (int decade = 0; decade < LogScale.DECADES; decade += 3) {
        String mark = "│" + TimeText.of(Math.pow(10, decade));
        scale.append(Text.format("%-" + 3 * CELLS_A_DECADE + "s", mark));
      }
      return columns("", "median", "p99", KNOWN + " list") + scale.toString().stripTrailing();
    }

    private String line(LatencyRow row) {
      String p99 = row.p99Nanos() == 0 ? "" : TimeText.of(row.p99Nanos());
      KnownLatency known = row.known();
      return columns(
              row.name(),
              TimeText.of(row.nanos()),
              p99,
              known == null ? "" : TimeText.of(known.nanos()))
          + bar(row);
    }

    private String columns(String name, String median, String p99, String known) {
      return String.format(
          Locale.ROOT, "  %-" + width + "s %7s %7s %7s  ", name, median, p99, known);
    }

    private String bar(LatencyRow row) {
      int median = cell(row.nanos());
      int last = Math.max(median, cell(row.p99Nanos()));
      KnownLatency known = row.known();
      int mark = known == null ? -1 : cell(known.nanos());
      StringBuilder bar = new StringBuilder();
      for (int i = 0; i <= Math.max(last, mark); i++) {
        if (i == mark) {
          bar.append(styled.apply("yellow", KNOWN));
        } else if (i <= last) {
          bar.append(styled.apply("cyan", i <= median ? MEDIAN : TO_P99));
        } else {
          bar.append(' ');
        }
      }
      return bar.toString();
    }

    private static int cell(double nanos) {
      return Math.min(CELLS - 1, (int) (LogScale.part(nanos) * CELLS));
    }
  }

  /// The rows as a picture.
  static final class LatencyChart {
    private static final int LEFT = 320;
    private static final int WIDTH = 540;
    private static final int TOP = 96;
    private static final int LINE = 24;

    private static final String STYLE =
        """
        <style>
        text{font:13px system-ui,"DejaVu Sans",sans-serif;fill:#333}
        .head{font-size:17px;font-weight:600}.group{font-weight:600}
        .name{text-anchor:end}.tick{text-anchor:middle;fill:#777}
        .grid{stroke:#000;stroke-opacity:.1}
        .median{fill:#0072b2}.p99{fill:#0072b2;fill-opacity:.3}.known{fill:#d55e00}
        </style>
        """;

    private final StringBuilder out = new StringBuilder();

    String draw(List<LatencyRow> rows) {
      long groups = rows.stream().map(LatencyRow::group).distinct().count();
      int bottom = TOP + (int) (rows.size() + groups) * LINE;
      add(
          "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 960 %d\" width=\"960\""
              + " height=\"%d\">",
          bottom + 24, bottom + 24);
      out.append(STYLE);
      add("<rect width=\"960\" height=\"%d\" fill=\"#fff\"/>", bottom + 24);
      add("<text class=\"head\" x=\"24\" y=\"30\">Latency numbers, measured here</text>");
      add("<rect class=\"median\" x=\"24\" y=\"46\" width=\"28\" height=\"10\"/>");
      add("<text x=\"60\" y=\"56\">median</text>");
      add("<rect class=\"p99\" x=\"130\" y=\"46\" width=\"28\" height=\"10\"/>");
      add("<text x=\"166\" y=\"56\">p99</text>");
      add("<path class=\"known\" d=\"M224 45l6 6l-6 6l-6 -6z\"/>");
      add("<text x=\"238\" y=\"56\">the well-known list, about 2010</text>");
      add("<text class=\"name\" x=\"944\" y=\"%d\">median</text>", TOP - 8);
      scale(bottom);
      int y = TOP;
      String group = "";
      for (LatencyRow row : rows) {
        if (!row.group().equals(group)) {
          group = row.group();
          add("<text class=\"group\" x=\"24\" y=\"%d\">%s</text>", y + 16, escaped(group));
          y += LINE;
        }
        line(row, y);
        y += LINE;
      }
      return out.append("</svg>\n").toString();
    }

    private void scale(int bottom) {
      for (int decade = 0; decade < LogScale.DECADES; decade++) {
        double nanos = Math.pow(10, decade);
        add(
            "<path class=\"grid\" d=\"M%.1f %dV%d\"/><text class=\"tick\" x=\"%.1f\""
                + " y=\"%d\">%s</text>",
            x(nanos), TOP, bottom, x(nanos), TOP - 8, TimeText.of(nanos));
      }
    }

    private void line(LatencyRow row, int y) {
      add(
          "<text class=\"name\" x=\"%d\" y=\"%d\">%s</text>",
          LEFT - 12, y + 16, escaped(row.name()));
      double end = Math.max(x(row.nanos()), LEFT + 2);
      double last = Math.max(end, x(row.p99Nanos()));
      add(
          "<rect class=\"p99\" x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"12\"/>",
          LEFT, y + 6, last - LEFT);
      add(
          "<rect class=\"median\" x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"12\"/>",
          LEFT, y + 6, end - LEFT);
      KnownLatency known = row.known();
      if (known != null) {
        add("<path class=\"known\" d=\"M%.1f %dl6 6l-6 6l-6 -6z\"/>", x(known.nanos()), y + 6);
      }
      add("<text class=\"name\" x=\"944\" y=\"%d\">%s</text>", y + 16, TimeText.of(row.nanos()));
    }

    private static double x(double nanos) {
      return LEFT + WIDTH * LogScale.part(nanos);
    }

    private static String escaped(String text) {
      return text.replace("&", "&amp;").replace("<", "&lt;");
    }

    @com.google.errorprone.annotations.FormatMethod
    private void add(String pattern, Object... arguments) {
      out.append(Text.format(pattern, arguments)).append('\n');
    }
  }

  /// `gamut levels`.
  @Command(
      name = "levels",
      description = {
        "Show the consistency levels that a table supports, and measure their latency.",
        "",
        "Adds 1,000 temporary items to the table and reads them one at a time. For the"
            + " guarantees of each level, see docs/concepts/consistency.md. For its behavior"
            + " during a network partition, run `gamut lab simulate levels`."
      },
      footer = {
        "",
        "Example:",
        "  gamut lab levels feed",
        "",
        "Exit codes: 0 success; 1 table not found; 4 no node responded in time."
      })
  public static final class LevelsCommand extends DataCommand.OfTable {
    private static final long NANOS = 6_000_000_000L;

    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      Table table = Tables.find(client, tableName, connection.timeoutNanos());
      List<String> lines = new ArrayList<>();
      List<Map<String, Object>> levels = new ArrayList<>();
      Map<String, LatencyRow> measured = measure(client, table);
      for (Level.Kind kind : Level.Kind.values()) {
        if (kind != Level.Kind.OF_TABLE) {
          LevelOffer offer = LevelOffer.of(table.spec().strategy(), table.spec().quorums(), kind);
          String level = kind.name().toLowerCase(Locale.ROOT);
          LatencyRow row = measured.get(level);
          lines.add(
              Text.format(
                  "%-13s %8s   %s%s",
                  level,
                  row == null ? "no" : TimeText.of(row.nanos()),
                  row == null ? "" : "answered ",
                  offer.how()));
          Map<String, Object> fields = new LinkedHashMap<>();
          fields.put("level", level);
          fields.put("offered", offer.isOffered());
          fields.put("how", offer.how());
          if (row != null) {
            fields.put("medianNanos", Math.round(row.nanos()));
            fields.put("p99Nanos", Math.round(row.p99Nanos()));
          }
          levels.add(fields);
        }
      }
      output.say(String.join("\n", lines), Map.of("table", tableName, "levels", levels));
      return ExitCode.DONE;
    }

    private Map<String, LatencyRow> measure(TcpClient client, Table table)
        throws InterruptedException {
      output.progress("measuring for about " + NANOS / 1_000_000_000 + " s");
      Map<String, LatencyRow> measured = new LinkedHashMap<>();
      try (Interruption _ = Interruption.ofThisThread();
          TcpClient probes = client.openForProbes();
          TableLatencyProbe probe = new TableLatencyProbe(probes, connection.timeoutNanos())) {
        probe.addLevels(table);
        probe.measure(NANOS).forEach(row -> measured.put(row.name(), row));
      }
      return measured;
    }
  }
}

package dev.gamut.commands.simulate;

import static dev.gamut.base.Text.format;

import dev.gamut.base.JsonFields;
import dev.gamut.base.NameSuggestions;
import dev.gamut.cli.CommandException;
import dev.gamut.commands.simulate.SimulateCommand.Experiment;
import dev.gamut.tutorial.fallacies.ExperimentMetric;
import dev.gamut.tutorial.fallacies.Fallacy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `gamut simulate fallacies`.
@Command(
    name = "fallacies",
    description = {
      "Demonstrate the eight fallacies of distributed computing and Gamut's defenses.",
      "",
      "Distributed systems fail when they assume that the network is reliable, latency is"
          + " zero, bandwidth is infinite, the network is secure, topology does not change, there"
          + " is one administrator, transport cost is zero, or the network is homogeneous. For"
          + " each fallacy, this command runs the production code in a simulated cluster that"
          + " violates the assumption. It measures the effect, compares it where possible with a"
          + " run without the defense, and reports the remaining limitations."
    },
    footer = {
      "",
      "Examples:",
      "  gamut lab simulate fallacies  # all eight, in about 15 seconds",
      "  gamut lab simulate fallacies --only bandwidth",
      "  gamut lab simulate fallacies --only 5 --seed 7",
      "",
      "Exit codes: 0 all guarantees held; 1 a guarantee was violated; 2 usage."
    })
final class FallaciesCommand extends Experiment {
  @Option(
      names = "--only",
      paramLabel = "NAME|1-8",
      description =
          "Run one fallacy, by number or name: reliable, latency, bandwidth, secure,"
              + " topology, administrator, cost or homogeneous.")
  private @Nullable String only;

  @Override
  int execute() {
    List<Fallacy> chosen = chosen();
    List<FallacyReport> reports = new ArrayList<>();
    for (Fallacy fallacy : chosen) {
      output.progressInPlace(format("%d of 8: %s", fallacy.number(), fallacy.claim()));
      reports.add(new FallacyReport(fallacy, fallacy.measure(seed)));
    }
    output.endProgress();
    FallacyTexts texts = new FallacyTexts(reports, seed);
    output.say(texts.text(), texts.fields());
    return code(texts.holds());
  }

  private List<Fallacy> chosen() {
    String wanted = only;
    if (wanted == null) {
      return List.of(Fallacy.values());
    }
    String word = wanted.toLowerCase(Locale.ROOT);
    List<String> names = new ArrayList<>();
    for (Fallacy fallacy : Fallacy.values()) {
      if (word.equals(fallacy.label()) || word.equals(String.valueOf(fallacy.number()))) {
        return List.of(fallacy);
      }
      names.add(fallacy.label());
    }
    throw CommandException.usage(
        "--only is " + wanted + NameSuggestions.hint(word, names),
        "Specify a number from 1 to 8, or one of: " + String.join(", ", names));
  }

  /// The runs of `gamut simulate fallacies`: first a table, then each with all its figures.
  static final class FallacyTexts {
    private static final int COLUMNS = 100;
    private static final String ROW = "%-2s %-27s %-46s %10s %10s%n";

    private final List<FallacyReport> reports;
    private final long seed;

    FallacyTexts(List<FallacyReport> reports, long seed) {
      this.reports = reports;
      this.seed = seed;
    }

    boolean holds() {
      return reports.stream().allMatch(FallacyReport::holds);
    }

    String text() {
      StringBuilder text = new StringBuilder();
      text.append(format(ROW, "", "fallacy", "measured", "Gamut", "without"));
      for (FallacyReport report : reports) {
        ExperimentMetric first = report.figures().getFirst();
        text.append(
            format(
                ROW,
                report.fallacy().number(),
                report.fallacy().claim(),
                first.what(),
                value(first, first.value()),
                value(first, first.without())));
      }
      reports.forEach(report -> text.append(details(report)));
      return text.append('\n').append(verdict()).toString();
    }

    private String verdict() {
      List<String> broken =
          reports.stream()
              .filter(report -> !report.holds())
              .map(report -> report.fallacy().label())
              .toList();
      return broken.isEmpty() ? "all guarantees held" : "VIOLATED: " + String.join(", ", broken);
    }

    private static String details(FallacyReport report) {
      FallacyReport.Account account = report.account();
      StringBuilder text = new StringBuilder();
      text.append(format("%n%d. %s%n", report.fallacy().number(), report.fallacy().claim()));
      text.append(paragraph("fault", account.injected()));
      text.append(paragraph("defense", account.defence()));
      if (!account.without().isEmpty()) {
        text.append(paragraph("without", account.without()));
      }
      text.append(paragraph("missing", account.missing()));
      for (ExperimentMetric figure : report.figures()) {
        text.append(
            format(
                "   %-58s %10s%s%s%n",
                figure.what(),
                value(figure, figure.value()),
                figure.without() == null ? "" : "   without " + value(figure, figure.without()),
                figure.holds() ? "" : "   VIOLATED: expected " + promise(figure)));
      }
      return text.toString();
    }

    private static String promise(ExperimentMetric figure) {
      return figure.value() > figure.most()
          ? "at most " + value(figure, figure.most())
          : "at least " + value(figure, figure.least());
    }

    /// A word, and beside it lines that fit on a screen.
    private static String paragraph(String title, String sentences) {
      StringBuilder text = new StringBuilder(format("   %-8s", title));
      int column = text.length();
      for (String word : sentences.split(" ", -1)) {
        if (column + 1 + word.length() > COLUMNS) {
          text.append("\n           ");
          column = 11;
        }
        text.append(' ').append(word);
        column += 1 + word.length();
      }
      return text.append('\n').toString();
    }

    private static String value(ExperimentMetric figure, @Nullable Double value) {
      if (value == null) {
        return "-";
      }
      return switch (figure.unit()) {
        case COUNT -> format("%,.0f", value);
        case BYTES -> value < 10_000 ? format("%,.0f B", value) : format("%,.0f kB", value / 1e3);
        case MILLIS -> value < 10 ? format("%.1f ms", value) : format("%,.0f ms", value);
      };
    }

    Map<String, Object> fields() {
      return JsonFields.of(
          "holds", holds(),
          "seed", seed,
          "fallacies", reports.stream().map(FallacyTexts::fields).toList());
    }

    private static Map<String, Object> fields(FallacyReport report) {
      FallacyReport.Account account = report.account();
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("number", report.fallacy().number());
      fields.put("name", report.fallacy().label());
      fields.put("fallacy", report.fallacy().claim());
      fields.put("holds", report.holds());
      fields.put("fault", account.injected());
      fields.put("defence", account.defence());
      fields.put("without", account.without());
      fields.put("missing", account.missing());
      List<Map<String, Object>> figures = new ArrayList<>();
      report.figures().forEach(figure -> figures.add(fields(figure)));
      fields.put("figures", figures);
      return fields;
    }

    private static Map<String, Object> fields(ExperimentMetric figure) {
      return JsonFields.of(
          "what", figure.what(),
          "unit", figure.unit().name().toLowerCase(Locale.ROOT),
          "value", figure.value(),
          "without", figure.without(),
          "atLeast", Double.isInfinite(figure.least()) ? null : figure.least(),
          "atMost", Double.isInfinite(figure.most()) ? null : figure.most(),
          "holds", figure.holds());
    }
  }

  /// What was measured for a fallacy, and what there is to say about it.
  ///
  /// @param figures the first one says most
  record FallacyReport(Fallacy fallacy, List<ExperimentMetric> figures) {
    /// @param injected what the run does to the cluster
    /// @param defence what Gamut does about it
    /// @param without what the other run lacks; empty when there is none
    /// @param missing what Gamut does not do
    record Account(String injected, String defence, String without, String missing) {}

    private static final Account RELIABLE =
        new Account(
            "Of the messages between nodes, 5% are lost, 10% duplicated and 10% delayed. An"
                + " application increments a counter, and ten times per second a node's responses"
                + " stop reaching it for 0.7 s.",
            "The client retries until the deadline. Each write has a unique ID and the"
                + " replicas record its outcome, so it is applied exactly once.",
            "the application times out after 50 ms and retries with a new request.",
            "If no response arrives before the deadline, the outcome is unknown, and the"
                + " application must check it.");

    private static final Account LATENCY =
        new Account(
            "An application is 20 ms away from all nodes and reads 100 items.",
            "Requests can be batched, and any number can be in flight on one connection.",
            "requests are sent one at a time.",
            "Reads go to the leader, not to the nearest replica, and tables cannot be"
                + " placed by region.");

    private static final Account BANDWIDTH =
        new Account(
            "Nodes are connected at 10 Mbit/s. One of three is partitioned from the others"
                + " and misses 40 writes to a leaderless table of 4,000 items of 500 bytes.",
            "Replicas exchange summaries of the writes that they have, and transfer only"
                + " the missing ones (anti-entropy).",
            "all data is copied to the node.",
            "Traffic between nodes is not compressed.");

    private static final Account SECURE =
        new Account(
            "An attacker on the network records an application's requests, flips single"
                + " bits, and replays them after the application has written a newer value.",
            "Messages have checksums, and a write is applied exactly once even if it is"
                + " replayed.",
            "messages have no checksum.",
            "This run is not encrypted. With TLS, traffic cannot be read or modified in"
                + " transit, and clients are authenticated; see docs/how-to/operate/security.md."
                + " Without TLS, anyone who can reach a node can read and write all data, so run"
                + " it in a trusted network.");

    private static final Account TOPOLOGY =
        new Account(
            "A machine is decommissioned. Its replica of a leaderless table moves to"
                + " another machine while an application reads and writes. Then the machine is"
                + " removed, and a second one fails.",
            "Replicas move online: the new replica counts toward quorums before the old one"
                + " leaves.",
            "the replica is not moved before its machine is removed.",
            "The data of a local table stays on its node.");

    private static final Account ADMINISTRATOR =
        new Account(
            "Two administrators concurrently create a table with the same name but"
                + " different definitions, and then both drop it, 50 times.",
            "Nodes agree on each catalog change through Raft: one change succeeds, and the"
                + " other is rejected with the reason.",
            "both write a setting as a last-writer-wins item.",
            "If two administrators alter the same table option, both changes succeed and"
                + " the later one wins.");

    private static final Account COST =
        new Account(
            "An application writes 1,000 values of 100 bytes to a consensus table with"
                + " three replicas.",
            "Writes from a batch or from concurrent threads are sent and committed" + " together.",
            "writes are sent one at a time.",
            "Traffic between nodes is not compressed, and cloud charges for traffic between"
                + " zones are not tracked.");

    private static final Account HOMOGENEOUS =
        new Account(
            "One of three nodes is 80 ms away from all nodes and clients; the others are"
                + " less than 1 ms away.",
            "Majority quorums do not wait for the slowest replica, and clients switch to"
                + " another coordinator.",
            "quorums include all replicas.",
            "A slow node remains the leader of its partitions of a consensus table: only an"
                + " unresponsive leader is replaced.");

    boolean holds() {
      return figures.stream().allMatch(ExperimentMetric::holds);
    }

    Account account() {
      return switch (fallacy) {
        case RELIABLE -> RELIABLE;
        case LATENCY -> LATENCY;
        case BANDWIDTH -> BANDWIDTH;
        case SECURE -> SECURE;
        case TOPOLOGY -> TOPOLOGY;
        case ADMINISTRATOR -> ADMINISTRATOR;
        case COST -> COST;
        case HOMOGENEOUS -> HOMOGENEOUS;
      };
    }
  }
}

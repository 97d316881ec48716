package dev.gamut.commands.simulate;

import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.simulation.buggify.DeclaredBuggifyPoints;
import dev.gamut.simulation.cluster.RunKind;
import dev.gamut.simulation.cluster.RunOptions;
import dev.gamut.simulation.cluster.Strategies;
import dev.gamut.simulation.event.FaultKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `gamut simulate` that override what a seed selects.
final class RunSelection {
  private static final String NO_POINTS = "none";

  @Option(
      names = "--strategy",
      paramLabel = "any|all|ordered|leaderless|multi-leader|single-leader",
      defaultValue = "any",
      description =
          "The replication strategies of cluster runs: any (selected by the seed),"
              + " ordered (consensus or local), leaderless, multi-leader,"
              + " single-leader, or all (each of these in turn). Default: ${DEFAULT-VALUE}.")
  private String strategy = "any";

  @Option(
      names = "--fault",
      paramLabel = "KIND",
      description =
          "Inject this fault type into every run at its maximum rate, in addition to the"
              + " faults that the seed selects. A campaign's summary lists the types;"
              + " compaction_slow and disk_rolled_back are injected only on request. Can be"
              + " repeated.")
  private List<String> faults = new ArrayList<>();

  @Option(
      names = "--kind",
      paramLabel = "cluster|contract|constraints|redis|backup",
      description =
          "The kind of all runs. Default: selected by the seed, or cluster with"
              + " --strategy or --fault.")
  private @Nullable String kind;

  @Option(
      names = "--points",
      paramLabel = "PREFIX",
      description =
          "Activate exactly the buggify points whose names start with these prefixes, or"
              + " `none`. Default: selected by the seed.")
  private List<String> points = new ArrayList<>();

  RunOptions toOptions() {
    return new RunOptions(strategies(), also(), kind == null ? null : parseKind(kind), prefixes());
  }

  /// Unlike picocli, this retains empty values, so that a list of them does not select the default.
  private static List<String> split(List<String> lists) {
    return lists.stream().flatMap(list -> Arrays.stream(list.split(",", -1))).toList();
  }

  private List<String> prefixes() {
    List<String> prefixes = split(points);
    for (String prefix : prefixes) {
      if (prefix.equals(NO_POINTS)) {
        if (prefixes.size() > 1) {
          throw CommandException.usage(
              "--points none cannot be combined with a prefix", "Specify either none or prefixes.");
        }
      } else if (prefix.isEmpty()
          || DeclaredBuggifyPoints.names().stream().noneMatch(name -> name.startsWith(prefix))) {
        throw CommandException.usage(
            "--points '" + prefix + "' matches no buggify point",
            "List the points with: gamut lab simulate --seeds 1 --output json");
      }
    }
    return prefixes;
  }

  private RunKind parseKind(String label) {
    List<String> labels = Arrays.stream(RunKind.values()).map(Text::label).toList();
    CommandException.requireKnown("--kind", label, labels);
    RunKind parsed = RunKind.values()[labels.indexOf(label)];
    if (parsed != RunKind.CLUSTER && !(strategy.equals("any") && faults.isEmpty())) {
      throw CommandException.usage(
          "--strategy and --fault apply only to cluster runs", "Omit them, or omit --kind.");
    }
    return parsed;
  }

  private Set<FaultKind> also() {
    Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
    for (String name : split(faults)) {
      List<String> known =
          Arrays.stream(FaultKind.values())
              .filter(kind -> kind.measure() != FaultKind.Measure.CONSEQUENCE)
              .map(kind -> kind.name().toLowerCase(Locale.ROOT))
              .toList();
      String given = name.toLowerCase(Locale.ROOT);
      CommandException.requireKnown("--fault", given, known);
      kinds.add(FaultKind.valueOf(name.toUpperCase(Locale.ROOT)));
    }
    return kinds;
  }

  private List<Strategies> strategies() {
    if (strategy.equals("all")) {
      return RunOptions.ALL_STRATEGIES;
    }
    for (Strategies each : Strategies.values()) {
      if (each.label().equals(strategy)) {
        return List.of(each);
      }
    }
    throw CommandException.usage(
        "--strategy is " + strategy,
        "Specify any, all, ordered, leaderless, multi-leader or single-leader, as in --strategy"
            + " leaderless");
  }
}

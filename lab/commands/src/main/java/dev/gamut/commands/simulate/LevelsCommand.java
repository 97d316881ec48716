package dev.gamut.commands.simulate;

import dev.gamut.base.Text;
import dev.gamut.commands.simulate.SimulateCommand.Experiment;
import dev.gamut.tutorial.levels.LevelExperimentResult;
import dev.gamut.tutorial.levels.LevelExperimentRun;
import dev.gamut.tutorial.levels.LevelExperimentScenario;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;

/// `gamut simulate levels`.
@Command(
    name = "levels",
    description = {
      "Measure the availability, latency and staleness of each consistency level.",
      "",
      "Runs the production code on three simulated nodes that are far apart. An application"
          + " next to one node reads what another client writes, in four scenarios: a healthy"
          + " network, a network partition that isolates that node, one that isolates it with a"
          + " second node, and a node clock that is an hour ahead. For each level, the command"
          + " reports the share of reads that complete within a second, their latency in round"
          + " trips between nodes, and the maximum staleness. For a multi-leader table, each node"
          + " is a site."
    },
    footer = {
      "",
      "Examples:",
      "  gamut lab simulate levels",
      "  gamut lab simulate levels --output json",
      "",
      "Exit codes: 0 every level met its guarantee; 1 a guarantee was violated; 2 usage."
    })
final class LevelsCommand extends Experiment {
  private int ended;

  @Override
  int execute() {
    List<LevelExperimentResult> all =
        LevelExperimentRun.all(
            seed,
            () ->
                output.progressInPlace(
                    Text.format("%d of %d scenarios", ++ended, LevelExperimentRun.COUNT)));
    output.endProgress();
    output.say(text(all), fields(all));
    boolean isKept = all.stream().allMatch(LevelExperimentResult::isKept);
    return code(isKept);
  }

  private static String text(List<LevelExperimentResult> all) {
    StringBuilder text = new StringBuilder(Text.format("%-16s", ""));
    for (LevelExperimentScenario situation : LevelExperimentScenario.values()) {
      text.append(Text.format("%-21s", situation.label()));
    }
    Map<String, StringBuilder> rows = new LinkedHashMap<>();
    for (LevelExperimentResult one : all) {
      rows.computeIfAbsent(one.strategy() + " " + one.call(), _ -> new StringBuilder(head(one)))
          .append(Text.format("%-21s", cell(one)));
    }
    rows.values().forEach(row -> text.append('\n').append(row.toString().stripTrailing()));
    return text.append(
            "\n\nreads completed within 1 s · round trips between nodes · maximum staleness")
        .toString();
  }

  private static String head(LevelExperimentResult one) {
    String first = one.call().equals("write") ? one.strategy() + "\n" : "";
    return first + Text.format("  %-14s", one.call());
  }

  private static String cell(LevelExperimentResult one) {
    if (one.answered() == 0) {
      return "none";
    }
    String stale =
        one.call().equals("write")
            ? ""
            : one.staleMillis() < 1_000
                ? " · " + one.staleMillis() + " ms"
                : Text.format(" · %.0f s", one.staleMillis() / 1e3);
    return Text.format(
        "%.0f %% · %.1f%s%s",
        100 * one.answered(), one.roundTrips(), stale, one.isKept() ? "" : " BROKEN");
  }

  private static Map<String, Object> fields(List<LevelExperimentResult> all) {
    List<Map<String, Object>> rows = new ArrayList<>();
    for (LevelExperimentResult one : all) {
      Map<String, Object> row = new LinkedHashMap<>();
      row.put("strategy", one.strategy());
      row.put("call", one.call());
      row.put("situation", one.situation().name().toLowerCase(Locale.ROOT));
      row.put("answered", one.answered());
      if (one.answered() > 0) {
        row.put("roundTrips", Math.round(10 * one.roundTrips()) / 10.0);
      }
      row.put("staleMillis", one.staleMillis());
      row.put("backwards", one.backwards());
      row.put("kept", one.isKept());
      rows.add(row);
    }
    return Map.of("measured", rows);
  }
}

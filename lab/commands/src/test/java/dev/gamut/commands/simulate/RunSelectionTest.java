package dev.gamut.commands.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Text;
import dev.gamut.cli.Run;
import dev.gamut.simulation.buggify.DeclaredBuggifyPoints;
import dev.gamut.simulation.cluster.ClusterRun;
import dev.gamut.simulation.cluster.RunKind;
import dev.gamut.simulation.cluster.RunOptions;
import dev.gamut.simulation.contract.ContractSimulation;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class RunSelectionTest {
  static RunOptions parse(String... arguments) {
    return CommandLine.populateCommand(new RunSelection(), arguments).toOptions();
  }

  private static Set<Class<?>> runTypes(int seeds, String... arguments) {
    RunOptions options = parse(arguments);
    Set<Class<?>> types = new HashSet<>();
    for (long seed = 1; seed <= seeds; seed++) {
      types.add(options.newRun(seed).getClass());
    }
    return types;
  }

  private static void assertRejected(String expected, String arguments) {
    Run run = Run.gamut(("simulate " + arguments).split(" ", -1));
    assertEquals(2, run.exit(), run.err());
    assertTrue(run.err().contains(expected), run.err());
  }

  @Test
  void seedsSelectEveryKindUnlessAnOptionRestrictsThem() {
    assertEquals(RunKind.values().length, runTypes(100).size());
    assertEquals(Set.of(ContractSimulation.class), runTypes(10, "--kind=contract"));
    for (String option : List.of("--kind=cluster", "--fault=paused", "--strategy=leaderless")) {
      assertEquals(Set.of(ClusterRun.class), runTypes(10, option), option);
    }
  }

  @Test
  void theReplayCommandSelectsTheSameKindAndPoints() {
    for (RunKind kind : RunKind.values()) {
      RunOptions options = parse("--kind=" + Text.label(kind), "--points=none");
      String replay = options.replayArguments(7).replace("simulate --seed 7 ", "");
      assertEquals(options, parse(replay.split(" ", -1)));
    }
  }

  @Test
  void pointsAreSelectedByNameOrPrefix() {
    for (String name : DeclaredBuggifyPoints.names()) {
      String prefix = name.substring(0, name.indexOf('.') + 1);
      assertEquals(List.of(name, prefix), parse("--points=" + name + "," + prefix).points());
    }
  }

  @Test
  void invalidSelectionsAreUsageErrors() {
    assertRejected("did you mean \"contract\"?", "--kind contrct");
    assertRejected("apply only to cluster runs", "--kind contract --fault paused");
    assertRejected("apply only to cluster runs", "--kind contract --strategy all");
    assertRejected("'nowhere.' matches no buggify point", "--points nowhere.");
    assertRejected("'' matches no buggify point", "--points ,none");
    assertRejected("'' matches no buggify point", "--seed 1 --points ,");
    assertRejected("none cannot be combined", "--seed 1 --points none,store.");
    assertRejected("--fault is", "--seed 1 --fault ,");
  }

  @Test
  void optionsThatWouldBeIgnoredAreUsageErrors() {
    for (String option : List.of("--seeds=3", "--first-seed=3", "--minutes=1", "--resume=file")) {
      assertRejected("applies only to a campaign", "--seed 1 " + option);
    }
    assertRejected("--steady cannot be combined with --fault", "--steady 1 --fault paused");
    assertRejected("--seeds has no effect before a subcommand", "--seeds 100 contract");
  }
}

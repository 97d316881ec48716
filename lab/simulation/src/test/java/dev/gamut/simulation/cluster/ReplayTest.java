package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.TestMode;
import dev.gamut.base.Text;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that every kind of run, with its buggify points, is the same in another JVM and alongside
/// other runs.
@Tag("slow")
final class ReplayTest {
  private static final int SEEDS = 2;

  /// The empty prefix matches every name.
  private static final List<String> ALL_POINTS = List.of("");

  private static String summary(RunReport run) {
    return Text.format(
        "seed %d trace %016x events %d operations %d succeeded %d points %s",
        run.seed(), run.traceHash(), run.events(), run.operations(), run.succeeded(), run.points());
  }

  /// Returns two campaigns of each kind: with the points that the seeds select, and with all.
  private static List<Campaign.Plan> plans() {
    return Arrays.stream(RunKind.values())
        .flatMap(kind -> Stream.of(plan(kind, 1, List.of()), plan(kind, 1 + SEEDS, ALL_POINTS)))
        .toList();
  }

  private static Campaign.Plan plan(RunKind kind, long firstSeed, List<String> points) {
    RunOptions options = new RunOptions(List.of(Strategies.ANY), Set.of(), kind, points);
    return new Campaign.Plan(firstSeed, SEEDS, SEEDS, options, Long.MAX_VALUE, false, false);
  }

  private static List<String> run() {
    List<String> summaries = new ArrayList<>();
    for (Campaign.Plan plan : plans()) {
      for (int i = 0; i < plan.seeds(); i++) {
        summaries.add(summary(plan.options().run(plan.options().newRun(plan.firstSeed() + i))));
      }
    }
    return summaries;
  }

  private static @Nullable List<String> ran;

  /// What the seeds give in this JVM.
  private static List<String> here() {
    List<String> known = ran;
    if (known == null) {
      known = run();
      assertEquals(known.size(), known.stream().distinct().count());
      ran = known;
    }
    return known;
  }

  /// What the other JVM runs.
  static final class Forked {
    private Forked() {}

    public static void main(String[] arguments) {
      run().forEach(IO::println);
    }
  }

  /// It differs in whatever a JVM may differ in: compilers, collector, identity hash codes, the
  /// salt of immutable sets.
  @Test
  void anotherJvmGivesTheSameTraceOfEveryKindOfRun() throws Exception {
    String[] options = {
      "-XX:TieredStopAtLevel=1",
      "-XX:+UseSerialGC",
      "-XX:+UnlockExperimentalVMOptions",
      "-XX:hashCode=2"
    };
    assertEquals(here(), forked(options));
  }

  private static List<String> forked(String... options) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add(TestMode.OPTION);
    command.addAll(Arrays.asList(options));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Forked.class.getName()));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output.lines().toList();
  }

  @Test
  void aCampaignGivesTheSameRunsInTheSameOrderWithAnyNumberOfWorkers() throws Exception {
    List<String> reported = new ArrayList<>();
    for (Campaign.Plan plan : plans()) {
      new Campaign(plan).run(run -> reported.add(summary(run)));
    }
    assertEquals(here(), reported);
  }
}

package dev.gamut.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Unmatched;

/// The launcher runs the suite itself, because it must work when nothing compiles; this is its page
/// of help, and its way in for whoever comes through Java.
@Command(
    name = "test",
    description = {
      "Run Gamut's own test suite, in a source checkout.",
      "",
      "By default, runs the first tier: unit tests, architecture rules, short"
          + " simulations and a local cluster. It takes under 10 minutes on two cores. A"
          + " skipped test fails the run unless tests/allowed-skips.txt gives a reason. Other"
          + " arguments are passed to Maven."
    },
    footer = {
      "",
      "Examples:",
      "  ./gamut test  # the first tier",
      "  ./gamut test --full  # everything",
      "  ./gamut test --part static,console  # parts of the full tier",
      "  ./gamut test -pl :gamut-replication -am  # a module and its dependencies",
      "  ./gamut test -pl :gamut-replication -am -Dtest='Raft*'  # selected classes of any tier",
      "  ./gamut test -Dformat.goal=apply  # also format the sources",
      "  ./gamut test --output json  # print the totals as JSON",
      "",
      "Exit codes: 0 all tests passed; 1 a test or check failed; 2 invalid option; 4 the JDK or"
          + " Maven is missing."
    })
final class TestCommand implements Callable<Integer> {
  @Option(
      names = {"-o", "--output"},
      paramLabel = "text|json",
      description = "Format of the totals. Must precede the arguments for Maven. Default: text.")
  private @Nullable String output;

  @Option(
      names = "--full",
      description =
          "Run every part in tests/parts.txt and report the time of each. After a failed or"
              + " interrupted run, parts that passed on the same sources are not repeated.")
  private boolean full;

  @Option(names = "--restart", description = "With --full, repeat the parts that have passed.")
  private boolean restart;

  @Option(
      names = "--part",
      paramLabel = "NAME",
      split = ",",
      description = "Run only these parts of the full tier.")
  private List<String> parts = new ArrayList<>();

  @Option(names = "--all-defects", description = "Run only the tests that detect injected bugs.")
  private boolean allDefects;

  /// The arguments for Maven.
  @Unmatched private List<String> arguments = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path launcher = Path.of(System.getProperty("gamut.home", ""), "gamut").toAbsolutePath();
    if (!Files.isRegularFile(launcher.resolveSibling("tools/launcher/test.sh"))) {
      throw CommandException.unavailable(
          "the test suite requires a source checkout",
          "Run `./gamut test` in a checkout of the sources.");
    }
    List<String> command = new ArrayList<>(List.of(launcher.toString(), "test"));
    if (output != null) {
      command.addAll(List.of("--output", output));
    }
    if (full) {
      command.add("--full");
    }
    if (restart) {
      command.add("--restart");
    }
    parts.forEach(part -> command.add("--part=" + part));
    if (allDefects) {
      command.add("--all-defects");
    }
    command.addAll(arguments);
    return new ProcessBuilder(command).inheritIO().start().waitFor();
  }
}

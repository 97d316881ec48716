package dev.gamut.commands.simulate;

import dev.gamut.cli.CommandException;
import dev.gamut.simulation.cluster.Campaign;
import dev.gamut.simulation.cluster.CampaignTotals;
import dev.gamut.simulation.cluster.RunOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/// The file of `gamut simulate --resume`, in the format of [Properties]. Only the build that wrote
/// it reads it, so the format has no version.
///
///     build            the fingerprint of the build
///     options          those that determine the results
///     total.NAME       a counter of the totals
///     failed           the number of failed seeds
///     failed.N.FIELD   a component of the Nth failed seed, counted from 0
final class CampaignCheckpoint {
  private static final String TOTAL = "total.";
  private static final String START_OVER = "specify another file to start a new campaign.";

  private final Path file;
  private final String build;
  private final String options;

  /// A failed seed, as the campaign reports it.
  ///
  /// @param notice the message and the replay command
  /// @param json its element of the `failed` array
  record FailedSeed(long seed, String notice, String json) {}

  /// The results of the finished seeds.
  record State(CampaignTotals totals, List<FailedSeed> failed) {
    static State empty() {
      return new State(new CampaignTotals(), List.of());
    }
  }

  CampaignCheckpoint(Path file, String build, Campaign.Plan plan) {
    this.file = file;
    this.build = build;
    RunOptions run = plan.options();
    this.options =
        "--first-seed "
            + plan.firstSeed()
            + (plan.seeds() == Integer.MAX_VALUE ? "" : " --seeds " + plan.seeds())
            + " --strategy "
            + (run.strategies().size() > 1 ? "all" : run.strategies().getFirst().label())
            + run.otherArguments()
            + (plan.withPairs() ? " --pairs" : "");
  }

  Path file() {
    return file;
  }

  /// Returns the saved state. A missing file is created now, so that a campaign that could not be
  /// resumed does not start.
  State open() {
    try {
      State state = Files.exists(file) ? read() : State.empty();
      save(state);
      return state;
    } catch (IOException e) {
      throw CommandException.usage(
          "cannot use " + file + " for --resume: " + e,
          "Specify a writable file in an existing directory.");
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw CommandException.usage(
          file + " is not a campaign checkpoint: " + e.getMessage(),
          "Check the path, or " + START_OVER);
    }
  }

  private State read() throws IOException {
    Properties saved = new Properties();
    try (InputStream in = Files.newInputStream(file)) {
      saved.load(in);
    }
    if (!required(saved, "build").equals(build)) {
      throw CommandException.usage(
          file + " was written by a different build, in which seeds may produce different runs",
          "Resume with that build, or " + START_OVER);
    }
    if (!required(saved, "options").equals(options)) {
      throw CommandException.usage(
          file + " belongs to a campaign with different options: " + required(saved, "options"),
          "Use those options, or " + START_OVER);
    }
    Map<String, Long> counters = new HashMap<>();
    for (String name : saved.stringPropertyNames()) {
      if (name.startsWith(TOTAL)) {
        counters.put(name.substring(TOTAL.length()), Long.valueOf(required(saved, name)));
      }
    }
    List<FailedSeed> failed = new ArrayList<>();
    for (int i = 0; i < Integer.parseInt(required(saved, "failed")); i++) {
      String prefix = "failed." + i;
      failed.add(
          new FailedSeed(
              Long.parseLong(required(saved, prefix + ".seed")),
              required(saved, prefix + ".notice"),
              required(saved, prefix + ".json")));
    }
    return new State(new CampaignTotals(counters), failed);
  }

  private static String required(Properties saved, String name) {
    String value = saved.getProperty(name);
    if (value == null) {
      throw new IllegalArgumentException("the property '" + name + "' is missing");
    }
    return value;
  }

  /// Replaces the file atomically, so that an interruption leaves the old or the new state.
  void save(State state) throws IOException {
    Properties saved = new Properties();
    saved.setProperty("build", build);
    saved.setProperty("options", options);
    state.totals().counters().forEach((name, sum) -> saved.setProperty(TOTAL + name, "" + sum));
    saved.setProperty("failed", String.valueOf(state.failed().size()));
    for (int i = 0; i < state.failed().size(); i++) {
      FailedSeed failed = state.failed().get(i);
      saved.setProperty("failed." + i + ".seed", String.valueOf(failed.seed()));
      saved.setProperty("failed." + i + ".notice", failed.notice());
      saved.setProperty("failed." + i + ".json", failed.json());
    }
    Path next = file.resolveSibling(file.getFileName() + ".saving");
    try (FileChannel channel =
            FileChannel.open(
                next,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE);
        OutputStream out = Channels.newOutputStream(channel)) {
      saved.store(out, "Checkpoint of gamut lab simulate --resume");
      channel.force(false);
    }
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }
}

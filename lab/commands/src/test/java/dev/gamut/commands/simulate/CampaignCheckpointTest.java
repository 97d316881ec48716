package dev.gamut.commands.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.CommandException;
import dev.gamut.cli.Run;
import dev.gamut.commands.simulate.CampaignCheckpoint.FailedSeed;
import dev.gamut.commands.simulate.CampaignCheckpoint.State;
import dev.gamut.simulation.cluster.Campaign;
import dev.gamut.simulation.cluster.CampaignTotals;
import dev.gamut.simulation.cluster.RunOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CampaignCheckpointTest {
  private static final FailedSeed FAILED =
      new FailedSeed(1, "seed 1 FAILED: a → b\n  replay it", "{\"seed\":1,\"failure\":\"a\\nb\"}");

  private static Campaign.Plan plan(int seeds, int workers) {
    RunOptions options = new RunOptions(RunOptions.ALL_STRATEGIES, Set.of());
    return new Campaign.Plan(1, seeds, workers, options, Long.MAX_VALUE, false, false);
  }

  private static void assertRejected(String expected, CampaignCheckpoint checkpoint) {
    String message = String.valueOf(assertThrows(CommandException.class, checkpoint::open));
    assertTrue(message.contains(expected), message);
  }

  @Test
  void onlyTheSameBuildAndOptionsResume(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("campaign");
    CampaignTotals totals = new CampaignTotals(Map.of("seeds", 3L, "fault.PAUSED", 9L));
    new CampaignCheckpoint(file, "a", plan(10, 1)).save(new State(totals, List.of(FAILED)));
    assertRejected("different build", new CampaignCheckpoint(file, "b", plan(10, 1)));
    assertRejected(
        "different options: --first-seed 1 --seeds 10 --strategy all",
        new CampaignCheckpoint(file, "a", plan(11, 1)));
    State state = new CampaignCheckpoint(file, "a", plan(10, 2)).open();
    assertEquals(totals.counters(), state.totals().counters());
    assertEquals(List.of(FAILED), state.failed());
  }

  @Test
  void aWrongPathIsRejectedAndNothingIsOverwritten(@TempDir Path directory) throws IOException {
    Path notes = Files.writeString(directory.resolve("notes"), "keep this");
    assertRejected("not a campaign checkpoint", new CampaignCheckpoint(notes, "a", plan(1, 1)));
    assertEquals("keep this", Files.readString(notes));
    assertRejected("cannot use", new CampaignCheckpoint(notes.resolve("x"), "a", plan(1, 1)));
    assertEquals(2, Run.gamut("simulate", "--seed", "1", "--resume", notes.toString()).exit());
  }

  @Test
  @Tag("slow")
  void aFailureBeforeTheInterruptionFailsTheResumedCampaign(@TempDir Path directory)
      throws IOException {
    Path file = directory.resolve("campaign");
    new CampaignCheckpoint(file, BuildFingerprint.compute(), plan(1, 1))
        .save(new State(new CampaignTotals(Map.of("seeds", 1L)), List.of(FAILED)));
    Run run =
        Run.gamut("simulate", "--seeds=1", "--strategy=all", "--resume=" + file, "--output=json");
    assertEquals(1, run.exit(), run.err());
    assertTrue(run.out().startsWith("{\"seeds\":1,\"failed\":[" + FAILED.json()), run.out());
    assertTrue(run.err().contains(FAILED.notice()), run.err());
  }
}

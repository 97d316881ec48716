package dev.gamut.commands.faults.action;

import dev.gamut.commands.faults.FaultTestAction;
import dev.gamut.commands.faults.Round;
import java.io.IOException;
import java.util.random.RandomGenerator;

/// Deletes all backups but the last, which must stay intact.
public final class PruneAction implements FaultTestAction {
  @Override
  public String name() {
    return "prune";
  }

  @Override
  public boolean isFault() {
    return false;
  }

  @Override
  public void perform(Round round, RandomGenerator random)
      throws IOException, InterruptedException {
    String kept = round.backups().latestOf(2).id();
    String location = round.backups().location();
    round.report("pruning the backups");
    round.cli().succeed("backup", "prune", location, "--keep", "1");
    round.cli().succeed("backup", "check", location, "--backup", kept);
  }
}

package dev.gamut.commands.faults.action;

import dev.gamut.commands.faults.FaultTestAction;
import dev.gamut.commands.faults.Round;
import java.io.IOException;
import java.util.random.RandomGenerator;

/// Backs up the whole cluster under load.
public final class BackupAction implements FaultTestAction {
  @Override
  public String name() {
    return "backup";
  }

  @Override
  public boolean isFault() {
    return false;
  }

  @Override
  public void perform(Round round, RandomGenerator random)
      throws IOException, InterruptedException {
    round.report("backing up");
    round.backups().backUp();
  }
}

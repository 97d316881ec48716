package dev.gamut.commands.faults.action;

import dev.gamut.cli.local.LocalNode;
import dev.gamut.commands.faults.FaultTestAction;
import dev.gamut.commands.faults.Round;
import java.io.IOException;
import java.util.random.RandomGenerator;

/// Restarts a node with an empty data directory, as after a disk replacement.
public final class WipeNode implements FaultTestAction {
  @Override
  public String name() {
    return "wipe";
  }

  @Override
  public boolean isFault() {
    return true;
  }

  @Override
  public void perform(Round round, RandomGenerator random)
      throws IOException, InterruptedException {
    LocalNode node = round.cluster().restartableNode(random);
    round.awaitRebuilt();
    round.unreplicatedWrites().lockInterruptibly();
    try {
      round.report("wiping " + node.name());
      round.cluster().local().wipe(node);
      round.cluster().awaitServing(node);
    } finally {
      round.unreplicatedWrites().unlock();
    }
  }
}

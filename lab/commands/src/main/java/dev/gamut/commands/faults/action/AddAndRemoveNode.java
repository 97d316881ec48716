package dev.gamut.commands.faults.action;

import dev.gamut.cli.local.LocalNode;
import dev.gamut.commands.faults.FaultTestAction;
import dev.gamut.commands.faults.FaultTestCliRunner;
import dev.gamut.commands.faults.FaultTestCluster;
import dev.gamut.commands.faults.Round;
import java.io.IOException;
import java.util.random.RandomGenerator;

/// Adds a node to a site, then drains and removes one of the two nodes of that site.
public final class AddAndRemoveNode implements FaultTestAction {
  private static final int OVERLAP_MILLIS_MAX = 3_000;

  @Override
  public String name() {
    return "add-and-remove-node";
  }

  @Override
  public boolean isFault() {
    return true;
  }

  @Override
  public void perform(Round round, RandomGenerator random)
      throws IOException, InterruptedException {
    FaultTestCluster cluster = round.cluster();
    round.report("adding a node");
    round.cli().succeed("up", "--nodes", Integer.toString(cluster.local().nodes().size() + 1));
    cluster.refresh();
    LocalNode added = cluster.local().nodes().getLast();
    LocalNode older =
        cluster.local().nodes().stream()
            .filter(node -> node.member().site().equals(added.member().site()))
            .findFirst()
            .orElseThrow();
    Thread.sleep(random.nextInt(OVERLAP_MILLIS_MAX));
    String leaving =
        (random.nextBoolean() && cluster.mayReplace(older, added) ? older : added).name();
    round.report("removing " + leaving);
    remove(round.cli(), leaving);
    cluster.refresh();
  }

  private static void remove(FaultTestCliRunner cli, String node)
      throws IOException, InterruptedException {
    cli.succeed("node", "drain", node);
    cli.succeed("node", "remove", node);
  }
}

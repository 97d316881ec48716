package dev.gamut.commands.faults.action;

import dev.gamut.cli.local.LocalCluster;
import dev.gamut.cli.local.LocalNode;
import dev.gamut.commands.faults.FaultTestAction;
import dev.gamut.commands.faults.Round;
import dev.gamut.server.config.SiteLinksFile;
import java.io.IOException;
import java.util.List;
import java.util.random.RandomGenerator;

/// Takes a node out of service for a random time, and brings it back with its data.
public final class NodeOutage implements FaultTestAction {
  private final String name;
  private final Step begin;
  private final Step end;
  private final int millisMin;
  private final int millisMax;
  private final boolean restarts;

  private interface Step {
    void apply(LocalCluster cluster, LocalNode node) throws IOException, InterruptedException;
  }

  private NodeOutage(
      String name, Step begin, Step end, int millisMin, int millisMax, boolean restarts) {
    this.restarts = restarts;
    this.name = name;
    this.begin = begin;
    this.end = end;
    this.millisMin = millisMin;
    this.millisMax = millisMax;
  }

  /// Returns an action that kills a node with SIGKILL, and restarts it a few seconds later.
  public static NodeOutage kill() {
    return new NodeOutage("kill", LocalCluster::kill, LocalCluster::start, 0, 3_000, true);
  }

  /// Returns an action that freezes a node with SIGSTOP for longer than an election timeout, and
  /// sometimes for longer than the clients wait. It resumes with stale leases and expired requests.
  public static NodeOutage pause() {
    return new NodeOutage("pause", LocalCluster::pause, LocalCluster::resume, 2_000, 8_000, false);
  }

  /// Returns an action that drops all messages between a node and the others. Clients still reach
  /// it, so it may act as a stale leader.
  public static NodeOutage partition() {
    return new NodeOutage(
        "partition",
        NodeOutage::isolate,
        (cluster, _) -> new SiteLinksFile(List.of()).write(cluster.folder()),
        2_000,
        8_000,
        false);
  }

  private static void isolate(LocalCluster cluster, LocalNode node) throws IOException {
    String site = node.member().site();
    new SiteLinksFile(
            cluster.file().sites().stream()
                .filter(other -> !other.equals(site))
                .map(other -> new SiteLinksFile.Link(site, other, 0, true))
                .toList())
        .write(cluster.folder());
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public boolean isFault() {
    return true;
  }

  @Override
  public void perform(Round round, RandomGenerator random)
      throws IOException, InterruptedException {
    LocalNode node =
        restarts ? round.cluster().restartableNode(random) : round.cluster().anyNode(random);
    int millis = random.nextInt(millisMin, millisMax);
    round.report(name + " " + node.name() + " for " + millis + " ms");
    begin.apply(round.cluster().local(), node);
    Thread.sleep(millis);
    end.apply(round.cluster().local(), node);
    round.cluster().awaitServing(node);
  }
}

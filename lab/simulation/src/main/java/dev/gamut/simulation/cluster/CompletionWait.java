package dev.gamut.simulation.cluster;

import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.invariant.PendingCatalogOperations;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks that the background operations that are pending after the faults have healed complete in
/// bounded time, while clients continue and operators start nothing new.
///
/// The limit is 90 seconds, for migrations and the unlocking after an aborted cutover, replica
/// moves, rebuilds, resizes, joins, drains, table drops and the recovery of prepared transactions.
/// Moves may take longer while each step meets the bound of guarantee 30 ([ProgressWait]).
///
/// A migration is exempt if it may be waiting for siblings to be merged, or if a wrong clock has
/// shown a time that is still more than 20 seconds ahead. In a run that limits pages to a few
/// changes, a migration can be slower than the writes, so links between sites take 1 ms while this
/// check waits for it.
record CompletionWait(
    SimulatedWorld world, SimulatedCluster cluster, BasicWorkload load, ReplicaLimits limits) {
  private static final long SECOND = 1_000_000_000L;

  /// Failed cutover attempts are retried with a backoff of up to 30 seconds.
  private static final long BOUND_SECONDS = 90;

  /// The shortest distance between sites that a run can draw.
  private static final LinkProfile NEAR = LinkProfile.remote(SECOND / 1_000);

  /// Returns the operations that did not complete, or null.
  @Nullable String run() {
    load.pauseOperators();
    List<String> pending = cluster.preconditions.pendingOperations();
    advanceTimeForCutovers();
    boolean converts =
        pending.stream().anyMatch(op -> op.startsWith(PendingCatalogOperations.CONVERSION));
    boolean hasSmallPages = limits.pageCount() < ReplicaLimits.DEFAULT.pageCount();
    List<Runnable> restore = converts && hasSmallPages ? shortenLinks() : List.of();
    long deadline = world.nowNanos() + BOUND_SECONDS * SECOND;
    while (!pending.isEmpty() && world.nowNanos() < deadline) {
      cluster.runAll();
      world.runFor(SECOND / 4);
      pending.retainAll(cluster.preconditions.pendingOperations());
    }
    if (!pending.isEmpty() && pending.stream().allMatch(PendingCatalogOperations::movesReplicas)) {
      awaitMoves(pending);
    }
    restore.forEach(Runnable::run);
    return pending.isEmpty()
        ? null
        : Text.format(
            "liveness: %s did not complete within %d s of healing",
            String.join(", ", pending), BOUND_SECONDS);
  }

  /// A cutover waits until the target's clock has passed the log of an ordered source, which takes
  /// hours if a clock was fast.
  private void advanceTimeForCutovers() {
    Catalog catalog = cluster.latest();
    if (world.mix().hasWrongClocks()
        && catalog.userTables().stream()
            .anyMatch(
                table -> !table.spec().strategy().hasQuorums() && catalog.copyOf(table) != null)) {
      world
          .machines()
          .forEach(each -> world.skip(Math.max(0, each.shownMillis() - world.wallMillis())));
    }
  }

  /// The number and size of moves are unbounded, so each of their remaining steps has a deadline.
  /// Clients can write faster than a tight window replicates to a distant site. Guarantee 30 does
  /// not apply to such overload, so they stop if a replica has a backlog.
  private void awaitMoves(List<String> pending) {
    ReplicaMoveCoverage progress = new ReplicaMoveCoverage(cluster, cluster.shape.tight());
    String _ =
        new ProgressWait(world, cluster.machines())
            .await(
                () -> {
                  if (progress.hasBacklog()) {
                    load.stop();
                  }
                  cluster.runAll();
                  pending.retainAll(cluster.preconditions.pendingOperations());
                  return pending.isEmpty() ? null : pending.getFirst();
                },
                progress::sample);
  }

  /// A conversion copies one page of changes per round trip. With pages of a few changes and
  /// distant sites, clients write faster than that, and no bound can be met.
  ///
  /// @return the actions that restore the links
  private List<Runnable> shortenLinks() {
    List<Runnable> restore = new ArrayList<>();
    for (SimulatedMachine from : cluster.machines()) {
      for (SimulatedMachine to : cluster.machines()) {
        LinkProfile before = world.network().link(from, to).profile();
        if (before.baseNanos() > NEAR.baseNanos()) {
          world.network().profile(from, to, NEAR);
          restore.add(() -> world.network().profile(from, to, before));
        }
      }
    }
    return restore;
  }
}

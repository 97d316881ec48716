package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.Defect;
import dev.gamut.model.TableSpec;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.testing.InjectedBug;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// With pages of one change and distant nodes, a conversion copies more slowly than clients write.
/// The liveness check must distinguish that from a conversion that is stuck.
@Tag("slow")
final class CompletionWaitTest {
  private static final LinkProfile FAR = LinkProfile.remote(40 * ScriptedFault.MILLI);

  private static final ScriptedFault MOVE_AWAY =
      (stage, node) ->
          stage.nodesExcept(node).forEach(to -> stage.world().network().profile(node, to, FAR));

  private final BugScenario scenario =
      BugScenario.detect(Defect.NEVER_COMMIT_CUTOVER, "liveness: the conversion of table")
          .converting(TableSpec.consensus("items").withReplicas(3).withPartitions(2))
          .smallReplicas(ReplicaLimits.DEFAULT.changesBytes(), 1)
          .clients(1)
          .load(12, 40, 100)
          .seconds(3)
          .every(500, MOVE_AWAY.onAllNodes());

  @Test
  void aConversionThatIsLimitedByPageSizeAndDistancePasses() {
    assertNull(scenario.run(1).failure());
  }

  @Test
  void aStuckConversionIsStillDetected() {
    InjectedBug.assertDetected(
        scenario.bug, scenario.check, 20, seed -> assertNull(scenario.run(seed).failure()));
  }
}

package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.client.core.Call;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Quorums;
import dev.gamut.simulation.world.MessageFormat;
import dev.gamut.simulation.world.SimulatedMachine;
import org.junit.jupiter.api.Test;

/// Tests that causal dependencies stay exact when they exceed a peer frame or a journal record.
final class ManyDependenciesTest extends CausalScenario {
  private static final int KEYS = 200;

  private void writeEffects(int node) {
    writeCause(leaderless("effects", 1));
    for (int i = 0; i < KEYS; i++) {
      author.put(node, "effects", Key.of("k" + i));
    }
  }

  private void assertOnlyEffectsPassOnTheCause() {
    for (int i = 0; i < KEYS; i++) {
      User user = new User();
      user.observe(MAJORITY, Key.of("k" + i));
      assertEquals(1, user.session.causalPast().inherited().dots().size());
    }
    reader.observe(MAJORITY, Key.of("old"));
    assertEquals("missing", reader.readCause());
    reader.observe(MAJORITY, Key.of("k0"));
    assertWaitsForCause();
  }

  @Test
  void theySurviveRepeatedCrashesOfAllNodes() {
    writeEffects(MAJORITY);
    for (int i = 0; i < 3; i++) {
      nodes.forEach(SimulatedMachine::crash);
      nodes.forEach(SimulatedMachine::restart);
      world.runFor(10 * SECOND);
    }
    assertOnlyEffectsPassOnTheCause();
  }

  @Test
  void aPeerThatReturnsReceivesThemBeforeTheirWrites() {
    writeEffects(ISOLATED);
    SimulatedWireFormat format = new SimulatedWireFormat(_ -> null);
    world
        .network()
        .dropFrames(
            frame ->
                format.split(MessageFormat.Traffic.PEER, frame).stream()
                    .anyMatch(each -> each.type().matches("Channel16.*|Channel17.4")));
    heal();
    assertEquals("missing", new User().get(MAJORITY, "effects", Key.of("k0"), Level.eventual()));
    cut();
    world.runFor(10 * SECOND);
    dropPeerFrames(false);
    heal();
    for (int i = 0; i < KEYS; i++) {
      assertEquals("found", new User().get(ISOLATED, "effects", Key.of("k" + i), Level.atomic()));
    }
    cut();
    assertOnlyEffectsPassOnTheCause();
  }

  @Test
  void aTokenListsAllInheritedDotsThatFit() {
    cluster.create(leaderless("all", 24).with(new Quorums(1, 3, false, ConflictPolicy.SIBLINGS)));
    isolate(1, leaderless("effects", 1));
    for (int i = 0; i < 60; i++) {
      author.write(
          MAJORITY, new Call.Put("all", Key.of("k" + i), VALUE, ALWAYS, author.writing(1)));
    }
    author.put(MAJORITY, "effects", KEY);
    reader.observe(MAJORITY, KEY);
    assertEquals("missing", reader.readCause());
    assertEquals("found", reader.get(MAJORITY, "all", Key.of("k0"), Level.causal()));
  }
}

package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.Level;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The node that executes an effect is partitioned before it can report the outcome to its peers.
@Tag("slow")
final class InterruptedEffectTest {
  enum Kind {
    LEADERLESS,
    CONSENSUS,
    TRANSACTION
  }

  @ParameterizedTest
  @CsvSource({
    "LEADERLESS,false",
    "LEADERLESS,true",
    "CONSENSUS,false",
    "CONSENSUS,true",
    "TRANSACTION,false",
    "TRANSACTION,true"
  })
  void aReaderInheritsTheCauseExactlyIfItSeesTheEffect(Kind kind, boolean isSatisfied) {
    Set<Boolean> results = new TreeSet<>();
    for (long millis : new long[] {250, 350, 450, 650, 1_500}) {
      Run run = new Run(kind);
      run.interrupt(isSatisfied ? new Condition.Present() : new Condition.Absent(), millis);
      boolean isSeen = run.seesEffect();
      results.add(isSeen);
      assertEquals(isSeen ? "UNAVAILABLE" : "missing", run.reader.readCause(), millis + " ms");
    }
    assertEquals(isSatisfied, results.contains(true));
  }

  private static final class Run extends CausalScenario {
    private static final Value EFFECT = Value.text("effect");

    private final Kind kind;

    Run(Kind kind) {
      this.kind = kind;
      isolate(1, leaderless("effects", 1));
      heal();
      if (kind == Kind.LEADERLESS) {
        cluster.create(leaderless("t", 1));
      } else {
        createLedByIsolatedNode("t");
        createLedByIsolatedNode("home");
      }
      author.write(ISOLATED, new Call.Put("t", KEY, VALUE, ALWAYS, author.writing(0)));
      assertFalse(seesEffect());
      dropPeerFrames(false);
      for (SimulatedMachine peer : nodes.subList(1, 3)) {
        world.network().between(nodes.get(ISOLATED), peer, LinkProfile.remote(SECOND / 5));
      }
      world.runFor(5 * SECOND);
      author.put(ISOLATED, "causes", KEY);
    }

    private void createLedByIsolatedNode(String table) {
      cluster.create(TableSpec.consensus(table).withReplicas(1).withPartitions(1));
      moveReplica(table, ISOLATED);
      cluster.change(
          new CatalogChange.AlterTable(table, TableAlteration.parse(Map.of("replicas", "3"))));
      world.runFor(10 * SECOND);
    }

    void interrupt(Condition condition, long millis) {
      Call write =
          kind == Kind.TRANSACTION
              ? new Call.Transact(
                  List.of(
                      part(
                          "home",
                          condition instanceof Condition.Present
                              ? ALWAYS
                              : new Condition.Present()),
                      part("t", ALWAYS)),
                  author.writing(0))
              : new Call.Put("t", KEY, EFFECT, condition, author.writing(0));
      clients.get(ISOLATED).submit(write, _ -> {});
      world.runFor(millis * SECOND / 1_000);
      cut();
      world.runFor(10 * SECOND);
    }

    private static Call.Part part(String table, Condition read) {
      return new Call.Part(
          table, KEY, read, MigratingCluster.put(table, "k", EFFECT.asText(), ALWAYS));
    }

    boolean seesEffect() {
      Reply reply =
          reader.call(MAJORITY, new Call.Get("t", KEY, reader.reading(Level.linearizable())));
      var item = requireNonNull(assertInstanceOf(Reply.Read.class, reply).item());
      return item.single().value().asText().equals(EFFECT.asText());
    }
  }
}

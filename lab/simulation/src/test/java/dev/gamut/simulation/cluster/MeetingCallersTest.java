package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Transactions of many callers on the same three items, which lie in three partitions. In the
/// simulator computing costs no time: what it shows is how they wait for each other.
@Tag("slow")
final class MeetingCallersTest {
  private static final long SECOND = 1_000_000_000L;
  private static final long TIMEOUT_NANOS = 5 * SECOND;
  private static final List<String> KEYS = List.of("a", "j", "t");
  private static final TableSpec HOT =
      TableOptions.create(
          "hot", Map.of("partitionBy", "range", "splitAt", List.of("h", "p"), "replicas", 3));

  private final SimulatedWorld world = new SimulatedWorld(7, FaultMix.quiet());
  private final SeededRandom draws = new SeededRandom(7).purpose("callers");
  private final List<SimulatedApplicationClient> clients = new ArrayList<>();

  private int done;
  private int refused;
  private int unknown;
  private long longestNanos;
  private boolean isOver;

  private MeetingCallersTest() {
    SimulatedServerCluster cluster =
        new SimulatedServerCluster(world, 3, SimulatedServerCluster.Setup.USUAL);
    cluster.start();
    for (int i = 0; i < 3; i++) {
      clients.add(
          new SimulatedApplicationClient(
              world, "c" + i, ClientConfig.of(cluster.addresses()), _ -> {}));
    }
    clients.getFirst().await(new Call.CreateTable(HOT, 60 * SECOND));
    for (String key : KEYS) {
      Value none = Value.document("{\"n\":0}");
      clients
          .getFirst()
          .await(new Call.Put("hot", Key.of(key), none, new Condition.Always(), 60 * SECOND));
    }
  }

  /// Transactions a second of so many callers, who do nothing else.
  private double rate(int callers, boolean afterReading) {
    isOver = false;
    for (int i = 0; i < callers; i++) {
      new Caller(clients.get(i % clients.size()), afterReading).begin();
    }
    world.runFor(2 * SECOND);
    done = 0;
    refused = 0;
    unknown = 0;
    longestNanos = 0;
    world.runFor(5 * SECOND);
    double rate = done / 5.0;
    isOver = true;
    world.runFor(10 * SECOND);
    return rate;
  }

  private final class Caller {
    private final SimulatedApplicationClient client;
    private final boolean isReading;
    private long beganNanos;

    Caller(SimulatedApplicationClient client, boolean isReading) {
      this.client = client;
      this.isReading = isReading;
    }

    void begin() {
      if (!isOver) {
        beganNanos = world.nowNanos();
        next();
      }
    }

    private void next() {
      List<String> keys = new ArrayList<>(KEYS);
      Collections.rotate(keys, draws.below(keys.size()));
      if (isReading) {
        read(keys, new ArrayList<>());
      } else {
        commit(keys.stream().map(key -> part(key, new Condition.Always())).toList());
      }
    }

    private void read(List<String> keys, List<Call.Part> parts) {
      if (parts.size() == keys.size()) {
        commit(parts);
        return;
      }
      String key = keys.get(parts.size());
      client.submit(
          new Call.Get(
              "hot",
              Key.of(key),
              ReadTerms.within(TIMEOUT_NANOS).with(Level.LINEARIZABLE, TIMEOUT_NANOS)),
          reply -> {
            if (reply instanceof Reply.Read(var item, _) && item != null) {
              parts.add(part(key, new Condition.VersionIs(item.single().version())));
              read(keys, parts);
            } else {
              next();
            }
          });
    }

    private static Call.Part part(String key, Condition read) {
      return new Call.Part(
          "hot",
          Key.of(key),
          read,
          new Call.Update(
              "hot",
              Key.of(key),
              Change.add("n", 1),
              new Condition.Always(),
              WriteTerms.within(TIMEOUT_NANOS)));
    }

    private void commit(List<Call.Part> parts) {
      client.submit(
          new Call.Transact(parts, WriteTerms.within(TIMEOUT_NANOS)),
          reply -> {
            longestNanos = Math.max(longestNanos, world.nowNanos() - beganNanos);
            switch (reply) {
              case Reply.Written(Outcome.Applied _, _) -> {
                done++;
                begin();
              }
              case Reply.Written(Outcome.Unknown _, _) -> {
                unknown++;
                begin();
              }
              default -> {
                refused++;
                if (!isOver) {
                  world.after(draws.between(1, 10_000_000), this::next);
                }
              }
            }
          });
    }
  }

  @Test
  void makeNoFewerTransactionsTheMoreTheyAre() {
    double alone = rate(1, false);
    for (int callers : new int[] {3, 20}) {
      double together = rate(callers, false);
      assertTrue(
          together >= 0.95 * alone, callers + " callers make " + together + ", one " + alone);
      assertEquals(0, unknown);
      assertEquals(0, refused);
    }
  }

  @Test
  void whoReadBeforeMakeNoFewerEither() {
    double alone = rate(1, true);
    for (int callers : new int[] {3, 20}) {
      double together = rate(callers, true);
      assertTrue(together >= alone / 2, callers + " callers make " + together + ", one " + alone);
      assertEquals(0, unknown);
    }
  }
}

package dev.gamut.node.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Priority;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.KeyLoad;
import dev.gamut.wire.LoadBasedSplit;
import dev.gamut.wire.NodeLoadMetrics.PartitionLoad;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// What one loop notes of keys, as commands read it in the status of a node.
final class KeySamplerTest {
  private static final long SECOND = 1_000_000_000;
  private static final TableId TABLE = new TableId(1);
  private static final PartitionId PARTITION = new PartitionId(7);
  private static final Table EVENTS =
      new Table(
          TABLE,
          TableSpec.consensus("events").byRange().forNodes(1),
          List.of(
              new PartitionDescriptor(
                  PARTITION, TABLE, 1, 1, Bytes.EMPTY, null, List.of(new NodeId(1)))));

  private final RecentLoad load = new RecentLoad();
  private final RandomSource random = RandomSource.seeded(7);

  private void ask(String key, boolean isWrite, long nanos) {
    Bytes encodedKey = Key.of(key).encodedKey(PartitionBy.RANGE);
    Request request =
        new Request(
            Envelope.own(Priority.INTERACTIVE, 1, PARTITION, 1),
            isWrite
                ? new Operation.Put(encodedKey, new Condition.Always(), Value.text("v"))
                : new Operation.Get(encodedKey));
    load.answered(TABLE, request, new Result.Missing(), 1_000, nanos);
  }

  private NodeStatus status(long nanos) {
    Map<String, Long> figures = new TreeMap<>();
    load.summary(nanos).putInto(figures);
    return new NodeStatus(new NodeId(1), "serving", 1, 1, List.of(), figures);
  }

  private List<KeyLoad> keys(long nanos) {
    return KeyLoad.of(List.of(status(nanos)), EVENTS);
  }

  private static void assertNear(long expected, long found) {
    assertTrue(3 * Math.abs(found - expected) < expected, found + " is not about " + expected);
  }

  @Test
  void aBusyKeyIsToldWithItsReadsAndWrites() {
    for (int i = 0; i < 100_000; i++) {
      long nanos = i * SECOND / 10_000;
      boolean isHot = random.chance(0.5);
      ask(isHot ? "hot" : "k" + random.below(100_000), isHot && random.chance(0.2), nanos);
    }
    List<KeyLoad> keys = keys(10 * SECOND - 1);
    KeyLoad hot =
        keys.stream().filter(each -> each.key().equals(Key.of("hot"))).findFirst().orElseThrow();
    assertNear(4_000, hot.readsPerSecond());
    assertNear(1_000, hot.writesPerSecond());
    long most =
        keys.stream()
            .filter(each -> !each.equals(hot))
            .mapToLong(KeyLoad::perSecond)
            .max()
            .orElseThrow();
    assertTrue(most <= 100 * KeyLoad.GROUPED_PERCENT_MAX, "others have " + most);
    assertNear(10_000, keys.stream().mapToLong(KeyLoad::perSecond).sum());
    PartitionLoad all = PartitionLoad.of(status(10 * SECOND - 1), PARTITION);
    assertNear(9_000, all.readsPerSecond());
    assertNear(1_000, all.writesPerSecond());
  }

  @Test
  void aLongHotKeyIsNamedAndOtherLongKeysStillCount() {
    String hot = "h".repeat(300);
    for (int i = 0; i < 100_000; i++) {
      boolean isHot = i < 1_000 || random.chance(0.5);
      ask(isHot ? hot : hot + i, false, i * SECOND / 10_000);
    }
    List<KeyLoad> keys = keys(10 * SECOND - 1);
    assertTrue(keys.size() <= 2, keys.size() + " long keys are retained");
    assertNear(5_000, keys.stream().mapToLong(KeyLoad::perSecond).max().orElseThrow());
    assertNear(10_000, PartitionLoad.of(status(10 * SECOND - 1), PARTITION).readsPerSecond());
  }

  @Test
  void aClientThatAsksForTheSameKeysInTurnIsSeenAsItIs() {
    for (int i = 0; i < 64_000; i++) {
      ask("k" + (100 + i % 64), false, i * SECOND / 6_400);
    }
    List<KeyLoad> keys = keys(10 * SECOND - 1);
    assertTrue(keys.size() > 50, "only " + keys.size() + " of 64 keys are noted");
    long most = keys.stream().mapToLong(KeyLoad::perSecond).max().orElseThrow();
    assertTrue(most < 6_400 / 15, "one of them has " + most);
  }

  @Test
  void whatWasNotedIsForgottenAfterTenSeconds() {
    for (int i = 0; i < 1_000; i++) {
      ask("a", false, SECOND / 2);
    }
    assertEquals(1, keys(10 * SECOND - 1).size());
    assertEquals(Map.of(), status(10 * SECOND).figures());
  }

  @Test
  void aBurstDoesNotHideWhatCameBeforeIt() {
    for (int i = 0; i < 20_000; i++) {
      ask("steady", false, i * SECOND / 2_500);
    }
    for (int i = 0; i < 20_000; i++) {
      ask("burst", false, 8 * SECOND + 1);
    }
    List<KeyLoad> keys = keys(9 * SECOND);
    assertEquals(2, keys.size());
    assertNear(keys.getFirst().perSecond(), keys.getLast().perSecond());
  }

  @Test
  void keysThatAreWrittenInRisingOrderAreTold() {
    for (int i = 0; i < 20_000; i++) {
      ask("2026-12-20/" + (1_000_000 + i), true, i * SECOND / 4_000);
    }
    assertTrue(PartitionLoad.of(status(5 * SECOND), PARTITION).appendedPercent() > 95);
    for (int i = 0; i < 50_000; i++) {
      ask("user-" + random.below(1_000_000), true, 20 * SECOND + i * SECOND / 5_000);
    }
    assertTrue(PartitionLoad.of(status(30 * SECOND - 1), PARTITION).appendedPercent() < 25);
  }

  @Test
  void theKeysDivideATableByItsLoad() {
    for (int i = 0; i < 200_000; i++) {
      // The greater of two: three quarters of the load are in the second half.
      int one = random.below(10_000);
      int number = Math.max(one, random.below(10_000));
      ask("user-" + (10_000 + number), i % 2 == 0, i * SECOND / 20_000);
    }
    List<Bytes> cuts = LoadBasedSplit.cuts(keys(10 * SECOND - 1), 4);
    assertEquals(3, cuts.size());
    String middle = cuts.get(1).toUtf8();
    assertTrue(
        middle.compareTo("user-165") > 0 && middle.compareTo("user-177") < 0, "at " + middle);
  }
}

package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Row;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.WriteResult;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.testkit.GamutCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Single-leader tables as programs use them, with each time at which writes are acknowledged.
@GamutCluster(nodes = 3, shared = true)
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class SingleLeaderTest {
  private static final List<Acknowledgement> ALL =
      List.of(
          Acknowledgement.ASYNC,
          Acknowledgement.NONE,
          Acknowledgement.semiSync(2),
          Acknowledgement.SYNC,
          Acknowledgement.SYNC.orContinue());

  private static Table open(Gamut gamut, String name, Acknowledgement acknowledgement) {
    return gamut.createTable(TableSpec.singleLeader(name).with(acknowledgement));
  }

  @Test
  void whatIsAcknowledgedIsReadAndScanned(Gamut gamut) {
    for (int i = 0; i < ALL.size(); i++) {
      Table events = open(gamut, "events" + i, ALL.get(i));
      for (int key = 10; key < 60; key++) {
        assertTrue(events.put("e" + key, "first").isApplied());
        assertTrue(events.put("e" + key, "event " + key).isApplied());
        assertEquals("event " + key, events.get("e" + key).text().orElseThrow());
      }
      assertTrue(events.delete("e10").isApplied());
      assertFalse(events.get("e10").isPresent());
      List<String> scanned = events.scan().stream().map(Row::keyText).sorted().toList();
      assertEquals(49, scanned.size(), ALL.get(i).toString());
      assertEquals("e11", scanned.getFirst());
      gamut.dropTable(events.name());
    }
  }

  @Test
  void aConditionIsJudgedByWhatWasAcknowledgedBefore(Gamut gamut) {
    for (int i = 0; i < ALL.size(); i++) {
      Table events = open(gamut, "conditions" + i, ALL.get(i));
      WriteOptions ifAbsent = WriteOptions.ifAbsent();
      assertTrue(events.put(Key.of("a"), Value.text("1")).isApplied());
      assertFalse(events.put(Key.of("a"), Value.text("2"), ifAbsent).isApplied());
      assertTrue(events.put(Key.of("b"), Value.text("2"), ifAbsent).isApplied());
      assertEquals("1", events.get("a").text().orElseThrow());
      gamut.dropTable(events.name());
    }
  }

  @Test
  void aNodeThatIsStoppedInOrderLosesNoWrite(Gamut gamut, EmbeddedCluster cluster) {
    Table events = open(gamut, "stopped", Acknowledgement.ASYNC);
    for (int node = 1; node <= 3; node++) {
      assertTrue(events.put("before", "stop of " + node).isApplied());
      cluster.stop(node);
      assertEquals("stop of " + node, events.get("before").text().orElseThrow());
      assertTrue(events.put("while", "stopped " + node).isApplied());
      cluster.start(node);
    }
    assertEquals("stopped 3", events.get("while").text().orElseThrow());
    assertEquals(List.of(), gamut.conflicts("stopped", 10).conflicts());
    gamut.dropTable("stopped");
  }

  @Test
  void aReceiptNamesAllThatTheWriteWaitedFor(Gamut gamut) {
    Table events = open(gamut, "receipts", Acknowledgement.SYNC);
    for (int i = 0; i < 30; i++) {
      WriteResult written = events.put("e" + i, "1", WriteOptions.DEFAULT.withReceipt());
      assertEquals(3, written.receipt().orElseThrow().answered().size());
    }
    gamut.dropTable("receipts");
  }

  /// Until the leader misses the stopped node, nobody can tell what becomes of a write.
  private static String refusal(Table table) {
    while (true) {
      try {
        assertFalse(table.put("b", "2").isApplied());
      } catch (GamutException.UnavailableException e) {
        return String.valueOf(e.getMessage());
      }
    }
  }

  @Test
  @Tag("slow")
  void whileAReplicaIsMissingSyncGoesOnOnlyIfTheTableSaysSo(Gamut gamut, EmbeddedCluster cluster) {
    Table strict = open(gamut, "strict", Acknowledgement.SYNC);
    Table going = open(gamut, "going", Acknowledgement.SYNC.orContinue());
    assertTrue(strict.put("a", "1").isApplied());
    cluster.stop(3);
    try {
      assertTrue(going.put("a", "1").isApplied());
      String refusal = refusal(strict.within(Duration.ofSeconds(2)));
      assertTrue(refusal.contains("requires 3 replicas to acknowledge a write"), refusal);
      assertEquals("1", strict.get("a").text().orElseThrow(), "reads go on");
      strict.alter(spec -> spec.with(Acknowledgement.SYNC.orContinue()));
      assertTrue(strict.put("a", "3").isApplied(), "the running replicas hear of it");
    } finally {
      cluster.start(3);
    }
    assertTrue(strict.put("a", "2").isApplied());
    gamut.dropTable("strict");
    gamut.dropTable("going");
  }
}

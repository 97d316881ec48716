package dev.gamut.integration;

import static dev.gamut.model.ConflictPolicy.SIBLINGS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Table;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.testkit.GamutCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Programs open the tables that they need, whoever comes first.
@GamutCluster(nodes = 3, shared = true)
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class OpenTableTest {
  private static void refused(Gamut gamut, TableSpec spec, String difference) {
    Exception thrown =
        assertThrows(GamutException.TableExistsException.class, () -> gamut.openTable(spec));
    String message = String.valueOf(thrown.getMessage());
    assertTrue(message.contains(difference), message);
  }

  @Test
  void aTableIsMadeOnceAndFoundWithWhatItHolds(Gamut gamut) {
    TableSpec spec = TableSpec.leaderless("open-once");
    gamut.openTable(spec).put("alice", "3 apples");
    assertEquals("3 apples", gamut.openTable(spec).get("alice").text().orElseThrow());
    TableSpec made = gamut.table("open-once").spec();
    assertEquals(List.of(8, 3), List.of(made.partitionCount(), made.replicaCount()));
    assertEquals(Quorums.majorities(3), made.quorums());
  }

  @Test
  void aTableHasAsManyReplicasAsThereAreNodesUpToThree() {
    try (EmbeddedCluster cluster = Gamut.embedded()) {
      Gamut gamut = cluster.client();
      for (TableSpec spec :
          List.of(TableSpec.consensus("a"), TableSpec.leaderless("b"), TableSpec.local("c"))) {
        assertTrue(gamut.openTable(spec).put("k", "v").isApplied());
        assertEquals(1, gamut.table(spec.name()).spec().replicaCount());
      }
      assertThrows(
          GamutException.class, () -> gamut.openTable(TableSpec.consensus("d").withReplicas(3)));
    }
  }

  @Test
  void manyProgramsOpenItAtOnce(EmbeddedCluster cluster) throws Exception {
    int programs = 6;
    CyclicBarrier together = new CyclicBarrier(programs);
    List<Future<Boolean>> opened = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < programs; i++) {
        String address = cluster.addresses().get(i % 3);
        String key = "k" + i;
        opened.add(
            threads.submit(
                () -> {
                  try (Gamut gamut = Gamut.connect(address)) {
                    gamut.tables();
                    together.await();
                    Table table = gamut.openTable(TableSpec.consensus("open-together"));
                    return table.put(key, "v").isApplied();
                  }
                }));
      }
      for (Future<Boolean> one : opened) {
        assertTrue(one.get());
      }
    }
    assertEquals(programs, cluster.client().table("open-together").scan().stream().count());
  }

  @Test
  @Tag("slow")
  void aProgramThatStartsWhileTheCatalogHasNoLeaderWaitsForOne() throws Exception {
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3));
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Gamut gamut = cluster.client();
      gamut.tables();
      cluster.stop(2);
      cluster.stop(3);
      Future<Table> opened = threads.submit(() -> gamut.openTable(TableSpec.consensus("early")));
      assertThrows(TimeoutException.class, () -> opened.get(3, TimeUnit.SECONDS));
      cluster.start(2);
      assertTrue(opened.get().put("k", "v").isApplied());
    }
  }

  @Test
  void whatIsThereWithOtherPropertiesIsNamedAndLeftAlone(Gamut gamut) {
    TableSpec spec = TableSpec.leaderless("open-other").withPartitions(4).withReplicas(2);
    gamut.openTable(spec).put("k", "v");
    refused(gamut, TableSpec.consensus("open-other"), "leaderless instead of consensus");
    refused(gamut, spec.byRange("m"), "partition by hash instead of range");
    refused(gamut, spec.withPartitions(5), "partitions 4 instead of 5");
    refused(gamut, spec.withReplicas(3), "replicas 2 instead of 3");
    refused(gamut, spec.lastWriterWins(), "siblings instead of last-writer-wins");
    refused(
        gamut,
        spec.with(new Quorums(2, 2, true, ConflictPolicy.SIBLINGS)),
        "sloppy false instead of true");
    assertEquals("v", gamut.openTable(TableSpec.leaderless("open-other")).get("k").text().get());
  }

  @Test
  void aSingleLeaderTableIsTakenAsItAcknowledgesWrites(Gamut gamut) {
    TableSpec events = TableSpec.singleLeader("open-events");
    TableSpec careful = events.with(Acknowledgement.semiSync(2));
    gamut.openTable(careful).put("k", "v");
    assertEquals("v", gamut.openTable(events).get("k").text().orElseThrow());
    refused(gamut, events.with(Acknowledgement.ASYNC), "acknowledge semi-sync instead of async");
  }

  @Test
  void aProgramWithAChangedSettingStartsAndTheTableIsAltered(Gamut gamut) {
    TableSpec hours = TableSpec.leaderless("open-logins").withTtl(Duration.ofHours(1));
    gamut.openTable(hours).put("k", "v");
    TableSpec days = hours.withTtl(Duration.ofDays(1));
    Table logins = gamut.openTable(days);
    assertEquals(Duration.ofHours(1).toMillis(), logins.spec().ttlMillis());
    logins.alter(spec -> spec.withTtl(Duration.ofDays(1)).with(new Quorums(1, 3, false, SIBLINGS)));
    assertEquals(days.ttlMillis(), logins.spec().ttlMillis());
    assertEquals(new Quorums(1, 3, false, SIBLINGS), logins.spec().quorums());
    logins.alter(spec -> spec.withTtl(Duration.ZERO));
    assertEquals(0, logins.spec().ttlMillis());
    assertThrows(IllegalArgumentException.class, () -> logins.alter(TableSpec::lastWriterWins));
  }

  @Test
  void aRangeTableMayBeDividedByItsFirstWriter(Gamut gamut) {
    TableSpec later = TableSpec.consensus("open-later").withPartitions(4).byRange();
    gamut.openTable(later).put("k", "v");
    assertEquals("v", gamut.openTable(later).get("k").text().orElseThrow());
    TableSpec divided = TableSpec.consensus("open-range").byRange("h", "p");
    gamut.openTable(divided);
    TableSpec made = gamut.openTable(divided).spec();
    assertEquals(PartitionBy.RANGE, made.partitionBy());
    assertEquals(3, made.partitionCount());
    refused(gamut, divided.byRange("h", "q"), "split at h,p instead of h,q");
  }
}

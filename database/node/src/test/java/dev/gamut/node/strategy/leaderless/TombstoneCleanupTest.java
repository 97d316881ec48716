package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.node.strategy.SlowDisk;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class TombstoneCleanupTest {
  private static final PartitionDescriptor PARTITION =
      new PartitionDescriptor(
          new PartitionId(7),
          new TableId(1),
          1,
          1,
          Bytes.utf8("a"),
          Bytes.utf8("x"),
          List.of(new NodeId(1), new NodeId(2)));

  private static final Value VALUE = Value.bytes(Bytes.utf8("v"));

  private static final int PAGE = 256;
  private static final int MANY = 20 * PAGE;

  private final SlowDisk disk = new SlowDisk();
  private final Store store = disk.store();
  private final LoneReplicaHost host = new LoneReplicaHost(new NodeId(1), disk.loop, store);
  private final List<String> collected = new ArrayList<>();
  private final TombstoneCleanup cleanup =
      new TombstoneCleanup(host, PARTITION, false, this::collect);

  /// Receives the callback that reports the removal of a page's tombstones.
  private Consumer<Runnable> removal = Runnable::run;

  /// Only notes what is to be collected: whoever is looked at again is collected again.
  private void collect(List<Bytes> encodedKeys, Frontier collectable, Runnable done) {
    encodedKeys.forEach(encodedKey -> collected.add(encodedKey.toUtf8() + " " + collectable));
    removal.accept(done);
  }

  private static Frontier upTo(long sequence) {
    return Frontier.ofRange(1, 1, sequence);
  }

  private static Item.Sibling sibling(long sequence, Value value) {
    return new Item.Sibling(
        new Version(HybridTime.ofMillis(sequence), new Dot(1, sequence)), value);
  }

  private static Item.Sibling tombstone(long sequence) {
    return sibling(sequence, Value.TOMBSTONE);
  }

  private void hold(String encodedKey, Item.Sibling... siblings) {
    Bytes key = StoreKeys.item(PARTITION.table(), Bytes.utf8(encodedKey));
    store.write(new Store.Batch().put(key, new Item(List.of(siblings), Frontier.EMPTY).encode()));
  }

  /// Stores [#MANY] items, of which every `interval`-th is a collectable, untracked tombstone.
  private void holdMany(int interval) {
    for (int i = 1; i <= MANY; i++) {
      hold(Text.format("b%05d", i), i % interval == 0 ? tombstone(i) : sibling(i, VALUE));
    }
    cleanup.addUntracked(upTo(MANY));
    cleanup.collectable(upTo(MANY));
  }

  /// Runs one maintenance interval, and returns what is collected in it.
  private List<String> swept(int requests) {
    disk.cool();
    cleanup.runMaintenance();
    for (int i = 0; i < requests; i++) {
      host.backpressure().countRequest();
    }
    return collectedSoon();
  }

  private List<String> collectedSoon() {
    disk.loop.pass(1_000 * SlowDisk.ROUND_NANOS);
    List<String> all = List.copyOf(collected);
    collected.clear();
    return all;
  }

  private List<String> sweptUpTo(long collectable) {
    cleanup.collectable(upTo(collectable));
    return swept(0);
  }

  @Test
  void findsTheTombstonesOfItsPartitionThatAreCollectable() {
    hold("Z", tombstone(1));
    hold("b", tombstone(2));
    hold("c", sibling(3, VALUE));
    hold("d", sibling(4, VALUE), tombstone(5));
    hold("e", tombstone(9));
    hold("x", tombstone(6));
    cleanup.addUntracked(upTo(9));
    assertEquals(List.of(), swept(0));
    assertEquals(List.of("b 1:1-8", "d 1:1-8"), sweptUpTo(8));
  }

  @Test
  void looksAgainOnlyOnceARemainingTombstoneIsCollectable() {
    hold("b", tombstone(5));
    cleanup.addUntracked(upTo(9));
    assertEquals(List.of(), sweptUpTo(3));
    assertEquals(List.of(), sweptUpTo(4));
    assertEquals(1, disk.reads());
    assertEquals(List.of("b 1:1-5"), sweptUpTo(5));
    assertEquals(List.of(), sweptUpTo(9));
    assertEquals(2, disk.reads());
  }

  @Test
  void tombstonesThatTheDotLogTracksCauseNoFurtherSweep() {
    hold("b", tombstone(2));
    hold("c", tombstone(6));
    cleanup.addUntracked(upTo(2));
    assertEquals(List.of("b 1:1-2"), sweptUpTo(2));
    assertEquals(List.of(), sweptUpTo(6));
  }

  @Test
  void nothingIsReadWhileAnUnreachableReplicaPreventsCollection() {
    for (int i = 10; i < 15; i++) {
      hold("b" + i, tombstone(i));
    }
    for (int i = 10; i < 15; i++) {
      cleanup.addUntracked(new Dot(1, i));
      assertEquals(List.of(), sweptUpTo(9));
    }
    assertEquals(0, disk.reads());
    assertEquals(5, sweptUpTo(14).size());
  }

  @Test
  void findsTheLaterOfTwoTombstonesOfAKeyTheNextTime() {
    hold("b", tombstone(5), tombstone(7));
    cleanup.addUntracked(upTo(7));
    assertEquals(List.of("b 1:1-6"), sweptUpTo(6));
    hold("b", tombstone(7));
    assertEquals(List.of("b 1:1-7"), sweptUpTo(7));
  }

  @Test
  void looksAgainWhenSomethingBecomesDueWhileItReads() {
    disk.cool();
    cleanup.addUntracked(upTo(4));
    cleanup.collectable(upTo(5));
    cleanup.runMaintenance();
    hold("b", tombstone(5));
    cleanup.addUntracked(new Dot(1, 5));
    cleanup.runMaintenance();
    assertEquals(List.of(), collectedSoon());
    assertEquals(List.of("b 1:1-5"), swept(0));
  }

  @Test
  void anIdleLoopSweepsThePartitionInOneInterval() {
    holdMany(PAGE);
    assertEquals(MANY / PAGE, swept(5).size());
    assertEquals(MANY / PAGE, disk.reads());
  }

  @Test
  void aBusyLoopReadsOnePagePerIntervalWhereTombstonesAreSparse() {
    holdMany(PAGE);
    assertEquals(1, swept(100).size());
    assertEquals(1, swept(100).size());
    assertEquals(MANY / PAGE - 2, swept(0).size());
  }

  @Test
  void aBusyLoopKeepsSweepingWhereTombstonesAreDense() {
    holdMany(2);
    assertEquals(MANY / 2, swept(100).size());
  }

  @Test
  void aPageWaitsForTheRemovalOfThePreviousOne() {
    List<Runnable> pending = new ArrayList<>();
    removal = pending::add;
    holdMany(1);
    assertEquals(PAGE, swept(0).size());
    assertEquals(0, swept(0).size());
    pending.removeFirst().run();
    assertEquals(PAGE, collectedSoon().size());
    cleanup.close();
    pending.removeFirst().run();
    assertEquals(0, collectedSoon().size());
  }

  @Test
  void storePressureSlowsASweepDown() {
    holdMany(1);
    host.backpressure().pressure().reported(new NodeId(2), 70);
    int count = swept(0).size();
    assertTrue(count > PAGE && count < MANY / 2, count + " tombstones in a second");
  }

  @Test
  void aFullJournalGetsOnePagePerInterval() {
    holdMany(1);
    host.room = false;
    assertEquals(PAGE, swept(0).size());
  }
}

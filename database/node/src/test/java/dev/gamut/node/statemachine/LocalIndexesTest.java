package dev.gamut.node.statemachine;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import dev.gamut.storage.Store;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class LocalIndexesTest {
  private static final PartitionDescriptor PARTITION =
      new PartitionDescriptor(
          new PartitionId(1), new TableId(1), 1, 1, Bytes.EMPTY, null, List.of(new NodeId(1)));
  private static final IndexSpec FIRST = new IndexSpec(5, "a", List.of("a"));
  private static final IndexSpec SECOND = new IndexSpec(6, "a", List.of("b"));

  /// The items that were read are not all that the new index lacks.
  @Test
  void anIndexThatIsMadeAnewWhileItemsAreReadIsBuiltFromTheBeginning() {
    LocalIndexes indexes = new LocalIndexes(PARTITION, List.of(FIRST), 5);
    Bytes from = indexes.nextToBuild();
    indexes.define(List.of(SECOND));
    indexes.build(List.of(), null, new Store.Batch());
    assertEquals(from, indexes.nextToBuild());
    assertFalse(indexes.all().getFirst().isBuilt());
    indexes.build(List.of(), null, new Store.Batch());
    indexes.pageWritten();
    assertTrue(indexes.all().getFirst().isBuilt());
  }

  @Test
  void anIndexIsNotBuiltBeforeTheStoreHasItsLastPage() {
    LocalIndexes indexes = new LocalIndexes(PARTITION, List.of(FIRST), 5);
    indexes.nextToBuild();
    indexes.build(List.of(), null, new Store.Batch());
    assertFalse(indexes.all().getFirst().isBuilt());
    indexes.pageWritten();
    assertTrue(indexes.all().getFirst().isBuilt());
  }

  @Test
  void anIndexOfAnEarlierReleaseGetsItsMarkersOnceWhileItServes() {
    LocalIndexes indexes = new LocalIndexes(PARTITION, List.of(FIRST), 5);
    IndexAndExpiryEntries index = indexes.all().getFirst();
    index.load(Bytes.wrap(HexFormat.of().parseHex("010107")));
    assertTrue(index.isBuilt() && indexes.hasWork());

    assertEquals(StoreKeys.itemsFrom(PARTITION), indexes.nextToBuild());
    Value document = Value.document("{\"a\":[" + "0,".repeat(1_000) + "1]}");
    Item item = Item.of(new Version(HybridTime.ofMillis(1), new Dot(1, 1)), document);
    Bytes key = StoreKeys.item(PARTITION.table(), Bytes.utf8("k"));
    Store.Batch batch = new Store.Batch();
    indexes.build(List.of(new Store.Entry(key, item.encode())), null, batch);
    assertEquals("f06b", StoreKeys.positionOf(batch.changes().getFirst().key()).toHex());

    Bytes progress = requireNonNull(batch.changes().getLast().value());
    assertEquals("01010701", progress.toHex());
    index.load(progress);
    assertFalse(indexes.hasWork());
  }

  @Test
  void whatWasDroppedBeforeTheReplicaBeganIsTold() {
    LocalIndexes indexes = new LocalIndexes(PARTITION, List.of(), 5);
    assertTrue(indexes.isDropped(FIRST.id()));
    assertFalse(indexes.isDropped(SECOND.id()));
  }

  /// The node stops before it has cleaned up, and begins again with a catalog that has the index.
  @Test
  void aDroppedIndexIsNotBuiltOnceAnItemHasChangedWithoutIt() {
    LocalIndexes indexes = new LocalIndexes(PARTITION, List.of(FIRST), 5);
    Store.Batch batch = new Store.Batch();
    indexes.nextToBuild();
    indexes.build(List.of(), null, batch);
    assertTrue(isBuilt(batch));
    indexes.define(List.of());
    indexes.changed(Bytes.utf8("k"), null, null, batch);
    assertFalse(isBuilt(batch));
  }

  @Test
  void theScanForExpiredItemsStartsAfterDeletedNotesButBeforeNewOnes() {
    LocalIndexes indexes = new LocalIndexes(PARTITION, List.of(), 5);
    Bytes deleted = note(indexes, 1_000);
    Bytes remaining = note(indexes, 9_000);
    assertTrue(indexes.expiryNotes(null, 1).from().compareTo(deleted) <= 0);
    indexes.notesUntil(5_000, pageOf(remaining));

    Bytes from = indexes.expiryNotes(null, 1).from();
    assertTrue(from.compareTo(deleted) > 0, "the scan iterates over deleted notes");
    assertTrue(from.compareTo(remaining) <= 0, "the scan misses a note");

    Bytes addedDuringScan = note(indexes, 3_000);
    indexes.notesUntil(5_000, pageOf(remaining));
    indexes.expiryNotes(addedDuringScan.successor(), 1);
    indexes.notesUntil(5_000, pageOf(remaining));
    assertTrue(indexes.expiryNotes(null, 1).from().compareTo(addedDuringScan) <= 0);
  }

  /// Writes an item that expires, and returns the key of its note.
  private static Bytes note(LocalIndexes indexes, long ttlMillis) {
    Store.Batch batch = new Store.Batch();
    Item item = Item.of(Version.NONE, Value.text("v").withTtl(ttlMillis));
    indexes.changed(Bytes.utf8("k" + ttlMillis), null, item, batch);
    return batch.changes().getFirst().key();
  }

  private static Store.Page pageOf(Bytes note) {
    return new Store.Page(List.of(new Store.Entry(note, Bytes.EMPTY)), null);
  }

  private static boolean isBuilt(Store.Batch batch) {
    Map<Bytes, Bytes> held = new HashMap<>();
    for (Store.Batch.Change change : batch.changes()) {
      if (change.value() == null) {
        held.remove(change.key());
      } else {
        held.put(change.key(), change.value());
      }
    }
    return LocalIndexes.isBuilt(PARTITION, FIRST, held::get);
  }
}

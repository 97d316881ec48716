package dev.gamut.client.core.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableChange;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.ChangeRecord.ItemChange;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import dev.gamut.wire.Result.EncodedChange;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class ChangePageTest {
  private static Bytes at(long index) {
    return new PartitionPosition(index, 0, 0, Frontier.EMPTY).encode();
  }

  /// A table of many partitions, of which the first has this many small changes.
  private static ChangePosition position(int partitions) {
    TreeMap<PartitionId, Bytes> all = new TreeMap<>();
    for (int i = 1; i <= partitions; i++) {
      all.put(new PartitionId(i), at(0));
    }
    return ChangePosition.of(new TableId(1), all);
  }

  private static FollowedPartition partition(int changes, int valueSize) throws MalformedException {
    FollowedPartition partition =
        new FollowedPartition(
            new PartitionDescriptor(
                new PartitionId(1),
                new TableId(1),
                1,
                1,
                Bytes.EMPTY,
                null,
                List.of(new NodeId(1))),
            at(0),
            null);
    List<EncodedChange> records = new ArrayList<>();
    for (int i = 1; i <= changes; i++) {
      Item item = Item.of(ToyCluster.version(i), Value.bytes(Bytes.wrap(new byte[valueSize])));
      Bytes key = Key.of("k" + i).encodedKey(PartitionBy.HASH);
      List<ItemChange> change = List.of(new ItemChange(key, null, item));
      HybridTime time = HybridTime.ofMillis(i);
      records.add(new EncodedChange(at(i), new ChangeRecord(time, change, false, null).encode()));
    }
    partition.take(new Reply.PartitionChanges(records, at(changes), false, ""));
    return partition;
  }

  private static List<String> readAll(FollowedPartition partition, ChangePosition from)
      throws MalformedException {
    List<String> keys = new ArrayList<>();
    ChangePosition position = from;
    while (!partition.page.isEmpty()) {
      ChangePage page = new ChangePage(PartitionBy.HASH, position, ChangePage.SIZE_MAX);
      page.take(partition);
      long size = 0;
      for (TableChange change : page.changes()) {
        keys.add(change.key().partitionKey().toUtf8());
        size += change.position().toString().length();
      }
      assertTrue(size <= ChangePage.SIZE_MAX, "positions alone are longer: " + size);
      assertEquals(page.changes().getLast().position(), page.position());
      position = page.position();
    }
    return keys;
  }

  @Test
  void aPageEndsWhereAMessageWouldBeTooLong() throws MalformedException {
    List<String> keys = readAll(partition(900, 1), position(300));
    assertEquals(900, keys.size());
    assertEquals("k1", keys.getFirst());
    assertEquals("k900", keys.getLast());
  }

  /// Programs know by the version which changes they had, also those from before an upgrade.
  @Test
  void anExpiryHasTheVersionOfItsEntryUnlessThatPutsAnotherItem() throws MalformedException {
    FollowedPartition partition = partition(0, 0);
    Bytes key = Key.of("k").encodedKey(PartitionBy.HASH);
    Item old = Item.of(ToyCluster.version(1), Value.text("old").withTtl(5));
    Item other = Item.of(ToyCluster.version(9), Value.text("new"));
    long put = ToyCluster.version(1).time().millis();
    HybridTime time = HybridTime.ofMillis(put + 9);
    List<ItemChange> alone = List.of(new ItemChange(key, old, null));
    List<ItemChange> replaced =
        List.of(new ItemChange(key, old, null), new ItemChange(key, null, other));
    List<EncodedChange> records =
        List.of(
            new EncodedChange(at(7), new ChangeRecord(time, alone, false, null).encode()),
            new EncodedChange(at(9), new ChangeRecord(time, replaced, false, null).encode()));
    partition.take(new Reply.PartitionChanges(records, at(9), false, ""));
    ChangePage page = new ChangePage(PartitionBy.HASH, position(1), ChangePage.SIZE_MAX);
    page.take(partition);
    List<HybridTime> times =
        page.changes().stream().map(change -> change.version().time()).toList();
    assertEquals(List.of(time, HybridTime.ofMillis(put + 5), ToyCluster.version(9).time()), times);
  }

  @Test
  void aChangeThatIsLongerThanAPageComesAlone() throws MalformedException {
    assertEquals(List.of("k1", "k2"), readAll(partition(2, ChangePage.SIZE_MAX), position(1)));
  }
}

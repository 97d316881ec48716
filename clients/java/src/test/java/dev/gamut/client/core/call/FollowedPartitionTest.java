package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Reply;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.ChangeRecord.ItemChange;
import dev.gamut.model.ChangeWitness;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import dev.gamut.wire.Result.EncodedChange;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FollowedPartitionTest {
  private static final PartitionId ID = new PartitionId(1);
  private static final TableId TABLE = new TableId(1);
  private static final long ORDERED = 0;
  private static final long REPLICA = 4;
  private static final long OTHER_REPLICA = 3;

  @Test
  void aChangeSkippedByFailingOverAndBackIsNotARestore() throws MalformedException {
    for (int index = 9; index <= 14; index++) {
      ChangePosition back = poll(after(REPLICA, 10), at(OTHER_REPLICA, index), at(REPLICA, 13));
      assertFalse(detectsRestore(back, REPLICA, 10, 12));
      assertFalse(detectsRestore(poll(back, at(REPLICA, 14)), REPLICA, 10, 12));
    }
  }

  @Test
  void aChangeReadByAClientThatIgnoresWitnessesIsNotARestore() throws MalformedException {
    for (long origin : List.of(ORDERED, REPLICA)) {
      ChangePosition advanced = after(origin, 10).with(ID, at(origin, 12));
      assertFalse(detectsRestore(poll(advanced, at(origin, 13)), origin, 10, 12));
    }
  }

  @Test
  void aChangeInARangeThatWasEmptyIsARestore() throws MalformedException {
    for (long origin : List.of(ORDERED, REPLICA)) {
      ChangePosition idle = poll(after(origin, 10), at(origin, 11), at(origin, 13));
      assertTrue(detectsRestore(idle, origin, 10, 12));
    }
  }

  @Test
  void aMissingWitnessIsARestoreAfterFailingOverAndBack() throws MalformedException {
    ChangePosition back = poll(after(REPLICA, 10), at(OTHER_REPLICA, 11), at(REPLICA, 13));
    assertTrue(detectsRestore(back, REPLICA, 11, 12));
  }

  private static Bytes at(long origin, long index) {
    return new PartitionPosition(index, 0, origin, Frontier.EMPTY).encode();
  }

  private static ChangePosition after(long origin, int index) {
    Bytes next = at(origin, index);
    return ChangePosition.of(TABLE)
        .with(ID, next, ChangeWitness.of(next, HybridTime.ofMillis(index)));
  }

  /// Returns the position after empty pages with the given ends.
  private static ChangePosition poll(ChangePosition from, Bytes... ends) throws MalformedException {
    FollowedPartition partition = new FollowedPartition(descriptor(), next(from), null);
    ChangePosition position = from;
    for (Bytes end : ends) {
      partition.take(new Reply.PartitionChanges(List.of(), end, false, ""));
      position = partition.in(position);
    }
    return position;
  }

  /// Resumes in a log that has changes at two indexes.
  private static boolean detectsRestore(ChangePosition from, long origin, int first, int second)
      throws MalformedException {
    var partition = new FollowedPartition(descriptor(), next(from), from.witnesses().get(ID));
    List<EncodedChange> log = List.of(change(origin, first), change(origin, second));
    partition.take(new Reply.PartitionChanges(log, at(origin, 20), false, ""));
    return partition.isReplaced();
  }

  private static Bytes next(ChangePosition position) {
    return requireNonNull(position.partitions().get(ID));
  }

  private static PartitionDescriptor descriptor() {
    return new PartitionDescriptor(ID, TABLE, 1, 1, Bytes.EMPTY, null, List.of(new NodeId(1)));
  }

  private static EncodedChange change(long origin, int index) {
    Item item = Item.of(ToyCluster.version(index), Value.bytes(Bytes.EMPTY));
    var changes = List.of(new ItemChange(Key.of("k").encodedKey(PartitionBy.HASH), null, item));
    var record = new ChangeRecord(HybridTime.ofMillis(index), changes, false, null);
    return new EncodedChange(at(origin, index), record.encode());
  }
}

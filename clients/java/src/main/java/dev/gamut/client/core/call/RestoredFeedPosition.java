package dev.gamut.client.core.call;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.client.core.Reply;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.PartitionPosition;
import dev.gamut.wire.Operation.ReadChanges;
import dev.gamut.wire.Result.EncodedChange;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Finds the position at which a change feed reader resumes after a partition was restored from a
/// backup. That position is after all changes that are no newer than the last one read, which were
/// copied from the log that the reader has read. Later changes were written after the restore.
///
/// The times in a log increase, so this is a binary search.
final class RestoredFeedPosition {
  private final BiConsumer<Bytes, Consumer<Reply>> changes;
  private final long readMillis;
  private final Consumer<Bytes> found;

  /// The lower bound of the binary search: the log index up to which the reader has all changes.
  private long known;

  /// The upper bound of the binary search: the log index after which the reader has seen no change.
  private long end;

  /// @param changes reads the changes after a position
  /// @param readMillis the time of the last change that the reader has read
  private RestoredFeedPosition(
      BiConsumer<Bytes, Consumer<Reply>> changes, long readMillis, Consumer<Bytes> found) {
    this.changes = changes;
    this.readMillis = readMillis;
    this.found = found;
  }

  /// @param start the position before the first retained change
  /// @param found receives the position, or an earlier one if the partition becomes unreachable
  static void search(
      BiConsumer<Bytes, Consumer<Reply>> changes,
      Bytes start,
      long readMillis,
      Consumer<Bytes> found) {
    RestoredFeedPosition search = new RestoredFeedPosition(changes, readMillis, found);
    try {
      PartitionPosition from = PartitionPosition.read(start);
      if (from.isOfReplica()) {
        // In a leaderless partition, resume at the start: a replica's feed may repeat changes
        // anyway.
        found.accept(start);
        return;
      }
      search.known = from.index();
    } catch (MalformedException unused) {
      found.accept(start);
      return;
    }
    changes.accept(ReadChanges.FROM_NOW, search::begin);
  }

  private static Bytes at(long index) {
    return new PartitionPosition(index, 0, 0, Frontier.EMPTY).encode();
  }

  private void begin(Reply reply) {
    try {
      end = reply instanceof Reply.PartitionChanges all ? indexOf(all.next()) : known;
    } catch (MalformedException unused) {
      end = known;
    }
    look();
  }

  private void look() {
    if (known >= end) {
      found.accept(at(known));
    } else {
      long middle = (known + end) >>> 1;
      changes.accept(at(middle), reply -> answered(middle, reply));
    }
  }

  private void answered(long middle, Reply reply) {
    try {
      if (!(reply instanceof Reply.PartitionChanges page) || page.isGone()) {
        end = known;
      } else if (page.records().isEmpty()) {
        end = middle;
      } else {
        EncodedChange next = page.records().getFirst();
        boolean isKnown = ChangeRecord.decode(next.record()).time().millis() <= readMillis;
        known = isKnown ? PartitionPosition.read(next.position()).lastRead() : known;
        end = isKnown ? end : middle;
      }
    } catch (MalformedException unused) {
      end = known;
    }
    look();
  }

  private static long indexOf(Bytes position) throws MalformedException {
    return PartitionPosition.read(position).index();
  }
}

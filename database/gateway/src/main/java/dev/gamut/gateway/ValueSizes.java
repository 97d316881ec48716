package dev.gamut.gateway;

import dev.gamut.admin.LostWrites;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableChange;
import dev.gamut.model.Item;
import org.jspecify.annotations.Nullable;

/// Measures the values in calls and replies, so that small requests need not wait for large ones.
public final class ValueSizes {
  /// About what a core reads and writes in a millisecond.
  private static final long SMALL_MAX = 64 << 10;

  private ValueSizes() {}

  /// @param size bytes of a body, or of values
  public static boolean isLarge(long size) {
    return size > SMALL_MAX;
  }

  static boolean isLarge(Call call) {
    return isLarge(valuesOf(call));
  }

  /// Bytes of all values that a call writes.
  private static long valuesOf(@Nullable Call call) {
    return switch (call) {
      case Call.Named named -> valuesOf(named.write());
      case Call.ItemWrite write -> write.valueBytes();
      case null, default -> 0;
    };
  }

  /// Bytes of all values in a reply; 0 for what is no read.
  public static long of(Reply reply) {
    return switch (reply) {
      case Reply.Read(Item item, _) -> item == null ? 0 : size(item);
      case Reply.Page page -> page.rows().stream().mapToLong(row -> size(row.item())).sum();
      case Reply.Many many -> many.replies().stream().mapToLong(ValueSizes::of).sum();
      case Reply.Changes changes -> size(changes);
      case Reply.Conflicts listed -> LostWrites.valueBytes(listed);
      default -> 0;
    };
  }

  /// Each change is sent with a position, which is of all partitions.
  private static long size(Reply.Changes changes) {
    long size = (long) changes.changes().size() * changes.position().toString().length();
    for (TableChange change : changes.changes()) {
      size += change.before() == null ? 0 : size(change.before());
      size += change.after() == null ? 0 : size(change.after());
    }
    return size;
  }

  private static long size(Item item) {
    long size = 0;
    for (Item.Sibling sibling : item.siblings()) {
      size += sibling.value().bytes().length();
    }
    return size;
  }
}

package dev.gamut.gateway;

import dev.gamut.admin.LostWrites;
import dev.gamut.backup.item.ItemJsonFormat;
import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableChange;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Measures the values in calls and replies, so that small requests need not wait for large ones.
public final class CallPayloadSizes {
  /// The largest body or total of values, in bytes, that counts as small. One core parses and
  /// encodes about this much in a millisecond.
  private static final long SMALL_MAX = 64 << 10;

  private CallPayloadSizes() {}

  /// Returns whether a body or a total of values of this many bytes is large enough to delay other
  /// requests.
  public static boolean isLarge(long size) {
    return size > SMALL_MAX;
  }

  static boolean isLarge(Call call) {
    return isLarge(valuesOf(call));
  }

  /// Returns the total size in bytes of the values that a call writes.
  private static long valuesOf(@Nullable Call call) {
    return switch (call) {
      case Call.Named named -> valuesOf(named.write());
      case Call.ItemWrite write -> write.valueBytes();
      case null, default -> 0;
    };
  }

  /// Returns the total size in bytes of the values in a reply, or 0 if it is not the reply to a
  /// read.
  public static long of(Reply reply) {
    return switch (reply) {
      case Reply.Read(Item item, _) -> item == null ? 0 : size(item);
      case Reply.Page page -> page.rows().stream().mapToLong(row -> size(row.item())).sum();
      case Reply.Many many -> many.replies().stream().mapToLong(CallPayloadSizes::of).sum();
      case Reply.Changes changes -> size(changes);
      case Reply.Conflicts listed -> LostWrites.valueBytes(listed);
      default -> 0;
    };
  }

  /// Returns the number of bytes by which JSON escapes enlarge the values of a large reply. Most
  /// control characters take six bytes, so a page of zero-filled values grows sixfold.
  public static long jsonEscapes(Reply reply) {
    boolean isSentAsIs =
        reply instanceof Reply.Read(Item item, _) && item != null && item.siblings().size() == 1;
    return isSentAsIs || !isLarge(of(reply))
        ? 0
        : items(reply)
            .flatMap(item -> item.siblings().stream())
            .mapToLong(sibling -> jsonEscapes(sibling.value()))
            .sum();
  }

  private static long jsonEscapes(Value value) {
    if (value.kind() == Value.Kind.DOCUMENT) {
      return 0;
    }
    Bytes bytes = value.bytes();
    long growth = 0;
    for (int i = 0; i < bytes.length(); i++) {
      int each = bytes.get(i) & 0xff;
      if (each < ' ' && each != '\n' && each != '\r' && each != '\t') {
        growth += 5;
      }
    }
    // A value that is not UTF-8 is sent in base64.
    return growth == 0 || ItemJsonFormat.utf8(bytes) == null ? 0 : growth;
  }

  private static Stream<Item> items(Reply reply) {
    return switch (reply) {
      case Reply.Read(Item item, _) -> Stream.ofNullable(item);
      case Reply.Page page -> page.rows().stream().map(Reply.Row::item);
      case Reply.Many many -> many.replies().stream().flatMap(CallPayloadSizes::items);
      case Reply.Changes page ->
          page.changes().stream()
              .flatMap(
                  change ->
                      Stream.concat(
                          Stream.ofNullable(change.before()), Stream.ofNullable(change.after())));
      default -> Stream.empty();
    };
  }

  /// Returns the size of a page of changes: their old and new values, and a feed position for each.
  /// A position covers all partitions, so it can be large.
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

package dev.gamut.redis.data;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The stored items of a database, as commands read them. A method either waits for the items, or
/// throws [NotRead] so that its caller can fetch them and run the command again.
public interface RedisItemSource {
  /// Ends a command that needs items that have not been fetched. It is an [Error], so that `pcall`
  /// in a script does not catch it.
  final class NotRead extends Error {
    public NotRead() {
      super(null, null, false, false);
    }
  }

  /// Consecutive items.
  ///
  /// @param next where the following page starts; null at the end
  record Page(List<Reply.Row> rows, @Nullable Bytes next) {}

  /// Returns an item, or null if there is none.
  Item.@Nullable Sibling get(Key key);

  /// Fetches several items at once, ahead of the calls of [#get].
  void prefetch(List<Key> keys);

  /// Reads up to `count` internal items whose sort keys have a prefix, from a sort key on.
  Page scanInternal(String prefix, Bytes from, int count);

  /// Reads up to `count` items from an encoded key on, without their values.
  Page scanKeys(Bytes from, int count);

  /// Throws [NotRead] if this source does not wait, because a script is costly to run again.
  void beginScript();

  /// Waits until the node has memory for a large command.
  void reserveMemory();
}

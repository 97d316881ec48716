package dev.gamut.node.statemachine;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RedisItems;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Enforces the key locks of a Redis commit that is too large for one log entry, so that writes
/// through other interfaces do not interleave with it.
///
/// An unconditional put or delete of a locked key is applied, and counts as later than the commit.
/// It leaves a *skip* item, so that the commit does not overwrite the key. Any other write depends
/// on the value that the commit has yet to write, so its client must retry. Locks are items, and
/// thus survive failovers, migrations and restores.
public final class RedisLocks {
  public static final Result.Refused LOCKED =
      Result.Refused.forNow(Result.Reason.RECOVERING, "a large Redis command is writing the key");

  private static final Bytes HASHED_MARKER = RedisItems.PENDING.encodedKey(PartitionBy.HASH);
  private static final Bytes RANGED_MARKER = RedisItems.PENDING.encodedKey(PartitionBy.RANGE);

  private final boolean isOnlyPartition;
  private final AppliedItems items;
  private final PartitionFencingTokens fences;

  RedisLocks(PartitionDescriptor descriptor, AppliedItems items, PartitionFencingTokens fences) {
    this.isOnlyPartition = descriptor.from().isEmpty() && descriptor.to() == null;
    this.items = items;
    this.fences = fences;
  }

  /// Returns whether a command must be checked against the key locks of large Redis commits. It
  /// need not be if the table has several partitions, if no Redis command has written to it, or if
  /// the command deletes an expired item.
  boolean mayBlock(Command command) {
    return isOnlyPartition && fences.knowsExecutor() && command.id().client() != 0;
  }

  /// The lock that blocks an operation's key. It is held by a Redis commit that is too large for
  /// one log entry, and has yet to write that key.
  ///
  /// @param skips the encoded keys of the marker items to create if the operation overwrites the
  ///   locked key anyway. They make the commit skip the key, so that it does not undo that later
  ///   write
  record Lock(List<Bytes> skips) {}

  /// Passes the first Redis lock on the keys of an operation to `done`, or null if none is locked.
  void find(Operation operation, Store.Batch batch, Consumer<@Nullable Lock> done) {
    List<Bytes> keys =
        switch (operation) {
          case Operation.Write write -> List.of(write.encodedKey());
          case Operation.OfTransaction(TransactionRequest.Prepare it) -> foreignKeys(it.steps());
          case Operation.OfTransaction(TransactionRequest.Decide it) -> foreignKeys(it.steps());
          default -> List.of();
        };
    if (keys.isEmpty()) {
      done.accept(null);
      return;
    }
    readExisting(
        List.of(HASHED_MARKER, RANGED_MARKER),
        batch,
        markers -> {
          PartitionBy order =
              markers.containsKey(HASHED_MARKER) ? PartitionBy.HASH : PartitionBy.RANGE;
          if (markers.isEmpty()) {
            done.accept(null);
          } else {
            find(redisKeys(keys, order), order, batch, done);
          }
        });
  }

  private void find(
      List<Key> keys, PartitionBy order, Store.Batch batch, Consumer<@Nullable Lock> done) {
    readExisting(
        keys.stream().map(key -> RedisItems.lockOf(key).encodedKey(order)).distinct().toList(),
        batch,
        locks -> {
          Key locked =
              keys.stream()
                  .filter(key -> lists(locks.get(RedisItems.lockOf(key).encodedKey(order)), key))
                  .findFirst()
                  .orElse(null);
          if (locked == null) {
            done.accept(null);
            return;
          }
          List<Bytes> skips =
              List.of(
                  RedisItems.HAS_SKIPS.encodedKey(order),
                  RedisItems.skipOf(locked).encodedKey(order));
          readExisting(
              skips,
              batch,
              found ->
                  done.accept(
                      new Lock(skips.stream().filter(key -> !found.containsKey(key)).toList())));
        });
  }

  private static boolean lists(@Nullable Item lock, Key key) {
    return lock != null && RedisItems.locks(lock.single(), key);
  }

  private static List<Bytes> foreignKeys(List<Step> steps) {
    return RedisItems.isOfExecutor(steps)
        ? List.of()
        : steps.stream().map(Step::encodedKey).toList();
  }

  private static List<Key> redisKeys(List<Bytes> encodedKeys, PartitionBy order) {
    List<Key> keys = new ArrayList<>();
    for (Bytes encodedKey : encodedKeys) {
      try {
        Key key = Key.fromEncodedKey(order, encodedKey);
        if (key.sortKey().isEmpty()) {
          keys.add(key);
        }
      } catch (MalformedException _) {
        // A Redis executor cannot have locked a key that is malformed.
      }
    }
    return keys;
  }

  private void readExisting(List<Bytes> keys, Store.Batch batch, Consumer<Map<Bytes, Item>> done) {
    Map<Bytes, Item> found = new LinkedHashMap<>();
    items.visitAll(
        batch,
        new ArrayList<@Nullable Bytes>(keys),
        (index, item) -> {
          if (item != null) {
            found.put(keys.get(index), item);
          }
        },
        () -> done.accept(found));
  }
}

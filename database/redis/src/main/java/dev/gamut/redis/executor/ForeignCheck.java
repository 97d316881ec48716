package dev.gamut.redis.executor;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.command.ForeignWatch;
import dev.gamut.redis.command.WatchState;
import dev.gamut.wire.Intent;
import dev.gamut.wire.RedisItems;
import java.util.List;
import java.util.function.Function;

/// Checks watched keys of other databases by reading them.
///
/// A transaction that has locked the keys it writes is ordered at the start of this check. Its
/// writes appear later, so a watched key is read only after it has been seen unlocked.
final class ForeignCheck {
  private static final int READ_COUNT = 32;
  private static final long POLL_NANOS = 2_000_000;
  private static final long TIMEOUT_NANOS = 5_000_000_000L;

  /// Shorter, because a read can wait for a prepared transaction that waits for the caller's locks.
  private static final long LOCKED_TIMEOUT_NANOS = 1_000_000_000L;

  private final RedisHost host;
  private final String table;

  ForeignCheck(RedisHost host, String table) {
    this.host = host;
    this.table = table;
  }

  /// Returns [WatchState#UNKNOWN] if a key is locked or unavailable.
  ///
  /// @param holdsLocks whether other transactions may be waiting for the caller
  WatchState stateOf(List<ForeignWatch> watches, boolean holdsLocks) {
    for (int from = 0; from < watches.size(); from += READ_COUNT) {
      List<ForeignWatch> slice = watches.subList(from, Math.min(watches.size(), from + READ_COUNT));
      long timeout = host.withRoundTrips(holdsLocks ? LOCKED_TIMEOUT_NANOS : TIMEOUT_NANOS, 10);
      if (!awaitUnlocked(slice, holdsLocks, timeout)) {
        return WatchState.UNKNOWN;
      }
      List<Reply> replies = read(slice, each -> Key.of(each.key()), timeout);
      for (int i = 0; i < slice.size(); i++) {
        Item item = replies.get(i) instanceof Reply.Read(Item found, _) ? found : null;
        if (item == null && !isMissing(replies.get(i))) {
          return WatchState.UNKNOWN;
        }
        if (!slice.get(i).matches(item == null ? null : item.latest().single())) {
          return WatchState.CHANGED;
        }
      }
    }
    return WatchState.UNCHANGED;
  }

  /// To prevent deadlocks, a holder of locks waits only for tables whose names sort after its own.
  private boolean awaitUnlocked(List<ForeignWatch> watches, boolean holdsLocks, long timeoutNanos) {
    long startNanos = host.nanos();
    List<Reply> locks = read(watches, ForeignCheck::lockOf, timeoutNanos);
    for (int i = 0; i < watches.size(); i++) {
      ForeignWatch watch = watches.get(i);
      while (!isMissing(locks.get(i)) && isCommitting(watch, timeoutNanos)) {
        if ((holdsLocks && watch.table().compareTo(table) < 0)
            || host.nanos() - startNanos > timeoutNanos) {
          return false;
        }
        var _ =
            host.steps()
                .<Boolean>await(
                    done ->
                        host.loop().schedule(host.nanos() + POLL_NANOS, () -> done.accept(true)));
        locks = read(watches, ForeignCheck::lockOf, timeoutNanos);
      }
    }
    return true;
  }

  /// Without the pending marker, a lock is left over from an aborted commit.
  private boolean isCommitting(ForeignWatch watch, long timeoutNanos) {
    return !isMissing(read(List.of(watch), _ -> RedisItems.PENDING, timeoutNanos).getFirst());
  }

  private static Key lockOf(ForeignWatch watch) {
    return RedisItems.lockOf(Key.of(watch.key()));
  }

  private static boolean isMissing(Reply reply) {
    return (reply instanceof Reply.Read(Item item, _) && item == null)
        || (reply instanceof Reply.Failed(Failure failure)
            && failure.reason() == Failure.Reason.NO_SUCH_TABLE);
  }

  private List<Reply> read(
      List<ForeignWatch> watches, Function<ForeignWatch, Key> key, long timeoutNanos) {
    ReadTerms terms =
        new ReadTerms(Level.linearizable(), false, timeoutNanos).withIntent(Intent.INTERNAL);
    return host.steps()
        .awaitAll(
            watches,
            (each, done) ->
                host.call(
                    RedisHost.NODE, new Call.Get(each.table(), key.apply(each), terms), done));
  }
}

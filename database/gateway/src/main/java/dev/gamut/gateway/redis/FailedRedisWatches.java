package dev.gamut.gateway.redis;

import dev.gamut.base.Bytes;
import dev.gamut.redis.command.Job;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The keys for which a connection's `WATCH` has failed.
///
/// A client that receives the error usually returns the connection to its pool without `UNWATCH`,
/// and the next transaction is unrelated. A transaction is therefore aborted only if the client may
/// rely on the `WATCH`: it did not wait for the reply, or it has used one of the keys since.
final class FailedRedisWatches {
  private static final Comparator<TableKey> ORDER =
      Comparator.comparing(TableKey::table).thenComparing(TableKey::key);

  private final Set<TableKey> failed = new TreeSet<>(ORDER);
  private final Set<TableKey> reliedOn = new TreeSet<>(ORDER);

  private record TableKey(String table, Bytes key) {}

  /// @param isUnnoticed whether the client has continued without the reply
  void add(String table, List<Bytes> keys, boolean isUnnoticed) {
    keys.forEach(key -> (isUnnoticed ? reliedOn : failed).add(new TableKey(table, key)));
  }

  /// Forgets a key that a later `WATCH` has covered.
  void remove(String table, Bytes key) {
    failed.remove(new TableKey(table, key));
    reliedOn.remove(new TableKey(table, key));
  }

  void recordUse(String table, Job.Command command) {
    if (!failed.isEmpty()) {
      for (Bytes key : command.keys()) {
        TableKey used = new TableKey(table, key);
        if (failed.remove(used)) {
          reliedOn.add(used);
        }
      }
    }
  }

  boolean isReliedOn() {
    return !reliedOn.isEmpty();
  }
}

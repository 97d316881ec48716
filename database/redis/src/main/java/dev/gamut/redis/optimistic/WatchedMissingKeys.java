package dev.gamut.redis.optimistic;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Level;
import dev.gamut.model.Receipt;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.data.Absence;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.wire.RequestIntent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The keys that a connection has watched while they were missing. They have no version for a
/// commit to check, so `EXEC` first asks their replicas whether they have been written since.
/// Confined to the connection's event loop.
public final class WatchedMissingKeys {
  private static final Limit READ_COUNT = new Limit("redis.watch-read-count", 32, 1, 3);
  private static final Resp UNKNOWN =
      new Resp.Fault(
          "TRYAGAIN not executed: a watched key can no longer be checked, because the leader or"
              + " the table has changed or too many keys are watched: repeat the transaction from"
              + " WATCH");

  /// Stands for a key of a table that does not exist.
  private static final Absence NO_TABLE = new Absence(0, Version.NONE);

  private final Map<QualifiedRedisKey, Absence> watched = new LinkedHashMap<>();
  private boolean hasChanged;
  private boolean isUnknown;

  /// Returns whether `EXEC` has nothing to [#check].
  public boolean isEmpty() {
    return watched.isEmpty() && !hasChanged;
  }

  /// Starts to track the missing keys among the result of a `WATCH`.
  ///
  /// @param done receives the error, or null
  public void add(
      RedisTableClient tables,
      String principal,
      String table,
      List<Job.Watched> states,
      Consumer<@Nullable Resp> done) {
    List<QualifiedRedisKey> names =
        states.stream()
            .filter(each -> each.version().equals(Version.NONE))
            .map(each -> new QualifiedRedisKey(table, each.key()))
            .filter(name -> !watched.containsKey(name))
            .toList();
    Reader reader = new Reader(tables, principal, RequestIntent.WATCH);
    List<QualifiedRedisKey> unsettled = new ArrayList<>();
    BiConsumer<QualifiedRedisKey, Absence> first =
        (name, absence) -> {
          // A removal during the read can raise the bound above its position.
          if (absence.hasLastedSince(absence.position())) {
            watched.put(name, absence);
          } else {
            unsettled.add(name);
          }
        };
    reader.read(
        names,
        first,
        error -> {
          if (error == null) {
            reader.read(unsettled, watched::put, done);
          } else {
            done.accept(error);
          }
        });
  }

  /// Checks the keys for `EXEC`.
  ///
  /// @param done receives the reply of `EXEC`, or null if the transaction may run
  public void check(RedisTableClient tables, String principal, Consumer<@Nullable Resp> done) {
    new Reader(tables, principal, RequestIntent.REVALIDATE)
        .read(
            List.copyOf(watched.keySet()),
            (name, now) -> compare(watched.getOrDefault(name, now), now),
            error ->
                done.accept(
                    hasChanged ? Resp.NIL_ARRAY : error == null && isUnknown ? UNKNOWN : error));
  }

  private void compare(Absence before, Absence now) {
    if (before.equals(NO_TABLE) ? !now.isTracked() : !before.isTracked()) {
      return;
    }
    if (before.equals(NO_TABLE) || now.isComparableTo(before)) {
      hasChanged |= now.isWrittenSince(before.position());
      isUnknown |= !now.hasLastedSince(before.position());
    } else {
      // A node of release 0.5.0 may have become the leader.
      isUnknown |= now.isTracked() || now.equals(NO_TABLE);
    }
  }

  private final class Reader {
    private final RedisTableClient tables;
    private final String principal;
    private final ReadTerms terms;

    Reader(RedisTableClient tables, String principal, RequestIntent intent) {
      this.tables = tables;
      this.principal = principal;
      this.terms =
          new ReadTerms(Level.linearizable(), true, tables.timeoutNanos()).withIntent(intent);
    }

    /// Stops at the first key that exists, or cannot be read.
    void read(
        List<QualifiedRedisKey> left,
        BiConsumer<QualifiedRedisKey, Absence> missing,
        Consumer<@Nullable Resp> done) {
      if (left.isEmpty() || hasChanged) {
        done.accept(null);
        return;
      }
      List<QualifiedRedisKey> some = left.subList(0, READ_COUNT.cap(left.size()));
      tables.askAll(
          principal,
          some.stream().<Call>map(name -> new Call.Get(name.table(), name.key(), terms)).toList(),
          replies -> {
            for (int i = 0; i < some.size(); i++) {
              Reply reply = replies.get(i);
              if (reply instanceof Reply.Read(Item item, Receipt receipt)) {
                hasChanged |= item != null;
                if (item == null && receipt != null) {
                  missing.accept(some.get(i), Absence.of(receipt));
                }
              } else if (RedisTableClient.isFailed(reply, Failure.Reason.NO_SUCH_TABLE)) {
                missing.accept(some.get(i), NO_TABLE);
              } else {
                done.accept(tables.errorOf(reply));
                return;
              }
            }
            read(left.subList(some.size(), left.size()), missing, done);
          });
    }
  }
}

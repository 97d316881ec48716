package dev.gamut.redis.optimistic;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Level;
import dev.gamut.model.Receipt;
import dev.gamut.redis.data.Absence;
import dev.gamut.redis.data.RedisTableSnapshot;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.wire.RequestIntent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Reads the keys of a [OptimisticRedisTransaction], and accounts for the memory of their values.
final class OptimisticRedisReader {

  /// Keys that are read concurrently. Their sizes are unknown, and each can have 1 MiB.
  private static final Limit READ_COUNT = new Limit("redis.optimistic-read-count", 32, 1, 3);

  private static final long READ_SIZE_MAX = 16 << 20;

  /// The tables that the latest attempt did not find.
  final Set<String> missingTables = new HashSet<>();

  /// The latest report of each key that the attempt has found missing.
  final Map<QualifiedRedisKey, Absence> absences = new HashMap<>();

  private final RedisTableClient tables;
  private final OptimisticRedisJob job;
  private final LongSupplier leftNanos;
  private final Consumer<Resp> failed;

  /// The source of the attempt's reads from the job's table; null for linearizable reads.
  private @Nullable RedisTableSnapshot snapshot;

  private long heldBytes;

  /// @param failed receives the error of a read, in place of its items
  OptimisticRedisReader(
      RedisTableClient tables,
      OptimisticRedisJob job,
      LongSupplier leftNanos,
      Consumer<Resp> failed) {
    this.tables = tables;
    this.job = job;
    this.leftNanos = leftNanos;
    this.failed = failed;
  }

  /// Ends an attempt, and releases its memory and snapshot.
  void reset() {
    missingTables.clear();
    absences.clear();
    tables.holdRead(-heldBytes);
    heldBytes = 0;
    if (snapshot != null) {
      snapshot.close();
      snapshot = null;
    }
  }

  /// Starts an attempt that reads a snapshot, if one can be opened.
  void openSnapshot(Runnable done) {
    reset();
    RedisTableSnapshot.open(
        (call, replied) -> tables.ask(job.principal(), call, replied),
        job.table(),
        tables.random(),
        leftNanos.getAsLong(),
        opened -> {
          snapshot = opened;
          done.run();
        });
  }

  boolean hasSnapshot() {
    return snapshot != null;
  }

  void read(List<QualifiedRedisKey> names, Consumer<Map<QualifiedRedisKey, Item.Sibling>> done) {
    read(names, new HashMap<>(), done);
  }

  private void read(
      List<QualifiedRedisKey> left,
      Map<QualifiedRedisKey, Item.Sibling> found,
      Consumer<Map<QualifiedRedisKey, Item.Sibling>> done) {
    if (left.isEmpty()) {
      done.accept(found);
      return;
    }
    List<QualifiedRedisKey> some = left.subList(0, READ_COUNT.cap(left.size()));
    BiConsumer<QualifiedRedisKey, Consumer<Reply>> get =
        (name, replied) -> get(name, reply -> replied.accept(hold(reply)));
    RedisTableClient.sendAll(
        some,
        get,
        replies -> {
          Resp fault = take(some, replies, found);
          if (fault == null) {
            read(left.subList(some.size(), left.size()), found, done);
          } else {
            failed.accept(fault);
          }
        });
  }

  private void get(QualifiedRedisKey name, Consumer<Reply> done) {
    if (snapshot != null && name.table().equals(job.table())) {
      snapshot.get(name.key(), done);
      return;
    }
    boolean isValidated = job.names().size() > 1;
    ReadTerms terms =
        new ReadTerms(Level.linearizable(), isValidated, leftNanos.getAsLong())
            .withIntent(isValidated ? RequestIntent.REVALIDATE : RequestIntent.EXPLICIT);
    tables.ask(job.principal(), new Call.Get(name.table(), name.key(), terms), done);
  }

  /// The value of a single key is used immediately. Several are retained until all have arrived.
  private Reply hold(Reply read) {
    long size =
        job.names().size() > 1 && read instanceof Reply.Read(Item item, _) && item != null
            ? item.latest().single().value().bytes().length()
            : 0;
    if (!tables.holdRead(size)) {
      return Reply.Failed.of(
          Failure.Reason.OVERLOADED,
          "not executed: too many large values are being read concurrently");
    }
    heldBytes += size;
    return read;
  }

  /// Returns the error of a failed read, or null. A missing table is empty.
  private @Nullable Resp take(
      List<QualifiedRedisKey> names,
      List<Reply> replies,
      Map<QualifiedRedisKey, Item.Sibling> found) {
    for (int i = 0; i < names.size(); i++) {
      if (replies.get(i) instanceof Reply.Read(Item item, Receipt receipt)) {
        if (item != null) {
          found.put(names.get(i), item.latest().single());
        } else if (receipt != null) {
          absences.put(names.get(i), Absence.of(receipt));
        }
      } else if (RedisTableClient.isFailed(replies.get(i), Failure.Reason.NO_SUCH_TABLE)) {
        missingTables.add(names.get(i).table());
      } else {
        return tables.errorOf(replies.get(i));
      }
    }
    long size = 0;
    for (Item.Sibling each : found.values()) {
      size += each.value().bytes().length();
    }
    return size <= READ_SIZE_MAX
        ? null
        : new Resp.Fault(
            "ERR the values of one command are limited to 16 MiB in Gamut: use fewer keys");
  }

  /// Returns whether the keys that are missing now have been missing since an earlier read.
  boolean haveAbsencesLasted(Map<QualifiedRedisKey, Absence> before) {
    return absences.entrySet().stream()
        .allMatch(
            each -> {
              Absence earlier = before.get(each.getKey());
              Absence later = each.getValue();
              return !each.getKey().table().equals(job.table())
                  || (earlier != null
                      && later.isComparableTo(earlier)
                      && later.hasLastedSince(earlier.position()))
                  || later.equals(earlier);
            });
  }
}

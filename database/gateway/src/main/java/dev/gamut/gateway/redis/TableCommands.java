package dev.gamut.gateway.redis;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SliceScan;
import dev.gamut.client.core.SliceScan.Slice;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.core.call.ScanPlan;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Table;
import dev.gamut.model.Token;
import dev.gamut.redis.command.ScanOptions;
import dev.gamut.redis.data.RedisInternalKeys;
import dev.gamut.redis.data.RedisItemFormat;
import dev.gamut.redis.optimistic.RedisTableClient;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.RedisGlobPattern;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.RequestRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/// The commands for a whole database, which scan its table page by page. Items with a sort key have
/// no name that a Redis client could say, and are left out.
final class TableCommands {
  static final Map<String, Integer> ARITIES =
      Map.of("scan", -2, "keys", 2, "dbsize", 1, "randomkey", 1, "flushdb", -1, "flushall", -1);

  private static final int PAGE_COUNT = 1_000;
  private static final long KEYS_SIZE_MAX = 16 << 20;

  private final RedisTableAccess tables;
  private final RedisSession session;
  private final Consumer<Resp> done;
  private RequestIntent intent = RequestIntent.EXPLICIT;
  private boolean hasDeleted;
  private boolean needsValues;

  /// Takes a page, and says whether the next one is wanted.
  private interface Visitor {
    void visit(List<Reply.Row> rows, Runnable next);
  }

  TableCommands(RedisTableAccess tables, RedisSession session, Consumer<Resp> done) {
    this.tables = tables;
    this.session = session;
    this.done = done;
  }

  /// @throws RedisError for arguments that are wrong
  void run(RedisArguments in) {
    tables.requireOrdered(session.table());
    switch (in.command()) {
      case "scan" -> scan(ScanOptions.read(in));
      case "keys" -> keys(new RedisGlobPattern(in.next()));
      case "dbsize" -> count();
      case "randomkey" -> pick(ThreadLocalRandom.current().nextLong());
      default -> flush(in);
    }
  }

  /// @param atEnd called if the visitor has wanted all pages
  private void pages(
      String table, ScanRange range, PageRequest page, Visitor visitor, Runnable atEnd) {
    ReadTerms terms =
        new ReadTerms(Level.linearizable(), false, tables.timeoutNanos()).withIntent(intent);
    tables.ask(
        session.principal(),
        new SliceScan(new Call.Scan(table, range, page, terms), Slice.ALL, !needsValues),
        reply -> {
          if (reply instanceof Reply.Page read) {
            Table known = tables.table(table);
            boolean wantsInternal = range instanceof ScanRange.Sorted;
            Bytes resume =
                known == null || wantsInternal
                    ? read.resume()
                    : RedisInternalKeys.resume(known, range, read);
            visitor.visit(
                read.rows().stream()
                    .filter(row -> wantsInternal || row.key().sortKey().isEmpty())
                    .toList(),
                resume == null
                    ? atEnd
                    : () -> pages(table, range, page.after(resume), visitor, atEnd));
          } else if (RedisTableClient.isFailed(reply, Failure.Reason.NO_SUCH_TABLE)) {
            atEnd.run();
          } else {
            fail(reply);
          }
        });
  }

  /// Any other error would tell the caller of a partial flush that nothing changed.
  private void fail(Reply reply) {
    done.accept(
        hasDeleted
            ? new Resp.Fault(
                "UNKNOWN some keys were deleted, and the outcome for the others is unknown")
            : RedisTableAccess.fault(reply));
  }

  private void all(String table, Visitor visitor, Runnable atEnd) {
    pages(table, new ScanRange.All(), PageRequest.first(PAGE_COUNT), visitor, atEnd);
  }

  /// The page of a hash table that begins at a hash.
  private PageRequest from(long hash, int count) {
    Table table = tables.table(session.table());
    PageRequest page = PageRequest.first(count);
    return table == null || hash == 0 || table.spec().partitionBy() != PartitionBy.HASH
        ? page
        : page.after(ScanPlan.tokenAt(table.id(), Key.encodedToken(hash)));
  }

  private static long cursor(Reply.Row row) {
    return Token.of(row.key().partitionKey()) >>> ScanOptions.CURSOR_SHIFT;
  }

  private void scan(ScanOptions options) {
    tables.require(session.table(), RequestRules::hashCursor);
    intent = RequestIntent.HASH_CURSOR;
    needsValues = !options.type().isEmpty();
    int count = (int) Math.min(options.count(), PAGE_COUNT);
    List<Bytes> found = new ArrayList<>();
    int[] seen = {0};
    Visitor visitor =
        (rows, next) -> {
          for (Reply.Row row : rows) {
            // A key that shares its cursor with one before it comes again in the next page.
            if (seen[0]++ >= count && cursor(row) > options.cursor()) {
              done.accept(ScanOptions.page(cursor(row), found));
              return;
            }
            if (isWanted(row, options)) {
              found.add(row.key().partitionKey().unshared());
            }
          }
          next.run();
        };
    pages(
        session.table(),
        new ScanRange.All(),
        from(options.cursor() << ScanOptions.CURSOR_SHIFT, count + 1),
        visitor,
        () -> done.accept(ScanOptions.page(0, found)));
  }

  private static boolean isWanted(Reply.Row row, ScanOptions options) {
    return options.match().matches(row.key().partitionKey())
        && (options.type().isEmpty()
            || options.type().equals(RedisItemFormat.typeOf(row.item().latest().single().value())));
  }

  private void keys(RedisGlobPattern pattern) {
    List<Bytes> found = new ArrayList<>();
    long[] size = {0};
    Visitor visitor =
        (rows, next) -> {
          for (Reply.Row row : rows) {
            Bytes key = row.key().partitionKey();
            if (pattern.matches(key)) {
              found.add(key.unshared());
              size[0] += key.length() + RespReader.WORD_OVERHEAD;
            }
          }
          if (size[0] > KEYS_SIZE_MAX) {
            done.accept(new Resp.Fault("ERR too many keys match for one reply: use SCAN"));
          } else {
            next.run();
          }
        };
    ScanRange range =
        pattern.prefix().isEmpty() ? new ScanRange.All() : new ScanRange.Prefix(pattern.prefix());
    pages(
        session.table(),
        range,
        PageRequest.first(PAGE_COUNT),
        visitor,
        () -> done.accept(Resp.strings(Resp.Shape.ARRAY, found)));
  }

  private void count() {
    long[] count = {0};
    Visitor visitor =
        (rows, next) -> {
          count[0] += rows.size();
          next.run();
        };
    all(session.table(), visitor, () -> done.accept(Resp.of(count[0])));
  }

  /// One of the first keys from a hash on, or else from the start.
  private void pick(long hash) {
    Visitor visitor =
        (rows, next) -> {
          if (rows.isEmpty()) {
            next.run();
          } else {
            done.accept(
                Resp.of(
                    rows.get(ThreadLocalRandom.current().nextInt(rows.size()))
                        .key()
                        .partitionKey()));
          }
        };
    Runnable atEnd = hash == 0 ? () -> done.accept(Resp.NIL) : () -> pick(0);
    pages(session.table(), new ScanRange.All(), from(hash, 10), visitor, atEnd);
  }

  private void flush(RedisArguments in) {
    var _ = in.take("sync") || in.take("async");
    in.end();
    List<String> names =
        in.command().equals("flushall") ? session.databases() : List.of(session.table());
    List<String> there =
        names.stream()
            .filter(name -> name.equals(session.table()) || tables.table(name) != null)
            .toList();
    for (String name : there) {
      tables.requireOrdered(name);
      if (!session.mayAdminister(name)) {
        throw new RedisError(
            "NOPERM deleting all keys requires the admin privilege on table " + name);
      }
    }
    flush(there);
  }

  private void flush(List<String> left) {
    if (left.isEmpty()) {
      done.accept(Resp.OK);
      return;
    }
    String table = left.getFirst();
    all(
        table,
        (rows, next) -> delete(table, rows, next),
        () -> flushElements(table, () -> flush(left.subList(1, left.size()))));
  }

  /// A table that has lost its executor still has the elements of its large collections.
  private void flushElements(String table, Runnable next) {
    if (!tables.lacksExecutor(table)) {
      next.run();
      return;
    }
    ScanRange range =
        new ScanRange.Sorted(RedisInternalKeys.PARTITION_KEY, Bytes.wrap(new byte[1]), null);
    pages(
        table,
        range,
        PageRequest.first(PAGE_COUNT),
        (rows, more) -> delete(table, tables.lacksExecutor(table) ? rows : List.of(), more),
        next);
  }

  private void delete(String table, List<Reply.Row> rows, Runnable next) {
    WriteTerms terms = WriteTerms.within(tables.timeoutNanos());
    tables.askAll(
        session.principal(),
        rows.stream()
            .<Call>map(row -> new Call.Delete(table, row.key(), new Condition.Always(), terms))
            .toList(),
        replies -> {
          hasDeleted |= replies.stream().anyMatch(RedisTableClient::isDone);
          replies.stream()
              .filter(reply -> !RedisTableClient.isDone(reply))
              .findFirst()
              .ifPresentOrElse(this::fail, next);
        });
  }
}

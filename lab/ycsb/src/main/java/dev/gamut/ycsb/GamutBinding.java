package dev.gamut.ycsb;

import dev.gamut.base.Version;
import dev.gamut.client.ChangeResult;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.KeyRange;
import dev.gamut.client.Row;
import dev.gamut.client.Scan;
import dev.gamut.client.Table;
import dev.gamut.client.WriteResult;
import dev.gamut.model.Change;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.Vector;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.DBException;
import site.ycsb.Status;

/// Connects YCSB to Gamut: `-db dev.gamut.ycsb.GamutBinding`. A record is one JSON document.
///
/// YCSB creates one instance for each thread. They share one client. Properties:
///
/// - `gamut.nodes`: comma-separated node addresses. Default: `localhost:7400`.
/// - `gamut.partitions`: if the table does not exist, it is created as a consensus table with this
///   many range partitions. Default: 8.
@SuppressWarnings("NonApiType") // YCSB's interface requires HashMap.
public final class GamutBinding extends DB {
  private static final int PAGE_ITEMS_MAX = 10_000;
  private static final int LOGGED_FAILURES_MAX = 20;
  private static final System.Logger LOG = System.getLogger(GamutBinding.class.getName());
  private static final AtomicLong FAILURES = new AtomicLong();
  private static final SharedClient CLIENT = new SharedClient();

  private @Nullable Connection connection;
  private boolean writesAllFields;

  /// Creates a binding that connects in [#init].
  public GamutBinding() {}

  @Override
  public void init() throws DBException {
    writesAllFields = Boolean.parseBoolean(getProperties().getProperty("writeallfields"));
    try {
      connection = CLIENT.acquire(getProperties());
    } catch (GamutException | IllegalArgumentException failure) {
      throw new DBException("cannot open the Gamut table: " + failure.getMessage(), failure);
    }
  }

  @Override
  public void cleanup() {
    if (connection != null) {
      connection = null;
      CLIENT.release();
    }
  }

  @Override
  public Status read(
      String table, String key, @Nullable Set<String> fields, Map<String, ByteIterator> result) {
    return call(
        table,
        items -> {
          Optional<Value> document = items.get(key).value();
          document.ifPresent(found -> YcsbRecordCodec.decode(found, fields, result));
          return document.isPresent() ? Status.OK : Status.NOT_FOUND;
        });
  }

  @Override
  public Status scan(
      String table,
      String first,
      int count,
      @Nullable Set<String> fields,
      Vector<HashMap<String, ByteIterator>> result) {
    return call(table, items -> scan(items.scan(KeyRange.from(first)), count, fields, result));
  }

  /// Requests only as many items as are still missing. A page can be short before the range ends.
  private static Status scan(
      Scan<Row> scan,
      int count,
      @Nullable Set<String> fields,
      List<HashMap<String, ByteIterator>> result) {
    int missing = count;
    String next = null;
    do {
      int size = Math.min(missing, PAGE_ITEMS_MAX);
      Scan.Page<Row> page = next == null ? scan.page(size) : scan.page(size, next);
      for (Row row : page.items()) {
        HashMap<String, ByteIterator> record = new HashMap<>();
        YcsbRecordCodec.decode(row.value(), fields, record);
        result.add(record);
      }
      missing -= page.items().size();
      next = page.next().orElse(null);
    } while (missing > 0 && next != null);
    return Status.OK;
  }

  /// Changes the given fields and keeps the others. A table with totally ordered writes does this
  /// on the server; other tables need a read and a conditional write.
  @Override
  public Status update(String table, String key, Map<String, ByteIterator> values) {
    if (writesAllFields) {
      return insert(table, key, values);
    }
    return call(
        table,
        items ->
            connection().ordersWrites() ? change(items, key, values) : rewrite(items, key, values));
  }

  private static Status change(Table items, String key, Map<String, ByteIterator> values) {
    DocumentChange change = Change.none();
    for (Map.Entry<String, ByteIterator> field : values.entrySet()) {
      change = change.set(field.getKey(), YcsbRecordCodec.text(field.getValue()));
    }
    ChangeResult result = items.change(key, change);
    if (result.isDone()) {
      return Status.OK;
    }
    return result.version().equals(Version.NONE) ? Status.NOT_FOUND : failed(result.reason());
  }

  private static Status rewrite(Table items, String key, Map<String, ByteIterator> values) {
    Optional<Value> written =
        items.update(
            key,
            document -> {
              Map<String, ByteIterator> record = new HashMap<>();
              YcsbRecordCodec.decode(document, null, record);
              record.putAll(values);
              return YcsbRecordCodec.encode(record);
            });
    return written.isPresent() ? Status.OK : Status.NOT_FOUND;
  }

  @Override
  public Status insert(String table, String key, Map<String, ByteIterator> values) {
    return call(table, items -> status(items.put(Key.of(key), YcsbRecordCodec.encode(values))));
  }

  @Override
  public Status delete(String table, String key) {
    return call(table, items -> status(items.delete(key)));
  }

  private static Status status(WriteResult result) {
    return result.isApplied() ? Status.OK : failed(result.toString());
  }

  private Connection connection() {
    return Objects.requireNonNull(connection, "not initialized");
  }

  /// YCSB exits on an exception, so a failed call is returned as a status.
  private Status call(String table, Function<Table, Status> operation) {
    try {
      return operation.apply(connection().gamut().table(table));
    } catch (GamutException failure) {
      return failed(failure.toString());
    }
  }

  private static Status failed(String reason) {
    if (FAILURES.incrementAndGet() <= LOGGED_FAILURES_MAX) {
      LOG.log(System.Logger.Level.WARNING, "operation failed: {0}", reason);
    }
    return Status.ERROR;
  }

  /// @param ordersWrites whether the table has totally ordered writes
  private record Connection(Gamut gamut, boolean ordersWrites) {}

  /// Opens the connection for the first thread, and closes it after the last.
  private static final class SharedClient {
    private @Nullable Connection connection;
    private int users;

    synchronized Connection acquire(Properties properties) {
      if (connection == null) {
        connection = connect(properties);
      }
      users++;
      return connection;
    }

    synchronized void release() {
      if (--users == 0 && connection != null) {
        connection.gamut().close();
        connection = null;
      }
    }

    private static Connection connect(Properties properties) {
      String nodes = properties.getProperty("gamut.nodes", "localhost:7400");
      String name = properties.getProperty("table", "usertable");
      int partitions = Integer.parseInt(properties.getProperty("gamut.partitions", "8"));
      Gamut gamut = Gamut.connect(nodes.split(",", -1));
      try {
        if (gamut.tables().stream().noneMatch(table -> table.name().equals(name))) {
          gamut.openTable(YcsbTable.partitioned(TableSpec.consensus(name), partitions));
        }
        return new Connection(gamut, gamut.table(name).spec().strategy().ordersWrites());
      } catch (RuntimeException failure) {
        gamut.close();
        throw failure;
      }
    }
  }
}

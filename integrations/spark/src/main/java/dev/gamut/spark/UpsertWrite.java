package dev.gamut.spark;

import dev.gamut.base.Invariant;
import dev.gamut.client.Table;
import dev.gamut.connector.Upserts;
import dev.gamut.model.Key;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.write.BatchWrite;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.DataWriterFactory;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.Write;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.types.StructType;

/// Upserts the rows of a DataFrame. Repeating a task is harmless, but a job is not atomic.
record UpsertWrite(SourceOptions options, StructType schema) implements Write, BatchWrite {
  private static final int BATCH_COUNT = 1_000;
  private static final long BATCH_BYTES = 4 << 20;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final System.Logger LOG = System.getLogger(UpsertWrite.class.getName());
  private static final String MIXED_SORT_KEYS =
      "the sort key column has both null and empty values, which address the same item under one"
          + " key; replace one of them, for example with fillna, and write the rows again";

  /// Records how rows denote an item without a sort key. Spark distinguishes null from empty, so
  /// with both, rows whose keys are distinct in Spark could overwrite each other.
  ///
  /// This is not a record, because Kryo cannot serialize the fields of one.
  private static final class AbsentSortKeys implements WriterCommitMessage {
    static final AbsentSortKeys NONE = new AbsentSortKeys(false, false);

    private final boolean hasNull;
    private final boolean hasEmpty;

    AbsentSortKeys(boolean hasNull, boolean hasEmpty) {
      this.hasNull = hasNull;
      this.hasEmpty = hasEmpty;
    }

    AbsentSortKeys merge(AbsentSortKeys other) {
      return new AbsentSortKeys(hasNull || other.hasNull, hasEmpty || other.hasEmpty);
    }
  }

  private record Writers(SourceOptions options, StructType schema) implements DataWriterFactory {
    @Override
    public DataWriter<InternalRow> createWriter(int partition, long task) {
      return new Writer(
          new RowEncoder(options, schema),
          options.client().table(options.table()),
          options.connection().reloadsToken());
    }
  }

  @Override
  public BatchWrite toBatch() {
    return this;
  }

  @Override
  public DataWriterFactory createBatchWriterFactory(PhysicalWriteInfo info) {
    // Reports an unusable schema or table before any task starts.
    var unusedEncoder = new RowEncoder(options, schema);
    var unusedSpec = options.client().table(options.table()).spec();
    return new Writers(options, schema);
  }

  @Override
  public boolean useCommitCoordinator() {
    return false;
  }

  @Override
  public void commit(WriterCommitMessage[] messages) {
    AbsentSortKeys all = AbsentSortKeys.NONE;
    for (WriterCommitMessage message : messages) {
      all = all.merge((AbsentSortKeys) message);
    }
    // Rows of different batches cannot be compared, and need not have the same key.
    if (all.hasNull && all.hasEmpty) {
      LOG.log(System.Logger.Level.WARNING, MIXED_SORT_KEYS);
    }
  }

  @Override
  public void abort(WriterCommitMessage[] messages) {}

  private static final class Writer implements DataWriter<InternalRow> {
    private final RowEncoder encoder;
    private final Table table;
    private final boolean reloadsToken;

    /// Has only the last row of each key, so that a batch needs no consecutive round trips.
    private final Map<Key, Upserts.Write> batch = new LinkedHashMap<>();

    /// For each key of the batch that has no sort key, whether its row had null.
    private final Map<Key, Boolean> wasNull = new LinkedHashMap<>();

    private long bytes;
    private AbsentSortKeys absentSortKeys = AbsentSortKeys.NONE;

    Writer(RowEncoder encoder, Table table, boolean reloadsToken) {
      this.encoder = encoder;
      this.table = table;
      this.reloadsToken = reloadsToken;
    }

    @Override
    public void write(InternalRow row) throws IOException {
      Upserts.Write write = encoder.encode(row);
      if (write.key().sortKey().isEmpty()) {
        boolean isNull = encoder.hasNullSortKey(row);
        Boolean previous = wasNull.put(write.key(), isNull);
        Invariant.require(previous == null || previous == isNull, MIXED_SORT_KEYS);
        absentSortKeys = absentSortKeys.merge(new AbsentSortKeys(isNull, !isNull));
      }
      batch.put(write.key(), write);
      bytes += write.value().bytes().length();
      if (batch.size() >= BATCH_COUNT || bytes >= BATCH_BYTES) {
        flush();
      }
    }

    private void flush() throws IOException {
      List<Upserts.Write> writes = List.copyOf(batch.values());
      SortedMap<Integer, String> invalid = new TreeMap<>();
      long endNanos = System.nanoTime() + TIMEOUT.toNanos();
      try {
        new Upserts(table, reloadsToken, () -> endNanos - System.nanoTime())
            .apply(writes, (index, fault) -> fault.ifPresent(why -> invalid.put(index, why)));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while writing");
      }
      Map.Entry<Integer, String> first = invalid.firstEntry();
      if (first != null) {
        throw new IOException(
            "cannot write item " + writes.get(first.getKey()).key() + ": " + first.getValue());
      }
      batch.clear();
      wasNull.clear();
      bytes = 0;
    }

    @Override
    public WriterCommitMessage commit() throws IOException {
      flush();
      return absentSortKeys;
    }

    @Override
    public void abort() {}

    @Override
    public void close() {}
  }
}

package dev.gamut.spark;

import dev.gamut.client.Gamut;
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

  private record Writers(SourceOptions options, StructType schema, int taskCount)
      implements DataWriterFactory {
    @Override
    public DataWriter<InternalRow> createWriter(int partition, long task) {
      return new Writer(
          new RowEncoder(options, schema),
          options.client(),
          options.table(),
          options.connection().reloadsToken(),
          new SortKeyCollisions(taskCount));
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
    return new Writers(options, schema, info.numPartitions());
  }

  @Override
  public boolean useCommitCoordinator() {
    return false;
  }

  @Override
  public void commit(WriterCommitMessage[] messages) {
    SortKeyCollisions.checkJob(messages);
  }

  @Override
  public void abort(WriterCommitMessage[] messages) {}

  private static final class Writer implements DataWriter<InternalRow> {
    private final RowEncoder encoder;
    private final Gamut gamut;
    private final String table;
    private final boolean reloadsToken;
    private final SortKeyCollisions absentSortKeys;

    /// Has only the last row of each key, so that a batch needs no consecutive round trips.
    private final Map<Key, Upserts.Write> batch = new LinkedHashMap<>();

    private long bytes;

    Writer(
        RowEncoder encoder,
        Gamut gamut,
        String table,
        boolean reloadsToken,
        SortKeyCollisions absentSortKeys) {
      this.encoder = encoder;
      this.gamut = gamut;
      this.table = table;
      this.reloadsToken = reloadsToken;
      this.absentSortKeys = absentSortKeys;
    }

    @Override
    public void write(InternalRow row) throws IOException {
      Upserts.Write write = encoder.encode(row);
      if (encoder.hasSortColumn() && write.key().sortKey().isEmpty()) {
        absentSortKeys.add(write.key(), encoder.hasNullSortKey(row));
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
        new Upserts(gamut, table, reloadsToken, () -> endNanos - System.nanoTime())
            .apply(
                writes,
                (index, fault) ->
                    fault.ifPresent(why -> invalid.put(index, String.valueOf(why.getMessage()))));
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
      absentSortKeys.endBatch();
      bytes = 0;
    }

    @Override
    public WriterCommitMessage commit() throws IOException {
      flush();
      return absentSortKeys.endTask();
    }

    @Override
    public void abort() {}

    @Override
    public void close() {}
  }
}

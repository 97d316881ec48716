package dev.gamut.spark;

import dev.gamut.connector.Upserts;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

  private record Written() implements WriterCommitMessage {}

  private record Writers(SourceOptions options, StructType schema) implements DataWriterFactory {
    @Override
    public DataWriter<InternalRow> createWriter(int partition, long task) {
      return new Writer(
          new RowEncoder(options, schema),
          new Upserts(options.client().table(options.table()), TIMEOUT));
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
  public void commit(WriterCommitMessage[] messages) {}

  @Override
  public void abort(WriterCommitMessage[] messages) {}

  private static final class Writer implements DataWriter<InternalRow> {
    private final RowEncoder encoder;
    private final Upserts upserts;
    private final List<Upserts.Write> batch = new ArrayList<>();
    private long bytes;

    Writer(RowEncoder encoder, Upserts upserts) {
      this.encoder = encoder;
      this.upserts = upserts;
    }

    @Override
    public void write(InternalRow row) throws IOException {
      Upserts.Write write = encoder.encode(row);
      batch.add(write);
      bytes += write.value().bytes().length();
      if (batch.size() >= BATCH_COUNT || bytes >= BATCH_BYTES) {
        flush();
      }
    }

    private void flush() throws IOException {
      try {
        Map.Entry<Integer, String> invalid = upserts.apply(batch).firstEntry();
        if (invalid != null) {
          throw new IOException(
              "cannot write item " + batch.get(invalid.getKey()).key() + ": " + invalid.getValue());
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while writing");
      }
      batch.clear();
      bytes = 0;
    }

    @Override
    public WriterCommitMessage commit() throws IOException {
      flush();
      return new Written();
    }

    @Override
    public void abort() {}

    @Override
    public void close() {}
  }
}

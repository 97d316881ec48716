package dev.gamut.spark;

import dev.gamut.client.KeyRange;
import dev.gamut.client.Row;
import dev.gamut.client.Snapshot;
import dev.gamut.client.SnapshotSplit;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.read.Batch;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReader;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.connector.read.SupportsPushDownFilters;
import org.apache.spark.sql.connector.read.SupportsPushDownRequiredColumns;
import org.apache.spark.sql.sources.Filter;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;

/// Reads some columns and key ranges of a snapshot. Spark applies all filters to the result again.
record SparkSnapshotScan(
    SourceOptions options,
    StructType readSchema,
    List<KeyRange> ranges,
    SparkSnapshotLease snapshot)
    implements Scan, Batch {
  static final class Builder implements SupportsPushDownFilters, SupportsPushDownRequiredColumns {
    private final SourceOptions options;
    private final StructType schema;
    private final SparkSnapshotLease snapshot;
    private StructType required;
    private SparkKeyFilters keys = SparkKeyFilters.NONE;

    Builder(SourceOptions options, StructType schema, SparkSnapshotLease snapshot) {
      this.options = options;
      this.schema = schema;
      this.snapshot = snapshot;
      required = schema;
    }

    @Override
    public Filter[] pushFilters(Filter[] filters) {
      // The text of a binary key is in Base64, so it does not show where the key is stored.
      if (Collections.disjoint(
          List.of(schema.fieldNames()), List.of("_key_is_base64", "_sort_is_base64"))) {
        keys =
            SparkKeyFilters.of(
                List.of(filters), snapshot.use().spec(options.table()).partitionBy());
      }
      return filters;
    }

    @Override
    public Filter[] pushedFilters() {
      return keys.pushed().toArray(Filter[]::new);
    }

    @Override
    public void pruneColumns(StructType wanted) {
      required =
          new StructType(
              Stream.of(wanted.fieldNames()).map(schema::apply).toArray(StructField[]::new));
    }

    @Override
    public Scan build() {
      return new SparkSnapshotScan(options, required, keys.ranges(), snapshot);
    }
  }

  private static final class Task implements InputPartition {
    private static final long serialVersionUID = 1;

    private final String[] splits;

    /// Null on executors.
    private final transient @Nullable SparkSnapshotLease snapshot;

    Task(List<String> splits, SparkSnapshotLease snapshot) {
      this.splits = splits.toArray(String[]::new);
      this.snapshot = snapshot;
    }

    /// Renews the snapshot. The driver calls this method for every job that reads the partition,
    /// whereas it plans a query only once.
    @Override
    public String[] preferredLocations() {
      if (snapshot != null) {
        snapshot.renewForJob();
      }
      return new String[0];
    }
  }

  private record Readers(SourceOptions options, StructType schema)
      implements PartitionReaderFactory {
    @Override
    public PartitionReader<InternalRow> createReader(InputPartition task) {
      return new Reader(options, schema, List.of(((Task) task).splits).iterator());
    }
  }

  @Override
  public String description() {
    return "Gamut table "
        + options.table()
        + ", "
        + (ranges.size() == 1 ? ranges.getFirst() : ranges.size() + " key ranges");
  }

  @Override
  public Batch toBatch() {
    return this;
  }

  @Override
  public InputPartition[] planInputPartitions() {
    Snapshot open = snapshot.use();
    List<SnapshotSplit> splits =
        ranges.stream().flatMap(range -> open.splits(options.table(), range).stream()).toList();
    return options.tasks(splits).stream()
        .map(each -> new Task(each, snapshot))
        .toArray(InputPartition[]::new);
  }

  @Override
  public PartitionReaderFactory createReaderFactory() {
    return new Readers(options, readSchema);
  }

  /// Returns one row for each sibling.
  private static final class Reader implements PartitionReader<InternalRow> {
    private final SourceOptions options;
    private final RowDecoder decoder;
    private final Iterator<String> splits;
    private final ArrayDeque<InternalRow> decoded = new ArrayDeque<>();
    private Iterator<Row> rows = Collections.emptyIterator();

    Reader(SourceOptions options, StructType schema, Iterator<String> splits) {
      this.options = options;
      this.splits = splits;
      decoder = new RowDecoder(schema);
    }

    @Override
    public boolean next() {
      decoded.poll();
      while (decoded.isEmpty()) {
        if (rows.hasNext()) {
          Row row = rows.next();
          row.siblings()
              .forEach(sibling -> decoded.add(decoder.decode(row.key(), sibling.value())));
        } else if (splits.hasNext()) {
          rows = options.client().read(SnapshotSplit.parse(splits.next())).iterator();
        } else {
          return false;
        }
      }
      return true;
    }

    @Override
    public InternalRow get() {
      return decoded.element();
    }

    @Override
    public void close() {}
  }
}

package dev.gamut.spark;

import dev.gamut.base.Invariant;
import java.util.Set;
import org.apache.spark.sql.connector.catalog.SupportsRead;
import org.apache.spark.sql.connector.catalog.SupportsWrite;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.Write;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.jspecify.annotations.Nullable;

/// A table of a cluster with the schema of a DataFrame.
final class SparkTable implements SupportsRead, SupportsWrite {
  private final SourceOptions options;
  private final StructType schema;
  private final boolean isInferred;
  private @Nullable SparkSnapshotLease snapshot;

  /// @param snapshot null to take one for the first query
  SparkTable(
      SourceOptions options,
      StructType schema,
      boolean isInferred,
      @Nullable SparkSnapshotLease snapshot) {
    this.options = options;
    this.schema = SparkFieldMetadata.markFlagged(schema);
    this.isInferred = isInferred;
    this.snapshot = snapshot;
  }

  @Override
  public String name() {
    return "gamut." + options.table();
  }

  @Override
  @SuppressWarnings("deprecation") // Its replacement loses the metadata of nested fields.
  public StructType schema() {
    return schema;
  }

  @Override
  public Set<TableCapability> capabilities() {
    return Set.of(TableCapability.BATCH_READ, TableCapability.BATCH_WRITE);
  }

  @Override
  public synchronized ScanBuilder newScanBuilder(CaseInsensitiveStringMap unused) {
    snapshot = snapshot == null ? SparkSnapshotLease.of(options) : snapshot;
    return new SparkSnapshotScan.Builder(options, schema, snapshot);
  }

  @Override
  public WriteBuilder newWriteBuilder(LogicalWriteInfo info) {
    Invariant.require(
        !isInferred,
        "cannot insert into a view of table %s whose types were inferred, because Spark would round"
            + " the new values to them; declare the columns of the view, or write a DataFrame",
        options.table());
    return new WriteBuilder() {
      @Override
      public Write build() {
        // The optimizer drops the metadata of the columns that it replaces, as in dropDuplicates.
        return new UpsertWrite(
            options, (StructType) SparkFieldMetadata.merge(info.schema(), schema));
      }
    };
  }
}

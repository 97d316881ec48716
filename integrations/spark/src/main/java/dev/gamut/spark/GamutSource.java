package dev.gamut.spark;

import java.util.Map;
import java.util.UUID;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableProvider;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.sources.DataSourceRegister;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.jspecify.annotations.Nullable;

/// The data source `gamut`. See `docs/how-to/integrate/spark.md`.
///
/// Spark creates an instance for each `load` or `save`, so the snapshot from which a schema was
/// inferred is also the one that its DataFrame reads.
public final class GamutSource implements TableProvider, DataSourceRegister {
  private @Nullable SparkSnapshotLease inferredFrom;
  private @Nullable UUID cluster;

  @Override
  public String shortName() {
    return "gamut";
  }

  @Override
  public boolean supportsExternalMetadata() {
    return true;
  }

  @Override
  public StructType inferSchema(CaseInsensitiveStringMap given) {
    SourceOptions options = SourceOptions.of(given, null);
    cluster = options.cluster();
    inferredFrom = SparkSnapshotLease.of(options);
    return SchemaInference.infer(options, inferredFrom.use());
  }

  @Override
  public Table getTable(
      StructType schema, Transform[] partitioning, Map<String, String> properties) {
    SourceOptions options = SourceOptions.of(properties, cluster);
    // By the first query, a name may refer to another snapshot.
    boolean isNamed = inferredFrom == null && !options.snapshotName().isEmpty();
    return new SparkTable(
        options,
        schema,
        inferredFrom != null,
        isNamed ? SparkSnapshotLease.of(options) : inferredFrom);
  }
}

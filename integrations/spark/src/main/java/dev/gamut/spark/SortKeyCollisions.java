package dev.gamut.spark;

import dev.gamut.base.Invariant;
import dev.gamut.model.Key;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import org.apache.spark.sql.connector.write.WriterCommitMessage;

/// Detects rows with the same key, of which one has a null and one an empty sort key. They are
/// distinct in Spark, but overwrite each other. Each task has one instance.
///
/// A task compares the rows of a batch, and the driver compares hashes of the keys of all tasks.
final class SortKeyCollisions {
  /// Limits the hashes of either kind that a job sends to the driver to 8 MiB.
  private static final int JOB_HASHES_MAX = 1 << 20;

  private static final System.Logger LOG = System.getLogger(SortKeyCollisions.class.getName());
  private static final String PROBLEM =
      "the sort key column has both null and empty values, which address the same item under one"
          + " key; replace one of them, for example with fillna, and write the rows again";

  private final int hashesMax;
  private final Map<Key, Boolean> wasNullInBatch = new HashMap<>();
  private final LongStream.Builder nulls = LongStream.builder();
  private final LongStream.Builder empties = LongStream.builder();
  private long nullCount;
  private long emptyCount;

  /// This is not a record, because Kryo cannot serialize the fields of one.
  private static final class Hashes implements WriterCommitMessage {
    private final long[] nulls;
    private final long[] empties;
    private final boolean isPartial;

    Hashes(SortKeyCollisions task) {
      nulls = task.nulls.build().toArray();
      empties = task.empties.build().toArray();
      isPartial = Math.max(task.nullCount, task.emptyCount) > task.hashesMax;
    }
  }

  SortKeyCollisions(int taskCount) {
    hashesMax = Math.ceilDiv(JOB_HASHES_MAX, taskCount);
  }

  /// Records a row without a sort key, and fails if it collides with another row of the batch.
  void add(Key key, boolean isNull) {
    Boolean previous = wasNullInBatch.put(key, isNull);
    Invariant.require(previous == null || previous == isNull, PROBLEM);
    if (previous == null && (isNull ? ++nullCount : ++emptyCount) <= hashesMax) {
      UUID hash = UUID.nameUUIDFromBytes(key.partitionKey().toByteArray());
      (isNull ? nulls : empties)
          .add(hash.getMostSignificantBits() ^ hash.getLeastSignificantBits());
    }
  }

  void endBatch() {
    wasNullInBatch.clear();
  }

  WriterCommitMessage endTask() {
    return new Hashes(this);
  }

  /// Fails if rows collided. Logs a warning if they may have, but were too many to compare.
  static void checkJob(WriterCommitMessage[] messages) {
    List<Hashes> tasks = Arrays.stream(messages).map(Hashes.class::cast).toList();
    long[] nulls = tasks.stream().flatMapToLong(task -> Arrays.stream(task.nulls)).toArray();
    long[] empties = tasks.stream().flatMapToLong(task -> Arrays.stream(task.empties)).toArray();
    if (nulls.length == 0 || empties.length == 0) {
      return;
    }
    Arrays.sort(nulls);
    Invariant.require(
        Arrays.stream(empties).allMatch(hash -> Arrays.binarySearch(nulls, hash) < 0), PROBLEM);
    if (tasks.stream().anyMatch(task -> task.isPartial)) {
      LOG.log(System.Logger.Level.WARNING, PROBLEM);
    }
  }
}

package dev.gamut.redis.executor;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import java.util.List;

/// The final state of an executor's [WatchedKeys], with which its successor can commit the
/// transactions that span a leadership transfer. Immutable.
///
/// @param origin identifies the partition's log
/// @param lastCommit the log index of the executor's last confirmed commit
/// @param buckets the time of the last possible change in each bucket of keys
public record WatchHandover(
    long origin, long lastCommit, long firstMark, long endTime, List<Long> buckets) {
  boolean isUnchanged(int bucket, long mark) {
    long time = mark - firstMark;
    return buckets.size() == WatchedKeys.BUCKET_COUNT
        && buckets.get(bucket) <= time
        && time <= endTime;
  }

  /// Appends the form that [#read] decodes.
  public void write(ByteWriter out) {
    out.i64(origin).varint(lastCommit).i64(firstMark).varint(endTime).list(buckets, out::varint);
  }

  /// Decodes the result of [#write].
  public static WatchHandover read(ByteReader in) throws MalformedException {
    return new WatchHandover(
        in.i64(), in.varint(), in.i64(), in.varint(), in.list(1, ByteReader::varint));
  }
}

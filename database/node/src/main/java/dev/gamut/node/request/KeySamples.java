package dev.gamut.node.request;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.node.request.KeySampler.Sample;
import dev.gamut.wire.KeyLoad;
import dev.gamut.wire.NodeLoadMetrics;
import dev.gamut.wire.NodeLoadMetrics.PartitionLoad;
import java.util.Map;
import java.util.TreeMap;

/// The recently sampled keys of one partition, from one event loop or from all loops of a node.
final class KeySamples {
  /// The minimum number of sampled writes needed to report the share of appends, which are writes
  /// to a key above nearly all recently written keys.
  private static final int WRITES_MIN = 20;

  private final Map<Bytes, Requests> byKey = new TreeMap<>();
  private final Requests all = new Requests();
  private long seconds;
  private int written;
  private int appended;

  /// The estimated number of requests that a group of samples, such as those of one key,
  /// represents.
  private static final class Requests {
    private double reads;
    private double writes;

    private void add(double moreReads, double moreWrites) {
      reads += moreReads;
      writes += moreWrites;
    }

    private void add(Requests other) {
      add(other.reads, other.writes);
    }

    private double sum() {
      return reads + writes;
    }
  }

  /// Creates an empty set of key samples.
  ///
  /// @param seconds the length of the sampling period, including the current second
  KeySamples(long seconds) {
    this.seconds = seconds;
  }

  /// Adds a sampled request to the totals of its key and of the partition.
  ///
  /// @param requests the number of requests that the sample represents
  void add(Sample sample, double requests) {
    double writes = sample.isWrite() ? requests : 0;
    if (!sample.encodedKey().isEmpty()) {
      byKey
          .computeIfAbsent(sample.encodedKey(), _ -> new Requests())
          .add(requests - writes, writes);
    }
    all.add(requests - writes, writes);
  }

  /// Adds to the counts from which the share of writes in ascending key order is estimated.
  ///
  /// @param count the number of sampled writes that were compared with the keys of earlier seconds
  /// @param appends how many of them had a key above nearly all of those keys
  void addWrites(int count, int appends) {
    written += count;
    appended += appends;
  }

  KeySamples with(KeySamples other) {
    KeySamples sum = new KeySamples(Math.max(seconds, other.seconds));
    sum.add(this);
    sum.add(other);
    return sum;
  }

  private void add(KeySamples other) {
    other.byKey.forEach((key, more) -> byKey.computeIfAbsent(key, _ -> new Requests()).add(more));
    all.add(other.all);
    addWrites(other.written, other.appended);
  }

  /// Adds the samples to the metrics of a node's status, see [KeyLoad].
  ///
  /// @param keysMax the approximate maximum number of keys to report
  void putInto(PartitionId partition, int keysMax, Map<String, Long> figures) {
    long percent = written < WRITES_MIN ? 0 : 100L * appended / written;
    NodeLoadMetrics.put(
        partition,
        new PartitionLoad(perSecond(all.reads), perSecond(all.writes), percent),
        figures);
    Bytes last = Bytes.EMPTY;
    Requests group = new Requests();
    for (Map.Entry<Bytes, Requests> each : byKey.entrySet()) {
      if (group.sum() > 0 && group.sum() + each.getValue().sum() > all.sum() / keysMax) {
        put(partition, last, group, figures);
        group = new Requests();
      }
      group.add(each.getValue());
      last = each.getKey();
    }
    put(partition, last, group, figures);
  }

  private void put(
      PartitionId partition, Bytes encodedKey, Requests requests, Map<String, Long> figures) {
    KeyLoad.put(
        partition, encodedKey, perSecond(requests.reads), perSecond(requests.writes), figures);
  }

  private long perSecond(double requests) {
    return (long) Math.ceil(requests / seconds);
  }
}

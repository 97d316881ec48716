package dev.gamut.redis.executor;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.Value;
import dev.gamut.model.internal.SynchronousRows;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.data.IndexViolations;
import dev.gamut.redis.data.ItemWrite;
import dev.gamut.redis.data.RedisInternalKeys;
import dev.gamut.wire.RequestIntent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Tracks the unavailable partitions of a table's synchronous indexes, so that the executor does
/// not make all other commands wait for commits that cannot succeed.
///
/// After such a commit has failed, its index partitions are probed with reads in the background. A
/// partition counts as unavailable while its probe is overdue, and shortly after one has failed.
final class IndexAvailability {
  private static final long OVERDUE_NANOS = 500_000_000;
  private static final long PROBE_NANOS = 2_000_000_000;

  private final RedisHost host;
  private final Table table;
  private final Function<Key, @Nullable Value> stored;

  private final Map<PartitionId, Probe> suspected = new LinkedHashMap<>();

  /// The period in which a partition counts as unavailable.
  private record Suspicion(long fromNanos, long untilNanos, boolean isProbed) {
    static final Suspicion NONE = new Suspicion(Long.MAX_VALUE, Long.MIN_VALUE, false);
  }

  /// A read of a partition. Its response updates the suspicion from the event loop.
  private static final class Probe {
    volatile Suspicion suspicion = Suspicion.NONE;
  }

  /// @param stored returns the current value of a key, or null
  IndexAvailability(RedisHost host, Table table, Function<Key, @Nullable Value> stored) {
    this.host = host;
    this.table = table;
    this.stored = stored;
  }

  /// Returns whether writes change entries in a partition that is known to be unavailable.
  boolean rejects(List<ItemWrite> writes) {
    long now = host.nanos();
    suspected.values().removeIf(probe -> now > probe.suspicion.untilNanos());
    if (suspected.isEmpty()) {
      return false;
    }
    for (Map.Entry<PartitionId, Call> probe : probes(writes).entrySet()) {
      if (now >= suspicionOf(probe.getKey()).fromNanos()) {
        start(probe.getKey(), probe.getValue());
        return true;
      }
    }
    return false;
  }

  /// Starts to probe the index partitions of writes whose commit was unavailable.
  void suspect(List<ItemWrite> writes) {
    probes(writes).forEach(this::start);
  }

  /// Returns whether all partitions in which the writes change entries respond now.
  boolean confirm(List<ItemWrite> writes) {
    if (rejects(writes)) {
      return false;
    }
    List<Call> probes = new ArrayList<>(probes(writes).values());
    List<Reply> replies =
        host.steps().awaitAll(probes, (probe, done) -> host.call(RedisHost.NODE, probe, done));
    if (replies.stream().allMatch(Reply.Read.class::isInstance)) {
      return true;
    }
    suspect(writes);
    return false;
  }

  private Suspicion suspicionOf(PartitionId partition) {
    Probe probe = suspected.get(partition);
    return probe == null ? Suspicion.NONE : probe.suspicion;
  }

  private void start(PartitionId partition, Call read) {
    Suspicion before = suspicionOf(partition);
    if (before.isProbed()) {
      return;
    }
    long overdueNanos = host.nanos() + host.withRoundTrips(OVERDUE_NANOS, 3);
    Probe probe = new Probe();
    probe.suspicion =
        new Suspicion(Math.min(before.fromNanos(), overdueNanos), Long.MAX_VALUE, true);
    suspected.put(partition, probe);
    boolean _ =
        host.steps()
            .<Boolean>await(
                sent -> {
                  host.call(RedisHost.NODE, read, reply -> probe.suspicion = after(reply));
                  sent.accept(true);
                });
  }

  private Suspicion after(Reply reply) {
    return reply instanceof Reply.Read
        ? Suspicion.NONE
        : new Suspicion(host.nanos(), host.nanos() + PROBE_NANOS, false);
  }

  /// Returns a read of each index partition in which the writes add or remove an entry.
  private Map<PartitionId, Call> probes(List<ItemWrite> writes) {
    Map<PartitionId, Call> probes = new LinkedHashMap<>();
    List<Table> indexes = SynchronousIndex.tablesOf(host.catalog(), table);
    ReadTerms terms =
        new ReadTerms(Level.linearizable(), false, host.withRoundTrips(PROBE_NANOS, 4))
            .withIntent(RequestIntent.INTERNAL);
    for (ItemWrite write : indexes.isEmpty() ? List.<ItemWrite>of() : writes) {
      if (RedisInternalKeys.isInternal(write.key())) {
        continue;
      }
      Value before = stored.apply(write.key());
      for (Table rows : indexes) {
        for (Key row : changedRows(rows, write, before)) {
          PartitionId partition = rows.locate(row.encodedKey(rows.spec().partitionBy())).id();
          probes.putIfAbsent(partition, new Call.Get(rows.name(), row, terms));
        }
      }
    }
    return probes;
  }

  private static List<Key> changedRows(Table rows, ItemWrite write, @Nullable Value before) {
    SynchronousIndex index = requireNonNull(SynchronousIndex.of(rows.spec()));
    Set<Bytes> old = IndexViolations.entriesOf(index, write.key(), before);
    Set<Bytes> next = IndexViolations.entriesOf(index, write.key(), write.value());
    return Stream.concat(old.stream(), next.stream())
        .filter(
            entry ->
                old.contains(entry) != next.contains(entry)
                    && !entry.equals(SynchronousRows.OVERSIZED))
        .map(entry -> SynchronousRows.row(entry, write.key()))
        .toList();
  }
}

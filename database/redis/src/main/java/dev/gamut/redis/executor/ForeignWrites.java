package dev.gamut.redis.executor;

import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.redis.data.InternalKeys;
import dev.gamut.redis.data.ItemWrite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// Keeps a staged commit from overwriting what other interfaces write after it was staged. Such a
/// write is ordered after the commit, so the commit skips its key.
final class ForeignWrites {
  /// An item that is absent within this time before its expiration may have expired.
  private static final long CLOCK_SKEW_MILLIS = 1_000;

  private static final int READ_COUNT = 32;

  private final TableAccess access;
  private final LongSupplier stampMillis;

  private record State(Version version, long deadlineMillis) {}

  ForeignWrites(TableAccess access, LongSupplier stampMillis) {
    this.access = access;
    this.stampMillis = stampMillis;
  }

  /// Returns the writes with the current state of their keys.
  List<StagedWrites.Write> prepare(List<ItemWrite> writes) {
    long position =
        access.read(List.of(InternalKeys.PENDING), Level.linearizable(), 0).getFirst().position();
    Map<Key, State> states = read(writes.stream(), position);
    List<StagedWrites.Write> prepared = new ArrayList<>(writes.size());
    for (ItemWrite write : writes) {
      State state = states.get(write.key());
      prepared.add(new StagedWrites.Write(write, state == null ? 0 : state.deadlineMillis()));
    }
    return prepared;
  }

  /// Commits a marker, and the writes whose keys have not changed since they were staged.
  TableAccess.Commit commit(List<StagedWrites.Write> slice, HybridTime staged, ItemWrite marker) {
    Map<Key, State> states =
        read(slice.stream().map(StagedWrites.Write::write), access.lastCommit());
    long expiredMillis = stampMillis.getAsLong() + CLOCK_SKEW_MILLIS;
    List<ItemWrite> writes = new ArrayList<>();
    Map<Key, Condition> conditions = new LinkedHashMap<>();
    for (StagedWrites.Write each : slice) {
      Key key = each.write().key();
      State state = states.get(key);
      boolean hasChanged =
          state == null
              ? each.existsUntilMillis() > expiredMillis
              : state.version().time().compareTo(staged) > 0;
      if (hasChanged || each.write().equals(TableAccess.NO_CHANGE)) {
        continue;
      }
      writes.add(each.write());
      if (!InternalKeys.isInternal(key)) {
        conditions.put(
            key, state == null ? new Condition.Absent() : new Condition.VersionIs(state.version()));
      }
    }
    writes.add(marker);
    return access.commit(writes, conditions);
  }

  /// Reads the existing items of clients, as of a log position or later.
  private Map<Key, State> read(Stream<ItemWrite> writes, long position) {
    List<Key> keys =
        writes.map(ItemWrite::key).filter(key -> !InternalKeys.isInternal(key)).toList();
    Map<Key, State> states = new HashMap<>();
    for (int from = 0; from < keys.size(); from += READ_COUNT) {
      List<Key> some = keys.subList(from, Math.min(keys.size(), from + READ_COUNT));
      List<TableAccess.Read> reads = access.read(some, Level.eventual(), Long.MAX_VALUE);
      if (reads.stream().anyMatch(read -> read.position() < position)) {
        reads = access.read(some, Level.linearizable(), Long.MAX_VALUE);
      }
      for (int i = 0; i < some.size(); i++) {
        Item.Sibling item = reads.get(i).item();
        if (item != null) {
          states.put(some.get(i), new State(item.version(), item.deadlineMillis()));
        }
      }
    }
    return states;
  }
}

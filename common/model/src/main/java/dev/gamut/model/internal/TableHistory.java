package dev.gamut.model.internal;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The catalog's record of changes to the settings and names of tables. Nodes use it to reject
/// requests that were planned before a change, and clients to recognize retries that span one. It
/// is empty before catalog format 12. Immutable.
///
/// @param fences of existing tables that were altered or are locked
/// @param events oldest first; retained for as long as a client id can be valid
/// @param forgottenMillis the time of the latest drop or rename that was discarded early
public record TableHistory(
    SortedMap<TableId, Fence> fences, List<Event> events, long forgottenMillis) {
  public static final TableHistory EMPTY = new TableHistory(new TreeMap<>(), List.of(), 0);

  /// Exceeds the longest lifetime that [dev.gamut.model.OperationId#expiry] can encode.
  public static final long RETENTION_MILLIS = 37 * 3_600_000L;

  public static final int EVENT_COUNT_MAX = 256;

  /// The conditions under which nodes accept requests for a table.
  ///
  /// @param generation the [dev.gamut.model.NameGeneration] of the last alteration, which a caller
  ///   must know
  /// @param lock the catalog version that locked the table for a change of its name; 0 for none
  /// @param lockMillis how long the catalog leader waits before it releases that lock
  public record Fence(long generation, long lock, long lockMillis) {
    public static final Fence NONE = new Fence(0, 0, 0);

    public Fence unlocked() {
      return new Fence(generation, 0, 0);
    }
  }

  /// The ordinals are part of the catalog format.
  public enum Kind {
    ALTERED,
    RENAMED,
    DROPPED
  }

  /// A change of a table, with the name and TTL that it had before.
  public record Event(Kind kind, long millis, TableId table, String name, long ttlMillis) {
    public static Event of(Kind kind, long millis, Table before) {
      return new Event(kind, millis, before.id(), before.name(), before.spec().ttlMillis());
    }
  }

  public TableHistory {
    fences = Collections.unmodifiableSortedMap(new TreeMap<>(fences));
    events = List.copyOf(events);
  }

  public Fence fence(TableId table) {
    return fences.getOrDefault(table, Fence.NONE);
  }

  public TableHistory with(TableId table, Fence fence) {
    SortedMap<TableId, Fence> changed = new TreeMap<>(fences);
    changed.put(table, fence);
    changed.remove(table, Fence.NONE);
    return new TableHistory(changed, events, forgottenMillis);
  }

  /// Appends an event. A full history discards its oldest one.
  public TableHistory with(Event event) {
    List<Event> retained = new ArrayList<>(events);
    retained.removeIf(each -> each.millis < event.millis - RETENTION_MILLIS);
    long forgotten = forgottenMillis;
    if (retained.size() >= EVENT_COUNT_MAX) {
      Event discarded = retained.removeFirst();
      forgotten = discarded.kind == Kind.ALTERED ? forgotten : discarded.millis;
    }
    retained.add(event);
    return new TableHistory(fences, retained, forgotten);
  }

  public void write(ByteWriter out) {
    out.varint(fences.size());
    fences.forEach(
        (table, fence) ->
            out.varint(table.value())
                .varint(fence.generation)
                .varint(fence.lock)
                .varint(fence.lockMillis));
    out.varint(events.size());
    for (Event event : events) {
      out.u8(event.kind.ordinal()).varint(event.millis).varint(event.table.value());
      out.text(event.name).varint(event.ttlMillis);
    }
    out.varint(forgottenMillis);
  }

  public static TableHistory read(ByteReader in) throws MalformedException {
    SortedMap<TableId, Fence> fences = new TreeMap<>();
    for (int left = in.count(4); left > 0; left--) {
      fences.put(new TableId(in.natural()), new Fence(in.varint(), in.varint(), in.varint()));
    }
    return new TableHistory(fences, in.list(5, TableHistory::readEvent), in.varint());
  }

  private static Event readEvent(ByteReader in) throws MalformedException {
    Kind kind = in.constant("kind of a table event", Kind.values());
    return new Event(kind, in.varint(), new TableId(in.natural()), in.text(), in.varint());
  }
}

package dev.gamut.node.catalog;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.OperationId;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.node.statemachine.MigratedWriteOutcomes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Records that a table was dropped, renamed or replaced, with the sequence numbers that clients
/// had used for writes to it, so that their retries can be recognized. Only [FormerWrites] modifies
/// the collections.
///
/// The catalog's partition retains these state records for 37 hours. Fields without a type are
/// varints:
///
///     departures   last number · has client IDs from before catalog format 12 u8
///     departure/N  1 u8 · N · catalog version · time ms · name text · table · lost u8 · copies
///                  · count · pending node… · SequenceWindow; client + 2^62 is possibly rejected
///                  · definition, if present
///
/// @param version the catalog version in which the table lost the name
/// @param isLost whether some write numbers of the client IDs granted before `millis` are
///   permanently missing from this record
/// @param copies the minimum number of nodes that knew the number of each applied write, minus the
///   nodes that can no longer report theirs
/// @param pending the nodes that have yet to report the write numbers that they know
/// @param definition the table, if it has left the catalog and a pending node may need to start its
///     replicas to read their write numbers
public record NameDeparture(
    long number,
    long version,
    long millis,
    String name,
    TableId table,
    boolean isLost,
    int copies,
    List<NodeId> pending,
    SortedMap<Long, SequenceWindow> clients,
    @Nullable Table definition) {
  private static final int FORMAT = 1;

  /// Returns whether a write may have reached the table before it was dropped, renamed or replaced,
  /// according to the write numbers that the nodes have reported. A write that the table rejected
  /// counts too.
  boolean mayHaveReceived(WriteName write) {
    return window(clients, write.client()).contains(write.sequence())
        || window(clients, MigratedWriteOutcomes.ATTEMPTED + write.client())
            .contains(write.sequence());
  }

  /// Returns the highest write number that a client used in the dropped, renamed or replaced table,
  /// applied or not, as far as the nodes have reported.
  long highestOf(long client) {
    return Math.max(
        window(clients, client).highest(),
        window(clients, MigratedWriteOutcomes.ATTEMPTED + client).highest());
  }

  /// Returns whether the write numbers that the nodes have reported show that the former table
  /// applied a write. A summarized range can include unused numbers, so it counts only if the write
  /// is among the client's most recent ones.
  boolean hasApplied(OperationId id) {
    SequenceWindow applied = window(clients, id.client());
    return applied.containsExactly(id.sequence())
        || (applied.highest() - id.sequence() < SequenceWindow.RECENT
            && applied.contains(id.sequence()));
  }

  /// Returns whether the table may have applied a write. Unlike [#hasApplied], this is also true if
  /// the write's number may be among those that were summarized or discarded.
  boolean mayHaveApplied(OperationId id) {
    return window(clients, id.client()).contains(id.sequence())
        || (follows(id) && (copies == 0 || isEvicted(id)));
  }

  /// Returns whether this record may have been shrunk to only the highest write number that the
  /// table applied for the client of `id`, so that it cannot tell which lower ones were applied.
  boolean isSummarized(OperationId id) {
    return isLost && follows(id);
  }

  private boolean follows(OperationId id) {
    return millis > OperationId.grantedMillis(id.expires());
  }

  private boolean isEvicted(OperationId id) {
    return mayHaveReceived(MigratedWriteOutcomes.evictionOf(id));
  }

  private static SequenceWindow window(Map<Long, SequenceWindow> windows, long key) {
    return windows.getOrDefault(key, SequenceWindow.EMPTY);
  }

  private static long clientOf(long key) {
    return key % MigratedWriteOutcomes.ATTEMPTED;
  }

  /// Returns whether this record may lack some write numbers that the client of `id` has used.
  boolean mayLack(OperationId id) {
    return isSummarized(id) || isEvicted(id);
  }

  int sizeBytes() {
    return clients.values().stream().mapToInt(SequenceWindow::sizeBytes).sum();
  }

  /// Removes from `report`, a node's list of the write numbers that each client used in the former
  /// table, those that this record already has or would discard. They then need not be sent to the
  /// catalog.
  ///
  /// @param instance the cluster's random instance ID, which is part of the client IDs that it
  ///   grants
  public void retainNew(SortedMap<Long, SequenceWindow> report, long instance) {
    long firstClient = isLost ? ClientIdAllocator.clientId(instance, 0, millis) : 0;
    report.keySet().removeIf(key -> isDiscarded(key, firstClient));
    report.replaceAll((key, used) -> used.without(window(clients, key)));
    report
        .tailMap(MigratedWriteOutcomes.ATTEMPTED)
        .replaceAll(
            (key, used) ->
                used.without(window(clients, clientOf(key)))
                    .without(window(report, clientOf(key))));
    report.values().removeIf(SequenceWindow.EMPTY::equals);
  }

  private static boolean isDiscarded(long key, long firstClient) {
    return key >= MigratedWriteOutcomes.ATTEMPTED && clientOf(key) < firstClient;
  }

  /// Returns a copy that is smaller by about `excessBytes`, if possible. The clients whose write
  /// numbers use the most space keep only their recent ones exactly, and a summary of the rest.
  NameDeparture shrunkBy(long excessBytes) {
    SortedMap<Long, SequenceWindow> retained = new TreeMap<>(clients);
    Map<Long, Integer> sizes = new TreeMap<>();
    clients.forEach((key, used) -> sizes.put(key, used.sizeBytes()));
    List<Map.Entry<Long, Integer>> bySize = new ArrayList<>(sizes.entrySet());
    bySize.sort(Map.Entry.comparingByValue());
    for (long left = excessBytes; left > 0 && !bySize.isEmpty(); ) {
      Map.Entry<Long, Integer> largest = bySize.removeLast();
      SequenceWindow recent = window(clients, largest.getKey()).limited(Long.MAX_VALUE);
      retained.put(largest.getKey(), recent);
      left -= largest.getValue() - recent.sizeBytes();
    }
    return new NameDeparture(
        number, version, millis, name, table, isLost, copies, pending, retained, definition);
  }

  /// Returns a smaller copy of this record that is marked as incomplete. For each client ID that
  /// the catalog granted before the table was dropped, renamed or replaced, the copy retains only
  /// the highest applied write number. Later IDs retain all their numbers. So do the random IDs
  /// that nodes issue without the catalog, because they sort after the granted ones.
  NameDeparture lost(long instance) {
    long firstClient = ClientIdAllocator.clientId(instance, 0, millis);
    SortedMap<Long, SequenceWindow> retained = new TreeMap<>(clients);
    retained.keySet().removeIf(key -> isDiscarded(key, firstClient));
    retained.headMap(firstClient).replaceAll((_, used) -> used.filled());
    return new NameDeparture(
        number, version, millis, name, table, true, copies, pending, retained, definition);
  }

  NameDeparture withLostReport() {
    return new NameDeparture(
        number,
        version,
        millis,
        name,
        table,
        true,
        Math.max(0, copies - 1),
        pending,
        clients,
        definition);
  }

  NameDeparture withoutDefinition() {
    return new NameDeparture(
        number, version, millis, name, table, isLost, copies, pending, clients, null);
  }

  /// Returns a copy without any write numbers. For every client ID granted before `nowMillis`, the
  /// table may then have applied any write.
  NameDeparture clearedAt(long nowMillis) {
    return new NameDeparture(
        number, version, nowMillis, name, table, true, 0, List.of(), new TreeMap<>(), null);
  }

  Bytes encode() {
    ByteWriter out = new ByteWriter().u8(FORMAT).varint(number).varint(version).varint(millis);
    out.text(name).varint(table.value()).bool(isLost).varint(copies);
    SequenceWindow.write(clients, out.list(pending, node -> out.varint(node.value())));
    if (definition != null) {
      definition.writeAll(out);
    }
    return out.take();
  }

  static NameDeparture decode(Bytes record) throws MalformedException {
    ByteReader in = new ByteReader(record);
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("unsupported format of a departure: " + format);
    }
    return new NameDeparture(
        in.varint(),
        in.varint(),
        in.varint(),
        in.text(),
        new TableId(in.natural()),
        in.bool(),
        in.natural(),
        new ArrayList<>(in.list(1, from -> new NodeId(from.natural()))),
        SequenceWindow.read(in),
        in.remaining() > 0 ? Table.readAll(in) : null);
  }
}

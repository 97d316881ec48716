package dev.gamut.node.catalog;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.OperationId;
import dev.gamut.model.TableId;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.node.statemachine.InheritedWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The loss of a name by a table, with the sequence numbers that clients had used in it. Only
/// [FormerWrites] modifies the collections.
///
/// @param version the catalog version in which the table lost the name
/// @param isLost whether the numbers of IDs granted before `millis` will never be complete
/// @param copies how many nodes have the number of each applied write, less the lost reports
/// @param pending the nodes that have yet to report their numbers
public record NameDeparture(
    long number,
    long version,
    long millis,
    String name,
    TableId table,
    boolean isLost,
    int copies,
    List<NodeId> pending,
    SortedMap<Long, SequenceWindow> clients) {
  private static final int FORMAT = 1;

  /// Returns whether a write may have been reported, even as rejected.
  boolean mayHaveReceived(WriteName write) {
    return window(clients, write.client()).contains(write.sequence())
        || window(clients, InheritedWrites.ATTEMPTED + write.client()).contains(write.sequence());
  }

  /// Returns the highest number that has been reported for a client.
  long highestOf(long client) {
    return Math.max(
        window(clients, client).highest(),
        window(clients, InheritedWrites.ATTEMPTED + client).highest());
  }

  /// Returns whether a replica has reported a write as applied, or as a recent finished one.
  boolean hasApplied(OperationId id) {
    SequenceWindow applied = window(clients, id.client());
    return applied.containsExactly(id.sequence())
        || (applied.highest() - id.sequence() < SequenceWindow.RECENT
            && applied.contains(id.sequence()));
  }

  /// Like [#hasApplied], but includes the numbers that were summarized or discarded.
  boolean mayHaveApplied(OperationId id) {
    return window(clients, id.client()).contains(id.sequence())
        || (follows(id) && (copies == 0 || isEvicted(id)));
  }

  /// Returns whether only the highest applied number of a client ID may remain.
  boolean isSummarized(OperationId id) {
    return isLost && follows(id);
  }

  private boolean follows(OperationId id) {
    return millis > OperationId.grantedMillis(id.expires());
  }

  private boolean isEvicted(OperationId id) {
    return mayHaveReceived(InheritedWrites.evictionOf(id));
  }

  private static SequenceWindow window(Map<Long, SequenceWindow> windows, long key) {
    return windows.getOrDefault(key, SequenceWindow.EMPTY);
  }

  private static long clientOf(long key) {
    return key % InheritedWrites.ATTEMPTED;
  }

  /// Returns whether the numbers of a client ID may be incomplete.
  boolean mayLack(OperationId id) {
    return isSummarized(id) || isEvicted(id);
  }

  int sizeBytes() {
    return clients.values().stream().mapToInt(SequenceWindow::sizeBytes).sum();
  }

  /// Removes the numbers of a report that would add nothing, or would not be retained.
  public void retainNew(SortedMap<Long, SequenceWindow> report, long instance) {
    long firstClient = isLost ? ClientGrants.clientId(instance, 0, millis) : 0;
    report.keySet().removeIf(key -> isDiscarded(key, firstClient));
    report.replaceAll((key, used) -> used.without(window(clients, key)));
    report
        .tailMap(InheritedWrites.ATTEMPTED)
        .replaceAll(
            (key, used) ->
                used.without(window(clients, clientOf(key)))
                    .without(window(report, clientOf(key))));
    report.values().removeIf(SequenceWindow.EMPTY::equals);
  }

  private static boolean isDiscarded(long key, long firstClient) {
    return key >= InheritedWrites.ATTEMPTED && clientOf(key) < firstClient;
  }

  /// Summarizes the largest windows, except for their recent numbers, to free the given space.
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
        number, version, millis, name, table, isLost, copies, pending, retained);
  }

  /// Retains only the highest applied number of each ID that the catalog granted before the change.
  /// Later IDs retain all their numbers. The random IDs of nodes sort after them.
  NameDeparture lost(long instance) {
    long firstClient = ClientGrants.clientId(instance, 0, millis);
    SortedMap<Long, SequenceWindow> retained = new TreeMap<>(clients);
    retained.keySet().removeIf(key -> isDiscarded(key, firstClient));
    retained.headMap(firstClient).replaceAll((_, used) -> used.filled());
    return new NameDeparture(number, version, millis, name, table, true, copies, pending, retained);
  }

  NameDeparture withLostReport() {
    return new NameDeparture(
        number, version, millis, name, table, true, Math.max(0, copies - 1), pending, clients);
  }

  /// Discards all numbers, which expires the IDs that were granted before the given time.
  NameDeparture clearedAt(long nowMillis) {
    return new NameDeparture(
        number, version, nowMillis, name, table, true, 0, List.of(), new TreeMap<>());
  }

  Bytes encode() {
    ByteWriter out = new ByteWriter().u8(FORMAT).varint(number).varint(version).varint(millis);
    out.text(name).varint(table.value()).bool(isLost).varint(copies);
    SequenceWindow.write(clients, out.list(pending, node -> out.varint(node.value())));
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
        SequenceWindow.read(in));
  }
}

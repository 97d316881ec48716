package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.model.internal.TableHistory;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The write numbers that one client has used in one partition, and how long they must be retained.
/// Immutable.
///
/// @param millis the expiry of the client's ID, or a later time
public record UsedWriteNumbers(SequenceWindow window, long millis) {
  /// Returns used write numbers for a client whose ID's expiry is unknown. The ID was granted by
  /// `millis` at the latest, which gives an upper bound.
  public static UsedWriteNumbers grantedBy(SequenceWindow window, long millis) {
    return new UsedWriteNumbers(window, millis + TableHistory.RETENTION_MILLIS);
  }

  /// Writes numbers by client ID: `windows · millis varint…`; see [SequenceWindow#write].
  public static void write(Map<Long, UsedWriteNumbers> clients, ByteWriter out) {
    SortedMap<Long, SequenceWindow> windows = new TreeMap<>();
    clients.forEach((client, used) -> windows.put(client, used.window));
    SequenceWindow.write(windows, out);
    new TreeMap<>(clients).values().forEach(used -> out.varint(used.millis));
  }

  public static SortedMap<Long, UsedWriteNumbers> read(ByteReader in) throws MalformedException {
    SortedMap<Long, UsedWriteNumbers> clients = new TreeMap<>();
    for (Map.Entry<Long, SequenceWindow> each : SequenceWindow.read(in).entrySet()) {
      clients.put(each.getKey(), new UsedWriteNumbers(each.getValue(), in.varint()));
    }
    return clients;
  }

  /// Reads stored parts, and combines those of each client.
  static SortedMap<Long, UsedWriteNumbers> readAll(List<Store.Entry> records)
      throws MalformedException {
    Map<Long, List<UsedWriteNumbers>> parts = new TreeMap<>();
    for (Store.Entry record : records) {
      read(new ByteReader(record.value()))
          .forEach((id, part) -> parts.computeIfAbsent(id, _ -> new ArrayList<>()).add(part));
    }
    SortedMap<Long, UsedWriteNumbers> clients = new TreeMap<>();
    parts.forEach((id, all) -> clients.put(id, unionOf(all)));
    return clients;
  }

  public static UsedWriteNumbers unionOf(List<UsedWriteNumbers> parts) {
    return new UsedWriteNumbers(
        SequenceWindow.unionOf(parts.stream().map(UsedWriteNumbers::window).toList()),
        parts.stream().mapToLong(UsedWriteNumbers::millis).min().orElseThrow());
  }
}

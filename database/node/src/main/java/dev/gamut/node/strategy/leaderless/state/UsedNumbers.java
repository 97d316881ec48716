package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.model.SequenceWindow;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The write numbers of one client in one partition. Immutable.
///
/// @param millis the time of the client's latest write
public record UsedNumbers(SequenceWindow window, long millis) {
  /// Writes numbers by client ID: `windows · millis varint…`; see [SequenceWindow#write].
  public static void write(Map<Long, UsedNumbers> clients, ByteWriter out) {
    SortedMap<Long, SequenceWindow> windows = new TreeMap<>();
    clients.forEach((client, used) -> windows.put(client, used.window));
    SequenceWindow.write(windows, out);
    new TreeMap<>(clients).values().forEach(used -> out.varint(used.millis));
  }

  public static SortedMap<Long, UsedNumbers> read(ByteReader in) throws MalformedException {
    SortedMap<Long, UsedNumbers> clients = new TreeMap<>();
    for (Map.Entry<Long, SequenceWindow> each : SequenceWindow.read(in).entrySet()) {
      clients.put(each.getKey(), new UsedNumbers(each.getValue(), in.varint()));
    }
    return clients;
  }
}

package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.model.SequenceWindow;
import dev.gamut.model.TableHistory;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The write numbers of one client in one partition. Immutable.
///
/// @param millis the expiry of the client's ID, or a later time
public record UsedNumbers(SequenceWindow window, long millis) {
  /// Returns numbers whose client ID is only known to have been granted by the given time.
  public static UsedNumbers grantedBy(SequenceWindow window, long millis) {
    return new UsedNumbers(window, millis + TableHistory.RETENTION_MILLIS);
  }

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

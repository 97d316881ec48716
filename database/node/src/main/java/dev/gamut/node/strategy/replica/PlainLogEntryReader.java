package dev.gamut.node.strategy.replica;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.node.statemachine.LogEntry;
import java.util.function.Consumer;

/// Reads a log of plain entries ([LogEntry#write]) from the journal, in order.
public final class PlainLogEntryReader {
  private static final Limit LOAD_SIZE = new Limit("replica.log-read-bytes", 1 << 20, 1, 1000);

  private final ReplicaHost host;
  private final long last;
  private final Consumer<LogEntry> sink;

  /// Prepares to read a replica's log from the journal.
  ///
  /// @param last the index of the last entry to read
  /// @param sink receives the entries in order
  public PlainLogEntryReader(ReplicaHost host, long last, Consumer<LogEntry> sink) {
    this.host = host;
    this.last = last;
    this.sink = sink;
  }

  /// Passes the entries from index `from` through the last one to the sink, and then calls `done`.
  ///
  /// @param onMissing called instead of `done` if entries are missing
  public void read(long from, Runnable done, Runnable onMissing) {
    if (from > last) {
      done.run();
      return;
    }
    host.readLog(
        from,
        last + 1,
        LOAD_SIZE.getInt(),
        records -> {
          if (records.isEmpty()) {
            onMissing.run();
            return;
          }
          long index = from;
          for (Bytes record : records) {
            sink.accept(decode(index++, record));
          }
          read(index, done, onMissing);
        });
  }

  private static LogEntry decode(long index, Bytes record) {
    try {
      return LogEntry.decode(index, record);
    } catch (MalformedException e) {
      throw new IllegalStateException("entry " + index + " cannot be read", e);
    }
  }
}

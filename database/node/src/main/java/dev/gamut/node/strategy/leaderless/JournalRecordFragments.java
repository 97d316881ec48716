package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.MalformedException;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.wire.frame.NodeIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Splits a record that exceeds a journal entry into consecutive entries, and reassembles them
/// during recovery. Only items that merge the siblings of several coordinators are that large.
///
///     format u8 = 5 · record size varint · offset varint · bytes
///
/// The record has the index of its last fragment. The other fragments are never applied, so the log
/// retains all of them until the record is in the store.
final class JournalRecordFragments implements Consumer<LogEntry> {
  private static final int FORMAT = 5;
  private static final int ENTRY_HEADER_BYTES = 10;

  private final long lastIndex;
  private final Consumer<LogEntry> sink;
  private final ByteWriter assembled = new ByteWriter();

  /// Prepares to reassemble the fragmented records of a log that is read during recovery.
  ///
  /// @param lastIndex the end of the log
  /// @param sink receives the entries, with reassembled records instead of fragments
  JournalRecordFragments(long lastIndex, Consumer<LogEntry> sink) {
    this.lastIndex = lastIndex;
    this.sink = sink;
  }

  /// Returns whether a peer's message of this size may be accepted. One that could need fragments
  /// is refused while the node can still be downgraded to release 0.5.0, which cannot read them.
  static boolean permitsMessage(ReplicaHost host, int bytes) {
    return bytes <= NodeIdentity.DEFAULT_PAYLOAD_SIZE_MAX
        || host.clusterVersion().isAtLeast(ClusterVersion.V0_6);
  }

  /// Returns whether a record might exceed an entry, without encoding it.
  static boolean mayBeNeeded(LeaderlessLogRecord record, int entryBytesMax) {
    return switch (record) {
      case LeaderlessLogRecord.Merge merge -> sizeBytes(merge.items()) > entryBytesMax / 2;
      case LeaderlessLogRecord.PartialMerge merge -> sizeBytes(merge.items()) > entryBytesMax / 2;
      default -> false;
    };
  }

  private static long sizeBytes(List<TransferredItem> items) {
    return items.stream().mapToLong(TransferredItem::sizeBytes).sum();
  }

  /// Returns the record itself if it fits into an entry, and otherwise its fragments.
  static List<Bytes> split(Bytes record, int entryBytesMax) {
    int size = record.length();
    if (ENTRY_HEADER_BYTES + size <= entryBytesMax) {
      return List.of(record);
    }
    List<Bytes> fragments = new ArrayList<>();
    int step = entryBytesMax / 4;
    for (int offset = 0; offset < size; offset += step) {
      Bytes part = record.slice(offset, Math.min(size, offset + step));
      fragments.add(new ByteWriter().u8(FORMAT).varint(size).varint(offset).raw(part).take());
    }
    return fragments;
  }

  /// Passes a recovered log entry to the sink, joining fragments into their record. Incomplete
  /// records are skipped. If the first fragments are missing, the record has already been applied;
  /// if the last ones are, it was never acknowledged.
  @Override
  public void accept(LogEntry entry) {
    if (entry.payload().isEmpty() || entry.payload().get(0) != FORMAT) {
      sink.accept(entry);
    } else if (add(entry)) {
      emit(entry, assembled.take());
    } else if (entry.index() == lastIndex) {
      // Applying an empty record lets the log continue after the fragments, and truncate them.
      emit(entry, new LeaderlessLogRecord.Merge(List.of()).encode());
    }
  }

  /// Appends a fragment to the record being reassembled, and returns whether the record is
  /// complete.
  private boolean add(LogEntry fragment) {
    try {
      ByteReader in = new ByteReader(fragment.payload());
      in.u8();
      int size = in.natural();
      int offset = in.natural();
      if (offset == 0) {
        assembled.clear();
      }
      return offset == assembled.size() && assembled.raw(in.rest()).size() == size;
    } catch (MalformedException e) {
      throw new IllegalStateException("entry " + fragment.index() + " cannot be read", e);
    }
  }

  private void emit(LogEntry last, Bytes record) {
    sink.accept(new LogEntry(last.index(), last.term(), last.time(), record));
  }
}

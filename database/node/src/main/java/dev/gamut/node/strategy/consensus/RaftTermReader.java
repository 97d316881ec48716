package dev.gamut.node.strategy.consensus;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.log.TermRuns.TermRun;
import dev.gamut.replication.raft.message.RaftMemberLists;
import dev.gamut.storage.journal.RecoveredGroup;
import dev.gamut.storage.journal.segment.GroupLog.EpochRun;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Recovers the terms of a group's log entries, and the timestamp of the last one. The journal
/// indexes the terms when it is opened, so only the last entry is read again. Reading more would
/// slow the start of a node with hundreds of groups.
public final class RaftTermReader {
  private static final int ONE_ENTRY = 1;
  private static final int PAGE_BYTES = 256 << 10;

  private final Log log;
  private final List<TermRun> runs = new ArrayList<>();
  private long lastIndex;
  private HybridTime lastTime = HybridTime.ZERO;

  /// Reads log entries, like [ReplicaHost#readLog].
  interface Log {
    void read(long from, long toExclusive, int bytesMax, Consumer<List<Bytes>> callback);
  }

  RaftTermReader(Log log) {
    this.log = log;
  }

  /// Returns the term of an encoded entry. It is the second varint in both entry formats, [Entry]
  /// and [LogEntry].
  public static long termOf(Bytes entry) {
    try {
      ByteReader in = new ByteReader(entry);
      in.varint();
      return in.varint();
    } catch (MalformedException e) {
      throw new IllegalStateException("an entry in the journal cannot be read", e);
    }
  }

  List<TermRun> runs() {
    return runs;
  }

  long lastIndex() {
    return lastIndex;
  }

  /// Returns the term of the last entry, or 0 if the log is empty.
  long lastTerm() {
    return runs.isEmpty() ? 0 : runs.getLast().term();
  }

  HybridTime lastTime() {
    return lastTime;
  }

  /// Loads the terms of a group's log and the timestamp of its last entry, and then calls `done`.
  ///
  /// @param group null if the journal has no records of the group
  /// @param onUnreadable called instead of `done` if the last entry cannot be read
  void read(@Nullable RecoveredGroup group, Runnable done, Runnable onUnreadable) {
    if (group == null || group.firstIndex() > group.lastIndex()) {
      done.run();
      return;
    }
    long last = group.lastIndex();
    log.read(
        last,
        last + 1,
        ONE_ENTRY,
        records -> {
          if (records.isEmpty()) {
            onUnreadable.run();
          } else {
            loadTerms(group, decode(last, records).getFirst());
            done.run();
          }
        });
  }

  private void loadTerms(RecoveredGroup group, Entry last) {
    for (EpochRun run : group.epochs()) {
      Invariant.check(
          lastTerm() < run.epoch(),
          "entry %d is of term %d, the one before of %d",
          run.firstIndex(),
          run.epoch(),
          lastTerm());
      runs.add(new TermRun(run.firstIndex(), run.epoch()));
    }
    Invariant.check(
        lastTerm() == last.term(),
        "the last entry is of term %d, and the journal says %d",
        last.term(),
        lastTerm());
    lastIndex = last.index();
    lastTime = last.time();
  }

  /// Returns whether the log contains an entry with this index and term.
  boolean has(long index, long term) {
    long found = 0;
    for (TermRun run : runs) {
      found = run.firstIndex() <= index ? run.term() : found;
    }
    return index <= lastIndex && found == term;
  }

  /// Finds the last membership entry in the log.
  ///
  /// @param from the first index to search
  /// @param fallback the result if there is no such entry
  void findMembers(
      long from,
      RaftMemberLists.@Nullable Listed fallback,
      Consumer<RaftMemberLists.@Nullable Listed> callback) {
    if (from > lastIndex) {
      callback.accept(fallback);
      return;
    }
    log.read(
        from,
        lastIndex + 1,
        PAGE_BYTES,
        records -> {
          RaftMemberLists.Listed found = fallback;
          for (Entry entry : decode(from, records)) {
            found = entry.kind() == Entry.Kind.MEMBERS ? RaftMemberLists.Listed.of(entry) : found;
          }
          findMembers(records.isEmpty() ? lastIndex + 1 : from + records.size(), found, callback);
        });
  }

  /// Decodes consecutive entries. The journal has verified their checksums, so a failure is a bug.
  static List<Entry> decode(long from, List<Bytes> records) {
    List<Entry> entries = new ArrayList<>(records.size());
    for (Bytes record : records) {
      try {
        Entry entry = Entry.read(new ByteReader(record));
        Invariant.check(
            entry.index() == from + entries.size(),
            "entry %d where %d should be",
            entry.index(),
            from + entries.size());
        entries.add(entry);
      } catch (MalformedException e) {
        throw new IllegalStateException("an entry in the journal cannot be read", e);
      }
    }
    return entries;
  }
}

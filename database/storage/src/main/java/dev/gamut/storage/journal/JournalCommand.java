package dev.gamut.storage.journal;

import dev.gamut.base.Bytes;
import dev.gamut.io.Loop;
import dev.gamut.storage.journal.segment.GroupLog.LogConsumer;
import dev.gamut.storage.journal.segment.JournalBatchBuffer;
import dev.gamut.storage.journal.segment.JournalReadException;
import dev.gamut.storage.journal.segment.Segment;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A command that a loop, timer or background job sends to the journal's writer thread.
sealed interface JournalCommand {
  /// Registers a new appender.
  record Joined(LoopAppender appender) implements JournalCommand {}

  /// Appends a batch. Each appender numbers its batches consecutively from 1.
  record Append(LoopAppender appender, long number, JournalBatchBuffer batch)
      implements JournalCommand {}

  record KeepFrom(long group, LogConsumer holder, long index) implements JournalCommand {}

  /// Reads a range of entries.
  ///
  /// @param attempts the attempts left if the first entry is not at its indexed offset
  /// @param ioErrors how often the read has failed with an I/O error
  record Fetch(
      EntryFetch.Range range,
      Loop replyTo,
      Consumer<List<Bytes>> answer,
      int attempts,
      int ioErrors)
      implements JournalCommand {
    Fetch again() {
      return new Fetch(range, replyTo, answer, attempts - 1, ioErrors);
    }

    Fetch afterIoError() {
      return new Fetch(range, replyTo, answer, attempts, ioErrors + 1);
    }
  }

  /// A read has failed with I/O errors for too long.
  record ReadFailed(JournalReadException cause) implements JournalCommand {}

  /// A reader could not read an entry at its indexed offset.
  record Suspected(long group, long index, long place) implements JournalCommand {}

  /// Reports that a timer has fired. An idle journal then writes an empty batch that records what
  /// is durable, and a full one checks for free space.
  record Tick() implements JournalCommand {}

  /// Sets whether free segments are retained for later writes.
  record KeepSpare(boolean kept) implements JournalCommand {}

  /// Reports that a segment was created, or why it could not be.
  record Created(@Nullable Segment segment, @Nullable Exception failure)
      implements JournalCommand {}

  record Deleted(Segment segment, boolean done) implements JournalCommand {}
}

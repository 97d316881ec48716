package dev.gamut.storage.journal;

import dev.gamut.base.Bytes;
import dev.gamut.io.Loop;
import dev.gamut.storage.journal.segment.BatchBuffer;
import dev.gamut.storage.journal.segment.GroupLog.LogConsumer;
import dev.gamut.storage.journal.segment.JournalReadException;
import dev.gamut.storage.journal.segment.Segment;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A request of a loop, timer or side job to the journal's thread.
sealed interface JournalCommand {
  /// An appender has come.
  record Joined(LoopAppender appender) implements JournalCommand {}

  /// A batch of an appender, the `number`th of it.
  record Piece(LoopAppender appender, long number, BatchBuffer batch) implements JournalCommand {}

  record KeepFrom(long group, LogConsumer holder, long index) implements JournalCommand {}

  /// @param attempts how often it may still be tried when the first entry is not at its place
  /// @param ioErrors how often it has ended with an I/O error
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

  /// A reader could not read an entry where the index said it was.
  record Suspected(long group, long index, long place) implements JournalCommand {}

  /// Time has passed: the idle journal writes its mark, the full one looks for space.
  record Tick() implements JournalCommand {}

  /// Whether free segments are kept for later writes.
  record KeepSpare(boolean kept) implements JournalCommand {}

  /// A segment was made, or could not be.
  record Created(@Nullable Segment segment, @Nullable Exception failure)
      implements JournalCommand {}

  record Deleted(Segment segment, boolean done) implements JournalCommand {}
}

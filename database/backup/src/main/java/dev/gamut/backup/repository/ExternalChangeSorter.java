package dev.gamut.backup.repository;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Sorts changes by key and retains the last of each key, with bounded memory. What does not fit is
/// written to temporary files, which are removed even if the process is killed.
final class ExternalChangeSorter implements AutoCloseable {
  /// This many files of one size are merged into one.
  private static final Limit MERGED_FILES = new Limit("restore.merged-files", 32, 2, 3);

  private static final int ENTRY_OVERHEAD = 128;
  private static final int BUFFER_BYTES = 64 << 10;

  private final long memoryBytes;

  /// The oldest first.
  private final List<Run> runs = new ArrayList<>();

  private final TreeMap<Bytes, Bytes> newest = new TreeMap<>();
  private long newestBytes;

  /// @param line empty for a deletion
  record Change(Bytes key, Bytes line) {}

  /// Changes in ascending order of their keys.
  interface Cursor {
    /// Returns null at the end.
    @Nullable Change next() throws IOException;
  }

  /// @param level how often its changes have been merged
  private record Run(FileChannel file, long count, int level) {}

  private record Head(Change change, int age, Cursor rest) {}

  ExternalChangeSorter(long memoryBytes) {
    this.memoryBytes = memoryBytes;
  }

  void add(Change change) throws IOException {
    Bytes replaced = newest.put(change.key(), change.line());
    newestBytes +=
        change.line().length()
            + (replaced == null ? change.key().length() + ENTRY_OVERHEAD : -replaced.length());
    if (newestBytes < memoryBytes) {
      return;
    }
    runs.add(write(inMemory(), 0));
    newest.clear();
    newestBytes = 0;
    while (MERGED_FILES.isReachedBy(runs.size())
        && runs.get(runs.size() - MERGED_FILES.getInt()).level() == runs.getLast().level()) {
      List<Run> last = runs.subList(runs.size() - MERGED_FILES.getInt(), runs.size());
      Run merged = write(merge(cursors(last)), runs.getLast().level() + 1);
      for (Run run : last) {
        run.file().close();
      }
      last.clear();
      runs.add(merged);
    }
  }

  /// Returns all changes. None may be added afterwards.
  Cursor read() throws IOException {
    List<Cursor> all = cursors(runs);
    all.add(inMemory());
    return merge(all);
  }

  private Cursor inMemory() {
    Iterator<Map.Entry<Bytes, Bytes>> entries = newest.entrySet().iterator();
    return () -> {
      Map.Entry<Bytes, Bytes> entry = entries.hasNext() ? entries.next() : null;
      return entry == null ? null : new Change(entry.getKey(), entry.getValue());
    };
  }

  private static List<Cursor> cursors(List<Run> runs) throws IOException {
    List<Cursor> cursors = new ArrayList<>();
    for (Run run : runs) {
      DataInputStream in =
          new DataInputStream(
              new BufferedInputStream(
                  Channels.newInputStream(run.file().position(0)), BUFFER_BYTES));
      long[] left = {run.count()};
      cursors.add(() -> left[0]-- > 0 ? new Change(readBytes(in), readBytes(in)) : null);
    }
    return cursors;
  }

  private static Bytes readBytes(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return Bytes.wrap(bytes);
  }

  /// @param cursors the oldest first
  private static Cursor merge(List<Cursor> cursors) throws IOException {
    PriorityQueue<Head> heads =
        new PriorityQueue<>(
            Comparator.comparing((Head head) -> head.change().key()).thenComparingInt(Head::age));
    for (int i = 0; i < cursors.size(); i++) {
      advance(heads, cursors.size() - i, cursors.get(i));
    }
    return () -> {
      Head first = heads.peek();
      while (first != null
          && !heads.isEmpty()
          && heads.element().change().key().equals(first.change().key())) {
        Head taken = heads.remove();
        advance(heads, taken.age(), taken.rest());
      }
      return first == null ? null : first.change();
    };
  }

  private static void advance(PriorityQueue<Head> heads, int age, Cursor cursor)
      throws IOException {
    Change next = cursor.next();
    if (next != null) {
      heads.add(new Head(next, age, cursor));
    }
  }

  private static Run write(Cursor changes, int level) throws IOException {
    FileChannel file = TemporaryFiles.open();
    try {
      DataOutputStream out =
          new DataOutputStream(
              new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES));
      long count = 0;
      for (Change change = changes.next(); change != null; change = changes.next(), count++) {
        for (Bytes bytes : List.of(change.key(), change.line())) {
          out.writeInt(bytes.length());
          out.write(bytes.array(), bytes.offset(), bytes.length());
        }
      }
      out.flush();
      return new Run(file, count, level);
    } catch (IOException e) {
      file.close();
      throw TemporaryFiles.failure(e);
    }
  }

  @Override
  public void close() throws IOException {
    for (Run run : runs) {
      run.file().close();
    }
  }
}

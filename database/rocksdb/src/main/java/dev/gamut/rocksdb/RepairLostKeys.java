package dev.gamut.rocksdb;

import dev.gamut.base.Bytes;
import dev.gamut.storage.Store.Batch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/// Which keys a rescued store may have lost, or may hold an old value of: nothing may be concluded
/// from what it has there. They are known again once they are written or deleted, in the same batch
/// that does it.
///
/// They stand in the store itself, under keys that begin with a byte that nobody else's do:
///
///     00 · from = to        nothing is known of the keys in [from, to)
///
/// Asked on the loop; written by one thread at a time, as the store is.
final class RepairLostKeys {
  private static final byte PREFIX = 0;

  /// The keys in [from, to).
  record Span(Bytes from, Bytes to) {
    /// Every key but those that begin as ours do.
    static final Span ALL =
        new Span(Bytes.wrap(new byte[] {PREFIX + 1}), Bytes.wrap(new byte[] {(byte) 0xff}));

    boolean meets(Bytes otherFrom, Bytes otherTo) {
      return from.compareTo(otherTo) < 0 && otherFrom.compareTo(to) < 0;
    }

    /// Returns the smallest span that contains both.
    Span hull(Span other) {
      return new Span(
          from.compareTo(other.from) <= 0 ? from : other.from,
          to.compareTo(other.to) >= 0 ? to : other.to);
    }

    Batch.Change put() {
      return new Batch.Change(key(), to, null);
    }

    Batch.Change delete() {
      return new Batch.Change(key(), null, null);
    }

    private Bytes key() {
      byte[] key = new byte[1 + from.length()];
      key[0] = PREFIX;
      System.arraycopy(from.array(), from.offset(), key, 1, from.length());
      return Bytes.wrap(key);
    }

    /// Adds what is left of it without the keys in [gone, goneTo).
    private void without(Bytes gone, Bytes goneTo, List<Span> left) {
      if (!meets(gone, goneTo)) {
        left.add(this);
        return;
      }
      if (from.compareTo(gone) < 0) {
        left.add(new Span(from, gone));
      }
      if (goneTo.compareTo(to) < 0) {
        left.add(new Span(goneTo, to));
      }
    }
  }

  private volatile List<Span> spans;

  private RepairLostKeys(List<Span> spans) {
    this.spans = spans;
  }

  static RepairLostKeys of(RocksDB database) throws RocksDBException {
    return new RepairLostKeys(read(database));
  }

  /// Reads nothing of a table that has none of them: its first block may be damaged. What was not
  /// flushed is not found; a store is asked when it opens.
  static List<Span> read(RocksDB database) throws RocksDBException {
    List<Span> found = new ArrayList<>();
    if (database.getLiveFilesMetaData().stream().noneMatch(table -> isOurs(table.smallestKey()))) {
      return List.of();
    }
    try (RocksIterator iterator = database.newIterator()) {
      iterator.seek(new byte[] {PREFIX});
      for (; iterator.isValid() && isOurs(iterator.key()); iterator.next()) {
        Bytes key = Bytes.wrap(iterator.key());
        found.add(new Span(key.slice(1, key.length()), Bytes.wrap(iterator.value())));
      }
      iterator.status();
    }
    return List.copyOf(found);
  }

  static boolean isOurs(byte[] key) {
    return key.length > 0 && key[0] == PREFIX;
  }

  /// The same keys in spans that neither meet nor touch, in their order.
  static List<Span> union(List<Span> spans) {
    List<Span> merged = new ArrayList<>();
    for (Span next : spans.stream().sorted(Comparator.comparing(Span::from)).toList()) {
      Span last = merged.isEmpty() ? null : merged.getLast();
      if (last == null || last.to().compareTo(next.from()) < 0) {
        merged.add(next);
      } else if (last.to().compareTo(next.to()) < 0) {
        merged.set(merged.size() - 1, new Span(last.from(), next.to()));
      }
    }
    return List.copyOf(merged);
  }

  boolean isWhole(Bytes from, Bytes to) {
    for (Span span : spans) {
      if (span.meets(from, to)) {
        return false;
      }
    }
    return true;
  }

  /// The batch, and with it what it makes known.
  Batch with(Batch batch) {
    List<Span> before = spans;
    List<Span> after = after(before, batch);
    if (after.equals(before)) {
      return batch;
    }
    Batch whole = new Batch().addAll(batch.changes());
    whole.addAll(before.stream().filter(span -> !after.contains(span)).map(Span::delete).toList());
    whole.addAll(after.stream().filter(span -> !before.contains(span)).map(Span::put).toList());
    return whole;
  }

  /// What [#with] was called for stands in the store.
  void written(Batch batch) {
    spans = after(spans, batch);
  }

  private static List<Span> after(List<Span> before, Batch batch) {
    if (before.isEmpty()) {
      return before;
    }
    List<Span> left = before;
    for (Batch.Change change : batch.changes()) {
      Bytes end = change.end();
      Bytes to = end == null ? change.key().successor() : end;
      if (left.stream().anyMatch(span -> span.meets(change.key(), to))) {
        List<Span> next = new ArrayList<>();
        // Copies, because the arrays behind a batch are used again.
        left.forEach(span -> span.without(change.key().copy(), to.copy(), next));
        left = next;
      }
    }
    return List.copyOf(left);
  }
}

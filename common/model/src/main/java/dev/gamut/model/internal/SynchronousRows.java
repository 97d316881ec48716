package dev.gamut.model.internal;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexValues;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The layout of the hash table that stores a `SynchronousIndex`. It has one row with an empty
/// value for each index entry of each stored document, including expired ones:
///
///     partition key   the value of the first field
///     sort key        the values of the other fields · the document's key, encoded in range order
///
/// A row can outlast its document if that has expired, so readers check each row against the
/// document. A row's key can exceed the limit for the keys of items.
///
/// A document that cannot be indexed has the single entry [#OVERSIZED]. Only a build adds such
/// rows, because writes of such documents are rejected. Partition keys that start with a zero byte
/// are reserved for the build.
public final class SynchronousRows {
  /// The entry, and thus the partition key, of the documents that cannot be indexed.
  public static final Bytes OVERSIZED = Bytes.wrap(new byte[] {(byte) 0xf0});

  /// The maximum total size of the keys of one document's rows in one index.
  public static final int DOCUMENT_SIZE_MAX = 64 << 10;

  /// The first of the rows that the build writes between its backfill and its search for
  /// duplicates.
  public static final Key FIRST_SEAL = Key.of(Bytes.wrap(new byte[] {0, 2, 0}));

  public static final Value VALUE = Value.bytes(Bytes.EMPTY);

  private SynchronousRows() {}

  /// Returns the entries of a document in ascending order, or only [#OVERSIZED]. The result is part
  /// of the log format.
  public static Set<Bytes> entriesOf(List<String> fields, boolean isUnique, Key key, Value value) {
    List<List<Bytes>> values = new ArrayList<>(fields.size());
    double count = 1;
    for (List<Bytes> ofField : IndexValues.ofFields(fields, value)) {
      values.add(ofField.size() > 1 ? List.copyOf(new TreeSet<>(ofField)) : ofField);
      count *= values.getLast().size();
    }
    if (count == 0) {
      return Set.of();
    }
    double size = count * key.size();
    for (List<Bytes> ofField : values) {
      for (Bytes each : ofField) {
        if (isUnique && IndexValues.isTruncated(each)) {
          return Set.of(OVERSIZED);
        }
        size += count / ofField.size() * each.length();
      }
    }
    if (count > Limits.INDEX_ENTRY_COUNT_MAX || size > DOCUMENT_SIZE_MAX) {
      return Set.of(OVERSIZED);
    }
    Set<Bytes> entries = new TreeSet<>();
    combine(values, Bytes.EMPTY, entries);
    return entries;
  }

  private static void combine(List<List<Bytes>> fields, Bytes prefix, Set<Bytes> into) {
    if (fields.isEmpty()) {
      into.add(prefix);
      return;
    }
    for (Bytes value : fields.getFirst()) {
      combine(fields.subList(1, fields.size()), Bytes.concat(prefix, value), into);
    }
  }

  /// Returns why a write is rejected whose document has the entry [#OVERSIZED].
  public static String oversized(String index, boolean isUnique) {
    return Text.format(
        "the document is too large for the index '%s', which permits %d entries with %d bytes in"
            + " total%s",
        index,
        Limits.INDEX_ENTRY_COUNT_MAX,
        DOCUMENT_SIZE_MAX,
        isUnique ? ", and " + Limits.INDEX_TEXT_SIZE_MAX + " bytes in each value" : "");
  }

  /// Returns whether the reason for a rejected write is a result of [#oversized].
  public static boolean isOversized(String reason) {
    return reason.startsWith("the document is too large for the index '");
  }

  /// Returns the key of the row for one entry of a document.
  public static Key row(Bytes entry, Key document) {
    int end = IndexValues.end(entry, 1);
    return new Key(
        entry.slice(0, end),
        Bytes.concat(entry.slice(end, entry.length()), document.encodedKey(PartitionBy.RANGE)));
  }

  /// Returns whether a key has the form of a document's row.
  public static boolean isRow(Key key, int fieldCount) {
    try {
      return key.partitionKey().get(0) != 0 && restLength(key, fieldCount) < key.sortKey().length();
    } catch (IndexOutOfBoundsException truncated) {
      return false;
    }
  }

  /// Returns the index entry of a row.
  public static Bytes entryOf(Key row, int fieldCount) {
    return Bytes.concat(row.partitionKey(), row.sortKey().slice(0, restLength(row, fieldCount)));
  }

  /// Returns the key of a row's document.
  public static Key documentOf(Key row, int fieldCount) throws MalformedException {
    Bytes sortKey = row.sortKey();
    return Key.fromEncodedKey(
        PartitionBy.RANGE, sortKey.slice(restLength(row, fieldCount), sortKey.length()));
  }

  private static int restLength(Key row, int fieldCount) {
    return row.partitionKey().equals(OVERSIZED)
        ? 0
        : IndexValues.end(row.sortKey(), fieldCount - 1);
  }

  /// The rows with one partition key, and sort keys from `from` (inclusive) to `to` (exclusive;
  /// null for no limit).
  public record Range(Bytes partitionKey, Bytes from, @Nullable Bytes to) {}

  /// Returns the rows of a query, or null if it does not fix the value of the first field.
  public static @Nullable Range rangeOf(IndexRange query) {
    Bytes first = query.firstValue();
    if (first == null) {
      return null;
    }
    Bytes to = query.to();
    return new Range(
        first,
        query.from().slice(first.length(), query.from().length()),
        to == null || !to.startsWith(first) ? null : to.slice(first.length(), to.length()));
  }
}

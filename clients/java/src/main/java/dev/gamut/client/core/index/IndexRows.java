package dev.gamut.client.core.index;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexValues;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Table;
import dev.gamut.model.Token;
import dev.gamut.model.Value;
import dev.gamut.model.internal.IndexOverflow;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Defines the layout of the table that stores a global index, with one row for each index entry of
/// each document. The partition key is the value of the first indexed field, so that one partition
/// has all rows with that value. The sort key consists of the other fields and the document's
/// encoded key, which is also the row's value.
///
/// If the key would be too long, the other fields are truncated and the encoded key is replaced by
/// its hash. That is safe because a query checks every row against its document.
///
/// The bookkeeping rows have partition keys that start with a zero byte:
///
///     00                IndexState
///     00, sort key 01   1 u8 · count varint · (partition varint · log index varint)…
///                       · build varint, if known: bounds the changes whose rows were deleted
///     00, sort key F0…  the markers of incompletely indexed documents
///     00 01             BackfillProgress, valid only if its build number matches
///     00 02 · n varint  an empty seal: the first such key in each partition
public final class IndexRows {
  /// The key of the row that records which changes the index includes; see [IndexState]. No encoded
  /// field value starts with a zero byte, so it cannot collide with an index entry.
  public static final Key STATE = Key.of(Bytes.wrap(new byte[] {0}));

  /// The key of the row that records the progress of an index build.
  public static final Key PROGRESS = Key.of(Bytes.wrap(new byte[] {0, 1}));

  /// The key of the row that stores the [IndexHorizon], an upper bound on the table writes that the
  /// index reflects.
  public static final Key HORIZON = new Key(STATE.partitionKey(), Bytes.wrap(new byte[] {1}));

  /// The range of bookkeeping rows that every query reads: [#STATE], [#HORIZON] and the rows that
  /// identify incompletely indexed documents ([IndexOverflow]).
  public static final ScanRange HEADER =
      new ScanRange.Sorted(STATE.partitionKey(), Bytes.EMPTY, null);

  /// The size at which the fields after the first are truncated.
  public static final int REST_SIZE_MAX = 1_500;

  private IndexRows() {}

  public static Key row(Bytes entry, Bytes encodedKey) {
    if (IndexOverflow.isMarker(entry)) {
      return row(Bytes.concat(STATE.partitionKey(), IndexOverflow.MARKER_VALUE), encodedKey);
    }
    int end = IndexValues.end(entry, 1);
    Bytes rest = cut(entry.slice(end, entry.length()));
    boolean fits = end + rest.length() + encodedKey.length() <= Limits.KEY_SIZE_MAX;
    return new Key(entry.slice(0, end), Bytes.concat(rest, fits ? encodedKey : hash(encodedKey)));
  }

  /// Returns one key in each partition of an index's table. These *seals* exist while the table has
  /// all rows of a build.
  public static List<Key> seals(Table rows) {
    Set<Integer> found = new HashSet<>();
    return candidates()
        .filter(key -> found.add(partitionOf(rows, key)))
        .limit(rows.partitions().size())
        .toList();
  }

  /// Returns the seal in the partition of a row.
  public static Key sealOf(Table rows, Key row) {
    int partition = partitionOf(rows, row);
    return candidates()
        .filter(key -> partitionOf(rows, key) == partition)
        .findFirst()
        .orElseThrow();
  }

  private static Stream<Key> candidates() {
    return Stream.iterate(0, i -> i + 1)
        .map(i -> Key.of(new ByteWriter(8).u8(0).u8(2).varint(i).take()));
  }

  private static int partitionOf(Table rows, Key key) {
    return rows.indexOf(key.encodedKey(PartitionBy.HASH));
  }

  public static Value value(Bytes encodedKey) {
    return Value.bytes(encodedKey);
  }

  /// Returns the range of index rows that a query must scan, or null if the query does not fix the
  /// value of the first field, so that its rows are not in one partition.
  public static @Nullable ScanRange range(IndexRange asked) {
    Bytes first = asked.firstValue();
    if (first == null) {
      return null;
    }
    Bytes to = asked.to();
    Bytes from = cut(asked.from().slice(first.length(), asked.from().length()));
    if (to == null || !to.startsWith(first)) {
      return new ScanRange.Sorted(first, from, null);
    }
    Bytes rest = to.slice(first.length(), to.length());
    Bytes end = cut(rest);
    return new ScanRange.Sorted(first, from, end.equals(rest) ? end : end.prefixEnd());
  }

  private static Bytes cut(Bytes rest) {
    return rest.length() <= REST_SIZE_MAX ? rest : rest.slice(0, REST_SIZE_MAX);
  }

  private static Bytes hash(Bytes key) {
    long first = Token.of(key);
    return new ByteWriter(16).i64(first).i64(Token.of(Bytes.concat(key, key.slice(0, 1)))).take();
  }
}

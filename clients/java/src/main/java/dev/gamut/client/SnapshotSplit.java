package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Crc32c;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.ScanBounds;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.ViewAddress;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.TableId;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A key range of one partition in a [Snapshot], which [Gamut#read] reads. Immutable and
/// thread-safe.
///
/// Any client of the cluster can read a split while its snapshot is open, so splits can be sent to
/// other processes: through Java serialization, or with [#toString] and [#parse]. A split contains
/// no credentials. It is valid only for a client of the same release.
public final class SnapshotSplit implements Serializable {
  private static final long serialVersionUID = 1;
  private static final int FORMAT = 1;

  private final Source source;
  private final ScanBounds bounds;

  /// The partition that a split belongs to.
  ///
  /// @param tableId without a view, the ID of the table before all of its migrations
  /// @param view null for a leaderless or multi-leader table
  record Source(
      String table,
      TableId tableId,
      PartitionBy order,
      int partition,
      @Nullable ViewAddress view) {}

  private record SerializedForm(String text) implements Serializable {
    private Object readResolve() {
      return parse(text);
    }
  }

  SnapshotSplit(Source source, ScanBounds bounds) {
    this.source = source;
    this.bounds = bounds;
  }

  /// Returns the name of the table.
  public String table() {
    return source.table();
  }

  /// Returns the zero-based number of the partition within its table.
  public int partition() {
    return source.partition();
  }

  /// Returns whether a key is in the range of this split.
  public boolean contains(Key key) {
    Bytes encoded = key.encodedKey(source.order());
    return encoded.compareTo(bounds.from()) >= 0
        && bounds.isBeforeEnd(encoded)
        && key.partitionKey().startsWith(bounds.filter(), 0);
  }

  /// Returns the part of this split that follows a key, for resuming an interrupted read.
  public SnapshotSplit after(Key key) {
    Bytes next =
        new ByteWriter().raw(requireGiven(key, "key").encodedKey(source.order())).u8(0).take();
    return new SnapshotSplit(source, bounds.within(next, null));
  }

  /// Divides this split into up to `count` splits of similar size, in key order. Only splits of
  /// hash-partitioned tables are divided, because the distribution of other keys is unknown.
  public List<SnapshotSplit> divide(int count) {
    Invariant.require(count > 0, "count must be positive: %d", count);
    Bytes end = bounds.to();
    long first = token(bounds.from());
    long step = Long.divideUnsigned((end == null ? -1L : token(end)) - first, count);
    if (source.order() != PartitionBy.HASH || bounds.isEmpty() || step == 0) {
      return List.of(this);
    }
    List<SnapshotSplit> parts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Bytes from = i == 0 ? Bytes.EMPTY : Key.encodedToken(first + i * step);
      Bytes to = i == count - 1 ? null : Key.encodedToken(first + (i + 1) * step);
      parts.add(new SnapshotSplit(source, bounds.within(from, to)));
    }
    return List.copyOf(parts);
  }

  private static long token(Bytes encodedKey) {
    return ByteBuffer.wrap(Arrays.copyOf(encodedKey.toByteArray(), Long.BYTES)).getLong();
  }

  /// Returns a split of this one's entire table, in the given key order.
  SnapshotSplit wholeTable(PartitionBy order) {
    return new SnapshotSplit(
        new Source(source.table(), source.tableId(), order, 0, null),
        ScanBounds.of(new ScanRange.All(), order));
  }

  PartitionBy order() {
    return source.order();
  }

  TableId tableId() {
    return source.tableId();
  }

  @Nullable ViewAddress view() {
    return source.view();
  }

  ScanBounds bounds() {
    return bounds;
  }

  /// Parses the result of [#toString].
  ///
  /// @throws IllegalArgumentException if the string is not a split or is corrupted
  public static SnapshotSplit parse(String text) {
    requireGiven(text, "text");
    try {
      ByteReader outer = new ByteReader(Bytes.wrap(Base64.getUrlDecoder().decode(text.strip())));
      int checksum = outer.i32();
      Bytes body = outer.rest();
      ByteReader in = new ByteReader(body);
      if (checksum != Crc32c.of(body) || in.u8() != FORMAT) {
        throw new MalformedException("checksum mismatch or unsupported format");
      }
      String table = in.bytes().toUtf8();
      TableId id = new TableId(in.natural());
      PartitionBy order = in.bool() ? PartitionBy.HASH : PartitionBy.RANGE;
      int partition = in.natural();
      ViewAddress view =
          in.bool()
              ? new ViewAddress(new NodeId(in.natural()), PartitionId.read(in), in.i64(), order)
              : null;
      ScanBounds bounds = new ScanBounds(in.bytes(), in.bool() ? in.bytes() : null, in.bytes());
      in.finish();
      return new SnapshotSplit(new Source(table, id, order, partition, view), bounds);
    } catch (MalformedException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "the snapshot split is invalid, truncated or from another release", e);
    }
  }

  /// Returns the split in URL-safe Base64. See [#parse].
  @Override
  public String toString() {
    ByteWriter out = new ByteWriter().u8(FORMAT).bytes(Bytes.utf8(source.table()));
    out.varint(source.tableId().value())
        .bool(source.order() == PartitionBy.HASH)
        .varint(source.partition());
    out.optional(
        source.view(),
        view -> out.varint(view.node().value()).varint(view.partition().value()).i64(view.view()));
    Bytes body =
        out.bytes(bounds.from()).optional(bounds.to(), out::bytes).bytes(bounds.filter()).take();
    Bytes all = new ByteWriter().i32(Crc32c.of(body)).raw(body).take();
    return Base64.getUrlEncoder().withoutPadding().encodeToString(all.toByteArray());
  }

  private Object writeReplace() {
    return new SerializedForm(toString());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SnapshotSplit that
        && source.equals(that.source)
        && bounds.equals(that.bounds);
  }

  @Override
  public int hashCode() {
    return Objects.hash(source, bounds);
  }
}

package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Crc32c;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.model.internal.PartialChangeRecord;
import dev.gamut.model.internal.RestoreUndoMark;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The position of a consumer in the change feed of a table. Immutable, and valid on every node.
///
/// The string form is `start`, `now`, or format 1 in URL-safe Base64 without padding: `crc32c u32 ·
/// format u8 = 1 · table LEB128 · partitions LEB128 · (partition LEB128, as the difference from the
/// previous one · position bytes)…`. The witnesses are stored as partition 0, which no table has,
/// so clients of earlier releases pass them on unchanged.
///
/// A position within a record counts its delivered changes in the witness of partition 2^30 + ID. A
/// position above 18 KiB, or about 1,000 partitions, omits the witnesses that detect a rollback.
///
/// @param table the table of the feed; [TableId#CATALOG] for [#START] and [#NOW]
/// @param partitions the [PartitionPosition] of each partition, as returned by the nodes
/// @param witnesses for some partitions, a change that was read, usually the last one
public record ChangePosition(
    Kind kind,
    TableId table,
    SortedMap<PartitionId, Bytes> partitions,
    SortedMap<PartitionId, ChangeWitness> witnesses) {
  /// The position before the oldest retained change.
  public static final ChangePosition START = new ChangePosition(Kind.START);

  /// The position after all changes made so far.
  public static final ChangePosition NOW = new ChangePosition(Kind.NOW);

  /// The type of a position. `START` and `NOW` are valid for every table.
  public enum Kind {
    START,
    NOW,
    OF_TABLE
  }

  private static final int FORMAT = 1;
  private static final PartitionId WITNESSES = new PartitionId(0);

  /// Positions that are longer go without witnesses: a request takes 32 KiB.
  private static final int WITNESSED_SIZE_MAX = 18 << 10;

  public ChangePosition {
    partitions = Collections.unmodifiableSortedMap(new TreeMap<>(partitions));
    witnesses = Collections.unmodifiableSortedMap(new TreeMap<>(witnesses));
  }

  private ChangePosition(Kind kind) {
    this(kind, TableId.CATALOG, new TreeMap<>(), new TreeMap<>());
  }

  /// Returns the position before the oldest retained change of the given table.
  public static ChangePosition of(TableId table) {
    return of(table, new TreeMap<>());
  }

  public static ChangePosition of(TableId table, SortedMap<PartitionId, Bytes> partitions) {
    return new ChangePosition(Kind.OF_TABLE, table, partitions, new TreeMap<>());
  }

  /// Parses the string form of a position.
  ///
  /// @throws IllegalArgumentException if the string is not a position or is corrupted
  public static ChangePosition parse(String text) {
    String said = Invariant.requireGiven(text, "text").strip();
    return switch (said) {
      case "start" -> START;
      case "now" -> NOW;
      default -> decode(said);
    };
  }

  private static ChangePosition decode(String text) {
    try {
      ByteReader in = new ByteReader(Bytes.wrap(Base64.getUrlDecoder().decode(text)));
      int checksum = in.i32();
      Bytes body = in.rest();
      if (checksum != Crc32c.of(body)) {
        throw new MalformedException("checksum mismatch");
      }
      return read(new ByteReader(body));
    } catch (MalformedException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "the position is invalid, truncated or corrupted: specify start, now, or a"
              + " position returned with a change",
          e);
    }
  }

  private static ChangePosition read(ByteReader in) throws MalformedException {
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("unsupported position format " + format);
    }
    TableId table = new TableId(in.natural());
    int count = in.count(2);
    TreeMap<PartitionId, Bytes> partitions = new TreeMap<>();
    long id = 0;
    for (int i = 0; i < count; i++) {
      id += in.natural();
      partitions.put(new PartitionId(id), in.bytes());
    }
    in.finish();
    Bytes witnesses = partitions.remove(WITNESSES);
    return new ChangePosition(
        Kind.OF_TABLE,
        table,
        partitions,
        witnesses == null ? new TreeMap<>() : ChangeWitness.decode(witnesses));
  }

  /// Returns a copy of this position that has advanced in one partition.
  public ChangePosition with(PartitionId partition, Bytes position) {
    return with(partition, position, witnesses.get(partition));
  }

  /// Returns a copy of this position that has advanced past a change in one partition.
  ///
  /// @param witness that change; null if it is unknown
  public ChangePosition with(
      PartitionId partition, Bytes position, @Nullable ChangeWitness witness) {
    TreeMap<PartitionId, Bytes> next = new TreeMap<>(partitions);
    next.put(partition, position);
    TreeMap<PartitionId, ChangeWitness> read = new TreeMap<>(witnesses);
    if (witness == null) {
      read.remove(partition);
    } else {
      read.put(partition, witness);
    }
    return new ChangePosition(Kind.OF_TABLE, table, next, read);
  }

  /// Returns this position restricted to one partition.
  public ChangePosition of(PartitionId partition) {
    Bytes position = partitions.get(partition);
    SortedMap<PartitionId, ChangeWitness> marks = marks();
    marks
        .tailMap(PartialChangeRecord.FIRST)
        .keySet()
        .retainAll(List.of(PartialChangeRecord.key(partition)));
    ChangePosition none = new ChangePosition(Kind.OF_TABLE, table, new TreeMap<>(), marks);
    return position == null ? none : none.with(partition, position, witnesses.get(partition));
  }

  @Override
  public String toString() {
    if (kind != Kind.OF_TABLE) {
      return kind.name().toLowerCase(Locale.ROOT);
    }
    Bytes body = encode(witnesses);
    if (body.length() > WITNESSED_SIZE_MAX) {
      body = encode(marks());
    }
    byte[] all =
        new ByteWriter(4 + body.length()).i32(Crc32c.of(body)).raw(body).take().toByteArray();
    return Base64.getUrlEncoder().withoutPadding().encodeToString(all);
  }

  /// Returns the witnesses that stand for an [RestoreUndoMark] or a [PartialChangeRecord].
  private SortedMap<PartitionId, ChangeWitness> marks() {
    SortedMap<PartitionId, ChangeWitness> marks = new TreeMap<>(RestoreUndoMark.of(this));
    marks.putAll(witnesses.tailMap(PartialChangeRecord.FIRST));
    return marks;
  }

  private Bytes encode(SortedMap<PartitionId, ChangeWitness> included) {
    TreeMap<PartitionId, Bytes> all = new TreeMap<>(partitions);
    if (!included.isEmpty()) {
      all.put(WITNESSES, ChangeWitness.encode(included));
    }
    ByteWriter out = new ByteWriter(64).u8(FORMAT).varint(table.value()).varint(all.size());
    long before = 0;
    for (Map.Entry<PartitionId, Bytes> each : all.entrySet()) {
      out.varint(each.getKey().value() - before).bytes(each.getValue());
      before = each.getKey().value();
    }
    return out.take();
  }
}

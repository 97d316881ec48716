package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A table as the catalog describes it. Its partitions are in the order of their encoded keys and
/// have no gaps. A table whose split points are deferred has no partitions yet. Immutable.
///
/// @param indexes the indexes, in order of creation
public record Table(
    TableId id, TableSpec spec, List<PartitionDescriptor> partitions, List<IndexSpec> indexes) {
  public Table {
    partitions = List.copyOf(partitions);
    indexes = List.copyOf(indexes);
    Invariant.require(
        partitions.isEmpty() == spec.isCutLater(), "%s has %d partitions", id, partitions.size());
    Bytes expected = Bytes.EMPTY;
    for (int i = 0; i < partitions.size(); i++) {
      PartitionDescriptor partition = partitions.get(i);
      Bytes to = partition.to();
      Invariant.require(
          partition.from().equals(expected), "%s does not begin where the last ends", partition);
      Invariant.require(
          (to == null) == (i == partitions.size() - 1), "%s ends in a gap", partition);
      expected = to == null ? Bytes.EMPTY : to;
    }
  }

  /// Creates a table without indexes.
  public Table(TableId id, TableSpec spec, List<PartitionDescriptor> partitions) {
    this(id, spec, partitions, List.of());
  }

  /// Returns a copy of this table with the given indexes.
  public Table with(List<IndexSpec> changed) {
    return new Table(id, spec, partitions, changed);
  }

  /// Returns a copy of this table with the given definition and partitions.
  public Table with(TableSpec changed, List<PartitionDescriptor> placed) {
    return new Table(id, changed, placed, indexes);
  }

  /// Returns a copy of this table with a changed definition that moves no items.
  public Table with(TableSpec changed) {
    return with(changed, partitions);
  }

  /// Returns this table as shown to a user who may not read it. The split points of a
  /// range-partitioned table are keys of its items, so they are replaced with placeholders. The
  /// partitions have an epoch that no real partition has, so requests routed by them are rejected.
  public Table withoutKeys() {
    TableSpec shown = TableCopy.withoutEarlierKeys(spec);
    if (spec.splitAt().isEmpty()) {
      return shown.equals(spec) ? this : with(shown);
    }
    List<Bytes> points = hiddenKeys(partitions.size() - 1);
    List<PartitionDescriptor> hidden = new ArrayList<>();
    for (int i = 0; i < partitions.size(); i++) {
      Bytes from = i == 0 ? Bytes.EMPTY : Key.encodedPrefix(points.get(i - 1));
      Bytes to = i == points.size() ? null : Key.encodedPrefix(points.get(i));
      hidden.add(partitions.get(i).hidden(from, to));
    }
    return with(shown.cutAt(points), hidden);
  }

  static List<Bytes> hiddenKeys(int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(i -> Bytes.utf8(Text.format("hidden-%04d", i)))
        .toList();
  }

  /// Returns whether the split points were hidden because the user could not read the table. The
  /// user's privileges may have changed since.
  public boolean hidesKeys() {
    return partitions.size() > 1 && partitions.getFirst().epoch() == 0;
  }

  /// Returns how the table degrades while its nodes are overloaded.
  public Degradation whenOverloaded() {
    return spec.settings().whenOverloaded();
  }

  /// Returns the default consistency level of reads; [Level#OF_TABLE] for the strategy's default.
  public Level defaultLevel() {
    return spec.settings().defaultLevel();
  }

  public @Nullable IndexSpec index(String name) {
    return indexes.stream().filter(index -> index.name().equals(name)).findFirst().orElse(null);
  }

  public String name() {
    return spec.name();
  }

  /// Returns whether the table has partitions, and can therefore contain items.
  public boolean isCut() {
    return !partitions.isEmpty();
  }

  /// Returns the partition that contains an encoded key. The table must have partitions.
  public PartitionDescriptor locate(Bytes encodedKey) {
    return partitions.get(indexOf(encodedKey));
  }

  /// Returns the index, from 0, of the partition that contains an encoded key.
  public int indexOf(Bytes encodedKey) {
    int low = 0;
    int high = partitions.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (partitions.get(middle).from().compareTo(encodedKey) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /// Serializes this table in the first catalog format, which has no indexes and no TTL.
  public void write(ByteWriter out) {
    write(out, Catalog.FORMAT);
  }

  /// Deserializes a table written by [#write(ByteWriter)].
  public static Table read(ByteReader in) throws MalformedException {
    return read(in, Catalog.FORMAT);
  }

  /// Serializes the whole table, preceded by the number of the catalog format.
  public void writeAll(ByteWriter out) {
    write(out.u8(Catalog.LAST_FORMAT), Catalog.LAST_FORMAT);
  }

  /// Deserializes a table written by [#writeAll].
  public static Table readAll(ByteReader in) throws MalformedException {
    return read(in, in.u8());
  }

  /// Whether replicas of a partition with one order of writes move, or have moved.
  boolean hasOrderedMoves() {
    return partitions.stream().anyMatch(PartitionDescriptor::hasOrderedMoves);
  }

  /// The first format of the catalog that has a place for all of it.
  int format() {
    int format = spec.catalogFormat();
    return indexes.isEmpty() ? format : Math.max(format, Catalog.FORMAT_INDEXED);
  }

  void write(ByteWriter out, int format) {
    out.varint(id.value());
    if (format == Catalog.FORMAT) {
      spec.write(out);
    } else {
      spec.writeAll(out);
      out.list(indexes, index -> index.write(out));
    }
    out.list(partitions, partition -> partition.write(out));
    if (format >= Catalog.FORMAT_OPTIONS) {
      spec.settings().writeAll(out);
    } else if (format >= Catalog.FORMAT_FLAGS) {
      spec.settings().write(out);
    }
  }

  static Table read(ByteReader in, int format) throws MalformedException {
    boolean isFirstFormat = format == Catalog.FORMAT;
    TableId id = new TableId(in.natural());
    TableSpec spec = isFirstFormat ? TableSpec.read(in) : TableSpec.readAll(in);
    List<IndexSpec> indexes = in.repeated(isFirstFormat ? 0 : in.count(4), IndexSpec::read);
    List<PartitionDescriptor> partitions = in.list(8, PartitionDescriptor::read);
    TableSettings settings =
        format >= Catalog.FORMAT_OPTIONS
            ? TableSettings.readAll(in)
            : format >= Catalog.FORMAT_FLAGS ? TableSettings.read(in) : TableSettings.NONE;
    return in.valid("a table", unused -> new Table(id, spec.with(settings), partitions, indexes));
  }
}

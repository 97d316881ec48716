package dev.gamut.redis.data;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.redis.protocol.Resp;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A stream: one item per entry, a tree of their IDs, and one item for all consumer groups. Unlike
/// other collections, it keeps its key when it has no entries.
public final class StreamValue implements RedisValue {
  private static final byte ENTRY = 'e';
  private static final Bytes GROUPS = CollectionElements.name('g', Bytes.EMPTY);

  private final CollectionElements elements;
  private final CountedTree ids;
  private final long revision;
  private Counters counters;

  /// Null until they are read.
  private @Nullable NavigableMap<Bytes, StreamConsumerGroup> groups;

  /// @param fields names and values in turn
  public record Entry(StreamId id, List<Bytes> fields) {
    /// Returns this entry as a reply.
    public Resp reply() {
      return Resp.array(id.reply(), Resp.strings(Resp.Shape.ARRAY, fields));
    }
  }

  /// What a stream remembers of entries that it may no longer have.
  ///
  /// @param added how many entries were ever added
  /// @param maxDeleted the highest ID that `XDEL` has deleted
  public record Counters(StreamId last, long added, StreamId maxDeleted) {}

  StreamValue(CollectionElements elements, long size, Counters counters, long revision) {
    this.elements = elements;
    this.ids = new CountedTree(elements, 0, size);
    this.counters = counters;
    this.revision = revision;
  }

  static StreamValue empty(CollectionElements elements) {
    var _ = elements.takeNumber();
    return new StreamValue(elements, 0, new Counters(StreamId.MIN, 0, StreamId.MIN), 0);
  }

  @Override
  public String type() {
    return "stream";
  }

  @Override
  public long size() {
    return ids.size();
  }

  @Override
  public boolean isEmpty() {
    return false;
  }

  @Override
  public CollectionElements elements() {
    return elements;
  }

  /// Returns the [CollectionHeader#revision] that was read.
  long revision() {
    return revision;
  }

  public Counters counters() {
    return counters;
  }

  public void setCounters(Counters changed) {
    counters = changed;
  }

  /// Appends an entry whose ID is above all earlier ones.
  public void add(Entry entry) {
    ids.insert(ids.size(), entry.id().bytes());
    ByteWriter out = new ByteWriter();
    elements.put(
        CollectionElements.name(ENTRY, entry.id().bytes()),
        out.list(entry.fields(), out::bytes).take(),
        true);
    counters = new Counters(entry.id(), counters.added() + 1, counters.maxDeleted());
  }

  /// Returns the number of entries with a lower ID, or also the same if `isInclusive`.
  public long countBelow(StreamId id, boolean isInclusive) {
    if (isInclusive && !counters.last().isAfter(id)) {
      return size();
    }
    return ids.countBelow(entry -> StreamId.of(entry).compareTo(id) < (isInclusive ? 1 : 0));
  }

  /// Returns the ID of the entry with this rank.
  public StreamId idAt(long rank) {
    return StreamId.of(ids.get(rank));
  }

  /// Returns the ID of the first entry, or [StreamId#MIN] if there is none.
  public StreamId firstId() {
    return size() == 0 ? StreamId.MIN : idAt(0);
  }

  /// Returns the entry with an ID, or null.
  public @Nullable Entry get(StreamId id) {
    Bytes item = elements.get(CollectionElements.name(ENTRY, id.bytes()));
    return item == null ? null : new Entry(id, elements.decode(item, StreamValue::fields));
  }

  private static List<Bytes> fields(ByteReader in) throws MalformedException {
    return in.list(1, ByteReader::bytes);
  }

  /// Returns the entries from one rank to before another.
  public List<Entry> range(long from, long to) {
    List<Bytes> found = ids.range(from, to);
    elements.prefetch(found.stream().map(id -> CollectionElements.name(ENTRY, id)).toList());
    return found.stream()
        .map(
            id ->
                new Entry(
                    StreamId.of(id),
                    elements.require(CollectionElements.name(ENTRY, id), StreamValue::fields)))
        .toList();
  }

  /// Removes the entries from one rank to before another.
  public void removeRange(long from, long to) {
    ids.remove(from, to).forEach(id -> elements.remove(CollectionElements.name(ENTRY, id)));
  }

  /// Returns the consumer groups by name. After changing them, call [#saveGroups].
  public NavigableMap<Bytes, StreamConsumerGroup> groups() {
    if (groups == null) {
      Bytes item = elements.get(GROUPS);
      NavigableMap<Bytes, StreamConsumerGroup> found = new TreeMap<>();
      if (item != null) {
        elements
            .decode(item, in -> in.list(1, each -> StreamConsumerGroup.read(elements, each)))
            .forEach(group -> found.put(group.name(), group));
      }
      groups = found;
    }
    return groups;
  }

  /// Adds a consumer group.
  public StreamConsumerGroup addGroup(Bytes name) {
    StreamConsumerGroup group =
        new StreamConsumerGroup(
            name, elements, new CountedTree(elements, elements.takeNumber(), 0));
    groups().put(name, group);
    return group;
  }

  /// Stores the consumer groups.
  public void saveGroups() {
    ByteWriter out = new ByteWriter();
    elements.put(GROUPS, out.list(groups().values(), group -> group.write(out)).take(), false);
  }

  @Override
  public RedisValue copyTo(CollectionElements target) {
    StreamValue copy = empty(target);
    range(0, size()).forEach(copy::add);
    copy.counters = counters;
    groups().forEach((name, group) -> group.copyTo(copy.addGroup(name)));
    copy.saveGroups();
    return copy;
  }
}

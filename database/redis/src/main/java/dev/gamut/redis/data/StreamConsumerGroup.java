package dev.gamut.redis.data;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A consumer group of a stream: its position, its consumers, and a tree of the entries that were
/// delivered but not acknowledged.
public final class StreamConsumerGroup {
  /// Stands for an unknown number of entries read.
  public static final long UNKNOWN = -1;

  private static final Limit SCAN_COUNT = new Limit("redis.pending-scan-count", 256, 1, 3);

  private final Bytes name;
  private final CollectionElements elements;
  private final CountedTree pending;
  private final NavigableMap<Bytes, Member> members = new TreeMap<>();
  private final Map<Long, Member> byNumber = new HashMap<>();
  private StreamId lastDelivered = StreamId.MIN;
  private long entriesRead = UNKNOWN;

  /// A consumer.
  public static final class Member {
    private final Bytes name;
    private final long number;
    private long seenMillis;
    private long pendingCount;

    private Member(Bytes name, long number) {
      this.name = name;
      this.number = number;
    }

    public Bytes name() {
      return name;
    }

    public long seenMillis() {
      return seenMillis;
    }

    public long pendingCount() {
      return pendingCount;
    }
  }

  /// An entry that was delivered and is not acknowledged.
  public record Delivery(StreamId id, Member owner, long millis, long count) {}

  StreamConsumerGroup(Bytes name, CollectionElements elements, CountedTree pending) {
    this.name = name;
    this.elements = elements;
    this.pending = pending;
  }

  public Bytes name() {
    return name;
  }

  public StreamId lastDelivered() {
    return lastDelivered;
  }

  public long entriesRead() {
    return entriesRead;
  }

  /// Sets the last delivered ID, and the number of entries up to it.
  public void moveTo(StreamId id, long count) {
    lastDelivered = id;
    entriesRead = count;
  }

  /// Returns the consumers in the order of their names.
  public Collection<Member> members() {
    return members.values();
  }

  /// Returns a consumer, or null.
  public @Nullable Member member(Bytes memberName) {
    return members.get(memberName);
  }

  /// Returns a consumer, which is created if necessary, and records that it was active.
  public Member touch(Bytes memberName, long nowMillis) {
    Member member = members.get(memberName);
    if (member == null) {
      member = add(memberName, elements.takeNumber());
    }
    member.seenMillis = nowMillis;
    return member;
  }

  private Member add(Bytes memberName, long number) {
    Member member = new Member(memberName, number);
    members.put(memberName, member);
    byNumber.put(number, member);
    return member;
  }

  /// Removes a consumer and its pending entries.
  public void remove(Member member) {
    find(StreamId.MIN, StreamId.MAX, member.pendingCount, each -> each.owner().equals(member))
        .forEach(each -> acknowledge(each.id()));
    members.remove(member.name);
  }

  /// Removes all pending entries.
  public void clear() {
    var _ = pending.remove(0, pending.size());
  }

  public long pendingCount() {
    return pending.size();
  }

  /// Returns the pending entry with this rank.
  public Delivery pendingAt(long rank) {
    return decode(pending.get(rank));
  }

  private long rank(StreamId id) {
    return pending.countBelow(entry -> id.isAfter(StreamId.of(entry)));
  }

  /// Returns the pending entry with an ID, or null.
  public @Nullable Delivery pending(StreamId id) {
    long rank = rank(id);
    Delivery next = rank < pending.size() ? pendingAt(rank) : null;
    return next != null && next.id().equals(id) ? next : null;
  }

  /// Returns up to `count` pending entries between two IDs, both included, that pass a filter.
  public List<Delivery> find(StreamId from, StreamId to, long count, Predicate<Delivery> filter) {
    List<Delivery> found = new ArrayList<>();
    for (long rank = rank(from);
        rank < pending.size() && found.size() < count;
        rank += SCAN_COUNT.getInt()) {
      for (Bytes entry :
          pending.range(rank, Math.min(pending.size(), rank + SCAN_COUNT.getInt()))) {
        Delivery delivery = decode(entry);
        if (delivery.id().isAfter(to) || found.size() == count) {
          return found;
        }
        if (filter.test(delivery)) {
          found.add(delivery);
        }
      }
    }
    return found;
  }

  /// Adds a pending entry, or replaces the one with its ID.
  public void deliver(Delivery delivery) {
    var _ = acknowledge(delivery.id());
    ByteWriter out = new ByteWriter().raw(delivery.id().bytes()).varint(delivery.owner().number);
    pending.insert(
        rank(delivery.id()), out.varint(delivery.millis()).varint(delivery.count()).take());
    delivery.owner().pendingCount++;
  }

  /// Removes a pending entry, and returns whether it existed.
  public boolean acknowledge(StreamId id) {
    Delivery delivery = pending(id);
    if (delivery != null) {
      long rank = rank(id);
      var _ = pending.remove(rank, rank + 1);
      delivery.owner().pendingCount--;
    }
    return delivery != null;
  }

  private Delivery decode(Bytes entry) {
    return elements.decode(
        entry,
        in -> {
          StreamId id = StreamId.of(in.raw(StreamId.SIZE));
          Member owner = byNumber.get(in.varint());
          if (owner == null) {
            throw new MalformedException("a pending entry has no consumer");
          }
          return new Delivery(id, owner, in.varint(), in.varint());
        });
  }

  void copyTo(StreamConsumerGroup copy) {
    copy.moveTo(lastDelivered, entriesRead);
    members().forEach(member -> copy.touch(member.name, member.seenMillis));
    for (Delivery each : find(StreamId.MIN, StreamId.MAX, Long.MAX_VALUE, _ -> true)) {
      copy.deliver(
          new Delivery(
              each.id(),
              copy.touch(each.owner().name, each.owner().seenMillis),
              each.millis(),
              each.count()));
    }
  }

  void write(ByteWriter out) {
    out.bytes(name)
        .varint(pending.root())
        .varint(pending.size())
        .raw(lastDelivered.bytes())
        .i64(entriesRead);
    out.list(
        members(),
        each ->
            out.bytes(each.name)
                .varint(each.number)
                .varint(each.seenMillis)
                .varint(each.pendingCount));
  }

  static StreamConsumerGroup read(CollectionElements elements, ByteReader in)
      throws MalformedException {
    StreamConsumerGroup group =
        new StreamConsumerGroup(
            in.bytes(), elements, new CountedTree(elements, in.varint(), in.varint()));
    group.moveTo(StreamId.of(in.raw(StreamId.SIZE)), in.i64());
    for (int left = in.count(4); left > 0; left--) {
      Member member = group.add(in.bytes(), in.varint());
      member.seenMillis = in.varint();
      member.pendingCount = in.varint();
    }
    return group;
  }
}

package dev.gamut.redis.executor;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.Key;
import dev.gamut.redis.data.InternalKeys;
import dev.gamut.redis.data.ItemWrite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.LongPredicate;

/// The replies that one gateway has not acknowledged. Those that a resent job needs are committed
/// with the writes of their group, which is how a job runs once across a failover.
///
/// A gateway on the executor's own node ends with it, so only its pops are stored.
final class Session {
  private static final int FORMAT = 1;

  /// Beyond these sizes of the record, replies of reads, and then of writes, are stored as errors.
  private static final long READ_BYTES_MAX = 256 << 10;

  private static final long WRITE_BYTES_MAX = 4 << 20;

  final SessionId id;
  final SequencedMap<Long, StoredReply> replies = new LinkedHashMap<>();

  /// When a pop's elements recently failed to be restored, by its number.
  final Map<Long, Long> failedUndoNanos = new HashMap<>();

  boolean isAttached;
  long detachedNanos;

  /// The items of the stored record, and whether it has replies that are no longer needed.
  private int chunks;

  private boolean isStale;

  Session(SessionId id, long nowNanos) {
    this.id = id;
    this.detachedNanos = nowNanos;
  }

  boolean isStale() {
    return isStale;
  }

  boolean isStored() {
    return chunks > 0;
  }

  /// Forgets the replies that pass a test.
  void forget(LongPredicate isObsolete) {
    isStale |= replies.keySet().removeIf(isObsolete::test) && chunks > 0;
  }

  void forget(List<Long> numbers) {
    for (Long number : numbers) {
      isStale |= replies.remove(number) != null && chunks > 0;
    }
  }

  /// The record of a session after a group.
  record Update(Session session, List<ItemWrite> writes, int chunks) {
    void committed() {
      session.chunks = chunks;
      session.isStale = false;
    }
  }

  /// Returns the writes that store the record with a group's changes.
  ///
  /// @param undone the numbers of the pops whose elements the group restores
  Update update(List<StoredReply> added, Set<Long> undone, int chunkBytes) {
    List<StoredReply> all = new ArrayList<>(replies.values());
    all.addAll(added);
    all.removeIf(each -> undone.contains(each.number()));
    Bytes record = encode(all);
    List<ItemWrite> writes = new ArrayList<>();
    for (int from = 0; from < record.length(); from += chunkBytes) {
      writes.add(
          ItemWrite.put(
              chunk(writes.size()),
              record.slice(from, Math.min(record.length(), from + chunkBytes))));
    }
    int count = writes.size();
    while (writes.size() < chunks) {
      writes.add(ItemWrite.delete(chunk(writes.size())));
    }
    return new Update(this, writes, count);
  }

  /// A job that changed nothing can run again, unless a later one of its connection has written.
  private static Bytes encode(List<StoredReply> all) {
    Set<Long> writers = new HashSet<>();
    List<StoredReply> needed = new ArrayList<>();
    long weight = 0;
    for (StoredReply each : all.reversed()) {
      if (each.wrote()) {
        writers.add(each.connection());
      }
      if (writers.contains(each.connection())) {
        long own = each.reply().weight();
        boolean fits =
            each.isPop()
                || own < 128
                || weight + own <= (each.wrote() ? WRITE_BYTES_MAX : READ_BYTES_MAX);
        weight += fits ? own : 0;
        needed.add(fits ? each : each.withoutReply());
      }
    }
    ByteWriter out = new ByteWriter();
    return needed.isEmpty()
        ? Bytes.EMPTY
        : out.u8(FORMAT).list(needed.reversed(), each -> each.write(out)).take();
  }

  private Key chunk(int number) {
    return InternalKeys.of(
        InternalKeys.RECEIPTS
            + id.node().value()
            + "/"
            + InternalKeys.hex(id.incarnation())
            + "/"
            + HexFormat.of().toHexDigits(number));
  }

  /// Returns the session that a stored chunk belongs to.
  static SessionId idOf(Key chunk) throws MalformedException {
    List<String> parts = List.of(chunk.sortKey().toUtf8().split("/", -1));
    try {
      return new SessionId(
          new NodeId(Integer.parseInt(parts.get(1))), Long.parseUnsignedLong(parts.get(2), 16));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new MalformedException("invalid key " + chunk, e);
    }
  }

  /// Reads the stored record. If it is malformed, it is deleted later.
  void load(List<Bytes> stored) throws MalformedException {
    chunks = stored.size();
    isStale = true;
    ByteWriter all = new ByteWriter();
    stored.forEach(all::raw);
    ByteReader in = new ByteReader(all.take());
    if (in.u8() != FORMAT) {
      throw new MalformedException("unsupported format of stored replies");
    }
    in.list(4, StoredReply::read).forEach(each -> replies.put(each.number(), each));
    isStale = false;
  }
}

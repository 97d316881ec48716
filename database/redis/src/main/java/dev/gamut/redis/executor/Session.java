package dev.gamut.redis.executor;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.Key;
import dev.gamut.redis.data.ItemWrite;
import dev.gamut.redis.data.RedisInternalKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/// The replies that one gateway has not acknowledged. Those that a resent job needs are committed
/// with the writes of their group, which is how a job runs once across a failover.
///
/// A gateway on the executor's own node ends with it, so only its pops are stored.
///
/// Small replies share a record, which each group rewrites. A large reply has a record of its own,
/// which is written once. Records have numbers that are reused, so they leave few tombstones.
final class Session {
  private static final int FORMAT = 1;

  /// The number of the record that small replies share.
  private static final int SHARED = 0;

  /// Stands for the job of a record that is not one reply's own.
  private static final long NO_JOB = -1;

  /// Smaller replies are never replaced by errors, or stored in a record of their own.
  private static final long SMALL_BYTES = 128;

  /// Beyond these totals, replies of reads, and then of writes, are stored as errors.
  private static final long READ_BYTES_MAX = 256 << 10;

  private static final long WRITE_BYTES_MAX = 4 << 20;

  final ExecutorSessionId id;
  final SequencedMap<Long, StoredReply> replies = new LinkedHashMap<>();

  /// When a pop's elements recently failed to be restored, by its number.
  final Map<Long, Long> failedUndoNanos = new HashMap<>();

  boolean isAttached;
  long detachedNanos;

  /// The stored records by number, and whether they have replies that are no longer needed.
  private Map<Integer, Stored> records = new TreeMap<>();

  private boolean isStale;

  /// A stored record.
  ///
  /// @param job the number of the reply whose own record it is, or [#NO_JOB]
  /// @param chunks how many items it has
  record Stored(long job, int chunks) {}

  /// Identifies a stored record.
  record RecordId(ExecutorSessionId session, int number) {}

  Session(ExecutorSessionId id, long nowNanos) {
    this.id = id;
    this.detachedNanos = nowNanos;
  }

  boolean isStale() {
    return isStale;
  }

  boolean isStored() {
    return !records.isEmpty();
  }

  /// Forgets the replies that pass a test.
  void forget(LongPredicate isObsolete) {
    isStale |= replies.keySet().removeIf(isObsolete::test) && isStored();
  }

  void forget(List<Long> numbers) {
    for (Long number : numbers) {
      isStale |= replies.remove(number) != null && isStored();
    }
  }

  /// The records of a session after a group.
  record Update(Session session, List<ItemWrite> writes, Map<Integer, Stored> records) {
    void committed() {
      session.records = records;
      session.isStale = false;
    }

    private void put(int number, long job, Bytes record, int chunkBytes) {
      int chunks = 0;
      for (int from = 0; from < record.length(); from += chunkBytes) {
        Bytes chunk = record.slice(from, Math.min(record.length(), from + chunkBytes));
        writes.add(ItemWrite.put(session.chunk(number, chunks++), chunk));
      }
      records.put(number, new Stored(job, chunks));
    }

    private void deleteUnusedChunks(int number, Stored before) {
      Stored after = records.get(number);
      for (int chunk = after == null ? 0 : after.chunks(); chunk < before.chunks(); chunk++) {
        writes.add(ItemWrite.delete(session.chunk(number, chunk)));
      }
    }
  }

  /// Returns the writes that store the records with a group's changes.
  ///
  /// @param undone the numbers of the pops whose elements the group restores
  /// @param largeBytes the weight from which a reply has a record of its own
  Update update(List<StoredReply> added, Set<Long> undone, int chunkBytes, long largeBytes) {
    List<StoredReply> all = new ArrayList<>(replies.values());
    all.addAll(added);
    all.removeIf(each -> undone.contains(each.number()));
    List<StoredReply> small = new ArrayList<>();
    Map<Long, StoredReply> large = new LinkedHashMap<>();
    for (StoredReply each : needed(all)) {
      if (each.reply().weight() < Math.max(SMALL_BYTES, largeBytes)) {
        small.add(each);
      } else {
        large.put(each.number(), each);
      }
    }
    Update update = new Update(this, new ArrayList<>(), new TreeMap<>());
    if (!small.isEmpty()) {
      update.put(SHARED, NO_JOB, encode(small), chunkBytes);
    }
    records.forEach(
        (number, stored) -> {
          if (large.remove(stored.job()) != null) {
            update.records.put(number, stored);
          }
        });
    int number = SHARED;
    for (StoredReply each : large.values()) {
      do {
        number++;
      } while (update.records.containsKey(number));
      update.put(number, each.number(), encode(List.of(each)), chunkBytes);
    }
    records.forEach(update::deleteUnusedChunks);
    return update;
  }

  /// A job that changed nothing can run again, unless a later one of its connection has written.
  private static List<StoredReply> needed(List<StoredReply> all) {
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
                || own < SMALL_BYTES
                || weight + own <= (each.wrote() ? WRITE_BYTES_MAX : READ_BYTES_MAX);
        weight += fits ? own : 0;
        needed.add(fits ? each : each.withoutReply());
      }
    }
    return needed.reversed();
  }

  private static Bytes encode(List<StoredReply> all) {
    // A buffer that grows would need three times the memory.
    long weight = all.stream().mapToLong(each -> each.reply().weight()).sum();
    ByteWriter out = new ByteWriter(Math.toIntExact(weight));
    return out.u8(FORMAT).list(all, each -> each.write(out)).take();
  }

  private Key chunk(int record, int number) {
    return RedisInternalKeys.of(
        RedisInternalKeys.RECEIPTS
            + id.node().value()
            + "/"
            + RedisInternalKeys.hex(id.incarnation())
            + "/"
            + (record == SHARED ? "" : HexFormat.of().toHexDigits(record) + "/")
            + HexFormat.of().toHexDigits(number));
  }

  /// Returns the record that a stored chunk belongs to.
  static RecordId idOf(Key chunk) throws MalformedException {
    List<String> parts = List.of(chunk.sortKey().toUtf8().split("/", -1));
    try {
      return new RecordId(
          new ExecutorSessionId(
              new NodeId(Integer.parseInt(parts.get(1))), Long.parseUnsignedLong(parts.get(2), 16)),
          parts.size() > 4 ? Integer.parseInt(parts.get(3), 16) : SHARED);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new MalformedException("invalid key " + chunk, e);
    }
  }

  /// Reads a stored record. If it is malformed, it is deleted later.
  void load(int number, List<Bytes> chunks) throws MalformedException {
    records.put(number, new Stored(NO_JOB, chunks.size()));
    boolean wasStale = isStale;
    isStale = true;
    ByteWriter all = new ByteWriter(chunks.stream().mapToInt(Bytes::length).sum());
    chunks.forEach(all::raw);
    ByteReader in = new ByteReader(all.take());
    if (in.u8() != FORMAT) {
      throw new MalformedException("unsupported format of stored replies");
    }
    List<StoredReply> read = in.list(4, StoredReply::read);
    read.forEach(each -> replies.put(each.number(), each));
    if (number != SHARED && read.size() == 1) {
      records.put(number, new Stored(read.getFirst().number(), chunks.size()));
    }
    isStale = wasStale;
  }

  /// Puts the replies of all loaded records into the order of their jobs.
  void sortReplies() {
    new TreeMap<>(replies).forEach(replies::putLast);
  }
}

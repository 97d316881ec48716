package dev.gamut.redis.executor;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.redis.data.InternalKeys;
import dev.gamut.redis.data.ItemSource;
import dev.gamut.redis.data.ItemWrite;
import dev.gamut.redis.data.WriteSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Commits writes that exceed one log entry, by a redo log in the table itself:
///
///     stage     store the encoded writes in chunks
///     decide    check the conditions, and create the pending marker
///     apply     write a slice at a time, and advance the marker with each
///     finish    delete the marker and the chunks
///
/// The executor runs nothing else meanwhile, and its successor first finishes a pending commit. So
/// the commit is atomic and isolated for Redis clients. Other interfaces can see it half applied.
final class StagedCommit {
  private static final int FORMAT = 1;

  private final TableAccess access;
  private final int entryBytes;

  StagedCommit(TableAccess access, int entryBytes) {
    this.access = access;
    this.entryBytes = entryBytes;
  }

  /// @param stampMillis from when relative TTLs count
  /// @param valueSizeMax the table's limit
  TableAccess.Commit commit(WriteSet set, long stampMillis, int valueSizeMax) {
    // The slice with the last write removes the marker, so there must be one.
    List<ItemWrite> given = set.writes().isEmpty() ? List.of(TableAccess.NO_CHANGE) : set.writes();
    int chunks = 0;
    TableAccess.Commit outcome = new TableAccess.Commit.Applied();
    List<ItemWrite> writes = given.stream().map(write -> absolute(write, stampMillis)).toList();
    int chunkBytes = Math.min(valueSizeMax, entryBytes / 2);
    ByteWriter out = new ByteWriter().u8(FORMAT);
    for (Iterator<ItemWrite> left = writes.iterator(); out.size() > 0 && isApplied(outcome); ) {
      while (out.size() <= chunkBytes && left.hasNext()) {
        write(left.next(), out);
      }
      Bytes buffered = out.take();
      int size = Math.min(chunkBytes, buffered.length());
      outcome = commitInternal(List.of(ItemWrite.put(chunk(chunks++), buffered.slice(0, size))));
      out = new ByteWriter().raw(buffered.slice(size, buffered.length()));
    }
    outcome = isApplied(outcome) ? decide(set.conditions(), chunks) : outcome;
    try {
      if (isApplied(outcome)) {
        apply(writes, chunks, 0);
      }
      deleteChunks();
    } catch (Resignation e) {
      throw new Resignation(String.valueOf(e.getMessage()), isApplied(outcome));
    }
    return outcome;
  }

  private static boolean isApplied(TableAccess.Commit outcome) {
    return outcome instanceof TableAccess.Commit.Applied;
  }

  private static Key chunk(int number) {
    return InternalKeys.of(InternalKeys.STAGED + InternalKeys.hex(number));
  }

  private static ItemWrite marker(int chunks, int applied) {
    return ItemWrite.put(
        InternalKeys.PENDING, new ByteWriter().u8(FORMAT).varint(chunks).varint(applied).take());
  }

  private static ItemWrite absolute(ItemWrite write, long stampMillis) {
    Value value = write.value();
    return value == null || !value.expires() || write.expiresAtMillis() != 0
        ? write
        : new ItemWrite(write.key(), value, stampMillis + value.ttlMillis());
  }

  private TableAccess.Commit commitInternal(List<ItemWrite> writes) {
    return access.commit(writes, Map.of());
  }

  /// Conditions that do not fit beside the marker are checked just before it.
  private TableAccess.Commit decide(Map<Key, Condition> conditions, int chunks) {
    Map<Key, Condition> slice = new LinkedHashMap<>();
    long size = 0;
    for (Map.Entry<Key, Condition> each : conditions.entrySet()) {
      if (size > entryBytes / 2) {
        TableAccess.Commit outcome = access.commit(List.of(), slice);
        if (!isApplied(outcome)) {
          return outcome;
        }
        slice.clear();
        size = 0;
      }
      slice.put(each.getKey(), each.getValue());
      size += ItemWrite.sizeOf(each.getKey());
    }
    return access.commit(List.of(marker(chunks, 0)), slice);
  }

  private void apply(List<ItemWrite> writes, int chunks, int first) {
    long bytesMax = entryBytes / 2;
    for (int from = first; from < writes.size(); ) {
      List<ItemWrite> slice = new ArrayList<>();
      for (long size = 0; from + slice.size() < writes.size(); ) {
        ItemWrite next = writes.get(from + slice.size());
        size += next.size();
        if (size > bytesMax && !slice.isEmpty()) {
          break;
        }
        slice.add(next);
      }
      int end = from + slice.size();
      slice.add(
          end == writes.size() ? ItemWrite.delete(InternalKeys.PENDING) : marker(chunks, end));
      TableAccess.Commit outcome = commitInternal(slice);
      if (isApplied(outcome)) {
        from = end;
      } else if (outcome instanceof TableAccess.Commit.Rejected(String reason, boolean isForSize)
          && (!isForSize || end == from + 1)) {
        throw new Resignation("a large commit cannot be applied: " + reason, true);
      } else {
        bytesMax /= 2;
      }
    }
  }

  /// Finishes the commit that an earlier executor has decided, and deletes leftover chunks.
  ///
  /// @throws MalformedException if its chunks are incomplete or damaged; they remain
  void recover(Runnable reserveMemory) throws MalformedException {
    Bytes marker = access.readValue(InternalKeys.PENDING);
    if (marker != null) {
      reserveMemory.run();
      ByteReader in = versioned(marker);
      int chunks = in.natural();
      List<ItemWrite> writes = load(chunks);
      if (Defect.ABANDON_REDIS_COMMIT.isPlanted()) {
        writes = List.of(ItemWrite.delete(chunk(0)));
      }
      apply(writes, chunks, Math.min(in.natural(), writes.size() - 1));
    }
    deleteChunks();
  }

  private List<ItemWrite> load(int chunks) throws MalformedException {
    ByteWriter all = new ByteWriter();
    for (int i = 0; i < chunks; i++) {
      Bytes chunk = access.readValue(chunk(i));
      if (chunk == null) {
        throw new MalformedException("chunk " + i + " of a large commit is missing");
      }
      all.raw(chunk);
    }
    List<ItemWrite> writes = new ArrayList<>();
    for (ByteReader in = versioned(all.take()); in.remaining() > 0; ) {
      writes.add(read(in));
    }
    return writes;
  }

  private static ByteReader versioned(Bytes bytes) throws MalformedException {
    ByteReader in = new ByteReader(bytes);
    if (in.u8() != FORMAT) {
      throw new MalformedException("unsupported format of a large commit");
    }
    return in;
  }

  private void deleteChunks() {
    for (Bytes from = Bytes.EMPTY; from != null; ) {
      ItemSource.Page page = access.scanInternal(InternalKeys.STAGED, from, 8, true);
      if (!page.rows().isEmpty()) {
        var _ =
            commitInternal(page.rows().stream().map(row -> ItemWrite.delete(row.key())).toList());
      }
      from = page.next();
    }
  }

  private static void write(ItemWrite write, ByteWriter out) {
    out.bytes(write.key().partitionKey())
        .bytes(write.key().sortKey())
        .varint(write.expiresAtMillis());
    out.optional(write.value(), value -> value.write(out));
  }

  private static ItemWrite read(ByteReader in) throws MalformedException {
    Key key = new Key(in.bytes().copy(), in.bytes().copy());
    long expiresAtMillis = in.varint();
    Value value = in.bool() ? Value.read(in) : null;
    return new ItemWrite(
        key,
        value == null
            ? null
            : new Value(
                value.kind(),
                value.bytes().copy(),
                value.expires() ? value.ttlMillis() : Value.FOREVER),
        expiresAtMillis);
  }
}

package dev.gamut.redis.executor;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Defect;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.command.ForeignWatch;
import dev.gamut.redis.data.ItemWrite;
import dev.gamut.redis.data.RedisInternalKeys;
import dev.gamut.redis.data.RedisItemSource;
import dev.gamut.redis.data.RedisWriteSet;
import dev.gamut.wire.RedisItems;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Commits writes that exceed one log entry, by a redo log in the table:
///
///     lock      create the pending marker, and lock the keys against other interfaces
///     stage     store the encoded writes in chunks
///     decide    check the watched keys and the conditions, and record the chunks in the marker
///     apply     write a slice at a time, and advance the marker with each
///     finish    delete the marker and the chunks
///
/// The executor runs nothing else meanwhile, and its successor first finishes a pending commit. So
/// the commit is atomic and isolated for Redis clients. Other interfaces can see it half applied,
/// but no write of either side is lost; see [ForeignWrites].
///
/// If only its replies or conditions make a commit large, the deciding entry writes its keys, so
/// that they remain isolated from other interfaces.
///
/// The marker has format 2 from cluster version 1. It has 0 chunks until the decision. With 0
/// chunks and 1 applied write, watched keys are being checked, and Redis reads of locked keys wait.
/// Format 1 has no locks: the executor skips the keys that are newer than the last chunk.
///
/// While the marker exists, the table cannot be migrated to one without an executor. An import
/// rejects the marker and the staged items.
final class StagedRedisCommit {
  static final Bytes UNDECIDED =
      new ByteWriter().u8(StagedRedisWrites.FORMAT_WITH_LOCKS).varint(0).varint(0).take();

  /// Undecided too, but the commit may take effect before its decision, so reads must wait.
  private static final Bytes VALIDATING =
      new ByteWriter().u8(StagedRedisWrites.FORMAT_WITH_LOCKS).varint(0).varint(1).take();

  private final ExecutorTableAccess access;
  private final int entryBytes;
  private final RedisHost host;
  private final ForeignWrites foreign;

  /// Whether the current commit locks its keys. Release 0.5.0 does not enforce locks.
  private boolean hasLocks;

  StagedRedisCommit(RedisHost host, ExecutorTableAccess access, int entryBytes) {
    this.host = host;
    this.foreign = new ForeignWrites(access);
    this.access = access;
    this.entryBytes = entryBytes;
  }

  /// @param watches the watched keys of other databases
  /// @param replies the writes that store the replies
  /// @param stampMillis from when relative TTLs count
  /// @param valueSizeMax the table's limit
  ExecutorTableAccess.Commit commit(
      RedisWriteSet set,
      List<ForeignWatch> watches,
      List<ItemWrite> replies,
      long stampMillis,
      int valueSizeMax) {
    if (spareBytes(set.writes()) >= 0) {
      ExecutorTableAccess.Commit outcome =
          commit(set, watches, set.writes(), replies, stampMillis, valueSizeMax);
      if (!(outcome instanceof ExecutorTableAccess.Commit.Rejected(_, boolean needsStaging)
          && needsStaging)) {
        return outcome;
      }
    }
    String fault = access.stagingFault(set.writes());
    if (fault != null) {
      return new ExecutorTableAccess.Commit.Rejected(fault, false);
    }
    return commit(set, watches, List.of(), set.with(replies).writes(), stampMillis, valueSizeMax);
  }

  /// @param deciding the writes of the deciding entry
  /// @param staged the writes that follow it
  private ExecutorTableAccess.Commit commit(
      RedisWriteSet set,
      List<ForeignWatch> watches,
      List<ItemWrite> deciding,
      List<ItemWrite> staged,
      long stampMillis,
      int valueSizeMax) {
    // The slice with the last write removes the marker, so there must be one.
    List<ItemWrite> given = staged.isEmpty() ? List.of(ExecutorTableAccess.NO_CHANGE) : staged;
    int chunks = 0;
    List<ItemWrite> writes = given.stream().map(write -> absolute(write, stampMillis)).toList();
    hasLocks = !watches.isEmpty() || host.catalog().clusterVersion().isAtLeast(ClusterVersion.V0_6);
    ExecutorTableAccess.Commit outcome =
        hasLocks
            ? foreign.lock(
                set.writes(), ItemWrite.put(RedisInternalKeys.PENDING, UNDECIDED), entryBytes)
            : new ExecutorTableAccess.Commit.Applied();
    int chunkBytes = Math.min(valueSizeMax, entryBytes / 2);
    ByteWriter out = new ByteWriter().u8(StagedRedisWrites.FORMAT);
    for (Iterator<ItemWrite> left = writes.iterator(); out.size() > 0 && isApplied(outcome); ) {
      while (out.size() <= chunkBytes && left.hasNext()) {
        StagedRedisWrites.write(left.next(), out);
      }
      Bytes buffered = out.take();
      int size = Math.min(chunkBytes, buffered.length());
      outcome =
          commitInternal(
              List.of(ItemWrite.put(StagedRedisWrites.chunk(chunks++), buffered.slice(0, size))));
      out = new ByteWriter().raw(buffered.slice(size, buffered.length()));
    }
    if (isApplied(outcome) && !watches.isEmpty() && !foreign.awaitTransactions(set.writes())) {
      outcome = new ExecutorTableAccess.Commit.Conflict();
    }
    // An index may have been created while the writes were staged.
    String fault = access.stagingFault(staged);
    if (isApplied(outcome) && fault != null) {
      outcome = new ExecutorTableAccess.Commit.Rejected(fault, false);
    }
    // Once it is decided, a commit that waits for an index blocks all other writes.
    if (isApplied(outcome) && !access.indexes.confirm(staged)) {
      outcome = new ExecutorTableAccess.Commit.IndexUnavailable();
    }
    outcome = isApplied(outcome) ? decide(deciding, set.conditions(), watches, chunks) : outcome;
    try {
      if (isApplied(outcome)) {
        apply(writes, chunks, 0, writes.size());
      } else if (hasLocks) {
        abort();
      }
      deleteChunks();
    } catch (Resignation e) {
      throw new Resignation(String.valueOf(e.getMessage()), isApplied(outcome));
    }
    // A commit that has yielded to another one waits for it without locks.
    return outcome instanceof ExecutorTableAccess.Commit.Conflict
            && check(watches, Map.of()) instanceof ExecutorTableAccess.Commit.WatchChanged changed
        ? changed
        : outcome;
  }

  /// Checks watched keys that do not fit into the deciding entry, or have no table. The written
  /// keys are locked, so the commit takes effect with the first slice. That has the missing keys,
  /// because only a version shows that a key has not changed in the meantime. If they exceed it,
  /// the commit takes effect when [WatchedKeyAbsenceCheck] confirms them, before the others are
  /// checked.
  private ExecutorTableAccess.Commit validate(List<ForeignWatch> watches) {
    ExecutorTableAccess.Commit marked =
        access.commit(
            List.of(ItemWrite.put(RedisInternalKeys.PENDING, VALIDATING)),
            ForeignWrites.IS_PENDING);
    List<ForeignWatch> missingFirst =
        watches.stream().sorted(Comparator.comparing(ForeignWatch::existed)).toList();
    if (!isApplied(marked)) {
      return marked;
    }
    List<ForeignWatch> missing = watches.stream().filter(each -> !each.existed()).toList();
    if (missing.size() <= firstSlice(missingFirst).size()) {
      return check(missingFirst, ForeignWrites.IS_PENDING);
    }
    // Of two commits that watch each other's keys, this check makes only one yield.
    ExecutorTableAccess.Commit checked = check(missing, ForeignWrites.IS_PENDING);
    if (!isApplied(checked)) {
      return checked;
    }
    return new WatchedKeyAbsenceCheck(host, missing).confirm()
        ? check(missingFirst.subList(missing.size(), watches.size()), ForeignWrites.IS_PENDING)
        : new ExecutorTableAccess.Commit.Conflict();
  }

  private List<ForeignWatch> firstSlice(List<ForeignWatch> watches) {
    return ForeignWatch.within(watches, Math.max(spareBytes(List.of()), watches.getFirst().size()));
  }

  /// Checks watched keys of other databases, a slice at a time.
  private ExecutorTableAccess.Commit check(
      List<ForeignWatch> watches, Map<Key, Condition> conditions) {
    ExecutorTableAccess.Commit outcome = new ExecutorTableAccess.Commit.Applied();
    for (int from = 0; from < watches.size() && isApplied(outcome); ) {
      List<ForeignWatch> slice = firstSlice(watches.subList(from, watches.size()));
      outcome = access.commit(List.of(), conditions, slice);
      from += slice.size();
    }
    return outcome;
  }

  private static boolean isApplied(ExecutorTableAccess.Commit outcome) {
    return outcome instanceof ExecutorTableAccess.Commit.Applied;
  }

  private void abort() {
    if (!isApplied(commitInternal(List.of(ItemWrite.delete(RedisInternalKeys.PENDING))))) {
      throw new Resignation("the locks of a large commit cannot be released", false);
    }
  }

  /// Returns whether a commit is decided, and not completely applied.
  boolean isPending() {
    Bytes marker = access.readValue(RedisInternalKeys.PENDING);
    return marker != null && !isUndecided(marker);
  }

  private static boolean isUndecided(Bytes marker) {
    return marker.equals(UNDECIDED) || marker.equals(VALIDATING);
  }

  private ItemWrite marker(int chunks, int applied) {
    int format = hasLocks ? StagedRedisWrites.FORMAT_WITH_LOCKS : StagedRedisWrites.FORMAT;
    return ItemWrite.put(
        RedisInternalKeys.PENDING,
        new ByteWriter().u8(format).varint(chunks).varint(applied).take());
  }

  private static ItemWrite absolute(ItemWrite write, long stampMillis) {
    Value value = write.value();
    return value == null || !value.expires() || write.expiresAtMillis() != 0
        ? write
        : new ItemWrite(write.key(), value, stampMillis + value.ttlMillis());
  }

  private ExecutorTableAccess.Commit commitInternal(List<ItemWrite> writes) {
    return access.commit(writes, Map.of());
  }

  /// Returns what the deciding entry has left beside the marker, and these writes with their
  /// conditions.
  private long spareBytes(List<ItemWrite> writes) {
    return entryBytes
        - ItemWrite.OVERHEAD * 2L
        - ItemWrite.sizeOf(RedisItems.HAS_SKIPS)
        - marker(Integer.MAX_VALUE, 0).size()
        - writes.stream().mapToLong(write -> write.size() + ItemWrite.OVERHEAD).sum();
  }

  /// Conditions that do not fit beside the marker and the writes are checked just before them.
  private ExecutorTableAccess.Commit decide(
      List<ItemWrite> writes,
      Map<Key, Condition> conditions,
      List<ForeignWatch> watches,
      int chunks) {
    boolean watchesFit =
        ForeignWatch.within(watches, spareBytes(writes)).size() == watches.size()
            && watches.stream().allMatch(each -> host.catalog().table(each.table()) != null);
    List<ForeignWatch> included = watchesFit ? watches : List.of();
    ExecutorTableAccess.Commit checked =
        watchesFit ? new ExecutorTableAccess.Commit.Applied() : validate(watches);
    if (!isApplied(checked)) {
      return checked;
    }
    Set<Key> written = writes.stream().map(ItemWrite::key).collect(Collectors.toSet());
    Map<Key, Condition> last = new LinkedHashMap<>(hasLocks ? ForeignWrites.IS_PENDING : Map.of());
    if (!watchesFit && !writes.isEmpty()) {
      // A write of another interface may follow the validation, and must not be overwritten.
      last.put(RedisItems.HAS_SKIPS, new Condition.Absent());
    }
    Map<Key, Condition> slice = new LinkedHashMap<>();
    long spare = spareBytes(writes) - included.stream().mapToLong(ForeignWatch::size).sum();
    long size = 0;
    for (Map.Entry<Key, Condition> each : conditions.entrySet()) {
      int own = written.contains(each.getKey()) ? 0 : ItemWrite.sizeOf(each.getKey());
      if (own <= spare) {
        last.put(each.getKey(), each.getValue());
        spare -= own;
        continue;
      }
      if (size > entryBytes / 2) {
        ExecutorTableAccess.Commit outcome = access.commit(List.of(), slice);
        if (!isApplied(outcome)) {
          return outcome;
        }
        slice.clear();
        size = 0;
      }
      slice.put(each.getKey(), each.getValue());
      size += own;
    }
    ExecutorTableAccess.Commit outcome =
        slice.isEmpty()
            ? new ExecutorTableAccess.Commit.Applied()
            : access.commit(List.of(), slice);
    List<ItemWrite> all = new ArrayList<>(writes);
    all.add(marker(chunks, 0));
    return isApplied(outcome) ? access.commit(all, last, included) : outcome;
  }

  /// Applies consecutive writes of a commit.
  ///
  /// @param first how many writes precede them
  /// @param count of all writes of the commit
  private void apply(List<ItemWrite> writes, int chunks, int first, int count) {
    Version staged = access.readVersion(StagedRedisWrites.chunk(chunks - 1));
    if (staged == null) {
      throw new Resignation("another node has taken over", true);
    }
    long bytesMax = entryBytes / 2;
    for (int from = 0; from < writes.size(); ) {
      int end = from;
      for (long size = 0; end < writes.size(); end++) {
        size += writes.get(end).size() + ForeignWrites.overhead(writes.get(end));
        if (size > bytesMax && end > from) {
          break;
        }
      }
      ItemWrite progress =
          first + end == count
              ? ItemWrite.delete(RedisInternalKeys.PENDING)
              : marker(chunks, first + end);
      ExecutorTableAccess.Commit outcome =
          hasLocks
              ? foreign.commitLocked(writes.subList(from, end), progress)
              : foreign.commitOlder(writes.subList(from, end), staged.time(), progress);
      if (isApplied(outcome)) {
        from = end;
        bytesMax = Math.min(entryBytes / 2, 2 * bytesMax + 1);
      } else if (outcome
              instanceof ExecutorTableAccess.Commit.Rejected(String reason, boolean needsStaging)
          && (!needsStaging || end == from + 1)) {
        throw new Resignation("a large commit cannot be applied: " + reason, true);
      } else if (outcome instanceof ExecutorTableAccess.Commit.IndexUnavailable) {
        throw new Resignation("a large commit cannot be applied: an index is unavailable", true);
      } else if (!isPending()) {
        throw new Resignation("the marker of a large commit was deleted", true);
      } else {
        bytesMax /= 2;
      }
    }
  }

  /// Finishes the commit that an earlier executor has decided, and deletes leftover chunks.
  ///
  /// @throws MalformedException if its chunks are incomplete or damaged; they remain
  void recover(Runnable reserveMemory) throws MalformedException {
    Bytes marker = access.readValue(RedisInternalKeys.PENDING);
    if (marker != null && isUndecided(marker)) {
      abort();
    } else if (marker != null) {
      reserveMemory.run();
      ByteReader in = StagedRedisWrites.versioned(marker);
      hasLocks = marker.get(0) == StagedRedisWrites.FORMAT_WITH_LOCKS;
      int chunks = in.natural();
      if (Defect.ABANDON_REDIS_COMMIT.isPlanted()) {
        apply(List.of(ExecutorTableAccess.NO_CHANGE), chunks, 0, 1);
      } else {
        resume(chunks, in.natural());
      }
    }
    deleteChunks();
  }

  private void resume(int chunks, int applied) throws MalformedException {
    // A first pass finds damage before anything is written.
    int count = 0;
    for (StagedRedisWrites all = new StagedRedisWrites(access, chunks); all.hasNext(); count++) {
      var _ = all.next();
    }
    StagedRedisWrites left = new StagedRedisWrites(access, chunks);
    int done = 0;
    for (; done < Math.min(applied, count - 1); done++) {
      var _ = left.next();
    }
    while (left.hasNext()) {
      List<ItemWrite> writes = new ArrayList<>();
      for (long size = 0; size < entryBytes / 2 && left.hasNext(); ) {
        writes.add(left.next());
        size += writes.getLast().size();
      }

      apply(writes, chunks, done, count);
      done += writes.size();
    }
  }

  /// Deletes the chunks, and then in larger pages the locks and skips, which sort after them.
  private void deleteChunks() {
    Bytes locks = Bytes.utf8(RedisItems.LOCKS);
    for (Bytes from = Bytes.EMPTY; from != null; ) {
      int count = from.compareTo(locks) >= 0 ? entryBytes / (4 * ItemWrite.OVERHEAD) : 8;
      RedisItemSource.Page page = access.scanInternal(RedisInternalKeys.STAGED, from, count, true);
      List<ItemWrite> deletes =
          page.rows().stream().map(row -> ItemWrite.delete(row.key())).toList();
      if (!deletes.isEmpty() && !isApplied(commitInternal(deletes))) {
        return;
      }
      from = page.next();
    }
  }
}

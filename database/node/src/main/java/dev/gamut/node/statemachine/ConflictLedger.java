package dev.gamut.node.statemachine;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Limits;
import dev.gamut.model.LostValue;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Stores the conflict log of a replica, so that operators can inspect discarded values: those that
/// last-writer-wins dropped because a concurrent write had a later timestamp, or the lost writes of
/// a single-leader partition. A value is retained for a time window. It is written in the batch
/// that drops it, so both are durable together, and replaying the log does not duplicate it.
///
/// Values are numbered in the order of their loss, and stored newest first. Memory contains only
/// *stretches* of consecutive values. A stretch is deleted as a whole when its last value is older
/// than the window. Only disk space limits the number of values. A write that loses nothing costs
/// nothing.
///
/// The window starts when this replica applies the loss, by its own clock, on which replicas need
/// not agree. The winner's timestamp is unsuitable, because after a long network partition it may
/// be older than the window. Replaying a loss after a crash restarts its window.
///
/// That clock may be wrong, for example before the node has compared it with others. So a stretch
/// is deleted only once this process has also held it for a window of monotonic time, and its
/// values are listed until then.
///
/// A value, format 1: `format u8 = 1 · lost at millis varint · value` as [LostValue].
///
/// The state record, format 1: `format u8 = 1 · next number varint · dropped varint · dropped last
/// at millis varint · stretches varint · (values varint · bytes varint · first at millis varint ·
/// last at millis varint)*`. The oldest stretch is first, and the last value precedes the next
/// number. Only releases up to 0.5.0 dropped values early.
///
/// In a value, the reserved client ID 2^63 − 1 with number 0 means that the key can be absent only
/// because of a later write, and with number 1 that later writes were not recorded; see
/// `LostValue.Absence`. The empty state record `rebuild` makes the next replica inherit the
/// conflict log.
///
/// Replication messages carry both values, because only the replica that discards one records it.
/// An add-wins table records the value that is hidden from readers.
///
///     recorded      a value that loses to a delete, to a Paxos decision, or as such a decision
///                   identical concurrent values, except on add-wins tables
///                   a value that the put's context covers but its coordinator has not received
///     not recorded  a value that the writer already had, or that loses to its own retry
///                   a delete that loses
///                   values that a client replaced before any replica stored them together
public final class ConflictLedger {
  private static final int FORMAT = 1;
  private static final Limit STRETCHES = new Limit("state.conflict-stretches", 64, 20_000, 500_000);
  private static final String STATE = "conflicts";

  /// If the ledger holds more than this many retention periods of values, the wall clock alone
  /// decides when they expire. A value is normally also retained until this process has held it for
  /// a whole period, which frequent restarts could prevent indefinitely.
  private static final int WINDOWS_MAX = 4;

  /// The maximum number of lost values examined for one page, so that a search for one key cannot
  /// block the loop.
  private static final Limit EXAMINED_MAX = new Limit("state.conflicts-examined", 2_000, 2, 10);

  private final Store store;
  private final PartitionDescriptor descriptor;
  private final Bounds bounds;
  private final Witness witness;
  private final ArrayDeque<Stretch> stretches = new ArrayDeque<>();
  private long next = 1;

  private final ConflictWatches watches;
  private final ConflictWriteAhead writeAhead;

  private long dropped;
  private long droppedMillis;
  private boolean changed;

  /// The retention limits of a conflict log.
  ///
  /// @param windowMillis the age after which a value may be deleted
  /// @param filterBytes the size of each Bloom filter of watched keys, see [ConflictWatches]
  public record Bounds(long windowMillis, long filterBytes) {
    public static final Bounds DEFAULT = new Bounds(24 * 3_600_000L, 32 << 10);

    public Bounds {
      Invariant.require(windowMillis > 0, "a window of %d ms", windowMillis);
      Invariant.require(filterBytes >= Long.BYTES, "a filter of %d bytes", filterBytes);
    }
  }

  /// The clocks of the ledger, and a callback that counts lost values.
  ///
  /// @param monotonicNanos null if the ledger is replicated state, which only the log's time may
  ///   change
  public record Witness(
      LongSupplier wallMillis, @Nullable LongSupplier monotonicNanos, Runnable lost) {
    public Witness(LongSupplier wallMillis, Runnable lost) {
      this(wallMillis, null, lost);
    }
  }

  /// Consecutive values of the conflict log that expire together.
  ///
  /// @param sinceNanos when this process created or loaded the stretch; not stored
  private record Stretch(
      long first, long count, long bytes, long firstMillis, long lastMillis, long sinceNanos) {
    Stretch with(long size, long millis) {
      return new Stretch(first, count + 1, bytes + size, firstMillis, millis, sinceNanos);
    }
  }

  public ConflictLedger(
      Store store, PartitionDescriptor descriptor, Bounds bounds, Witness witness) {
    this.store = store;
    this.descriptor = descriptor;
    this.bounds = bounds;
    this.witness = witness;
    this.watches = new ConflictWatches(store, descriptor, bounds.filterBytes());
    this.writeAhead = new ConflictWriteAhead(store, descriptor, this::save);
  }

  public ConflictWriteAhead writeAhead() {
    return writeAhead;
  }

  private boolean isReplicated() {
    return witness.monotonicNanos() == null;
  }

  /// Adds the values that applying a log entry has discarded to the ledger, in that entry's batch.
  ///
  /// @param isNew whether they were lost on this replica, rather than copied from another ledger
  public void add(List<LostValue> lost, boolean isNew, Store.Batch batch) {
    if (lost.isEmpty()) {
      return;
    }
    long last = stretches.isEmpty() ? 0 : stretches.getLast().lastMillis();
    long millis = Math.max(last, witness.wallMillis().getAsLong());
    for (LostValue value : lost) {
      Bytes key = StoreKeys.conflict(descriptor, next);
      Bytes record = encode(millis, value);
      writeAhead.batchFor(batch).put(key, record);
      watches.add(next, value);
      addToStretch(key.length() + record.length(), millis);
      if (isNew) {
        witness.lost().run();
      }
    }
    changed = true;
  }

  /// Reports a change to a leaderless item. If its key has a value in the ledger, records any write
  /// that leaves no lasting trace, such as a delete or a write with a TTL. The ledger can then show
  /// that the key was written again after the loss.
  public void changed(Bytes encodedKey, Item before, Item after, Store.Batch batch) {
    if (watches.isWatched(encodedKey)) {
      watches.writes().changed(encodedKey, before, after, writeAhead.batchFor(batch));
      // A rebuild of the replica retains this ledger but discards the items without recording their
      // removal, so a write that will disappear is recorded in advance.
      watches.writes().addIfTransient(encodedKey, before, after, writeAhead.batchFor(batch));
    }
  }

  /// Records a delete in a single-leader partition, if a write to its key has been reported as lost
  /// or may yet be. The ledger can then show that the key was deleted after the lost write.
  ///
  /// @param isIncomplete whether earlier writes of any key may still be reported as lost
  void deleted(Bytes encodedKey, HybridTime time, boolean isIncomplete, Store.Batch batch) {
    if (isIncomplete || watches.isWatched(encodedKey)) {
      watches.writes().add(encodedKey, new Version(time, Dot.NONE), batch);
      // The watched keys are loaded only if the ledger's state record exists, so save one.
      changed |= next == 1;
    }
  }

  /// Deletes the records that show which keys were written again after they lost a value, once the
  /// lost values concerned have left the ledger.
  void trimWatches(Store.Batch batch) {
    watches.dropBelow(isEmpty() ? next : stretches.getFirst().first(), batch);
  }

  /// Returns the number that the next value added to the ledger will have. Values are numbered
  /// consecutively, in the order of their loss.
  public long nextNumber() {
    return next;
  }

  public boolean isEmpty() {
    return stretches.isEmpty();
  }

  /// Returns the longest time for which the ledger may still list its current values; 0 if it is
  /// empty.
  public long keepMillis() {
    return isEmpty() ? 0 : bounds.windowMillis();
  }

  private void addToStretch(long size, long millis) {
    Stretch open = stretches.peekLast();
    boolean isFull =
        open == null
            || millis - open.firstMillis() > bounds.windowMillis() / STRETCHES.getInt()
            || heldMillis(open) > bounds.windowMillis() / STRETCHES.getInt();
    if (!isFull) {
      stretches.removeLast();
    }
    Stretch before = isFull ? new Stretch(next, 0, 0, millis, millis, nowNanos()) : open;
    stretches.addLast(before.with(size, millis));
    next++;
  }

  private boolean isExpired(long millis, long nowMillis) {
    return nowMillis - millis > bounds.windowMillis();
  }

  private long nowNanos() {
    LongSupplier clock = witness.monotonicNanos();
    return clock == null ? 0 : clock.getAsLong();
  }

  private long heldMillis(Stretch stretch) {
    return (nowNanos() - stretch.sinceNanos()) / 1_000_000;
  }

  /// Returns whether this process has held a group of consecutive lost values for no longer than
  /// the retention period, by the monotonic clock. Such values must not expire, because the wall
  /// clock may be wrong.
  private boolean isRecent(Stretch stretch) {
    return !isReplicated() && heldMillis(stretch) <= bounds.windowMillis();
  }

  /// Returns the number of the first lost value that this process has held for less than the
  /// retention period, by the monotonic clock. The values from there on are listed even if the wall
  /// clock, which may be wrong, shows them as expired.
  private long firstRecent() {
    return stretches.stream().filter(this::isRecent).mapToLong(Stretch::first).min().orElse(next);
  }

  /// Deletes the oldest group of consecutive values that expire together (a stretch) from the
  /// ledger.
  private void drop(Store.Batch batch) {
    Stretch oldest = stretches.removeFirst();
    // The newest value has the lowest key.
    batch.deleteRange(
        StoreKeys.conflict(descriptor, oldest.first() + oldest.count() - 1),
        StoreKeys.conflict(descriptor, oldest.first() - 1));
    changed = true;
  }

  /// Deletes the expired values from the ledger, and adds the ledger's state record to a batch if
  /// it has changed.
  public void save(Store.Batch batch) {
    if (!stretches.isEmpty()) {
      long now = witness.wallMillis().getAsLong();
      while (!stretches.isEmpty()
          && isExpired(stretches.getFirst().lastMillis(), now)
          && (!isRecent(stretches.getFirst())
              || stretches.size() > WINDOWS_MAX * STRETCHES.getInt())) {
        drop(batch);
      }
      if (!isReplicated()) {
        trimWatches(batch);
      }
    }
    watches.save(batch);
    if (changed) {
      batch.put(stateKey(descriptor), encode());
      changed = false;
    }
  }

  public void load(Runnable done) {
    store.get(
        stateKey(descriptor),
        found -> {
          try {
            decode(found == null ? Bytes.EMPTY : found);
          } catch (MalformedException e) {
            throw new IllegalStateException("a conflict ledger cannot be read", e);
          }
          if (found == null) {
            watches.reset(null);
            done.run();
          } else {
            watches.load(() -> watchOlderEntries(done));
          }
        });
  }

  /// Starts to record later deletes of the keys whose lost values release 0.5.0 added to the
  /// ledger. That release did not record them.
  private void watchOlderEntries(Runnable done) {
    if (watches.nextEntry() >= next) {
      done.run();
      return;
    }
    Bytes from = StoreKeys.conflict(descriptor, next - 1);
    Bytes to = StoreKeys.conflict(descriptor, watches.nextEntry() - 1);
    StateMachineLoader.page(
        store,
        new Store.Range(from, to, Integer.MAX_VALUE, Limits.PAGE_SIZE_MAX),
        page ->
            page.forEach(
                each -> watches.add(StoreKeys.conflictNumber(each.key()), decode(each).value())),
        done);
  }

  private Bytes encode() {
    ByteWriter out = new ByteWriter(64);
    out.u8(FORMAT).varint(next).varint(dropped).varint(droppedMillis).varint(stretches.size());
    for (Stretch stretch : stretches) {
      out.varint(stretch.count()).varint(stretch.bytes());
      out.varint(stretch.firstMillis()).varint(stretch.lastMillis());
    }
    return out.take();
  }

  private void decode(Bytes state) throws MalformedException {
    stretches.clear();
    next = 1;
    dropped = 0;
    droppedMillis = 0;
    changed = false;
    if (state.isEmpty()) {
      return;
    }
    ByteReader in = new ByteReader(state);
    checkFormat(in.u8());
    next = in.varint();
    dropped = in.varint();
    droppedMillis = in.varint();
    int count = in.count(4);
    List<Stretch> read = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      read.add(new Stretch(0, in.varint(), in.varint(), in.varint(), in.varint(), 0));
    }
    in.finish();
    long first = next;
    for (Stretch each : read.reversed()) {
      first -= each.count();
      stretches.addFirst(
          new Stretch(
              first,
              each.count(),
              each.bytes(),
              each.firstMillis(),
              each.lastMillis(),
              nowNanos()));
    }
  }

  /// Returns the store key of the record that holds the ledger's counters and its groups of values.
  private static Bytes stateKey(PartitionDescriptor partition) {
    return StoreKeys.state(partition, STATE);
  }

  private static Bytes encode(long millis, LostValue value) {
    ByteWriter out = new ByteWriter(96 + value.lost().value().bytes().length());
    value.write(out.u8(FORMAT).varint(millis));
    return out.take();
  }

  /// Decodes a lost value, with the time of its loss, from its record in the store.
  public static Result.ConflictEntry decode(Store.Entry entry) {
    try {
      ByteReader in = new ByteReader(entry.value());
      checkFormat(in.u8());
      Result.ConflictEntry conflict = new Result.ConflictEntry(in.varint(), LostValue.read(in));
      in.finish();
      return conflict;
    } catch (MalformedException e) {
      throw new IllegalStateException("a value in a conflict ledger cannot be read", e);
    }
  }

  private static void checkFormat(int format) throws MalformedException {
    if (format != FORMAT) {
      throw new MalformedException("conflict ledger format " + format + " is not known here");
    }
  }

  /// Returns the store key ranges of the ledger, which a Raft snapshot must contain.
  List<Store.Range> ranges() {
    return ranges(descriptor);
  }

  /// Returns the key ranges of a partition's conflict log, in descending order.
  public static List<Store.Range> ranges(PartitionDescriptor descriptor) {
    Bytes state = stateKey(descriptor);
    Bytes last = StoreKeys.conflict(descriptor, 0);
    return List.of(
        new Store.Range(state, StoreKeys.behind(state), Integer.MAX_VALUE, Integer.MAX_VALUE),
        new Store.Range(
            StoreKeys.conflict(descriptor, Long.MAX_VALUE),
            last,
            Integer.MAX_VALUE,
            Integer.MAX_VALUE));
  }

  /// Responds with a page of lost values, newest first. A page that is filtered by key may be empty
  /// although more pages follow.
  public void read(Operation.GetConflicts request, Consumer<Result> answer) {
    boolean isUnfiltered = request.encodedKey() == null;
    store.scan(
        new Store.Range(
            StoreKeys.conflict(descriptor, request.below() - 1),
            StoreKeys.conflict(descriptor, 0),
            Math.min(
                isUnfiltered ? request.countMax() : EXAMINED_MAX.getInt(), Limits.PAGE_COUNT_MAX),
            Math.min(request.sizeMax(), Limits.PAGE_SIZE_MAX)),
        page -> addLaterWrites(page(request, page), answer));
  }

  private Result.ConflictsResult page(Operation.GetConflicts request, Store.Page page) {
    long now = witness.wallMillis().getAsLong();
    List<Result.ConflictEntry> found = new ArrayList<>();
    long firstRecent = firstRecent();
    Bytes nextKey = page.next();
    long below = nextKey == null ? 0 : StoreKeys.conflictNumber(nextKey) + 1;
    for (Store.Entry entry : page.entries()) {
      Result.ConflictEntry conflict = decode(entry);
      if (isExpired(conflict.millis(), now)
          && StoreKeys.conflictNumber(entry.key()) < firstRecent) {
        below = 0;
        break;
      }
      if (found.size() == request.countMax()) {
        below = StoreKeys.conflictNumber(entry.key()) + 1;
        break;
      }
      if (request.encodedKey() == null
          || conflict.value().encodedKey().equals(request.encodedKey())) {
        found.add(conflict);
      }
    }
    boolean wasDroppedRecently = dropped > 0 && !isExpired(droppedMillis, now);
    return new Result.ConflictsResult(
        found, below, wasDroppedRecently ? dropped : 0, wasDroppedRecently ? droppedMillis : 0);
  }

  private void addLaterWrites(Result.ConflictsResult page, Consumer<Result> answer) {
    List<Bytes> keys =
        page.conflicts().stream()
            .map(Result.ConflictEntry::value)
            .filter(ConflictWatches::isNeededBy)
            .map(LostValue::encodedKey)
            .distinct()
            .toList();
    if (keys.isEmpty()) {
      answer.accept(page);
    }
    Map<Bytes, Version> latest = new HashMap<>();
    for (Bytes key : keys) {
      findLatestWrite(
          key,
          version -> {
            latest.put(key, version);
            if (latest.size() == keys.size()) {
              answer.accept(withLaterWrites(page, latest));
            }
          });
    }
  }

  private void findLatestWrite(Bytes key, Consumer<Version> done) {
    if (isReplicated()) {
      watches.find(key, Version.NONE, done);
    } else {
      RemovedWrites.findStored(
          store, descriptor.table(), key, stored -> watches.find(key, stored, done));
    }
  }

  /// Returns a copy of a page of lost values that shows which of their keys were written again
  /// later.
  ///
  /// @param latest the latest write of each key. In a single-leader partition it is a delete, and
  ///   is reported as the lost value's `winner`
  Result withLaterWrites(Result.ConflictsResult page, Map<Bytes, Version> latest) {
    List<Result.ConflictEntry> entries = new ArrayList<>();
    for (Result.ConflictEntry entry : page.conflicts()) {
      LostValue value = entry.value();
      Version write = latest.getOrDefault(value.encodedKey(), Version.NONE);
      if (isReplicated() && write.time().compareTo(value.lost().version().time()) >= 0) {
        value = new LostValue(value.encodedKey(), value.lost(), write);
      } else if (!isReplicated() && write.compareTo(value.winner()) > 0) {
        value = value.with(LostValue.Absence.LATER_WRITE);
      }
      entries.add(new Result.ConflictEntry(entry.millis(), value));
    }
    return new Result.ConflictsResult(entries, page.below(), page.dropped(), page.droppedMillis());
  }
}

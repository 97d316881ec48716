package dev.gamut.node.statemachine;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.WriteName;
import dev.gamut.storage.Store;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Determines whether a log entry that a replica of a single-leader partition reports as lost is a
/// new loss. It is not if the log contains it, it was reported before, or a retry of its write was
/// applied. The records that show this, the evidence, are replicated state.
///
/// The latest records are in memory. From the first term that starts at cluster version 0.6.0,
/// older ones are *spilled*: they remain in the store, and are read only to check a reported entry.
///
/// In the names of the records, a log index has 16 hexadecimal digits, or 15 after `repeated/d`:
///
///     term/INDEX       term varint: of the entries from this index on. The latest 1,000
///     repeated/INDEX   client varint · sequence varint: a write that a former leader may also
///                      have received. 10,000: the latest, or the first of the current term
///     repeated/dINDEX  time i64 · encoded key: a delete after a lost write, in older data
///     noted/INDEX      index varint · term varint: an entry of another log that is already
///                      recorded as lost. The latest 100,000
///     spilled          kinds in use u8 · retain until ms varint · count varint · node varint…,
///                      the voters that have not joined the term
///     spilled · kind u8 · value
///                      a spilled term (1), write (2) or report (4). A term has the first index
///                      of the next term (varint), and the others are empty
///
/// Spilled writes are retained until all voters have joined for 10 minutes and no loss range
/// remains. Spilled terms and reports are retained permanently.
final class FailoverLossClassifier {
  private static final Limit TERMS_MAX = new Limit("state.recent-terms", 1_000, 1, 2);
  private static final Limit RETRIES_MAX = new Limit("state.recent-retries", 10_000, 1, 4);
  private static final Limit REPORTS_MAX = new Limit("state.recent-reports", 100_000, 0, 1);

  /// How long after a replica starts to follow a new leader the IDs of applied writes are still
  /// retained, to recognize retries among the writes that are reported as lost. The margin allows
  /// for clock offsets and delayed requests.
  private static final long MARGIN_MILLIS = 10 * 60_000;

  private static final int TERM = 1;
  private static final int WRITE = 2;
  private static final int REPORT = 4;

  private final Store store;
  private final Bytes stateKey;

  /// The term of each leader, by the index of its first log entry. It shows whether an entry that
  /// is reported as lost is in this log after all.
  private final BoundedRecordSet terms;

  /// The operation IDs of the applied writes that a former leader may also have received. If that
  /// leader reports such a write as lost, it is not, because its retry was applied.
  private final BoundedRecordSet retries;

  /// The log index and term of each write that has already been reported as lost, so that a
  /// repeated report is not counted again.
  private final BoundedRecordSet reports;

  /// The records that the current batch moves from memory to the store, by store key. Lookups check
  /// them, because the store does not have them until the batch is written.
  private final Map<Bytes, Bytes> unwritten = new HashMap<>();

  private boolean isEnabled;

  /// A bit for each kind of record (`TERM`, `WRITE`, `REPORT`) of which some were evicted from
  /// memory and exist only in the store.
  private int spilledKinds;

  /// The log time until which the store must retain the write IDs that were evicted from memory; 0
  /// while evicted IDs are not stored.
  private long retainUntilMillis;

  /// The voters that have not yet confirmed that they follow the current leader and have reported
  /// their lost entries. Even a former follower may have such entries.
  private List<NodeId> awaited = List.of();

  /// Whether the current batch deletes all the stored IDs of applied writes that were evicted from
  /// memory.
  private boolean isTrimming;

  private int loads;

  FailoverLossClassifier(Store store, PartitionDescriptor descriptor) {
    this.store = store;
    this.stateKey = StoreKeys.state(descriptor, "spilled");
    this.terms = new BoundedRecordSet(descriptor, "term", (int) TERMS_MAX.production());
    this.retries = new BoundedRecordSet(descriptor, "repeated/0", (int) RETRIES_MAX.production());
    this.reports = new BoundedRecordSet(descriptor, "noted", (int) REPORTS_MAX.production());
  }

  void joined(LogEntry.Joined joined, HybridTime time, Store.Batch batch) {
    isEnabled |= joined.isUpgraded();
    if (isEnabled) {
      List<NodeId> voters = joined.voters().isEmpty() ? awaited : joined.voters();
      awaited = voters.stream().filter(node -> !node.equals(joined.node())).toList();
      retainUntilMillis = time.millis() + MARGIN_MILLIS;
      saveState(batch);
    }
  }

  void addTerm(LogEntry first, Store.Batch batch) {
    terms.put(
        first.index(),
        encode(first.term()),
        batch,
        count -> spills(TERM) && TERMS_MAX.isExceededBy(count),
        term -> spill(TERM, term, encode(terms.first()), batch));
  }

  void addReport(long index, LogEntry reported, Store.Batch batch) {
    reports.put(
        index,
        encode(reported.index(), reported.term()),
        batch,
        count -> spills(REPORT) && REPORTS_MAX.isExceededBy(count),
        position -> spill(REPORT, position, Bytes.EMPTY, batch));
  }

  /// Records the id of an applied write if it may be a retry, so that an earlier attempt at it is
  /// not counted as lost.
  ///
  /// @param isInDoubt whether a former leader has yet to report its lost writes
  void addWrite(long index, Command command, boolean isInDoubt, Store.Batch batch) {
    OperationId id = command.id();
    boolean isCandidate = isInDoubt && id.client() != 0;
    if (command.isRetry() || (isCandidate && !retries.isFullFrom(terms.last()))) {
      retries.put(
          index,
          encode(id.client(), id.sequence()),
          batch,
          count -> spills(WRITE) && RETRIES_MAX.isExceededBy(count),
          name -> spill(WRITE, name, Bytes.EMPTY, batch));
    } else if (isCandidate && mayBeUnmarkedRetry(id)) {
      spill(WRITE, encode(id.client(), id.sequence()), Bytes.EMPTY, batch);
    }
  }

  /// Returns whether a write may be a retry of one that a former leader received, although it is
  /// not marked as a retry. Applications that manage their own operation IDs need not mark retries.
  /// But a former leader cannot have received a write whose client ID was granted after it stopped
  /// leading.
  private boolean mayBeUnmarkedRetry(OperationId id) {
    return id.client() < WriteName.OWN_CLIENT_MIN
        && OperationId.grantedMillis(id.expires()) < retainUntilMillis;
  }

  /// Determines whether an entry that a replica reports as lost needs no record, because it is in
  /// this log after all, or was reported before.
  void isSettled(LogEntry reported, Consumer<Boolean> done) {
    Bytes position = encode(reported.index(), reported.term());
    isInLog(
        reported,
        isInLog -> {
          if (isInLog || reports.contains(position)) {
            done.accept(true);
          } else {
            find(REPORT, position, found -> done.accept(found != null));
          }
        });
  }

  private void isInLog(LogEntry reported, Consumer<Boolean> done) {
    Bytes term = encode(reported.term());
    Bytes actual = terms.upTo(reported.index());
    if (actual != null) {
      done.accept(actual.equals(term));
    } else {
      find(TERM, term, end -> done.accept(end != null && reported.index() < decode(end)));
    }
  }

  /// Determines whether [#addWrite] has recorded an applied write with this operation id.
  void hasWrite(OperationId id, Consumer<Boolean> done) {
    Bytes name = encode(id.client(), id.sequence());
    if (retries.contains(name)) {
      done.accept(true);
    } else {
      find(WRITE, name, found -> done.accept(found != null));
    }
  }

  /// Deletes the stored IDs of applied writes that were evicted from memory, unless a voter may
  /// still report lost entries to compare them with. Call it only when no former leader has yet to
  /// report its lost writes.
  void trim(HybridTime now, Store.Batch batch) {
    if (!spills(WRITE) || !awaited.isEmpty() || now.millis() < retainUntilMillis) {
      return;
    }
    if ((spilledKinds & WRITE) != 0) {
      Bytes prefix = key(WRITE, Bytes.EMPTY);
      batch.deleteRange(prefix, StoreKeys.behind(prefix));
      unwritten.keySet().removeIf(key -> key.get(stateKey.length()) == WRITE);
      spilledKinds &= ~WRITE;
      isTrimming = true;
    }
    retainUntilMillis = 0;
    saveState(batch);
  }

  private boolean spills(int kind) {
    return kind == WRITE ? retainUntilMillis != 0 : isEnabled;
  }

  private void spill(int kind, Bytes name, Bytes value, Store.Batch batch) {
    if (!spills(kind)) {
      return;
    }
    Bytes key = key(kind, name);
    batch.put(key, value);
    unwritten.put(key, value);
    if ((spilledKinds & kind) == 0) {
      spilledKinds |= kind;
      saveState(batch);
    }
  }

  private void find(int kind, Bytes name, Consumer<@Nullable Bytes> done) {
    Bytes key = key(kind, name);
    Bytes pending = unwritten.get(key);
    if (pending != null || (spilledKinds & kind) == 0 || (kind == WRITE && isTrimming)) {
      done.accept(pending);
      return;
    }
    int loadsBefore = loads;
    store.get(
        key,
        found -> {
          // A snapshot may have replaced the state, and with it the entry that is being applied.
          if (loads == loadsBefore) {
            done.accept(found);
          }
        });
  }

  private Bytes key(int kind, Bytes name) {
    return new ByteWriter(48).raw(stateKey).u8(kind).raw(name).take();
  }

  private static Bytes encode(long number) {
    return new ByteWriter(10).varint(number).take();
  }

  private static Bytes encode(long first, long second) {
    return new ByteWriter(20).varint(first).varint(second).take();
  }

  private static long decode(Bytes number) {
    try {
      return new ByteReader(number).varint();
    } catch (MalformedException e) {
      throw new IllegalStateException("the end of a term cannot be read", e);
    }
  }

  private void saveState(Store.Batch batch) {
    ByteWriter out = new ByteWriter(24).u8(spilledKinds).varint(retainUntilMillis);
    batch.put(stateKey, out.list(awaited, node -> out.varint(node.value())).take());
  }

  /// Forgets the changes of the current batch, which lookups had to consult. Called when that batch
  /// is in the store.
  void written() {
    unwritten.clear();
    isTrimming = false;
  }

  /// Loads the state that describes which records were evicted from memory to the store. The caller
  /// loads the in-memory [#records].
  void load(Runnable done) {
    loads++;
    written();
    store.get(
        stateKey,
        state -> {
          isEnabled = state != null;
          ByteReader in = new ByteReader(state == null ? Bytes.wrap(new byte[3]) : state);
          try {
            spilledKinds = in.u8();
            retainUntilMillis = in.varint();
            awaited = in.list(1, each -> new NodeId(each.natural()));
          } catch (MalformedException e) {
            throw new IllegalStateException("the state of spilled records cannot be read", e);
          }
          done.run();
        });
  }

  List<BoundedRecordSet> records() {
    return List.of(terms, retries, reports);
  }

  /// Returns the store key range of the older records of leader terms, applied writes and reported
  /// losses, which were evicted from memory, and of the state record that describes them. It
  /// excludes the [#records] that are still in memory.
  Store.Range range() {
    return new Store.Range(stateKey, StoreKeys.behind(stateKey), Integer.MAX_VALUE, 1 << 20);
  }
}

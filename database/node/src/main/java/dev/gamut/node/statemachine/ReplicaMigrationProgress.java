package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.MalformedException;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.storage.Store;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Result;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Stores how far an online migration ([dev.gamut.model.TableCopy]) has progressed on one replica
/// of the source or the target table. Every strategy uses it.
///
/// It is one record: `1 u8 · locked for LEB128 · unlocked LEB128 · opened for LEB128 · opened at
/// LEB128 · token LEB128 · step LEB128 · hash i64 · figures · progress bytes`.
///
/// `locked for` is 2^63 − 1 once the items are dropped. The progress is a `BackfillProgress`.
public final class ReplicaMigrationProgress {
  private static final int FORMAT = 1;
  private static final String RECORD = "copy";

  private static final Result.Refused STALE_STEP =
      Result.Refused.of(Result.Reason.FENCED, "the migration has already advanced past this step");

  private static final Result.Refused ALREADY_CUT_OVER =
      Result.Refused.of(Result.Reason.BAD_REQUEST, "the cutover may already have completed");

  private final PartitionDescriptor descriptor;

  /// The cutover attempt for which all keys of this replica of the source table are locked; 0 if
  /// they are not locked.
  private long lockedFor;

  /// The last cutover attempt whose lock on all keys was released. A delayed request of that
  /// attempt cannot lock them again.
  private long unlocked;

  /// On a replica of a migration's target table, the number of the last cutover attempt that has
  /// marked the replica as having all its items, so that it may serve reads; 0 for none.
  private long openedFor;

  private long writtenOpenedFor;
  private long openedAt;
  private long token;
  private long step;

  /// The combined hash of all items. It is used by the strategies whose replicas a migration fills
  /// separately.
  private long hash;

  private MigrationRequest.Figures figures = MigrationRequest.Figures.NONE;
  private Bytes progress = Bytes.EMPTY;
  private boolean isChanged;

  public ReplicaMigrationProgress(PartitionDescriptor descriptor) {
    this.descriptor = descriptor;
  }

  public long lockedFor() {
    return lockedFor;
  }

  /// Records that the replica's items are permanently deleted. This is stored as a lock by the
  /// highest possible cutover attempt, which nothing releases.
  void drop() {
    lock(Long.MAX_VALUE);
  }

  boolean isDropped() {
    return lockedFor == Long.MAX_VALUE;
  }

  long unlocked() {
    return unlocked;
  }

  /// Returns whether a migration or restore has ever started to load data into this replica.
  public boolean hasBeenFilled() {
    return token != 0 || step != 0 || openedFor != 0;
  }

  public long openedFor() {
    return openedFor;
  }

  /// Returns the last cutover attempt in which this replica was declared to have all its items
  /// ([#openedFor]), as of the last batch that the store has accepted.
  long writtenOpenedFor() {
    return writtenOpenedFor;
  }

  void written() {
    writtenOpenedFor = openedFor;
  }

  /// Returns the log index after which changes come from clients, rather than from the migration
  /// that filled the table; 0 if all changes do.
  public long openedAt() {
    return openedAt;
  }

  public long hash() {
    return hash;
  }

  public void lock(long attempt) {
    lockedFor = Math.max(lockedFor, attempt);
    isChanged = true;
  }

  void unlock(long attempt) {
    unlocked = attempt;
    lockedFor = lockedFor <= attempt ? 0 : lockedFor;
    isChanged = true;
  }

  /// Checks a request that fills the migration's target table. Returns why it is rejected, or null
  /// if it is accepted. Accepting a request causes delayed earlier ones to be rejected, and also
  /// those of a worker that has since lost its lease.
  public Result.@Nullable Refused admit(MigrationRequest.ForTarget request) {
    MigrationRequest.Copier copier = request.copier();
    boolean isStale = copier.token() < token || (copier.token() == token && copier.step() < step);
    if (isStale && !Defect.ACCEPT_STALE_COPY_STEP.isPlanted()) {
      DefensiveBranch.STALE_COPY_STEP_REJECTED.taken();
      return STALE_STEP;
    }
    boolean isCutoverStep =
        request instanceof MigrationRequest.Open || request instanceof MigrationRequest.Announce;
    if (openedFor > copier.catalogVersion() && !isCutoverStep) {
      return ALREADY_CUT_OVER;
    }
    token = copier.token();
    step = copier.step();
    isChanged = true;
    return null;
  }

  /// Stores the progress report that a migration's worker has sent, unless it is empty, and returns
  /// the stored report.
  public Bytes recordProgress(MigrationRequest.NoteProgress request) {
    if (!request.progress().isEmpty()) {
      figures = request.figures();
      progress = request.progress();
    }
    return progress;
  }

  public void open(long attempt, long index) {
    if (attempt > openedFor) {
      openedFor = attempt;
      openedAt = index;
    }
  }

  /// Updates the combined hash of all items when an item is added or removed. The same operation
  /// does both, because applying it twice cancels out.
  public void toggle(long itemHash) {
    hash ^= itemHash;
  }

  /// Adds the progress of the migration to a node's metrics, if this replica stores it.
  public void addFigures(Map<String, Long> into) {
    if (!progress.isEmpty()) {
      into.put(NodeStatus.copiedItemsFigure(descriptor.table()), figures.items());
      into.put(NodeStatus.copiedPermilleFigure(descriptor.table()), (long) figures.permille());
      into.put(NodeStatus.leftOverFigure(descriptor.table()), figures.leftOver());
      into.put(NodeStatus.copySecondsFigure(descriptor.table()), figures.secondsLeft());
    }
  }

  private Bytes key() {
    return StoreKeys.state(descriptor, RECORD);
  }

  public void save(Store.Batch batch) {
    if (isChanged) {
      batch.put(key(), encode());
      isChanged = false;
    }
  }

  Bytes encode() {
    ByteWriter out = new ByteWriter(64 + progress.length()).u8(FORMAT);
    out.varint(lockedFor).varint(unlocked).varint(openedFor).varint(openedAt);
    figures.write(out.varint(token).varint(step).i64(hash));
    return out.bytes(progress).take();
  }

  Store.Range range() {
    return new Store.Range(key(), StoreKeys.behind(key()), Integer.MAX_VALUE, Integer.MAX_VALUE);
  }

  /// Discards the state in memory, and reads it from the store.
  public void load(Store store, Runnable done) {
    store.get(
        key(),
        found -> {
          try {
            read(found);
          } catch (MalformedException e) {
            throw new IllegalStateException("the state of a table's copy cannot be read", e);
          }
          written();
          done.run();
        });
  }

  private void read(@Nullable Bytes record) throws MalformedException {
    isChanged = false;
    if (record == null) {
      lockedFor = unlocked = openedFor = openedAt = token = step = hash = 0;
      figures = MigrationRequest.Figures.NONE;
      progress = Bytes.EMPTY;
      return;
    }
    ByteReader in = new ByteReader(record);
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("format " + format + " is not known here");
    }
    lockedFor = in.varint();
    unlocked = in.varint();
    openedFor = in.varint();
    openedAt = in.varint();
    token = in.varint();
    step = in.varint();
    hash = in.i64();
    figures = MigrationRequest.Figures.read(in);
    progress = in.bytes();
    in.finish();
  }
}

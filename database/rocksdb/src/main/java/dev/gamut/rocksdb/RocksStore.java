package dev.gamut.rocksdb;

import static dev.gamut.base.Invariant.check;

import dev.gamut.base.Bytes;
import dev.gamut.io.Clock;
import dev.gamut.io.Loop;
import dev.gamut.io.Worker;
import dev.gamut.rocksdb.RocksBackgroundWriter.BatchWriter;
import dev.gamut.storage.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// The on-disk [Store], implemented with RocksDB. RocksDB's write-ahead log is not used: after a
/// crash, the node reapplies unflushed changes from its journal. Reads and writes do not block.
///
///     read    is tried on the loop with the data in memory, and otherwise on a reader or the
///             scan thread ([RocksReader])
///     write   is rejected if it would have to wait, and retried after the stall
///             ([StalledWrites]); large batches go to the writer thread
///
/// [RocksFlushTracker] tracks which writes are durable, [StoreHealth] turns errors into the store's
/// condition, and [DiskSpaceReclaimer] frees the space of deleted keys.
///
/// `StoreKeys` describes the keys. See `docs/internals/decisions/0011-rocksdb.md`.
public final class RocksStore implements Store {
  /// The interfaces that the store needs. The workers must end after the store; their jobs may be
  /// others'.
  ///
  /// @param readers run point reads, at least one
  /// @param scanner reads the pages of scans and views
  /// @param writer writes large batches
  public record Dependencies(
      Loop loop, Clock clock, List<? extends Worker> readers, Worker scanner, Worker writer) {}

  private final RocksTuning tuning;
  private final RocksDB database;
  private final StoreLoop tasks;
  private final StoreHealth health;
  private final StalledWrites stalled;
  private final RocksWritePressure pressure;
  private final RocksFlushTracker flushes;
  private final RocksCloseGuard access = new RocksCloseGuard();
  private final DiskSpaceReclaimer reclaimer;
  private final BatchWriter writer;
  private final RocksBackgroundWriter beside;
  private final RocksReader reading;
  private final List<RocksView> views = new ArrayList<>();

  RocksStore(
      Path path,
      Dependencies world,
      RocksTuning tuning,
      RocksDB database,
      ReservedDiskSpace reserve)
      throws RocksDBException {
    this.tuning = tuning;
    this.database = database;
    tasks = new StoreLoop(world.loop(), world.clock());
    health = new StoreHealth(path, database, tuning.write, reserve, world, tasks);
    stalled = new StalledWrites(database, health, tasks);
    pressure =
        new RocksWritePressure(
            database,
            tuning.options.writeBufferSize(),
            tuning.options.hardPendingCompactionBytesLimit(),
            world.clock()::monotonicNanos);
    flushes = new RocksFlushTracker(database, tuning.flush, health, stalled, tasks);
    health.onRecovered(this::proceed);
    StoreContext context = new StoreContext(database, access, tasks, health);
    reclaimer = new DiskSpaceReclaimer(path, context, this, world.clock());
    writer =
        new BatchWriter(
            database, tuning.write, tuning.batch, RepairLostKeys.of(database), reclaimer);
    beside = new RocksBackgroundWriter(writer, world.writer(), world.loop(), access);
    reading = new RocksReader(context, tuning, reclaimer, world);
  }

  /// Opens the store in a directory, or makes one when the directory is empty or missing; one that
  /// was found damaged is made readable again first (see [StoreRepair]). Blocks; on the loop, or
  /// before it runs.
  ///
  /// @throws StoreUnusableException when what is there is not a store of this program, or is in use
  public static RocksStore open(Path path, RocksConfig config, Dependencies world)
      throws IOException {
    return RocksStoreOpener.open(path, config, world);
  }

  /// Releases the reserved disk space of a closed store, if the store exists and [#open] would
  /// release it.
  public static void releaseReserveIfFull(Path path, RocksConfig config) throws IOException {
    if (Files.isDirectory(path)) {
      new ReservedDiskSpace(path, config.reserveBytes())
          .giveUpIfLeftIsBelow(config.writeBufferBytes());
    }
  }

  @Override
  public void get(Bytes key, Consumer<@Nullable Bytes> answer) {
    get(key, Caller.PATIENT, answer);
  }

  @Override
  public void get(Bytes key, Caller caller, Consumer<@Nullable Bytes> answer) {
    checkOpen();
    reading.get(key, caller, answer);
  }

  @Override
  public void scan(Range range, Consumer<Page> answer) {
    scan(range, Caller.PATIENT, answer);
  }

  @Override
  public void scan(Range range, Caller caller, Consumer<Page> answer) {
    checkOpen();
    reading.scan(range, caller, answer);
  }

  @Override
  public boolean isWhole(Bytes from, Bytes to) {
    return writer.lost().isWhole(from, to);
  }

  @Override
  public long write(Batch batch) {
    checkOpen();
    if (health.isFailed()) {
      return STALLED;
    }
    try {
      return flushes.written(writer.write(batch));
    } catch (RocksDBException e) {
      return refused(e);
    }
  }

  private long refused(RocksDBException e) {
    if (!RocksErrors.isIncomplete(e)) {
      health.failed(e, "write");
    }
    return STALLED;
  }

  @Override
  public void writeInBackground(Supplier<Batch> batch, LongConsumer written) {
    checkOpen();
    if (health.isFailed()) {
      written.accept(STALLED);
      return;
    }
    beside.write(
        batch,
        result -> {
          if (!tasks.isClosed()) {
            written.accept(backgroundWriteFinished(result));
          }
        });
  }

  private long backgroundWriteFinished(RocksBackgroundWriter.@Nullable Outcome outcome) {
    if (outcome == null) {
      return STALLED;
    }
    if (outcome.failure() != null) {
      return refused(outcome.failure());
    }
    return flushes.written(outcome.sequence());
  }

  @Override
  public double pressure() {
    return tasks.isClosed() ? 0 : pressure.measure();
  }

  @Override
  public void onWritable(Runnable task) {
    checkOpen();
    stalled.onWritable(task);
  }

  void tellWhenWritable() {
    stalled.resumeIfWritable();
  }

  DiskSpaceReclaimer reclaimer() {
    return reclaimer;
  }

  @Override
  public long flushedSequence() {
    checkOpen();
    return flushes.flushedSequence();
  }

  @Override
  public void flush() {
    checkOpen();
    flushes.flush();
  }

  @Override
  public void flush(Runnable task) {
    checkOpen();
    flushes.flush(task);
  }

  void onFlushed(long upTo) {
    flushes.completed(upTo);
  }

  @Override
  public void onCondition(Consumer<Condition> listener) {
    checkOpen();
    health.onCondition(listener);
  }

  void lookForRoom() {
    health.checkSpace();
  }

  /// Resumes stalled writes and awaited flushes after RocksDB has recovered from an error.
  void proceed() {
    stalled.resumeIfWritable();
    flushes.resume();
  }

  /// How the store is, or null when it has ended; on its loop, in well under a millisecond.
  public @Nullable StoreMetrics metrics() {
    return tasks.isClosed()
        ? null
        : RocksProperties.metrics(database, flushes.count(), reading, reclaimer);
  }

  @Override
  public long sizeBytes() {
    return tasks.isClosed() ? 0 : RocksProperties.sizeBytes(database);
  }

  @Override
  public long sizeBytes(Bytes from, Bytes to) {
    return tasks.isClosed() ? 0 : RocksProperties.sizeBytes(database, from, to);
  }

  @Override
  public View view() {
    checkOpen();
    RocksView view = new RocksView(database, reading.scans(), views::remove);
    views.add(view);
    return view;
  }

  /// Whether a view is open that does not show everything up to this sequence of RocksDB.
  boolean hasViewBefore(long upTo) {
    return views.stream().anyMatch(view -> view.sequence() < upTo);
  }

  @Override
  public void close() {
    if (tasks.isClosed()) {
      return;
    }
    check(views.stream().allMatch(RocksView::isClosed), "closed with a view open");
    end();
  }

  /// Ends as [#close] does, whatever is still open.
  void end() {
    tasks.close();
    stalled.cancelTimer();
    flushes.cancelTimer();
    reclaimer.cancel();
    access.close(this::closeNative);
  }

  /// First what uses the database, then the database, then what it uses.
  private void closeNative() {
    reading.close();
    views.forEach(RocksView::release);
    reclaimer.close();
    database.close();
    tuning.close();
  }

  /// For tests that want a stall.
  RocksDB database() {
    return database;
  }

  void later(Runnable task) {
    tasks.later(task);
  }

  private void checkOpen() {
    check(!tasks.isClosed(), "the store is used after its end");
  }
}

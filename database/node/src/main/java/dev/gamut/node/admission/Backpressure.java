package dev.gamut.node.admission;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.LogLine;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Clock;
import dev.gamut.io.Loop;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.node.admission.LoadSampler.RefusalEpisode;
import dev.gamut.node.admission.WritePacer.Traffic;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/// Keeps the writes of one event loop within what the stores of their replicas can absorb.
///
///     measure   the pressure of the loop's store, and the backlog of writes that await it
///     share     with the other loops and nodes ([StorePressure])
///     pace      delay each write before it reaches a log ([WritePacer])
///     reject    a write that would wait too long, or whose store is stalled
///
/// A rejected write has had no effect, whereas one that waits in a log for a stalled store times
/// out with an unknown outcome. Reads, catalog changes, locks and the steps that finish a
/// transaction are not affected.
///
/// See `docs/internals/decisions/0011-rocksdb.md`.
public final class Backpressure {
  /// The bytes that a write stores in addition to its key and value: its version, outcome and index
  /// entries.
  private static final int WRITE_OVERHEAD_BYTES = 64;

  /// The fraction of its limit at which the backlog (the bytes of log entries that are not applied
  /// yet) starts to slow writes down.
  private static final double BACKLOG_ONSET = 0.25;

  /// The highest pressure that unapplied log entries can cause. They slow writes down, but a burst
  /// of large values must not count as a stalled store (pressure 1).
  private static final double BACKLOG_PRESSURE_MAX = 0.6;

  private static final long BACKLOG_BYTES_MIN = 4 << 20;

  private static final int PAGE_BYTES_MIN = 4 << 10;

  private static final long RETRY_MILLIS = 100;

  private static final Result.Refused TOO_SLOW =
      new Result.Refused(
          Result.Reason.OVERLOADED,
          "writes arrive faster than the partition's replicas can store them: retry later",
          RETRY_MILLIS,
          null);

  /// The error for a leaderless write when only this node's store cannot keep up. It has the reason
  /// `RECOVERING` instead of `OVERLOADED`, because that makes the client try another replica.
  private static final Result.Refused USE_OTHER_REPLICA =
      Result.Refused.of(
          Result.Reason.RECOVERING, "this node's store is catching up: retry on another replica");

  private static final Limit BACKLOG_BYTES_MAX =
      new Limit("admission.backlog-bytes", Long.MAX_VALUE, 4 << 10, 32 << 10);

  private static final RarePath BACKLOG_SPIKE = new RarePath("admission.backlog-spike");
  private static final RarePath WRITE_REJECTED = new RarePath("admission.paced-write-rejected");

  private final NodeId self;
  private final Clock clock;
  private final DoubleSupplier store;
  private final long backlogBytesMax;
  private final Consumer<String> events;
  private final StorePressure pressure;
  private final WritePacer pacer;
  private final RefusalEpisode pacing = new RefusalEpisode();
  private long backlogBytes;
  private int pageReceivers;
  private boolean isStalled;
  private long stalledNanos;
  private long stalls;
  private long requestCount;

  /// The counters of one loop since the start.
  ///
  /// @param delayedWrites how many writes were delayed
  /// @param stalls how often the loop's store has stalled, that is, stopped accepting writes
  public record Metrics(long delayedWrites, long stalls) {}

  /// Creates the write throttling of one event loop.
  ///
  /// @param store returns how close the loop's store is to stalling writes (its pressure)
  /// @param backlogBytesMax the limit on the bytes of log entries that wait to be applied; see
  ///   [#addBacklog]
  public Backpressure(
      NodeId self,
      Loop loop,
      Clock clock,
      DoubleSupplier store,
      long backlogBytesMax,
      Consumer<String> events) {
    this.self = self;
    this.clock = clock;
    this.store = store;
    this.backlogBytesMax = BACKLOG_BYTES_MAX.cap(Math.max(BACKLOG_BYTES_MIN, backlogBytesMax));
    this.events = events;
    this.pressure = new StorePressure(self, clock);
    this.pacer = new WritePacer(loop, clock);
  }

  public StorePressure pressure() {
    return pressure;
  }

  /// Adds to the backlog, the bytes of log entries that stay in memory until they are applied.
  /// `bytes` is negative once they are. Leaderless replicas have such a backlog, because a quorum
  /// does not wait for the slowest one.
  public void addBacklog(long bytes) {
    backlogBytes += bytes;
  }

  /// Adds `count` to the number of this loop's replicas that may request pages of data from other
  /// replicas. They share the limit on unapplied log entries, so the number determines the page
  /// size. `count` is negative when they close.
  public void addPageReceivers(int count) {
    pageReceivers += count;
  }

  /// Returns the largest page of data that a replica should request from another, so that one page
  /// for each such replica on this loop does not slow writes down.
  public int pageBytesMax() {
    long share = (long) (BACKLOG_ONSET * backlogBytesMax) / Math.max(1, pageReceivers);
    return Math.clamp(share, PAGE_BYTES_MIN, Integer.MAX_VALUE);
  }

  public boolean isBacklogFull() {
    return backlogBytes >= backlogBytesMax;
  }

  /// Returns this loop's write pressure, from 0 (none) to 1 (stalled): that of its store or that of
  /// its unapplied log entries, whichever is higher.
  double measure() {
    double filled = BACKLOG_SPIKE.isTaken() ? 1 : (double) backlogBytes / backlogBytesMax;
    double backlog = Math.min(BACKLOG_PRESSURE_MAX, filled - BACKLOG_ONSET);
    return Math.clamp(Math.max(store.getAsDouble(), backlog), 0, StorePressure.STALLED);
  }

  /// Records the write pressure of the latest load sample, and logs when a stall or a period of
  /// delayed writes begins or ends.
  ///
  /// @param ofNode the highest pressure of all loops
  void update(double ofLoop, double ofNode) {
    pressure.update(ofNode);
    pacer.removeIdleQueues();
    long now = clock.monotonicNanos();
    logStall(ofLoop >= StorePressure.STALLED, now);
    logPacing(now);
  }

  private void logStall(boolean isStalledNow, long nowNanos) {
    if (isStalledNow && !isStalled) {
      stalls++;
      stalledNanos = nowNanos;
      events.accept(
          LogLine.of(
              "write-stall-begins",
              "reason",
              "the journal, flushes or compactions are too far behind: check the disk"));
    } else if (isStalled && !isStalledNow) {
      events.accept(LogLine.of("write-stall-ended", "ms", (nowNanos - stalledNanos) / 1_000_000));
    }
    isStalled = isStalledNow;
  }

  private void logPacing(long nowNanos) {
    switch (pacing.update(nowNanos, pacer.delayedWrites())) {
      case NONE -> {}
      case BEGINS ->
          events.accept(LogLine.of("write-pacing-begins", "pressure", pressure.describe()));
      case ENDS ->
          events.accept(
              LogLine.of("write-pacing-ended", "delayed", pacing.refused(), "ms", pacing.millis()));
    }
  }

  /// Counts a request to one of the loop's replicas.
  public void countRequest() {
    requestCount++;
  }

  /// Returns the number of requests so far, by which background work can tell that it should yield.
  public long requestCount() {
    return requestCount;
  }

  /// Returns whether a request must pass [#pace]: it writes items, and a store is under pressure or
  /// earlier writes are delayed. The check is cheap while there is no pressure.
  public boolean appliesTo(Request request) {
    return !(pressure.isAbsent() && pacer.isIdle()) && writesItems(request.operation());
  }

  private static boolean writesItems(Operation operation) {
    return switch (operation) {
      case Operation.Write _, Operation.MigrationOperation(MigrationRequest.Adopt _) -> true;
      case Operation.OfTransaction(TransactionRequest.Submitted all) -> writesAny(all.steps());
      case Operation.OfTransaction(TransactionRequest.Prepare prepare) ->
          writesAny(prepare.steps());
      default -> false;
    };
  }

  private static boolean writesAny(List<TransactionRequest.Step> steps) {
    return steps.stream().anyMatch(step -> step.write() != null);
  }

  /// Delays a write according to the pressure of its replicas' stores. Calls `done` now or within
  /// [WritePacer#DELAY_NANOS_MAX]: with null when the write may proceed, or with its rejection.
  ///
  /// The prepare requests of transactions can be rejected too, although they have priority
  /// `CONTROL`. Their queue would otherwise grow until each waited longer than its coordinator
  /// does.
  public void pace(
      Request write,
      long deadlineNanos,
      PartitionDescriptor partition,
      TableSpec table,
      Consumer<Result.@Nullable Refused> done) {
    Traffic traffic = Traffic.of(write.envelope().priority());
    // In a multi-leader table only this site's replicas count: a write waits for no other site.
    double ofReplicas = pressure.ofReplicas(partition.siteOf(self, table));
    double highest = Math.max(pressure.local(), ofReplicas);
    long bytes = WRITE_OVERHEAD_BYTES + (long) write.operation().size();
    long delayNanosMax =
        Math.min(WritePacer.DELAY_NANOS_MAX, (deadlineNanos - clock.monotonicNanos()) / 2);
    if (partition.isLeaderless()
        && pressure.local() >= StorePressure.LAGGING
        && ofReplicas < StorePressure.LAGGING) {
      done.accept(USE_OTHER_REPLICA);
    } else if (highest >= StorePressure.STALLED
        || pacer.delayNanos(partition.id(), traffic) > delayNanosMax
        || WRITE_REJECTED.isTaken()) {
      done.accept(TOO_SLOW);
    } else {
      pacer.submit(
          partition.id(),
          traffic,
          highest,
          bytes,
          () -> done.accept(pressure.local() >= StorePressure.STALLED ? TOO_SLOW : null));
    }
  }

  /// Runs the next step of an index build, of expiry or of a tombstone sweep, now or within
  /// [WritePacer#DELAY_NANOS_MAX].
  ///
  /// @param bytes the amount that a step writes to each replica
  public void paceMaintenance(PartitionDescriptor partition, long bytes, Runnable step) {
    double highest = Math.max(pressure.local(), pressure.ofReplicas(partition.replicas()));
    pacer.submit(partition.id(), Traffic.BACKGROUND, highest, bytes, step);
  }

  /// Runs the next step of a snapshot or another transfer to this node, now or within
  /// [WritePacer#DELAY_NANOS_MAX]. The steps of a partition run in order.
  public void paceTransfer(PartitionId partition, long bytes, Runnable step) {
    pacer.submit(partition, Traffic.TRANSFER, pressure.local(), bytes, step);
  }

  Metrics metrics() {
    return new Metrics(pacer.delayedWrites(), stalls);
  }

  void close() {
    pacer.close();
  }
}

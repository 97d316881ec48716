package dev.gamut.node.strategy.replica;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.LogLine;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.wire.NodeStatus;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Reports the progress of a bulk transfer to a replica, such as a Raft snapshot or a leaderless
/// rebuild, as log events and metrics. A replica receives one transfer at a time.
public final class TransferProgress {
  private static final long MILLI = 1_000_000;
  private static final long REPORT_NANOS = 5_000 * MILLI;

  /// If a transfer receives no data for this long, the next data that arrives is logged as a
  /// resumption.
  private static final long GAP_NANOS = 3_000 * MILLI;

  private final PartitionId partition;
  private final LongSupplier clock;
  private final Consumer<String> log;
  private final LongConsumer byteCounter;
  private boolean waiting;
  private @Nullable NodeId source;
  private long bytes;
  private long estimatedBytes;
  private long startNanos;
  private long receivedNanos;
  private long reportedNanos;

  /// Creates the progress report for the transfers to one replica.
  ///
  /// @param clock returns monotonic nanoseconds
  /// @param byteCounter adds received bytes to the node's total
  public TransferProgress(
      PartitionId partition, LongSupplier clock, Consumer<String> log, LongConsumer byteCounter) {
    this.partition = partition;
    this.clock = clock;
    this.log = log;
    this.byteCounter = byteCounter;
  }

  /// Records whether a transfer to this replica is waiting for other transfers to the node to
  /// finish.
  public void setWaiting(boolean isWaiting) {
    if (isWaiting && !waiting) {
      log.accept(LogLine.of("transfer-wait", "partition", partition));
    }
    waiting = isWaiting;
  }

  /// Records the start of a transfer. If another is running, it is logged as superseded.
  ///
  /// @param kind one word, such as `snapshot` or `rebuild`
  /// @param sizeBytes an estimate of the total; 0 if unknown
  public void start(String kind, NodeId from, long sizeBytes) {
    end("superseded");
    waiting = false;
    source = from;
    bytes = 0;
    estimatedBytes = sizeBytes;
    startNanos = clock.getAsLong();
    receivedNanos = startNanos;
    reportedNanos = startNanos;
    log.accept(LogLine.of("transfer-start", fields("kind", kind)));
  }

  /// Counts received data. Does nothing unless a transfer is running.
  public void received(long moreBytes) {
    if (source == null) {
      return;
    }
    long now = clock.getAsLong();
    bytes += moreBytes;
    byteCounter.accept(moreBytes);
    if (now - receivedNanos >= GAP_NANOS) {
      log.accept(LogLine.of("transfer-resume", fields("gapMillis", (now - receivedNanos) / MILLI)));
      reportedNanos = now;
    } else if (now - reportedNanos >= REPORT_NANOS) {
      log.accept(LogLine.of("transfer-progress", fields("millis", (now - startNanos) / MILLI)));
      reportedNanos = now;
    }
    receivedNanos = now;
  }

  /// Ends the running transfer, if any, successfully.
  public void complete() {
    end("complete");
  }

  /// Ends the running transfer, if any, without success.
  public void abort() {
    end("aborted");
  }

  /// Adds this transfer to the metrics in a node's status.
  public void addFigures(Map<String, Long> metrics) {
    if (waiting) {
      metrics.merge(NodeStatus.TRANSFERS_WAITING, 1L, Long::sum);
    }
    if (source != null) {
      metrics.merge(NodeStatus.TRANSFERS_RUNNING, 1L, Long::sum);
      metrics.merge(NodeStatus.TRANSFERS_RUNNING_BYTES, bytes, Long::sum);
    }
  }

  private void end(String outcome) {
    if (source != null) {
      log.accept(LogLine.of("transfer-end", fields("outcome", outcome)));
      source = null;
    }
  }

  /// Returns the log fields, as alternating names and values, that every event of a running
  /// transfer has, followed by `name` and `value`.
  private Object[] fields(String name, Object value) {
    Object estimate = estimatedBytes == 0 ? "unknown" : estimatedBytes;
    return new Object[] {
      "partition",
      partition,
      "from",
      requireNonNull(source),
      "bytes",
      bytes,
      "estimatedBytes",
      estimate,
      name,
      value
    };
  }
}

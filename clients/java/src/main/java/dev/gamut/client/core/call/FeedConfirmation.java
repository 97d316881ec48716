package dev.gamut.client.core.call;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.wire.Operation;

/// Tracks whether a [ChangeReader] has confirmed the end of one partition's feed. The nearest
/// replica serves most reads, and its empty page can also mean that it lags or is partitioned.
final class FeedConfirmation {
  /// The time without changes after which the end of a partition's feed is confirmed, even if other
  /// partitions keep returning changes.
  private static final Limit INTERVAL_NANOS =
      new Limit("client.feed-confirmation-nanos", 5_000_000_000L, 500_000_000, 2_000_000_000);

  private long dueNanos = Long.MAX_VALUE;
  private boolean isConfirmed;
  private boolean isRequestOfThisPoll;
  private boolean isConfirming;
  private boolean isFromNow;
  private boolean hasFoundChanges;
  private String failure = "";

  /// Starts a new poll, which is one request of the application for changes. Confirmations that
  /// were requested earlier do not count for it.
  void reset() {
    isConfirmed = false;
    isRequestOfThisPoll = false;
  }

  boolean isConfirmed() {
    return isConfirmed;
  }

  /// Returns why the last confirmation failed, or an empty string.
  String failure() {
    return failure;
  }

  /// Returns whether the partition's next read should be a [ConfirmedRead] even if the reader is
  /// not about to return an empty page: its replica may lag, or a periodic check is due.
  boolean isDue(FollowedPartition partition, long nowNanos) {
    return partition.isLagging()
        || (hasFoundChanges && partition.isOrdered)
        || (partition.isIdle && (nowNanos >= dueNanos || !failure.isEmpty()));
  }

  /// Records a request, and returns whether it is to be a [ConfirmedRead].
  boolean request(FollowedPartition partition, boolean confirms) {
    isRequestOfThisPoll = true;
    isFromNow = partition.after().equals(Operation.ReadChanges.FROM_NOW);
    isConfirming = confirms && !isFromNow && !partition.isReplaced();
    return isConfirming;
  }

  /// Records a response after the partition has taken it.
  ///
  /// @param wasOpening whether the response determined the reader's starting position
  void succeeded(FollowedPartition partition, boolean wasOpening, long nowNanos) {
    boolean isCurrent = isConfirming || isFromNow;
    hasFoundChanges = isConfirming && !partition.isIdle;
    if (isCurrent || !partition.page.isEmpty() || dueNanos == Long.MAX_VALUE) {
      dueNanos = nowNanos + INTERVAL_NANOS.get();
    }
    if (isCurrent) {
      failure = "";
      isConfirmed = isRequestOfThisPoll && (partition.isIdle || wasOpening);
    }
  }

  void failed(FollowedPartition partition) {
    if (isConfirming) {
      failure = partition.trouble;
      isConfirmed = false;
      hasFoundChanges = false;
      // The nearest replica may receive changes although the end cannot be confirmed.
      partition.isIdle = false;
    }
  }
}

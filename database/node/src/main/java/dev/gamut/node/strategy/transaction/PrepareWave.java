package dev.gamut.node.strategy.transaction;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.node.statemachine.RowChange;
import dev.gamut.wire.RangeLock;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.KeyUse;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The keys and ranges that a [VotingCommit] prepares concurrently, and what the votes have shown.
final class PrepareWave {
  /// The maximum size of one partition's keys, values and ranges. It leaves room for the rest of
  /// the request within the 4 MiB that a node accepts.
  private static final int SIZE_MAX = 3_584 << 10;

  private static final int STEP_OVERHEAD = 48;

  private static final Outcome.Aborted TOO_LARGE =
      new Outcome.Aborted(
          -1,
          Text.format(
              "the transaction would lock more than %d bytes of keys, values and ranges in one"
                  + " partition",
              SIZE_MAX));

  final Map<PartitionId, Participant> participants = new TreeMap<>();

  /// The table of the index whose rows the participants report for all keys; null for none.
  @Nullable TableId backfill;

  private Outcome.@Nullable Aborted abort;
  private boolean needsRetry;
  private boolean mayHaveDuplicate;

  /// The share of one partition.
  static final class Participant {
    final List<Step> steps = new ArrayList<>();
    final List<RangeLock> ranges = new ArrayList<>();

    /// For each range, the function that receives the encoded keys of its matches.
    final List<Consumer<List<Bytes>>> checks = new ArrayList<>();

    List<RowChange> changes = List.of();

    List<KeyUse> uses() {
      return LockQueue.uses(steps, ranges);
    }

    private boolean isTooLarge() {
      if (ranges.isEmpty()) {
        // The limits on the client's request and on its index rows apply.
        return false;
      }
      long spareBytes =
          SIZE_MAX
              - new TransactionRequest.Commit(steps).size()
              - (long) STEP_OVERHEAD * steps.size();
      ByteWriter out = new ByteWriter();
      for (int i = 0; i < ranges.size() && out.size() <= spareBytes; i++) {
        ranges.get(i).write(out);
      }
      return out.size() > spareBytes || steps.size() > TransactionRequest.BATCH_STEP_COUNT_MAX;
    }
  }

  Participant at(PartitionId partition) {
    return participants.computeIfAbsent(partition, _ -> new Participant());
  }

  /// Adds a range lock to each partition of a table that it overlaps.
  void lock(Table table, RangeLock range, Consumer<List<Bytes>> check) {
    Bytes to = range.to();
    if (to != null && range.from().compareTo(to) >= 0) {
      return;
    }
    List<PartitionDescriptor> all = table.partitions();
    for (int i = table.indexOf(range.from());
        i < all.size() && (to == null || all.get(i).from().compareTo(to) < 0);
        i++) {
      Participant participant = at(all.get(i).id());
      participant.ranges.add(range);
      participant.checks.add(check);
    }
  }

  /// Aborts the wave if a partition's share does not fit into a request. The coordinator adds keys
  /// and locks to those of the client, so the size of the client's request does not bound it.
  void checkSize() {
    if (participants.values().stream().anyMatch(Participant::isTooLarge)) {
      participants.clear();
      abort(TOO_LARGE);
    }
  }

  /// Records a reason to abort. A conflict takes precedence, because a transaction that has read
  /// outdated items may not make the same writes when it is rerun.
  void abort(Outcome.Aborted why) {
    if (abort == null || (why.isCollision() && !abort.isCollision())) {
      abort = why;
    }
  }

  /// Records that the outcome is open until another attempt has checked more.
  void retry() {
    needsRetry = true;
  }

  /// Records that another attempt must check for a duplicate, unless this one is aborted anyway.
  void suspectDuplicate() {
    mayHaveDuplicate = true;
  }

  boolean needsRetry() {
    return abort == null ? needsRetry || mayHaveDuplicate : needsRetry && !abort.isCollision();
  }

  Outcome.@Nullable Aborted abortReason() {
    return abort;
  }
}

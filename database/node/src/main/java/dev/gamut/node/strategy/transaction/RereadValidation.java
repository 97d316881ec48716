package dev.gamut.node.strategy.transaction;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.Table;
import dev.gamut.node.strategy.replica.CrossPartitionSender;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaErrorResponses;
import dev.gamut.wire.ConsistentReads;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Commits a read-only transaction without locks or log entries, by reading its keys again.
///
/// The client saw each version before it sent the request, and a key never returns to an earlier
/// version. If linearizable reads still find all of them, they were all current when the request
/// arrived, which is the transaction's place in the serial order. Such a read waits for prepared
/// writes, so it cannot miss a transaction that has committed but not finished.
///
/// Other transactions commit through the log:
///
/// - those with an absent key, a range or an expected value, because such a condition can fail and
///   be satisfied again between two reads;
/// - those whose operation ID the application chose, because a retry must return the same outcome,
///   and those of 0.5.0 clients, which do not report who chose it ([ConsistentReads]);
/// - those with a read that fails, so that they wait for failovers and cutovers like any other.
final class RereadValidation {
  /// The number of keys above which one log entry per partition is cheaper than one read per key.
  private static final Limit KEY_COUNT_MAX = new Limit("transaction.reread-keys", 32, 0, 2);

  /// The timeout of a read, excluding round trips.
  private static final long READ_NANOS = 700_000_000;

  private final TransactionCoordinator coordinator;
  private final NodeCall call;
  private final Runnable commitInLog;
  private int unreadCount;

  /// The log position of each partition after its reads, for the client's session.
  private SessionMark positions = SessionMark.NONE;

  private HybridTime latestWrite = HybridTime.ZERO;
  private @Nullable Receipt homeReceipt;
  private boolean isEnded;

  RereadValidation(TransactionCoordinator coordinator, NodeCall call, Runnable commitInLog) {
    this.coordinator = coordinator;
    this.call = call;
    this.commitInLog = commitInLog;
  }

  /// Returns whether reading a transaction's keys again can validate it.
  static boolean appliesTo(NodeCall call, TransactionRequest.Submitted request) {
    return ConsistentReads.isValidation(call.request())
        && request.steps().stream().allMatch(step -> isRereadable(step.read()))
        && !KEY_COUNT_MAX.isExceededBy(request.steps().size());
  }

  private static boolean isRereadable(Condition read) {
    return read instanceof Condition.VersionIs
        || (read instanceof Condition.Absent && Defect.REREAD_ABSENT_KEYS.isPlanted());
  }

  void start(TransactionRequest.Submitted request) {
    unreadCount = request.steps().size();
    coordinator.others.locate(request, this::located);
  }

  private void located(CrossPartitionSender.Located located) {
    if (located.fault() != null
        || located.isOutdated()
        || !located.inCutover().isEmpty()
        || !located.steps().containsKey(coordinator.partition())) {
      fallBack();
      return;
    }
    long timeoutNanos =
        Math.clamp(
            (call.deadlineNanos() - coordinator.host.monotonicNanos()) / 3,
            1,
            coordinator.host.withRoundTrips(READ_NANOS, 6));
    located
        .steps()
        .forEach((partition, steps) -> steps.forEach(step -> read(partition, step, timeoutNanos)));
  }

  private void read(PartitionId partition, Step step, long timeoutNanos) {
    if (isEnded) {
      return;
    }
    coordinator.others.get(
        partition,
        step.encodedKey(),
        timeoutNanos,
        (result, receipt) -> {
          if (!isEnded) {
            received(partition, step, result, receipt);
          }
        });
  }

  private void received(
      PartitionId partition, Step step, Result result, @Nullable Receipt receipt) {
    Table table = coordinator.host.catalog().table(step.table());
    Item item = result instanceof Result.Found(Item found) ? found : null;
    if (table == null || receipt == null || (item == null && !(result instanceof Result.Missing))) {
      fallBack();
      return;
    }
    Version version = item == null ? Version.NONE : item.single().version();
    Condition current = item == null ? new Condition.Absent() : new Condition.VersionIs(version);
    if (!current.equals(step.read()) && !Defect.TRUST_WHAT_WAS_READ.isPlanted()) {
      end(new Outcome.Aborted(step.number(), ""), null);
      return;
    }
    long origin = table.locate(step.encodedKey()).origin();
    // A read that has waited for a lock can return a write after the position in its receipt.
    long written = version.dot().origin() == origin ? version.dot().sequence() : 0;
    positions = positions.and(SessionMark.of(origin, Math.max(receipt.position(), written)));
    if (version.time().compareTo(latestWrite) > 0) {
      latestWrite = version.time();
    }
    if (partition.equals(coordinator.partition())) {
      homeReceipt = receipt;
    }
    if (--unreadCount == 0) {
      commit(requireNonNull(homeReceipt));
    }
  }

  /// Responds with a version that consists of the home's log position and the time of the latest
  /// write that the transaction has read.
  private void commit(Receipt home) {
    long origin = coordinator.descriptor.origin();
    long position = positions.sequenceOf(origin);
    Version version = new Version(latestWrite, new Dot(origin, position));
    Receipt receipt =
        new Receipt(
            Level.Kind.LINEARIZABLE,
            0,
            coordinator.host.self(),
            home.partition(),
            home.asked(),
            home.answered(),
            List.of(),
            position,
            version);
    if (!call.request().envelope().session().isEmpty()) {
      receipt = receipt.seeing(SessionMark.of(origin, position)).seeingAlso(positions);
    }
    end(new Outcome.Applied(version), call.request().envelope().receiptWanted() ? receipt : null);
  }

  private void end(Outcome outcome, @Nullable Receipt receipt) {
    isEnded = true;
    call.answer(new Result.Written(outcome), receipt);
  }

  private void fallBack() {
    isEnded = true;
    if (coordinator.log.leadingTerm() == 0) {
      call.answer(ReplicaErrorResponses.notLeader(null), null);
    } else {
      commitInLog.run();
    }
  }
}

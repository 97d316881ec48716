package dev.gamut.node.strategy.transaction;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.OperationId;
import dev.gamut.model.WriteName;
import dev.gamut.node.apply.EvaluatedWrite;
import dev.gamut.node.statemachine.Conclusion;
import dev.gamut.node.statemachine.IndexDefinitions;
import dev.gamut.node.statemachine.ItemWriter;
import dev.gamut.node.statemachine.RowChange;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Starts and tracks a leader's [VotingCommit]s.
///
/// Most writes to an indexed table change no indexed value, and need only one log entry. A write is
/// therefore logged as usual, and takes the longer path if the state machine rejects that entry.
/// While writes keep changing rows, they start on the longer path.
final class VotingCommits {
  /// The number of consecutive writes without index changes after which none are expected.
  private static final Limit EXPECTATION = new Limit("transaction.expected-row-writes", 8, 0, 2);

  final RerunTracker reruns = new RerunTracker();

  private final TransactionCoordinator coordinator;
  private final Set<VotingCommit> commits = new LinkedHashSet<>();
  private final Map<WriteName, VotingCommit> byName = new HashMap<>();
  private final Set<TransactionId> running = new HashSet<>();
  private int expectedCount;

  VotingCommits(TransactionCoordinator coordinator) {
    this.coordinator = coordinator;
  }

  /// Commits a transaction that has ranges, or writes an indexed table and spans partitions.
  void commit(NodeCall call, TransactionRequest.Submitted request, TransactionId id) {
    if (!joins(call)) {
      new VotingCommit(coordinator, call, request.steps()).start(request, id);
    }
  }

  /// Commits a write, or a transaction within this partition, in a table with synchronous indexes.
  ///
  /// @param entry the operation that the log has for the request
  void write(NodeCall call, Operation entry, List<Step> steps) {
    if (joins(call)) {
      return;
    }
    if (expectedCount > 0
        && entry instanceof Operation.Write
        && !coordinator.state.hasOutcome(call.request().envelope().operation())) {
      start(call, steps);
      return;
    }
    TransactionEntry logged =
        new TransactionEntry(
            call,
            entry,
            null,
            (result, receipt) -> {
              if (result.equals(Conclusion.REPLAN)) {
                start(call, steps);
              } else {
                call.answer(result, receipt);
              }
            });
    coordinator.hold.writes.admit(() -> coordinator.log.submit(logged));
  }

  private void start(NodeCall call, List<Step> steps) {
    if (coordinator.isClosed() || coordinator.log.leadingTerm() == 0) {
      call.answer(TransactionResults.UNDECIDED, null);
    } else if (!joins(call)) {
      new VotingCommit(coordinator, call, steps).start();
    }
  }

  private boolean joins(NodeCall call) {
    OperationId operation = call.request().envelope().operation();
    VotingCommit earlier = operation.client() == 0 ? null : byName.get(WriteName.of(operation));
    return earlier != null && earlier.join(call);
  }

  /// Predicts the rows that a write changes from the stored item. A write that the state machine
  /// will reject changes none.
  void predict(Operation.Write write, Consumer<List<RowChange>> done) {
    ReplicaHost host = coordinator.host;
    host.store()
        .get(
            StoreKeys.item(coordinator.descriptor.table(), write.encodedKey()),
            found -> {
              Item stored = found == null ? null : ItemWriter.decode(found);
              long millis = coordinator.state.locks().readerMillis();
              Version version = new Version(HybridTime.ofMillis(millis), Dot.NONE);
              IndexDefinitions indexes = coordinator.state.indexes();
              List<RowChange> changes =
                  indexes.changesOf(
                      write,
                      stored,
                      EvaluatedWrite.of(write, stored, millis, version, true),
                      millis);
              expectedCount = changes.isEmpty() ? expectedCount - 1 : EXPECTATION.getInt();
              done.accept(indexes.fault(changes, 1) == null ? changes : List.of());
            });
  }

  void register(VotingCommit commit) {
    commits.add(commit);
    byName.put(WriteName.of(commit.operation()), commit);
  }

  void unregister(VotingCommit commit) {
    commits.remove(commit);
    byName.remove(WriteName.of(commit.operation()), commit);
  }

  /// Records that an attempt may yet commit, so that a participant's inquiry must not abort it.
  void run(TransactionId attempt) {
    running.add(attempt);
  }

  void stop(TransactionId attempt) {
    running.remove(attempt);
  }

  boolean isRunning(TransactionId attempt) {
    return running.contains(attempt);
  }

  void abandonAll(Result.Refused reason) {
    List.copyOf(commits).forEach(each -> each.abandon(reason));
  }
}

package dev.gamut.node.strategy.transaction;

import dev.gamut.base.PartitionId;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Priority;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Submits a leader's transaction entries to its partition's log. It rejects an entry that ends a
/// transaction if an identical one is in flight. Such requests are retried until they are applied,
/// and a node whose disk is full would have no space for the duplicates.
final class TransactionLogSubmitter {
  private static final long TIMEOUT_NANOS = 1_000_000_000;

  private static final Result.Refused IN_FLIGHT =
      Result.Refused.forNow(Result.Reason.RECOVERING, "the transaction is completing");

  private final ReplicaHost host;
  private final PartitionDescriptor descriptor;
  private final LongSupplier leadingTerm;
  private final Consumer<NodeCall> log;

  /// The log entries that end a transaction, and were submitted but are not yet applied. Duplicates
  /// of them are rejected.
  private final Set<Entry> inFlight = new HashSet<>();

  private record Entry(OperationId operation, Operation request) {}

  /// Creates the component that submits transaction entries to one partition's log.
  ///
  /// @param leadingTerm returns the term while the replica is the leader, and otherwise 0
  TransactionLogSubmitter(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      LongSupplier leadingTerm,
      Consumer<NodeCall> log) {
    this.host = host;
    this.descriptor = descriptor;
    this.leadingTerm = leadingTerm;
    this.log = log;
  }

  /// Returns the timeout for a request that asks another partition's leader to log a step of a
  /// transaction.
  long timeoutNanos() {
    return host.withRoundTrips(TIMEOUT_NANOS, 4);
  }

  PartitionId partition() {
    return descriptor.id();
  }

  long leadingTerm() {
    return leadingTerm.getAsLong();
  }

  /// Submits a log entry that prepares or decides a transaction, or an ordinary write. Unlike an
  /// entry that ends a transaction, it is not checked for duplicates.
  void submit(NodeCall call) {
    log.accept(call);
  }

  /// Submits an entry that ends a transaction, unless an identical one is in flight.
  void submitEnding(NodeCall call) {
    Entry entry = new Entry(call.request().envelope().operation(), call.request().operation());
    if (!inFlight.add(entry)) {
      call.answer(IN_FLIGHT, null);
      return;
    }
    log.accept(
        InternalCall.of(
            call,
            (result, receipt) -> {
              inFlight.remove(entry);
              call.answer(result, receipt);
            }));
  }

  /// Submits an entry that ends a transaction, unless an identical one is in flight. Used when the
  /// leader itself, and not a received request, is the source of the entry.
  void submitEnding(OperationId operation, TransactionRequest request, Consumer<Result> done) {
    Envelope envelope =
        Envelope.own(
            Priority.CONTROL, TIMEOUT_NANOS, descriptor.id(), descriptor.epoch(), operation, false);
    submitEnding(
        new InternalCall(
            new Request(envelope, new Operation.OfTransaction(request)),
            host.monotonicNanos() + TIMEOUT_NANOS,
            (result, _) -> done.accept(result)));
  }
}

package dev.gamut.node.strategy.replica;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Priority;
import dev.gamut.model.Receipt;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A call that the node itself creates, for background work or as a step in serving a request.
public record InternalCall(
    Request request, long deadlineNanos, BiConsumer<Result, @Nullable Receipt> done)
    implements NodeCall {
  private static final long TIMEOUT_NANOS = 5_000_000_000L;

  public static InternalCall of(
      ReplicaHost host, PartitionDescriptor partition, Operation operation, Consumer<Result> done) {
    return of(host, partition, operation, TIMEOUT_NANOS, done);
  }

  private static InternalCall of(
      ReplicaHost host,
      PartitionDescriptor partition,
      Operation operation,
      long timeoutNanos,
      Consumer<Result> done) {
    Envelope envelope =
        Envelope.own(Priority.BACKGROUND, timeoutNanos, partition.id(), partition.epoch());
    return new InternalCall(
        new Request(envelope, operation),
        host.monotonicNanos() + timeoutNanos,
        (result, _) -> done.accept(result));
  }

  /// Returns a call with the same request, whose response goes to `done`.
  public static InternalCall of(NodeCall call, BiConsumer<Result, @Nullable Receipt> done) {
    return new InternalCall(call.request(), call.deadlineNanos(), done);
  }

  /// Returns a call for another operation, with the envelope and deadline of `call`.
  public static InternalCall instead(
      NodeCall call, Operation operation, BiConsumer<Result, @Nullable Receipt> done) {
    return new InternalCall(
        new Request(call.request().envelope(), operation), call.deadlineNanos(), done);
  }

  /// Returns a call for the same operation at another consistency level.
  public static InternalCall at(
      Level level, boolean withReceipt, NodeCall call, BiConsumer<Result, @Nullable Receipt> done) {
    Request original = call.request();
    return new InternalCall(
        new Request(original.envelope().at(level, withReceipt), original.operation()),
        call.deadlineNanos(),
        done);
  }

  /// Returns a call that deletes an expired item, unless it has been overwritten since it was read.
  ///
  /// @param roundTrips the number of round trips by which to extend the timeout
  static InternalCall delete(
      ReplicaHost host,
      PartitionDescriptor partition,
      Bytes encodedKey,
      Item item,
      int roundTrips,
      Consumer<Result> done) {
    Condition unchanged =
        Defect.EXPIRE_ANY_VERSION.isPlanted()
            ? new Condition.Always()
            : new Condition.VersionIs(item.single().version());
    return of(
        host,
        partition,
        new Operation.Delete(encodedKey, unchanged),
        host.withRoundTrips(TIMEOUT_NANOS, roundTrips),
        done);
  }

  @Override
  public void answer(Result result, @Nullable Receipt receipt) {
    done.accept(result, receipt);
  }
}

package dev.gamut.node.request;

import dev.gamut.base.Defect;
import dev.gamut.model.Degradation;
import dev.gamut.model.Level;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.OwnCall;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.ReadChangedKeys;
import dev.gamut.wire.RedisItems;
import dev.gamut.wire.Result;
import org.jspecify.annotations.Nullable;

/// Applies what a table gives up under load, as it declared. A read that gets less than usual says
/// so in its receipt: it names the level, as the second choice.
public final class DegradedCall {
  private DegradedCall() {}

  /// Why a call is refused by what its table gives up; null when it is not.
  public static Result.@Nullable Refused refusal(NodeCall call, Degradation given) {
    Operation operation = call.request().operation();
    // Snapshots and archiving continue, as they do through the views of ordered tables.
    boolean isOfBackup =
        operation instanceof ReadChangedKeys || operation instanceof Operation.ScanReplica;
    return given.scansAreOff()
            && operation instanceof Operation.PagedRead
            && !isOfBackup
            // Without these scans, a Redis database executes no command at all.
            && !(operation instanceof Operation.Scan range && RedisItems.isInternal(range))
        ? Result.Refused.lasting(
            Result.Reason.OVERLOADED,
            "the table rejects scans and queries while its nodes are overloaded or its flag"
                + " is on, as configured with --when-overloaded")
        : null;
  }

  /// The same call, or one for less.
  public static NodeCall of(NodeCall call, Degradation given, Replica replica) {
    Envelope envelope = call.request().envelope();
    boolean isLess =
        given.readsAreEventual()
            && call.request().operation() instanceof Operation.Read
            && (envelope.level().equals(Level.OF_TABLE) || Defect.DEGRADE_NAMED_LEVELS.isPlanted())
            && envelope.quorum() == 0
            && replica.offer(Level.Kind.EVENTUAL).isOffered();
    return isLess
        ? OwnCall.at(
            Level.eventual(),
            envelope.receiptWanted(),
            call,
            (result, receipt) ->
                call.answer(result, receipt == null ? null : receipt.asSecondChoice()))
        : call;
  }
}

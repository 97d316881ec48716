package dev.gamut.node.request;

import dev.gamut.model.Degradation;
import dev.gamut.model.Level;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.OwnCall;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.wire.ClientApi;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Intent;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RedisItems;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.TableUse;
import org.jspecify.annotations.Nullable;

/// Applies what a table gives up under load, as it declared. A read that gets less than usual says
/// so in its receipt: it names the level, as the second choice.
public final class DegradedCall {
  private DegradedCall() {}

  /// Why a call is refused by what its table gives up; null when it is not.
  public static Result.@Nullable Refused refusal(NodeCall call, Degradation given) {
    return given.scansAreOff() && isApplicationScan(call.request())
        ? Result.Refused.lasting(
            Result.Reason.OVERLOADED,
            "the table rejects scans and queries while its nodes are overloaded or its flag"
                + " is on, as configured with --when-overloaded")
        : null;
  }

  /// Snapshots, archiving, migrations and index builds continue while scans are off.
  private static boolean isApplicationScan(Request request) {
    if (!(request.operation() instanceof Operation.Scan scan)) {
      return request.operation() instanceof Operation.Query;
    }
    TableUse use = TableUse.decode(request.envelope().use());
    // Without its internal scans, a Redis database executes no command at all.
    return !RedisItems.isInternal(scan) && (use == null || !isMaintenance(use));
  }

  /// Clients survey a table before they migrate it. Redis uses the same intent to list keys.
  private static boolean isMaintenance(TableUse use) {
    return use.api() == ClientApi.NODE
        || (use.intent() == Intent.INTERNAL && use.api() != ClientApi.REDIS);
  }

  /// The same call, or one for less.
  public static NodeCall of(NodeCall call, Degradation given, Replica replica) {
    Envelope envelope = call.request().envelope();
    boolean isLess =
        given.readsAreEventual()
            && call.request().operation() instanceof Operation.Read
            && envelope.level().equals(Level.OF_TABLE)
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

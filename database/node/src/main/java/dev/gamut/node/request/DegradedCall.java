package dev.gamut.node.request;

import dev.gamut.model.Degradation;
import dev.gamut.model.Level;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.wire.ClientApi;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RedisItems;
import dev.gamut.wire.Request;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.Result;
import dev.gamut.wire.TableUse;
import org.jspecify.annotations.Nullable;

/// Applies the measures that a table has configured for overload (degradations): rejecting scans,
/// or serving reads at the eventual consistency level. The receipt of such a read reports that a
/// weaker level was used as a fallback.
public final class DegradedCall {
  private DegradedCall() {}

  /// Returns the error for a request that its table is configured to reject during overload, such
  /// as a scan, or null if the request may proceed.
  public static Result.@Nullable Refused rejection(NodeCall call, Degradation degradation) {
    return degradation.scansAreOff() && isApplicationScan(call.request())
        ? Result.Refused.lasting(
            Result.Reason.OVERLOADED,
            "the table rejects scans and queries while its nodes are overloaded or its flag"
                + " is on, as configured with --when-overloaded")
        : null;
  }

  /// Returns whether a request is an application's scan or query, which overload may turn off. The
  /// scans of snapshots, archiving, migrations and index builds continue.
  private static boolean isApplicationScan(Request request) {
    if (!(request.operation() instanceof Operation.Scan scan)) {
      return request.operation() instanceof Operation.Query;
    }
    TableUse use = TableUse.decode(request.envelope().use());
    // Without its internal scans, a Redis database executes no command at all.
    return !RedisItems.isInternal(scan) && (use == null || !isMaintenance(use));
  }

  /// Returns whether a scan is maintenance work, which continues during overload: it comes from a
  /// node, or is a client's internal scan, such as the analysis of a table before a migration.
  /// Redis key listings are also marked as internal, but do not count, because they serve the
  /// application.
  private static boolean isMaintenance(TableUse use) {
    return use.api() == ClientApi.NODE
        || (use.intent() == RequestIntent.INTERNAL && use.api() != ClientApi.REDIS);
  }

  /// Returns the call, downgraded to an eventual read if the node is overloaded and the call's
  /// table is configured to degrade in that way.
  public static NodeCall of(NodeCall call, Degradation degradation, Replica replica) {
    Envelope envelope = call.request().envelope();
    boolean isDowngraded =
        degradation.readsAreEventual()
            && call.request().operation() instanceof Operation.Read
            && envelope.level().equals(Level.OF_TABLE)
            && envelope.quorum() == 0
            && replica.offer(Level.Kind.EVENTUAL).isOffered();
    return isDowngraded
        ? InternalCall.at(
            Level.eventual(),
            envelope.receiptWanted(),
            call,
            (result, receipt) ->
                call.answer(result, receipt == null ? null : receipt.asSecondChoice()))
        : call;
  }
}

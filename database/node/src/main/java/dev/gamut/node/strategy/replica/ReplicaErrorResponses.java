package dev.gamut.node.strategy.replica;

import dev.gamut.base.NodeId;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.WriteName;
import dev.gamut.node.statemachine.MigrationSteps;
import dev.gamut.node.statemachine.StateMachine;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.OperationKind;
import dev.gamut.wire.Result;
import dev.gamut.wire.TableUse;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds the error responses that several replica classes share, and checks whether a write may be
/// logged.
public final class ReplicaErrorResponses {
  private static final Result.Refused APPLYING_INHERITED =
      Result.Refused.forNow(
          Result.Reason.OVERLOADED, "the partition is still applying earlier writes: retry later");

  /// The error for a request that was not executed, because its deadline had passed.
  public static final Result.Refused TOO_LATE =
      Result.Refused.of(
          Result.Reason.TOO_LATE, "the request timed out before it could be executed");

  /// The error for a request to a table that an online migration has replaced. The client finds the
  /// target table when it refreshes its catalog.
  public static final Result.Refused REPLACED =
      Result.Refused.of(Result.Reason.STALE_EPOCH, "the table was replaced by an online migration");

  private ReplicaErrorResponses() {}

  /// Checks a write before the leader appends it to the log. Returns the response that rejects it,
  /// for example because its client has too many unfinished writes, or null if it may be appended.
  /// An entry that ends a transaction is always accepted, because it releases locks.
  ///
  /// @param unappliedCount the size of `unapplied`
  /// @param unapplied the calls that this leader has appended to the log but not applied
  /// @param inheritedCount the number of further unapplied entries, from an earlier term or
  ///   process. Their clients are unknown, so each may count against this client's limit
  public static @Nullable Result beforeLog(
      StateMachine machine,
      NodeCall write,
      int unappliedCount,
      Supplier<Stream<NodeCall>> unapplied,
      int inheritedCount) {
    if (write.request().operation().kind() == OperationKind.END_TRANSACTION) {
      return null;
    }
    OperationId id = write.request().envelope().operation();
    MigrationSteps migration = machine.migrationSteps();
    Operation operation = write.request().operation();
    if (migration != null
        && (operation instanceof Operation.Write || operation instanceof Operation.OfTransaction)
        && WriteName.of(id).isOfCaller()) {
      // Clients do not tell an ordered table the age of a retry, so any expired ID may be one.
      boolean mayBeRetry =
          migration.hasExpired(id)
              || isUndated(write)
              || write.request().envelope().attempts().ageNanos() > 0;
      if (mayBeRetry && migration.mayBeEvicted(id)) {
        return new Result.Written(new Outcome.Unknown(Outcome.Cause.EXPIRED));
      }
      if (inheritedCount > 0 && !migration.isComplete()) {
        return APPLYING_INHERITED;
      }
    }
    IntSupplier own =
        () -> (int) unapplied.get().filter(each -> clientOf(each) == id.client()).count();
    Outcome refusal = machine.rejection(id, unappliedCount, own);
    if (refusal != null) {
      return new Result.Written(refusal);
    }
    boolean mayExceedLimit =
        inheritedCount > 0
            && machine.rejection(
                    id, unappliedCount + inheritedCount, () -> own.getAsInt() + inheritedCount)
                != null;
    return mayExceedLimit ? APPLYING_INHERITED : null;
  }

  /// Returns whether a write has an operation ID that the application chose, and does not state how
  /// long ago its first attempt was sent. It may then be a retry of any age.
  public static boolean isUndated(NodeCall call) {
    Envelope envelope = call.request().envelope();
    TableUse use =
        WriteName.of(envelope.operation()).isOfCaller() ? TableUse.decode(envelope.use()) : null;
    return use != null && use.shape().isUndated();
  }

  private static long clientOf(NodeCall write) {
    return write.request().envelope().operation().client();
  }

  public static Result.Refused notLeader(@Nullable NodeId leader) {
    return leader == null
        ? Result.Refused.forNow(Result.Reason.NOT_LEADER, "the partition currently has no leader")
        : new Result.Refused(Result.Reason.NOT_LEADER, leader + " is the leader", 0, leader);
  }
}

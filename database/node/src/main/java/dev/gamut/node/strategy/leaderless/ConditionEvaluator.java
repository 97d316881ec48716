package dev.gamut.node.strategy.leaderless;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Invariant;
import dev.gamut.base.Version;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Outcome;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Evaluates a client's operation on an item that may have several siblings, and builds its result.
final class ConditionEvaluator {
  private ConditionEvaluator() {}

  /// Returns the version of the sibling that an earlier attempt of this write created, or null.
  static @Nullable Version earlierAttemptVersion(@Nullable NodeCall call, Item merged) {
    if (call == null || !(call.request().operation() instanceof Operation.Write write)) {
      return null;
    }
    WriteName name = WriteName.of(call.request().envelope().operation());
    for (Item.Sibling sibling : merged.siblings()) {
      if (!name.isNone()
          && sibling.name().equals(name)
          && sibling.value().equals(writtenValue(write))) {
        return sibling.version();
      }
    }
    return null;
  }

  /// Returns whether the item contains a different value with this write's operation ID.
  static boolean isIdReused(NodeCall call, Item merged) {
    WriteName name = WriteName.of(call.request().envelope().operation());
    return !name.isNone()
        && call.request().operation() instanceof Operation.Write write
        && merged.siblings().stream()
            .anyMatch(
                each -> each.name().equals(name) && !each.value().equals(writtenValue(write)));
  }

  /// Returns the value that an admitted write stores; see [Operation.Write#unorderedValue].
  static Value writtenValue(Operation.Write write) {
    return requireNonNull(write.unorderedValue());
  }

  static boolean isRead(@Nullable NodeCall call) {
    return call != null && call.request().operation() instanceof Operation.Read;
  }

  static boolean isConditionSatisfied(NodeCall call, Item merged) {
    return call.request().operation() instanceof Operation.Write write
        && isSatisfied(write.condition(), merged.shown().siblings());
  }

  /// Evaluates a condition on the live siblings. A version or value matches only if there is
  /// exactly one sibling.
  private static boolean isSatisfied(Condition condition, List<Item.Sibling> live) {
    return switch (condition) {
      case Condition.Always(), Condition.Seen _ -> true;
      case Condition.Absent() -> live.isEmpty();
      case Condition.Present() -> !live.isEmpty();
      case Condition.VersionIs(Version version) ->
          live.size() == 1 && live.getFirst().version().equals(version);
      case Condition.ValueIs(Value value) ->
          live.size() == 1 && live.getFirst().value().isSameAs(value);
      case Condition.Fenced _ -> throw Invariant.unreachable("a fence where writes have no order");
    };
  }

  /// Returns the result of a call that leaves the item unchanged: the live values for a read, or a
  /// rejection for a write, whose condition must have failed.
  static Result readResult(@Nullable NodeCall call, Item item) {
    List<Item.Sibling> live = item.shown().siblings();
    if (call != null && call.request().operation() instanceof Operation.Write) {
      return new Result.Written(new Outcome.Rejected(latestVersion(live)));
    }
    return live.isEmpty() ? new Result.Missing() : new Result.Found(new Item(live, item.context()));
  }

  /// Returns the highest version among the siblings, or [Version#NONE] if there are none.
  static Version latestVersion(List<Item.Sibling> live) {
    Version latest = Version.NONE;
    for (Item.Sibling sibling : live) {
      latest = sibling.version().compareTo(latest) > 0 ? sibling.version() : latest;
    }
    return latest;
  }

  /// Returns the error message for an atomic read that could not write its value back to enough
  /// replicas. The format's arguments are the number of replicas that have the value, and the
  /// total.
  static String notWrittenBack(long aheadMillis) {
    String format = "the value that was read is on %d of %d replicas, too few for an atomic read";
    return aheadMillis == 0
        ? format
        : format
            + "; its timestamp is too far ahead of this node's clock, so it cannot be"
            + " replicated for another "
            + aheadMillis
            + " ms: read it at level regular";
  }

  /// Returns the result of a Paxos operation that has timed out. The outcome is unknown if it has
  /// proposed a write.
  static Result timeoutResult(boolean proposed) {
    return proposed
        ? new Result.Written(new Outcome.Unknown(Outcome.Cause.QUORUM_NOT_REACHED))
        : Result.Refused.forNow(
            Result.Reason.QUORUM_NOT_REACHED,
            "the Paxos prepare phase did not reach a quorum in time");
  }

  /// Returns the error for a write that the protocol has rejected.
  static Result rejection(NodeCall call, LeaderlessEffect.Reason reason) {
    return switch (reason) {
      case ID_REUSED -> Result.Refused.idReused(call.request().envelope().operation());
      case TOO_MANY_SIBLINGS ->
          Result.Refused.of(
              Result.Reason.BAD_REQUEST,
              call.request().operation() instanceof Operation.Update
                  ? "the counter would have more than 38 digits"
                  : "the key would have more than "
                      + Item.SIBLING_COUNT_MAX
                      + " siblings, or more than "
                      + (Item.SIBLING_BYTES_MAX >> 20)
                      + " MiB of them: read the key, merge the siblings, and write the result"
                      + " with the read's context");
      case CLOCK_AHEAD ->
          Result.Refused.forNow(
              Result.Reason.QUORUM_NOT_REACHED,
              "the write's timestamp would be too far in the future for replicas to accept:"
                  + " a node's clock is or was wrong; check NTP on the nodes");
      case BEGINNING ->
          Result.Refused.forNow(
              Result.Reason.RECOVERING,
              "this node has just become a fallback for other replicas and has not"
                  + " contacted any of them yet");
    };
  }
}

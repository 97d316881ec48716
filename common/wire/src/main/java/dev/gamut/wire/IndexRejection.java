package dev.gamut.wire;

import dev.gamut.base.Version;
import dev.gamut.model.Outcome;
import dev.gamut.model.internal.DuplicateValue;
import dev.gamut.model.internal.SynchronousRows;
import org.jspecify.annotations.Nullable;

/// The wire form of a single write that a synchronous index has rejected, as a duplicate or because
/// of its size. Replicas store an [Outcome.Impossible]. They respond with an error instead, because
/// clients of release 0.5.0 return that outcome from a put as a result that is easily ignored.
public final class IndexRejection {
  private IndexRejection() {}

  /// Returns the response for the result of a log entry.
  public static Result toResponse(Result applied) {
    return applied instanceof Result.Written(Outcome.Impossible rejected)
            && isReason(rejected.why())
        ? Result.Refused.of(Result.Reason.BAD_REQUEST, rejected.why())
        : applied;
  }

  /// Returns the stored outcome if a response reports such a rejection, or else null.
  public static @Nullable Result outcomeOf(Result response) {
    return response instanceof Result.Refused refused
            && refused.reason() == Result.Reason.BAD_REQUEST
            && isReason(refused.message())
        ? new Result.Written(new Outcome.Impossible(Version.NONE, refused.message()))
        : null;
  }

  /// Returns whether the reason of an outcome is such a rejection.
  public static boolean isReason(String why) {
    DuplicateValue duplicate = DuplicateValue.parse(why);
    return duplicate == null ? SynchronousRows.isOversized(why) : duplicate.reason().equals(why);
  }
}

package dev.gamut.wire;

import dev.gamut.base.MalformedException;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.ChangeRecord.ItemChange;

/// Prevents changes without old values from reaching clients of release 0.5.0 or earlier, which
/// would report that the items did not exist.
public final class OmittedValueCompatibility {
  private OmittedValueCompatibility() {}

  /// Returns the result, or a rejection if the request's client would misread it.
  public static Result readable(Result result, Request request) {
    if (result instanceof Result.ChangesResult page
        && (request.envelope().use() & LongTtlCompatibility.READABLE) == 0
        && page.records().stream().anyMatch(OmittedValueCompatibility::omitsOldValue)) {
      return Result.Refused.of(
          Result.Reason.BAD_REQUEST,
          "the change feed has changes without old values (--change-values new), which this client"
              + " would report as new items: upgrade the client to 0.6.0 or later");
    }
    return result;
  }

  private static boolean omitsOldValue(Result.EncodedChange encoded) {
    try {
      return ChangeRecord.decode(encoded.record()).changes().stream()
          .anyMatch(change -> ItemChange.isOmitted(change.before()));
    } catch (MalformedException unused) {
      // The client reports the damaged record.
      return false;
    }
  }
}

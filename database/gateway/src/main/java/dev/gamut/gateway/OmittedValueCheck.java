package dev.gamut.gateway;

import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableChange;

/// Withholds changes without old values from HTTP and gRPC callers that have not asked for them.
/// Callers written for release 0.5.0 take a missing old value to mean that the item did not exist.
public final class OmittedValueCheck {
  private OmittedValueCheck() {}

  /// Checks a page of changes for a caller that requires old values.
  ///
  /// @param option how a caller of this interface accepts changes without them
  /// @throws ApiException if the page has a change without its old value
  public static void requireOldValues(Reply.Changes page, String option) {
    if (page.changes().stream().anyMatch(TableChange::isBeforeOmitted)) {
      throw ApiException.invalid(
          "the change feed has changes without old values (--change-values new), which would look"
              + " like new items: upgrade the client to 0.6.0 or later, or accept them with "
              + option);
    }
  }
}

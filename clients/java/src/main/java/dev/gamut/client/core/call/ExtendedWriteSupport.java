package dev.gamut.client.core.call;

import dev.gamut.base.ClusterVersion;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.internal.StepFields;
import dev.gamut.wire.ExtendedWrite;
import dev.gamut.wire.Returning;
import org.jspecify.annotations.Nullable;

/// Prevents an [ExtendedWrite] from being sent to a cluster in which some nodes may be unable to
/// decode it.
final class ExtendedWriteSupport {
  static final Reply.Failed UPGRADE_REQUIRED =
      Reply.Failed.of(Failure.Reason.BAD_REQUEST, "not sent: " + ExtendedWrite.UPGRADE_REQUIRED);

  private ExtendedWriteSupport() {}

  /// Returns whether a call requires a later cluster version than that of the cached catalog.
  static boolean isMissingFor(Call call, CatalogView view) {
    return !view.catalog().clusterVersion().isAtLeast(ClusterVersion.V0_6) && isExtended(call);
  }

  private static boolean isExtended(@Nullable Call call) {
    return switch (call) {
      case Call.Named named -> isExtended(named.write());
      case Call.Transact transact ->
          transact.parts().stream().anyMatch(part -> isExtended(part.write()));
      case Call.ItemWrite write -> {
        WriteTerms terms = write.terms();
        DocumentChange change = write instanceof Call.Update update ? update.change() : null;
        yield terms.fields() != null
            || terms.returning() != Returning.NOTHING
            || (change != null && StepFields.hasSegments(change));
      }
      case null, default -> false;
    };
  }
}

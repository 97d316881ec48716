package dev.gamut.node.strategy.replica;

import dev.gamut.base.Bytes;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Outcome;
import dev.gamut.node.statemachine.RecentRemovals;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.Result;
import dev.gamut.wire.TableUse;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Determines the version that the receipt of a read reports to the client. A session uses it to
/// order its later writes after what it has read.
final class ReceiptVersions {
  private ReceiptVersions() {}

  /// Returns the version that a receipt reports for a missing key. If a Redis command is checking
  /// the key for concurrent changes ([RequestIntent#REVALIDATE]), this is the version of the key's
  /// last write, or an upper bound on it. The command can then detect that the key was created and
  /// deleted again. Other requests get no version.
  ///
  /// @param expired the key's item, if it is still stored
  /// @param position the last applied log index
  static Version ofMissing(
      Request request,
      Result.@Nullable EncodedItem expired,
      RecentRemovals removals,
      long position) {
    TableUse use = TableUse.decode(request.envelope().use());
    if (use == null
        || (use.intent() != RequestIntent.REVALIDATE && use.intent() != RequestIntent.WATCH)
        || !(request.operation() instanceof Operation.Get(Bytes encodedKey))) {
      return Version.NONE;
    }
    removals.reached(position);
    return removals.lastWrite(
        encodedKey,
        expired == null ? Version.NONE : expired.item().single().version(),
        use.intent() == RequestIntent.WATCH);
  }

  static Version of(Result result) {
    return switch (result) {
      case Result.Found(Item item) -> item.siblings().getFirst().version();
      case Result.Written(Outcome outcome) -> version(outcome);
      case Result.Page(List<Result.EncodedItem> items, _) ->
          latest(items.stream().map(Result.EncodedItem::item));
      case Result.Matches matches -> latest(matches.items().stream().map(Result.Match::item));
      default -> Version.NONE;
    };
  }

  private static Version version(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Applied(Version version) -> version;
      case Outcome.Changed(Version version, _) -> version;
      case Outcome.Rejected(Version current) -> current;
      case Outcome.Impossible(Version current, _) -> current;
      case Outcome.Aborted _, Outcome.Unknown _ -> Version.NONE;
    };
  }

  /// Returns the highest version among the items that a read returns. The receipt reports it, so
  /// that the session's next write gets a later timestamp.
  private static Version latest(Stream<Item> items) {
    return items
        .flatMap(item -> item.siblings().stream())
        .map(Item.Sibling::version)
        .max(Comparator.naturalOrder())
        .orElse(Version.NONE);
  }
}

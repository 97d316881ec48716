package dev.gamut.client.core.operation;

import static java.util.Objects.requireNonNull;

import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ConfinedCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SiteScope;
import dev.gamut.model.NameGeneration;
import dev.gamut.rpc.RequestChannel;
import java.util.List;
import java.util.Objects;

/// Rejects a batch as a whole if one of its items would leave the scope of its [ConfinedCall].
/// Safety does not depend on this prediction, because [SiteConfinement] checks every attempt.
public final class ConfinedBatches {
  private ConfinedBatches() {}

  /// Returns whether all items are expected to stay within the scope.
  public static boolean admits(
      OperationDispatcher dispatcher,
      SiteScope scope,
      CatalogView.TableView table,
      Call.PutMany batch,
      AttemptAge age) {
    return !table.table().spec().strategy().isOfSites()
        || batch.entries().stream()
            .map(entry -> table.locate(table.encodedKey(entry.key())))
            .distinct()
            .allMatch(route -> stays(dispatcher, scope, route, age));
  }

  /// Returns whether a write to one partition is expected to go to a replica within the scope. In
  /// doubt, a first attempt is rejected, but a retry is admitted, because a retry without its scope
  /// needs every site to respond.
  private static boolean stays(
      OperationDispatcher dispatcher, SiteScope scope, Route route, AttemptAge age) {
    SiteScope.Replicas site = scope.replicasOf(requireNonNull(route.descriptor()));
    if (site == null) {
      return true;
    }
    long now = dispatcher.now();
    List<RequestChannel> local =
        site.nodes().stream()
            .map(requireNonNull(dispatcher.catalog().view())::nodeOrNull)
            .filter(Objects::nonNull)
            .filter(route::isInSite)
            .toList();
    if (age.isFirst()) {
      return site.epoch() == NameGeneration.partitionEpoch(route.epoch())
          && local.stream().anyMatch(peer -> isConnected(peer, now));
    }
    RequestChannel chosen = route.choose(now);
    return !local.isEmpty()
        && (chosen == null || local.contains(chosen) || !isConnected(chosen, now));
  }

  private static boolean isConnected(RequestChannel peer, long now) {
    return peer.isOpen() && peer.isReachable(now);
  }

  /// Turns the rejection of an item into that of its batch, if no item was applied.
  public static Reply summarize(Reply reply) {
    return reply instanceof Reply.Many(List<Reply> items)
            && items.stream().allMatch(Reply.Failed.class::isInstance)
            && items.contains(ConfinedCall.REJECTED)
        ? ConfinedCall.REJECTED
        : reply;
  }
}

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

/// Rejects a whole batch in advance if one of its items would need a replica outside the site to
/// which the batch is restricted; see [ConfinedCall]. This is only a prediction. Safety does not
/// depend on it, because [SiteConfinement] checks every attempt.
public final class ConfinedBatches {
  private ConfinedBatches() {}

  /// Returns whether every item of a batch is expected to go to a replica that the batch's
  /// [SiteScope] permits.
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

  /// Predicts whether a write to one partition will be routed to one of the replicas to which
  /// `scope` restricts it.
  ///
  /// If that is uncertain, returns false for a first attempt and true for a retry. False makes the
  /// caller send the write again without the restriction. That is costly for a retry, because the
  /// check for earlier attempts then needs a response from every site.
  private static boolean stays(
      OperationDispatcher dispatcher, SiteScope scope, PartitionRoute route, AttemptAge age) {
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

  /// Returns [ConfinedCall#REJECTED] for a whole batch if all its items failed, and at least one of
  /// them because it needed a replica outside the permitted site. Returns any other reply
  /// unchanged.
  public static Reply summarize(Reply reply) {
    return reply instanceof Reply.Many(List<Reply> items)
            && items.stream().allMatch(Reply.Failed.class::isInstance)
            && items.contains(ConfinedCall.REJECTED)
        ? ConfinedCall.REJECTED
        : reply;
  }
}

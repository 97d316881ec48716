package dev.gamut.client.core.operation;

import static java.util.Objects.requireNonNull;

import dev.gamut.client.core.ConfinedCall;
import dev.gamut.client.core.SiteScope;
import dev.gamut.model.Level;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.Table;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RequestShape;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Sends the attempts of a [ConfinedCall], a write that is restricted to one site, only to the
/// replicas that it permits. For any write, it also determines whether all attempts have stayed in
/// one site.
final class SiteConfinement {
  /// The longest call timeout that [#stays] takes into account. A retry remains in its own site for
  /// a fraction of its call's timeout. Without this cap, a call with a long timeout would be slow
  /// to fail over to another site.
  private static final long BUDGET_NANOS_MAX = 2_000_000_000L;

  private SiteConfinement() {}

  private static SiteScope.@Nullable Replicas replicas(
      PendingOperation pending, PartitionRoute route) {
    return pending.scope != null
            && (pending.scope.isOfBatch() ? route.isOfSites() : route.isLeaderless())
            && pending.operation instanceof Operation.Write write
            && RequestShape.of(write, Level.OF_TABLE, 0).guard().isPlain()
        ? pending.scope.replicasOf(requireNonNull(route.descriptor()))
        : null;
  }

  private static CatalogView view(PendingOperation pending) {
    return requireNonNull(pending.dispatcher.catalog().view());
  }

  private static List<RequestChannel> channels(PendingOperation pending, SiteScope.Replicas site) {
    return site.nodes().stream().map(view(pending)::nodeOrNull).filter(Objects::nonNull).toList();
  }

  /// Returns whether an attempt belongs to a write that cannot fail over to another site.
  static boolean isConfined(OperationAttempt attempt) {
    return attempt.route != null && replicas(attempt.pending, attempt.route) != null;
  }

  /// Returns whether a write's scope allows an attempt to be sent to a node. A node that would
  /// forward the attempt is not allowed, because it could choose a replica in any site.
  static boolean permits(
      PendingOperation pending, PartitionRoute route, RequestChannel peer, long now) {
    SiteScope.Replicas site = replicas(pending, route);
    return site == null
        || (channels(pending, site).contains(peer) && !route.mustForward(pending, peer, now));
  }

  /// Handles a confined write for which routing chose a node outside its scope. The write is sent
  /// to a permitted replica instead, rejected, or left to its attempts in flight.
  static void divert(
      PendingOperation pending, PartitionRoute route, RequestChannel chosen, long now) {
    OperationDispatcher dispatcher = pending.dispatcher;
    List<RequestChannel> site = channels(pending, requireNonNull(replicas(pending, route)));
    if (pending.outcome.outstanding() == 0 && stays(pending, site, chosen, now)) {
      // An idle connection to an unreachable site looks healthy until it is used.
      if (chosen.isOpen()) {
        dispatcher.probe(chosen, now);
      } else {
        dispatcher.probeIfDue(chosen, now);
      }
      site.stream()
          .filter(peer -> peer.isUsable(now) && permits(pending, route, peer, now))
          .findFirst()
          .ifPresentOrElse(
              peer -> dispatcher.send(pending, peer, route, now),
              () -> dispatcher.scheduleRetry(pending, 0, now));
    } else if (pending.outcome.isCertain()) {
      dispatcher.finish(pending, ConfinedCall.REJECTED);
    } else {
      dispatcher.endWithoutRetry(pending);
    }
  }

  /// Returns whether a retry should remain in its site instead of going to `chosen`, a node outside
  /// it. Leaving is costly: from then on, checking for duplicates needs a response from every site.
  ///
  /// A retry therefore leaves only if `chosen` is connected. Unless a response has redirected it,
  /// it also waits for half of its timeout, or for a quarter if no replica of its site is
  /// reachable.
  private static boolean stays(
      PendingOperation pending, List<RequestChannel> site, RequestChannel chosen, long now) {
    if (site.isEmpty() || pending.ageNanos(now) == 0) {
      return false;
    }
    int share = site.stream().anyMatch(peer -> peer.isReachable(now)) ? 2 : 4;
    long budgetNanos = Math.min(BUDGET_NANOS_MAX, pending.deadlineNanos - pending.submittedNanos);
    boolean isEarly = now - pending.submittedNanos < budgetNanos / share;
    return !(chosen.isOpen() && chosen.isReachable(now)) || (pending.leader == null && isEarly);
  }

  /// Returns whether all attempts of a write, including the one being sent, went to one site. A
  /// node then need not query other sites to detect a duplicate; see
  /// [dev.gamut.wire.WriteRetryHistory#isOfSite].
  static boolean isOfSite(OperationAttempt attempt, long now) {
    PendingOperation pending = attempt.pending;
    PartitionRoute route = attempt.route;
    if (route == null || !route.isLeaderless()) {
      return false;
    }
    if (pending.client == null) {
      SiteScope.Replicas site = pending.ageNanos(now) == 0 ? null : replicas(pending, route);
      return site != null && site.epoch() == NameGeneration.partitionEpoch(route.epoch());
    }
    if (attempt.earlier == null) {
      return false;
    }
    boolean needsOneCopy = needsOneCopy(pending);
    for (OperationAttempt each = pending.latest; each != null; each = each.earlier) {
      boolean wasSent = !each.name.isNone();
      boolean isLocal = route.isInSite(each.peer) || (needsOneCopy && each.peer == attempt.peer);
      if (wasSent && (each.isForwarded || !isLocal)) {
        return false;
      }
    }
    return true;
  }

  private static boolean needsOneCopy(PendingOperation pending) {
    Table table = view(pending).catalog().table(pending.table());
    return table != null
        && !table.spec().strategy().isOfSites()
        && !table.spec().quorums().sloppy()
        && table.spec().quorums().write() == 1;
  }
}

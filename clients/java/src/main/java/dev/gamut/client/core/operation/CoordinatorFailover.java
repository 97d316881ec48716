package dev.gamut.client.core.operation;

import dev.gamut.base.ClusterVersion;
import dev.gamut.client.core.SessionView;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RequestShape;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Moves an operation to another replica if its coordinator, the node that received it, responds to
/// the client but cannot reach a quorum or the leader. This applies only to operations that any
/// replica can serve.
final class CoordinatorFailover {
  private static final Result NOT_FOUND_YET =
      new Result.Written(new Outcome.Unknown(Outcome.Cause.QUORUM_NOT_REACHED));

  private static final Result FORGOTTEN =
      new Result.Written(new Outcome.Unknown(Outcome.Cause.FORGOTTEN));

  private CoordinatorFailover() {}

  /// Returns the node for an operation's next attempt. This is normally the route's choice, which
  /// does not change as long as that node responds. If that node has already failed to serve the
  /// operation, the replicas are tried in turn instead.
  static @Nullable RequestChannel choose(
      CatalogView view, PartitionRoute route, PendingOperation pending, long nowNanos) {
    RequestChannel chosen = route.choose(pending, nowNanos);
    OperationAttempt latest = pending.latest;
    PartitionDescriptor partition = route.descriptor();
    if (latest != null
        && chosen != null
        && pending.state == PendingOperation.State.RETRY
        && hasFailed(chosen, route, latest)) {
      // A replica that was unreachable is avoided until it responds.
      route.unreachable(nowNanos).forEach(node -> pending.dispatcher.probeIfDue(node, nowNanos));
    }
    if (chosen == null
        || latest == null
        || partition == null
        || !route.isForAnyReplica(pending)
        || pending.leader != null
        || !hasFailed(chosen, route, latest)) {
      return chosen;
    }
    List<RequestChannel> replicas =
        partition.replicas().stream().map(view::nodeOrNull).filter(Objects::nonNull).toList();
    if (route.isInSite(chosen)
        && !pending.isForNearest()
        && replicas.stream().noneMatch(node -> route.isInSite(node) && node.isSlow(nowNanos))) {
      return chosen;
    }
    int start = replicas.indexOf(latest.peer);
    for (int i = 1; i <= replicas.size(); i++) {
      RequestChannel next = replicas.get((start + i) % replicas.size());
      if ((!route.isInSite(chosen) || route.isInSite(next))
          && (next.isHealthy(nowNanos) || next.isSlow(nowNanos))) {
        return next;
      }
    }
    return chosen;
  }

  /// Returns whether the operation's last attempt on a node is still unanswered, or was rejected
  /// because the node could not serve it. A rejection in an earlier epoch does not count, because
  /// it may only mean that the client's catalog was outdated.
  private static boolean hasFailed(
      RequestChannel node, PartitionRoute route, OperationAttempt latest) {
    for (OperationAttempt each = latest; each != null; each = each.earlier) {
      if (each.peer == node) {
        return (each.wasUnableToServe && route.isSameAs(each.route)) || !each.isEnded();
      }
    }
    return false;
  }

  /// Returns whether a retry could not take the place of this attempt if its connection were
  /// closed. For example, a transaction is not resent after a migration's cutover, and a write that
  /// is restricted to one site may have no other replica there.
  static boolean isIrreplaceable(OperationAttempt attempt) {
    return attempt.pending.hasSoleAttempt
        || SiteConfinement.isConfined(attempt)
        || attempt.pending.operation instanceof Operation.OfTransaction
        || (isConditional(attempt) && !attempt.followsOwnAttempt);
  }

  /// Returns whether a retry should be postponed, because it could leave the write's outcome
  /// unknown. This applies to the first attempt of a counter write that has a caller-supplied
  /// operation ID, or that may read other replicas first.
  ///
  /// On a retry, the replicas search for the first attempt and promise not to execute it afterward.
  /// That search can be inconclusive, as during a replica move or an outage.
  ///
  /// The first attempt of a put whose retry could become a second value also waits.
  static boolean isHarmedByRetry(OperationAttempt attempt) {
    PendingOperation pending = attempt.pending;
    return pending.operation instanceof Operation.Write
        && pending.isCallersFirst()
        && attempt.isSent()
        && !attempt.followsOwnAttempt
        && (isOfCounter(pending)
            ? !pending.needsOperationId || mayReadFirst(pending)
            : hasUnlinkedAttempts(pending));
  }

  /// The item format of 0.5.0 stores the attempts of a put as separate siblings, so that a delete
  /// can replace one and leave another.
  private static boolean hasUnlinkedAttempts(PendingOperation pending) {
    CatalogView view = pending.dispatcher.catalog().view();
    if (view == null || view.catalog().clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      return false;
    }
    Table table = view.catalog().table(pending.table());
    return table != null
        && table.spec().strategy().hasQuorums()
        && table.spec().quorums().conflict() != ConflictPolicy.LAST_WRITER_WINS
        && pending.operation instanceof Operation.Put
        && pending.operation.isUnconditionalWrite();
  }

  private static boolean isOfCounter(PendingOperation pending) {
    CatalogView view = pending.dispatcher.catalog().view();
    Table table = view == null ? null : view.catalog().table(pending.table());
    return table != null && table.spec().quorums().conflict() == ConflictPolicy.COUNTER;
  }

  private static boolean mayReadFirst(PendingOperation write) {
    SessionView session = write.terms.session();
    return write.operation instanceof Operation.Delete || (session != null && session.isSession());
  }

  private static boolean isConditional(OperationAttempt attempt) {
    return attempt.route != null
        && attempt.route.isLeaderless()
        && attempt.pending.operation instanceof Operation.Write write
        && !RequestShape.of(write, Level.OF_TABLE, 0).guard().isPlain();
  }

  /// Returns whether an "unknown" result only means that the node searched in vain for this
  /// client's other attempts of the write, and executed nothing itself. If those attempts are all
  /// rejected, the write was certainly not applied and can start again.
  private static boolean isFailedLookup(OperationAttempt attempt, Result result) {
    if (attempt.route == null || !attempt.route.isLeaderless()) {
      return false;
    }
    if (FORGOTTEN.equals(result)) {
      // A first attempt also starts a lookup if the lookup of a later one has overtaken it.
      return (attempt.followsOwnAttempt || attempt.pending.needsOperationId)
          && !attempt.pending.outcome.hasLostAttempt();
    }
    return attempt.followsOwnAttempt && NOT_FOUND_YET.equals(result) && isConditional(attempt);
  }

  /// Probes the unresponsive nodes that received earlier attempts of a write. Called when a retry
  /// could not find out whether those attempts were applied, so that only these nodes can report
  /// the outcome. They may merely be waiting, as during a cutover, and a response to the probe
  /// keeps their connections open.
  private static void probeEarlierCoordinators(OperationAttempt lookup) {
    if (!lookup.followsOwnAttempt || !lookup.pending.isOfLeaderless() || isConditional(lookup)) {
      return;
    }
    OperationDispatcher dispatcher = lookup.pending.dispatcher;
    for (OperationAttempt each = lookup.earlier; each != null; each = each.earlier) {
      if (each.isSent() && each.peer.isUnresponsiveFor(each)) {
        dispatcher.probe(each.peer, dispatcher.now());
      }
    }
  }

  /// Updates an operation's retry state from the result of an attempt, and returns the result to
  /// act on. An inconclusive search for this client's earlier attempts becomes a temporary
  /// rejection.
  static Result record(OperationAttempt attempt, Result result) {
    Result meant =
        isFailedLookup(attempt, result)
            ? Result.Refused.forNow(
                Result.Reason.QUORUM_NOT_REACHED, "an earlier attempt has not reached a quorum")
            : result;
    if (meant instanceof Result.Refused refused) {
      probeEarlierCoordinators(attempt);
      attempt.wasUnableToServe =
          refused.reason() != Result.Reason.OVERLOADED
              && refused.reason() != Result.Reason.TOO_LATE;
      attempt.pending.hasLackedQuorum |=
          refused.reason() == Result.Reason.QUORUM_NOT_REACHED
              || refused.reason() == Result.Reason.RECOVERING;
    }

    PendingOperation pending = attempt.pending;
    pending.needsNewId |= FORGOTTEN.equals(result) && isFailedLookup(attempt, result);
    boolean isBlocked = Result.Refused.LOOKUP_BLOCKED.equals(result);
    boolean isBlockedCounter = isBlocked && isOfCounter(pending);
    pending.needsNewId |= isBlockedCounter;
    if (isBlockedCounter || (isBlocked && pending.operation.isUnconditionalWrite())) {
      long nanos = Math.max(1, pending.dispatcher.now() - attempt.sentAtNanos());
      pending.blockedLookupNanos = Math.max(pending.blockedLookupNanos, nanos);
    }
    // Retries are allowed again once the attempt has certainly ended. It may not have if it was
    // forwarded: the forwarding node can report an unknown outcome while it is still in transit.
    pending.hasSoleAttempt &= attempt.isForwarded && !(result instanceof Result.Refused);
    return isBlocked && !pending.isCallersFirst() ? NOT_FOUND_YET : meant;
  }
}

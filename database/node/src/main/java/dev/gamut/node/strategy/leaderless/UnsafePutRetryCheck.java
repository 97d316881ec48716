package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.model.Item;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.Marker;
import dev.gamut.model.internal.Markers;
import dev.gamut.model.internal.OperationIdDots;
import dev.gamut.model.internal.ReplicaOrigins;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;

/// Rejects the retry of a put if it could restore a replaced value: an earlier attempt may have
/// been applied on an unreachable node, and then replaced by a later write.
///
/// A write with a session or context replaces puts by their dots, and lists the operation IDs of
/// only the latest ones. The retry of an unlisted put would receive a new dot, and so reappear.
record UnsafePutRetryCheck(
    ReplicaHost host,
    ReplicaMoveTask.Shared shared,
    ItemTransferReader items,
    PartitionPolls polls) {
  /// Subtracted from the estimated time of a write's first attempt, to allow for clock skew and for
  /// the transit time that the attempt's age omits.
  private static final long MARGIN_MILLIS = 2_000;

  /// A set of dots that is used to recognize one kind of write: that of a session whose token has
  /// exceeded its size limit. Such a write cannot list the dots that it replaces, so it replaces
  /// all writes up to a timestamp. Any set that encodes this intersects this one.
  private static final Frontier OVERFLOW = Marker.SessionPast.until(new HybridTime(1));

  /// Starts to check whether a possibly retried put could restore a replaced value, and then
  /// rejects the call or runs `proceed`. Returns false, and does neither, if no check is needed.
  boolean check(NodeCall call, Runnable proceed) {
    if (!(call.request().operation() instanceof Operation.Put put)
        || WriteName.of(call.request().envelope().operation()).isNone()
        || !shared.machine().rules().keepsSiblings()
        || !host.clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      return false;
    }
    items.stored(put.encodedKey(), new Check(call, put.encodedKey(), proceed)::start);
    return true;
  }

  /// Returns the other nodes that may have coordinated an earlier attempt at a write.
  private List<NodeId> coordinators(NodeCall call) {
    LeaderlessCapabilities terms = shared.paxos().terms();
    List<NodeId> nodes = new ArrayList<>(terms.descriptor().participants());
    nodes.remove(host.self());
    List<NodeId> replicas = terms.descriptor().replicas();
    if (call.request().envelope().attempts().isOfSite()
        && !FirstAttemptCheck.isUndated(call)
        && replicas.contains(host.self())) {
      List<NodeId> site =
          terms.table().strategy().isOfSites()
              ? terms.descriptor().siteOf(host.self(), terms.table())
              : List.of();
      nodes.removeIf(node -> replicas.contains(node) && !site.contains(node));
    }
    return nodes;
  }

  /// Returns a time that precedes every attempt of a write.
  private long earliestMillis(NodeCall call) {
    OperationId id = call.request().envelope().operation();
    long millis = OperationId.grantedMillis(id.expires());
    if (!FirstAttemptCheck.isUndated(call)) {
      long ageMillis = call.ageNanos(host.monotonicNanos()) / 1_000_000;
      millis = Math.max(millis, host.wallMillis() - ageMillis);
    }
    return Math.max(1, millis - MARGIN_MILLIS);
  }

  /// Returns whether any of the nodes may have assigned one of the dots. An unknown origin belongs
  /// to a replica that was added while this node was isolated.
  private boolean mayHaveAssigned(List<NodeId> nodes, Frontier dots) {
    PartitionDescriptor partition = shared.paxos().terms().descriptor();
    boolean mayHave = dots.intersects(OVERFLOW);
    for (int i = 0; i < dots.originCount() && !OperationIdDots.isReserved(dots.origin(i)); i++) {
      long origin = ReplicaOrigins.owner(dots.origin(i));
      mayHave |=
          partition.isOrigin(origin)
              ? nodes.stream().anyMatch(node -> partition.originOf(node) == origin)
              : !TableState.of(shared.machine().table()).mayHaveInherited(origin);
    }
    return mayHave && !nodes.isEmpty();
  }

  private final class Check implements PartitionPolls.Poll {
    private final NodeCall call;
    private final Bytes key;
    private final WriteName name;
    private final Runnable proceed;
    private final List<NodeId> unanswered;
    private Frontier replacedElsewhere = Frontier.EMPTY;
    private Frontier seenElsewhere = Frontier.EMPTY;
    private boolean isKnownElsewhere;

    Check(NodeCall call, Bytes key, Runnable proceed) {
      this.call = call;
      this.key = key;
      this.name = WriteName.of(call.request().envelope().operation());
      this.proceed = proceed;
      this.unanswered = coordinators(call);
    }

    /// Starts to check whether an earlier attempt at this put was applied and then overwritten, in
    /// which case executing the put would restore a replaced value.
    ///
    /// The put proceeds immediately if this replica's item (`local`) rules that out, and all nodes
    /// that may have coordinated an attempt are reachable. Otherwise the other nodes are asked for
    /// their items, because the overwriting write may have reached only one of them so far.
    void start(Item local) {
      boolean needsPoll = unanswered.stream().anyMatch(host::isUnreachable) || mayRestore(local);
      if (!needsPoll || !polls.start(call, shared.paxos().terms().descriptor(), false, this)) {
        proceed.run();
      }
    }

    @Override
    public LeaderlessMessage request(long id) {
      return new LeaderlessMessage.ItemRequest(id, key);
    }

    @Override
    public void accept(LeaderlessMessage response) {
      if (response instanceof LeaderlessMessage.ItemResponse(_, Item item)) {
        replacedElsewhere = replacedElsewhere.join(replacedByDots(item));
        seenElsewhere = omitsPuts(item) ? seenElsewhere : seenElsewhere.join(item.seen());
        isKnownElsewhere |= identifiesPut(item);
      }
    }

    @Override
    public boolean isCompleteWithout(List<NodeId> missing) {
      unanswered.retainAll(missing);
      return unanswered.isEmpty();
    }

    @Override
    public void finish(boolean isComplete) {
      if (isComplete) {
        unanswered.clear();
      }
      shared
          .log()
          .onceApplied(
              () -> items.stored(key, this::decide), rejection -> call.answer(rejection, null));
    }

    private void decide(Item local) {
      if (!mayRestore(local)) {
        proceed.run();
      } else if (FirstAttemptCheck.isUndated(call)) {
        call.answer(FirstAttemptCheck.NEEDS_AGE, null);
      } else {
        call.answer(Result.Refused.LOOKUP_BLOCKED, null);
      }
    }

    private boolean mayRestore(Item local) {
      Frontier replaced = replacedElsewhere.join(replacedByDots(local));
      Frontier unseen =
          replaced.minus(shared.machine().seen()).minus(shared.core().antiEntropy().collectable());
      // Just after a network partition, a node can respond before its writes have arrived.
      boolean mayBeUnseen =
          isKnownElsewhere
              ? mayHaveAssigned(coordinators(call), unseen)
              : mayHaveAssigned(unanswered, unseen.minus(seenElsewhere));
      return mayBeUnseen && shared.core().known(key, name) == null && !identifiesPut(local);
    }

    /// Returns the dots of the writes that were replaced in an item since this put could first have
    /// been sent, and whose operation IDs the item does not record. Any of them could be an earlier
    /// attempt at this put.
    private Frontier replacedByDots(Item item) {
      Frontier pasts = Markers.sessionPastsSince(item, earliestMillis(call));
      return omitsPuts(item) ? pasts.join(item.context()) : pasts;
    }

    private boolean omitsPuts(Item item) {
      return Markers.omitsPutsSince(item, earliestMillis(call));
    }

    private boolean identifiesPut(Item item) {
      return item.live().stream().anyMatch(value -> value.name().equals(name))
          || Markers.of(item).stream()
              .anyMatch(
                  marker ->
                      (marker instanceof Marker.Attempt attempt && attempt.name().equals(name))
                          || marker.lists(name));
    }
  }
}

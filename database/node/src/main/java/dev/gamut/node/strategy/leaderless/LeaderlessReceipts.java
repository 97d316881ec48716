package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.internal.CausalPast;
import dev.gamut.model.internal.Markers;
import dev.gamut.model.internal.ReplicaOrigins;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.replica.ItemExpiry;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Builds the receipts of a leaderless replica, which tell a client how its request was served: the
/// consistency level, the replicas involved, and the writes that its session must record. Each
/// method returns null if the request did not ask for a receipt.
///
/// @param implicit the writes that session marks need not list, because every replica has them
record LeaderlessReceipts(
    ReplicaHost host,
    PartitionDescriptor descriptor,
    LeaderlessStateMachine machine,
    ItemExpiry expiry,
    Supplier<Frontier> implicit) {
  /// Returns the receipt of a call, or null if the client has not asked for one.
  ///
  /// @param answered the nodes whose responses counted toward the quorum
  @Nullable Receipt of(
      NodeCall call, Level.Kind level, List<NodeId> asked, List<NodeId> answered, Version version) {
    if (!call.request().envelope().receiptWanted()) {
      return null;
    }
    List<NodeId> handoffNodes = new ArrayList<>(answered);
    handoffNodes.retainAll(descriptor.peers().fallbacks());
    Receipt receipt =
        new Receipt(
            level, 0, host.self(), descriptor.id(), asked, answered, handoffNodes, 0, version);
    boolean isSeen = version.dot().sequence() > 0 && hasSession(call);
    return isSeen ? receipt.seeing(SessionMark.NONE.and(version.dot())) : receipt;
  }

  /// Returns the receipt for the retry of a write that was applied before a migration, in the table
  /// that this one replaced. It adds nothing to the session token: every replica has the write's
  /// effect, but perhaps not its dot, so the session must not wait for that dot.
  @Nullable Receipt ofInherited(NodeCall call, Level.Kind level, Outcome outcome) {
    Version version = outcome.written();
    Receipt receipt = version == null ? null : ofWrite(call, level, descriptor.replicas(), version);
    return receipt == null ? null : receipt.seeing(SessionMark.NONE);
  }

  private static boolean hasSession(NodeCall call) {
    return !call.request().envelope().session().isEmpty();
  }

  /// Returns the receipt of a read.
  ///
  /// @param stored the item as the replicas store it, with its tombstones
  @Nullable Receipt ofRead(
      NodeCall call, Level.Kind level, List<NodeId> asked, List<NodeId> answered, Item stored) {
    return ofFound(call, level, asked, answered, stored.at(expiry.now()).shown(), stored);
  }

  /// Returns the receipt of a call that has read the item `stored`, of which the client sees
  /// `found`. If a session finds no value, the receipt has the version of the key's tombstone, so
  /// that the session's next write gets a later timestamp than the delete. Markers are ignored,
  /// because they never win against that write.
  private @Nullable Receipt ofFound(
      NodeCall call,
      Level.Kind level,
      List<NodeId> asked,
      List<NodeId> answered,
      Item found,
      Item stored) {
    Item versioned =
        found.siblings().isEmpty() && hasSession(call) ? Markers.removeAll(stored) : found;
    Version version = ConditionEvaluator.latestVersion(versioned.siblings());
    Receipt receipt = of(call, level, asked, answered, version);
    return receipt == null
        ? null
        : receipt.expiringIn(found.deadlineMillis() - expiry.now()).seeing(markOf(call, stored));
  }

  /// Returns the writes that a session has seen by reading an item, to be added to its token. They
  /// are taken from the stored item, because the result omits tombstones, and a counter's result
  /// does not have the versions of its writes.
  private SessionMark markOf(NodeCall call, Item stored) {
    SessionMark seen = SessionMark.NONE;
    if (hasSession(call)) {
      Frontier converged = implicit.get();
      for (Item.Sibling sibling : stored.siblings()) {
        Dot dot = sibling.version().dot();
        seen = dot.sequence() <= converged.base(dot.origin()) ? seen : seen.and(dot);
      }
      ReplicaGaps gaps = new ReplicaGaps(host, descriptor, machine);
      seen = !seen.isEmpty() && gaps.appliesTo(call) ? gaps.addTo(seen, stored) : seen;
      if (stored.siblings().size() > 1
          && hasEarlierWrite(stored, seen, converged)
          && SessionNeed.causalPast(call.request().envelope().session()) != null) {
        seen = seen.and(CausalPast.HAS_EARLIER_WRITE);
      }
    }
    return seen;
  }

  private static boolean hasEarlierWrite(Item stored, SessionMark seen, Frontier converged) {
    return Markers.removeAll(stored).siblings().stream()
        .map(Item.Sibling::dot)
        .anyMatch(dot -> !converged.covers(dot) && dot.sequence() < seen.sequenceOf(dot.origin()));
  }

  /// Returns the receipt of a counter increment. The result is the counter's sum, so the session
  /// must also record the other replicas' writes that contribute to it.
  @Nullable Receipt ofIncrement(
      NodeCall call, Level.Kind level, List<NodeId> stored, Version version, Item counter) {
    Receipt receipt = ofWrite(call, level, stored, version);
    return receipt == null ? null : receipt.seeing(receipt.seen().and(markOf(call, counter)));
  }

  /// Returns the receipt of a write. It lists all replicas as contacted, and any other node that
  /// stored the write.
  @Nullable Receipt ofWrite(NodeCall call, Level.Kind level, List<NodeId> stored, Version version) {
    // A retried delete can find an attempt from another site, which read only that site's values.
    boolean lacksView = level == Level.Kind.REGULAR && isFromOtherSite(version);
    return of(call, lacksView ? Level.Kind.EVENTUAL : level, replicasAnd(stored), stored, version);
  }

  private boolean isFromOtherSite(Version version) {
    long origin = ReplicaOrigins.owner(version.dot().origin());
    return machine.table().strategy().isOfSites()
        && descriptor.originOf(host.self()) != origin
        && descriptor.siteOf(host.self(), machine.table()).stream()
            .noneMatch(node -> descriptor.originOf(node) == origin);
  }

  private List<NodeId> replicasAnd(List<NodeId> others) {
    List<NodeId> asked = new ArrayList<>(descriptor.replicas());
    for (NodeId node : others) {
      if (!asked.contains(node)) {
        asked.add(node);
      }
    }
    return asked;
  }

  /// Returns the receipt of a Paxos operation.
  ///
  /// @param answered the replicas that promised or accepted
  @Nullable Receipt ofDecision(
      NodeCall call, Result result, List<NodeId> answered, PaxosOperation operation) {
    Level.Kind level = operation.level;
    Item stored = operation.view;
    List<NodeId> asked = replicasAnd(answered);
    return switch (result) {
      case Result.Found(Item item) -> ofFound(call, level, asked, answered, item, stored);
      case Result.Missing _, Result.Written(Outcome.Rejected _) ->
          ofFound(call, level, asked, answered, Item.NOTHING, stored);
      case Result.Written(Outcome.Applied(Version version)) ->
          of(call, level, asked, answered, version);
      default -> of(call, level, asked, answered, Version.NONE);
    };
  }
}

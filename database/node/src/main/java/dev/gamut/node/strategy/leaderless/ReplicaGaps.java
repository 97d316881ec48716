package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.internal.SessionGaps;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;

/// Reports in a receipt which earlier writes this replica lacks ([SessionGaps]). A session token
/// normally implies all writes up to the last one that it lists. The session cannot have seen
/// these, so it need not wait for them later. This is done only while a node is unreachable,
/// because anti-entropy otherwise soon delivers them.
record ReplicaGaps(
    ReplicaHost host, PartitionDescriptor partition, LeaderlessStateMachine machine) {
  /// Returns whether the receipt of a call can list the earlier writes that this replica lacks, so
  /// that the session does not wait for them.
  boolean appliesTo(NodeCall call) {
    Bytes session = call.request().envelope().session();
    return !session.isEmpty()
        && CausalContexts.hasUnreachableNode(partition, host)
        && SessionNeed.causalPast(session) != null;
  }

  /// Returns a session mark with its gaps attached: the writes below the mark that neither this
  /// replica nor the item that was read has.
  SessionMark addTo(SessionMark mark, Item read) {
    if (machine.hasUnlistedDots()) {
      return mark;
    }
    Frontier gaps = SessionGaps.upTo(mark).minus(machine.seen());
    for (Item.Sibling sibling : read.siblings()) {
      gaps = gaps.minus(Frontier.of(sibling.dot()));
    }
    return mark.and(SessionGaps.embed(gaps, SessionGaps.IN_RECEIPT));
  }

  /// Returns whether `writes` has every dot of an origin up to `last`, apart from those that the
  /// call's session is known not to have seen.
  static boolean covers(Frontier writes, Dot last, NodeCall call) {
    return writes.base(last.origin()) >= last.sequence()
        || writes.join(SessionNeed.gaps(call.request().envelope().session())).base(last.origin())
            >= last.sequence();
  }
}

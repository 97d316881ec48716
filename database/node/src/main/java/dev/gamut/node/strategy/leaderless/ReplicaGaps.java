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

/// Lists in a receipt the writes that this replica has missed although it has later ones from the
/// same origin ([SessionGaps]). A session token normally stands for all writes up to the last one
/// that it lists, so the session's later reads would wait for the missed writes, which it has never
/// seen. The list is added only while a node is unreachable, because anti-entropy otherwise soon
/// delivers them.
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

  /// Adds to the session mark of a read the earlier writes that the session cannot have seen here:
  /// those below the mark that neither this replica nor the item `read` has. The session then need
  /// not wait for them later.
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

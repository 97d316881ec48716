package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.io.Loop;
import dev.gamut.model.Item;
import dev.gamut.model.Level;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.replication.leaderless.message.WriteTimestampRules;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The state of a conditional write or linearizable read during its Paxos rounds.
final class PaxosOperation {
  final Bytes encodedKey;

  /// The client's request. Null once it has a response, and for internal operations that only
  /// complete an earlier proposal.
  @Nullable NodeCall call;

  /// Fires at the call's deadline.
  Loop.@Nullable Timer deadlineTimer;

  /// The version of the write that the operation last proposed, or null until it has assigned a
  /// dot. After a restart, this may be the version of any proposal with that dot.
  @Nullable Version version;

  /// The version with which another attempt at the same write was applied; null if none is known.
  /// The client receives this version, but only once it is known whether this operation's own Paxos
  /// proposal was decided.
  @Nullable Version earlier;

  /// The merge of the key's items that the operation has read from replicas, including values that
  /// lose under last-writer-wins.
  Item view = Item.NOTHING;

  /// The key's item as a quorum read, or a session's read of the local replica, found it before the
  /// Paxos rounds started.
  Item read = Item.NOTHING;

  /// The consistency level that the operation's receipt reports.
  Level.Kind level = Level.Kind.LINEARIZABLE;

  /// The Paxos round of the operation's latest proposal.
  long round;

  /// The item that results from the operation's latest proposal.
  Item proposed = Item.NOTHING;

  /// The replicas that are known to store the operation's result: the item that it proposed or, if
  /// it proposed nothing, the merged item that it read.
  final List<NodeId> holders = new ArrayList<>(3);

  /// The request that waits until enough replicas have stored the operation's result, before the
  /// client receives it; null until the result is known.
  QuorumRounds.@Nullable Round writeBack;

  /// The action to run once Paxos has decided a round of this operation that leaves the key
  /// unchanged.
  Runnable done = () -> {};

  /// Whether the operation only completes an earlier proposal ([PaxosCoordinator#complete]). It
  /// then ends without a proposal of its own if that one is committed meanwhile.
  boolean isCompletion;

  PaxosOperation(Bytes encodedKey, @Nullable NodeCall call) {
    this.encodedKey = encodedKey;
    this.call = call;
  }

  /// Merges the items that replicas reported, and records which of them have the whole result.
  void setView(Map<NodeId, Item> reported) {
    view = reported.values().stream().reduce(read, Item::merge);
    holders.clear();
    reported.forEach(
        (node, item) -> {
          Frontier seen = item.seen();
          if (view.siblings().stream().allMatch(sibling -> seen.covers(sibling.dot()))) {
            holders.add(node);
          }
        });
  }

  /// Returns whether any value that the operation has read was written by a conditional write. That
  /// shows in a flag in the value's timestamp, which only tables with sloppy quorums set.
  boolean seesConditionalWrite() {
    return view.siblings().stream()
        .anyMatch(each -> WriteTimestampRules.isConditional(each.version().time()));
  }

  /// Responds to the client, unless there is none or it already has a response.
  ///
  /// @param answered the replicas that took part
  void answer(PaxosHost host, Result result, List<NodeId> answered) {
    NodeCall pending = call;
    if (pending == null) {
      return;
    }
    call = null;
    if (deadlineTimer != null) {
      deadlineTimer.cancel();
    }
    host.answer(pending, result, answered, this);
  }
}

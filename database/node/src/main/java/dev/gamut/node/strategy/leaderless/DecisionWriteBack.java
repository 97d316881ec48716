package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.NodeId;
import dev.gamut.model.Item;
import dev.gamut.model.Level;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.wire.Result;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Holds the response to a Paxos operation until W replicas (a write quorum) have stored its result
/// in their items, where every quorum read finds it. The key's next operation does not wait.
///
/// Normally the responses to the commit message are enough. The item itself is sent if they are
/// late, if a joining replica must count, or if the operation committed nothing.
final class DecisionWriteBack {
  private final NodeId self;
  private final PaxosHost replica;

  /// The Paxos operations that have proposed a write and whose clients have no response yet, by
  /// Paxos round.
  private final Map<Long, PaxosOperation> proposals = new LinkedHashMap<>();

  DecisionWriteBack(NodeId self, PaxosHost replica) {
    this.self = self;
    this.replica = replica;
  }

  /// Starts to count the replicas that store the result of an operation's Paxos proposal, because
  /// the response must wait for a write quorum of them.
  void proposed(PaxosOperation operation, long round, Write write) {
    forget(operation);
    operation.round = round;
    operation.proposed = write.item();
    operation.holders.clear();
    proposals.put(round, operation);
  }

  /// Stops counting the replicas that store an operation's Paxos proposal, because the operation
  /// has finished or another proposer has preempted it.
  void forget(PaxosOperation operation) {
    proposals.remove(operation.round, operation);
  }

  void committed(NodeId from, long round) {
    PaxosOperation operation = proposals.get(round);
    if (operation != null) {
      operation.holders.add(from);
      if (operation.writeBack != null) {
        operation.writeBack.count(List.of(from));
      }
    }
  }

  /// Starts a new epoch. Other replicas' confirmations of a commit stop counting, because a replica
  /// may have lost what it reported in the previous epoch.
  void reconfigure() {
    proposals.values().forEach(operation -> operation.holders.retainAll(List.of(self)));
  }

  /// Responds to a Paxos operation once enough replicas have stored the item that it proposed. Call
  /// it after that proposal was decided and applied on this replica.
  void respondAfterCommit(PaxosOperation operation, Result result, List<NodeId> answered) {
    await(operation, operation.proposed, result, answered);
  }

  /// Responds to an operation that needs no proposal, because the items that it read already
  /// determine its result. First writes their merged item back to enough replicas.
  void respondAfterRepair(PaxosOperation operation, Result result, List<NodeId> answered) {
    await(operation, operation.view, result, answered);
    QuorumRounds.Round round = operation.writeBack;
    if (round != null && operation.call != null) {
      round.send();
      if (!operation.holders.contains(self)) {
        replica.store(operation.encodedKey, operation.view, () -> round.count(List.of(self)));
      }
    }
  }

  private void await(PaxosOperation operation, Item item, Result result, List<NodeId> answered) {
    NodeCall call = operation.call;
    if (call == null || replica.isOnAllReplicas(item)) {
      forget(operation);
      operation.answer(replica, result, answered);
      return;
    }
    boolean isWrite = !ConditionEvaluator.isRead(call);
    QuorumRounds.Round round =
        replica
            .rounds()
            .open(
                replica.terms().decisionCopies(isWrite),
                call.deadlineNanos(),
                id ->
                    new LeaderlessMessage.Repair(
                        id, TransferredItem.of(operation.encodedKey, item)),
                finished -> {
                  forget(operation);
                  if (isWrite && finished.reached() != QuorumRounds.Reached.WANTED) {
                    operation.level = Level.Kind.EVENTUAL;
                  }
                  boolean isStored = finished.reached() != QuorumRounds.Reached.NONE;
                  operation.answer(replica, isStored ? result : notStored(isWrite), answered);
                });
    operation.writeBack = round;
    round.count(operation.holders);
  }

  private static Result notStored(boolean isWrite) {
    return isWrite
        ? ConditionEvaluator.timeoutResult(true)
        : Result.Refused.forNow(
            Result.Reason.QUORUM_NOT_REACHED,
            "the value that was read could not be stored on a write quorum in time");
  }
}

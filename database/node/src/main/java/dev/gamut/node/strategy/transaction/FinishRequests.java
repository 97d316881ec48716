package dev.gamut.node.strategy.transaction;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Defect;
import dev.gamut.base.PartitionId;
import dev.gamut.model.OperationId;
import dev.gamut.node.strategy.replica.CrossPartitionSender;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// Tells participants to finish committed transactions, with one request per participant for all
/// decisions that were applied together.
///
/// A request never waits for later decisions. Reads at the participant wait for it, and the
/// client's next transaction would collide with the locks of the previous one.
final class FinishRequests {
  private static final Limit COUNT_MAX = new Limit("transaction.finishes-per-request", 256, 1, 3);

  private final ReplicaHost host;
  private final CrossPartitionSender others;
  private final TransactionLogSubmitter log;
  private final Listener listener;
  private Map<PartitionId, List<TransactionId>> unsent = new TreeMap<>();

  /// Receives a participant's response, once for each transaction of the request.
  interface Listener {
    void answered(TransactionId id, PartitionId participant, Result result);
  }

  FinishRequests(
      ReplicaHost host,
      CrossPartitionSender others,
      TransactionLogSubmitter log,
      Listener listener) {
    this.host = host;
    this.others = others;
    this.log = log;
    this.listener = listener;
  }

  /// Adds a transaction to the next request, which is sent by the end of this loop iteration.
  void add(PartitionId participant, TransactionId id) {
    if (unsent.isEmpty()) {
      host.loop().atTurnEnd(this::send);
    }
    unsent.computeIfAbsent(participant, _ -> new ArrayList<>()).add(id);
  }

  /// Sends the requests for the transactions that were added since the last call.
  void send() {
    if (unsent.isEmpty()) {
      return;
    }
    Map<PartitionId, List<TransactionId>> all = unsent;
    unsent = new TreeMap<>();
    if (Defect.DELAY_FINISH_REQUESTS.isPlanted()) {
      host.loop().schedule(host.withRoundTrips(host.monotonicNanos(), 1), () -> sendAll(all));
    } else {
      sendAll(all);
    }
  }

  private void sendAll(Map<PartitionId, List<TransactionId>> all) {
    int countMax = host.clusterVersion().isAtLeast(ClusterVersion.V0_6) ? COUNT_MAX.getInt() : 1;
    all.forEach(
        (participant, ids) -> {
          for (int from = 0; from < ids.size(); from += countMax) {
            sendTo(participant, ids.subList(from, Math.min(ids.size(), from + countMax)));
          }
        });
  }

  private void sendTo(PartitionId participant, List<TransactionId> ids) {
    others.send(
        participant,
        OperationId.NONE,
        ids.size() == 1
            ? new TransactionRequest.Finish(ids.getFirst(), true)
            : new TransactionRequest.FinishAll(ids),
        log.timeoutNanos(),
        result -> ids.forEach(id -> listener.answered(id, participant, result)));
  }

  /// Divides a participant's received request into a call for each transaction, so that the
  /// proposal can group them by size. The request succeeds once all of them have been applied.
  static void split(
      NodeCall call, List<TransactionId> ids, BiConsumer<NodeCall, TransactionId> finish) {
    if (ids.isEmpty()) {
      call.answer(new Result.Missing(), null);
      return;
    }
    JointResponse response = new JointResponse(call, ids.size());
    for (TransactionId id : ids) {
      Operation one = new Operation.OfTransaction(new TransactionRequest.Finish(id, true));
      finish.accept(InternalCall.instead(call, one, (result, _) -> response.add(result)), id);
    }
  }

  /// Responds to a request when all of its parts have a result: with a failure, if there is one.
  private static final class JointResponse {
    private final NodeCall call;
    private int remaining;
    private Result result = new Result.Missing();

    JointResponse(NodeCall call, int count) {
      this.call = call;
      this.remaining = count;
    }

    void add(Result part) {
      if (!(part instanceof Result.Missing)) {
        result = part;
      }
      if (--remaining == 0) {
        call.answer(result, null);
      }
    }
  }
}

package dev.gamut.node.strategy.consensus;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.model.Receipt;
import dev.gamut.model.Value;
import dev.gamut.node.apply.EvaluatedStep;
import dev.gamut.node.statemachine.PreparedTransaction;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.node.statemachine.Transactions;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A call that finishes several committed transactions with one log entry.
///
/// The entry takes the position of its first transaction in the proposal. No finish is therefore
/// applied later than it would have been, which the writes that waited for its locks rely on. The
/// transactions hold their locks at the same time, so they write different keys.
record MergedFinishes(Request request, List<NodeCall> calls) implements NodeCall {
  private static final Limit COUNT_MAX = new Limit("consensus.merged-finishes", 64, 1, 2);

  private static final Limit WRITTEN_BYTES_MAX =
      new Limit("consensus.merged-finish-bytes", 256 << 10, 1, 100);

  /// Returns whether a call finishes one committed transaction.
  static boolean isFinish(NodeCall call) {
    return committedBy(call) != null;
  }

  private static @Nullable TransactionId committedBy(NodeCall call) {
    return call.request().operation()
                instanceof Operation.OfTransaction(TransactionRequest.Finish finish)
            && finish.isCommitted()
        ? finish.transaction()
        : null;
  }

  /// Returns the calls of a proposal, with those that finish committed transactions merged.
  static List<NodeCall> merge(List<NodeCall> calls, Transactions state, long nowNanos) {
    if (calls.size() < 2 || state.prepared().size() < 2) {
      return calls;
    }
    List<NodeCall> merged = new ArrayList<>(calls.size());
    Group group = null;
    for (NodeCall call : calls) {
      TransactionId id = committedBy(call);
      PreparedTransaction prepared = id == null ? null : state.evaluated(id);
      if (prepared == null || nowNanos >= call.deadlineNanos()) {
        merged.add(call);
      } else if (group == null || !group.tryAdd(call, prepared)) {
        if (group != null) {
          group.replaceFirstIn(merged);
        }
        group = new Group(merged.size(), call, prepared);
        merged.add(call);
      }
    }
    if (group != null) {
      group.replaceFirstIn(merged);
    }
    return merged;
  }

  /// The finishes for one entry, whose changes must fit into one store batch.
  private static final class Group {
    private final int position;
    private final List<NodeCall> calls = new ArrayList<>();
    private final List<TransactionId> ids = new ArrayList<>();
    private long writtenBytes;
    private long replacedBytes;

    Group(int position, NodeCall first, PreparedTransaction prepared) {
      this.position = position;
      add(first, prepared);
    }

    boolean tryAdd(NodeCall call, PreparedTransaction prepared) {
      boolean isFull =
          COUNT_MAX.isReachedBy(calls.size())
              || WRITTEN_BYTES_MAX.isExceededBy(writtenBytes + writtenBytes(prepared))
              || replacedBytes + prepared.replacedBytes() > ReplicaLimits.DEFAULT.replacedBytes();
      if (!isFull) {
        add(call, prepared);
      }
      return !isFull;
    }

    private void add(NodeCall call, PreparedTransaction prepared) {
      calls.add(call);
      ids.add(prepared.id());
      writtenBytes += writtenBytes(prepared);
      replacedBytes += prepared.replacedBytes();
    }

    private static long writtenBytes(PreparedTransaction prepared) {
      long bytes = 0;
      for (EvaluatedStep step : prepared.steps()) {
        Value next = step.next();
        bytes += step.encodedKey().length() + (next == null ? 0 : next.bytes().length());
      }
      return bytes;
    }

    void replaceFirstIn(List<NodeCall> proposal) {
      if (calls.size() > 1) {
        Operation finish = new Operation.OfTransaction(new TransactionRequest.FinishAll(ids));
        Request request = new Request(calls.getFirst().request().envelope(), finish);
        proposal.set(position, new MergedFinishes(request, calls));
      }
    }
  }

  @Override
  public long deadlineNanos() {
    return calls.getFirst().deadlineNanos();
  }

  @Override
  public void answer(Result result, @Nullable Receipt receipt) {
    calls.forEach(call -> call.answer(result, null));
  }
}

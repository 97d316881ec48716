package dev.gamut.client.core.call;

import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.ClientErrorMessages;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.Member;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.wire.Operation;
import java.util.List;
import java.util.function.Consumer;

/// Requests the status of every member of the cluster.
final class StatusRun {
  private static final long PROBE_NANOS = 1_500_000_000;

  /// The shorter probe timeout for a node that is already considered unreachable.
  private static final long REPEATED_PROBE_NANOS = 250_000_000;

  private StatusRun() {}

  static void start(
      OperationDispatcher dispatcher, ClientCore.CallContext context, CatalogView view) {
    List<Member> members = view.catalog().members();
    ResponseCollector<Reply.MemberStatus> statuses =
        new ResponseCollector<>(members.size(), all -> context.reply(new Reply.Statuses(all)));
    for (int i = 0; i < members.size(); i++) {
      Member member = members.get(i);
      Consumer<Reply.MemberStatus> part = statuses.part(i);
      RequestChannel channel = dispatcher.channels().at(member.address());
      boolean isInReach = channel.isReachable(dispatcher.now());
      boolean isNew = !channel.isOpen() && isInReach;
      long deadline = context.deadlineNanos();
      if (context.call() instanceof BackupCall.ProbeMembers) {
        long nanos = isInReach ? PROBE_NANOS : REPEATED_PROBE_NANOS;
        deadline = Math.min(deadline, dispatcher.now() + nanos);
      }
      dispatcher.sendToNode(
          channel,
          new Operation.GetStatus(),
          // Callers choose a short timeout so as not to wait for unresponsive nodes. Add the round
          // trips, so that a distant node can still respond in time.
          dispatcher.channels().withRoundTrips(deadline, isNew ? 4 : 1),
          reply -> part.accept(ClientErrorMessages.statusOf(member, reply)));
    }
  }
}

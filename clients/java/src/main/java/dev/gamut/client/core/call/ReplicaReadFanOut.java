package dev.gamut.client.core.call;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.client.core.operation.PendingOperation;
import dev.gamut.model.Catalog;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.rpc.TimedTask;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/// Sends a read to several nodes, and waits for all of them, except for those that are not needed
/// and do not respond to a probe either. A node that is only slow to read its page is waited for.
final class ReplicaReadFanOut extends TimedTask {
  private static final long PAUSE_NANOS = 500_000_000;
  private static final long PROBE_NANOS = 1_000_000_000;

  private final OperationDispatcher dispatcher;
  private final BooleanSupplier hasEnough;
  private final Consumer<List<NodeId>> done;
  private final Map<NodeId, PendingOperation> awaited = new TreeMap<>();

  /// Creates a read of several nodes.
  ///
  /// @param hasEnough whether the responses so far suffice
  /// @param done receives the nodes whose responses were not awaited
  ReplicaReadFanOut(
      OperationDispatcher dispatcher, BooleanSupplier hasEnough, Consumer<List<NodeId>> done) {
    this.dispatcher = dispatcher;
    this.hasEnough = hasEnough;
    this.done = done;
  }

  void start(
      List<NodeId> nodes,
      Function<NodeId, PendingOperation.Spec> read,
      BiConsumer<NodeId, Reply> received) {
    for (NodeId node : nodes) {
      Consumer<Reply> answer =
          reply -> {
            awaited.remove(node);
            received.accept(node, reply);
            proceed();
          };
      awaited.put(node, dispatcher.prepare(read.apply(node), answer));
    }
    proceed();
    List.copyOf(awaited.values()).forEach(dispatcher::submit);
  }

  private void proceed() {
    if (awaited.isEmpty()) {
      finish();
    } else if (!dispatcher.isClosed()) {
      dispatcher.queue().set(this, fromNow(PAUSE_NANOS, 1));
    }
  }

  @Override
  public void fire(long nowNanos) {
    if (!hasEnough.getAsBoolean()) {
      proceed();
      return;
    }
    List<NodeId> nodes = List.copyOf(awaited.keySet());
    ResponseCollector<Boolean> responded = new ResponseCollector<>(nodes.size(), this::probed);
    for (int i = 0; i < nodes.size(); i++) {
      probe(nodes.get(i), responded.part(i));
    }
  }

  private void probe(NodeId node, Consumer<Boolean> responded) {
    CatalogView view = dispatcher.catalog().view();
    RequestChannel channel = ViewCalls.node(dispatcher, node);
    if (view == null || channel == null) {
      responded.accept(false);
      return;
    }
    dispatcher.sendToNode(
        channel,
        new Operation.GetCatalog(view.catalog().version()),
        fromNow(PROBE_NANOS, channel.isOpen() ? 2 : 4),
        reply -> responded.accept(hasVersion(reply, view.catalog().version())));
  }

  /// Returns whether the response to a probe shows that the node has the given catalog version. A
  /// node with an older catalog may delay or reject the read for as long as it is isolated.
  private static boolean hasVersion(Reply reply, long version) {
    try {
      return reply instanceof Reply.Part(Result.CatalogResult(Bytes encoded))
          && (encoded.isEmpty() || Catalog.decode(encoded).version() >= version);
    } catch (MalformedException e) {
      return false;
    }
  }

  private void probed(List<Boolean> responded) {
    if (awaited.isEmpty()) {
      return;
    }
    if (responded.contains(true) || !hasEnough.getAsBoolean()) {
      proceed();
    } else {
      finish();
    }
  }

  private long fromNow(long nanos, int roundTrips) {
    return dispatcher.now() + dispatcher.channels().withRoundTrips(nanos, roundTrips);
  }

  private void finish() {
    List<NodeId> omitted = List.copyOf(awaited.keySet());
    dispatcher.queue().remove(this);
    awaited.values().forEach(dispatcher::cancel);
    awaited.clear();
    done.accept(omitted);
  }
}

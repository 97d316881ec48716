package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.channel.RequestChannel;
import dev.gamut.channel.TimedTask;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.Catalog;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Delays the acknowledgment of a catalog change, such as a drop, until all nodes know of it. No
/// node then serves the old table or index, so requests need not check with the catalog leader.
///
/// The nodes hear of it within milliseconds. One that cannot be reached is not waited for, and one
/// that is silent no longer than an attempt may take: until they hear of it, they may serve what
/// they had.
final class CatalogBarrier extends TimedTask {
  private static final long PAUSE_NANOS = 2_000_000;

  private final OperationDispatcher dispatcher;
  private final long version;
  private final long endNanos;
  private final Runnable done;
  private final Set<String> askedAddresses = new HashSet<>();
  private List<RequestChannel> behind = new ArrayList<>();
  private int unanswered;

  /// @param version of the catalog that has the change
  CatalogBarrier(OperationDispatcher dispatcher, long version, Runnable done) {
    this.dispatcher = dispatcher;
    this.version = version;
    this.done = done;
    endNanos = dispatcher.now() + dispatcher.config().attemptTimeoutNanos();
  }

  void await(List<RequestChannel> nodes) {
    unanswered = nodes.size();
    Operation.NodeRead question = new Operation.GetCatalog(version - 1);
    for (RequestChannel node : nodes) {
      askedAddresses.add(node.address());
      dispatcher.askNode(node, question, endNanos, reply -> answered(node, reply));
    }
  }

  private void answered(RequestChannel node, Reply reply) {
    boolean knows = reply instanceof Reply.Part(Result.CatalogResult(var encoded)) && take(encoded);
    boolean isAway = reply instanceof Reply.Failed && !node.isInReach(dispatcher.now());
    if (!knows && !isAway) {
      behind.add(node);
    }
    unanswered--;
    if (unanswered > 0) {
      return;
    }
    // The responses may have brought a catalog with more members.
    requireNonNull(dispatcher.catalog().view()).members().stream()
        .filter(member -> !askedAddresses.contains(member.address()))
        .forEach(behind::add);
    long now = dispatcher.now();
    if (behind.isEmpty() || now + PAUSE_NANOS >= endNanos) {
      done.run();
    } else {
      dispatcher.queue().set(this, now + PAUSE_NANOS);
    }
  }

  /// Returns whether a node has the change. A node that is behind sends its catalog too, unless
  /// that happens to have the version that was asked about.
  private boolean take(Bytes encoded) {
    if (!encoded.isEmpty() && !dispatcher.catalog().isAsNewAsWanted()) {
      dispatcher.catalog().take(encoded);
    }
    try {
      return !encoded.isEmpty() && Catalog.decode(encoded).version() >= version;
    } catch (MalformedException unused) {
      return false;
    }
  }

  @Override
  public void fire(long nowNanos) {
    List<RequestChannel> again = behind;
    behind = new ArrayList<>();
    await(again);
  }

  @Override
  public void abandon() {
    done.run();
  }
}

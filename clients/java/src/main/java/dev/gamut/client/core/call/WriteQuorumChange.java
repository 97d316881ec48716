package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.internal.GuaranteedCopies;
import dev.gamut.rpc.TimedTask;
import dev.gamut.wire.CatalogChange;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/// Completes a call that alters a table's write quorum, once the reachable nodes have applied the
/// catalog change.
///
/// If all replicas are reachable, it waits for up to half of the remaining time until they have
/// synchronized ([GuaranteedCopies]). If unreachable replicas keep a lower quorum from taking
/// effect, a forced call applies it anyway, and any other reports the change as not in force.
final class WriteQuorumChange extends TimedTask {
  private static final long POLL_NANOS = 50_000_000;

  private final OperationDispatcher dispatcher;
  private final CatalogCalls calls;
  private final ClientCore.CallContext context;
  private final String tableName;
  private final Reply.Confirmed altered;
  private final long untilNanos;

  WriteQuorumChange(
      OperationDispatcher dispatcher,
      CatalogCalls calls,
      ClientCore.CallContext context,
      String tableName,
      Reply.Confirmed altered) {
    this.dispatcher = dispatcher;
    this.calls = calls;
    this.context = context;
    this.tableName = tableName;
    this.altered = altered;
    this.untilNanos = dispatcher.now() + (context.deadlineNanos() - dispatcher.now()) / 2;
  }

  void proceed() {
    Catalog catalog = requireNonNull(dispatcher.catalog().view()).catalog();
    Table table = catalog.table(tableName);
    if (table == null || dispatcher.isClosed()) {
      context.reply(altered);
      return;
    }
    GuaranteedCopies state = GuaranteedCopies.of(table.spec());
    List<NodeId> absent = altered.unreachable();
    if (state.isSynchronized()) {
      confirm(catalog.version());
    } else if (!state.isLoweringBlocked(table, absent)) {
      poll(table, absent);
    } else if (context.call() instanceof AdminCall admin && admin.isForced()) {
      // The alteration is committed, so a failure of this step must not be the call's reply.
      calls.commit(
          context.with(
              reply -> context.reply(reply instanceof Reply.Failed ? notInForce() : reply)),
          new CatalogChange.ForceWriteQuorum(tableName, state.since()),
          this::confirm);
    } else {
      context.reply(notInForce());
    }
  }

  private Reply notInForce() {
    return new Reply.Confirmed(altered.catalogVersion(), altered.unreachable(), false);
  }

  private void poll(Table table, List<NodeId> absent) {
    long nextNanos = dispatcher.now() + POLL_NANOS;
    if (nextNanos < untilNanos
        && table.partitions().stream()
            .allMatch(each -> Collections.disjoint(each.participants(), absent))) {
      dispatcher.queue().set(this, nextNanos);
    } else {
      context.reply(altered);
    }
  }

  private void confirm(long version) {
    Consumer<List<NodeId>> done =
        nodes -> context.reply(new Reply.Confirmed(altered.catalogVersion(), nodes, true));
    new CatalogBarrier(dispatcher, version, context.deadlineNanos(), done)
        .await(altered.unreachable());
  }

  @Override
  public void fire(long nowNanos) {
    CatalogRefresh.fetchFromLeader(
        dispatcher, untilNanos, unused -> dispatcher.steps().run(context.done(), this::proceed));
  }

  @Override
  public void abandon() {
    context.reply(altered);
  }
}

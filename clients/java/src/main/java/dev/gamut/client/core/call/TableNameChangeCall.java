package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ClientCore.CallContext;
import dev.gamut.client.core.operation.ClientErrorMessages;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.Table;
import dev.gamut.model.internal.NameChangePrerequisites;
import dev.gamut.model.internal.RequestPauseLimit;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.CatalogChange.PrepareNameChange;
import dev.gamut.wire.NameChangeTargets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Drops, renames or replaces tables so that no quorum continues to serve them by their old names.
/// Each step is a catalog entry followed by a [CatalogBarrier]:
///
///     probe    validate the change, and find the nodes that do not receive catalog entries
///     lock     stop serving the tables, where [NameChangePrerequisites#isLockable]
///     commit   apply the change, which releases the locks
///
/// The change fails before its commit if the unreachable nodes could form a quorum of a table. The
/// locks ensure that no client sees the old table after another has seen the new one. If the change
/// fails or the client stops, the catalog leader releases them, but only after the commit request
/// has expired.
///
/// A table without a lock can lose a quorum between the probe and the commit. The change is then
/// reported as not in force. Before [ClusterVersion#V0_6], no table is locked.
final class TableNameChangeCall {
  private static final long DEFAULT_TIMEOUT_NANOS = 15_000_000_000L;
  private static final int ROUND_TRIPS = 20;

  private final OperationDispatcher dispatcher;
  private final CatalogCalls calls;
  private final CallContext context;
  private final CatalogChange change;
  private List<NodeId> unreachable = List.of();

  /// The tables that lose their names and are not locked.
  private List<Table> serving = List.of();

  private boolean hasAskedAgain;

  TableNameChangeCall(
      OperationDispatcher dispatcher,
      CatalogCalls calls,
      CallContext context,
      CatalogChange change) {
    this.dispatcher = dispatcher;
    this.calls = calls;
    this.context = context;
    this.change = change;
  }

  boolean canLock() {
    return catalog().clusterVersion().isAtLeast(ClusterVersion.V0_6);
  }

  void start() {
    if (canLock()) {
      prepare(extended(), 0, this::lock);
    } else {
      requireQuorums(extended(), catalog().version(), () -> commit(extended()));
    }
  }

  private void lock() {
    if (serving.stream().noneMatch(table -> NameChangePrerequisites.isLockable(table.spec()))) {
      commit(extended());
      return;
    }
    long now = dispatcher.now();
    long wanted =
        dispatcher
            .channels()
            .withRoundTrips(RequestPauseLimit.NANOS, RequestPauseLimit.ROUND_TRIPS);
    long nanos = Math.min(wanted, deadlineNanos() - now);
    long millis = Math.clamp(nanos / 1_000_000, 1L, PrepareNameChange.LOCK_MILLIS_MAX);
    CallContext locked = context.with(now + millis * 1_000_000, context.done());
    prepare(
        locked,
        millis,
        () -> {
          serving =
              serving.stream()
                  .filter(table -> !NameChangePrerequisites.isLockable(table.spec()))
                  .toList();
          commit(locked);
        });
  }

  private void prepare(CallContext step, long lockMillis, Runnable next) {
    calls.submit(
        step,
        new PrepareNameChange(change, lockMillis),
        reply -> {
          switch (reply) {
            case Reply.Changed(long version) -> requireQuorums(step, version, next);
            case Reply.Written unused -> fail("the catalog leader did not respond in time");
            default -> context.reply(reply);
          }
        });
  }

  private void requireQuorums(CallContext step, long version, Runnable next) {
    long now = dispatcher.now();
    await(
        version,
        now + (step.deadlineNanos() - now) / 2,
        () -> {
          serving = NameChangeTargets.losingNames(change, catalog());
          Table exposed = exposed();
          if (catalog().version() < version) {
            fail("no node sent its catalog in time");
          } else if (exposed == null) {
            next.run();
          } else if (!hasAskedAgain && !dispatcher.isClosed()) {
            // A node that has just restarted can take longer to catch up than one barrier waits.
            hasAskedAgain = true;
            unreachable = List.of();
            requireQuorums(step, version, next);
          } else {
            fail(
                Failure.Reason.NAME_STILL_SERVED,
                Text.format(
                    "the unreachable nodes %s could continue to serve table %s under that name;"
                        + " retry when they are reachable, or run the `gamut` command with --force",
                    unreachable, exposed.name()));
          }
        });
  }

  private void commit(CallContext step) {
    // Repeating a completed rename changes nothing, but unreachable nodes may have missed its
    // commit, so its tables are checked too.
    Stream<Table> renamed =
        NameChangeTargets.alreadyRenamed(change, catalog()).stream()
            .filter(table -> !NameChangePrerequisites.isLockable(table.spec()));
    serving = Stream.concat(serving.stream(), renamed).toList();
    calls.commit(
        step,
        change,
        version ->
            await(
                version,
                deadlineNanos(),
                () -> context.reply(new Reply.Confirmed(version, unreachable, exposed() == null))));
  }

  private void await(long version, long deadlineNanos, Runnable next) {
    Consumer<List<NodeId>> done =
        nodes -> {
          unreachable = nodes;
          dispatcher.steps().run(context.done(), next);
        };
    new CatalogBarrier(dispatcher, version, deadlineNanos, done).await(unreachable);
  }

  /// Returns a table that the unreachable nodes could serve by themselves, or null. Nodes that were
  /// declared lost do not count, because the operator has given up their data.
  private @Nullable Table exposed() {
    List<NodeId> nodes = new ArrayList<>(unreachable);
    catalog().members().stream()
        .filter(member -> member.state() == Member.State.LOST)
        .forEach(member -> nodes.remove(member.id()));
    return serving.stream()
        .filter(table -> NameChangePrerequisites.canFormQuorum(table, nodes))
        .findFirst()
        .orElse(null);
  }

  /// Returns the call's deadline. Unless the caller chose a timeout below the default, the deadline
  /// is extended by the round trips to distant nodes.
  private long deadlineNanos() {
    return context.call().timeoutNanos() < DEFAULT_TIMEOUT_NANOS
        ? context.deadlineNanos()
        : dispatcher.channels().withRoundTrips(context.deadlineNanos(), ROUND_TRIPS);
  }

  private CallContext extended() {
    return context.with(deadlineNanos(), context.done());
  }

  private Catalog catalog() {
    return requireNonNull(dispatcher.catalog().view()).catalog();
  }

  private void fail(String cause) {
    fail(Failure.Reason.UNAVAILABLE, cause);
  }

  private void fail(Failure.Reason reason, String cause) {
    context.reply(
        dispatcher.isClosed()
            ? ClientErrorMessages.closed()
            : Reply.Failed.of(reason, "not applied: " + cause));
  }
}

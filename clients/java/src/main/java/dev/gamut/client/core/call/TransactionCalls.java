package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ConsistentRead;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.RangePart;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionView;
import dev.gamut.client.core.WriteFailure;
import dev.gamut.client.core.call.ClientCore.CallContext;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.client.core.operation.PendingOperation;
import dev.gamut.model.Condition;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.TransactionTables;
import dev.gamut.rpc.TimedTask;
import dev.gamut.wire.ConsistentReads;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RangeRead;
import dev.gamut.wire.RedisItems;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Executes transactions. Each is sent as one operation to a coordinating partition, usually that
/// of the first written key, whose leader contacts the other participants.
///
/// A transaction without read conditions is the same in every attempt. After a conflict, or if a
/// partition is unavailable, it is therefore retried under a new operation ID until its deadline.
final class TransactionCalls {
  private static final Reply.Failed RANGES_UNSUPPORTED =
      Reply.Failed.of(Failure.Reason.BAD_REQUEST, "not sent: " + RangeRead.UPGRADE_REQUIRED);

  private final OperationDispatcher dispatcher;
  private final Consumer<CallContext> restart;

  TransactionCalls(OperationDispatcher dispatcher, Consumer<CallContext> restart) {
    this.dispatcher = dispatcher;
    this.restart = restart;
  }

  /// Starts to execute a transaction call.
  ///
  /// @param name the caller's operation ID; null if this client assigns one
  void start(CallContext context, Call.Transact transact, @Nullable OperationId name) {
    CatalogView view = requireNonNull(dispatcher.catalog().view());
    if (ConsistentReadReplies.isUnsupported(transact, view)) {
      context.reply(ConsistentReadReplies.NOT_UPGRADED);
      return;
    }
    if (hasUnsupportedRange(transact, view)) {
      context.reply(RANGES_UNSUPPORTED);
      return;
    }
    boolean isBatch = transact.terms().intent().isBatch();
    List<Step> steps = new ArrayList<>();
    List<PartitionDescriptor> partitions = new ArrayList<>();
    Reply.Failed refusal = null;
    for (Call.Part part : transact.parts()) {
      TableView table = requireNonNull(view.table(part.table()), "looked for before");
      String fault = isBatch ? null : TransactionTables.fault(table.table().spec());
      if (fault != null) {
        context.reply(Reply.Failed.of(Failure.Reason.BAD_REQUEST, "not sent: " + fault));
        return;
      }
      RangePart range = RangePart.of(part);
      if (range != null) {
        refusal = refusal == null && range.deletes() ? ItemCalls.validateWritable(table) : refusal;
        partitions.addAll(range.partitions(table.table()));
        steps.add(range.step(steps.size(), table.table().id()));
        continue;
      }
      Call.SingleWrite write = part.singleWrite();
      if (refusal == null && write != null) {
        Reply.Failed invalid = ItemCalls.validateWrite(write, table);
        refusal =
            invalid == null || isBatch ? invalid : WriteFailure.ofItem(transact, part, invalid);
      }
      Bytes encodedKey = table.encodedKey(part.key());
      partitions.add(table.table().locate(encodedKey));
      steps.add(step(steps.size(), part, table, encodedKey));
    }
    if (refusal != null && !(isBatch && RedisItems.advancesCommit(steps))) {
      context.reply(refusal);
      return;
    }
    TransactionRequest request =
        isBatch ? new TransactionRequest.Batch(steps) : new TransactionRequest.Commit(steps);
    send(context, transact, name, request, partitions);
  }

  /// Returns whether a call has a range, which the cluster version of the catalog does not support.
  static boolean hasUnsupportedRange(Call call, CatalogView view) {
    return !ItemCalls.supportsSelections(view) && RangePart.isIn(call);
  }

  /// Sends a transaction to its coordinator.
  ///
  /// @param partitions the partitions that the transaction reads or writes
  private void send(
      CallContext context,
      Call.Transact transact,
      @Nullable OperationId name,
      TransactionRequest request,
      List<PartitionDescriptor> partitions) {
    CatalogView view = requireNonNull(dispatcher.catalog().view());
    // A write with the caller's ID may have been sent before, when the replica counts differed.
    int home =
        name == null
            ? selectCoordinator(transact, view)
            : transact.parts().indexOf(transact.home());
    TableView table = requireNonNull(view.table(transact.parts().get(home).table()));
    Bytes homeKey = routingKey(transact.parts().get(home), table);
    ReadTerms terms = transact.terms().inRequest();
    if (name == null
        && terms.intent() == RequestIntent.EXPLICIT
        && view.catalog().clusterVersion().isAtLeast(ClusterVersion.V0_6)
        && ConsistentReads.onlyValidates(request)) {
      // Only this client can retry the request, so the coordinator need not store its outcome.
      terms = terms.withIntent(RequestIntent.CONSISTENT_READ);
    }
    PendingOperation.Spec spec =
        table
            .spec(homeKey, new Operation.OfTransaction(request), terms, context.deadlineNanos())
            .named(name, null)
            .until(context.cancellation());
    submit(context, transact, spec, name != null, table.table().locate(homeKey), partitions);
  }

  private static Bytes routingKey(Call.Part part, TableView table) {
    RangePart range = RangePart.of(part);
    return range == null
        ? table.encodedKey(part.key())
        : range.firstKey(table.table().spec().partitionBy());
  }

  private void submit(
      CallContext context,
      Call.Transact transact,
      PendingOperation.Spec spec,
      boolean isNamed,
      PartitionDescriptor home,
      List<PartitionDescriptor> partitions) {
    long startNanos = dispatcher.now();
    dispatcher.submit(
        spec,
        reply -> {
          if (ConsistentRead.includes(transact)) {
            read(context, transact, ConsistentReadReplies.of(transact, reply), startNanos);
            return;
          }
          SessionView session = transact.terms().session();
          Version decided =
              reply instanceof Reply.Written written ? written.outcome().written() : null;
          if (session != null && decided != null) {
            recordInSession(session, home, decided, partitions);
          }
          observeAbort(
              context,
              transact,
              reply,
              () -> answered(context, transact, reply, isNamed, startNanos));
        });
  }

  /// Delivers the result of a consistent read, or starts another attempt.
  private void read(CallContext context, Call.Transact read, Reply reply, long startNanos) {
    if (reply instanceof Reply.Many) {
      observe(context, read, unused -> true, () -> context.reply(reply));
    } else if (OperationDispatcher.TABLE_DROPPED.equals(reply)) {
      dispatcher.steps().run(context.done(), () -> restart.accept(context));
    } else if (reply instanceof Reply.Failed(Failure failure)
        && failure.reason() == Failure.Reason.UNAVAILABLE) {
      new Pause(context, reply).schedule(startNanos, Pause.READ_ROUND_TRIPS);
    } else {
      context.reply(reply);
    }
  }

  /// After an abort, advances the session to the current state of the keys whose conditions may
  /// have failed, so that its next reads do not return older values. The response to an aborted
  /// transaction has no log positions of its participants, so the keys are read from their leaders.
  private void observeAbort(
      CallContext context, Call.Transact transact, Reply reply, Runnable then) {
    if (reply instanceof Reply.Written(Outcome.Aborted aborted, var unused)
        && !aborted.isUnavailable()) {
      IntPredicate mayHaveFailed =
          i ->
              aborted.step() == i
                  || (aborted.step() < 0
                      && !(transact.parts().get(i).read() instanceof Condition.Always));
      observe(context, transact, mayHaveFailed, then);
    } else {
      then.run();
    }
  }

  /// Advances the session to the current state of the partitions of some of a transaction's parts.
  private void observe(
      CallContext context, Call.Transact transact, IntPredicate parts, Runnable then) {
    SessionView session = transact.terms().session();
    if (session == null || !session.isSession()) {
      then.run();
      return;
    }
    CatalogView view = requireNonNull(dispatcher.catalog().view());
    ReadTerms terms =
        new ReadTerms(Level.linearizable(), false, transact.timeoutNanos()).in(session);
    Map<PartitionId, PendingOperation.Spec> reads = new LinkedHashMap<>();
    for (int i = 0; i < transact.parts().size(); i++) {
      Call.Part part = transact.parts().get(i);
      TableView table = view.table(part.table());
      if (table != null && table.table().isCut() && parts.test(i)) {
        for (Bytes key : probeKeys(part, table)) {
          reads.put(
              table.table().locate(key).id(),
              table.spec(key, new Operation.Get(key), terms, context.deadlineNanos()));
        }
      }
    }
    ResponseCollector<Reply> all = new ResponseCollector<>(reads.size(), replies -> then.run());
    int index = 0;
    for (Map.Entry<PartitionId, PendingOperation.Spec> read : reads.entrySet()) {
      Consumer<Reply> done = all.part(index++);
      dispatcher.submit(
          read.getValue(),
          found -> {
            if (!(found instanceof Reply.Read)) {
              // The leader's position is unknown, so drop the session's mark of the partition. Its
              // later reads then go to the leader.
              session.sawTransaction(
                  PartitionId.CATALOG, Version.NONE.dot(), Map.of(read.getKey(), 0L));
            }
            done.accept(found);
          });
    }
  }

  /// Returns an encoded key in each partition that a part concerns.
  private static List<Bytes> probeKeys(Call.Part part, TableView table) {
    RangePart range = RangePart.of(part);
    return range == null
        ? List.of(table.encodedKey(part.key()))
        : range.partitions(table.table()).stream().map(PartitionDescriptor::from).toList();
  }

  /// Records in a session the partitions that a transaction has read or written.
  private static void recordInSession(
      SessionView session,
      PartitionDescriptor home,
      Version decided,
      List<PartitionDescriptor> all) {
    Map<PartitionId, Long> origins = new LinkedHashMap<>();
    all.forEach(partition -> origins.put(partition.id(), partition.origin()));
    session.sawTransaction(home.id(), decided.dot(), origins);
  }

  /// Chooses the partition that coordinates a transaction, and returns the index of the
  /// transaction's part (its read or write of one key) that lies in it.
  ///
  /// The default is the first write, which minimizes the cost of a contended key. The write of an
  /// item that was read is preferred ([#firstRewritten]), and then a write to a table with more
  /// replicas, so that the failure of one node does not block the other partitions. A batch of
  /// writes keeps the default unless that is in a `local` table. In that case, a replicated table
  /// in which the batch has keys coordinates it, even if it only reads them.
  private static int selectCoordinator(Call.Transact transact, CatalogView view) {
    int home = transact.parts().indexOf(transact.home());
    boolean isLocal = spec(transact, view, home).strategy() == StrategyKind.LOCAL;
    if (transact.terms().intent().isBatch() && !isLocal) {
      return home;
    }
    home = isLocal ? home : firstRewritten(transact, view, home);
    for (int i = 0; i < transact.parts().size(); i++) {
      TableSpec table = spec(transact, view, i);
      boolean mayDecide =
          isLocal
              ? TransactionTables.fault(table) == null
              : RangePart.modifies(transact.parts().get(i));
      if (mayDecide && table.replicaCount() > spec(transact, view, home).replicaCount()) {
        home = i;
      }
    }
    return home;
  }

  /// Returns the first part that writes an item which the transaction has read, or `first` if that
  /// is a field change or there is none. The next transaction is likely to read the item again, and
  /// would wait for its lock in any partition but the coordinator's.
  private static int firstRewritten(Call.Transact transact, CatalogView view, int first) {
    if (transact.parts().get(first).write() instanceof Call.Update) {
      return first;
    }
    for (int i = first; i < transact.parts().size(); i++) {
      Call.Part part = transact.parts().get(i);
      if (part.write() != null
          && part.read() instanceof Condition.VersionIs
          && spec(transact, view, i).strategy() != StrategyKind.LOCAL) {
        return i;
      }
    }
    return first;
  }

  private static TableSpec spec(Call.Transact transact, CatalogView view, int part) {
    return requireNonNull(view.table(transact.parts().get(part).table())).table().spec();
  }

  private void answered(
      CallContext context, Call.Transact transact, Reply reply, boolean isNamed, long beganNanos) {
    Outcome.Aborted aborted =
        reply instanceof Reply.Written(Outcome.Aborted outcome, var unused) ? outcome : null;
    boolean isTransient = aborted != null && (aborted.isCollision() || aborted.isUnavailable());
    Reply last =
        aborted != null && aborted.isUnavailable()
            ? unavailable(transact.why(aborted), isNamed)
            : reply;
    boolean isDropped = Outcome.Aborted.DROPPED.equals(aborted);
    if (isDropped && isNamed) {
      context.reply(
          Reply.Failed.of(
              Failure.Reason.NO_SUCH_TABLE, "not applied: a table of the transaction was dropped"));
    } else if (isDropped || OperationDispatcher.TABLE_DROPPED.equals(reply)) {
      dispatcher.steps().run(context.done(), () -> restart.accept(context));
    } else if (isTransient && !isNamed && transact.readsNothing()) {
      new Pause(context, last).schedule(beganNanos, Pause.WRITE_ROUND_TRIPS);
    } else {
      context.reply(last);
    }
  }

  /// Returns the error for a transaction that was aborted because a partition was unavailable.
  /// Callers respond to `UNAVAILABLE` by resending the request. That is futile if they chose the
  /// operation ID, under which the abort is stored, so they receive `TRANSACTION_ABORTED` instead.
  private static Reply unavailable(String why, boolean isNamed) {
    return Reply.Failed.of(
        isNamed ? Failure.Reason.TRANSACTION_ABORTED : Failure.Reason.UNAVAILABLE,
        "not applied: " + why);
  }

  /// A random delay that keeps conflicting transactions from retrying together. It grows with the
  /// call's elapsed time, because a key can stay locked until a node restarts.
  private final class Pause extends TimedTask {
    private static final long SHORT_NANOS = 20_000_000;
    private static final long NANOS_MAX = 250_000_000;

    /// The time that must remain before the deadline for a transaction to be retried, excluding
    /// network round trips. It can be short, because the coordinator shortens its waits to fit the
    /// deadline.
    private static final long ATTEMPT_NANOS = 1_000_000_000;

    static final int WRITE_ROUND_TRIPS = 6;

    /// A read that runs out of time has no unknown outcome, and its leaders may be near.
    static final int READ_ROUND_TRIPS = 0;

    private final CallContext context;
    private final Reply reply;

    Pause(CallContext context, Reply reply) {
      this.context = context;
      this.reply = reply;
    }

    /// Schedules another attempt at the transaction after a random delay. If that attempt would
    /// probably run past the deadline, and so end with an unknown outcome, delivers the last
    /// attempt's reply instead.
    void schedule(long lastBeganNanos, int roundTrips) {
      long now = dispatcher.now();
      long taken = now - (context.deadlineNanos() - context.call().timeoutNanos());
      long ceiling = Math.clamp(taken / 4, SHORT_NANOS, NANOS_MAX);
      long until = now + dispatcher.channels().backoff().delayNanos(Integer.MAX_VALUE) % ceiling;
      long enough = dispatcher.channels().withRoundTrips(ATTEMPT_NANOS, roundTrips);
      if (until + Math.clamp(now - lastBeganNanos, SHORT_NANOS, enough)
          >= context.deadlineNanos()) {
        context.reply(reply);
      } else {
        dispatcher.queue().set(this, until);
      }
    }

    @Override
    public void fire(long nowNanos) {
      dispatcher.steps().run(context.done(), () -> restart.accept(context));
    }

    @Override
    public void abandon() {
      context.reply(reply);
    }
  }

  private static Step step(int number, Call.Part part, TableView table, Bytes encodedKey) {
    Call.SingleWrite write = part.singleWrite();
    return new Step(
        number,
        table.table().id(),
        encodedKey,
        part.read(),
        write == null ? null : ItemCalls.operation(write, table));
  }
}

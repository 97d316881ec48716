package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ConfinedCall;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.client.core.SliceScan;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.core.call.ClientCore.CallContext;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.client.core.operation.ClientErrorMessages;
import dev.gamut.client.core.operation.ConfinedBatches;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.client.core.operation.PendingOperation;
import dev.gamut.model.Catalog;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.ExtendedWrite;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.RequestRules;
import dev.gamut.wire.RequestShape;
import dev.gamut.wire.Result;
import dev.gamut.wire.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Executes item calls on a table that has partitions, by turning them into operations on encoded
/// keys.
///
/// A call specifies its table by name, and an operation by ID. If that ID turns out to be dropped,
/// the call restarts with the latest catalog, and addresses the table that then has the name. The
/// same applies to indexes.
final class ItemCalls {
  private static final RarePath RESTART = new RarePath("client.write-restart");

  private final OperationDispatcher dispatcher;
  private final GlobalQuery.Calls globalQueries;
  private final Consumer<CallContext> restart;
  private final TransactionCalls transactions;
  private final CrossTableWriteRetry repeated;

  /// Creates the executor of a client's item calls.
  ///
  /// @param client submits the individual calls that make up a query of a global index
  /// @param restart starts a call again with the latest catalog
  ItemCalls(
      OperationDispatcher dispatcher,
      BiConsumer<Call, Consumer<Reply>> client,
      Consumer<CallContext> restart) {
    this.dispatcher = dispatcher;
    this.repeated = new CrossTableWriteRetry(dispatcher);
    this.globalQueries = new GlobalQuery.Calls(dispatcher, client, restart);
    this.restart = restart;
    this.transactions = new TransactionCalls(dispatcher, restart);
  }

  GlobalQuery.Calls indexCalls() {
    return globalQueries;
  }

  CrossTableWriteRetry retries() {
    return repeated;
  }

  void start(CallContext context, TableView table) {
    switch (context.call()) {
      case Call.Get(var unused, Key key, ReadTerms terms) -> {
        Bytes encodedKey = table.encodedKey(key);
        read(
            context,
            table,
            withDefaultLevel(terms.resolvedFor(table.table().spec(), true), table),
            (given, once) -> {
              Operation get = new Operation.Get(encodedKey);
              dispatcher.submit(
                  table.spec(encodedKey, get, given, once.deadlineNanos()), once.done());
            });
      }
      case Call.Named named -> writeNamed(context, named, table);
      case Call.GetMany(String name, List<Key> keys, ReadTerms terms) ->
          startEach(
              context, table, keys.stream().<Call>map(k -> new Call.Get(name, k, terms)).toList());
      case Call.Scan scan -> readPage(context, scan, Selection.ALL, table);
      case Call.Query query -> readPage(context, query, Selection.ALL, table);
      case SelectiveRead(var read, var selection) -> readPage(context, read, selection, table);
      case SliceScan scan -> scan(context, scan, Selection.ALL, table);
      default -> write(context, context.call(), table, null);
    }
  }

  /// Applies the table's default consistency level to a read that specifies none.
  private static ReadTerms withDefaultLevel(ReadTerms terms, TableView table) {
    Level level = table.table().defaultLevel();
    boolean isOfTable = terms.level().equals(Level.OF_TABLE) && terms.quorum() == 0;
    if (!isOfTable || level.equals(Level.OF_TABLE)) {
      return terms;
    }
    // Mark the level as not chosen by the caller, because a table always offers its default level.
    RequestIntent intent =
        terms.intent() == RequestIntent.EXPLICIT ? RequestIntent.INTERNAL : terms.intent();
    return terms.with(level, terms.timeoutNanos()).withIntent(intent);
  }

  /// Executes a read at the requested consistency level. If the level has fallbacks, they are tried
  /// in order until one succeeds.
  private void read(
      CallContext context, TableView table, ReadTerms terms, ConsistencyFallbackRead.Rung read) {
    Reply.Failed outdated = outdated(context);
    ConsistencyFallbackRead.Rung rung =
        (given, one) -> {
          if (outdated == null || given.level().rungs().getFirst().kind() == Level.Kind.EVENTUAL) {
            read.read(given, one);
          } else {
            one.reply(outdated);
          }
        };
    CallContext once = context.with(reply -> readAnswered(context, table, reply));
    if (ConsistencyFallbackRead.isNeeded(terms.level())) {
      new ConsistencyFallbackRead(once, terms, dispatcher::now, rung).readNext();
    } else {
      rung.read(terms, once);
    }
  }

  private Reply.@Nullable Failed outdated(CallContext context) {
    return SessionTableCheck.refusal(context.call(), requireNonNull(dispatcher.catalog().view()));
  }

  /// Delivers the reply to a read, or repeats the read if the table's default level or quorums have
  /// changed since it was planned. Nodes reject a read until the client has fetched the table's
  /// last alteration, so the cached catalog shows any such change by now.
  private void readAnswered(CallContext context, TableView planned, Reply reply) {
    TableView current = context.findTable(requireNonNull(dispatcher.catalog().view()));
    boolean isOver = reply instanceof Reply.Failed && dispatcher.now() >= context.deadlineNanos();
    if (current != null && !isOver && readsDifferently(planned.table(), current.table())) {
      dispatcher.steps().run(context.done(), () -> start(context, current));
    } else {
      answered(context, reply);
    }
  }

  private static boolean readsDifferently(Table before, Table after) {
    return before.id().equals(after.id())
        && !(before.defaultLevel().equals(after.defaultLevel())
            && before.spec().quorums().equals(after.spec().quorums()));
  }

  private void answered(CallContext context, Reply reply) {
    if (OperationDispatcher.TABLE_DROPPED.equals(reply)) {
      dispatcher.steps().run(context.done(), () -> restart.accept(context));
    } else {
      context.reply(reply);
    }
  }

  /// Executes each item of a batch as a separate call.
  private void startEach(CallContext context, TableView table, List<Call> calls) {
    ResponseCollector<Reply> replies =
        new ResponseCollector<>(calls.size(), all -> collected(context, table, calls, all));
    for (int i = 0; i < calls.size(); i++) {
      Consumer<Reply> done = replies.part(i);
      start(context.part(calls.get(i), done), table);
    }
  }

  /// Delivers the replies to a batch. If the table was replaced while the batch ran, the items that
  /// the old table rejected are first repeated in the new one.
  private void collected(
      CallContext context, TableView planned, List<Call> calls, List<Reply> first) {
    TableView current = context.findTable(requireNonNull(dispatcher.catalog().view()));
    if (current == null || current.table().id().equals(planned.table().id())) {
      context.reply(new Reply.Many(first));
      return;
    }
    ResponseCollector<Reply> replies =
        new ResponseCollector<>(calls.size(), all -> context.reply(new Reply.Many(all)));
    for (int i = 0; i < calls.size(); i++) {
      Reply reply = first.get(i);
      answered(
          context.part(calls.get(i), replies.part(i)),
          ClientCore.isRejectedByTable(reply) ? OperationDispatcher.TABLE_DROPPED : reply);
    }
  }

  /// Starts a write with a caller-supplied operation ID. Each item of a batch passes through here
  /// again, and has its own reply.
  private void writeNamed(CallContext context, Call.Named named, TableView table) {
    CatalogView checked = dispatcher.catalog().view();
    repeated.unlessInFormerTable(
        context,
        named,
        () -> {
          if (dispatcher.catalog().view() == checked && !RESTART.isTaken()) {
            write(context, named.write(), table, named);
          } else {
            restart.accept(context);
          }
        });
  }

  private void write(CallContext context, Call write, TableView table, Call.@Nullable Named name) {
    Reply.Failed outdated = outdated(context);
    if (outdated != null) {
      context.reply(outdated);
      return;
    }
    if (ExtendedWriteSupport.isMissingFor(write, requireNonNull(dispatcher.catalog().view()))) {
      context.reply(ExtendedWriteSupport.UPGRADE_REQUIRED);
      return;
    }
    switch (write) {
      case Call.Transact transact ->
          transactions.start(context, transact, name == null ? null : name.operation());
      case Call.PutMany many when name != null && context.scope() != null -> {
        if (ConfinedBatches.admits(
            dispatcher, requireNonNull(context.scope()), table, many, name.age())) {
          CallContext batch =
              context.with(reply -> context.reply(ConfinedBatches.summarize(reply)));
          startEach(batch, table, puts(many, name));
        } else {
          context.reply(ConfinedCall.REJECTED);
        }
      }
      case Call.PutMany many -> startEach(context, table, puts(many, name));
      case Call.SingleWrite one -> {
        Reply.Failed refused = validateWrite(one, table);
        if (refused != null) {
          context.reply(refused);
        } else if (name == null) {
          write(context, table, operation(one, table), one.terms(), null);
        } else {
          repeated.lookUp(
              context,
              name,
              table,
              () -> write(context, table, operation(one, table), one.terms(), name));
        }
      }
      default -> throw Invariant.unreachable("no call for items: " + write);
    }
  }

  /// Returns the operation for a write of one item. The dispatcher adds the table's TTL.
  static Operation.Write operation(Call.SingleWrite write, TableView table) {
    Operation.Write plain = write.operation(table.encodedKey(write.key()), table.table().spec());
    return ExtendedWrite.of(plain, write.terms().fields(), write.terms().returning());
  }

  /// Returns the error for a table that accepts no writes from clients, or null.
  static Reply.@Nullable Failed validateWritable(TableView table) {
    if (TableState.of(table.table()).isTarget()) {
      return Reply.Failed.of(
          Failure.Reason.BAD_REQUEST,
          "not sent: "
              + table.table().name()
              + " is the target table of an online migration and accepts no client writes");
    }
    return null;
  }

  /// Returns the error for a write that must not be sent, or null.
  static Reply.@Nullable Failed validateWrite(Call.SingleWrite write, TableView table) {
    Reply.Failed unwritable = validateWritable(table);
    if (unwritable != null) {
      return unwritable;
    }
    return isTooLarge(write.newValue(), table)
        ? Reply.Failed.of(
            Failure.Reason.LIMIT,
            Text.format(
                "not sent: the value has %d bytes, and the limit of table %s is %d",
                write.valueBytes(),
                table.table().name(),
                TableOptions.MAX_VALUE_SIZE.of(table.table().spec())))
        : null;
  }

  /// Returns whether a call puts a value that exceeds its table's limit in the cached catalog.
  static boolean isTooLarge(Call call, CatalogView view) {
    return switch (call) {
      case Call.Named named -> isTooLarge(named.write(), view);
      case Call.ItemWrite write -> hasOversizedValue(write, view);
      default -> false;
    };
  }

  private static boolean hasOversizedValue(Call.ItemWrite write, CatalogView view) {
    return switch (write) {
      case Call.SingleWrite one -> isTooLarge(one.newValue(), view.table(one.table()));
      case Call.PutMany many ->
          many.entries().stream()
              .anyMatch(entry -> isTooLarge(entry.value(), view.table(many.table())));
      case Call.Transact transact ->
          transact.parts().stream()
              .anyMatch(
                  part ->
                      part.write() instanceof Call.SingleWrite one
                          && isTooLarge(one.newValue(), view.table(part.table())));
    };
  }

  private static boolean isTooLarge(@Nullable Value value, @Nullable TableView table) {
    if (value == null || table == null) {
      return false;
    }

    Integer sizeMax = TableOptions.MAX_VALUE_SIZE.of(table.table().spec());
    return sizeMax != null && value.bytes().length() > sizeMax;
  }

  private void write(
      CallContext context,
      TableView table,
      Operation.Write write,
      WriteTerms terms,
      Call.@Nullable Named name) {
    PendingOperation.Spec spec =
        table.spec(write.encodedKey(), write, terms.inRequest(), context.deadlineNanos());
    if (name != null && name.age().equals(AttemptAge.UNKNOWN)) {
      spec = spec.statedAs(RequestShape.of(write, Level.OF_TABLE, terms.quorum()).undated());
    }
    OperationId id = name == null ? null : name.operation();
    spec = spec.named(id, age(context, table, name)).until(context.cancellation());
    PendingOperation pending = dispatcher.prepare(spec, reply -> answered(context, reply));
    pending.scope = context.scope();
    dispatcher.submit(pending);
  }

  /// Returns the time since a write's first attempt, which replicas use to detect a retry, or null
  /// if they do not need it.
  ///
  /// Counter tables always need it. If this client assigns the operation ID, the write is a first
  /// attempt, because no other client can have sent it. Other leaderless and multi-leader tables
  /// need it only for a retry by the caller, for which they search further for an earlier attempt.
  private @Nullable AttemptAge age(
      CallContext context, TableView table, Call.@Nullable Named name) {
    TableSpec spec = table.table().spec();
    if (spec.quorums().conflict() == ConflictPolicy.COUNTER) {
      return name == null ? AttemptAge.first(0) : repeated.age(context, name);
    }
    if (name == null || spec.strategy().ordersWrites()) {
      return null;
    }
    AttemptAge age = repeated.age(context, name);
    return age.isFirst() || age.equals(AttemptAge.UNKNOWN) ? null : age;
  }

  private static List<Call> puts(Call.PutMany many, Call.@Nullable Named name) {
    List<Call> puts = new ArrayList<>(many.entries().size());
    for (Call.Entry entry : many.entries()) {
      Call put =
          new Call.Put(many.table(), entry.key(), entry.value(), entry.condition(), many.terms());
      puts.add(
          name == null
              ? put
              : new Call.Named(put, name(name.operation(), puts.size()), name.age()));
    }
    return puts;
  }

  private static OperationId name(OperationId first, int index) {
    return new OperationId(
        first.client(), first.sequence() + index, first.lowestUnfinished(), first.expires());
  }

  static boolean supportsSelections(CatalogView view) {
    return view.catalog().clusterVersion().isAtLeast(ClusterVersion.V0_6);
  }

  private void readPage(
      CallContext context, Call.ItemRead read, Selection selection, TableView table) {
    if (!selection.equals(Selection.ALL)
        && !supportsSelections(requireNonNull(dispatcher.catalog().view()))) {
      context.reply(
          Reply.Failed.of(
              Failure.Reason.BAD_REQUEST,
              "descending order, filters, selected fields and counts require cluster version"
                  + " 0.6.0; upgrade all nodes first"));
    } else if (read instanceof Call.Scan scan) {
      scan(context, new SliceScan(scan, SliceScan.Slice.ALL, false), selection, table);
    } else {
      query(context, (Call.Query) read, selection, table);
    }
  }

  private void query(CallContext context, Call.Query query, Selection selection, TableView table) {
    IndexRange range = query.range();
    IndexSpec index = table.table().index(range.index());
    if (index == null) {
      context.reply(ClientErrorMessages.noSuchIndex(range.index(), table.table()));
      return;
    }
    if (range.fieldCount() > index.fields().size()) {
      context.reply(ClientErrorMessages.tooManyFields(index, range.fieldCount()));
      return;
    }
    if (index.scope() == IndexSpec.Scope.GLOBAL) {
      Catalog catalog = requireNonNull(dispatcher.catalog().view()).catalog();
      boolean isSynchronous =
          SynchronousIndex.tableOf(catalog, query.table(), index.name()) != null;
      read(
          context,
          table,
          isSynchronous ? withDefaultLevel(query.terms(), table) : query.terms(),
          (given, once) -> {
            Call.Query part = new Call.Query(query.table(), range, query.page(), given);
            Reply.Failed rejection = rejectionOfGets(given, table);
            if (rejection != null) {
              once.reply(rejection);
            } else if (isSynchronous) {
              SynchronousQuery.start(globalQueries, once, table.table(), part, selection);
            } else {
              GlobalQuery.start(globalQueries, once, table, index, part, selection);
            }
          });
      return;
    }
    QueryPlan plan = new QueryPlan(table, index, range, selection);
    try {
      QueryPlan.Position start = plan.resume(query.page().resume());
      read(
          context,
          table,
          query.terms().resolvedFor(table.table().spec(), false),
          (given, once) -> {
            Call.Query part = new Call.Query(query.table(), range, query.page(), given);
            new QueryRun(dispatcher, plan, part, once).start(start, query.page().without());
          });
    } catch (MalformedException e) {
      context.reply(ClientErrorMessages.invalidResumeToken(e));
    }
  }

  /// Returns the error if the table would reject a `get` with these terms, or else null. A query of
  /// a global index fetches its documents with such gets. Checking in advance makes an invalid
  /// query fail even if it has no matches.
  private static Reply.@Nullable Failed rejectionOfGets(ReadTerms terms, TableView table) {
    RequestShape get =
        RequestShape.of(
            RequestShape.Kind.GET, RequestShape.Guard.NONE, terms.level(), terms.quorum());
    RequestRules.Rejection rejection = RequestRules.admit(get, table.table().spec());
    if (rejection == null) {
      return null;
    }
    boolean isLevel = rejection.response().reason() == Result.Reason.LEVEL_NOT_OFFERED;
    return Reply.Failed.of(
        isLevel ? Failure.Reason.LEVEL_NOT_OFFERED : Failure.Reason.BAD_REQUEST,
        rejection.response().message());
  }

  private void scan(CallContext context, SliceScan sliced, Selection selection, TableView table) {
    Call.Scan scan = sliced.scan();
    switch (ScanPlan.of(table, scan.range(), selection)) {
      case ScanPlan.Made.Refused(Reply.Failed reply) -> context.reply(reply);
      case ScanPlan.Made.Plan(ScanPlan unsliced) -> {
        ScanPlan plan = unsliced.within(sliced.slice());
        try {
          ScanPlan.Position position = plan.resume(scan.page().resume());
          read(
              context,
              table,
              scan.terms().resolvedFor(table.table().spec(), false),
              (given, once) -> {
                Call.Scan part = new Call.Scan(scan.table(), scan.range(), scan.page(), given);
                new ScanRun(dispatcher, plan, part, sliced.keysOnly(), once).start(position);
              });
        } catch (MalformedException e) {
          context.reply(ClientErrorMessages.invalidResumeToken(e));
        }
      }
    }
  }
}

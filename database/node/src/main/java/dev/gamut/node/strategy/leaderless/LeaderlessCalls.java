package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.CounterTotal;
import dev.gamut.model.Item;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.Markers;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.strategy.leaderless.state.LeaderlessRoles;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.ItemExpiry;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.ReplicaObserver;
import dev.gamut.replication.leaderless.Leaderless;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.ExtendedWrite;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.SlowRequestDetails.Wait;
import dev.gamut.wire.WriteRetryHistory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Translates client requests into events of the leaderless protocol, and its effects into
/// responses.
final class LeaderlessCalls {
  private static final String TOO_FEW_WRITERS = "%d of %d replicas are reachable, too few to write";
  private static final String TOO_FEW_READERS =
      "%d of %d replicas responded in time, too few for the read";

  private final ReplicaHost host;
  private final Leaderless core;
  private PartitionDescriptor descriptor;
  private final LeaderlessStateMachine machine;
  private TableSpec table;
  private final ItemExpiry expiry;
  private LeaderlessCapabilities terms;
  private LeaderlessScans scans;
  private LeaderlessReceipts receipts;
  private final ItemTransferReader items;
  private final QuorumRounds rounds;
  final QuorumSync sync;
  private final Consumer<NodeCall> execute;
  private final Supplier<Frontier> common;
  private final Supplier<Frontier> implicit;
  private final Map<Long, PendingCall> asked = new LinkedHashMap<>();
  private List<NodeCall> early = new ArrayList<>();
  private boolean open;
  private boolean closed;
  private long lastId;

  /// A request that waits for the protocol's response.
  ///
  /// @param counter the stored item after an increment; null until it is known, and for other calls
  /// @param copies the number of replicas that must have what an atomic read returns; otherwise 0
  /// @param lookup when the search for other attempts of the write ends, and with what result; null
  ///   if the call is being executed instead
  private record PendingCall(
      NodeCall call,
      Level.Kind level,
      @Nullable Item counter,
      int copies,
      @Nullable RetryLookupTimeLimit lookup) {}

  /// Creates the translator between one replica's client requests and its protocol.
  ///
  /// @param execute continues a retry whose lookup found no earlier attempt, or a delete that has
  ///   read the values that it replaces
  LeaderlessCalls(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      LeaderlessStateMachine machine,
      ItemTransferReader items,
      Leaderless core,
      Consumer<NodeCall> execute) {
    this.host = host;
    this.core = core;
    this.execute = execute;
    // A delete on a handoff node knows only the session's mark, so the mark must omit nothing.
    this.common = () -> table.quorums().sloppy() ? Frontier.EMPTY : core.antiEntropy().common();
    this.implicit =
        () ->
            table.quorums().sloppy()
                ? Frontier.EMPTY
                : core.antiEntropy().convergedWrites().implicit();
    this.descriptor = descriptor;
    this.machine = machine;
    this.table = machine.table();
    this.items = items;
    this.rounds =
        new QuorumRounds(host, LeaderlessRoles.replicaSet(machine, descriptor, host.self()), items);
    this.expiry = ItemExpiry.byClock(host);
    this.sync = new QuorumSync(host, descriptor, machine, rounds, asked.keySet());
    this.terms = sync.follow(table, descriptor);
    this.scans = scans(descriptor);
    this.receipts = new LeaderlessReceipts(host, descriptor, machine, expiry, implicit);
  }

  private LeaderlessScans scans(PartitionDescriptor partition) {
    return new LeaderlessScans(
        host,
        partition,
        machine.indexes(),
        new LeaderlessScans.State(
            machine::applied,
            common,
            implicit,
            () -> machine.rules().known(machine.seen()),
            () -> closed,
            machine.rules(),
            table.partitionBy()));
  }

  /// Switches to the partition's replicas and quorums of a new epoch.
  void reconfigure(PartitionDescriptor next) {
    descriptor = next;
    rounds.reconfigure(LeaderlessRoles.members(table, next));
    terms = sync.follow(table, next);
    scans = scans(next);
    receipts = new LeaderlessReceipts(host, next, machine, expiry, implicit);
  }

  /// Applies a new table definition, whose quorums apply to subsequent calls.
  void alter(TableSpec changed) {
    table = changed;
    terms = sync.follow(table, descriptor);
  }

  LeaderlessReceipts receipts() {
    return receipts;
  }

  LeaderlessScans scans() {
    return scans;
  }

  QuorumRounds rounds() {
    return rounds;
  }

  boolean isOpen() {
    return open;
  }

  /// Starts to accept requests once the replica has recovered, and returns those that arrived
  /// meanwhile.
  List<NodeCall> open() {
    open = true;
    sync.start();
    long retentionMillis = host.limits().namesKeptNanos() / 1_000_000;
    machine.sequences().rememberSince(() -> host.wallMillis() - retentionMillis);
    List<NodeCall> now = FirstAttemptCheck.withoutOvertaken(early, host.monotonicNanos());
    early = List.of();
    return now;
  }

  LeaderlessCapabilities terms() {
    return terms;
  }

  /// Returns the protocol event that asks the other replicas for earlier attempts at a write, or
  /// null if the call needs no such search.
  ///
  /// @param isKnown whether this replica has applied the write, or may have applied it and since
  ///   discarded its outcome
  /// @param isReplaced whether a migration has replaced the table. No attempt is then in flight, so
  ///   a conditional write that no replica knows was never executed
  @Nullable LeaderlessEvent retryLookup(NodeCall call, boolean isKnown, boolean isReplaced) {
    NodeCall attempt = DeleteViews.forLookup(call, host.monotonicNanos());
    Envelope envelope = attempt.request().envelope();
    WriteName name = WriteName.of(envelope.operation());
    boolean isLate = FirstAttemptCheck.isLate(call, machine, core);
    if (!open
        || !(isKnown || isLate || FirstAttemptCheck.needsLookup(attempt, machine))
        || name.isNone()
        || !(call.request().operation() instanceof Operation.Write write)) {
      return null;
    }
    RetryLookupQuorums quorums = new RetryLookupQuorums(host, terms, machine.rules(), rounds);
    int quorum =
        terms.needsPaxos(call) ? quorums.decidedCopies(isReplaced) : terms.writeQuorum(call);
    int copies = sync.earlierQuorum(call, quorum);
    boolean isBlocked = !isKnown && !isLate && quorums.isBlocked(envelope, copies);
    var rejection = isKnown || isLate ? RetryLookupTimeLimit.Rejection.NEVER : quorums.rejection();
    boolean isApplied = !machine.rules().counts() && machine.sequences().isUsed(name);
    RetryLookupTimeLimit limit =
        RetryLookupTimeLimit.of(attempt, isBlocked, isApplied, rejection, host);
    long now = host.monotonicNanos();
    return new LeaderlessEvent.LookUpRetry(
        register(new PendingCall(call, terms.writeLevel(call), null, 0, limit)),
        write.encodedKey(),
        ConditionEvaluator.writtenValue(write),
        name,
        isLate ? WriteRetryHistory.AGE_UNKNOWN : Math.max(1, attempt.ageNanos(now)),
        quorums.confinement(attempt, machine.sequences()),
        quorum,
        copies,
        FirstAttemptCheck.isRepeatable(attempt, machine.rules(), host),
        isBlocked,
        isBlocked && !isReplaced && !machine.sequences().mayBeUsed(name)
            ? quorums.unreachable()
            : List.of(),
        limit.untilNanos());
  }

  /// Returns the protocol event for a call, or null if the call was answered, deferred or passed to
  /// another component.
  @Nullable LeaderlessEvent admit(NodeCall call) {
    if (!open) {
      early.add(call);
      return null;
    }
    return switch (call.request().operation()) {
      case Operation.Get get -> admitGet(call, get);
      case Operation.PagedRead _ -> {
        scans.serve(withReadablePage(call), (Operation.Read) call.request().operation());
        yield null;
      }
      case Operation.Write _
          when FirstAttemptCheck.blocksRetries(call, terms)
              && !rounds.canWrite(terms.writeQuorum(call)) -> {
        rejectWithoutQuorum(call, TOO_FEW_WRITERS, rounds.writable());
        yield null;
      }
      case Operation.Put(var encodedKey, Condition.Always(), Value value, _)
          when isAddOnHandoffNode(call) ->
          admitWithView(call, new Draft(encodedKey, value));
      case Operation.Put(var encodedKey, Condition condition, Value value, _) ->
          admitWrite(call, condition, new Draft(encodedKey, value));
      case Operation.Delete(var encodedKey, Condition.Always()) ->
          admitWithView(call, new Draft(encodedKey, Value.TOMBSTONE));
      case Operation.Delete(var encodedKey, Condition condition) ->
          admitWrite(call, condition, new Draft(encodedKey, Value.TOMBSTONE));
      case Operation.Update update ->
          admitWrite(
              call,
              update.condition(),
              new Draft(update.encodedKey(), ConditionEvaluator.writtenValue(update)));
      case ExtendedWrite _ -> {
        call.refuse(
            Result.Reason.BAD_REQUEST,
            "field conditions and returned values require a table with ordered writes");
        yield null;
      }
      case Operation.NewestCatalog _ -> {
        LeaderlessRoles.confirmEpoch(machine, descriptor, host.self(), call);
        yield null;
      }
      case Operation.GetConflicts conflicts -> {
        machine.ledger().read(conflicts, result -> call.answer(result, null));
        yield null;
      }
      case CatalogChange _,
          Operation.ReadChanges _,
          Operation.SnapshotOperation _,
          Operation.KeepChanges _,
          Operation.NodeRead _,
          Operation.OfLocks _,
          Operation.MigrationOperation _,
          Operation.OfTransaction _ -> {
        call.refuse(Result.Reason.BAD_REQUEST, "not an operation on items");
        yield null;
      }
    };
  }

  /// Wraps a scan of this replica's stored items if its client cannot read the markers that items
  /// may contain, as backup clients of release 0.5.0 cannot. The wrapper converts the resulting
  /// items to a form without markers. Returns any other call unchanged.
  private NodeCall withReadablePage(NodeCall call) {
    if (!(call.request().operation() instanceof Operation.ScanReplica scan) || scan.withMarkers()) {
      return call;
    }
    UnaryOperator<Item> convert =
        ItemConversion.counts(table) ? CounterTotal::withResetsApplied : Markers::foldIntoContext;
    return InternalCall.of(
        call, (result, receipt) -> call.answer(converted(result, convert), receipt));
  }

  private static Result converted(Result result, UnaryOperator<Item> convert) {
    if (!(result instanceof Result.ReplicaPage stored)) {
      return result;
    }
    List<Result.EncodedItem> items =
        stored.page().items().stream()
            .map(each -> new Result.EncodedItem(each.encodedKey(), convert.apply(each.item())))
            .toList();
    return new Result.ReplicaPage(
        new Result.Page(items, stored.page().next()), stored.known(), stored.isSettled());
  }

  /// Returns whether a call is the first attempt of an add-wins put, and this node is a handoff
  /// node. Such a put replaces the values that its coordinator has. A handoff node does not have
  /// the key's values, so it must first read them from the replicas.
  private boolean isAddOnHandoffNode(NodeCall call) {
    return !machine.rules().replica()
        && machine.rules().conflict() == ConflictPolicy.ADD_WINS
        && call.request().envelope().attempts().ageNanos() == 0;
  }

  private @Nullable LeaderlessEvent admitWithView(NodeCall call, Draft draft) {
    if (call instanceof DeleteViews.ViewedDelete viewed) {
      return viewed.doubt() != DeleteViews.Doubt.NONE
              || (!FirstAttemptCheck.mayBeRetry(call)
                  && FirstAttemptCheck.isLate(call, machine, core))
          ? retryLookup(viewed, viewed.doubt() == DeleteViews.Doubt.RETRIED, false)
          : put(call, draft, viewed.context(host.wallMillis()));
    }
    QuorumRounds.Goal readers = terms.deleteReaders(call, rounds);
    DeleteViews views = new DeleteViews(host, core, terms, rounds, execute);
    if (readers == null && !views.mayBeAbandoned(call)) {
      return put(call, draft, null);
    }
    views.read(call, draft.encodedKey(), readers);
    return null;
  }

  private record Draft(Bytes encodedKey, Value value) {}

  private @Nullable LeaderlessEvent admitGet(NodeCall call, Operation.Get get) {
    LeaderlessCapabilities.ReadPlan plan = terms.readPlan(call);
    if (plan.quorum() > 1 && !table.quorums().sloppy() && !rounds.reaches(plan.quorum())) {
      rejectWithoutQuorum(call, TOO_FEW_READERS, rounds.reachable());
      return null;
    }
    return new LeaderlessEvent.Get(
        register(call, plan.level(), plan.durable()),
        get.encodedKey(),
        plan.quorum(),
        plan.durable(),
        call.deadlineNanos());
  }

  private @Nullable LeaderlessEvent admitWrite(NodeCall call, Condition condition, Draft draft) {
    Context context =
        switch (condition) {
          case Condition.Always() ->
              AddWinsRetryContext.context(
                  call,
                  terms,
                  FirstAttemptCheck.isUndated(call) && core.quorumsOverlap(terms.writeQuorum(call)),
                  host);
          case Condition.Seen(Context seen) -> seen;
          case Condition.Absent _,
              Condition.Present _,
              Condition.VersionIs _,
              Condition.ValueIs _,
              Condition.Fenced _ ->
              throw new IllegalStateException("decided by Paxos: " + call);
        };
    if (context != null
        && (CausalContexts.isOfOtherKey(context, table.partitionBy(), draft.encodedKey())
            || !CausalContexts.belongsTo(
                context, call.request().envelope().epoch(), table, descriptor))) {
      call.refuse(
          Result.Reason.BAD_REQUEST,
          "the context belongs to another key or table: pass the context that a read of"
              + " this key returned");
      return null;
    }
    return put(call, draft, context == null ? null : CausalContexts.withoutKeyHash(context));
  }

  private LeaderlessEvent put(NodeCall call, Draft draft, @Nullable Context context) {
    return new LeaderlessEvent.Put(
        register(call, terms.writeLevel(call), 0),
        draft.encodedKey(),
        draft.value(),
        WriteName.of(call.request().envelope().operation()),
        context,
        terms.writeQuorum(call),
        call.deadlineNanos(),
        SessionRequests.pastWithNames(call, machine.rules().conflict()),
        call instanceof DeleteViews.ViewedDelete viewed ? viewed.view() : Item.NOTHING,
        FirstAttemptCheck.mayBeRetry(call) || DeleteViews.isSlow(call, host.monotonicNanos()),
        host.monotonicNanos() - call.arrivedNanos());
  }

  private long register(NodeCall call, Level.Kind level, int copies) {
    return register(new PendingCall(call, level, null, copies, null));
  }

  private long register(PendingCall pending) {
    long id = ++lastId;
    pending.call().waitsFor(Wait.REPLICAS, host.monotonicNanos());
    asked.put(id, pending);
    return id;
  }

  void answer(LeaderlessEffect.Answer answer) {
    PendingCall done = asked.remove(answer.call());
    if (done == null) {
      return;
    }
    NodeCall call = done.call();
    switch (answer) {
      case LeaderlessEffect.Written written
          when call.request().operation() instanceof Operation.Update update -> {
        asked.put(answer.call(), done);
        if (done.counter() == null) {
          // An earlier attempt applied the increment, so the counter must be read.
          items.stored(
              update.encodedKey(),
              item -> {
                applied(written.call(), item);
                respondToIncrement(written);
              });
        } else {
          respondToIncrement(written);
        }
      }
      case LeaderlessEffect.Written(_, Version version, List<NodeId> stored) ->
          call.answer(
              new Result.Written(new Outcome.Applied(version)),
              receipts.ofWrite(call, done.level(), stored, version));
      case LeaderlessEffect.NotFound _ -> notFound(call);
      case LeaderlessEffect.NotFoundHere(_, NodeId coordinator) ->
          LeaderlessScans.redirect(
              coordinator, "a retried counter write must be sent to " + coordinator, call);
      case LeaderlessEffect.WriteForgotten _, LeaderlessEffect.WriteUnknown _
          when done.lookup() != null
              && done.lookup().rejects(answer instanceof LeaderlessEffect.WriteUnknown) ->
          call.answer(Result.Refused.LOOKUP_BLOCKED, null);
      case LeaderlessEffect.WriteForgotten _ ->
          call.answer(new Result.Written(new Outcome.Unknown(Outcome.Cause.FORGOTTEN)), null);
      case LeaderlessEffect.WriteUnknown(_, List<NodeId> stored) ->
          call.answer(
              new Result.Written(new Outcome.Unknown(Outcome.Cause.QUORUM_NOT_REACHED)),
              receipts.ofWrite(call, done.level(), stored, Version.NONE));
      case LeaderlessEffect.WriteRefused(_, var reason) ->
          FirstAttemptCheck.reject(call, reason, items);

      case LeaderlessEffect.Read read -> respond(done, read);
      case LeaderlessEffect.ReadFailed(_, _, List<NodeId> answered) ->
          rejectWithoutQuorum(call, TOO_FEW_READERS, answered);
      case LeaderlessEffect.NotWrittenBack(_, List<NodeId> holding, long aheadMillis) ->
          rejectWithoutQuorum(call, ConditionEvaluator.notWrittenBack(aheadMillis), holding);
    }
  }

  private void respond(PendingCall done, LeaderlessEffect.Read read) {
    NodeCall call = done.call();
    if (scans.missesReplica(read.answered())) {
      scans.redirectToReplica(call);
      return;
    }
    reportRead(read.item(), done.copies());
    Bytes encodedKey = ((Operation.Get) call.request().operation()).encodedKey();
    Item shown =
        scans.withReservedDots(
            encodedKey, machine.rules().shown(read.item().at(expiry.now())), read.item());
    call.answer(
        shown.siblings().isEmpty() ? new Result.Missing() : new Result.Found(shown),
        receipts.ofRead(call, done.level(), read.asked(), read.answered(), read.item()));
  }

  private void reportRead(Item item, int copies) {
    ReplicaObserver probe = host.probe();
    if (probe == null || copies == 0) {
      return;
    }
    for (Item.Sibling sibling : item.siblings()) {
      // The frontier need not cover the dots that a migration has copied from another table.
      if (descriptor.isOrigin(sibling.dot().origin())) {
        probe.steps().returning(descriptor.id(), sibling.dot(), copies);
      }
    }
  }

  /// Records the result of an increment that this replica has applied.
  ///
  /// @param item the key's item after the write
  void applied(long id, Item item) {
    if (machine.rules().counts()) {
      asked.computeIfPresent(
          id,
          (_, previous) ->
              new PendingCall(previous.call(), previous.level(), item, previous.copies(), null));
    }
  }

  /// Responds to an increment with the counter's new value on this replica.
  private void respondToIncrement(LeaderlessEffect.Written written) {
    PendingCall done = asked.remove(written.call());
    if (done != null && done.counter() != null) {
      List<Item.Sibling> shown = machine.rules().shown(done.counter()).siblings();
      String sum = shown.isEmpty() ? "0" : shown.getFirst().value().asText();
      Version version = written.version();
      done.call()
          .answer(
              new Result.Written(new Outcome.Changed(version, List.of(sum))),
              receipts.ofIncrement(
                  done.call(), done.level(), written.stored(), version, done.counter()));
    }
  }

  private void rejectWithoutQuorum(NodeCall call, String reason, List<NodeId> responders) {
    String message = String.format(Locale.ROOT, reason, responders.size(), terms.replicaCount());
    if (responders.stream().anyMatch(descriptor::isRebuilding)) {
      message += "; a replica that is being rebuilt counts only if all others respond";
    }
    call.refuseForNow(Result.Reason.QUORUM_NOT_REACHED, message);
  }

  /// Handles a retry whose lookup found no earlier attempt. An unconditional write is executed. A
  /// conditional write is not, because an earlier attempt may be in flight on another replica, and
  /// could evaluate the condition later with a different result.
  private void notFound(NodeCall call) {
    if (terms.needsPaxos(call) && !TableState.of(table).isReplaced()) {
      call.answer(new Result.Written(new Outcome.Unknown(Outcome.Cause.QUORUM_NOT_REACHED)), null);
    } else {
      execute.accept(call instanceof DeleteViews.ViewedDelete viewed ? viewed.confirmed() : call);
    }
  }

  void close() {
    closed = true;
    rounds.close();
    sync.close();
    early.forEach(call -> call.refuse(Result.Reason.DRAINING, "the replica is stopping"));
    early = List.of();
    asked.values().forEach(LeaderlessCalls::close);
    asked.clear();
  }

  private static void close(PendingCall pending) {
    if (pending.lookup() != null && pending.lookup().rejects(false)) {
      pending.call().answer(Result.Refused.LOOKUP_BLOCKED, null);
    } else if (pending.call().request().operation() instanceof Operation.Write) {
      pending
          .call()
          .answer(new Result.Written(new Outcome.Unknown(Outcome.Cause.DISCONNECTED)), null);
    } else {
      pending.call().refuse(Result.Reason.DRAINING, "the replica is stopping");
    }
  }
}

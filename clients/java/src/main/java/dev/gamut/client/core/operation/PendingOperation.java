package dev.gamut.client.core.operation;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.base.Release;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SiteScope;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.TableId;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RequestShape;
import dev.gamut.wire.Result;
import dev.gamut.wire.TableUse;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The state of an operation on one partition or node, from its submission to its reply.
public final class PendingOperation extends CatalogWaiter {
  /// The fixed overhead in bytes that is added to the size of each operation.
  private static final int COST_MIN = 128;

  /// The event that an operation waits for.
  enum State {
    CATALOG,
    CLIENT_ID,
    ANSWER,
    /// The operation is backing off until the time of its next attempt.
    RETRY,
    /// The write has succeeded, and its response is withheld; see [HeldResponse].
    HELD,
    DONE
  }

  final OperationDispatcher dispatcher;
  final Operation operation;
  final ReadTerms terms;
  final long deadlineNanos;
  final Consumer<Reply> done;
  final OutcomeTracker outcome;

  /// Cancels the operation before its deadline; null if it cannot be canceled.
  final @Nullable Cancellation cancellation;

  /// The bytes that this operation counts against the client's limits.
  final int cost;

  /// Whether this client must assign an operation ID, because the operation is not idempotent and
  /// its caller has supplied none.
  final boolean needsOperationId;

  /// The table and key; null if the operation does not address an item.
  final @Nullable Where where;

  /// The only replica that may receive the operation; null for any.
  final @Nullable NodeId replica;

  /// The kind, condition, consistency level and quorum of the application's original call, which
  /// are reported to the node. They can differ from those of this operation.
  private final RequestShape shape;

  State state = State.CATALOG;

  /// The node that receives the operation's only attempt; null if it is routed.
  @Nullable RequestChannel node;

  @Nullable OperationAttempt latest;

  /// The withheld response; null unless the state is `HELD`.
  @Nullable HeldResponse held;

  /// The replicas to which the caller has confined all attempts; null for any.
  public @Nullable SiteScope scope;

  /// Lets a transaction detect that one of its tables has been renamed or restored since it was
  /// first routed: such a table has a generation above this value. It is the catalog's highest
  /// generation at that time, or -1 before the first routing.
  long generation = -1;

  /// The tables' default TTLs to apply in the next attempt; null unless this is a write that has
  /// been routed.
  private @Nullable TableTtls ttls;

  /// The route of the partition that responded, for callers that need its key range.
  @Nullable public PartitionRoute answeredBy;

  /// The node that served the request; null without a receipt.
  @Nullable public NodeId servedBy;

  /// The caller's operation ID; null if this client assigns one.
  private final @Nullable OperationId name;

  /// The client ID that forms the operation ID together with `sequence`; null until the first
  /// attempt.
  @Nullable ClientId client;

  long sequence;

  /// How long before `begunNanos` the write was first sent, according to its caller. Replicas use
  /// it to detect retries. Null if they do not need it.
  private final @Nullable AttemptAge age;

  long submittedNanos;
  private long firstSentNanos;

  /// The route whose leader this operation is waiting for, if any.
  @Nullable PartitionRoute searching;

  /// When the latest attempt was made, or last timed out.
  long attemptAtNanos;

  /// When the operation was submitted, or last paused before a retry so that the event loop could
  /// process a cancellation by its caller. The next such pause is timed from here.
  long cancellationCheckNanos;

  int backoffs;
  int hintsFollowed;

  /// The number of attempts that were retried because a node did not know the user.
  int unknownUserRetries;

  /// In a leaderless partition, the node that a response has designated to execute this operation;
  /// otherwise null.
  @Nullable RequestChannel leader;

  /// Whether a node has rejected an attempt for lack of a quorum.
  boolean hasLackedQuorum;

  /// Whether the latest rejection was ignored because a newer attempt was already in flight. While
  /// this is set, no parallel attempt is sent. Otherwise a distant client would always have a newer
  /// attempt in flight, and would never act on a rejection.
  boolean hasIgnoredRejection;

  /// Whether the catalog was refreshed after a node denied access, to check whether the table's
  /// name now belongs to another table that the user may access.
  boolean hasVerifiedName;

  /// The longest time that a node took to report that it cannot check whether another attempt of
  /// this write was applied; 0 if no node has reported that. While nodes cannot check, retries
  /// fail.
  long blockedLookupNanos;

  /// Whether an attempt is in flight that a node may execute without checking for duplicates. No
  /// other attempt may be sent until it has ended, or the write could be applied twice; see
  /// [#transitNanos].
  boolean hasSoleAttempt;

  /// Whether this write needs a new operation ID. When the replicas of a counter table search
  /// inconclusively for earlier attempts, they promise never to execute that ID. The ID is replaced
  /// only once it is certain that no attempt was applied.
  boolean needsNewId;

  boolean retryCharged;

  /// Whether a retry was charged to the client's retry budget while this write's outcome was
  /// uncertain. The charge is refunded if an attempt determines the result.
  boolean isRefundable;

  /// The most recent error, for the message after a timeout.
  String lastError = "";

  /// Whether a replica rejected an attempt because it lacked writes that the session has seen. The
  /// final error message then reports this even if other errors followed.
  boolean missedSessionPast;

  /// The reason for `lastError` if it was a rejection; otherwise null.
  Result.@Nullable Reason lastRejection;

  /// Whether a retry would fail with the same error.
  boolean isPermanentError;

  PendingOperation(OperationDispatcher dispatcher, Spec spec, Consumer<Reply> done) {
    this.dispatcher = dispatcher;
    this.operation = spec.operation();
    this.needsOperationId = operation.kind().isNamed() && spec.name() == null;
    this.terms = spec.terms();
    this.deadlineNanos = spec.deadlineNanos();
    this.where = spec.where();
    this.name = spec.name();
    this.age = spec.age();
    this.submittedNanos = dispatcher.now();
    this.replica = spec.replica();
    this.cancellation = spec.cancellation();
    RequestShape stated = spec.stated();
    this.shape =
        stated != null ? stated : RequestShape.of(operation, terms.level(), terms.quorum());
    this.done = done;
    this.cost = COST_MIN + operation.size();
    this.outcome = new OutcomeTracker(operation);
  }

  /// The properties of an operation that are fixed when it is submitted.
  ///
  /// @param where the table and key; null if the operation does not address an item
  /// @param name the caller's operation ID; null if this client assigns one
  /// @param age how long ago the write was first sent, by which replicas detect a retry; null if
  ///   they do not need it
  /// @param replica the only replica that may receive the operation; null for any
  /// @param cancellation cancels the operation before its deadline; null if it cannot be canceled
  /// @param stated the kind, condition, consistency level and quorum of the application's original
  ///   call; null if `operation` and `terms` imply them
  public record Spec(
      Operation operation,
      ReadTerms terms,
      long deadlineNanos,
      @Nullable Where where,
      @Nullable OperationId name,
      @Nullable AttemptAge age,
      @Nullable NodeId replica,
      @Nullable Cancellation cancellation,
      @Nullable RequestShape stated) {
    public Spec(Operation operation, ReadTerms terms, long deadlineNanos, @Nullable Where where) {
      this(operation, terms, deadlineNanos, where, null, null, null, null, null);
    }

    public Spec named(@Nullable OperationId newName, @Nullable AttemptAge newAge) {
      return new Spec(
          operation, terms, deadlineNanos, where, newName, newAge, replica, cancellation, stated);
    }

    public Spec at(NodeId only) {
      return new Spec(
          operation, terms, deadlineNanos, where, name, age, only, cancellation, stated);
    }

    public Spec until(@Nullable Cancellation cancelled) {
      return new Spec(
          operation, terms, deadlineNanos, where, name, age, replica, cancelled, stated);
    }

    public Spec statedAs(RequestShape call) {
      return new Spec(
          operation, terms, deadlineNanos, where, name, age, replica, cancellation, call);
    }
  }

  /// The table and encoded key that an operation addresses. The table's ID distinguishes it from a
  /// later table with the same name.
  public record Where(String table, TableId id, PartitionBy order, Bytes encodedKey) {}

  /// Returns the specification of a replacement for this operation. It has the same deadline,
  /// operation ID and options, but executes `other` on the table and key `location`, on any
  /// replica.
  Spec spec(Operation other, Where location) {
    return new Spec(other, terms, deadlineNanos, location, name, age, null, cancellation, shape);
  }

  /// Makes the next attempt of a write take its default TTLs from the catalog `view`, if that is
  /// safe.
  ///
  /// Nodes recognize a retry only if it has the same TTLs as the earlier attempt. If such an
  /// attempt may have been applied, the write therefore switches to `view` only if that catalog's
  /// history of table changes differs, because [#revertTtls] can undo only the changes that the
  /// history records.
  void adoptTtls(CatalogView view) {
    TableTtls known = ttls;
    if (where == null || !operation.changes() || (known != null && known.view() == view)) {
      return;
    }
    if (known == null
        || outcome.isCertain()
        || !known.view().catalog().history().equals(view.catalog().history())) {
      ttls = new TableTtls(view, 0);
    }
  }

  /// Switches to the default TTLs from before a recent alteration of the table. Nodes recognize a
  /// retry only if it has the same TTLs as the earlier attempt. Returns false if there are no
  /// earlier TTLs to try.
  boolean revertTtls() {
    TableTtls earlier = ttls == null ? null : ttls.earlier(operation, table());
    ttls = earlier == null ? ttls : earlier;
    return earlier != null;
  }

  /// Returns the operation for the next attempt, with the tables' default TTLs filled in.
  Operation resolved() {
    return ttls == null ? operation : ttls.resolve(operation, table());
  }

  /// Describes the call to the node that serves it.
  TableUse use() {
    return new TableUse(dispatcher.api(), Release.CURRENT, terms.intent(), shape);
  }

  /// Returns whether the latest attempt was sent to a leaderless partition.
  boolean isOfLeaderless() {
    return latest != null && latest.route != null && latest.route.isLeaderless();
  }

  /// Continues a write that may have been applied, under the same operation ID.
  void continueFrom(PendingOperation earlier) {
    scope = earlier.scope;
    client = earlier.client;
    sequence = earlier.sequence;
    cancellationCheckNanos = earlier.cancellationCheckNanos;
    submittedNanos = earlier.submittedNanos;
    firstSentNanos = earlier.firstSentNanos;
    outcome.sent();
    outcome.lost(earlier.outcome.cause());
    earlier.client = null;
  }

  /// Returns whether this is a read that does not need the leader.
  boolean isForNearest() {
    return !operation.changes() && !isForLeader();
  }

  /// Returns whether only the partition's leader, if it has one, can execute the operation.
  boolean isForLeader() {
    return operation.changes()
        || switch (terms.level().rungs().getFirst().kind()) {
          case EVENTUAL, SESSION, BOUNDED -> false;
          case LINEARIZABLE, CAUSAL, REGULAR, ATOMIC, OF_TABLE -> true;
        };
  }

  /// Records that an attempt was sent.
  void sent(long nowNanos) {
    if (outcome.isCertain()) {
      firstSentNanos = nowNanos;
      hasSoleAttempt = blockedLookupNanos > 0 && age == null;
    }
    outcome.sent();
  }

  /// Returns false if the caller has stated that it sent the write before.
  boolean isCallersFirst() {
    return age == null || age.isFirst();
  }

  /// Returns the time since the first attempt that may have been applied, or 0 if there is none. A
  /// write with the caller's ID may also have been sent by other clients since its submission.
  long ageNanos(long nowNanos) {
    if (isCallersFirst() && outcome.isCertain()) {
      return 0;
    }
    return age == null || name == null
        ? Math.max(1, nowNanos - firstSentNanos)
        : Math.max(1, age.nanos() + nowNanos - submittedNanos);
  }

  /// Returns how long the first attempt of a write has been in transit, or 0 if nodes do not need
  /// to know. Another caller may have retried the write during that time.
  ///
  /// A node that receives a transit time executes the attempt without searching for other attempts,
  /// however late it arrives. The client also uses this if nodes have reported that they cannot
  /// search. To prevent a duplicate, it then sends no other attempt until this one is answered.
  long transitNanos(long nowNanos) {
    if (ageNanos(nowNanos) != 0) {
      return 0;
    }
    if (age == null) {
      return blockedLookupNanos > 0 ? 1 : 0;
    }
    return name == null ? 1 : Math.max(1, age.nanos() + nowNanos - submittedNanos);
  }

  /// Returns the table whose share of the client's capacity this operation uses.
  TableId table() {
    return where == null ? TableId.CATALOG : where.id();
  }

  /// Returns whether a node has received an attempt, and has not responded to it.
  public boolean hasUnansweredAttempt() {
    return outcome.outstanding() > 0;
  }

  public boolean isDone() {
    return state == State.DONE;
  }

  /// Returns the operation ID for an attempt, or `OperationId.NONE` for a read. All attempts use
  /// the same ID, unless `needsNewId` is set and none of them was applied.
  OperationId operationId(OperationAttempt attempt) {
    ClientId id = client;
    if (id == null) {
      return name == null ? OperationId.NONE : name;
    }
    if ((needsNewId && outcome.isCertain())
        || (attempt.earlier != null && Defect.RETRY_WITH_NEW_OPERATION_ID.isPlanted())) {
      needsNewId = false;
      id.finish(sequence);
      sequence = id.nextSequence();
    }
    return id.name(sequence);
  }

  @Override
  public void fire(long nowNanos) {
    dispatcher.steps().run(this, () -> dispatcher.timeouts().timerFired(this, nowNanos));
  }

  /// Ends the operation as if its deadline had passed.
  void expire() {
    if (!isDone()) {
      dispatcher.steps().run(this, () -> dispatcher.timeouts().expire(this, dispatcher.now()));
    }
  }

  @Override
  public void abandon() {
    dispatcher.abort(this);
  }

  @Override
  public void catalogRefreshed(long nowNanos) {
    dispatcher.steps().run(this, () -> dispatcher.catalogRefreshed(this, nowNanos));
  }

  @Override
  public void catalogRefused(Reply.Failed why) {
    dispatcher
        .steps()
        .run(
            this,
            () ->
                dispatcher.finish(
                    this, outcome.isCertain() ? why : OperationDispatcher.unknown(this)));
  }

  @Override
  public boolean awaitsCatalog() {
    return state == State.CATALOG;
  }
}

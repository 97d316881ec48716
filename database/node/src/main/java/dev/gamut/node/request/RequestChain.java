package dev.gamut.node.request;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.io.Caller;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Limit;
import dev.gamut.model.Limits;
import dev.gamut.model.Priority;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableId;
import dev.gamut.node.admission.Admission;
import dev.gamut.node.admission.RejectionCounters;
import dev.gamut.resilience.FairShareBulkhead;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.OperationKind;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Authorizes, validates and admits requests. Every interface and every mode uses the same ordered
/// list of stages, and a request that passes all of them is routed to a replica. Requests are
/// rejected here before anything is proposed; a retryable error specifies when to retry.
///
/// Each event loop has one chain, whose budget limits the bytes of its requests in flight.
public final class RequestChain {
  /// The memory that a request in flight uses in addition to its key and value, in bytes.
  private static final long REQUEST_OVERHEAD = 512;

  /// The minimum number of bytes that a request counts against the memory budget while it is queued
  /// because the node is busy. This limits the number of queued requests.
  private static final long HELD_SIZE_MIN = 2 << 10;

  private static final long RETRY_AFTER_MILLIS = 50;

  private static final Result.Refused MISSING_OPERATION_ID =
      Result.Refused.of(
          Result.Reason.BAD_REQUEST, "a write requires an operation id: request a client id first");

  private static final Result.Refused LOST =
      retryLater(Result.Reason.DRAINING, "the node was declared lost: use another node");

  private static final RarePath EARLY_CHARGE = new RarePath("admission.early-table-charge");
  private static final RarePath BUDGET_FULL = new RarePath("admission.budget-full");

  private final List<Stage> stages =
      List.of(this::authorize, this::checkLoad, this::validate, this::checkMode, this::admit);
  private final long budgetBytes;
  private final Admission admission;
  private RequestAuthorizer access;
  private NodeOperatingMode mode = NodeOperatingMode.RECOVERING;
  private boolean isCatalogRecovering;
  private String journalFault = "";
  private long usedBytes;
  private long heldBytes;
  private int briefCount;

  /// The bytes of requests in flight, by table. To avoid the cost of accounting, it omits the
  /// requests that were admitted while less than an eighth of the memory budget was in use.
  private final FairShareBulkhead<TableId> tables;

  /// The table whose share of the memory budget the last admitted request counts against; null if
  /// the request was not counted for a table.
  private @Nullable TableId charged;

  private long refusedCount;

  /// A check that every request must pass before it is executed.
  private interface Stage {
    /// Returns why a request is rejected, or null to let it pass.
    Result.@Nullable Refused check(Request request, Arrival arrival);

    /// The context in which a request arrived.
    ///
    /// @param caller the peer of the request's connection
    /// @param sizeBytes the request's charge against the budget
    record Arrival(Caller caller, NodeOperatingMode mode, long sizeBytes) {}
  }

  /// Creates the chain of checks for the requests of one event loop.
  ///
  /// @param budgetBytes the limit for requests in flight; each priority may use a fraction of it
  /// @param admission rejects requests while the node is overloaded
  /// @param access the access rules that apply until the first catalog is applied
  public RequestChain(long budgetBytes, Admission admission, RequestAuthorizer access) {
    this.budgetBytes = budgetBytes;
    this.access = access;
    this.admission = admission;
    this.tables = new FairShareBulkhead<>(Math.max(1, budgetBytes / 8 * 5));
  }

  public NodeOperatingMode mode() {
    return mode;
  }

  public void enter(NodeOperatingMode next) {
    mode = next;
  }

  /// Sets whether the node's catalog may be older than before its restart. If so, a request that
  /// fails authorization receives a retryable error, because the catalog may lack the privilege.
  public void setCatalogRecovering(boolean isRecovering) {
    isCatalogRecovering = isRecovering;
  }

  /// Sets the I/O error that rejections report in [NodeOperatingMode#UNWRITABLE].
  public void journalFault(String fault) {
    journalFault = fault;
  }

  public RequestAuthorizer access() {
    return access;
  }

  public void access(RequestAuthorizer next) {
    access = next;
  }

  public long budgetBytes() {
    return budgetBytes;
  }

  public long usedBytes() {
    return usedBytes;
  }

  public long refusedCount() {
    return refusedCount;
  }

  /// Returns the number of bytes that a request counts against the memory budget for requests in
  /// flight.
  public static long weigh(Request request) {
    Operation operation = request.operation();
    // A query requests a full page from every partition, but most of them return little.
    long size = operation instanceof Operation.Query ? 0 : operation.size();
    return REQUEST_OVERHEAD + size + expectedValueBytes(operation);
  }

  private static int expectedValueBytes(Operation operation) {
    return operation instanceof Operation.Write write
            && write.condition().ofItem() instanceof Condition.ValueIs(var expected)
        ? expected.bytes().length()
        : 0;
  }

  /// Returns the memory that a request occupies while it is queued. Unlike [#weigh], this excludes
  /// the memory for its response.
  public static long queuedBytes(Request request) {
    Operation operation = request.operation();
    if (operation instanceof Operation.Write
        || operation instanceof Operation.Get
        || operation instanceof Operation.OfTransaction
        || operation instanceof Operation.MigrationOperation) {
      return weigh(request);
    }
    ByteWriter encoded = new ByteWriter();
    operation.write(encoded);
    return REQUEST_OVERHEAD + encoded.size();
  }

  /// Returns why a request is rejected, or null if it is admitted. An admitted request counts
  /// against the budget until [#release].
  ///
  /// @param caller the peer of the request's connection
  public Result.@Nullable Refused admit(Caller caller, Request request) {
    long size = weigh(request);
    Stage.Arrival arrival = new Stage.Arrival(caller, mode, size);
    for (int i = 0; i < stages.size(); i++) {
      Result.Refused refused = stages.get(i).check(request, arrival);
      if (refused != null) {
        refusedCount++;
        return refused;
      }
    }
    usedBytes += size;
    briefCount += isBrief(request) ? 1 : 0;
    admission.admitted();
    return null;
  }

  /// Returns whether any requests are in flight that will complete soon, and that a shutdown should
  /// therefore wait for. It ignores those that may wait indefinitely for a change, a lock or a new
  /// catalog.
  public boolean hasBriefRequests() {
    return briefCount > 0;
  }

  private static boolean isBrief(Request request) {
    Operation operation = request.operation();
    return !(operation instanceof Operation.ReadChanges
        || operation instanceof Operation.OfLocks
        || operation instanceof Operation.NewestCatalog);
  }

  /// Records that a request which was not admitted has been queued until the node is less busy,
  /// instead of being rejected. Its memory is counted until [#resumed] is called.
  ///
  /// @param bytes the request's [#queuedBytes]
  public void held(long bytes) {
    refusedCount--;
    heldBytes += Math.max(HELD_SIZE_MIN, bytes);
  }

  public void resumed(long bytes) {
    heldBytes -= Math.max(HELD_SIZE_MIN, bytes);
  }

  /// Returns whether another request may be held until the node is less busy.
  public boolean canHoldRequest() {
    return usedBytes + heldBytes < budgetBytes / 2;
  }

  /// Returns the table that a request addresses; null for the catalog or an unknown table.
  public @Nullable TableId tableOf(Request request) {
    return admission.tableOf(request.envelope().partition());
  }

  /// Returns the table whose share of the memory budget the last admitted request counts against,
  /// or null if it was not counted for a table. Pass the result to [#release] when that request
  /// completes.
  public @Nullable TableId charged() {
    return charged;
  }

  /// Frees the bytes that a completed request has counted against the budget.
  ///
  /// @param chargedTo the result of [#charged] right after the request was admitted
  public void release(Request request, @Nullable TableId chargedTo) {
    long size = weigh(request);
    usedBytes -= size;
    briefCount -= isBrief(request) ? 1 : 0;
    if (chargedTo != null) {
      tables.release(chargedTo, size);
    }
    admission.served();
  }

  private Result.@Nullable Refused authorize(Request request, Stage.Arrival arrival) {
    Result.Refused refused = access.check(arrival.caller(), request);
    if (refused == null) {
      return null;
    }
    if (arrival.mode() == NodeOperatingMode.LOST && !(arrival.caller() instanceof Caller.Anybody)) {
      return LOST;
    }
    // A recovering node may not know all users yet, or their latest privileges.
    boolean mayLackUsers = arrival.mode() == NodeOperatingMode.RECOVERING || isCatalogRecovering;
    return mayLackUsers && !(arrival.caller() instanceof Caller.Anybody)
        ? retryLater(Result.Reason.RECOVERING, "the node is recovering; retry shortly")
        : access.response(request, refused);
  }

  /// Rejects a request if the node is overloaded. This stage precedes validation, so that such
  /// rejections remain cheap.
  private Result.@Nullable Refused checkLoad(Request request, Stage.Arrival arrival) {
    return admission.check(request.envelope());
  }

  private Result.@Nullable Refused validate(Request request, Stage.Arrival arrival) {
    String fault = sessionFault(request.envelope());
    if (fault != null) {
      return badRequest(fault);
    }
    return switch (request.operation()) {
      case Operation.Write write -> checkItem(request, write);
      case Operation.OfTransaction(TransactionRequest transactionRequest) ->
          checkTransaction(request, transactionRequest);
      case Operation.Get get -> checkKey(get.encodedKey().length());
      case CatalogChange.AlterTable(_, TableAlteration altered) -> badRequest(altered.fault());
      case Operation.PagedRead _,
          Operation.ReadChanges _,
          Operation.SnapshotOperation _,
          Operation.KeepChanges _,
          Operation.MigrationOperation _,
          CatalogChange _,
          Operation.NodeRead _,
          Operation.NewestCatalog _,
          Operation.OfLocks _ ->
          null;
    };
  }

  /// Returns why the session token of a request is invalid, or null.
  private static @Nullable String sessionFault(Envelope envelope) {
    try {
      if (!envelope.session().isEmpty()) {
        SessionNeed.decode(envelope.session());
      }
      return null;
    } catch (MalformedException e) {
      return "invalid session token: " + e.getMessage();
    }
  }

  private static Result.@Nullable Refused checkTransaction(
      Request request, TransactionRequest transactionRequest) {
    String fault = WriteRequestValidator.fault(transactionRequest, request.envelope().use());
    if (fault != null
        || !(transactionRequest instanceof TransactionRequest.Submitted transaction)) {
      return badRequest(fault);
    }
    if (request.envelope().operation().client() == 0) {
      // Participants identify a transaction by its operation id, even if it only reads.
      return MISSING_OPERATION_ID;
    }
    for (Step step : transaction.steps()) {
      Operation.Write write = step.write();
      Result.Refused refused =
          write == null ? checkKey(step.encodedKey().length()) : checkItem(request, write);
      if (refused != null) {
        return refused;
      }
    }
    return null;
  }

  private static Result.@Nullable Refused checkItem(Request request, Operation.Write write) {
    Result.Refused rejection = checkWrite(request, write);
    return rejection != null ? rejection : badRequest(write.fault());
  }

  private static Result.@Nullable Refused checkWrite(Request request, Operation.Write write) {
    if (request.envelope().operation().client() == 0) {
      return MISSING_OPERATION_ID;
    }
    String fault =
        write.condition().ofItem() instanceof Condition.ValueIs(var value) ? value.fault() : null;
    return fault != null
        ? badRequest("the expected value is " + fault)
        : checkKey(write.encodedKey().length());
  }

  /// Rejects an encoded key that is longer than the encoding of any valid key. This is only a
  /// coarse check, because encoding lengthens a key by a varying amount. The exact limit is checked
  /// where the key is decoded.
  private static Result.@Nullable Refused checkKey(int length) {
    return length <= 2 * Limits.KEY_SIZE_MAX + Key.PLACE_OVERHEAD
        ? null
        : badRequest(Limit.KEY.exceededBy("the key"));
  }

  /// Returns a `BAD_REQUEST` error with the given message, or null if the message is null.
  private static Result.@Nullable Refused badRequest(@Nullable String fault) {
    return fault == null ? null : Result.Refused.of(Result.Reason.BAD_REQUEST, fault);
  }

  private Result.Refused readOnly() {
    return retryLater(
        Result.Reason.READ_ONLY,
        journalFault.isEmpty()
            ? "the node's disk is full: it accepts only reads and deletes until space is freed"
            : "the node cannot write its journal, and accepts only reads and deletes until this"
                + " error is corrected: "
                + journalFault);
  }

  private Result.@Nullable Refused checkMode(Request request, Stage.Arrival arrival) {
    return switch (arrival.mode()) {
      case NORMAL, CATCHING_UP, CATALOG_QUARANTINED -> null;
      case FULL, UNWRITABLE, CATCHING_UP_READ_ONLY ->
          OperationKind.needsDiskSpace(request.operation()) ? readOnly() : null;
      case LOST -> isStatusForOperator(request, arrival.caller()) ? null : LOST;
      case RECOVERING ->
          request.operation() instanceof Operation.NodeRead
              ? null
              : retryLater(Result.Reason.RECOVERING, "the node is recovering; retry shortly");
      case DRAINING ->
          request.operation() instanceof Operation.NodeRead
              ? null
              : retryLater(Result.Reason.DRAINING, "the node is shutting down");
    };
  }

  /// Returns whether a request asks for the node's status with all privileges, rather than as a
  /// particular user. A node that was declared lost serves only such status requests: a status
  /// contains item keys, and the node's list of users is too outdated to decide who may see them.
  private static boolean isStatusForOperator(Request request, Caller caller) {
    return request.operation() instanceof Operation.GetStatus
        && !(caller instanceof Caller.User)
        && RequestAuthorizer.isTrusted(request.envelope().principal());
  }

  private Result.@Nullable Refused admit(Request request, Stage.Arrival arrival) {
    Priority priority = request.envelope().priority();
    // Each priority may fill a fraction of the budget, so control traffic passes even when
    // interactive work has filled its share.
    long share =
        switch (priority) {
          case CONTROL -> budgetBytes;
          case INTERACTIVE -> budgetBytes / 8 * 7;
          case BATCH -> budgetBytes / 2;
          case BACKGROUND -> budgetBytes / 4;
        };
    // With many loops, a valid request can need most of a loop's share, or more than all of it. It
    // passes when half of the share is free, so at most one such request is in flight.
    long needed = Math.min(arrival.sizeBytes(), share / 2);
    if (usedBytes + needed > share || BUDGET_FULL.isTaken()) {
      admission.refused().add(priority, RejectionCounters.Cause.MEMORY, 1);
      return retryLater(Result.Reason.OVERLOADED, "the node has too many requests in flight");
    }
    return chargeTable(request, arrival.sizeBytes());
  }

  /// Counts a request against its table's share of the memory budget, or returns a rejection if
  /// that share is used up. A table whose requests hang thus cannot use the whole budget. While
  /// most of the budget is free, requests are not counted by table, which avoids the cost of
  /// accounting.
  private Result.@Nullable Refused chargeTable(Request request, long sizeBytes) {
    charged = null;
    Priority priority = request.envelope().priority();
    if (priority == Priority.CONTROL || (usedBytes < budgetBytes / 8 && !EARLY_CHARGE.isTaken())) {
      return null;
    }
    TableId table = admission.tableOf(request.envelope().partition());
    if (table == null) {
      return null;
    }
    if (!tables.tryTake(table, sizeBytes)) {
      admission.refused().add(priority, RejectionCounters.Cause.TABLE_MEMORY, 1);
      return retryLater(Result.Reason.OVERLOADED, "this table has too many requests in flight");
    }
    charged = table;
    return null;
  }

  private static Result.Refused retryLater(Result.Reason reason, String message) {
    return new Result.Refused(reason, message, RETRY_AFTER_MILLIS, null);
  }
}

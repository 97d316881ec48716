package dev.gamut.client;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.WriteFailure;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.FailureReason;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.Refusal;
import dev.gamut.model.internal.DuplicateValue;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The base class of the exceptions that report a failed call. The message states what failed, the
/// cause and the remedy.
///
/// After an [UnknownOutcomeException], a [BrokenException] or an [InterruptedCallException], a
/// write may have been applied. Every other subclass guarantees that nothing was changed.
public abstract sealed class GamutException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Refusal refusal;

  GamutException(Refusal refusal, String message) {
    super(message);
    this.refusal = refusal;
  }

  /// Returns the error's entry in the list that all APIs share, which gives its HTTP and gRPC
  /// codes, whether to retry, and the recommended action.
  public final Refusal refusal() {
    return refusal;
  }

  /// Thrown when no node could execute the call before its deadline. Nothing was changed, and a
  /// later retry may succeed.
  public static sealed class UnavailableException extends GamutException {
    private static final long serialVersionUID = 1;

    UnavailableException(String message) {
      this(Refusal.UNAVAILABLE, message);
    }

    private UnavailableException(Refusal refusal, String message) {
      super(refusal, message);
    }
  }

  /// Thrown when every attempt of a transaction conflicted with concurrent writes to the same
  /// items. This indicates contention, not a node failure. Increase the deadline or reduce the
  /// number of writers per item.
  public static final class TransactionConflictException extends UnavailableException {
    private static final long serialVersionUID = 1;

    TransactionConflictException(String message) {
      super(Refusal.TRANSACTION_CONFLICT, message);
    }
  }

  /// Thrown when a [Snapshot] can no longer be read: it was closed, its lease expired, a node that
  /// held part of it restarted, or a table was migrated or dropped. Take a new snapshot.
  public static final class SnapshotLostException extends UnavailableException {
    private static final long serialVersionUID = 1;

    SnapshotLostException(String cause) {
      super("the snapshot is no longer available (" + cause + "); take a new snapshot");
    }
  }

  /// Thrown when the client's addresses lead only to another cluster, as after disaster recovery. A
  /// client never switches clusters: close it and connect again.
  public static final class ClusterReplacedException extends UnavailableException {
    private static final long serialVersionUID = 1;

    ClusterReplacedException(String message) {
      super(message);
    }
  }

  /// Thrown when the cluster or this client is overloaded. The call was not executed.
  public static final class OverloadedException extends GamutException {
    private static final long serialVersionUID = 1;

    OverloadedException(String message) {
      super(Refusal.OVERLOADED, message);
    }
  }

  /// Thrown when the table does not exist. The message suggests a similar name, if there is one.
  public static final class NoSuchTableException extends GamutException {
    private static final long serialVersionUID = 1;

    NoSuchTableException(String message) {
      super(Refusal.NO_SUCH_TABLE, message);
    }
  }

  /// Thrown when a table with the given name already exists. From [Gamut#openTable], the message
  /// describes how it differs from the requested definition.
  public static final class TableExistsException extends GamutException {
    private static final long serialVersionUID = 1;

    TableExistsException(String message) {
      super(Refusal.TABLE_EXISTS, message);
    }
  }

  /// Thrown when a key, value, batch, page or deadline exceeds a limit, which the message states.
  /// Nothing was changed.
  public static final class LimitException extends GamutException {
    private static final long serialVersionUID = 1;

    LimitException(String message) {
      super(Refusal.LIMIT_EXCEEDED, message);
    }
  }

  /// Thrown when the table has no index with the given name.
  public static final class NoSuchIndexException extends GamutException {
    private static final long serialVersionUID = 1;

    NoSuchIndexException(String message) {
      super(Refusal.NO_SUCH_INDEX, message);
    }
  }

  /// Thrown when the table already has an index with the given name.
  public static final class IndexExistsException extends GamutException {
    private static final long serialVersionUID = 1;

    IndexExistsException(String message) {
      super(Refusal.INDEX_EXISTS, message);
    }
  }

  /// Thrown when the request is invalid. Retrying it, on any node, does not help.
  public static final class BadRequestException extends GamutException {
    private static final long serialVersionUID = 1;

    BadRequestException(String message) {
      this(Refusal.INVALID_REQUEST, message);
    }

    private BadRequestException(Refusal refusal, String message) {
      super(refusal, message);
    }
  }

  /// Thrown when a lock did not become available in time. The message identifies its holders.
  public static final class LockBusyException extends GamutException {
    private static final long serialVersionUID = 1;

    LockBusyException(String message) {
      super(Refusal.LOCK_HELD, message);
    }
  }

  /// Thrown when the table's strategy does not support the requested consistency level. The message
  /// lists the supported levels.
  public static final class LevelNotOfferedException extends GamutException {
    private static final long serialVersionUID = 1;

    LevelNotOfferedException(String message) {
      super(Refusal.LEVEL_NOT_OFFERED, message);
    }
  }

  /// Thrown when an unconditional write is sent to a table that accepts only conditional writes.
  public static final class ConditionRequiredException extends GamutException {
    private static final long serialVersionUID = 1;

    ConditionRequiredException(String message) {
      super(Refusal.CONDITION_REQUIRED, message);
    }
  }

  /// Thrown when a write's fencing token is stale because a later holder of the lock has already
  /// written. Stop the work and acquire the lock again. See [WriteOptions#fencedBy].
  public static final class FencedException extends GamutException {
    private static final long serialVersionUID = 1;

    FencedException(String message) {
      super(Refusal.FENCED, message);
    }
  }

  /// Thrown when a transaction is aborted because the condition of a write is not satisfied or a
  /// change cannot be applied. Nothing was changed, and retrying does not help.
  public static sealed class TransactionRefusedException extends GamutException {
    private static final long serialVersionUID = 1;
    private final String table;
    private final transient @Nullable Key key;
    private final FailureReason reason;

    TransactionRefusedException(String why, WriteFailure failure) {
      this("transaction aborted", why, failure);
    }

    private TransactionRefusedException(String outcome, String why, WriteFailure failure) {
      super(Refusal.CONDITION_NOT_MET, outcome + ": " + why + "; " + failure.advice());
      this.table = Objects.requireNonNullElse(failure.table(), "");
      this.key = failure.key();
      this.reason = failure.reason();
    }

    /// Returns why the transaction was aborted, such as [FailureReason#BOUND] for an item that is
    /// sold out.
    public FailureReason reason() {
      return reason;
    }

    /// Returns the table of the item that could not be written. Empty if no single item caused the
    /// failure, for example if the transaction is too large.
    public Optional<String> table() {
      return table.isEmpty() ? Optional.empty() : Optional.of(table);
    }

    /// Returns the key of the item that could not be written, or empty if no single item caused the
    /// failure.
    public Optional<Key> key() {
      return Optional.ofNullable(key);
    }
  }

  /// Thrown when a write or transaction would give a document a value that another document has in
  /// a unique index. Nothing was changed. In a transaction, [#table] and [#key] identify the item
  /// that could not be written; for a single write, they are empty.
  public static final class DuplicateValueException extends TransactionRefusedException {
    private static final long serialVersionUID = 1;
    private final String index;

    /// The existing key is stored as arrays, which are serializable.
    private final byte[] partitionKey;

    private final byte[] sortKey;

    /// Creates the exception for a single write.
    DuplicateValueException(DuplicateValue duplicate) {
      this(
          "not applied",
          duplicate.reason(),
          WriteFailure.of(WriteFailure.reason(duplicate.reason())),
          duplicate);
    }

    /// Creates the exception for a transaction.
    DuplicateValueException(String why, WriteFailure failure, DuplicateValue duplicate) {
      this("transaction aborted", why, failure, duplicate);
    }

    private DuplicateValueException(
        String outcome, String why, WriteFailure failure, DuplicateValue duplicate) {
      super(outcome, why, failure);
      index = duplicate.index();
      partitionKey = duplicate.existing().partitionKey().toByteArray();
      sortKey = duplicate.existing().sortKey().toByteArray();
    }

    /// Returns the name of the unique index.
    public String index() {
      return index;
    }

    /// Returns the key of the document that already has the value.
    public Key existingKey() {
      return new Key(Bytes.wrap(partitionKey), Bytes.wrap(sortKey));
    }
  }

  /// Thrown when this client is not authorized to make the request.
  public static final class ForbiddenException extends GamutException {
    private static final long serialVersionUID = 1;

    ForbiddenException(String message) {
      super(Refusal.FORBIDDEN, message);
    }
  }

  /// Thrown when the requested changes are no longer retained. The reader has missed changes and
  /// may have to read the whole table again.
  public static final class ChangesGoneException extends GamutException {
    private static final long serialVersionUID = 1;
    private final String oldest;

    ChangesGoneException(String message, ChangePosition oldest) {
      super(Refusal.CHANGES_GONE, message);
      this.oldest = oldest.toString();
    }

    /// Returns the oldest retained position, from which reading can resume.
    public ChangePosition position() {
      return ChangePosition.parse(oldest);
    }
  }

  /// Thrown when the client has been closed.
  public static final class ClosedException extends GamutException {
    private static final long serialVersionUID = 1;

    ClosedException(String message) {
      super(Refusal.UNAVAILABLE, message);
    }
  }

  /// Thrown when the leader's disk is full. The call was not executed. The node accepts only reads
  /// and deletes until space is available.
  public static final class ReadOnlyException extends GamutException {
    private static final long serialVersionUID = 1;

    ReadOnlyException(String message) {
      super(Refusal.READ_ONLY, message);
    }
  }

  /// Thrown when a bug in the client ended the call. A write may have been applied. Other calls are
  /// not affected, unless the message says that the client has stopped. Include the cause in a bug
  /// report.
  public static final class BrokenException extends GamutException {
    private static final long serialVersionUID = 1;

    /// @param hasStopped whether the client answers nothing more
    BrokenException(Throwable cause, boolean hasStopped) {
      super(
          Refusal.INTERNAL,
          hasStopped
              ? "the client has stopped after an internal error ("
                  + cause
                  + "); writes in flight may have been applied; close the client and connect"
                  + " again"
              : "the call failed because of a bug in the client ("
                  + cause
                  + "); a write may have been applied; other calls are not affected");
      initCause(cause);
    }
  }

  /// Thrown when an operation may have been applied, or may still be applied. It is applied at most
  /// once. Read the current state before retrying.
  ///
  /// Methods that do not return a [WriteResult] report an unknown outcome this way, including
  /// catalog changes, transactions, the writes of [Documents], [Table#update] and [Table#merge].
  public static sealed class UnknownOutcomeException extends GamutException {
    private static final long serialVersionUID = 1;
    private final Outcome.Cause cause;

    UnknownOutcomeException(Outcome.Cause cause) {
      this(
          cause,
          "the outcome is unknown ("
              + cause
              + "); check whether the operation was applied before you retry it");
    }

    UnknownOutcomeException(Outcome.Cause cause, String message) {
      super(Refusal.UNKNOWN_OUTCOME, message);
      this.cause = cause;
    }

    /// Returns the reason why the outcome is unknown.
    public Outcome.Cause outcomeCause() {
      return cause;
    }
  }

  /// Thrown when [Table#deleteRange(KeyRange)] fails after it has, or may have, deleted some items.
  /// [#getCause] returns the failure; unless that is an unknown outcome, [#outcomeCause] is
  /// `TIMED_OUT`. It is safe to resume or repeat the call.
  public static final class IncompleteRangeDeleteException extends UnknownOutcomeException {
    private static final long serialVersionUID = 1;

    private final long deleted;
    private final String token;

    IncompleteRangeDeleteException(
        String message, GamutException cause, long deleted, String token) {
      super(
          cause instanceof UnknownOutcomeException unknown
              ? unknown.outcomeCause()
              : Outcome.Cause.TIMED_OUT,
          message);
      initCause(cause);
      this.deleted = deleted;
      this.token = token;
    }

    /// Returns the number of items that the call certainly deleted. It may have deleted more.
    public long deleted() {
      return deleted;
    }

    /// Returns the token with which any client can resume the delete of the same range and filter.
    public String token() {
      return token;
    }
  }

  /// Thrown when the calling thread is interrupted. The thread's interrupt status remains set. If
  /// the thread was waiting for a response, a write is not retried, but may still be applied.
  public static final class InterruptedCallException extends GamutException {
    private static final long serialVersionUID = 1;

    InterruptedCallException(String message) {
      super(Refusal.UNKNOWN_OUTCOME, message);
    }
  }

  /// Whether the same call may go well later without anybody changing it: the cluster was out of
  /// reach, busy or without room. For work that does no harm when it is done again.
  final boolean mayPass() {
    return this instanceof UnknownOutcomeException
        || (refusal.retry() == Refusal.Retry.LATER
            && !(this instanceof ClosedException || this instanceof ClusterReplacedException));
  }

  static GamutException of(Failure failure) {
    String message = failure.message();
    return switch (failure.reason()) {
      case UNAVAILABLE, NAME_STILL_SERVED -> new UnavailableException(message);
      case CLUSTER_REPLACED -> new ClusterReplacedException(message);
      case OVERLOADED -> new OverloadedException(message);
      case READ_ONLY -> new ReadOnlyException(message);
      case NO_SUCH_TABLE -> new NoSuchTableException(message);
      case TABLE_EXISTS -> new TableExistsException(message);
      case NO_SUCH_INDEX -> new NoSuchIndexException(message);
      case INDEX_EXISTS -> new IndexExistsException(message);
      case LIMIT -> new LimitException(message);
      case BAD_REQUEST, OPERATION_ID_REUSED ->
          new BadRequestException(failure.reason().refusal(), message);
      case LEVEL_NOT_OFFERED -> new LevelNotOfferedException(message);
      case CONDITION_REQUIRED -> new ConditionRequiredException(message);
      case FENCED -> new FencedException(message);
      case FORBIDDEN -> new ForbiddenException(message);
      case CHANGES_GONE -> new ChangesGoneException(message, ChangePosition.START);
      case CLOSED -> new ClosedException(message);
      case TRANSACTION_ABORTED -> new TransactionConflictException(message);
    };
  }
}

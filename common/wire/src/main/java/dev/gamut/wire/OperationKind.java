package dev.gamut.wire;

import static dev.gamut.wire.OperationKind.Disk.ANY_DISK;
import static dev.gamut.wire.OperationKind.Disk.NEEDS_SPACE;
import static dev.gamut.wire.OperationKind.Repetition.IDEMPOTENT;
import static dev.gamut.wire.OperationKind.Repetition.ONCE;
import static dev.gamut.wire.OperationKind.Subject.ITEMS;

import java.util.List;

/// The kinds of [Operation]s, with the properties that all operations of a kind share. Nodes count
/// requests by kind, so the names are metric labels.
public enum OperationKind {
  GET(IDEMPOTENT, ANY_DISK, ITEMS),
  PUT(ONCE, NEEDS_SPACE, ITEMS),
  DELETE(ONCE, ANY_DISK, ITEMS),
  UPDATE(ONCE, NEEDS_SPACE, ITEMS),
  TRANSACT(ONCE, NEEDS_SPACE, ITEMS),
  /// The requests between partition leaders after a transaction is decided.
  END_TRANSACTION(IDEMPOTENT, ANY_DISK),
  SCAN(IDEMPOTENT, ANY_DISK, ITEMS),
  QUERY(IDEMPOTENT, ANY_DISK, ITEMS),
  READ_CHANGES(IDEMPOTENT, ANY_DISK),
  KEEP_CHANGES(IDEMPOTENT, ANY_DISK),
  CUT(IDEMPOTENT, ANY_DISK),
  READ_VIEW(IDEMPOTENT, ANY_DISK),
  CREATE_INDEX(ONCE, NEEDS_SPACE),
  DROP_INDEX(ONCE, ANY_DISK),
  CREATE_TABLE(ONCE, NEEDS_SPACE),
  DROP_TABLE(ONCE, ANY_DISK),
  FORGET_TABLE(IDEMPOTENT, ANY_DISK),
  ALTER_TABLE(ONCE, ANY_DISK),
  RENAME_TABLE(ONCE, ANY_DISK),
  PREPARE_NAME_CHANGE(ONCE, ANY_DISK),
  /// The catalog changes of a restore. Its items are loaded with [#ADOPT].
  RESTORE_TABLE(ONCE, ANY_DISK),
  COPY_TABLE(ONCE, NEEDS_SPACE),
  PROCEED_COPY(IDEMPOTENT, ANY_DISK),
  /// Loads items into the target table of a migration or restore, with their versions.
  ADOPT(IDEMPOTENT, NEEDS_SPACE),
  /// The steps of a migration's cutover.
  SWITCH_TABLE(IDEMPOTENT, ANY_DISK),
  SET_FLAG(ONCE, ANY_DISK),
  REMOVE_FLAG(ONCE, ANY_DISK),
  SET_USER(ONCE, ANY_DISK),
  REMOVE_USER(ONCE, ANY_DISK),
  COUNT_FROM(IDEMPOTENT, ANY_DISK),
  /// Creates the partitions of a table whose split points are chosen at its first use.
  CUT_TABLE(IDEMPOTENT, NEEDS_SPACE),
  MOVE_REPLICA(IDEMPOTENT, ANY_DISK),
  RESIZE_PARTITION(IDEMPOTENT, ANY_DISK),
  ADVANCE_MOVE(IDEMPOTENT, ANY_DISK),
  REBUILD_REPLICA(IDEMPOTENT, ANY_DISK),
  REBUILT(IDEMPOTENT, ANY_DISK),
  ANNOUNCE_MEMBER(IDEMPOTENT, ANY_DISK),
  ADD_MEMBER(IDEMPOTENT, NEEDS_SPACE),
  SET_MEMBER_STATE(IDEMPOTENT, ANY_DISK),
  REMOVE_MEMBER(IDEMPOTENT, ANY_DISK),
  MEMBER_JOINED(IDEMPOTENT, ANY_DISK),
  GRANT_CLIENT(IDEMPOTENT, ANY_DISK),
  GET_CATALOG(IDEMPOTENT, ANY_DISK),
  GET_STATUS(IDEMPOTENT, ANY_DISK),
  GET_CONFLICTS(IDEMPOTENT, ANY_DISK),
  LOCK(IDEMPOTENT, ANY_DISK),
  CHOOSE_LEADER(IDEMPOTENT, ANY_DISK),
  SCHEDULE_BACKUPS(IDEMPOTENT, ANY_DISK);

  enum Repetition {
    /// Executing the operation twice has the same effect as executing it once.
    IDEMPOTENT,
    /// The operation has an operation ID, by which a node recognizes a retry and applies it only
    /// once.
    ONCE
  }

  enum Disk {
    ANY_DISK,
    /// A node whose disk is full rejects the operation; see [OperationKind#needsDiskSpace].
    NEEDS_SPACE
  }

  enum Subject {
    /// The operation reads or writes items for an application, and does not wait for an event.
    ITEMS,
    OTHER
  }

  private final Repetition repetition;
  private final Disk disk;
  private final Subject subject;

  OperationKind(Repetition repetition, Disk disk) {
    this(repetition, disk, Subject.OTHER);
  }

  OperationKind(Repetition repetition, Disk disk, Subject subject) {
    this.subject = subject;
    this.repetition = repetition;
    this.disk = disk;
  }

  /// Returns whether the duration of such operations counts toward the latency of their table.
  public boolean isTimed() {
    return subject == ITEMS;
  }

  /// Returns whether operations of this kind require an operation ID, by which a node recognizes a
  /// retry.
  public boolean isNamed() {
    return repetition == ONCE;
  }

  /// Returns whether a node with a full disk rejects an operation. It accepts a transaction that
  /// only reads and deletes, and a batch that also stores a few Redis replies.
  public static boolean needsDiskSpace(Operation operation) {
    return switch (operation) {
      case Operation.OfTransaction(TransactionRequest.Batch batch) ->
          storesMoreThanReplies(batch.steps());
      case Operation.OfTransaction(TransactionRequest.Submitted all) -> storesAny(all.steps());
      case Operation.OfTransaction(TransactionRequest.Prepare prepare) ->
          storesAny(prepare.steps());
      case Operation.OfTransaction(TransactionRequest.Decide decide) -> storesAny(decide.steps());
      default -> operation.kind().disk == NEEDS_SPACE;
    };
  }

  private static boolean storesMoreThanReplies(List<TransactionRequest.Step> steps) {
    long bytes = 0;
    for (TransactionRequest.Step step : steps) {
      if (step.write() instanceof Operation.Put put && RedisItems.holdsReplies(put.encodedKey())) {
        bytes += put.value().bytes().length();
      } else if (storesAny(List.of(step))) {
        return true;
      }
    }
    return bytes > TransactionRequest.FULL_DISK_BATCH_BYTES_MAX;
  }

  private static boolean storesAny(List<TransactionRequest.Step> steps) {
    return steps.stream()
        .map(TransactionRequest.Step::write)
        .anyMatch(write -> write != null && needsDiskSpace(write));
  }

  static OperationKind of(TransactionRequest request) {
    return switch (request) {
      case TransactionRequest.Submitted unused -> TRANSACT;
      case TransactionRequest.Prepare unused -> TRANSACT;
      case TransactionRequest.Decide unused -> TRANSACT;
      case TransactionRequest.Abort unused -> END_TRANSACTION;
      case TransactionRequest.Finish unused -> END_TRANSACTION;
      case TransactionRequest.FinishAll unused -> END_TRANSACTION;
      case TransactionRequest.Release unused -> END_TRANSACTION;
      case TransactionRequest.Forget unused -> END_TRANSACTION;
      case TransactionRequest.AwaitTurn unused -> END_TRANSACTION;
      case TransactionRequest.Close unused -> END_TRANSACTION;
      case TransactionRequest.Resolve unused -> END_TRANSACTION;
      case TransactionRequest.DefineIndexes unused -> END_TRANSACTION;
    };
  }

  static OperationKind of(CatalogChange.MemberChange change) {
    return switch (change) {
      case CatalogChange.AddMember unused -> ADD_MEMBER;
      case CatalogChange.SetMemberState unused -> SET_MEMBER_STATE;
      case CatalogChange.RemoveMember unused -> REMOVE_MEMBER;
      case CatalogChange.MemberJoined unused -> MEMBER_JOINED;
    };
  }
}

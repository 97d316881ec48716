package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Condition;
import dev.gamut.model.OperationId;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import dev.gamut.wire.TransactionRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A command in a partition's log, which its state machine executes.
///
/// The encoding is `format u8 · epoch varint · operation id · operation`, with the last two as on
/// the wire. Replaying an old log must give the same result as before, so every change to the rules
/// adds a format. The format constants list what each one added. Formats 4 and 5 are not commands,
/// see [LogEntry].
///
/// A command of any format may contain a fencing token, which release 0.1.0 cannot read.
///
/// @param epoch the partition's epoch when the command was proposed; checked again when it is
///   applied
/// @param retainsFences whether the partition stops evicting fencing tokens, see
///   [#retainingFences]; adds 64 to the format
/// @param conclusion the commit attempt that this command decides, or null. It adds 32 to the
///   format and follows the operation. Requires cluster version 1
public record Command(
    long epoch,
    OperationId id,
    Operation operation,
    int format,
    boolean retainsFences,
    @Nullable Conclusion conclusion) {

  /// The flag in the format byte of a command with a [Conclusion].
  private static final int CONCLUDES = 32;

  /// The flag in the format byte that stops the eviction of fencing tokens, see [#retainingFences].
  private static final int RETAINS_FENCES = 64;

  /// The original format, for any operation. An expected document is compared byte for byte.
  private static final int FORMAT = 1;

  /// A write whose condition expects a document, which is compared as JSON.
  private static final int FORMAT_COMPARING_JSON = 2;

  /// Like format 1, for a retried unconditional write to a single-leader table, which an earlier
  /// leader may also have received.
  private static final int FORMAT_RETRY = 3;

  /// The format that revises the following three rules, and the last that release 0.4.0 supports.
  ///
  /// - The fingerprint of a document update omits what was added from the table's settings, so a
  ///   retry is recognized after the table is altered.
  /// - A transaction step is evaluated only against the log and the items. [Format1Transactions]
  ///   evaluates those in format 1.
  /// - A dropped table retains its partitions until their transactions finish.
  public static final int FORMAT_REVISED_RULES = 6;

  /// The format of a catalog change that starts an online migration. In this format, the target
  /// table records the source's [dev.gamut.model.TableIdentity], by which it recognizes retries of
  /// the source's writes, and the source table records the state of the cutover.
  public static final int FORMAT_IDENTITY = 7;

  /// The format of a transaction's prepare step. It follows the rules of [#FORMAT_REVISED_RULES],
  /// except that the outcome is stored with timestamp 0. If a migration merges a participant's and
  /// the coordinator's partitions, both have an outcome for the same operation ID, and the
  /// coordinator's then takes precedence. See [MigratedWriteOutcome].
  public static final int FORMAT_UNTIMED_PREPARE = 8;

  /// Like formats 6 and 7, for any catalog change. From the first such command on, the catalog
  /// tracks [dev.gamut.model.PendingReplicas].
  public static final int FORMAT_PENDING_REPLICAS = 9;

  /// Like format 6, with two changes to two-phase commit. A finish step gives expiring values the
  /// timestamp of the prepare. A decide step with other participants stores no abort if the table
  /// is dropped or locked for a cutover. Requires cluster version 1.
  private static final int FORMAT_REVISED_STEP = 10;

  /// The format of a command that makes every replica open a read-only view of its items at this
  /// log position, for a consistent read of tables (a snapshot). Requires cluster version 1.
  private static final int FORMAT_VIEW = 11;

  /// The last format that this release supports.
  public static final int LAST_FORMAT = FORMAT_VIEW;

  public Command(long epoch, OperationId id, Operation operation) {
    this(epoch, id, operation, format(operation));
  }

  public Command(long epoch, OperationId id, Operation operation, int format) {
    this(epoch, id, operation, format, false, null);
  }

  private static int format(Operation operation) {
    return switch (operation) {
      case Operation.Write write when !write.derivesValue() ->
          expectsDocument(write) ? FORMAT_COMPARING_JSON : FORMAT;
      case Operation.Write _ -> FORMAT_REVISED_RULES;
      case Operation.SnapshotOperation _ -> FORMAT_VIEW;
      case CatalogChange.MigrateTable _ -> FORMAT_IDENTITY;
      case Operation.OfTransaction(TransactionRequest.Prepare _) -> FORMAT_UNTIMED_PREPARE;
      case Operation.OfTransaction _, CatalogChange.DropTable _ -> FORMAT_REVISED_RULES;
      default -> FORMAT;
    };
  }

  private static boolean expectsDocument(Operation.Write write) {
    return write.condition().ofItem() instanceof Condition.ValueIs(Value expected)
        && expected.kind() == Value.Kind.DOCUMENT;
  }

  /// Returns this unconditional write, marked as a retry that an earlier leader may have received.
  public Command asRetry() {
    return new Command(epoch, id, operation, FORMAT_RETRY);
  }

  /// Returns whether this is a transaction's prepare step whose outcome is stored with timestamp 0,
  /// so that the coordinator's outcome takes precedence if a migration merges their partitions.
  public boolean isUntimedPrepare() {
    return format == FORMAT_UNTIMED_PREPARE;
  }

  /// Returns this command in the newer format `FORMAT_REVISED_STEP` if it is the finish step of a
  /// two-phase commit, or a decide step with other participants. Returns any other command
  /// unchanged.
  public Command asRevisedStep() {
    return operation instanceof Operation.OfTransaction(var step)
            && (step instanceof TransactionRequest.Finish
                || step instanceof TransactionRequest.FinishAll
                || (step instanceof TransactionRequest.Decide decide && !decide.others().isEmpty()))
        ? new Command(epoch, id, operation, FORMAT_REVISED_STEP)
        : this;
  }

  /// Returns a copy of this command that makes the partition permanently retain every lock's
  /// fencing token, instead of evicting the lowest ones. A command without fencing tokens is
  /// returned unchanged. Requires cluster version 1.
  public Command retainingFences() {
    return PartitionFencingTokens.locksOf(operation).isEmpty()
        ? this
        : new Command(epoch, id, operation, format, true, conclusion);
  }

  /// Returns a copy of this command that also decides a commit attempt.
  public Command concluding(Conclusion attempt) {
    return new Command(epoch, id, operation, format, retainsFences, attempt);
  }

  /// Returns whether this is the prepare step of an attempt that is not deduplicated.
  boolean isVoting() {
    return operation instanceof Operation.OfTransaction(TransactionRequest.Prepare prepare)
        && prepare.voting() != null;
  }

  /// Returns the index rows that this command is expected to change.
  List<RowChange> expectedRows() {
    return conclusion == null ? List.of() : conclusion.changes();
  }

  /// Returns whether this is a step of a two-phase commit whose transaction can be retried with the
  /// same operation ID if the step is rejected because its table is dropped or locked for a
  /// cutover. For such a step, the partition does not store the rejection as an abort.
  boolean isRestartable() {
    return operation instanceof Operation.OfTransaction(var step)
        && (isVoting()
            || (step instanceof TransactionRequest.Prepare prepare && prepare.attempt() != 0)
            || (step instanceof TransactionRequest.Decide && format == FORMAT_REVISED_STEP));
  }

  /// Returns whether the TTL of the values that an entry writes counts from the transaction's
  /// prepare step, rather than from its finish step. A fault can delay the finish until long after
  /// the client's acknowledgment, which would extend the TTL.
  static boolean countsTtlFromPrepare(LogEntry entry) {
    return entry.payload().get(0) == FORMAT_REVISED_STEP;
  }

  /// Returns whether replicas open a snapshot view after an entry. Does not decode the entry.
  public static boolean opensView(LogEntry entry) {
    return !entry.payload().isEmpty() && entry.payload().get(0) == FORMAT_VIEW;
  }

  /// Returns this catalog change in format 9. From the first such command on, the catalog tracks
  /// which new replicas their nodes have yet to accept (`PendingReplicas`).
  public Command trackingPending() {
    return new Command(epoch, id, operation, FORMAT_PENDING_REPLICAS);
  }

  /// Returns whether this is a catalog change in format 9, which shows that all nodes support
  /// pending replicas: new replicas that start only after their node has accepted them.
  public boolean tracksPending() {
    return format == FORMAT_PENDING_REPLICAS;
  }

  /// Returns whether an expected document is compared as JSON, rather than byte for byte.
  public boolean comparesJson() {
    return format == FORMAT_COMPARING_JSON || hasRevisedRules();
  }

  /// Returns whether an earlier leader may also have received this write.
  public boolean isRetry() {
    return format == FORMAT_RETRY;
  }

  /// Returns whether an entry contains a write that is marked as a retry, without decoding it.
  static boolean isRetry(LogEntry entry) {
    return !entry.payload().isEmpty() && entry.payload().get(0) == FORMAT_RETRY;
  }

  /// Returns whether the rules of [#FORMAT_REVISED_RULES] apply to this command.
  public boolean hasRevisedRules() {
    return format == FORMAT_REVISED_RULES || format >= FORMAT_UNTIMED_PREPARE;
  }

  /// Returns whether the command in a log entry has a format in which a migration gives its target
  /// table the source's `TableIdentity`. The target needs that identity to recognize retries of
  /// writes that were first sent to the source.
  public static boolean recordsIdentity(LogEntry entry) {
    int format = entry.payload().isEmpty() ? 0 : entry.payload().get(0);
    return format == FORMAT_IDENTITY || format == FORMAT_PENDING_REPLICAS;
  }

  /// Returns whether a payload is an unconditional put or delete that is not marked as a retry.
  public static boolean isPlainWrite(Bytes payload) {
    try {
      return !payload.isEmpty()
          && payload.get(0) == FORMAT
          && decode(payload).operation() instanceof Operation.Write write
          && !write.isConditional();
    } catch (MalformedException e) {
      return false;
    }
  }

  /// Returns whether this is a transaction step in format 6 or later, whose result depends only on
  /// the log and the items, and not on which indexes a replica has.
  boolean isRevisedTransaction() {
    return hasRevisedRules() && operation instanceof Operation.OfTransaction;
  }

  public Bytes encode() {
    int capacity =
        switch (operation) {
          case Operation.Put put -> 64 + put.encodedKey().length() + put.value().bytes().length();
          case Operation.OfTransaction(TransactionRequest request) -> 128 + request.size();
          default -> 64;
        };
    int flags = (retainsFences ? RETAINS_FENCES : 0) | (conclusion == null ? 0 : CONCLUDES);
    ByteWriter out = new ByteWriter(capacity).u8(format | flags).varint(epoch);
    id.write(out);
    operation.write(out);
    if (conclusion != null) {
      conclusion.write(out);
    }
    return out.take();
  }

  /// Decodes the command of a log entry. The checksums were valid, so an undecodable command was
  /// malformed when it was proposed, and no replica may continue.
  public static Command of(LogEntry entry) {
    try {
      return decode(entry.payload());
    } catch (MalformedException e) {
      throw new IllegalStateException("entry " + entry.index() + " cannot be read", e);
    }
  }

  public static Command decode(Bytes bytes) throws MalformedException {
    ByteReader in = new ByteReader(bytes);
    int first = in.u8();
    int format = first & ~(RETAINS_FENCES | CONCLUDES);
    if (format < FORMAT
        || format > LAST_FORMAT
        || (format > FORMAT_RETRY && format < FORMAT_REVISED_RULES)) {
      throw new MalformedException("command format " + first + " is not known here");
    }
    Command command =
        new Command(
            in.varint(),
            OperationId.read(in),
            Operation.read(in),
            format,
            (first & RETAINS_FENCES) != 0,
            (first & CONCLUDES) == 0 ? null : Conclusion.read(in));
    in.finish();
    return command;
  }
}

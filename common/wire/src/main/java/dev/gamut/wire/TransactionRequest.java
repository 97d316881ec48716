package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Crc32c;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Condition;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableIdentity;
import dev.gamut.model.Value;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A message of the transaction protocol. A transaction's coordinator, or *home*, is the partition
/// that decides its outcome. The client sends [Commit] to the leader of that partition. All other
/// partitions are *participants*. The operation id of the commit identifies the transaction.
///
/// All but the [Submitted] requests are entries of a partition's log, and come from leaders only.
///
/// The encoding is a kind (u8) and its fields, in the notation of `OperationCodec`:
///
///     1   commit        step*
///     2   prepare       coordinator partition · checksum u32 · step*
///     3   decide        step* · other partition* · checksum u32, or 0 without other partitions
///     4   abort         checksum u32 · Outcome.Aborted
///     5   finish        id · committed u8
///     6   forget        id*
///     7   await turn    checksum u32 · (read u8 · written u8 · key)*
///     8   close
///     9   fingerprints  u32* · a request of kind 2, 3, 4 or 11
///     10  batch         step*
///     11  prepare       the fields of 2 · attempt i64
///     12  release       id · attempt i64
///     13  prepare       the fields of 2 · RangeLock* · backfilled table, or 0 · ticket i64
///     14  await turn    checksum u32 · ticket i64 · reservation nanos
///                       · (read u8 · written u8 · key · (0 | 1 · Value) · (0 | 1 · RangeLock))*
///     15  resolve       id
///     16  indexes       catalog version · IndexDefinition*
///     17  finish all    id*
///
///     step      position in the request · table · Condition
///               · (1 · operation 2, 3 or 29 | 0 · key
///                  | 2 to read or 3 to delete · RangeRead bytes)
///     id        client · sequence · checksum u32
///     checksum  the CRC-32C of kind 1 as the client sent it, or 1 if that is 0
///
/// Kind 11 replaces kind 2 from cluster version 1. Its attempt is a random number, and a partition
/// that is closed or locked for a cutover rejects it. A batch on one partition is logged as kind 3.
/// From cluster version 1, a batch can end with reads of other tables, and then commits like kind
/// 1; a replicated table decides for a `local` one.
///
/// Kinds 13 to 16 belong to the commit of ranges and index rows, and require cluster version 1.
/// Their checksum is a random number that identifies one attempt, and they store no outcome.
///
/// Kind 17 replaces several requests or entries of kind 5 that commit, from cluster version 1.
///
/// Kind 7 returns [Result.Missing] if it did not wait, and otherwise an outcome with an empty
/// version. An abort without a reason is a conflict, after which the transaction can be retried
/// with a new ID.
///
/// In kind 9, the first fingerprint is the checksum of the steps as addressed to the tables that
/// their identities specify. The others are values that an earlier attempt may have stored. A
/// participant that sends an abort includes the fingerprint that it stored, unless that is the
/// checksum.
public sealed interface TransactionRequest {
  /// The maximum number of keys in a [Batch].
  int BATCH_STEP_COUNT_MAX = 32_768;

  /// The limit in bytes on the Redis replies that a [Batch] of deletes may store on a node whose
  /// disk is full; see [RedisItems#holdsReplies]. Storing the replies ensures that a retry does not
  /// apply the deletes twice.
  int FULL_DISK_BATCH_BYTES_MAX = 32 << 10;

  /// One key of a transaction: what the transaction read, and what it writes.
  ///
  /// @param number the step's position in the request, from 0, by which an outcome refers to it
  /// @param read the state in which the caller read the item, and which it must still have. This
  ///   differs from the write's own condition, whose failure a retry cannot fix
  /// @param write null for a key that was only read
  /// @param range if not null, the step concerns this range. Its key is then empty, it has no
  ///   condition, and its only possible write is a delete of all matching items
  public record Step(
      int number,
      TableId table,
      Bytes encodedKey,
      Condition read,
      Operation.@Nullable Write write,
      @Nullable RangeRead range) {
    public Step(
        int number,
        TableId table,
        Bytes encodedKey,
        Condition read,
        Operation.@Nullable Write write) {
      this(number, table, encodedKey, read, write, null);
    }

    /// Returns this step with the given document size limit, if it is an update.
    public Step within(int bytes) {
      return write != null && write.derivesValue()
          ? new Step(number, table, encodedKey, read, write.within(bytes))
          : this;
    }

    /// Returns this step with the table ID and encoded key that it would have had before any
    /// migration of its table. A retry thus has the same fingerprint before and after a migration.
    ///
    /// @param order key order of the table that the step is addressed to
    public Step translate(PartitionBy order, TableIdentity identity) {
      if (range != null) {
        return new Step(number, identity.table(), encodedKey, read, write, range);
      }
      Bytes key = identity.translate(order, encodedKey);
      return new Step(number, identity.table(), key, read, write == null ? null : write.at(key));
    }

    private Step asAsked() {
      return write != null && write.derivesValue()
          ? new Step(number, table, encodedKey, read, write.asAsked())
          : this;
    }

    int size() {
      if (range != null) {
        return range.encode().length();
      }
      int seen = read instanceof Condition.ValueIs(var value) ? value.bytes().length() : 0;
      return seen + (write == null ? encodedKey.length() : write.size());
    }

    void writeTo(ByteWriter out) {
      read.write(out.varint(number).varint(table.value()));
      Operation.Write changes = write;
      if (range != null) {
        out.u8(changes == null ? 2 : 3).bytes(range.encode());
        return;
      }
      out.bool(changes != null);
      if (changes == null) {
        out.bytes(encodedKey);
      } else {
        changes.write(out);
      }
    }

    static Step read(ByteReader in) throws MalformedException {
      int number = in.natural();
      TableId table = new TableId(in.natural());
      Condition read = Condition.read(in);
      int kind = in.u8();
      if (kind == 0) {
        return new Step(number, table, in.bytes(), read, null);
      }
      if (kind != 1) {
        if (kind > 3 || !(read instanceof Condition.Always)) {
          throw new MalformedException("invalid transaction step of kind " + kind);
        }
        Operation.Write delete = kind == 2 ? null : new Operation.Delete(Bytes.EMPTY, read);
        return new Step(number, table, Bytes.EMPTY, read, delete, RangeRead.decode(in.bytes()));
      }
      Operation.Write write = OperationCodec.readWrite(in);
      return new Step(number, table, write.encodedKey(), read, write);
    }
  }

  /// Identifies a transaction in all its partitions. The operation id alone is not enough: a caller
  /// may reuse one by mistake, and a partition must not confuse the two transactions.
  ///
  /// @param request the [Commit#checksum] of the transaction
  record TransactionId(long client, long sequence, int request)
      implements Comparable<TransactionId> {
    public static TransactionId of(OperationId operation, int request) {
      return new TransactionId(operation.client(), operation.sequence(), request);
    }

    @Override
    public int compareTo(TransactionId other) {
      if (client != other.client) {
        return Long.compare(client, other.client);
      }
      return sequence != other.sequence
          ? Long.compare(sequence, other.sequence)
          : Integer.compare(request, other.request);
    }

    public void writeTo(ByteWriter out) {
      out.varint(client).varint(sequence).i32(request);
    }

    public static TransactionId read(ByteReader in) throws MalformedException {
      return new TransactionId(in.varint(), in.varint(), in.i32());
    }
  }

  /// A complete transaction, as a client submits it.
  sealed interface Submitted extends TransactionRequest {
    List<Step> steps();
  }

  /// A transaction of the Redis service. It may have more keys than a [Commit], and its tables may
  /// be `async` or `local`. Unless it spans tables, its table has one partition.
  record Batch(List<Step> steps) implements Submitted {
    public Batch {
      steps = List.copyOf(steps);
    }

    /// Returns whether it also checks keys of other tables, which takes a two-phase commit.
    public boolean spansTables() {
      return !steps.isEmpty() && !steps.getFirst().table().equals(steps.getLast().table());
    }
  }

  /// Applies all steps atomically, or none of them.
  record Commit(List<Step> steps) implements Submitted {
    /// The bytes to reserve for encoding a typical step, in addition to its key and value.
    private static final int STEP_OVERHEAD = 48;

    public Commit {
      steps = List.copyOf(steps);
    }

    /// Returns this transaction as its caller submitted it, without the values derived from the
    /// tables, which may differ in a retry.
    public Commit asAsked() {
      return new Commit(steps.stream().map(Step::asAsked).toList());
    }

    /// Returns a checksum that distinguishes transactions; never 0.
    public int checksum() {
      ByteWriter out = new ByteWriter(size() + STEP_OVERHEAD * steps.size());
      write(out);
      int checksum = Crc32c.of(out.take());
      return checksum == 0 ? 1 : checksum;
    }
  }

  /// Waits until it is the transaction's turn to lock these keys. Contending transactions queue at
  /// one partition after another, in the order of partition ids, which prevents deadlocks. This
  /// request is never logged, because it only reduces contention.
  ///
  /// @param request [Commit#checksum]
  /// @param ticket see [Voting#ticket]
  /// @param reserveNanos if positive, the keys are reserved for the ticket for this long, against
  ///   single writes too
  record AwaitTurn(int request, List<KeyUse> keys, long ticket, long reserveNanos)
      implements TransactionRequest {
    public AwaitTurn {
      keys = List.copyOf(keys);
    }

    public AwaitTurn(int request, List<KeyUse> keys) {
      this(request, keys, 0, 0);
    }

    public static AwaitTurn of(int request, List<Step> steps) {
      return new AwaitTurn(
          request, steps.stream().map(step -> KeyUse.of(step).withoutValue()).toList());
    }

    private void writeTo(ByteWriter out) {
      if (ticket == 0
          && reserveNanos == 0
          && keys.stream().allMatch(key -> key.next() == null && key.range() == null)) {
        out.u8(7).i32(request).list(keys, key -> key.writeKey(out));
        return;
      }
      out.u8(14).i32(request).i64(ticket).varint(reserveNanos);
      out.list(
          keys,
          key ->
              key.writeKey(out)
                  .optional(key.next(), value -> value.write(out))
                  .optional(key.range(), range -> range.write(out)));
    }
  }

  /// How a transaction uses a key.
  ///
  /// @param isRead whether the transaction depends on the value that its caller read
  /// @param isWritten whether the transaction writes the key; otherwise it must only remain
  ///   unchanged
  /// @param next the written value that range locks are tested against; null if it is unknown
  /// @param range if not null, the transaction locks this range instead of a key
  record KeyUse(
      Bytes encodedKey,
      boolean isRead,
      boolean isWritten,
      @Nullable Value next,
      @Nullable RangeLock range) {
    public KeyUse(Bytes encodedKey, boolean isRead, boolean isWritten) {
      this(encodedKey, isRead, isWritten, null, null);
    }

    public static KeyUse of(Step step) {
      return of(step.encodedKey(), !(step.read() instanceof Condition.Always), step.write());
    }

    /// Returns the use of a key. The result of an update is assumed to match no predicate.
    public static KeyUse of(Bytes encodedKey, boolean isRead, Operation.@Nullable Write write) {
      Value next =
          write == null ? null : Objects.requireNonNullElse(write.carriedValue(), Value.TOMBSTONE);
      return new KeyUse(encodedKey, isRead, write != null, next, null);
    }

    public static KeyUse of(RangeLock range) {
      return new KeyUse(Bytes.EMPTY, false, false, null, range);
    }

    /// Returns this use with an unknown value, which may match any predicate.
    public KeyUse withoutValue() {
      return new KeyUse(encodedKey, isRead, isWritten, null, range);
    }

    private ByteWriter writeKey(ByteWriter out) {
      return out.bool(isRead).bool(isWritten).bytes(encodedKey);
    }
  }

  /// The part of a [Prepare] that makes the participant lock ranges, and respond with the items in
  /// them and the index rows that its writes change. It is sent at most once for each attempt.
  ///
  /// @param backfill the table of the index whose rows to report for all keys; null for none
  /// @param ticket identifies the transaction across the client's reruns, for reservations; 0 if it
  ///   has no ranges
  record Voting(List<RangeLock> ranges, @Nullable TableId backfill, long ticket) {
    public Voting {
      ranges = List.copyOf(ranges);
    }

    private void writeTo(ByteWriter out) {
      out.list(ranges, range -> range.write(out));
      out.varint(backfill == null ? 0 : backfill.value()).i64(ticket);
    }

    private static Voting read(ByteReader in) throws MalformedException {
      List<RangeLock> ranges = in.list(5, RangeLock::read);
      int backfill = in.natural();
      return new Voting(ranges, backfill == 0 ? null : new TableId(backfill), in.i64());
    }
  }

  /// Asks the coordinator whether an attempt with [Voting] has committed. If it is not running and
  /// has not committed, it never will.
  record Resolve(TransactionId attempt) implements TransactionRequest {}

  /// Sets the synchronous indexes that a partition maintains, unless it has those of a later
  /// catalog. The leader proposes it to match its catalog.
  record DefineIndexes(long catalogVersion, List<IndexDefinition> indexes)
      implements TransactionRequest {
    public DefineIndexes {
      indexes = List.copyOf(indexes);
    }
  }

  /// Validates a participant's steps, and locks their keys until the coordinator has decided.
  ///
  /// @param request [Commit#checksum]
  /// @param fingerprints see [#fingerprints]
  /// @param attempt identifies the sender for a [Release]; 0 if it sends none
  /// @param voting null unless the transaction has ranges or may change index rows
  record Prepare(
      PartitionId home,
      int request,
      List<Step> steps,
      List<Integer> fingerprints,
      long attempt,
      @Nullable Voting voting)
      implements TransactionRequest {
    public Prepare {
      steps = List.copyOf(steps);
      fingerprints = List.copyOf(fingerprints);
    }

    public Prepare(
        PartitionId home, int request, List<Step> steps, List<Integer> fingerprints, long attempt) {
      this(home, request, steps, fingerprints, attempt, null);
    }

    /// Returns the ranges to lock.
    public List<RangeLock> ranges() {
      return voting == null ? List.of() : voting.ranges();
    }

    private void writeTo(ByteWriter out) {
      int kind = voting != null ? 13 : attempt == 0 ? 2 : 11;
      writeSteps(steps, out.u8(kind).varint(home.value()).i32(request));
      if (voting != null) {
        voting.writeTo(out);
      } else if (attempt != 0) {
        out.i64(attempt);
      }
    }

    public Prepare(PartitionId home, int request, List<Step> steps) {
      this(home, request, steps, List.of(), 0);
    }
  }

  /// Validates and applies the coordinator's steps. The transaction commits when this takes effect.
  ///
  /// @param others the participants, all of which are prepared
  /// @param request [Commit#checksum]; 0 without participants, because `steps` is then complete
  /// @param fingerprints see [#fingerprints]
  record Decide(List<Step> steps, List<PartitionId> others, int request, List<Integer> fingerprints)
      implements TransactionRequest {
    public Decide {
      steps = List.copyOf(steps);
      others = List.copyOf(others);
      fingerprints = List.copyOf(fingerprints);
    }

    public Decide(List<Step> steps, List<PartitionId> others, int request) {
      this(steps, others, request, List.of());
    }

    /// Creates the decision of a single-partition transaction.
    public Decide(List<Step> steps) {
      this(steps, List.of(), 0);
    }
  }

  /// Aborts the transaction at its coordinator, unless it is already decided.
  ///
  /// @param request [Commit#checksum]
  /// @param fingerprints see [#fingerprints]
  record Abort(int request, Outcome.Aborted why, List<Integer> fingerprints)
      implements TransactionRequest {
    public Abort {
      fingerprints = List.copyOf(fingerprints);
    }

    public Abort(int request, Outcome.Aborted why) {
      this(request, why, List.of());
    }
  }

  /// Applies or discards a participant's prepared steps, and unlocks their keys.
  record Finish(TransactionId transaction, boolean isCommitted) implements TransactionRequest {}

  /// Finishes several committed transactions, like a [Finish] for each. As a log entry, it gives
  /// their writes the same log index. Requires cluster version 1.
  record FinishAll(List<TransactionId> transactions) implements TransactionRequest {
    public FinishAll {
      transactions = List.copyOf(transactions);
    }
  }

  /// Undoes the [Prepare] of an attempt that can no longer commit, so that a retry can prepare
  /// again. Has no effect if another attempt may rely on it. Requires cluster version 1.
  record Release(TransactionId transaction, long attempt) implements TransactionRequest {}

  /// Stops transactions in a partition whose table was dropped: none is decided after this entry.
  /// The response is a rejection while other partitions have yet to finish a transaction.
  record Close() implements TransactionRequest {}

  /// Removes the coordinator's records of transactions that all participants have finished.
  record Forget(List<TransactionId> transactions) implements TransactionRequest {
    public Forget {
      transactions = List.copyOf(transactions);
    }
  }

  /// Returns the [Commit#checksum] that this request carries, or 0 if it has none.
  default int request() {
    return 0;
  }

  /// Returns the fingerprints by which a retry of the transaction is recognized. The first one is
  /// stored with the outcome. Empty if none of its tables has a recorded [TableIdentity]: then
  /// [#request] is the fingerprint.
  ///
  /// They do not replace [#request] in the [TransactionId]. Attempts before and after a migration
  /// can have different coordinators, and the decision of one must not finish what another has
  /// prepared.
  default List<Integer> fingerprints() {
    return List.of();
  }

  default int size() {
    return switch (this) {
      case Submitted submitted -> size(submitted.steps());
      case Prepare prepare -> size(prepare.steps());
      case Decide(List<Step> steps, var unused, var unused2, var unused3) -> size(steps);
      case Abort unused -> 0;
      case Finish unused -> 0;
      case FinishAll unused -> 0;
      case Release unused -> 0;
      case Forget unused -> 0;
      case AwaitTurn unused -> 0;
      case Close unused -> 0;
      case Resolve unused -> 0;
      case DefineIndexes unused -> 0;
    };
  }

  private static int size(List<Step> steps) {
    long size = 0;
    for (Step step : steps) {
      size += step.size();
    }
    return (int) Math.min(size, Integer.MAX_VALUE);
  }

  default void write(ByteWriter out) {
    if (!fingerprints().isEmpty()) {
      out.u8(9).list(fingerprints(), out::i32);
    }
    switch (this) {
      case Commit(List<Step> steps) -> writeSteps(steps, out.u8(1));
      case Batch(List<Step> steps) -> writeSteps(steps, out.u8(10));
      case Prepare prepare -> prepare.writeTo(out);
      case Resolve(TransactionId attempt) -> attempt.writeTo(out.u8(15));
      case DefineIndexes(long version, List<IndexDefinition> indexes) ->
          out.u8(16).varint(version).list(indexes, index -> index.write(out));
      case Release(TransactionId transaction, long attempt) -> {
        transaction.writeTo(out.u8(12));
        out.i64(attempt);
      }
      case Decide(List<Step> steps, List<PartitionId> others, int request, var unused) -> {
        writeSteps(steps, out.u8(3));
        out.list(others, partition -> out.varint(partition.value())).i32(request);
      }
      case Abort(int request, Outcome.Aborted why, var unused) -> why.write(out.u8(4).i32(request));
      case Finish(TransactionId transaction, boolean isCommitted) -> {
        transaction.writeTo(out.u8(5));
        out.bool(isCommitted);
      }
      case Forget(List<TransactionId> transactions) ->
          out.u8(6).list(transactions, each -> each.writeTo(out));
      case FinishAll(List<TransactionId> transactions) ->
          out.u8(17).list(transactions, each -> each.writeTo(out));
      case Close() -> out.u8(8);
      case AwaitTurn turn -> turn.writeTo(out);
    }
  }

  private static void writeSteps(List<Step> steps, ByteWriter out) {
    out.list(steps, step -> step.writeTo(out));
  }

  static TransactionRequest read(ByteReader in) throws MalformedException {
    int kind = in.u8();
    if (kind != 9) {
      return read(kind, List.of(), in);
    }
    List<Integer> fingerprints = in.list(Integer.BYTES, ByteReader::i32);
    TransactionRequest request = read(in.u8(), fingerprints, in);
    if (request.fingerprints().isEmpty()) {
      throw new MalformedException("misplaced or empty list of transaction fingerprints");
    }
    return request;
  }

  private static TransactionRequest read(int kind, List<Integer> fingerprints, ByteReader in)
      throws MalformedException {
    return switch (kind) {
      case 1 -> new Commit(readSteps(in));
      case 10 -> new Batch(readSteps(in));
      case 2, 11 ->
          new Prepare(
              readPartition(in), in.i32(), readSteps(in), fingerprints, kind == 2 ? 0 : in.i64());
      case 13 ->
          new Prepare(readPartition(in), in.i32(), readSteps(in), List.of(), 0, Voting.read(in));
      case 14 -> readAwaitTurn(in);
      case 15 -> new Resolve(TransactionId.read(in));
      case 16 -> new DefineIndexes(in.varint(), in.list(5, IndexDefinition::read));
      case 12 -> new Release(TransactionId.read(in), in.i64());
      case 3 ->
          new Decide(
              readSteps(in), in.list(1, TransactionRequest::readPartition), in.i32(), fingerprints);
      case 4 -> {
        int request = in.i32();
        if (!(Outcome.read(in) instanceof Outcome.Aborted why)) {
          throw new MalformedException("a transaction is aborted for another outcome");
        }
        yield new Abort(request, why, fingerprints);
      }
      case 5 -> new Finish(TransactionId.read(in), in.bool());
      case 6 -> new Forget(in.list(6, TransactionId::read));
      case 17 -> new FinishAll(in.list(6, TransactionId::read));
      case 8 -> new Close();
      case 7 -> new AwaitTurn(in.i32(), in.list(3, TransactionRequest::readKey));
      default -> throw new MalformedException("unknown request of a transaction: " + kind);
    };
  }

  private static List<Step> readSteps(ByteReader in) throws MalformedException {
    int count = in.count(5);
    if (count > BATCH_STEP_COUNT_MAX) {
      throw new MalformedException("a transaction of " + count + " keys");
    }
    return in.repeated(count, Step::read);
  }

  private static AwaitTurn readAwaitTurn(ByteReader in) throws MalformedException {
    int request = in.i32();
    long ticket = in.i64();
    long reserveNanos = in.varint();
    List<KeyUse> keys = in.list(5, TransactionRequest::readKeyOrRange);
    return new AwaitTurn(request, keys, ticket, reserveNanos);
  }

  private static KeyUse readKeyOrRange(ByteReader in) throws MalformedException {
    KeyUse key = readKey(in);
    return new KeyUse(
        key.encodedKey(),
        key.isRead(),
        key.isWritten(),
        in.bool() ? Value.read(in) : null,
        in.bool() ? RangeLock.read(in) : null);
  }

  private static KeyUse readKey(ByteReader in) throws MalformedException {
    boolean isRead = in.bool();
    boolean isWritten = in.bool();
    return new KeyUse(in.bytes(), isRead, isWritten);
  }

  private static PartitionId readPartition(ByteReader in) throws MalformedException {
    long partition = in.varint();
    if (partition <= 0) {
      throw new MalformedException("partition " + partition + " has no items");
    }
    return new PartitionId(partition);
  }
}

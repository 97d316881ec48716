package dev.gamut.contract.driver;

import dev.gamut.base.Text;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A call of the constraint test.
public sealed interface DocumentRequest {
  String table();

  /// Starts to build an index.
  record CreateIndex(String table, ContractIndex index, List<String> fields)
      implements DocumentRequest {}

  /// Returns the state of a synchronous or unique index as [DocumentResult#message]. In the state
  /// [DocumentResult#CONFLICTS], each of [DocumentResult#reads] has the keys with one duplicate
  /// value, which is the only value of their documents.
  record DescribeIndex(String table, ContractIndex index) implements DocumentRequest {}

  /// How an [Operation] is sent.
  enum Form {
    /// One linearizable get, scan or query outside a transaction.
    READ,
    /// One write.
    WRITE,
    /// Unconditional puts, each of which has its own outcome.
    BATCH,
    /// A transaction function. The client deletes the range.
    TRANSACTION,
    /// A transaction function that writes only if its reads find nothing.
    BOOKING,
    /// A transaction without reads, in one request. The server deletes the range.
    COMMIT
  }

  /// Reads, then deletes a range, and then writes distinct keys, all within one group.
  ///
  /// @param attempt the operation ID of a `WRITE` or `COMMIT`; null if the driver chooses it
  record Operation(
      String table,
      Form form,
      int group,
      List<DocumentRange> reads,
      @Nullable DocumentRange deleted,
      List<Write> writes,
      Request.@Nullable Attempt attempt)
      implements DocumentRequest {
    /// Returns an operation that only reads.
    public static Operation reading(String table, Form form, DocumentRange range) {
      return new Operation(table, form, range.group(), List.of(range), null, List.of(), null);
    }

    /// Returns an operation that only writes.
    public static Operation writing(String table, Form form, List<Write> writes) {
      int group = ContractDocument.groupOf(writes.getFirst().key());
      return new Operation(table, form, group, List.of(), null, writes, null);
    }

    /// Returns a copy with an operation ID.
    public Operation as(Request.Attempt next) {
      return new Operation(table, form, group, reads, deleted, writes, next);
    }

    /// Returns whether the operation can change a document.
    public boolean mayWrite() {
      return deleted != null || !writes.isEmpty();
    }

    /// Returns the ranges that are read or deleted.
    public List<DocumentRange> ranges() {
      return Stream.concat(reads.stream(), Stream.ofNullable(deleted)).toList();
    }

    @Override
    public String toString() {
      return Text.label(form)
          + (reads.isEmpty() ? "" : " read " + reads)
          + (deleted == null ? "" : " delete [" + deleted + "]")
          + (writes.isEmpty() ? "" : " " + writes)
          + (attempt == null ? "" : " id=" + attempt.sequence());
    }
  }

  /// What a [Write] does. Each change also sets the group and the number, retains the expiration
  /// time, and creates the document if it is missing.
  enum Action {
    PUT,
    DELETE,
    SET_SLOT,
    /// Sets one value, or removes the field.
    SET_VALUES,
    /// Changes no indexed field of an existing document.
    SET_MARK
  }

  /// A write of one key.
  ///
  /// @param guard `NONE`, `ABSENT` or `PRESENT`
  /// @param ttlMillis the TTL of a put; 0 for none
  record Write(
      String key, Action action, ContractDocument document, Request.Guard guard, long ttlMillis) {
    /// Returns an unconditional write without a TTL.
    public static Write of(String key, Action action, ContractDocument document) {
      return new Write(key, action, document, Request.Guard.NONE, 0);
    }

    @Override
    public String toString() {
      return Text.label(action)
          + " "
          + key
          + (action == Action.DELETE ? "" : " " + document)
          + (guard == Request.Guard.NONE ? "" : " if " + Text.label(guard))
          + (ttlMillis == 0 ? "" : " ttl=" + ttlMillis + "ms");
    }
  }
}

package dev.gamut.opentelemetry;

import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.RangePart;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.model.Level;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.SpanBuilder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A call as its span describes it.
///
/// @param table null for no single one
/// @param count of its items; 1 for what is no batch
/// @param level that a read asks for; null for what is no read
/// @param subject the key or the lock that it is about; null for no single one
record TracedCall(
    String operation,
    @Nullable String table,
    int count,
    @Nullable Level level,
    @Nullable Subject subject) {
  static final TracedCall TRANSACTION = new TracedCall("transaction", null, 1, null, null);

  /// A key, or the name of a lock: recorded only by programs that ask for keys.
  record Subject(AttributeKey<String> attribute, Object name) {
    static Subject key(Object key) {
      return new Subject(SpanAttributes.KEY, key);
    }
  }

  /// Null for what gets no span: changes of the catalog, and what the client does by itself.
  static @Nullable TracedCall of(Call call) {
    String operation = call.operationName();
    if (operation == null) {
      return null;
    }
    return switch (call) {
      case Call.Get(var table, var key, var terms) ->
          new TracedCall(operation, table, 1, terms.level(), Subject.key(key));
      case Call.GetMany(var table, var keys, var terms) ->
          new TracedCall(operation, table, keys.size(), terms.level(), null);
      case Call.ItemRead read ->
          new TracedCall(operation, read.table(), 1, read.terms().level(), null);
      case Call.ItemWrite write -> write(operation, write);
      case Call.Named named -> of(named.write());
      case TableBoundCall bound -> of(bound.call());
      case LockCall.Acquire acquire -> lock(operation, acquire.claim().lock());
      case LockCall.Release unused -> lock(operation, null);
      case LockCall.Renew unused -> null;
      case LockCall.ListLocks unused -> null;
      case Call.OfTable unused -> null;
      case Call.OfCatalog unused -> null;
      case Call.OfCluster unused -> null;
      case BackupCall unused -> null;
    };
  }

  private static TracedCall write(String operation, Call.ItemWrite write) {
    return switch (write) {
      case Call.SingleWrite one ->
          new TracedCall(operation, one.table(), 1, null, Subject.key(one.key()));
      case Call.PutMany(var table, var entries, var unused) ->
          new TracedCall(operation, table, entries.size(), null, null);
      case Call.Transact(var parts, var unused) -> commit(operation, parts);
    };
  }

  private static TracedCall lock(String operation, @Nullable String name) {
    Subject subject = name == null ? null : new Subject(SpanAttributes.LOCK, name);
    return new TracedCall(operation, null, 1, null, subject);
  }

  private static TracedCall commit(String operation, List<Call.Part> parts) {
    List<String> tables = parts.stream().map(Call.Part::table).distinct().toList();
    String table = tables.size() == 1 ? tables.getFirst() : null;
    int keyCount = (int) parts.stream().filter(part -> RangePart.of(part) == null).count();
    return new TracedCall(operation, table, keyCount, null, null);
  }

  /// Whether one partition carries it out.
  boolean isOfOneItem() {
    return subject != null && table != null;
  }

  /// A batch is named after the operation that it has many of.
  String operationName() {
    boolean isBatch = count > 1 && !operation.equals("commit");
    return isBatch ? "BATCH " + operation : operation;
  }

  String spanName() {
    return table == null ? operationName() : operationName() + " " + table;
  }

  void describe(SpanBuilder span, boolean hasKeys) {
    if (table != null) {
      span.setAttribute(SpanAttributes.TABLE, table);
    }
    if (count > 1) {
      span.setAttribute(SpanAttributes.BATCH_SIZE, (long) count);
    }
    if (level != null) {
      span.setAttribute(SpanAttributes.LEVEL_ASKED, level.toString());
    }
    if (hasKeys && subject != null) {
      span.setAttribute(subject.attribute(), subject.name().toString());
    }
  }
}

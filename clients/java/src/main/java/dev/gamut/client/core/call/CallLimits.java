package dev.gamut.client.core.call;

import dev.gamut.base.Text;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ConfinedCall;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.IndexCall;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.RangePart;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.client.core.SliceScan;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.WriteFailure;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Key;
import dev.gamut.model.Limit;
import dev.gamut.model.Limits;
import dev.gamut.model.Value;
import dev.gamut.wire.ExtendedWrite;
import dev.gamut.wire.RangeRead;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.TransactionRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Validates a call before it is sent: checks the limits that apply to all tables, and that
/// documents are valid JSON.
final class CallLimits {
  private CallLimits() {}

  /// Returns the error for an invalid call, or null if the call is valid.
  static Reply.@Nullable Failed check(Call call, ClientConfig config) {
    if (call instanceof LockCall) {
      // The timeout is unlimited, because a lock call uses no client ID that could expire.
      return null;
    }
    if (call.timeoutNanos() > config.timeoutNanosMax()) {
      return limitError(
          Text.format(
              "the timeout of %d nanoseconds exceeds the limit of %d",
              call.timeoutNanos(), config.timeoutNanosMax()));
    }
    return switch (call) {
      case Call.Get get -> check(get.key());
      case Call.SingleWrite write -> check(write);
      case Call.GetMany many -> check(many);
      case Call.PutMany many -> check(many);
      case Call.Transact transact -> check(transact, config);
      case Call.Scan scan -> check(scan.page());
      case SliceScan sliced -> check(sliced.scan().page());
      case SelectiveRead selective -> check(selective.read(), config);
      case Call.Query query -> check(query.page());
      case Call.Named named -> check(named.write(), config);
      case Call.GetConflicts conflicts -> check(conflicts);
      case ConfinedCall confined -> check(confined.call(), config);
      case TableBoundCall(var unused, Call.OfTable of) -> check(of, config);
      case IndexCall.ListDuplicates list -> check(list.page());
      case IndexCall.GetStatus unused -> null;
      case Call.Explain unused -> null;
      case Call.CutTable unused -> null;
      case Call.GetTable unused -> null;
      case Call.RecallTable unused -> null;
      case Call.ChooseLeader unused -> null;
      case Call.ReadChanges unused -> null;
      case MigrationCall.SendRequest unused -> null;
      case MigrationCall.RefreshLoss unused -> null;
      case MigrationCall.ScanStored unused -> null;
      case Call.OfCatalog unused -> null;
      case Call.OfCluster unused -> null;
      case BackupCall unused -> null;
      case LockCall unused -> null;
    };
  }

  private static Reply.@Nullable Failed check(Call.SingleWrite write) {
    DocumentChange change = write.documentChange();
    if (change == null) {
      return check(write.key(), write.newValue(), write.condition());
    }
    Value initial = change.initial();
    Reply.Failed error = check(write.key(), initial, write.condition());
    long ttl = initial != null && initial.hasLongTtl() ? initial.ttlMillis() : change.ttlMillis();
    error = error != null ? error : checkTtl(ttl, Limits.TTL_MILLIS_MAX);
    return error != null ? error : check(Limit.CHANGE, change.size());
  }

  private static Reply.@Nullable Failed check(Call.Transact transact, ClientConfig config) {
    RequestIntent intent = transact.terms().intent();
    boolean isBatch =
        (intent.isBatch() || intent == RequestIntent.DIVISIBLE)
            && transact.parts().size() <= TransactionRequest.BATCH_STEP_COUNT_MAX;
    Reply.Failed tooMany = isBatch ? null : checkCounts(transact.parts());
    if (tooMany != null) {
      return tooMany;
    }
    Set<Map.Entry<String, Key>> keys = new HashSet<>();
    long size = 0;
    for (Call.Part part : transact.parts()) {
      RangePart range = isBatch ? null : RangePart.of(part);
      if (range != null) {
        size += range.range().encode().length();
        continue;
      }
      Call.SingleWrite write = part.singleWrite();
      Reply.Failed error =
          write == null ? check(part.key(), null, part.read()) : check(write, config);
      if (error != null) {
        return isBatch ? error : WriteFailure.ofItem(transact, part, error);
      }
      if (!keys.add(Map.entry(part.table(), part.key()))) {
        return Reply.Failed.of(
            Failure.Reason.BAD_REQUEST,
            Text.format(
                "not sent: key '%s' of table %s occurs twice in the transaction",
                part.key(), part.table()));
      }
      size += part.key().size();
      size += part.read() instanceof Condition.ValueIs(Value seen) ? seen.bytes().length() : 0;
      if (write != null) {
        DocumentChange change = write.documentChange();
        size += change == null ? write.valueBytes() : change.size();
        size += ExtendedWrite.sizeOf(write.terms().fields());
      }
    }
    return check(Limit.TRANSACTION_SIZE, size);
  }

  /// Checks the numbers of keys and ranges in a transaction, which are limited separately.
  private static Reply.@Nullable Failed checkCounts(List<Call.Part> parts) {
    int rangeCount = 0;
    for (Call.Part part : parts) {
      rangeCount += RangePart.of(part) == null ? 0 : 1;
    }
    return rangeCount > RangeRead.COUNT_MAX
        ? limitError(
            Text.format(
                "the transaction has %d ranges, and the limit is %d",
                rangeCount, RangeRead.COUNT_MAX))
        : check(Limit.TRANSACTION_COUNT, parts.size() - rangeCount);
  }

  private static Reply.@Nullable Failed check(Call.GetMany many) {
    Reply.Failed error = check(Limit.BATCH, many.keys().size());
    for (int i = 0; error == null && i < many.keys().size(); i++) {
      error = check(many.keys().get(i));
    }
    return error;
  }

  private static Reply.@Nullable Failed check(Call.PutMany many) {
    Reply.Failed error = check(Limit.BATCH, many.entries().size());
    for (int i = 0; error == null && i < many.entries().size(); i++) {
      Call.Entry entry = many.entries().get(i);
      error = check(entry.key(), entry.value(), entry.condition());
    }
    return error;
  }

  private static Reply.@Nullable Failed check(Call.GetConflicts conflicts) {
    if (conflicts.countMax() < 1) {
      return limitError(
          Text.format(
              "the maximum number of values must be positive, but is %d", conflicts.countMax()));
    }
    Key key = conflicts.key();
    return key == null ? null : check(key);
  }

  private static Reply.@Nullable Failed check(PageRequest page) {
    if (page.countMax() < 1 || page.sizeMax() < 1) {
      return limitError(
          Text.format(
              "the page limits must be positive, but are %d items and %d bytes",
              page.countMax(), page.sizeMax()));
    }
    Reply.Failed tooMany = check(Limit.PAGE_COUNT, page.countMax());
    return tooMany != null ? tooMany : check(Limit.PAGE_SIZE, page.sizeMax());
  }

  private static Reply.@Nullable Failed check(Key key, @Nullable Value value, Condition condition) {
    Reply.Failed error = check(key);
    if (error == null && value != null) {
      error = check(value);
    }
    return error == null && condition.ofItem() instanceof Condition.ValueIs(Value expected)
        ? check(expected)
        : error;
  }

  private static Reply.@Nullable Failed check(Key key) {
    return limitError(Limit.fault(key));
  }

  private static Reply.@Nullable Failed check(Value value) {
    Reply.Failed tooLarge = check(Limit.VALUE, value.bytes().length());
    if (tooLarge != null) {
      return tooLarge;
    }
    String fault = value.fault();
    return fault == null
        ? checkTtl(value.ttlMillis(), Value.STORED_TTL_MILLIS_MAX)
        : Reply.Failed.of(Failure.Reason.BAD_REQUEST, "not sent: the value is " + fault);
  }

  private static Reply.@Nullable Failed checkTtl(long millis, long millisMax) {
    return millis >= Value.FOREVER && millis <= millisMax
        ? null
        : Reply.Failed.of(
            Failure.Reason.BAD_REQUEST,
            "not sent: a TTL of " + millis + " ms is out of range: specify 1 ms to 10 years");
  }

  private static Reply.@Nullable Failed check(Limit limit, long found) {
    return limitError(limit.fault(found));
  }

  private static Reply.@Nullable Failed limitError(@Nullable String fault) {
    return fault == null ? null : Reply.Failed.of(Failure.Reason.LIMIT, "not sent: " + fault);
  }
}

package dev.gamut.node.request;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Condition;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.Key;
import dev.gamut.model.Limit;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableId;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.TransactionTables;
import dev.gamut.model.Value;
import dev.gamut.wire.ExtendedWrite;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RedisItems;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.Result;
import dev.gamut.wire.Returning;
import dev.gamut.wire.TableUse;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Validates a transaction or a single write before it is sent to any partition.
public final class WriteRequestValidator {
  private WriteRequestValidator() {}

  /// Returns why a transaction is invalid, or null. Makes only the checks that need no catalog.
  static @Nullable String fault(TransactionRequest request, long useCode) {
    if (!(request instanceof TransactionRequest.Submitted transaction)) {
      return null;
    }
    List<Step> steps = transaction.steps();
    TableUse use = TableUse.decode(useCode);
    String tooMany =
        request instanceof TransactionRequest.Batch
                || (use != null && use.intent() == RequestIntent.DIVISIBLE)
            ? null
            : Limit.TRANSACTION_COUNT.fault(
                steps.stream().filter(step -> step.range() == null).count());
    if (steps.isEmpty() || tooMany != null) {
      return steps.isEmpty() ? "the transaction has no keys" : tooMany;
    }
    // Encoded keys are longer than keys, up to twice as long: clients know the exact size.
    int keysMax = 2 * steps.size() * Key.PLACE_OVERHEAD + Limits.TRANSACTION_SIZE_MAX / 4;
    if (request.size() > Limits.TRANSACTION_SIZE_MAX + keysMax) {
      return Limit.TRANSACTION_SIZE.exceededBy("the request");
    }
    String rangeFault = RangeStepValidator.fault(transaction);
    if (rangeFault != null) {
      return rangeFault;
    }
    Set<ItemKey> keys = new HashSet<>();
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i).number() != i) {
        return "the steps of a transaction must be numbered from 0";
      }
      String fault = fault(steps.get(i).read());
      if (fault != null) {
        return fault;
      }
      if (steps.get(i).write() instanceof ExtendedWrite write
          && write.returning() != Returning.NOTHING) {
        return "a write in a transaction cannot return its item";
      }
      if (steps.get(i).range() == null
          && !keys.add(new ItemKey(steps.get(i).table(), steps.get(i).encodedKey()))) {
        return "a key occurs twice in a transaction";
      }
    }
    return null;
  }

  /// Returns why the condition that a transaction attaches to a read is one that the state machine
  /// cannot evaluate, or null if it is valid.
  private static @Nullable String fault(Condition read) {
    if (read instanceof Condition.Fenced) {
      return "a fencing token applies only to writes, not to reads";
    }
    String fault = read instanceof Condition.ValueIs(var value) ? value.fault() : null;
    return fault == null ? null : "the value that was read is " + fault;
  }

  private record ItemKey(TableId table, Bytes encodedKey) {}

  /// Returns why a transaction step is invalid for its table, or null.
  public static Result.@Nullable Refused checkStep(Step step, TableSpec table) {
    String fault = TransactionTables.fault(table);
    return fault == null
        ? checkItem(step, table)
        : Result.Refused.of(Result.Reason.BAD_REQUEST, fault);
  }

  /// Returns why a batch of writes is invalid at the partition that coordinates it (`home`), or
  /// null.
  ///
  /// A batch may read other tables, but normally writes only the coordinator's table. As an
  /// exception, its first step may write to a `local` table if the coordinator's table supports
  /// transactions. Other tables cannot coordinate such a write, because dropping them does not wait
  /// for their unfinished transactions.
  public static Result.@Nullable Refused checkBatch(
      TransactionRequest.Batch batch,
      PartitionDescriptor home,
      TableSpec table,
      Function<TableId, @Nullable TableSpec> tables,
      ClusterVersion version) {
    if (batch.spansTables() && !version.isAtLeast(ClusterVersion.V0_6)) {
      return Result.Refused.forNow(Result.Reason.RECOVERING, "the upgrade has not finished");
    }
    Result.Refused fault = null;
    boolean isStaged = RedisItems.advancesCommit(batch.steps());
    for (int i = 0; i < batch.steps().size() && fault == null; i++) {
      Step step = batch.steps().get(i);
      if (step.table().equals(home.table())) {
        if (!home.holds(step.encodedKey())) {
          fault = checkStep(step, table);
        } else if (!isStaged || keyFault(step.encodedKey(), table) != null) {
          fault = checkItem(step, table);
        }
      } else if (!batch.spansTables()
          || (step.write() != null
              && !(i == 0 && mayDecideFor(tables.apply(step.table()), table)))) {
        fault =
            Result.Refused.of(
                Result.Reason.BAD_REQUEST, "a batch can only read other tables, in its last steps");
      }
    }
    return fault;
  }

  /// Returns whether the table `home` may coordinate a batch that writes to the table `written`.
  /// That requires `home` to support transactions, and `written` to be a `local` table. An unknown
  /// `written` (null) passes here, and is reported when its partition is located.
  private static boolean mayDecideFor(@Nullable TableSpec written, TableSpec home) {
    return TransactionTables.fault(home) == null
        && (written == null || written.strategy() == StrategyKind.LOCAL);
  }

  /// Checks one step of a batch that spans tables.
  public static Result.@Nullable Refused checkBatchStep(Step step, TableSpec table) {
    return table.strategy().ordersWrites() && !GlobalIndex.isTable(table)
        ? checkItem(step, table)
        : checkStep(step, table);
  }

  /// Checks the key and value of one step against the limits of its table.
  private static Result.@Nullable Refused checkItem(Step step, TableSpec table) {
    String fault = step.range() == null ? keyFault(step.encodedKey(), table) : null;
    Operation.Write write = step.write();
    if (fault == null && write != null) {
      fault = sizeFault(write, table);
    }
    return fault == null ? null : Result.Refused.of(Result.Reason.BAD_REQUEST, fault);
  }

  /// Returns why a write is invalid for its table, or null.
  public static @Nullable String fault(Operation.Write write, TableSpec table) {
    return !GlobalIndex.isTable(table) || hasLock(write, table)
        ? sizeFault(write, table)
        : "'" + table.name() + "' is an index and cannot be written directly";
  }

  /// Returns whether a write to the table of a global index carries a fencing token of that index's
  /// lock. Only the worker that holds the lock may write to that table.
  private static boolean hasLock(Operation.Write write, TableSpec table) {
    return write.condition() instanceof Condition.Fenced(String lock, _, _)
        && lock.equals(GlobalIndex.lockOf(table.name()));
  }

  /// Returns the operation with each document update limited to the current maximum value size of
  /// its table. The limit that the client sent is ignored, because it may be outdated.
  ///
  /// @param home the table of the request's partition
  public static Operation withSizeLimits(
      Operation operation, Function<TableId, @Nullable TableSpec> tables, TableId home) {
    return switch (operation) {
      case Operation.Write write -> write.within(sizeMax(tables.apply(home)));
      case Operation.OfTransaction(TransactionRequest.Batch batch) when batch.spansTables() -> {
        List<Step> within =
            batch.steps().stream()
                .map(step -> step.within(sizeMax(tables.apply(step.table()))))
                .toList();
        yield new Operation.OfTransaction(new TransactionRequest.Batch(within));
      }
      case Operation.OfTransaction(TransactionRequest.Commit(List<Step> steps)) -> {
        List<Step> within =
            steps.stream().map(step -> step.within(sizeMax(tables.apply(step.table())))).toList();
        yield within.equals(steps)
            ? operation
            : new Operation.OfTransaction(new TransactionRequest.Commit(within));
      }
      default -> operation;
    };
  }

  private static int sizeMax(@Nullable TableSpec table) {
    Integer sizeMax = table == null ? null : TableOptions.MAX_VALUE_SIZE.of(table);
    return sizeMax == null ? Limits.VALUE_SIZE_MAX : sizeMax;
  }

  /// Returns an error message if a put exceeds the table's value size limit; otherwise null.
  private static @Nullable String sizeFault(Operation.Write write, TableSpec table) {
    Integer sizeMax = TableOptions.MAX_VALUE_SIZE.of(table);
    Value value = write.carriedValue();
    if (value == null || sizeMax == null || value.bytes().length() <= sizeMax) {
      return null;
    }
    return "a value of "
        + value.bytes().length()
        + " bytes exceeds the size limit of table "
        + table.name();
  }

  /// Returns why an encoded key is invalid for a table, or null.
  public static @Nullable String keyFault(Bytes encodedKey, TableSpec table) {
    try {
      return Limit.fault(Key.fromEncodedKey(table.partitionBy(), encodedKey));
    } catch (MalformedException e) {
      return e.getMessage() + "";
    }
  }
}

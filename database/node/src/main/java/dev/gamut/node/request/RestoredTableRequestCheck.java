package dev.gamut.node.request;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.MalformedException;
import dev.gamut.model.CounterTotal;
import dev.gamut.model.Item;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Key;
import dev.gamut.model.Limit;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Right;
import dev.gamut.model.TableId;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Validates requests that involve restored or renamed tables. Callers must use current table
/// names, applications must not write to a table that a restore is still loading, and a restore
/// must load valid items.
public final class RestoredTableRequestCheck {
  static final Result.Refused RENAMED =
      Result.Refused.of(Result.Reason.STALE_EPOCH, "the table was renamed or replaced");

  /// The error for an application's write to a table that a restore is still loading. Retryable,
  /// because the catalog may have published the table before this node learns of it.
  private static final Result.Refused STAGED =
      Result.Refused.forNow(Result.Reason.STALE_EPOCH, "the table is being restored");

  private RestoredTableRequestCheck() {}

  /// Returns why a request is rejected because of a restore or rename of its tables, or null.
  public static Result.@Nullable Refused check(
      Request request,
      PartitionDescriptor partition,
      Function<TableId, @Nullable TableSpec> tables) {
    TableSpec table = tables.apply(partition.table());
    if (request.operation() instanceof Operation.MigrationOperation(MigrationRequest load)
        && table != null
        && TableRestore.restoredMillis(table) != 0) {
      String fault = fault(load, partition, table);
      return fault == null ? null : Result.Refused.of(Result.Reason.BAD_REQUEST, fault);
    }
    return checkNames(request, table, tables);
  }

  /// Rejects a client's migration request that replicas of release 0.5.0 could not read from the
  /// log, unless the whole cluster is upgraded. Returns null if the request may proceed.
  public static Result.@Nullable Refused checkVersion(
      MigrationRequest request, ClusterVersion version) {
    boolean needsUpgrade =
        request instanceof MigrationRequest.MergeFences
            || request instanceof MigrationRequest.ReadFences
            || (request instanceof MigrationRequest.Adopt(_, List<MigrationRequest.Adopted> items)
                && items.stream().anyMatch(MigrationRequest.Adopted::isAddition));
    return needsUpgrade && !version.isAtLeast(ClusterVersion.V0_6)
        ? Result.Refused.forNow(Result.Reason.RECOVERING, "the upgrade has not finished")
        : null;
  }

  /// Returns whether a client routed a request by a table name that is outdated, because one of the
  /// request's tables has since been renamed or replaced.
  ///
  /// @param table the table of the request's partition; null if it is unknown
  static boolean usesPreviousName(
      Request request, @Nullable TableId table, Function<TableId, @Nullable TableSpec> tables) {
    return RENAMED.equals(checkNames(request, table == null ? null : tables.apply(table), tables));
  }

  private static Result.@Nullable Refused checkNames(
      Request request, @Nullable TableSpec table, Function<TableId, @Nullable TableSpec> tables) {
    long generation = NameGeneration.ofEpoch(request.envelope().epoch());
    return switch (request.operation()) {
      case Operation.Write _ -> checkWrite(table, generation);
      case Operation.Get _, Operation.PagedRead _, Operation.ReadChanges _ ->
          checkName(table, generation);
      case Operation.OfTransaction(TransactionRequest.Submitted transaction) -> {
        var steps = transaction.steps();
        Result.Refused refused = null;
        for (int i = 0; i < steps.size() && refused == null; i++) {
          // The build of a synchronous index runs transactions that write no items.
          TableSpec of = tables.apply(steps.get(i).table());
          refused =
              steps.get(i).write() == null ? checkName(of, generation) : checkWrite(of, generation);
        }
        yield refused;
      }
      default -> null;
    };
  }

  private static Result.@Nullable Refused checkWrite(@Nullable TableSpec table, long generation) {
    return table != null && TableRestore.isStaged(table) ? STAGED : checkName(table, generation);
  }

  private static Result.@Nullable Refused checkName(@Nullable TableSpec table, long generation) {
    boolean isOutdated = table != null && generation < NameGeneration.of(table);
    return isOutdated && !Defect.SERVE_BY_PREVIOUS_NAME.isPlanted() ? RENAMED : null;
  }

  /// Returns whether a request is of a kind with which a restore loads data into a table. In a
  /// migration such requests come from nodes, but in a restore they come from a user, so they must
  /// be validated before a replica receives them.
  static boolean isLoad(MigrationRequest request) {
    return request instanceof MigrationRequest.ForTarget
        && !(request instanceof MigrationRequest.Announce);
  }

  /// Returns the privilege that a user needs to send a migration request, or null if only nodes may
  /// send it.
  ///
  /// @param mayBeRestored whether the request's table may be one that a restore is loading
  static @Nullable Right rightFor(MigrationRequest request, boolean mayBeRestored) {
    return switch (request) {
      case MigrationRequest.ReadFences _ -> Right.READ;
      case MigrationRequest.MergeFences _ -> Right.ADMINISTER;
      default -> isLoad(request) && mayBeRestored ? Right.ADMINISTER : null;
    };
  }

  private static @Nullable String fault(
      MigrationRequest request, PartitionDescriptor partition, TableSpec table) {
    if (!isLoad(request)) {
      return null;
    }
    if (!TableRestore.isStaged(table)) {
      return "the restore of table " + table.name() + " has been published";
    }
    try {
      switch (request) {
        case MigrationRequest.Adopt(_, List<MigrationRequest.Adopted> items) -> {
          for (MigrationRequest.Adopted each : items) {
            checkItem(each, partition, table);
          }
        }
        case MigrationRequest.AdoptState(_, _, Bytes state) -> checkFences(state);
        default -> {}
      }
      return null;
    } catch (MalformedException e) {
      return "table " + TableRestore.target(table) + " cannot be loaded with " + e.getMessage();
    }
  }

  /// Validates an item that a restore loads. Only the limits of the storage formats apply, not
  /// those for new writes.
  private static void checkItem(
      MigrationRequest.Adopted adopted, PartitionDescriptor partition, TableSpec table)
      throws MalformedException {
    Key key = Key.fromEncodedKey(table.partitionBy(), adopted.encodedKey());
    Item item = adopted.item();
    require(partition.holds(adopted.encodedKey()), key, "it belongs to another partition");
    if (item == null || item.siblings().isEmpty() || !item.context().isEmpty()) {
      throw new MalformedException("key " + key + ": it has no value, or has a context");
    }
    require(
        (item.siblings().size() == 1 && !adopted.isAddition()) || partition.isLeaderless(),
        key,
        "it has concurrent values");
    for (Item.Sibling sibling : item.siblings()) {
      Dot dot = sibling.dot();
      Value value = sibling.value();
      require(
          dot.origin() == TableRestore.origin(table)
              && dot.sequence() > 0
              && sibling.version().time().millis() <= TableRestore.restoredMillis(table),
          key,
          "its version is not one of this restore");
      require(
          !value.isTombstone()
              && Limit.VALUE.fault(value.bytes().length()) == null
              && value.fault() == null
              && (!ItemConversion.counts(table) || CounterTotal.isTotal(value)),
          key,
          "its value is too large or malformed");
    }
  }

  private static void require(boolean condition, Key key, String fault) throws MalformedException {
    if (!condition) {
      throw new MalformedException("key " + key + ": " + fault);
    }
  }

  /// Validates the partition state other than items that a restore loads. It may contain the
  /// fencing tokens of locks, but no stored outcomes of earlier writes.
  private static void checkFences(Bytes state) throws MalformedException {
    ByteReader page = new ByteReader(state);
    ByteReader fences = new ByteReader(page.bytes());
    boolean isValid = fences.varint() >= 0;
    for (int left = fences.count(2); left > 0; left--) {
      isValid &= !fences.text().isEmpty();
      isValid &= fences.varint() >= 0;
    }
    fences.finish();
    isValid &= page.varint() == 0;
    page.finish();
    if (!isValid) {
      throw new MalformedException("invalid fencing tokens");
    }
  }
}

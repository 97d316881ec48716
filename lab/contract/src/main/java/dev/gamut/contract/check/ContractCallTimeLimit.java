package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractExchange;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The time that guarantee 30 allows a call: five seconds and 20 round trips for each of its
/// requests or pages, and any wait that it requested.
///
/// @param partitions the most that the table had; a page can end with its partition
record ContractCallTimeLimit(long roundTripNanos, long partitions, long keys) {
  private static final long MILLI = 1_000_000;

  /// The smallest page that a driver requests explicitly.
  private static final int PAGE_ROWS = 16;

  /// The page of a simulated client's iterators.
  private static final int ITERATOR_PAGE_ROWS = 3;

  /// Returns null if the round trip is not known.
  static @Nullable ContractCallTimeLimit of(TableSettingsTimeline timeline) {
    OptionalLong roundTrip = timeline.environment.roundTripNanos();
    long partitions =
        timeline.commands.stream()
            .filter(each -> each.requests(Request.Verb.DESCRIBE))
            .mapToLong(
                each ->
                    each.result().items().stream().map(ContractResult.Item::key).distinct().count())
            .reduce(1, Math::max);
    long keys =
        timeline.table.calls().stream().flatMap(call -> call.keys().stream()).distinct().count();
    return roundTrip.isEmpty()
        ? null
        : new ContractCallTimeLimit(roundTrip.getAsLong(), partitions, keys);
  }

  boolean isExceededBy(ContractExchange call) {
    // These wait for background work or another holder, for as long as their driver chooses.
    if (call.requests(Request.Verb.MIGRATE, Request.Verb.ABANDON_LOCK)) {
      return false;
    }
    long waitNanos = call.request() instanceof Request.Acquire lock ? lock.waitMillis() * MILLI : 0;
    return call.end() - call.start() - waitNanos
        > requests(call) * (5_000 * MILLI + 20 * roundTripNanos);
  }

  private long requests(ContractExchange call) {
    return switch (call.request()) {
      case Request.Read read ->
          switch (read.path()) {
            case GET, BATCH, READ_ALL -> 1;
            case SCAN, COUNT, QUERY -> pages(call);
            // These first open a snapshot or look up the table.
            case SNAPSHOT, EXPORT, FEED, LOST_VALUES -> pages(call) + 1;
          };
      case Request.Write write when write.form() == Request.Form.RANGE -> 1 + partitions;
      case Request.Write write -> 1 + precedingReads(write);
      case Request.Command command ->
          switch (command.verb()) {
            // Creates a table, loads it, opens it, swaps it in, and drops the former one.
            case RESTORE -> 5;
            // These first look up their object.
            case MOVE, REBUILD, REVOKE_LOCK -> 2;
            default -> 1;
          };
      case Request.NewClient _, Request.Acquire _, Request.Release _ -> 1;
    };
  }

  private long pages(ContractExchange call) {
    // A filter can examine every key, and return none.
    if (call.request() instanceof Request.Read read && read.selection().isFiltered()) {
      return keys / PAGE_ROWS + partitions;
    }
    long rows =
        call.reads(Request.Path.COUNT) && call.result().isOk()
            ? Long.parseLong(call.result().token())
            : call.result().items().size() + call.result().discardedRows();
    return rows / (call.result().isIterated() ? ITERATOR_PAGE_ROWS : PAGE_ROWS) + partitions;
  }

  /// A transaction can read the key of each guard. A restore reads the item and its lost values.
  private static long precedingReads(Request.Write write) {
    if (write.form() == Request.Form.TRANSACTION) {
      return write.mutations().stream().filter(each -> each.guard() != Request.Guard.NONE).count();
    }
    return write.mutations().getFirst().action() == Request.Action.RESTORE ? 2 : 0;
  }
}

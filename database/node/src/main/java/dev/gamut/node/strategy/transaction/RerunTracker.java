package dev.gamut.node.strategy.transaction;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.model.OperationId;
import dev.gamut.model.Token;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.wire.RangeRead;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps transactions with range reads from starving. Their validation is optimistic, so steady
/// writes to a range could invalidate every rerun. After repeated conflicts, the coordinator
/// reserves the transaction's keys and ranges before it reports the conflict. Other writes then
/// wait until the rerun has committed, or until the reservation expires.
///
/// A *ticket* identifies the reruns of a transaction, by their client and their first range.
final class RerunTracker {
  private static final Limit CONFLICTS_MIN = new Limit("transaction.reserve-after", 3, 1, 2);
  private static final int TICKET_COUNT_MAX = 1_024;
  private static final long MARGIN_NANOS = 100_000_000;
  private static final long RESERVATION_NANOS_MAX = 1_500_000_000;
  private static final int RERUN_ROUND_TRIPS_MAX = 12;

  /// The time per run from which the second conflict leads to a reservation. The client's timeout
  /// allows only a few such runs.
  private static final long SLOW_RUN_NANOS = 1_000_000_000;

  /// The time after which a transaction with a known ticket is assumed to be a new one.
  private static final long FORGET_NANOS = 10_000_000_000L;

  private final LinkedHashMap<Long, Conflicts> tickets = new LinkedHashMap<>();

  private record Conflicts(int count, long reportedNanos) {}

  /// Returns the ticket of a transaction, or 0 if it reads no range.
  static long ticketOf(OperationId operation, List<Step> steps) {
    for (Step step : steps) {
      RangeRead range = step.range();
      if (range != null && !(range.span() instanceof RangeRead.Backfill)) {
        Bytes span = new RangeRead(range.span(), range.filter(), false, 0, List.of()).encode();
        ByteWriter out = new ByteWriter().varint(operation.client()).varint(step.table().value());
        return Token.of(out.raw(span).take()) >>> 1 | 1;
      }
    }
    return 0;
  }

  /// Returns for how long to reserve the keys of a transaction that has just conflicted, or 0. The
  /// time allows for a rerun that takes twice as long as the last one.
  long reservationNanos(long ticket, long arrivedNanos, ReplicaHost host) {
    Conflicts earlier = recent(ticket, arrivedNanos);
    if (earlier == null
        || (earlier.count() + 1 < CONFLICTS_MIN.get()
            && host.monotonicNanos() - earlier.reportedNanos() < SLOW_RUN_NANOS)) {
      return 0;
    }
    long rerunNanos = Math.max(0, arrivedNanos - earlier.reportedNanos());
    return Math.min(
        host.withRoundTrips(RESERVATION_NANOS_MAX, RERUN_ROUND_TRIPS_MAX),
        2 * rerunNanos + MARGIN_NANOS);
  }

  /// Records the response to a transaction.
  void answered(long ticket, boolean isConflict, long nowNanos) {
    Conflicts earlier = recent(ticket, nowNanos);
    tickets.remove(ticket);
    if (isConflict) {
      tickets.put(ticket, new Conflicts(earlier == null ? 1 : earlier.count() + 1, nowNanos));
      if (tickets.size() > TICKET_COUNT_MAX) {
        tickets.pollFirstEntry();
      }
    }
  }

  private @Nullable Conflicts recent(long ticket, long nowNanos) {
    Conflicts known = tickets.get(ticket);
    return known != null && nowNanos - known.reportedNanos() < FORGET_NANOS ? known : null;
  }
}

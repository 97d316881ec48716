package dev.gamut.node.request;

import dev.gamut.base.PartitionId;
import dev.gamut.model.Refusal;
import dev.gamut.model.TableId;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.OperationKind;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Measures the recent request load of one event loop, by partition and by table. Confined to that
/// loop. A forwarded request is counted by the node that serves it.
///
/// A request counts for the second in which it completes, and a summary reports the last complete
/// second. There is no timer: the first request or summary in a later second rotates the counters.
/// Tables and partitions are indexed by id, because every request looks them up.
public final class RecentLoad {
  private static final long SECOND = 1_000_000_000L;

  /// The interval at which a table starts a new latency histogram and discards its oldest one.
  private static final int TIMES_SECONDS = 5;

  /// The second of the monotonic clock that the current counters cover.
  private long second;

  private int[] answered = new int[0];
  private int[] answeredBefore = new int[0];
  private final List<@Nullable TableWindow> tables = new ArrayList<>();
  private final KeySampler keys = new KeySampler();
  private final OriginCounters origins = new OriginCounters();

  /// The counters of one table.
  private static final class TableWindow {
    private int answered;
    private int answeredBefore;
    private int refused;
    private int refusedBefore;
    private long refusedTotal;

    /// The table's recent request latencies. Null until one is recorded, to save memory, because
    /// most tables are idle.
    private @Nullable RecentLatencies times;

    private @Nullable RecentLatencies timesBefore;

    void rotate(boolean isNext) {
      answeredBefore = isNext ? answered : 0;
      refusedBefore = isNext ? refused : 0;
      answered = 0;
      refused = 0;
    }

    void rotateTimes(boolean isNext) {
      timesBefore = isNext ? times : null;
      times = null;
    }

    void add(long nanos) {
      RecentLatencies now = times;
      if (now == null) {
        now = new RecentLatencies();
        times = now;
      }
      now.add(nanos);
    }

    LoadSummary.TableSum sum() {
      return new LoadSummary.TableSum(
          answeredBefore, refusedBefore, refusedTotal, RecentLatencies.sum(times, timesBefore));
    }
  }

  /// Returns whether an operation counts as application load, rather than as internal or
  /// administrative traffic.
  public static boolean isTableLoad(OperationKind kind) {
    return kind == OperationKind.LOCK || kind.isTimed();
  }

  /// Records a completed request.
  ///
  /// @param table null if the table is unknown, or the request is for the catalog
  /// @param nanos the latency of the request
  public void answered(
      @Nullable TableId table, Request request, Result result, long nanos, long nowNanos) {
    if (result instanceof Result.Refused refused) {
      refused(table, request, refused, nowNanos);
      return;
    }
    OperationKind kind = request.operation().kind();
    if (table == null || !isTableLoad(kind)) {
      return;
    }
    rotate(nowNanos);
    count(request.envelope().partition());
    TableWindow window = windowOf(table);
    window.answered++;
    origins.served(table, request, nowNanos);
    if (kind.isTimed()) {
      window.add(nanos);
      if (keys.shouldSample()) {
        Operation operation = request.operation();
        keys.addSample(
            request.envelope().partition(),
            ReportedKeySelector.of(table, operation),
            operation.changes(),
            second);
      }
    }
  }

  private void count(PartitionId partition) {
    // The request's table is known, so the catalog assigned this partition id. The arrays that it
    // indexes therefore remain small.
    int number = (int) partition.value();
    if (number >= answered.length) {
      answered = Arrays.copyOf(answered, number + number / 2 + 1);
      answeredBefore = Arrays.copyOf(answeredBefore, answered.length);
    }
    answered[number]++;
  }

  /// Records a request that any component of the node has rejected.
  ///
  /// @param table null if the table is unknown, or the request is for the catalog
  public void refused(
      @Nullable TableId table, Request request, Result.Refused refused, long nowNanos) {
    if (table == null
        || !isTableLoad(request.operation().kind())
        || !isFailure(request.envelope(), refused)) {
      return;
    }
    rotate(nowNanos);
    TableWindow window = windowOf(table);
    window.refused++;
    window.refusedTotal++;
  }

  /// Returns whether a rejection counts as a failure in the table's metrics: the request was valid,
  /// and could have succeeded at another time. A redirect does not count, because the client
  /// immediately retries elsewhere.
  private static boolean isFailure(Envelope envelope, Result.Refused refused) {
    return switch (refused.reason()) {
      case STALE_EPOCH -> false;
      case NOT_LEADER -> refused.leader() == null || envelope.passOn();
      default -> refused.reason().refusal().retry() == Refusal.Retry.LATER;
    };
  }

  private TableWindow windowOf(TableId table) {
    int number = table.value();
    TableWindow known = number < tables.size() ? tables.get(number) : null;
    return known == null ? addWindow(number) : known;
  }

  private TableWindow addWindow(int number) {
    while (tables.size() <= number) {
      tables.add(null);
    }
    TableWindow created = new TableWindow();
    tables.set(number, created);
    return created;
  }

  private void rotate(long nowNanos) {
    long now = Math.floorDiv(nowNanos, SECOND);
    if (now != second) {
      rotateTo(now);
    }
  }

  private void rotateTo(long now) {
    boolean isNext = now == second + 1;
    int[] free = answeredBefore;
    answeredBefore = answered;
    answered = free;
    Arrays.fill(answered, 0);
    if (!isNext) {
      Arrays.fill(answeredBefore, 0);
    }
    long passed = Math.floorDiv(now, TIMES_SECONDS) - Math.floorDiv(second, TIMES_SECONDS);
    for (TableWindow table : tables) {
      if (table != null) {
        table.rotate(isNext);
        if (passed != 0) {
          table.rotateTimes(passed == 1);
        }
      }
    }
    second = now;
  }

  /// Returns the counts of the last minutes' requests by table and site.
  public OriginCounters origins() {
    return origins;
  }

  /// Forgets tables that were dropped.
  public void retainTables(Set<TableId> existing) {
    for (int i = 0; i < tables.size(); i++) {
      if (tables.get(i) != null && !existing.contains(new TableId(i))) {
        tables.set(i, null);
      }
    }
  }

  /// Returns the recent load of this loop's partitions, tables and sampled keys.
  public LoadSummary summary(long nowNanos) {
    rotate(nowNanos);
    LoadSummary summary = new LoadSummary();
    for (int i = 0; i < answeredBefore.length; i++) {
      if (answeredBefore[i] != 0) {
        summary.add(new PartitionId(i), answeredBefore[i]);
      }
    }
    for (int i = 0; i < tables.size(); i++) {
      TableWindow table = tables.get(i);
      if (table != null) {
        summary.add(new TableId(i), table.sum());
      }
    }
    keys.samples(second).forEach(summary::add);
    return summary;
  }
}

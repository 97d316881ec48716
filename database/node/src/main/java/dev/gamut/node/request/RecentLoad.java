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

  /// The period after which the current latency histogram replaces the previous one.
  private static final int TIMES_SECONDS = 5;

  /// The current second of the monotonic clock.
  private long second;

  private int[] answered = new int[0];
  private int[] answeredBefore = new int[0];
  private final List<@Nullable TableWindow> tables = new ArrayList<>();
  private final KeySampler keys = new KeySampler();

  /// The counters of one table.
  private static final class TableWindow {
    private int answered;
    private int answeredBefore;
    private int refused;
    private int refusedBefore;
    private long refusedInAll;

    /// Null until a latency is recorded, because most tables are idle.
    private @Nullable RecentTimes times;

    private @Nullable RecentTimes timesBefore;

    void turn(boolean isNext) {
      answeredBefore = isNext ? answered : 0;
      refusedBefore = isNext ? refused : 0;
      answered = 0;
      refused = 0;
    }

    void turnTimes(boolean isNext) {
      timesBefore = isNext ? times : null;
      times = null;
    }

    void add(long nanos) {
      RecentTimes now = times;
      if (now == null) {
        now = new RecentTimes();
        times = now;
      }
      now.add(nanos);
    }

    LoadSummary.TableSum sum() {
      return new LoadSummary.TableSum(
          answeredBefore, refusedBefore, refusedInAll, RecentTimes.sum(times, timesBefore));
    }
  }

  /// Returns whether an operation counts as application load, rather than as internal or
  /// administrative traffic.
  public static boolean isOfTable(OperationKind kind) {
    return kind == OperationKind.LOCK || TableTimes.COUNTED.contains(kind);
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
    if (table == null || !isOfTable(kind)) {
      return;
    }
    turn(nowNanos);
    count(request.envelope().partition());
    TableWindow of = of(table);
    of.answered++;
    if (TableTimes.COUNTED.contains(kind)) {
      of.add(nanos);
      if (keys.isNext()) {
        Operation operation = request.operation();
        keys.note(
            request.envelope().partition(),
            RequestKey.of(table, operation),
            operation.changes(),
            second);
      }
    }
  }

  private void count(PartitionId partition) {
    // The table is known, so the catalog assigned this id and the arrays remain small.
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
        || !isOfTable(request.operation().kind())
        || !isFailure(request.envelope(), refused)) {
      return;
    }
    turn(nowNanos);
    TableWindow of = of(table);
    of.refused++;
    of.refusedInAll++;
  }

  /// Returns whether a valid request was rejected that could have succeeded at another time. A
  /// redirect is not a failure, because the client immediately retries elsewhere.
  private static boolean isFailure(Envelope asked, Result.Refused refused) {
    return switch (refused.reason()) {
      case STALE_EPOCH -> false;
      case NOT_LEADER -> refused.leader() == null || asked.passOn();
      default -> refused.reason().refusal().retry() == Refusal.Retry.LATER;
    };
  }

  private TableWindow of(TableId table) {
    int number = table.value();
    TableWindow known = number < tables.size() ? tables.get(number) : null;
    return known == null ? begin(number) : known;
  }

  private TableWindow begin(int number) {
    while (tables.size() <= number) {
      tables.add(null);
    }
    TableWindow begun = new TableWindow();
    tables.set(number, begun);
    return begun;
  }

  private void turn(long nowNanos) {
    long now = Math.floorDiv(nowNanos, SECOND);
    if (now != second) {
      turnTo(now);
    }
  }

  private void turnTo(long now) {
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
        table.turn(isNext);
        if (passed != 0) {
          table.turnTimes(passed == 1);
        }
      }
    }
    second = now;
  }

  /// Forgets tables that were dropped.
  public void keep(Set<TableId> kept) {
    for (int i = 0; i < tables.size(); i++) {
      if (tables.get(i) != null && !kept.contains(new TableId(i))) {
        tables.set(i, null);
      }
    }
  }

  /// Returns the current metrics.
  public LoadSummary summary(long nowNanos) {
    turn(nowNanos);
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

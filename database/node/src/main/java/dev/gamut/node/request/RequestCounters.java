package dev.gamut.node.request;

import dev.gamut.base.DurationHistogram;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableId;
import dev.gamut.wire.Operation;
import dev.gamut.wire.OperationKind;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import org.jspecify.annotations.Nullable;

/// Counts the results and latencies of one event loop's requests. Confined to that loop.
public final class RequestCounters {
  /// The result of a request that was not rejected with an error.
  public enum Answer {
    DONE,
    CONDITION_NOT_MET,
    UNKNOWN;

    private static Answer of(Outcome outcome) {
      return switch (outcome) {
        case Outcome.Applied _, Outcome.Changed _ -> DONE;
        case Outcome.Rejected _, Outcome.Impossible _, Outcome.Aborted _ -> CONDITION_NOT_MET;
        case Outcome.Unknown _ -> UNKNOWN;
      };
    }
  }

  /// The result of a request that was forwarded to another node.
  public enum ForwardResult {
    ANSWERED,
    REFUSED,
    UNKNOWN
  }

  private static final int ANSWERS = Answer.values().length;
  private static final int REASONS = Result.Reason.values().length;

  private final long[][] answered = new long[OperationKind.values().length][ANSWERS];
  private final long[][] refused = new long[OperationKind.values().length][REASONS];
  private final DurationHistogram[] durations =
      new DurationHistogram[OperationKind.values().length];

  private final long[] forwarded = new long[ForwardResult.values().length];
  private final TableLatencies times = new TableLatencies();
  private final RecentLoad recent = new RecentLoad();
  private final TableUsageTracker uses = new TableUsageTracker();

  public RequestCounters() {
    for (int i = 0; i < durations.length; i++) {
      durations[i] = new DurationHistogram();
    }
  }

  /// Records the result and latency of an admitted request.
  ///
  /// @param table null if the table is unknown
  public void answered(@Nullable TableId table, Request request, Result result, long nanos) {
    int kind = request.operation().kind().ordinal();
    durations[kind].add(nanos);
    times.answered(table, request, nanos);
    count(kind, result);
  }

  /// Returns the latencies of admitted requests, by table.
  public TableLatencies times() {
    return times;
  }

  /// Returns the event loop's request load of the last few seconds. It is empty in a [#copy] of
  /// these counters.
  public RecentLoad recent() {
    return recent;
  }

  /// Returns the record of which kinds of requests each table has served, which shows what a
  /// migration could break. It is empty in a [#copy] of these counters.
  public TableUsageTracker uses() {
    return uses;
  }

  /// Counts the result of a request, whether or not it was admitted.
  public void count(Operation operation, Result result) {
    count(operation.kind().ordinal(), result);
  }

  private void count(int kind, Result result) {
    switch (result) {
      case Result.Refused rejection -> refused[kind][rejection.reason().ordinal()]++;
      case Result.Written(Outcome outcome) -> answered[kind][Answer.of(outcome).ordinal()]++;
      case Result.Done _ -> answered[kind][Answer.DONE.ordinal()]++;
    }
  }

  /// Counts a request that was forwarded to another node, which also counts it.
  public void forwarded(Result result) {
    boolean unknown = result instanceof Result.Written(Outcome.Unknown _);
    ForwardResult outcome =
        result instanceof Result.Refused
            ? ForwardResult.REFUSED
            : unknown ? ForwardResult.UNKNOWN : ForwardResult.ANSWERED;
    forwarded[outcome.ordinal()]++;
  }

  public long count(ForwardResult outcome) {
    return forwarded[outcome.ordinal()];
  }

  public void add(RequestCounters other) {
    times.add(other.times);
    for (int i = 0; i < forwarded.length; i++) {
      forwarded[i] += other.forwarded[i];
    }
    for (int kind = 0; kind < durations.length; kind++) {
      for (int i = 0; i < ANSWERS; i++) {
        answered[kind][i] += other.answered[kind][i];
      }
      for (int i = 0; i < REASONS; i++) {
        refused[kind][i] += other.refused[kind][i];
      }
      durations[kind].add(other.durations[kind]);
    }
  }

  public RequestCounters copy() {
    RequestCounters copy = new RequestCounters();
    copy.add(this);
    return copy;
  }

  public long count(OperationKind kind, Answer answer) {
    return answered[kind.ordinal()][answer.ordinal()];
  }

  public long count(OperationKind kind, Result.Reason reason) {
    return refused[kind.ordinal()][reason.ordinal()];
  }

  /// Returns the latencies of admitted requests, from admission to response.
  public DurationHistogram durations(OperationKind kind) {
    return durations[kind.ordinal()];
  }
}

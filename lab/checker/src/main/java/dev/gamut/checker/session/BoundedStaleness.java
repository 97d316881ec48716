package dev.gamut.checker.session;

import static dev.gamut.base.Invariant.require;

import dev.gamut.base.Text;
import dev.gamut.checker.anomaly.Anomaly;
import dev.gamut.checker.anomaly.ConsistencyVerdict;
import dev.gamut.checker.anomaly.OperationDescriptions;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import dev.gamut.checker.history.UnrecordedValue;
import dev.gamut.checker.linearizability.CheckResult;
import dev.gamut.checker.linearizability.Limits;
import dev.gamut.checker.linearizability.LinearizabilityChecker;
import dev.gamut.checker.linearizability.model.Model;
import dev.gamut.checker.linearizability.problem.CheckOptions;
import dev.gamut.checker.linearizability.problem.KeyCheckResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Judges whether reads return what a key held at most some time before they began: they may miss
/// only what was acknowledged within that time. Writes are linearizable among themselves.
///
/// This is Δ-atomicity (Golab, Li and Shah, "Analyzing consistency properties for fun and profit",
/// 2011), and holds exactly when the history is linearizable after every read was made to begin
/// that much earlier.
public final class BoundedStaleness {
  private final History history;
  private final long boundNanos;

  /// By event.
  private final long[] times;

  private BoundedStaleness(History history, long boundNanos) throws HistoryFormatException {
    this.history = history;
    this.boundNanos = boundNanos;
    this.times = times(history);
  }

  /// @param boundNanos how old what a read returns may be
  /// @throws HistoryFormatException when the history does not say when its operations began and
  ///   ended
  public static ConsistencyVerdict check(History history, Model model, long boundNanos, Options how)
      throws HistoryFormatException {
    require(boundNanos >= 0, "the bound is negative: %d", boundNanos);
    BoundedStaleness staleness = new BoundedStaleness(history, boundNanos);
    History earlier = staleness.withEarlierReads();
    CheckResult result = LinearizabilityChecker.check(earlier, model, how.options(), how.limits());
    String level = "bounded=" + time(boundNanos);
    return switch (result.verdict()) {
      case LINEARIZABLE -> ConsistencyVerdict.kept(history, level);
      case NOT_LINEARIZABLE ->
          ConsistencyVerdict.of(
              history, level, result.violated().stream().map(staleness::anomaly).toList());
      case UNDECIDED ->
          ConsistencyVerdict.undecided(history, level, "the search reached its limit");
    };
  }

  /// How the linearizability checker is to understand the history, and when to give up.
  public record Options(CheckOptions options, Limits limits) {}

  /// In the largest unit that says it whole.
  private static String time(long nanos) {
    if (nanos % 1_000_000_000 == 0) {
      return nanos / 1_000_000_000 + "s";
    }
    return nanos % 1_000_000 == 0 ? nanos / 1_000_000 + "ms" : nanos + "ns";
  }

  /// Never going back, so that two clocks that differ a little do no harm.
  private static long[] times(History history) throws HistoryFormatException {
    long[] times = new long[history.events()];
    for (Operation each : history.operations()) {
      times[each.invocation().event()] = each.invocation().nanos();
      if (each.completion().event() != OperationCompletion.NEVER) {
        times[each.completion().event()] = each.completion().nanos();
      }
    }
    long latest = 0;
    for (Operation each : history.operations()) {
      long nanos = each.invocation().nanos();
      if (nanos <= 0 && latest > 0) {
        throw new HistoryFormatException(each.invocation().line(), "the operation has no time");
      }
      latest = Math.max(latest, nanos);
    }
    if (latest == 0) {
      throw new HistoryFormatException(
          0,
          "checking staleness requires the field time (nanoseconds), which this history"
              + " does not have");
    }
    for (int i = 1; i < times.length; i++) {
      times[i] = Math.max(times[i], times[i - 1]);
    }
    return times;
  }

  /// Every operation gets a process of its own, by its index, since a session's reads now begin
  /// before its earlier operations have ended.
  private History withEarlierReads() {
    List<Operation> operations = history.operations();
    List<List<Operation>> begins = new ArrayList<>();
    List<Operation> ends = new ArrayList<>();
    for (int i = 0; i < history.events(); i++) {
      begins.add(List.of());
      ends.add(null);
    }
    for (Operation each : operations) {
      int event = begin(each);
      List<Operation> others = begins.get(event);
      begins.set(event, others.isEmpty() ? new ArrayList<>(2) : others);
      begins.get(event).add(each);
      if (each.completion().event() != OperationCompletion.NEVER) {
        ends.set(each.completion().event(), each);
      }
    }
    History.Builder builder = History.builder();
    History.Pending[] pending = new History.Pending[operations.size()];
    for (int event = 0; event < history.events(); event++) {
      for (Operation each : begins.get(event)) {
        pending[each.index()] =
            builder.invoke(each.index(), 0, each.key(), each.function(), each.argument());
      }
      Operation ended = ends.get(event);
      if (ended != null) {
        end(pending[ended.index()], ended.completion());
      }
    }
    return builder.build();
  }

  private static void end(History.Pending pending, OperationCompletion completion) {
    switch (completion.outcome()) {
      case OK -> pending.ok(completion.value(), completion.version(), 0);
      case INFO -> pending.info(0);
      case FAIL -> {
        if (completion.error() == null) {
          pending.fail(0);
        } else {
          pending.fail(completion.error(), 0);
        }
      }
    }
  }

  /// The event with which an operation begins now.
  private int begin(Operation operation) {
    int own = operation.invocation().event();
    if (!isRead(operation)) {
      return own;
    }
    int event = firstAt(operation.invocation().nanos() - boundNanos);
    // What was there at first had ended before.
    while (event < own && times[event] == 0) {
      event++;
    }
    return Math.min(event, own);
  }

  private int firstAt(long nanos) {
    int low = 0;
    int high = times.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (times[middle] < nanos) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  static boolean isRead(Operation operation) {
    return operation.outcome() == RecordedOutcome.OK
        && (operation.function().equals("read") || operation.function().equals("get"));
  }

  private Anomaly anomaly(KeyCheckResult key) {
    Anomaly stale = staleRead(key.key());
    Operation stuck = key.stuck();
    if (stale != null || stuck == null) {
      return stale != null ? stale : Anomaly.of("stale read", "no order explains every read");
    }
    Operation original = history.operations().get(stuck.process());
    return Anomaly.of(
        "stale read",
        Text.format(
            "no order places %s%s in time, even with reads that are %s old",
            original.describe(), OperationDescriptions.where(original), time(boundNanos)),
        original);
  }

  /// The first such read of a key, or null when its history is wrong in a longer way.
  private @Nullable Anomaly staleRead(@Nullable Object key) {
    Map<@Nullable Object, Operation> latestOf = new HashMap<>();
    List<Operation> finished = new ArrayList<>();
    List<Operation> reads = new ArrayList<>();
    for (Operation each : history.operations()) {
      if (!Objects.equals(each.key(), key) || each.outcome() == RecordedOutcome.FAIL) {
        continue;
      }
      if (isRead(each)) {
        reads.add(each);
      } else if (each.function().equals("write") || each.function().equals("put")) {
        latestOf.merge(each.argument(), each, (a, b) -> a.deadline() > b.deadline() ? a : b);
        if (each.outcome() == RecordedOutcome.OK) {
          finished.add(each);
        }
      } else {
        return null;
      }
    }
    finished.sort(Comparator.comparingInt(Operation::deadline));
    for (Operation read : reads) {
      Object value = read.completion().value();
      Operation source = latestOf.get(value);
      if (value != UnrecordedValue.UNSAID && (source != null || value == null)) {
        int since = source == null ? -1 : source.deadline();
        Operation newer = replacement(finished, since, read.invocation().nanos() - boundNanos);
        if (newer != null) {
          return told(read, newer, source);
        }
      }
    }
    return null;
  }

  /// A write that began after an event and ended before a time.
  private static @Nullable Operation replacement(List<Operation> finished, int since, long nanos) {
    for (Operation each : finished) {
      if (each.completion().nanos() >= nanos) {
        return null;
      }
      if (each.invocation().event() > since) {
        return each;
      }
    }
    return null;
  }

  private static Anomaly told(Operation read, Operation newer, @Nullable Operation source) {
    double seconds = (read.invocation().nanos() - newer.completion().nanos()) / 1e9;
    String sentence =
        Text.format(
            "session %d read %s%s, which session %d had replaced with %s%s %.3f s earlier",
            read.process(),
            OperationDescriptions.held(read.key(), read.completion().value()),
            OperationDescriptions.where(read),
            newer.process(),
            OperationDescriptions.held(null, newer.argument()),
            OperationDescriptions.where(newer),
            seconds);
    return source == null
        ? Anomaly.of("stale read", sentence, newer, read)
        : Anomaly.of("stale read", sentence, source, newer, read);
  }
}

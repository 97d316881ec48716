package dev.gamut.node.admission;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Priority;
import dev.gamut.model.TableId;
import dev.gamut.node.Requests;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// A loop that works in turns on virtual time, and the callers of some tables, who neither wait for
/// answers nor try again. It takes samples of itself as a node's loops do.
final class ToyServer {
  static final long MILLI = 1_000_000;
  private static final double NANOS = 1e9;
  private static final long SERVED_NANOS = 50_000;
  private static final long REFUSED_NANOS = 2_000;
  private static final long TURN_NANOS = 5_000;

  static final double REFUSED_SHARE = (double) REFUSED_NANOS / SERVED_NANOS;

  /// Requests a second that the loop can serve.
  static final double CAPACITY = NANOS / SERVED_NANOS;

  /// Who asks, so many times a second.
  final class Callers {
    private final Envelope envelope;
    double perSecond;
    long passed;
    long refused;
    private long nextNanos;
    private final List<Long> latencies = new ArrayList<>();

    Callers(int table, Priority priority, double perSecond, long patienceNanos) {
      envelope =
          Requests.to(new PartitionId(table))
              .of(priority)
              .within(patienceNanos)
              .asks(new Operation.Get(Bytes.EMPTY))
              .envelope();
      this.perSecond = perSecond;
      nextNanos = nowNanos;
    }

    private void pass(long arrivedNanos) {
      admission.admitted();
      passed++;
      arrived.add(arrivedNanos);
      from.add(this);
    }

    private long serve(long untilNanos) {
      long cost = 0;
      while (nextNanos < untilNanos) {
        long now = nextNanos;
        Result.Refused refusal = admission.check(envelope);
        if (refusal == null) {
          pass(now);
        } else if (!admission.hold(envelope, refusal, () -> pass(now))) {
          cost += REFUSED_NANOS;
          refused++;
        }
        nextNanos += (long) (-Math.log(1 - random.nextDouble()) * NANOS / perSecond);
      }
      return cost;
    }

    /// Of what passed since the figures were cleared.
    double millis(double quantile) {
      long[] sorted = latencies.stream().mapToLong(Long::longValue).sorted().toArray();
      return sorted.length == 0 ? 0 : sorted[(int) (quantile * (sorted.length - 1))] / 1e6;
    }
  }

  private final AdmissionConfig config;
  private final LoadMonitor monitor;
  final Admission admission;
  private final SplittableRandom random = new SplittableRandom(1);
  private final List<Callers> callers = new ArrayList<>();
  private final List<Long> arrived = new ArrayList<>();
  private final List<Callers> from = new ArrayList<>();
  private long nowNanos = 1;
  private long workedNanos;
  private long dueNanos;
  private long lateNanos;
  private long postedNanos;
  private long postedWorkedNanos;
  private long releasedNanos;

  ToyServer(AdmissionConfig config) {
    this.config = config;
    monitor = new LoadMonitor(config.delayNanosMax());
    admission = new Admission(config);
    @Nullable TableId[] tables = new @Nullable TableId[20];
    for (int i = 1; i < tables.length; i++) {
      tables[i] = new TableId(i);
    }
    admission.apply(Arrays.asList(tables));
  }

  Callers callers(int table, Priority priority, double perSecond) {
    return callers(table, priority, perSecond, 1_000 * MILLI);
  }

  /// @param patienceNanos how long they wait for an answer
  Callers callers(int table, Priority priority, double perSecond, long patienceNanos) {
    Callers more = new Callers(table, priority, perSecond, patienceNanos);
    callers.add(more);
    return more;
  }

  void clear() {
    for (Callers of : callers) {
      of.passed = 0;
      of.refused = 0;
      of.latencies.clear();
    }
  }

  LoopLoad load() {
    return monitor.load();
  }

  void run(long nanos) {
    long end = nowNanos + nanos;
    while (nowNanos < end) {
      turn();
    }
  }

  /// A stop of the whole process, as by a collection of garbage.
  void pause(long nanos) {
    nowNanos += nanos;
  }

  private void turn() {
    long begun = nowNanos;
    long cost = TURN_NANOS;
    for (Callers of : callers) {
      cost += of.serve(begun);
    }
    takeSample();
    if (admission.held() > 0 && begun - releasedNanos > 2 * MILLI) {
      admission.release(Math.min(begun - releasedNanos, 20 * MILLI) / NANOS);
      releasedNanos = begun;
    }
    cost += SERVED_NANOS * arrived.size();
    nowNanos += cost;
    workedNanos += cost;
    for (int i = 0; i < arrived.size(); i++) {
      from.get(i).latencies.add(nowNanos - arrived.get(i));
      admission.served();
    }
    if (arrived.isEmpty()) {
      nowNanos += 20_000;
    }
    arrived.clear();
    from.clear();
  }

  private void takeSample() {
    if (postedNanos != 0) {
      monitor.add(
          new LoadMonitor.Sample(
              nowNanos,
              workedNanos,
              lateNanos,
              nowNanos - postedNanos,
              workedNanos - postedWorkedNanos),
          0);
      admission.adjust(nowNanos, monitor.load());
      postedNanos = 0;
      dueNanos = nowNanos + config.sampleNanos();
    } else if (nowNanos >= dueNanos && config.isOn()) {
      lateNanos = nowNanos - dueNanos;
      postedNanos = nowNanos;
      postedWorkedNanos = workedNanos;
    }
  }
}

package dev.gamut.node.admission;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Limits;
import dev.gamut.model.Priority;
import dev.gamut.model.TableId;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Protects one event loop from overload, by rejecting or queueing excess requests before any work
/// is done for a request.
///
///     adjust   at each load sample, derive the total request rate from the queueing delay, so that
///              the loop stays busy and no request waits long
///     share    give that rate to the priority classes, highest first, and divide the part of each
///              class among the tables ([TableRateShares])
///     check    admit a request that is within its share, and reject any other immediately
///     hold     queue the request instead if its deadline is distant; it delays no other one here
///     absorb   queue a burst of interactive requests even if the estimated wait is too long
///
/// An application that sends thousands of requests at once therefore completes them all, while one
/// with a short deadline can quickly try another node. Batch and background work have additional
/// limits, which follow the node's utilization and throttle them before a queue forms.
///
/// Requests to the catalog and those with priority `CONTROL` always pass.
///
/// See `docs/internals/decisions/0042-admission-control.md`.
public final class Admission {
  private static final double NANOS = 1e9;

  /// An excess request with less time than this until its deadline is rejected instead of queued,
  /// unless it is part of a burst (see `BURST_MAX`).
  private static final long QUEUE_REMAINING_NANOS = 4_000_000_000L;

  /// A request is queued only if its remaining time is at least this multiple of the estimated
  /// wait.
  private static final int WAIT_FACTOR = 4;

  /// The number of excess interactive requests that are queued as a burst, regardless of the
  /// estimated wait. The estimate can be far too high on an event loop that has been idle or has
  /// just started. The number covers the largest batch that a client sends, and its retransmission
  /// after a pause.
  private static final int BURST_MAX = 2 * Limits.BATCH_COUNT_MAX;

  /// A request with no more time than this until its deadline is never queued, even in a burst.
  private static final long BURST_REMAINING_NANOS = 1_000_000_000L;

  /// Once more than [#BURST_MAX] interactive requests have been queued, the load counts as
  /// sustained, and bursts are no longer queued. They are queued again when no interactive request
  /// has been turned away for this many seconds.
  private static final double BURST_RECOVERY_SECONDS = 1;

  /// The work that is admitted between two load samples is limited to this multiple of the maximum
  /// queueing delay. The rate limits alone would not suffice, because the load may have multiplied
  /// since the last sample.
  private static final int SAMPLE_CAP_DELAYS = 5;

  /// When the cap on the requests admitted between two load samples is reached, a table that has
  /// used less than 1/n of that cap may still exceed it, because it did not cause the spike in
  /// load. This is n.
  private static final int EXEMPT_DIVISOR = 8;

  private static final RarePath SHARE_EXCEEDED = new RarePath("admission.share-exceeded");
  private static final RarePath BURST_EXCEEDED = new RarePath("admission.burst-exceeded");

  private final AdmissionConfig config;
  private final TableLoads tables = new TableLoads();
  private final TableRateShares interactive = new TableRateShares();
  private final TableRateShares batch = new TableRateShares();
  private final TableRateShares background = new TableRateShares();
  private final AdaptiveRateLimit allLimit = new AdaptiveRateLimit();
  private final AdaptiveRateLimit batchLimit = new AdaptiveRateLimit();
  private final AdaptiveRateLimit backgroundLimit = new AdaptiveRateLimit();
  private final Throughput throughput = new Throughput();
  private final RejectionCounters refused = new RejectionCounters();
  private long adjustedNanos;

  /// The number of requests that were admitted, and that were served, since the last load sample,
  /// and the cap on those admitted in that time.
  private long passed;

  private long served;
  private double sampleCap;

  /// The number of queued requests.
  private int held;

  /// The number of admitted requests that have no response yet.
  private int inFlight;

  private boolean isReleasing;

  /// The remaining time, in seconds, for which bursts of interactive requests are rejected instead
  /// of queued, because an earlier burst has overflowed the queue; 0 if they are queued.
  private double recoverySeconds;

  public Admission(AdmissionConfig config) {
    this.config = config;
    sampleCap = computeSampleCap();
  }

  private double computeSampleCap() {
    return throughput.requestsIn(SAMPLE_CAP_DELAYS * config.delayNanosMax() / NANOS);
  }

  /// Updates the mapping from partitions to tables, by which requests are charged to a table.
  ///
  /// @param tablesByPartition the table of each partition, indexed by partition id
  public void apply(List<@Nullable TableId> tablesByPartition) {
    tables.apply(tablesByPartition);
  }

  /// Returns the rejection of a request, or null if it is admitted.
  public Result.@Nullable Refused check(Envelope request) {
    Priority priority = request.priority();
    TableId table = tables.tableOf(request.partition());
    if (table == null || priority == Priority.CONTROL || isReleasing || !config.isOn()) {
      return null;
    }
    TableRequestLimiter tableRequests = tables.of(table, priority);
    TableRateShares shares = shares(priority);
    boolean isFair =
        shares.tryAdmit(tableRequests)
            && (passed < sampleCap || tableRequests.admitted < sampleCap / EXEMPT_DIVISOR);
    boolean isExempt = inFlight < config.underWayMin() && priority == Priority.INTERACTIVE;
    if ((isFair || isExempt) && !SHARE_EXCEEDED.isTaken()) {
      passed++;
      return null;
    }
    refused.add(priority, shares.cause(), 1);
    return tableRequests.refusal();
  }

  /// Queues a rejected request if its deadline allows, and returns whether it did.
  ///
  /// @param refusal the error that would be sent. The request is queued only if [#check] returned
  ///   it, and not another admission stage
  /// @param proceed runs when the request is released, and [#check] then admits it
  boolean hold(Envelope request, Result.Refused refusal, Runnable proceed) {
    TableId table = tables.tableOf(request.partition());
    if (table == null || request.remainingNanos() <= BURST_REMAINING_NANOS) {
      return false;
    }
    TableRequestLimiter tableRequests = tables.of(table, request.priority());
    if (!refusal.equals(tableRequests.refusal())) {
      return false;
    }
    boolean isInteractive = request.priority() == Priority.INTERACTIVE;
    boolean isBurst =
        isInteractive && held < BURST_MAX && recoverySeconds == 0 && !BURST_EXCEEDED.isTaken();
    if (!isBurst && !canWait(request, tableRequests)) {
      if (isInteractive) {
        recoverySeconds = BURST_RECOVERY_SECONDS;
      }
      return false;
    }
    refused.add(request.priority(), shares(request.priority()).cause(), -1);
    tableRequests.hold(proceed);
    held++;
    return true;
  }

  private boolean canWait(Envelope request, TableRequestLimiter tableRequests) {
    double waitNanos = tableRequests.waitSeconds(throughput.requestsIn(1)) * NANOS;
    return request.remainingNanos() >= Math.max(QUEUE_REMAINING_NANOS, waitNanos * WAIT_FACTOR);
  }

  /// Returns the number of requests that are queued because the loop is overloaded. While there are
  /// any, [#release] must be called every few milliseconds.
  public int held() {
    return held;
  }

  void release(double seconds) {
    isReleasing = true;
    double capacity = throughput.requestsIn(1);
    int released =
        interactive.release(seconds, capacity)
            + batch.release(seconds, capacity)
            + background.release(seconds, capacity);
    // As in check(), a loop with few requests in flight takes more, however low the rate limit is.
    released += interactive.releaseNow(config.underWayMin() - inFlight);
    isReleasing = false;
    held -= released;
    passed += released;
  }

  /// Returns whether enough requests are in flight to explain a delay of the event loop. With
  /// fewer, the delay has another cause, and rejecting requests would not help.
  boolean hasManyInFlight() {
    return inFlight >= config.underWayMin();
  }

  /// Counts a request that has passed all admission stages.
  public void admitted() {
    inFlight++;
  }

  /// Counts an admitted request that has completed.
  public void served() {
    inFlight--;
    served++;
  }

  /// Returns whether admission control has nothing to do: no request is queued, and no table has
  /// had requests recently.
  boolean isQuiet() {
    return held == 0 && interactive.isQuiet() && batch.isQuiet() && background.isQuiet();
  }

  private TableRateShares shares(Priority priority) {
    return switch (priority) {
      case CONTROL, INTERACTIVE -> interactive;
      case BATCH -> batch;
      case BACKGROUND -> background;
    };
  }

  /// Adjusts the rate limits to the node's current load. Called at every load sample.
  void adjust(long nowNanos, LoopLoad load) {
    double seconds = Math.max(1, nowNanos - adjustedNanos) / NANOS;
    adjustedNanos = nowNanos;
    recoverySeconds = Math.max(0, recoverySeconds - seconds);
    interactive.measure(seconds);
    batch.measure(seconds);
    background.measure(seconds);
    double arrivalRate = interactive.arrivalRate() + batch.arrivalRate() + background.arrivalRate();
    throughput.add(seconds, served, load.working());
    if ((passed >= sampleCap || held > 0) && load.queue() < 0.5) {
      throughput.overestimated();
    }
    double demand = held > 0 ? AdaptiveRateLimit.NONE : arrivalRate;
    // Until a rate limit exists, the measured throughput may reflect the demand and not the loop's
    // capacity, so the estimated capacity is used if it is higher.
    boolean isFirst = allLimit.perSecond() == AdaptiveRateLimit.NONE;
    double possible = isFirst ? throughput.requestsIn(1) : 0;
    allLimit.adjust(load.queue(), seconds, demand, Math.max(possible, throughput.perSecond()));
    batchLimit.adjust(
        load.busy() / config.batchBusyMax(), seconds, batch.arrivalRate(), batch.admittedRate());
    backgroundLimit.adjust(
        load.busy() / config.backgroundBusyMax(),
        seconds,
        background.arrivalRate(),
        background.admittedRate());
    served = 0;
    passed = 0;
    sampleCap = computeSampleCap();
    share(config.sampleNanos() / NANOS);
  }

  private void share(double sampleSeconds) {
    double left = allLimit.perSecond();
    interactive.limit(left, sampleSeconds);
    left = Math.max(0, left - interactive.admittedRate());
    batch.limit(Math.min(left, batchLimit.perSecond()), sampleSeconds);
    left = Math.max(0, left - batch.admittedRate());
    background.limit(Math.min(left, backgroundLimit.perSecond()), sampleSeconds);
  }

  /// Returns this loop's rejection counters. The memory budget and backpressure count their
  /// rejections there too.
  public RejectionCounters refused() {
    return refused;
  }

  /// Returns a partition's table, or null for the catalog and for an unknown partition.
  public @Nullable TableId tableOf(PartitionId partition) {
    return tables.tableOf(partition);
  }

  /// Finds a request's table and its [TableRequestLimiter] in two indexed lookups. Every request
  /// needs them, so they avoid hashing.
  private static final class TableLoads {
    /// Indexed by partition id. The catalog has no entry, so its requests are never rejected.
    private List<@Nullable TableId> tables = List.of();

    /// Indexed by table id and then by priority.
    private final List<TableRequestLimiter @Nullable []> requests = new ArrayList<>();

    void apply(List<@Nullable TableId> tablesByPartition) {
      tables = tablesByPartition;
    }

    @Nullable TableId tableOf(PartitionId partition) {
      long number = partition.value();
      return number < tables.size() ? tables.get((int) number) : null;
    }

    TableRequestLimiter of(TableId table, Priority priority) {
      while (requests.size() <= table.value()) {
        requests.add(null);
      }
      TableRequestLimiter[] found = requests.get(table.value());
      if (found == null) {
        found = new TableRequestLimiter[Priority.values().length];
        for (int i = 0; i < found.length; i++) {
          found[i] = new TableRequestLimiter();
        }
        requests.set(table.value(), found);
      }
      return found[priority.ordinal()];
    }
  }

  /// Measures the throughput of a loop, and the working time that one request costs.
  private static final class Throughput {
    /// The period over which the throughput is averaged. Averaging is needed because loop
    /// iterations vary in length, and a long one completes no request until it ends.
    private static final double SMOOTHING_SECONDS = 0.1;

    /// The decay period of the peak rate. A recent peak estimates the capacity better than the
    /// current rate, which may be low because few requests were admitted.
    private static final double PEAK_SECONDS = 0.5;

    /// The utilization of the event loop below which the estimated cost of a request is not
    /// updated, because background work would dominate the measurement.
    private static final double WORKING_MIN = 0.25;

    /// A high estimate is discarded after this long without a measurement. It may stem from a
    /// slowdown that is over, and would make an idle loop reject bursts.
    private static final double ESTIMATE_SECONDS_MAX = 5;

    private static final double SMOOTHING = 0.1;
    private static final double FIRST_WORK_SECONDS = 100e-6;

    private double smoothed;
    private double perSecond;
    private double workSeconds = FIRST_WORK_SECONDS;
    private double unmeasuredSeconds;

    /// Updates the estimates with one load sample, in which the loop served `served` requests in
    /// `seconds`.
    ///
    /// @param working the loop's utilization, from 0 to 1
    void add(double seconds, long served, double working) {
      double now = served / seconds;
      smoothed += seconds / (seconds + SMOOTHING_SECONDS) * (now - smoothed);
      double fall = Math.min(1, seconds / PEAK_SECONDS) * (perSecond - smoothed);
      perSecond = Math.max(smoothed, perSecond - fall);
      unmeasuredSeconds += seconds;
      if (served > 0 && working > WORKING_MIN) {
        workSeconds += SMOOTHING * (working / now - workSeconds);
        unmeasuredSeconds = 0;
      } else if (unmeasuredSeconds > ESTIMATE_SECONDS_MAX) {
        workSeconds = Math.min(workSeconds, FIRST_WORK_SECONDS);
      }
    }

    /// Lowers the estimated cost of a request. Called when requests were limited although the loop
    /// had little queueing delay.
    void overestimated() {
      workSeconds *= 1 - SMOOTHING;
    }

    double perSecond() {
      return perSecond;
    }

    /// Returns how many requests the loop can serve in the given working time.
    double requestsIn(double seconds) {
      return seconds / workSeconds;
    }
  }
}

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

/// Admission control for one event loop: sheds load before any work is done for a request.
///
///     adjust   at each load sample, derive the total request rate from the queueing delay, so that
///              the loop stays busy and no request waits long
///     share    give that rate to the priority classes, highest first, and divide the part of each
///              class among the tables ([FairShares])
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

  /// Callers with less time are refused at once.
  private static final long PATIENT_NANOS = 4_000_000_000L;

  /// Who has time waits a quarter of it at the most.
  private static final int PARTS_WAITED = 4;

  /// The size of a burst that is queued regardless of the estimated wait. A loop that has been idle
  /// or has just started overestimates the cost of a request many times. This covers the largest
  /// batch, and its retransmission after a pause.
  private static final int BURST_MAX = 2 * Limits.BATCH_COUNT_MAX;

  /// A request must have more time than this to be queued as part of a burst.
  private static final long BURST_REMAINING_NANOS = 1_000_000_000L;

  /// A load that exceeds [#BURST_MAX] is no burst, until nothing has been rejected for this long.
  private static final double BURST_RECOVERY_SECONDS = 1;

  /// Between two samples no more passes than is so many times the longest delay of work: the load
  /// may have multiplied since the last one.
  private static final int DELAYS_AT_ONCE = 5;

  /// A table that has so small a part of that passes still: it was not what multiplied.
  private static final int MODEST_PART = 8;

  private static final RarePath SHARE_EXCEEDED = new RarePath("admission.share-exceeded");
  private static final RarePath BURST_EXCEEDED = new RarePath("admission.burst-exceeded");

  private final AdmissionConfig config;
  private final TableLoads tables = new TableLoads();
  private final FairShares interactive = new FairShares();
  private final FairShares batch = new FairShares();
  private final FairShares background = new FairShares();
  private final RateLimit allLimit = new RateLimit();
  private final RateLimit batchLimit = new RateLimit();
  private final RateLimit backgroundLimit = new RateLimit();
  private final Throughput throughput = new Throughput();
  private final RefusalCounters refused = new RefusalCounters();
  private long adjustedNanos;

  /// Since the last sample, and how many may at the most.
  private long passed;

  private long served;
  private double most;

  /// Requests that wait.
  private int held;

  /// Requests that were let in and have no answer yet.
  private int underWay;

  private boolean isReleasing;

  /// Time until bursts are absorbed again; 0 while they are.
  private double recoverySeconds;

  public Admission(AdmissionConfig config) {
    this.config = config;
    most = mostAtOnce();
  }

  private double mostAtOnce() {
    return throughput.requestsIn(DELAYS_AT_ONCE * config.delayNanosMax() / NANOS);
  }

  /// @param ofPartitions the table of each partition, by its number
  public void apply(List<@Nullable TableId> ofPartitions) {
    tables.apply(ofPartitions);
  }

  /// Null lets the request pass.
  public Result.@Nullable Refused check(Envelope request) {
    Priority priority = request.priority();
    TableId table = tables.tableOf(request.partition());
    if (table == null || priority == Priority.CONTROL || isReleasing || !config.isOn()) {
      return null;
    }
    TableRequests of = tables.of(table, priority);
    FairShares shares = shares(priority);
    boolean isFair = shares.pass(of) && (passed < most || of.passed < most / MODEST_PART);
    boolean isExempt = underWay < config.underWayMin() && priority == Priority.INTERACTIVE;
    if ((isFair || isExempt) && !SHARE_EXCEEDED.isTaken()) {
      passed++;
      return null;
    }
    refused.add(priority, shares.cause(), 1);
    return of.refusal();
  }

  /// Has a request wait that was refused, when its caller has the time.
  ///
  /// @param refusal what [#check] answered, or another stage
  /// @param proceed is run when the request may pass; it then passes [#check]
  boolean hold(Envelope request, Result.Refused refusal, Runnable proceed) {
    TableId table = tables.tableOf(request.partition());
    if (table == null || request.remainingNanos() <= BURST_REMAINING_NANOS) {
      return false;
    }
    TableRequests of = tables.of(table, request.priority());
    if (!refusal.equals(of.refusal())) {
      return false;
    }
    boolean isInteractive = request.priority() == Priority.INTERACTIVE;
    boolean isBurst =
        isInteractive && held < BURST_MAX && recoverySeconds == 0 && !BURST_EXCEEDED.isTaken();
    if (!isBurst && !canWait(request, of)) {
      if (isInteractive) {
        recoverySeconds = BURST_RECOVERY_SECONDS;
      }
      return false;
    }
    refused.add(request.priority(), shares(request.priority()).cause(), -1);
    of.hold(proceed);
    held++;
    return true;
  }

  private boolean canWait(Envelope request, TableRequests of) {
    double waitNanos = of.waitSeconds(throughput.requestsIn(1)) * NANOS;
    return request.remainingNanos() >= Math.max(PATIENT_NANOS, waitNanos * PARTS_WAITED);
  }

  /// Requests that wait; [#release] must be called every few milliseconds while there are any.
  public int held() {
    return held;
  }

  void release(double seconds) {
    isReleasing = true;
    double most = throughput.requestsIn(1);
    int released =
        interactive.release(seconds, most)
            + batch.release(seconds, most)
            + background.release(seconds, most);
    // As in check(): however low the rate is, requests do not wait for a loop that has few.
    released += interactive.releaseNow(config.underWayMin() - underWay);
    isReleasing = false;
    held -= released;
    passed += released;
  }

  /// Whether so many requests are under way that the node can be late because of them.
  boolean hasMany() {
    return underWay >= config.underWayMin();
  }

  /// A request that passed here was let in.
  public void admitted() {
    underWay++;
  }

  /// A request that was let in has its answer.
  public void served() {
    underWay--;
    served++;
  }

  /// Whether nobody asked for anything since the last sample.
  boolean isQuiet() {
    return held == 0 && interactive.isQuiet() && batch.isQuiet() && background.isQuiet();
  }

  private FairShares shares(Priority priority) {
    return switch (priority) {
      case CONTROL, INTERACTIVE -> interactive;
      case BATCH -> batch;
      case BACKGROUND -> background;
    };
  }

  /// Says how busy the node is now: at every sample.
  void adjust(long nowNanos, LoopLoad load) {
    double seconds = Math.max(1, nowNanos - adjustedNanos) / NANOS;
    adjustedNanos = nowNanos;
    recoverySeconds = Math.max(0, recoverySeconds - seconds);
    interactive.measure(seconds);
    batch.measure(seconds);
    background.measure(seconds);
    double asked = interactive.asked() + batch.asked() + background.asked();
    throughput.add(seconds, served, load.working());
    if ((passed >= most || held > 0) && load.queue() < 0.5) {
      throughput.overestimated();
    }
    double wanted = held > 0 ? RateLimit.NONE : asked;
    // Before a limit is found, what was served may have been all that was asked.
    boolean isFirst = allLimit.perSecond() == RateLimit.NONE;
    double possible = isFirst ? throughput.requestsIn(1) : 0;
    allLimit.adjust(load.queue(), seconds, wanted, Math.max(possible, throughput.perSecond()));
    batchLimit.adjust(load.busy() / config.batchBusyMax(), seconds, batch.asked(), batch.passed());
    backgroundLimit.adjust(
        load.busy() / config.backgroundBusyMax(), seconds, background.asked(), background.passed());
    served = 0;
    passed = 0;
    most = mostAtOnce();
    share(config.sampleNanos() / NANOS);
  }

  private void share(double sampleSeconds) {
    double left = allLimit.perSecond();
    interactive.limit(left, sampleSeconds);
    left = Math.max(0, left - interactive.passed());
    batch.limit(Math.min(left, batchLimit.perSecond()), sampleSeconds);
    left = Math.max(0, left - batch.passed());
    background.limit(Math.min(left, backgroundLimit.perSecond()), sampleSeconds);
  }

  /// Requests refused since the start, here and by others who count them here.
  public RefusalCounters refused() {
    return refused;
  }

  /// Null for the catalog, and for a partition that this node does not know.
  public @Nullable TableId tableOf(PartitionId partition) {
    return tables.tableOf(partition);
  }

  /// Finds a request's table, and what that asks for, in two steps without hashing: every request
  /// does.
  private static final class TableLoads {
    /// By the number of the partition; the catalog's own has none, and so is never refused.
    private List<@Nullable TableId> tables = List.of();

    /// By the number of the table, and of the class of priority.
    private final List<TableRequests @Nullable []> requests = new ArrayList<>();

    void apply(List<@Nullable TableId> ofPartitions) {
      tables = ofPartitions;
    }

    @Nullable TableId tableOf(PartitionId partition) {
      long number = partition.value();
      return number < tables.size() ? tables.get((int) number) : null;
    }

    TableRequests of(TableId table, Priority priority) {
      while (requests.size() <= table.value()) {
        requests.add(null);
      }
      TableRequests[] found = requests.get(table.value());
      if (found == null) {
        found = new TableRequests[Priority.values().length];
        for (int i = 0; i < found.length; i++) {
          found[i] = new TableRequests();
        }
        requests.set(table.value(), found);
      }
      return found[priority.ordinal()];
    }
  }

  /// Measures the throughput of a loop: how many requests it serves a second, and how much work one
  /// is.
  private static final class Throughput {
    /// Turns differ, and a long one serves nobody until it ends.
    private static final double MEMORY_SECONDS = 0.1;

    /// The most that was served lately is nearer to what can be served than what is served now,
    /// which may be less for want of requests that passed.
    private static final double PEAK_SECONDS = 0.5;

    /// A loop that works less does so for something else.
    private static final double WORKING_MIN = 0.25;

    private static final double SMOOTHING = 0.1;
    private static final double FIRST_WORK_SECONDS = 100e-6;

    private double smoothed;
    private double perSecond;
    private double workSeconds = FIRST_WORK_SECONDS;

    /// @param working share of the time in which the loop worked
    void add(double seconds, long served, double working) {
      double now = served / seconds;
      smoothed += seconds / (seconds + MEMORY_SECONDS) * (now - smoothed);
      double fall = Math.min(1, seconds / PEAK_SECONDS) * (perSecond - smoothed);
      perSecond = Math.max(smoothed, perSecond - fall);
      if (served > 0 && working > WORKING_MIN) {
        workSeconds += SMOOTHING * (working / now - workSeconds);
      }
    }

    /// One request is less work than was thought.
    void overestimated() {
      workSeconds *= 1 - SMOOTHING;
    }

    double perSecond() {
      return perSecond;
    }

    /// How many requests are so much work.
    double requestsIn(double seconds) {
      return seconds / workSeconds;
    }
  }
}

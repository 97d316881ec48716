package dev.gamut.commands.capacity;

import static dev.gamut.bench.report.MeasurementRounding.rounded;

import dev.gamut.base.JsonFields;
import dev.gamut.bench.openloop.OpenLoop.OpenLoopResult;
import dev.gamut.bench.openloop.OpenLoop.OpenLoopResult.End;
import dev.gamut.commands.capacity.CapacityCommand.RisingLoad.BusyNodes;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// What rising loads came to.
///
/// @param steps with rising loads, the first one sustained
record CapacityReport(List<Step> steps) {
  /// What is left when one of three nodes is gone.
  private static final double ROOM = 2.0 / 3;

  /// When the client is late for this part of the latency, it is about the client.
  private static final double CLIENT_PART = 0.5;

  CapacityReport {
    // In a short time nothing may come by chance, which says nothing.
    steps = steps.stream().filter(step -> step.load().due() > 0 || !step.isSustained()).toList();
  }

  /// Those with a latency: a load under which the cluster or the client breaks down at once has
  /// none.
  List<Step> timed() {
    return steps.stream().filter(step -> step.load().latency().count() > 0).toList();
  }

  List<Step> sustained() {
    return steps.stream().filter(Step::isSustained).toList();
  }

  /// The most that was served, also while more came.
  double highestPerSecond() {
    return steps.stream().mapToDouble(step -> step.load().servedPerSecond()).max().orElseThrow();
  }

  /// Whether the cluster would have taken more than was offered.
  boolean isOpen() {
    return steps.getLast().isSustained();
  }

  double utilisation(Step step) {
    return step.perSecond() / highestPerSecond();
  }

  Step knee() {
    List<Step> sustained = sustained();
    return sustained.get(
        Knee.find(
            sustained.stream()
                .map(step -> new Knee.Point(step.perSecond(), step.load().latency().mean()))
                .toList()));
  }

  /// The highest load that leaves room: for a node that fails, and for busier moments.
  Step recommended() {
    double most = ROOM * knee().perSecond();
    return sustained().stream()
        .filter(step -> step.perSecond() <= most)
        .reduce((_, higher) -> higher)
        .orElse(steps.getFirst());
  }

  /// The one with the shortest latency: there, next to nothing waits for others.
  private Step light() {
    return timed().stream().min(Comparator.comparingDouble(Step::p99Nanos)).orElseThrow();
  }

  /// The cluster as queueing theory sees it. The time that it needs for a request is what it takes
  /// under full load; how much such times differ shows where nothing waits.
  SingleServer model() {
    var light = light().load().latency();
    double variation = light.deviation() / light.mean();
    return new SingleServer(1e9 / highestPerSecond(), variation * variation);
  }

  /// The 99th percentile that theory expects: that of requests that do not wait, and the wait for
  /// others.
  double expectedP99Nanos(double perSecond) {
    return light().p99Nanos() + model().waitNanos(perSecond, 0.99);
  }

  /// Whether latency at the knee is for a good part that of the client, which sends too late.
  boolean isClientLimit() {
    Step knee = knee();
    Step last = steps.getLast();
    return last.load().end() == End.CLIENT_LATE
        || knee.lateP99Nanos() > CLIENT_PART * knee.p99Nanos();
  }

  Map<String, Object> toMap() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("stayBelowPerSecond", (double) Math.round(recommended().perSecond()));
    fields.put("stayBelowP99Millis", recommended().p99Nanos() / 1e6);
    fields.put("kneePerSecond", (double) Math.round(knee().perSecond()));
    fields.put("highestPerSecond", (double) Math.round(highestPerSecond()));
    fields.put("limitReached", !isOpen());
    fields.put("clientIsLimit", isClientLimit());
    fields.put("serviceMicros", model().serviceNanos() / 1e3);
    fields.put("serviceVariation", model().variation());
    fields.put(
        "steps",
        steps.stream()
            .map(
                step -> {
                  Map<String, Object> one = step.toMap();
                  one.put("utilisation", utilisation(step));
                  one.put("expectedP99Millis", expectedP99Nanos(step.perSecond()) / 1e6);
                  return one;
                })
            .toList());
    return fields;
  }

  /// Where latency begins to grow faster than the load.
  ///
  /// That is the load at which the rate divided by the latency is highest, Kleinrock's power of a
  /// system: up to there a tenth more load costs less than a tenth more latency, and beyond it
  /// more.
  static final class Knee {
    /// Loads of almost the highest power are as good: which of them has it is chance.
    private static final double AS_GOOD = 0.9;

    private Knee() {}

    /// A load and the latency under it.
    record Point(double perSecond, double latency) {
      double power() {
        return perSecond / latency;
      }
    }

    /// The highest load before latency grows faster.
    ///
    /// @param points at least one, with rising loads
    static int find(List<Point> points) {
      double most = points.stream().mapToDouble(Point::power).max().orElseThrow();
      int knee = points.size() - 1;
      while (points.get(knee).power() < AS_GOOD * most) {
        knee--;
      }
      return knee;
    }
  }

  /// What queueing theory says of requests that come at random times to one server with one queue,
  /// whose service takes any time (M/G/1).
  ///
  /// @param serviceNanos the mean time that the server needs for a request
  /// @param variation how much service times differ: their variance, beside the square of their
  ///   mean. 0 for equal ones, 1 for an exponential distribution
  record SingleServer(double serviceNanos, double variation) {
    /// The share of the time in which the server works.
    double utilisation(double perSecond) {
      return perSecond * serviceNanos / 1e9;
    }

    /// How long a request waits for its turn, on average (Pollaczek and Khinchine); infinite when
    /// more come than can be served.
    double meanWaitNanos(double perSecond) {
      double utilisation = utilisation(perSecond);
      return utilisation >= 1
          ? Double.POSITIVE_INFINITY
          : utilisation * serviceNanos * (1 + variation) / (2 * (1 - utilisation));
    }

    /// What such a share of all requests waits at most. Who waits at all does so for a time of
    /// exponential distribution: exact for exponential service, and close under load for any other.
    ///
    /// @param share as in 0.99
    double waitNanos(double perSecond, double share) {
      double utilisation = utilisation(perSecond);
      if (utilisation >= 1) {
        return Double.POSITIVE_INFINITY;
      }
      double waiting = utilisation / (1 - share);
      return waiting <= 1 ? 0 : meanWaitNanos(perSecond) / utilisation * Math.log(waiting);
    }
  }

  /// A load that went on for a while, and what it did.
  record Step(OpenLoopResult load, BusyNodes.Busy busy) {
    /// Some fail now and then; more than these, and the cluster refuses.
    private static final double FAILED_MAX = 0.01;

    /// What chance leaves out of a few seconds is less.
    private static final double SERVED_MIN = 0.95;

    double perSecond() {
      return load.plan().perSecond();
    }

    double p50Nanos() {
      return load.latency().p50();
    }

    double p99Nanos() {
      return load.latency().p99();
    }

    /// How late the client sent 99 of 100 operations at most.
    double lateP99Nanos() {
      return load.lateness().p99();
    }

    /// Whether all that came was served, and no more and more of it under way. Of few operations
    /// chance has some end too late to be counted: as many as their square root.
    boolean isSustained() {
      double served = load.servedPerSecond() * load.plan().duration().toNanos() / 1e9;
      return load.end() == End.DONE
          && load.failures() <= FAILED_MAX * load.due()
          && served >= SERVED_MIN * load.due() - Math.sqrt((double) load.due());
    }

    /// Why it was not, in words; empty if it was.
    String trouble() {
      if (isSustained()) {
        return "";
      }
      return switch (load.end()) {
        case CLIENT_LATE -> "the client could not send fast enough";
        case UNANSWERED -> "latency rises sharply";
        case DONE ->
            load.failures() > FAILED_MAX * load.due()
                ? String.join(", ", load.errors().keySet())
                : "the load exceeds the throughput";
      };
    }

    Map<String, Object> toMap() {
      return JsonFields.of(
          "perSecond", (double) Math.round(perSecond()),
          "servedPerSecond", (double) Math.round(load.servedPerSecond()),
          "p50Millis", millis(p50Nanos()),
          "p99Millis", millis(p99Nanos()),
          "busiestNode", rounded(busy.nodes(), 100),
          "machineBusy", rounded(busy.machine(), 100),
          "clientProcessors", rounded(busy.client(), 100),
          "clientLateP99Millis", millis(lateP99Nanos()),
          "errors", load.errors(),
          "sustained", isSustained());
    }

    private static double millis(double nanos) {
      return Math.round(nanos / 1e3) / 1e3;
    }
  }
}

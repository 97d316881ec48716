package dev.gamut.commands.capacity;

import com.sun.management.OperatingSystemMXBean;
import dev.gamut.base.Text;
import dev.gamut.bench.mix.MixedLoadRunner;
import dev.gamut.bench.mix.MixedLoadRunner.MixPlan;
import dev.gamut.bench.mix.MixedLoadRunner.MixReport;
import dev.gamut.bench.mix.OperationMix;
import dev.gamut.bench.openloop.OpenLoop;
import dev.gamut.bench.openloop.OpenLoop.OpenLoopPlan;
import dev.gamut.bench.openloop.OpenLoop.OpenLoopResult;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Interruption;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.OutputWriter;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.Tables;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.commands.bench.BenchmarkTableTarget;
import dev.gamut.commands.bench.BenchmarkTableTarget.ItemOptions;
import dev.gamut.commands.capacity.CapacityReport.Step;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.report.NodeReport;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `gamut capacity`.
@Command(
    name = "capacity",
    description = {
      "Measure a cluster's maximum throughput and recommend a safe load.",
      "",
      "Sends operations at random intervals, like many independent clients, and increases"
          + " the rate until latency rises sharply or the cluster rejects requests. Latency is"
          + " measured from each operation's scheduled time, which avoids coordinated omission."
          + " The chart compares it with the prediction of queueing theory and marks the knee,"
          + " beyond which latency grows faster than the load.",
      "",
      "Temporary items are added to the table and removed at the end. The test takes about"
          + " a minute and slows down other users of the cluster."
    },
    footer = {
      "",
      "Examples:",
      "  gamut lab capacity stock",
      "  gamut lab capacity carts --mix put=10,get=90 --value-size 1000",
      "  gamut lab capacity stock --svg capacity.svg  # also write a chart",
      "  gamut lab capacity stock --server db1:7400  # from another machine",
      "",
      "Exit codes: 0 success; 1 the table was not found or cannot sustain the lowest load, or"
          + " temporary items remain; 2 usage; 4 no node responded."
    })
public final class CapacityCommand implements Callable<Integer> {
  private static final double SECONDS_MAX = 3600;

  /// An operation that takes longer has failed: more under way would only say the same again.
  private static final long TIMEOUT_NANOS = 3_000_000_000L;

  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Parameters(paramLabel = "TABLE", description = "The table name.")
  private String table = "";

  @Option(
      names = "--mix",
      paramLabel = "KIND=SHARE,…",
      description = "Proportions of put, get and delete. Default: put=50,get=50.")
  private String mix = "put=50,get=50";

  @Mixin private ItemOptions sizes = new ItemOptions();

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "Measurement time for each load level. Default: 3.")
  private double seconds = 3;

  @Option(
      names = "--warm-up-seconds",
      paramLabel = "S",
      description =
          "Warm-up time before the measurement. Newly started nodes keep getting faster for"
              + " about a minute. Default: 20.")
  private double warmUpSeconds = 20;

  @Option(
      names = "--svg",
      paramLabel = "FILE",
      description = "Also write the chart as an SVG file.")
  private @Nullable Path svg;

  @Override
  public Integer call() throws IOException, InterruptedException {
    RisingLoad.Plan plan = plan();
    BenchmarkTableTarget.Items items = new BenchmarkTableTarget.Items(sizes.keys, sizes.valueSize);
    Path drawing = svg;
    if (drawing != null) {
      // Who cannot write there learns of it first.
      OutputWriter.write(drawing, "");
    }
    try (Interruption _ = Interruption.ofThisThread();
        TcpClient client = connection.open();
        BenchmarkTableTarget target =
            new BenchmarkTableTarget(
                client,
                Tables.find(client, table, connection.timeoutNanos()),
                items,
                Math.min(TIMEOUT_NANOS, connection.timeoutNanos()))) {
      print(new CapacityReport(measure(client, target, plan)), drawing);
    }
    return ExitCode.DONE.code();
  }

  private void print(CapacityReport report, @Nullable Path drawing) throws IOException {
    if (report.steps().isEmpty()) {
      throw CommandException.usage(
          "no operation was scheduled during a measurement", "Increase --seconds.");
    }
    if (report.sustained().isEmpty()) {
      Step least = report.steps().getFirst();
      throw CommandException.refused(
          Text.format(
              "the cluster cannot sustain even %.0f operations per second: %s",
              least.perSecond(), least.trouble()),
          "Check `gamut status`, and try again when the cluster has no other load.");
    }
    if (drawing != null) {
      OutputWriter.write(drawing, new CapacityChart(report).draw(table, mix));
    }
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("table", table);
    fields.put("mix", mix);
    fields.putAll(report.toMap());
    output.say(new CapacityText(report, output::styled).text(), fields);
  }

  private List<Step> measure(TcpClient client, BenchmarkTableTarget target, RisingLoad.Plan plan)
      throws IOException, InterruptedException {
    try {
      output.progressInPlace(
          Text.format("writing %,d items of %d bytes", sizes.keys, sizes.valueSize));
      target.fill();
      return new RisingLoad(client, target, plan, output::progressInPlace).run();
    } finally {
      output.endProgress();
    }
  }

  private RisingLoad.Plan plan() {
    try {
      return new RisingLoad.Plan(
          OperationMix.parse(mix),
          sizes.keys,
          duration("--warm-up-seconds", warmUpSeconds),
          duration("--seconds", seconds));
    } catch (IllegalArgumentException wrong) {
      throw CommandException.usage(
          String.valueOf(wrong.getMessage()), "See `gamut lab capacity --help`.");
    }
  }

  private static Duration duration(String option, double seconds) {
    if (!(seconds > 0 && seconds <= SECONDS_MAX)) {
      throw new IllegalArgumentException(
          Text.format(
              "%s is %s, but must be greater than 0 and at most %.0f",
              option, seconds, SECONDS_MAX));
    }
    return Duration.ofNanos((long) (seconds * 1e9));
  }

  /// Gives a cluster more and more to do, until it is too much.
  static final class RisingLoad {
    private static final Duration SETTLING = Duration.ofMillis(500);

    /// As `gamut bench` has them.
    private static final int CLIENTS = 64;

    private final TcpClient client;
    private final MixedLoadRunner.Target target;
    private final Plan plan;
    private final Consumer<String> progress;

    /// @param warmUp how long as much as possible is done first: nodes that were just started get
    ///   quicker while they serve, and what they reach says how large the steps are
    /// @param each how long each load is measured
    record Plan(OperationMix mix, int keys, Duration warmUp, Duration each) {}

    RisingLoad(
        TcpClient client, MixedLoadRunner.Target target, Plan plan, Consumer<String> progress) {
      this.client = client;
      this.target = target;
      this.plan = plan;
      this.progress = progress;
    }

    /// Ends with the first load that is not sustained. One that fails is tried again, because a
    /// pause of the machine looks the same once.
    List<Step> run() throws InterruptedException {
      double about = warmUp();
      List<Step> steps = new ArrayList<>();
      for (double load = Loads.FIRST; load <= Loads.MOST; load = Loads.after(load)) {
        double perSecond = Loads.round(load * about);
        Step step = step(perSecond);
        if (!step.isSustained()) {
          step = step(perSecond);
        }
        steps.add(step);
        if (!step.isSustained()) {
          break;
        }
      }
      return steps;
    }

    /// Returns how many operations a second were done at the end.
    private double warmUp() throws InterruptedException {
      MixPlan closed = new MixPlan(CLIENTS, plan.mix(), plan.keys(), plan.warmUp(), 1);
      progress.accept("warming up");
      MixReport report =
          MixedLoadRunner.run(closed, target, line -> progress.accept("warming up" + line));
      var seconds = report.timeline();
      // Nothing may have been done in a very short time.
      return seconds.isEmpty()
          ? 1
          : Math.max(1, seconds.get(Math.max(0, seconds.size() - 2)).perSecond());
    }

    private Step step(double perSecond) throws InterruptedException {
      progress.accept(Text.format("offering %,.0f operations per second", perSecond));
      OpenLoopPlan open =
          new OpenLoopPlan(perSecond, plan.mix(), plan.keys(), SETTLING, plan.each(), 1);
      try (BusyNodes busy = new BusyNodes(client)) {
        OpenLoopResult result = OpenLoop.run(open, target);
        return new Step(result, busy.end());
      }
    }

    /// Asks the nodes of a cluster again and again how busy they are, until it is closed.
    static final class BusyNodes implements AutoCloseable {
      private static final long EVERY_MILLIS = 250;
      private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

      private final TcpClient client;
      private final OperatingSystemMXBean machine =
          (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
      private final long begun = System.nanoTime();
      private final long clientBegun = machine.getProcessCpuTime();
      private final Thread thread;
      private double sum;
      private int count;

      /// How busy everything was on average.
      ///
      /// @param nodes the busiest node's loop or disk, as `gamut status` shows it: 1 and more when
      ///   requests wait longer than they should
      /// @param machine share of this machine's processors that was busy
      /// @param client processors that this process used
      record Busy(double nodes, double machine, double client) {}

      BusyNodes(TcpClient client) {
        this.client = client;
        double _ = machine.getCpuLoad(); // the next one counts from here
        thread = Thread.ofPlatform().daemon().name("busy nodes").start(this::ask);
      }

      private void ask() {
        try {
          while (true) {
            Thread.sleep(EVERY_MILLIS);
            if (client.ask(new Call.GetStatus(PATIENCE_NANOS))
                instanceof Reply.Statuses(var members)) {
              double most = 0;
              for (Reply.MemberStatus member : members) {
                NodeStatus status = member.status();
                most = Math.max(most, status == null ? 0 : busy(status));
              }
              sum += most;
              count++;
            }
          }
        } catch (InterruptedException _) {
          // It is closed.
        }
      }

      private static double busy(NodeStatus status) {
        return NodeReport.of(status).busyPercent() / 100.0;
      }

      /// Ends the questions, and returns what came of them.
      Busy end() throws InterruptedException {
        double all = machine.getCpuLoad();
        double own = machine.getProcessCpuTime() - clientBegun;
        double elapsed = System.nanoTime() - begun;
        close();
        thread.join();
        return new Busy(count == 0 ? 0 : sum / count, Math.max(0, all), own / elapsed);
      }

      @Override
      public void close() {
        thread.interrupt();
      }
    }

    /// The loads that are tried, as parts of what the nodes did at the end of their warm-up.
    static final class Loads {
      static final double FIRST = 0.1;

      /// Nodes that get so much quicker meanwhile had not been warm.
      static final double MOST = 20;

      private static final double STEP = 0.1;
      private static final double FACTOR = 1.25;

      /// So much more than was thought may be chance.
      private static final double EXPECTED_MAX = 1.15;

      private Loads() {}

      /// Even steps; larger ones once it is clear that the most is far from what was thought.
      static double after(double load) {
        return load < EXPECTED_MAX ? load + STEP : load * FACTOR;
      }

      /// A number that people remember, of two digits that count.
      static double round(double perSecond) {
        double unit = Math.pow(10, Math.floor(Math.log10(perSecond)) - 1);
        return Math.round(perSecond / unit) * unit;
      }
    }
  }
}

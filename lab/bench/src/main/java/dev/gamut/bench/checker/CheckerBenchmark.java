package dev.gamut.bench.checker;

import static dev.gamut.base.Invariant.require;
import static dev.gamut.bench.report.MeasurementRounding.rounded;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.bench.checker.CheckerBenchmark.CheckPlan;
import dev.gamut.bench.checker.CheckerBenchmark.Judged;
import dev.gamut.bench.checker.CheckerBenchmarkHistory.Workload;
import dev.gamut.bench.comparison.SystemUnderTest.SystemUnavailableException;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.history.HistoryReader;
import dev.gamut.checker.linearizability.Limits;
import dev.gamut.checker.linearizability.LinearizabilityChecker;
import dev.gamut.checker.linearizability.model.Model;
import dev.gamut.checker.linearizability.problem.KeyCheckResult.Verdict;
import dev.gamut.iosystem.program.ExternalPrograms;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Judges the same hard histories with Gamut's checker and with Porcupine. Reading the files is not
/// measured; of a wrong history, ours also finds out where it becomes wrong, and is measured so.
public final class CheckerBenchmark {
  /// How long the first history of a shape is judged before anything is measured: the JVM compiles
  /// what is used much.
  private static final long WARM_UP_NANOS = 2_000_000_000;

  private final CheckPlan plan;
  private final Porcupine peer;
  private final Path folder;
  private final Consumer<String> progress;

  /// @param folder where the histories are written
  public CheckerBenchmark(CheckPlan plan, Porcupine peer, Path folder, Consumer<String> progress) {
    this.plan = plan;
    this.peer = peer;
    this.folder = folder;
    this.progress = progress;
  }

  public CheckComparisonReport run() throws IOException, InterruptedException {
    List<CheckComparisonReport.Row> rows = new ArrayList<>();
    for (CheckerBenchmarkHistory.Shape shape : plan.shapes()) {
      progress.accept(shape.name());
      rows.add(run(shape));
    }
    return new CheckComparisonReport(plan, rows);
  }

  private CheckComparisonReport.Row run(CheckerBenchmarkHistory.Shape shape)
      throws IOException, InterruptedException {
    List<Path> files = new ArrayList<>();
    List<History> histories = new ArrayList<>();
    for (int seed = 1; seed <= plan.seeds(); seed++) {
      Path file = folder.resolve(shape.name().replaceAll("[^a-z0-9]+", "-") + "-" + seed);
      Files.write(file, CheckerBenchmarkHistory.lines(shape, seed));
      files.add(file);
      histories.add(read(file));
    }
    String model = shape.workload().model();
    List<Judged> theirs = peer.judge(model, plan.seconds(), plan.runs(), files);
    List<Judged> ours = new ArrayList<>();
    long until = System.nanoTime() + WARM_UP_NANOS;
    while (System.nanoTime() < until) {
      judge(histories.getFirst(), model);
    }
    for (History history : histories) {
      ours.add(median(history, model));
    }
    return new CheckComparisonReport.Row(shape, ours, theirs);
  }

  private static History read(Path file) throws IOException {
    try {
      return HistoryReader.read(Files.readString(file), false);
    } catch (HistoryFormatException impossible) {
      throw new IllegalStateException("a history of our own cannot be read", impossible);
    }
  }

  private Judged median(History history, String model) {
    List<Judged> all = new ArrayList<>();
    for (int run = 0; run < plan.runs(); run++) {
      all.add(judge(history, model));
      if (all.getLast().answer() == Judged.Answer.UNDECIDED) {
        return all.getLast();
      }
    }
    all.sort((one, other) -> Double.compare(one.millis(), other.millis()));
    return all.get(all.size() / 2);
  }

  private Judged judge(History history, String model) {
    long start = System.nanoTime();
    Limits limits = Limits.within((long) (plan.seconds() * 1e9), System::nanoTime);
    Verdict verdict = LinearizabilityChecker.check(history, Model.named(model), limits).verdict();
    double millis = (System.nanoTime() - start) / 1e6;
    return switch (verdict) {
      case LINEARIZABLE -> new Judged(Judged.Answer.RIGHT, millis);
      case NOT_LINEARIZABLE -> new Judged(Judged.Answer.WRONG, millis);
      case UNDECIDED -> new Judged(Judged.Answer.UNDECIDED, millis);
    };
  }

  /// Which histories are judged, and how.
  ///
  /// @param lost of how many operations in a hundred nobody hears how they ended
  /// @param seeds how many histories of each shape
  /// @param runs how often each is judged
  /// @param seconds when a checker gives up on a history
  public record CheckPlan(
      List<Workload> workloads,
      int operations,
      int keys,
      int clients,
      List<Integer> lost,
      int seeds,
      int runs,
      double seconds) {
    public CheckPlan {
      workloads = List.copyOf(workloads);
      lost = List.copyOf(lost);
      lost.forEach(share -> CheckerBenchmarkHistory.Shape.check(operations, keys, clients, share));
      require(seeds > 0 && seeds <= 1000, "the history count must be 1 to 1000: %d", seeds);
      require(runs > 0 && runs <= 1000, "runs not in 1 to 1000: %d", runs);
      require(seconds > 0 && seconds <= 3600, "the limit must be in (0, 3600] s: %s", seconds);
    }

    List<CheckerBenchmarkHistory.Shape> shapes() {
      List<CheckerBenchmarkHistory.Shape> shapes = new ArrayList<>();
      for (Workload workload : workloads) {
        for (int share : lost) {
          for (boolean wrong : List.of(false, true)) {
            shapes.add(
                new CheckerBenchmarkHistory.Shape(
                    workload, operations, keys, clients, share, wrong));
          }
        }
      }
      return shapes;
    }
  }

  /// What a comparison of checkers found: a row a shape of history.
  public record CheckComparisonReport(CheckPlan plan, List<Row> rows) {
    public CheckComparisonReport {
      rows = List.copyOf(rows);
    }

    /// What each said of the same histories.
    record Row(CheckerBenchmarkHistory.Shape shape, List<Judged> ours, List<Judged> theirs) {
      /// How many times faster ours was, by medians.
      double ratio() {
        return median(theirs) / median(ours);
      }

      int contradictions() {
        int count = 0;
        for (int i = 0; i < ours.size(); i++) {
          count += ours.get(i).contradicts(theirs.get(i)) ? 1 : 0;
        }
        return count;
      }
    }

    private static double median(List<Judged> all) {
      return all.stream().mapToDouble(Judged::millis).sorted().toArray()[all.size() / 2];
    }

    private static long undecided(List<Judged> all) {
      return all.stream().filter(each -> each.answer() == Judged.Answer.UNDECIDED).count();
    }

    /// Whether nothing is right for one and wrong for the other.
    public boolean isAgreed() {
      return rows.stream().allMatch(row -> row.contradictions() == 0);
    }

    /// Rows of `work`, `gamut` and `peer` (milliseconds, medians) and `ratio`.
    public Map<String, Object> toMap() {
      return JsonFields.of(
          "rows", rows.stream().map(CheckComparisonReport::toMap).toList(),
          "histories", plan.seeds(),
          "runs", plan.runs(),
          "limitSeconds", plan.seconds());
    }

    private static Map<String, Object> toMap(Row row) {
      return JsonFields.of(
          "work", row.shape().name(),
          "gamut", rounded(median(row.ours()), 1000),
          "peer", rounded(median(row.theirs()), 1000),
          "ratio", rounded(row.ratio(), 1000),
          "gamutUndecided", undecided(row.ours()),
          "peerUndecided", undecided(row.theirs()),
          "contradictions", row.contradictions());
    }

    public String toText() {
      StringBuilder text = new StringBuilder();
      text.append(
          Text.format(
              "%d histories a row, %d runs each, limit %.1f s; medians%n%n%-62s %10s %10s %8s%n",
              plan.seeds(),
              plan.runs(),
              plan.seconds(),
              "history",
              "gamut ms",
              "peer ms",
              "ratio"));
      for (Row row : rows) {
        text.append(
            Text.format(
                "%-62s %10.2f %10.2f %8.1f%s%s%n",
                row.shape().name(),
                median(row.ours()),
                median(row.theirs()),
                row.ratio(),
                gaveUp(row),
                row.contradictions() == 0 ? "" : "  CONTRADICTED: " + row.contradictions()));
      }
      return text.toString().stripTrailing();
    }

    private static String gaveUp(Row row) {
      long ours = undecided(row.ours());
      long theirs = undecided(row.theirs());
      return (ours == 0 ? "" : "  gamut undecided: " + ours)
          + (theirs == 0 ? "" : "  peer undecided: " + theirs);
    }
  }

  /// What a checker said of a history.
  ///
  /// @param millis how long it took; the limit, when it gave up
  record Judged(Answer answer, double millis) {
    enum Answer {
      RIGHT,
      WRONG,
      UNDECIDED
    }

    /// Whether one says right and the other says wrong.
    boolean contradicts(Judged other) {
      return answer != other.answer
          && answer != Answer.UNDECIDED
          && other.answer != Answer.UNDECIDED;
    }
  }

  /// Porcupine, a linearizability checker in Go: the newest, built once into a cache with a small
  /// program (`main.go` beside this class) that gives it the same files and the models of its own
  /// tests.
  public static final class Porcupine {
    private static final String MODULE = "github.com/anishathalye/porcupine";

    private final Path binary;

    private Porcupine(Path binary) {
      this.binary = binary;
    }

    /// @param cache where what is built is kept
    /// @param progress told of what takes long
    /// @throws SystemUnavailableException when it cannot be had here
    public static Porcupine find(Path cache, Consumer<String> progress)
        throws IOException, InterruptedException {
      Path folder = Files.createDirectories(cache.resolve("porcupine"));
      Path binary = folder.resolve("porcupine");
      Path main = folder.resolve("main.go");
      String source =
          ExternalPrograms.resource(Porcupine.class, "/dev/gamut/bench/porcupine/main.go");
      if (Files.isExecutable(binary) && Files.readString(main).equals(source)) {
        return new Porcupine(binary);
      }
      Path go = ExternalPrograms.onPath("go");
      if (go == null) {
        throw new SystemUnavailableException(
            "cannot build Porcupine: Go is not on PATH. Install Go 1.27 or newer.");
      }
      progress.accept("building the newest Porcupine with Go, once");
      Files.deleteIfExists(binary);
      if (!ExternalPrograms.build(go, folder, source, MODULE, binary)) {
        throw new SystemUnavailableException(
            "Go could not build Porcupine (log: "
                + folder.resolve("log")
                + "). It needs access to the Go module proxy.");
      }
      return new Porcupine(binary);
    }

    /// Judges files, one after another in one process.
    ///
    /// @param seconds when to give up on a file
    /// @param runs how often each is judged; the median counts
    List<Judged> judge(String model, double seconds, int runs, List<Path> files)
        throws IOException, InterruptedException {
      List<String> command = new ArrayList<>(List.of(binary.toString(), model));
      command.add(Text.format("%.3f", seconds));
      command.add(String.valueOf(runs));
      files.forEach(file -> command.add(file.toString()));
      Process process =
          new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
      try (InputStream out = process.getInputStream()) {
        String said = new String(out.readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
          throw new IOException(
              "Porcupine could not read a history (exit " + process.exitValue() + ")");
        }
        return said.lines().map(Porcupine::judged).toList();
      } finally {
        process.destroyForcibly();
      }
    }

    private static Judged judged(String line) {
      String[] words = line.split(" ", -1);
      Judged.Answer answer =
          switch (words[0]) {
            case "Ok" -> Judged.Answer.RIGHT;
            case "Illegal" -> Judged.Answer.WRONG;
            default -> Judged.Answer.UNDECIDED;
          };
      return new Judged(answer, Double.parseDouble(words[1]));
    }
  }
}

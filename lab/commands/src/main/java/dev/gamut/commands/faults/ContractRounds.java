package dev.gamut.commands.faults;

import dev.gamut.base.Text;
import dev.gamut.commands.faults.client.RedisDriver;
import dev.gamut.commands.faults.workload.FaultTestFindings;
import dev.gamut.commands.verify.ContractReportFormat;
import dev.gamut.contract.check.ContractReport;
import dev.gamut.contract.check.Guarantee;
import dev.gamut.contract.check.Violation;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/// `gamut fault-test --contract`: runs [ContractRound]s on one cluster until the time is up. A
/// round with a violation retains its files and that cluster, and the run continues on a new one.
final class ContractRounds {
  /// A run of this length fails unless it exercises every guarantee.
  private static final Duration FULL_COVERAGE = Duration.ofMinutes(30);

  private final Path directory;
  private final boolean isSecure;
  private final FaultTestFindings findings;
  private final ResourceUse resources;
  private final Consumer<String> progress;
  private final Set<Guarantee> unexercised = EnumSet.allOf(Guarantee.class);
  private int rounds;

  ContractRounds(
      Path directory,
      boolean isSecure,
      FaultTestFindings findings,
      ResourceUse resources,
      Consumer<String> progress) {
    this.directory = directory;
    this.isSecure = isSecure;
    this.findings = findings;
    this.resources = resources;
    this.progress = progress;
  }

  /// Runs at least one round, and returns their number.
  int run(Duration duration, SplittableRandom random, int firstPort)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + duration.toNanos();
    Path nodes = directory.resolve("cluster");
    FaultTestCluster.Options options =
        new FaultTestCluster.Options(duration.isPositive(), false, isSecure);
    int topology = random.nextInt();
    do {
      boolean isPassed;
      try (FaultTestCluster cluster =
              new FaultTestCluster(nodes, firstPort, List.of(RedisDriver.TABLE), options);
          ResourceSampler _ = new ResourceSampler(cluster, resources)) {
        do {
          isPassed = runRound(cluster, topology++, random.split());
        } while (isPassed && System.nanoTime() - deadline < 0);
      }
      if (!isPassed) {
        Files.move(nodes, files().resolve("cluster"));
      }
    } while (System.nanoTime() - deadline < 0);
    if (duration.compareTo(FULL_COVERAGE) >= 0 && !unexercised.isEmpty()) {
      findings.violation("not-exercised", "no request tested the guarantees " + unexercised());
    }
    // Disk use levels off only when journal segments are recycled, which this load never reaches.
    resources.verify(findings, EnumSet.complementOf(EnumSet.of(ResourceUse.Resource.DISK)));
    return rounds;
  }

  private Path files() {
    return directory.resolve("round-" + rounds);
  }

  private List<Integer> unexercised() {
    return unexercised.stream().map(Guarantee::number).toList();
  }

  private boolean runRound(FaultTestCluster cluster, int topology, SplittableRandom random)
      throws InterruptedException {
    rounds++;
    progress.accept("round " + rounds);
    int before = findings.violationCount();
    try (ContractFaults faults = new ContractFaults(cluster, topology, random.split(), progress)) {
      record(
          new ContractRound(cluster, faults, Files.createDirectory(files()), progress).run(random));
      cluster.requireNodesRunning();
    } catch (CancellationException _) {
      throw new InterruptedException();
    } catch (CompletionException e) {
      findings.failure(
          "round-failed", "round " + rounds, e.getCause() instanceof Exception cause ? cause : e);
    } catch (IOException | RuntimeException e) {
      findings.failure("round-failed", "round " + rounds, e);
    }
    boolean isPassed = findings.violationCount() == before;
    if (isPassed) {
      Folders.delete(files());
    }
    progress.accept(
        Text.format(
            "round %d %s; %,d calls so far; guarantees not exercised: %s; a node used up to %s",
            rounds,
            isPassed ? "passed" : "FAILED, see " + files(),
            findings.countOf("calls"),
            unexercised(),
            resources.endRound()));
    return isPassed;
  }

  private void record(ContractReport report) throws IOException {
    Files.write(
        files().resolve("violations.txt"),
        report.violations().stream().map(ContractReportFormat::text).toList());
    findings.count("calls", report.calls());
    unexercised.removeAll(report.exercised().keySet());
    for (Guarantee each : Guarantee.values()) {
      findings.count(
          Text.format("checks of guarantee %02d, %s", each.number(), each.label()),
          report.exercised().getOrDefault(each, 0L));
    }
    for (Violation violation : report.violations()) {
      findings.violation(
          violation.guarantees().getFirst().label(),
          violation.message() + " in table " + violation.table());
    }
  }
}

package dev.gamut.lab.faults;

import dev.gamut.base.Text;
import dev.gamut.cli.TcpClient;
import dev.gamut.contract.Contract;
import dev.gamut.contract.check.Guarantee;
import dev.gamut.contract.check.Report;
import dev.gamut.contract.check.Violation;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Fault;
import dev.gamut.lab.faults.workload.Findings;
import dev.gamut.lab.verify.ClusterTarget;
import dev.gamut.lab.verify.ReportFormat;
import dev.gamut.lab.verify.driver.Drivers;
import dev.gamut.model.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;

/// A round of `gamut fault-test --contract`: the contract test through all interfaces, between
/// distant sites and under [ContractFaults].
final class ContractRound extends ClusterTarget {
  private static final Duration LOAD = Duration.ofMinutes(2);
  private static final int RATE = 50;

  private final ContractFaults faults;

  private ContractRound(
      List<Member> members,
      List<Driver> drivers,
      ContractFaults faults,
      Consumer<String> progress) {
    super(members, drivers, RATE, progress);
    this.faults = faults;
  }

  /// Runs a round, adds its result to `findings`, and writes the history of each violation to
  /// `violations.txt` in `directory`.
  static void run(
      TestCluster cluster,
      Findings findings,
      Path directory,
      SplittableRandom random,
      Consumer<String> progress)
      throws IOException, InterruptedException {
    Report report;
    try (ContractFaults faults = new ContractFaults(cluster, random.split(), progress);
        TcpClient client = cluster.local().connect();
        Drivers drivers = new Drivers(cluster.local().credentials(), faults.deadline())) {
      List<Member> members = client.catalog(faults.deadline().toNanos()).members();
      ContractRound round =
          new ContractRound(members, drivers.open(members, Drivers.INTERFACES), faults, progress);
      report =
          Contract.run(round.plan(random.nextLong(), directory.getFileName() + "-", LOAD), round);
    } catch (CancellationException _) {
      throw new InterruptedException();
    }
    Files.write(
        directory.resolve("violations.txt"),
        report.violations().stream().map(ReportFormat::text).toList());
    record(report, findings);
  }

  private static void record(Report report, Findings findings) {
    findings.count("calls", report.calls());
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

  @Override
  public void startFaults() {
    faults.start();
  }

  @Override
  public List<Fault> endFaults() {
    return faults.end();
  }
}

package dev.gamut.commands.verify;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Interruption;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.core.Reply;
import dev.gamut.commands.verify.driver.ContractDriverFactory;
import dev.gamut.contract.Contract;
import dev.gamut.contract.ContractTestPlan;
import dev.gamut.contract.check.ContractReport;
import dev.gamut.contract.check.Guarantee;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Read;
import dev.gamut.contract.driver.Request.Verb;
import dev.gamut.model.Member;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// One run of the contract test on a user's cluster. The checker assumes that there is no fault, so
/// the run starts only if every node responds, and is inconclusive if a node fails during it.
final class Verification {
  /// How long a process that is being stopped waits for the calls in flight and the cleanup.
  private static final Duration CLEANUP_TIME = Duration.ofMinutes(3);

  private static final Duration MONITOR_INTERVAL = Duration.ofSeconds(5);

  /// A verification takes no backups and changes no users.
  private static final Set<Verb> COMMANDS =
      EnumSet.complementOf(EnumSet.of(Verb.RESTORE, Verb.GRANT, Verb.REVOKE));

  record Options(long seed, Duration load, int rate, List<String> interfaces, Duration deadline) {}

  /// @param doubts the reasons why the report proves nothing
  /// @param isClean whether all scratch tables were dropped
  record Outcome(ContractReport report, List<String> doubts, boolean isClean) {
    ExitCode exit() {
      if (!doubts.isEmpty()) {
        return ExitCode.UNKNOWN;
      }
      if (!report.violations().isEmpty()) {
        return ExitCode.REFUSED;
      }
      return isClean ? ExitCode.DONE : ExitCode.UNAVAILABLE;
    }
  }

  private final TcpClient client;
  private final Options options;
  private final Consumer<String> progress;
  private final ScratchTables tables;

  /// The failures of nodes because of which the run was canceled.
  private volatile List<String> failures = List.of();

  Verification(TcpClient client, Options options, Consumer<String> progress) {
    this.client = client;
    this.options = options;
    this.progress = progress;
    String prefix = "verify-" + HexFormat.of().toHexDigits(new SecureRandom().nextLong(), 12) + "-";
    tables = new ScratchTables(client, prefix, options.deadline().toNanos());
  }

  Outcome run(ContractDriverFactory drivers) throws InterruptedException {
    ClusterTarget target = connect(drivers);
    long beganNanos = System.nanoTime();
    progress.accept(
        Text.format(
            "verifying %s through %s, in tables named %s*, with seed %d",
            Text.count(target.sites().size(), "node"),
            String.join(", ", options.interfaces()),
            tables.prefix(),
            options.seed()));
    CompletableFuture<Boolean> cleaned = new CompletableFuture<>();
    ContractReport report;
    try (Interruption _ = new Interruption(() -> stop(target, cleaned))) {
      Thread monitor = Thread.ofVirtual().start(() -> cancelOnFailure(target, beganNanos));
      try {
        report = check(target);
      } finally {
        monitor.interrupt();
        cleaned.complete(cleanUp());
      }
    }
    return new Outcome(report, doubts(report, beganNanos), cleaned.join());
  }

  private ClusterTarget connect(ContractDriverFactory connections) throws InterruptedException {
    List<Member> members = new ArrayList<>();
    for (Reply.MemberStatus node : nodes()) {
      if (node.status() == null) {
        throw CommandException.unavailable(
            node.member().id()
                + " does not respond at "
                + node.member().address()
                + ": "
                + node.trouble(),
            "Verification requires every node. Run `gamut status` for a diagnosis.");
      }
      members.add(node.member());
    }
    List<Driver> drivers = connections.open(members, options.interfaces());
    drivers.forEach(this::requireReachable);
    return new ClusterTarget(members, drivers, options.rate(), progress);
  }

  /// Returns the nodes that can receive replicas of the scratch tables.
  private List<Reply.MemberStatus> nodes() throws InterruptedException {
    Set<Member.State> states = EnumSet.of(Member.State.ACTIVE, Member.State.JOINING);
    return client.members(options.deadline().toNanos()).stream()
        .filter(node -> states.contains(node.member().state()))
        .toList();
  }

  private void requireReachable(Driver driver) {
    ContractResult probe =
        driver.call(
            new Read(tables.prefix() + "none", Request.Path.GET, List.of("k"), "", "", 0, null));
    if (probe.status() != ContractStatus.NO_TABLE) {
      throw CommandException.unavailable(
          "cannot use " + driver.name() + ": " + probe.message(),
          "Connect as an administrator from a host that reaches both ports of every node, or"
              + " select other interfaces with --interfaces.");
    }
  }

  private ContractReport runTests(ClusterTarget target) throws InterruptedException {
    ContractTestPlan plan = target.plan(options.seed(), tables.prefix(), options.load(), COMMANDS);
    List<ContractReport> reports = new CopyOnWriteArrayList<>();
    List<Runnable> tests = new ArrayList<>(List.of(() -> reports.add(Contract.run(plan, target))));
    ClusterVersion version = client.catalog(options.deadline().toNanos()).clusterVersion();
    if (version.isAtLeast(ClusterVersion.V0_6)) {
      tests.add(() -> reports.add(Contract.runConstraints(plan, target)));
    }
    try {
      target.runAll(tests);
    } catch (CompletionException e) {
      throw e.getCause() instanceof IllegalStateException cause ? cause : e;
    }
    return ContractReport.sum(reports);
  }

  private ContractReport check(ClusterTarget target) throws InterruptedException {
    try {
      target.warmUp();
      return runTests(target);
    } catch (CancellationException _) {
      if (!failures.isEmpty()) {
        return ContractReport.sum(List.of());
      }
      throw CommandException.unknown("the verification was interrupted", "");
    } catch (IllegalStateException e) {
      if (!String.valueOf(e.getMessage()).startsWith("cannot create table")) {
        throw e;
      }
      throw CommandException.unavailable(
          String.valueOf(e.getMessage()),
          "Check `gamut status`. In a secure cluster, the user needs the privilege --admin '*'.");
    }
  }

  /// Ends a run that has become inconclusive, whose remaining calls could each time out.
  private void cancelOnFailure(ClusterTarget target, long beganNanos) {
    try {
      List<String> suspected = List.of();
      while (failures.isEmpty()) {
        Thread.sleep(MONITOR_INTERVAL);
        // A single missed response can be due to load.
        List<String> found = findFailures(beganNanos);
        failures = found.stream().filter(suspected::contains).toList();
        suspected = found;
      }
      target.progress(failures.getFirst() + "; dropping the tables " + tables.prefix() + "*");
      target.cancel();
    } catch (InterruptedException _) {
      // The run has ended.
    }
  }

  private void stop(ClusterTarget target, CompletableFuture<Boolean> cleaned) {
    target.cancel();
    progress.accept("interrupted; dropping the tables " + tables.prefix() + "*");
    var _ = cleaned.completeOnTimeout(false, CLEANUP_TIME.toSeconds(), TimeUnit.SECONDS).join();
  }

  private boolean cleanUp() throws InterruptedException {
    boolean isClean = tables.dropAll();
    if (!isClean) {
      progress.accept(
          "warning: could not drop all tables named "
              + tables.prefix()
              + "*; find them with `gamut table list`, and remove them with `gamut table drop`");
    }
    return isClean;
  }

  private List<String> doubts(ContractReport report, long beganNanos) throws InterruptedException {
    List<String> found = failures.isEmpty() ? findFailures(beganNanos) : failures;
    boolean isEmpty =
        report.violations().isEmpty()
            && !report.exercised().containsKey(Guarantee.NO_INVENTED_DATA);
    return found.isEmpty() && isEmpty
        ? List.of("no read returned a value that could be checked")
        : found;
  }

  private List<String> findFailures(long beganNanos) throws InterruptedException {
    long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
    try {
      return nodes().stream()
          .filter(node -> node.status() == null || node.status().uptimeMillis() < elapsedMillis)
          .map(node -> node.member().id() + " stopped responding or restarted during the run")
          .toList();
    } catch (CommandException e) {
      return List.of("the cluster stopped responding during the run: " + e.text());
    }
  }
}

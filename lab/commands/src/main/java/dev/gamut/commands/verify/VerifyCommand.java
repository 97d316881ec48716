package dev.gamut.commands.verify;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.DataOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.commands.verify.driver.ContractDriverFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `gamut verify`.
@Command(
    name = "verify",
    description = {
      "Test the consistency guarantees on your own cluster.",
      "",
      "Sends random requests through every node and interface to scratch tables of every strategy,"
          + " and checks the responses against docs/concepts/guarantees.md. Prints each guarantee"
          + " as held, violated or not exercised, and the history of a violation.",
      "",
      "The command injects no faults, and does not touch your tables. It drops its own tables,"
          + " also after Ctrl-C. All nodes must be running and reachable; a secure cluster requires"
          + " the privilege --admin '*'. A request counts as unavailable after 30 seconds."
    },
    footer = {
      "",
      "Examples:",
      "  gamut lab verify",
      "  gamut lab verify --server db1:7400 --credentials admin --seconds 300 --rate 20",
      "  gamut lab verify --interfaces java,http --output json",
      "",
      "Exit codes: 0 no violation was found; 1 a guarantee was violated; 2 invalid usage; 3"
          + " inconclusive, for example because a node failed; 4 the test could not start, or could"
          + " not drop its tables."
    })
public final class VerifyCommand implements Callable<Integer> {
  /// Guarantee 30 permits five seconds plus 20 round trips, which can take over a second each.
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  /// The history is kept in memory, and each scan adds all keys of a table to it.
  private static final int CALLS_MAX = 100_000;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "Duration of the load. Convergence takes another 30 seconds. Default: 60.")
  private int seconds = 60;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Maximum number of calls per second, in total. Default: 50.")
  private int rate = 50;

  @Option(
      names = "--interfaces",
      paramLabel = "NAME",
      split = ",",
      description = "The interfaces to use: java, http, grpc, cli. Default: all.")
  private List<String> interfaces = ContractDriverFactory.INTERFACES;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Seed for the table options and requests, not their timing. Default: random.")
  private @Nullable Long seed;

  @Option(
      names = "--server",
      paramLabel = "HOST:PORT",
      split = ",",
      description =
          "Addresses of one or more nodes. Default: the local cluster in the --data directory.")
  private List<String> servers = List.of();

  @Option(
      names = "--credentials",
      paramLabel = "DIR",
      description =
          "The credentials of an administrator. Default: GAMUT_CREDENTIALS, otherwise those of"
              + " the local cluster.")
  private @Nullable Path credentials;

  @Mixin private DataOptions data = new DataOptions();
  @Mixin private OutputOptions output = new OutputOptions();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Verification.Options options = options();
    ConnectionOptions connection = new ConnectionOptions(data, servers, credentials);
    try (TcpClient client = connection.open();
        ContractDriverFactory drivers =
            new ContractDriverFactory(connection.credentials(), options.deadline(), null)) {
      Verification.Outcome outcome =
          new Verification(client, options, output::progress).run(drivers);
      print(outcome, options.seed());
      return outcome.exit().code();
    } catch (CommandException e) {
      // Exit code 1 is reserved for violations.
      throw e.exit() == ExitCode.REFUSED
          ? CommandException.unavailable(e.text(), Objects.toString(e.remedy(), ""))
          : e;
    }
  }

  private Verification.Options options() {
    if (seconds < 1 || rate < 1) {
      throw CommandException.usage(
          "--seconds and --rate must be at least 1", "See `gamut lab verify --help`.");
    }
    if ((long) seconds * rate > CALLS_MAX) {
      throw CommandException.usage(
          Text.format("--seconds times --rate exceeds the limit of %,d calls", CALLS_MAX),
          "Run the command several times instead; each run also draws new table options.");
    }
    if (interfaces.isEmpty()) {
      throw CommandException.usage("--interfaces is empty", "Omit it to use all interfaces.");
    }
    interfaces.forEach(
        name ->
            CommandException.requireKnown("--interfaces", name, ContractDriverFactory.INTERFACES));
    return new Verification.Options(
        seed == null ? new SecureRandom().nextInt(Integer.MAX_VALUE) : seed,
        Duration.ofSeconds(seconds),
        rate,
        interfaces.stream().distinct().toList(),
        DEADLINE);
  }

  private void print(Verification.Outcome outcome, long usedSeed) {
    Map<String, Object> fields =
        JsonFields.of(
            "passed",
            outcome.exit() == ExitCode.DONE,
            "seed",
            usedSeed,
            "inconclusive",
            outcome.doubts(),
            "tablesDropped",
            outcome.isClean());
    fields.putAll(ContractReportFormat.json(outcome.report()));
    StringBuilder text = new StringBuilder(ContractReportFormat.text(outcome.report()));
    outcome.doubts().forEach(doubt -> text.append("\nINCONCLUSIVE: ").append(doubt));
    output.say(text.toString(), fields);
  }
}

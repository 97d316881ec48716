package dev.gamut.commands.verify.driver;

import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Main;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.model.Refusal;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The outcome of a `gamut` command with `--output json`. The command runs in this process, because
/// starting a JVM takes longer than replicas lag. It still opens its own connections.
///
/// @param refusal the error code, which distinguishes failures that share an exit code
record CliRun(int exit, String out, String err, @Nullable Refusal refusal) {
  private static final String SESSION = "session ";

  static CliRun of(List<String> command, List<String> options) {
    String[] arguments =
        Stream.of(command, options, List.of("--output=json"))
            .flatMap(List::stream)
            .toArray(String[]::new);
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    CommandLine line = Main.commandLine(new PrintWriter(out), new PrintWriter(err), arguments);
    AtomicReference<@Nullable Refusal> refusal = new AtomicReference<>();
    CommandLine.IExecutionExceptionHandler reporter = line.getExecutionExceptionHandler();
    line.setExecutionExceptionHandler(
        (failure, failed, parsed) -> {
          refusal.set(failure instanceof CommandException known ? known.refusal() : null);
          return reporter.handleExecutionException(failure, failed, parsed);
        });
    int exit = line.execute(arguments);
    return new CliRun(exit, out.toString(), err.toString(), refusal.get());
  }

  List<JsonNode> lines() {
    return out.lines().map(JsonMapper.shared()::readTree).toList();
  }

  @Nullable String session() {
    return err.lines()
        .filter(line -> line.startsWith(SESSION))
        .map(line -> line.substring(SESSION.length()))
        .findFirst()
        .orElse(null);
  }

  String error() {
    return reported("error").orElse(err.strip());
  }

  /// Returns the first field of a JSON object on standard error.
  Optional<String> reported(String field) {
    return err.lines()
        .filter(line -> line.startsWith("{\"" + field + "\""))
        .map(line -> DriverItemConverter.text(JsonMapper.shared().readTree(line), field))
        .findFirst();
  }

  CallFailure failure() {
    return new CallFailure(status(), "exit " + exit + ": " + error());
  }

  /// Returns the output of a command that has succeeded.
  List<JsonNode> requireSuccess() {
    if (status() != ContractStatus.OK) {
      throw failure();
    }
    return lines();
  }

  /// Returns the result of an administrative command that has succeeded.
  ContractResult confirmation() {
    return ContractResult.confirmed(
        lines().stream()
            .flatMap(line -> line.path("unreachableNodes").valueStream())
            .map(JsonNode::asString)
            .distinct()
            .toList());
  }

  /// Interprets the exit code. A `get` that found nothing has succeeded.
  ContractStatus status() {
    String error = error();
    if (exit == ExitCode.DONE.code() || error.matches("item .* not found in table .*")) {
      return ContractStatus.OK;
    }
    if (exit == ExitCode.UNKNOWN.code()) {
      return ContractStatus.UNKNOWN;
    }
    if (refusal != null) {
      return CallFailure.statusOf(refusal.outcome(), refusal.label());
    }
    if (exit == ExitCode.UNAVAILABLE.code()) {
      return error.startsWith("transaction aborted")
          ? ContractStatus.CONFLICT
          : ContractStatus.UNAVAILABLE;
    }
    if (error.startsWith("condition failed")) {
      return ContractStatus.CONDITION_FAILED;
    }
    return error.matches("table \\S+ does not exist.*")
        ? ContractStatus.NO_TABLE
        : ContractStatus.REJECTED;
  }
}

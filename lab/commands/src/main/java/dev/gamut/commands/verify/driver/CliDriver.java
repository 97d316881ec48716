package dev.gamut.commands.verify.driver;

import static dev.gamut.commands.verify.driver.CallFailure.requireSupported;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Action;
import dev.gamut.contract.driver.Request.Form;
import dev.gamut.contract.driver.Request.Mutation;
import dev.gamut.contract.driver.Request.Read;
import dev.gamut.contract.driver.Request.Write;
import dev.gamut.model.FieldPath;
import dev.gamut.model.TableOptions;
import dev.gamut.simulation.contract.JavaDriver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The command line. Every call is a new client, which cannot reuse an operation ID or a lock.
final class CliDriver implements Driver {
  private static final String NO_LIMIT = "--limit=" + Integer.MAX_VALUE;

  private final Driver java;
  private final List<String> connection;
  private final @Nullable CliSnapshots snapshots;

  /// @param java the Java driver of the same node
  /// @param connection the options with which every command reaches the node
  /// @param backups the directory for backups, or null to run neither backups nor SQL
  CliDriver(Driver java, List<String> connection, @Nullable Path backups) {
    this.java = java;
    this.connection = connection;
    snapshots = backups == null ? null : new CliSnapshots(connection, backups.resolve(java.node()));
  }

  @Override
  public String node() {
    return java.node();
  }

  @Override
  public String name() {
    return "cli@" + node();
  }

  @Override
  public ContractResult call(Request request) {
    try {
      return switch (request) {
        case Read read when read.path() == Request.Path.SNAPSHOT -> snapshots().read(read);
        case Read read when read.path() == Request.Path.FEED -> watch(read);
        case Read read when read.path() == Request.Path.LOST_VALUES -> lostValues(read);
        case Read read -> result(read, run(read(read)));
        case Write write when write.form() == Form.TRANSACTION -> result(write, transact(write));
        case Write write when write.form() == Form.RANGE -> result(write, run(deleteRange(write)));
        case Write write -> result(write, run(write(write)));
        case Request.Command command -> result(command, run(command(command)));
        default -> ContractResult.UNSUPPORTED;
      };
    } catch (CallFailure failure) {
      return failure.resultOf(request);
    }
  }

  private CliSnapshots snapshots() {
    if (snapshots == null) {
      throw CallFailure.unsupported();
    }
    return snapshots;
  }

  private CliRun run(List<String> arguments) {
    return CliRun.of(arguments, connection);
  }

  /// `gamut watch` does not report that it has caught up, so Java continues from its position.
  private ContractResult watch(Read read) {
    String from = read.argument().isEmpty() ? "start" : read.argument();
    CliRun run = run(List.of("watch", read.table(), "--from=" + from, "--wait=200ms"));
    String position = run.reported("position").orElseThrow(run::failure);
    ContractResult rest =
        java.call(new Read(read.table(), read.path(), List.of(), position, "", 0, null));
    return rest.isOk()
        ? ContractResult.ok(
            Stream.concat(run.lines().stream().map(DriverItemConverter::row), rest.items().stream())
                .toList(),
            rest.token())
        : rest;
  }

  private ContractResult lostValues(Read read) {
    List<JsonNode> lines =
        run(List.of(read.argument(), read.table(), "--limit=1000")).requireSuccess();
    return lines.stream().allMatch(line -> line.has("key"))
        ? ContractResult.ok(lines.stream().map(DriverItemConverter::lost).toList(), "")
        : ContractResult.of(ContractStatus.UNAVAILABLE, "the list is incomplete");
  }

  private static ContractResult result(Request request, CliRun run) {
    ContractResult result =
        run.status() == ContractStatus.OK ? success(request, run) : run.failure().resultOf(request);
    return result.inSession(run.session());
  }

  private static ContractResult success(Request request, CliRun run) {
    List<JsonNode> lines = run.lines();
    return switch (request) {
      case Request.Command _ -> run.confirmation();
      case Read read when read.path() == Request.Path.COUNT ->
          ContractResult.ok(List.of(), DriverItemConverter.text(lines.getFirst(), "items"));
      case Read _ -> ContractResult.ok(lines.stream().map(DriverItemConverter::row).toList(), "");
      case Write write when write.form() == Form.SINGLE ->
          ContractResult.ok(
              List.of(
                  DriverItemConverter.written(
                      write.mutations().getFirst().key(), lines.getFirst())),
              "");
      default -> ContractResult.ok(List.of(), "");
    };
  }

  private static List<String> read(Read read) {
    String table = read.table();
    List<String> arguments =
        new ArrayList<>(
            switch (read.path()) {
              case GET, BATCH -> List.of("get", "--receipt", table);
              case READ_ALL -> List.of("get", "--consistent", table);
              case SCAN -> List.of("scan", table, NO_LIMIT);
              case COUNT -> List.of("count", table);
              case QUERY -> List.of("query", table, read.argument(), "1", NO_LIMIT);
              case EXPORT -> List.of("export", table);
              default -> throw CallFailure.unsupported();
            });
    List<String> terms = terms("-R", read.quorum(), read.session());
    if (arguments.getFirst().equals("get")) {
      arguments.addAll(read.keys());
      arguments.addAll(terms);
    } else {
      requireSupported(terms.isEmpty());
    }
    if (!read.level().isEmpty() && read.path() != Request.Path.READ_ALL) {
      arguments.add("--level=" + read.level());
    }
    return arguments;
  }

  private static List<String> terms(String quorumFlag, int quorum, @Nullable String session) {
    List<String> terms = new ArrayList<>();
    if (quorum != 0) {
      terms.add(quorumFlag + "=" + quorum);
    }
    if (session != null) {
      terms.add("--session=" + (session.isEmpty() ? "new" : session));
    }
    return terms;
  }

  private static List<String> write(Write write) {
    requireSupported(write.form() == Form.SINGLE && write.attempt() == null);
    Mutation mutation = write.mutations().getFirst();
    List<String> options = terms("-W", write.quorum(), write.session());
    switch (mutation.guard()) {
      case NONE -> {}
      case CONTEXT -> options.add("--context=" + mutation.token());
      case ABSENT -> options.add("--if-absent");
      case PRESENT -> options.add("--if-present");
      case VALUE -> throw CallFailure.unsupported();
      case FIELDS -> options.add("--if-fields=" + DriverItemConverter.filter(mutation));
      case VERSION -> options.add("--if-version=" + mutation.token());
      case FENCE -> options.add("--fenced-by=" + mutation.token());
    }
    if (mutation.returns() != Request.Returns.NOTHING) {
      options.add("--returning=" + DriverItemConverter.returning(mutation));
    }
    if (mutation.ttlMillis() != 0 && mutation.action() != Action.DELETE) {
      options.add("--ttl=" + mutation.ttlMillis() + "ms");
    }
    requireSupported(mutation.action() != Action.RESTORE || options.isEmpty());
    String table = write.table();
    String key = mutation.key();
    List<String> command =
        switch (mutation.action()) {
          case PUT -> List.of("put", table, key, mutation.value(), "--receipt");
          case DELETE -> List.of("delete", table, key, "--receipt");
          case INCREMENT -> List.of("update", table, key, "--add=" + mutation.value(), "--receipt");
          case CHANGE -> List.of("update", table, key, setOption(mutation), "--receipt");
          case CHECK -> throw CallFailure.unsupported();
          case RESTORE -> List.of("conflicts", table, key, "--restore=" + mutation.token());
        };
    return Stream.concat(command.stream(), options.stream()).toList();
  }

  private static List<String> deleteRange(Write write) {
    List<String> arguments = terms("-W", write.quorum(), write.session());
    arguments.addAll(
        0, List.of("delete", write.table(), "--range", "--prefix=" + write.rangePrefix()));
    return arguments;
  }

  private static String setOption(Mutation mutation) {
    FieldPath field = JavaDriver.changedField(mutation);
    return "--set="
        + (field.isDotted() ? "" : ".")
        + field
        + "="
        + JavaDriver.number(mutation.value());
  }

  private CliRun transact(Write write) {
    requireSupported(write.quorum() == 0 && write.session() == null && write.attempt() == null);
    try {
      Path file = Files.createTempFile("gamut-transaction-", ".json");
      try {
        return run(
            List.of(
                "transaction",
                Files.writeString(file, DriverItemConverter.body(write)).toString()));
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<String> command(Request.Command command) {
    String table = command.table();
    Map<String, String> options = command.options();
    return switch (command.verb()) {
      case CREATE -> withOptions("create", table, options);
      case ALTER -> withOptions("alter", table, options);
      case RESTORE -> snapshots().restore(command);
      case GRANT -> List.of("user", "grant", Request.USER, "--write=" + table);
      case REVOKE -> List.of("user", "revoke", Request.USER, "--read=" + table);
      case DROP -> List.of("table", "drop", table);
      case RENAME -> List.of("table", "rename", table, options.get("to"));
      case CREATE_INDEX ->
          List.of(
              "index",
              "create",
              table,
              options.get("name"),
              "--field=" + Request.INDEXED_FIELD,
              "--scope=" + options.get("scope"));
      default -> throw CallFailure.unsupported();
    };
  }

  private static List<String> withOptions(String verb, String table, Map<String, String> options) {
    List<String> arguments = new ArrayList<>(List.of("table", verb, table));
    options.forEach(
        (name, value) -> {
          requireSupported(!value.equals("false"));
          arguments.add(
              TableOptions.named(name).flag() + (value.equals("true") ? "" : "=" + value));
        });
    return arguments;
  }
}

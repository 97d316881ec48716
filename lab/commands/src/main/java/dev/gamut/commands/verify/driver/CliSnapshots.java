package dev.gamut.commands.verify.driver;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The commands that read or replace a whole table: `sql`, `backup` and `restore`. Thread-safe.
final class CliSnapshots {
  private final List<String> connection;
  private final Path directory;
  private final AtomicInteger reads = new AtomicInteger();

  /// The name that the table had in each backup.
  private final Map<String, String> names = new ConcurrentHashMap<>();

  CliSnapshots(List<String> connection, Path directory) {
    this.connection = connection;
    this.directory = directory;
  }

  /// Alternates between a backup and a query, unless the result must be retained.
  ContractResult read(Request.Read read) {
    int number = reads.getAndIncrement();
    if (read.argument().isEmpty() && number % 2 == 1) {
      return query(read.table());
    }
    String location = directory.resolve(read.table() + "." + number).toString();
    CliRun backup = CliRun.of(List.of("backup", "create", location, read.table()), connection);
    var _ = backup.requireSuccess();
    names.put(location, read.table());
    List<JsonNode> rows =
        CliRun.of(List.of("backup", "cat", location, read.table()), List.of()).requireSuccess();
    boolean isRetained = !read.argument().isEmpty();
    return ContractResult.ok(
        rows.stream().map(DriverItemConverter::row).toList(), isRetained ? location : "");
  }

  private ContractResult query(String table) {
    Map<String, List<ContractResult.Value>> siblings = new TreeMap<>();
    for (JsonNode row :
        CliRun.of(List.of("sql", "from \"" + table + "\""), connection).requireSuccess()) {
      String key = DriverItemConverter.text(row, "_key");
      String text =
          row.hasNonNull("value")
              ? DriverItemConverter.text(row, "value")
              : ((ObjectNode) row).removeNulls().without("_key").toString();
      siblings.computeIfAbsent(key, _ -> new ArrayList<>()).add(new ContractResult.Value(text, ""));
    }
    return ContractResult.ok(
        siblings.entrySet().stream()
            .map(
                each ->
                    new ContractResult.Item(
                        each.getKey(), ContractStatus.OK, each.getValue(), "", null))
            .toList(),
        "");
  }

  /// Returns the arguments of a restore.
  List<String> restore(Request.Command command) {
    String location = command.options().getOrDefault("backup", "");
    CallFailure.requireSupported(command.table().equals(names.get(location)));
    return List.of("restore", location, command.table(), "--replace", "--again");
  }
}

package dev.gamut.commands.faults;

import dev.gamut.commands.faults.workload.FaultTestTableContents;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// The backups of one round. Only the operator's thread uses it.
public final class FaultTestBackups {
  /// A backup that `gamut backup` reported as complete.
  public record Backup(String id, List<String> tables, long beganNanos, long endedNanos) {
    /// Returns the restored items, with the period that they must reflect.
    public FaultTestTableContents restoredAs(Map<String, Map<String, List<String>>> items) {
      return new FaultTestTableContents("backup " + id, items, beganNanos, endedNanos);
    }
  }

  private final FaultTestCliRunner cli;
  private final Path directory;
  private final List<Backup> backups = new ArrayList<>();

  FaultTestBackups(FaultTestCliRunner cli, Path directory) {
    this.cli = cli;
    this.directory = directory;
  }

  public String location() {
    return directory.toString();
  }

  /// Backs up the cluster. Attempts that end incomplete stay in the repository.
  public void backUp() throws IOException, InterruptedException {
    FaultTestCliRunner.Result result = cli.succeed("backup", location());
    JsonNode saved = result.json();
    List<String> tables = saved.path("tables").valueStream().map(JsonNode::asString).toList();
    backups.add(
        new Backup(
            saved.path("backup").asString(), tables, result.beganNanos(), System.nanoTime()));
  }

  /// Returns the latest complete backup, after making as many as are needed to have `count`.
  public Backup latestOf(int count) throws IOException, InterruptedException {
    while (backups.size() < count) {
      backUp();
    }
    return backups.getLast();
  }
}

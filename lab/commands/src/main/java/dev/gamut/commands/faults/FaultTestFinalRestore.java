package dev.gamut.commands.faults;

import dev.gamut.commands.faults.FaultTestBackups.Backup;
import dev.gamut.commands.faults.workload.FaultTestFindings;
import dev.gamut.commands.faults.workload.FaultTestTableContents;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/// The end of a round, after the clients have stopped: returns all tables to the latest backup,
/// which was made under load. It first replaces the tables, and then restores an emptied cluster.
final class FaultTestFinalRestore {
  private final Round round;
  private final FaultTestFindings findings;

  FaultTestFinalRestore(Round round, FaultTestFindings findings) {
    this.round = round;
    this.findings = findings;
  }

  /// @param current what the tables contain now
  void run(FaultTestTableContents current) throws IOException, InterruptedException {
    Backup backup = round.backups().latestOf(1);
    replaceTables(backup, current);
    restoreCluster(backup);
  }

  private void replaceTables(Backup backup, FaultTestTableContents current)
      throws IOException, InterruptedException {
    round.report("replacing all tables from backup " + backup.id());
    List<String> command = new ArrayList<>(List.of("restore", round.backups().location()));
    command.addAll(backup.tables());
    command.addAll(List.of("--replace", "--backup", backup.id()));
    JsonNode kept = round.cli().succeed(command.toArray(String[]::new)).json().path("kept");
    Map<String, Map<String, List<String>>> restored = new TreeMap<>();
    for (String table : backup.tables()) {
      restored.put(table, round.tables().scan(table));
      String previous = kept.path(table).asString(table + "-before-restore");
      if (!round.tables().scan(previous).equals(current.tables().get(table))) {
        findings.violation("lost-write", previous + " differs from the replaced table " + table);
      }
    }
    round.verify(backup.restoredAs(restored));
    findings.count("restores with --replace");
  }

  private void restoreCluster(Backup backup) throws IOException, InterruptedException {
    round.report("restoring the cluster from backup " + backup.id());
    round.tables().dropAll();
    round.cli().apply("restore", round.backups().location(), "--cluster", "--backup", backup.id());
    round.verify(backup.restoredAs(round.tables().scanAll()));
    findings.count("restores with --cluster");
  }
}

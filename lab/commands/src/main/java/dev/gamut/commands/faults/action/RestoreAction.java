package dev.gamut.commands.faults.action;

import dev.gamut.commands.faults.FaultTestAction;
import dev.gamut.commands.faults.FaultTestBackups.Backup;
import dev.gamut.commands.faults.FaultTestTables;
import dev.gamut.commands.faults.Round;
import dev.gamut.commands.faults.workload.Workload;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Restores the tables of one workload from the latest backup under other names, while the
/// originals are in use, and verifies the restored items. The restore of the first table is killed
/// and resumed, and that table is renamed afterwards.
public final class RestoreAction implements FaultTestAction {
  private static final String RESTORED = "restored";
  private static final String RENAMED = "renamed";

  @Override
  public String name() {
    return "restore";
  }

  @Override
  public boolean isFault() {
    return false;
  }

  @Override
  public void perform(Round round, RandomGenerator random)
      throws IOException, InterruptedException {
    Backup backup = round.backups().latestOf(1);
    Workload workload = round.workloads().get(random.nextInt(round.workloads().size()));
    List<String> saved = backup.tables().stream().filter(workload::owns).toList();
    round.report("restoring " + String.join(", ", saved) + " from backup " + backup.id());
    Map<String, Map<String, List<String>>> items = new TreeMap<>();
    for (String table : saved) {
      String[] command = {
        "restore", round.backups().location(), table, "--backup", backup.id(), "--as", RESTORED
      };
      if (items.isEmpty()) {
        items.put(table, restoreWithInterruption(round, command));
      } else {
        round.cli().apply(command);
        items.put(table, round.tables().scan(RESTORED));
        round.tables().drop(RESTORED);
      }
    }
    workload.verify(backup.restoredAs(items));
  }

  /// The kill may come too late, so the table may be visible after it, but then it is complete.
  private static Map<String, List<String>> restoreWithInterruption(Round round, String... command)
      throws IOException, InterruptedException {
    FaultTestTables tables = round.tables();
    int exit = round.cli().runUntil(List.of(command), tables::hasUnfinishedRestore).exit();
    round.report("resuming a restore that ended with exit code " + exit);
    Map<String, List<String>> visible =
        tables.names().contains(RESTORED) ? tables.scan(RESTORED) : null;
    round.cli().resume(command);
    round.cli().apply("table", "rename", RESTORED, RENAMED);
    Map<String, List<String>> items = tables.scan(RENAMED);
    if (visible != null && !visible.equals(items)) {
      throw new IOException("an interrupted restore exposed an incomplete table");
    }
    tables.drop(RENAMED);
    return items;
  }
}

package dev.gamut.cli.backup;

import dev.gamut.backup.repository.BackupChunkReader;
import dev.gamut.backup.repository.BackupItemReader;
import dev.gamut.backup.repository.BackupSelector.Selection;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.restore.RestoreRun;
import dev.gamut.backup.restore.TableFit;
import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.client.snapshot.ClusterSnapshot;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/// Prints what a restore has done or, for `--dry-run`, what it would do.
///
/// @param targets the saved tables, by the names under which they are restored
record RestoreReport(
    Selection backup, Map<String, TableBackup> targets, TimeOption at, OutputOptions output) {
  /// @param kept the new names of the replaced tables, by their previous names
  ExitCode restored(RestoreRun run, Map<String, String> kept) {
    List<String> lines = new ArrayList<>(List.of("restored " + summary(run.items())));
    kept.forEach((name, as) -> lines.add("the previous table " + name + " is now " + as));
    Map<String, Object> fields = fields(run.items(), run.notes());
    fields.put("kept", kept);
    output.sayDone(text(lines), fields);
    return backup.isExact() ? ExitCode.DONE : ExitCode.UNAVAILABLE;
  }

  /// Reads the saved and the current tables to count their items. Changes nothing.
  ExitCode preview(ClusterClient client, BackupChunkReader chunks, RestoreRun run)
      throws IOException, InterruptedException {
    Catalog catalog = client.catalog();
    List<String> lines = new ArrayList<>();
    List<Map<String, Object>> counts = new ArrayList<>();
    boolean isExact = backup.isExact();
    long total = 0;
    for (Map.Entry<String, TableBackup> target : targets.entrySet()) {
      String name = target.getKey();
      Table current = catalog.table(name);
      long then = countSaved(chunks, target.getValue());
      Map<String, Object> count =
          JsonFields.of("table", name, "exists", current != null, "itemsThen", then);
      TableSpec saved = target.getValue().spec();
      run.noteAdaptation(name, saved, TableFit.fit(saved, catalog.replicaNodes()));
      String now = "no table";
      if (current != null) {
        OptionalLong items = countCurrent(client, current, run);
        items.ifPresent(each -> count.put("itemsNow", each));
        now = items.isPresent() ? Text.format("%,d", items.getAsLong()) : "an unknown number";
        isExact &= items.isPresent();
        noteEffects(catalog, current, target.getValue(), run);
      }
      lines.add(Text.format("  %s: %,d items then, %s now", name, then, now));
      counts.add(count);
      total += then;
    }
    lines.addFirst("the data is from " + at.withAge(backup.manifest().timeMillis()));
    lines.addFirst("would restore " + summary(total));
    Map<String, Object> fields = fields(total, run.notes());
    fields.put("dryRun", true);
    fields.put("counts", counts);
    output.say(text(lines) + "\ndry run: nothing was changed", fields);
    return isExact ? ExitCode.DONE : ExitCode.UNAVAILABLE;
  }

  private static void noteEffects(
      Catalog catalog, Table current, TableBackup saved, RestoreRun run) {
    if (run.hasPublished(current)) {
      run.note("table " + current.name() + " was published by an earlier run, and stays unchanged");
      return;
    }
    TableSpec fitted = TableFit.fit(saved.spec(), catalog.replicaNodes());
    RevertedSettings.describe(catalog, current, fitted, saved.indexes()).forEach(run::note);
  }

  /// The count in a manifest includes expired items, and excludes the changes since a base backup.
  private static long countSaved(BackupChunkReader chunks, TableBackup table) throws IOException {
    long nowMillis = System.currentTimeMillis();
    long count = 0;
    try (BackupItemReader items = BackupItemReader.open(chunks, table, _ -> {})) {
      for (BackupItemReader.Batch batch = items.next(); batch != null; batch = items.next()) {
        count +=
            batch.items().stream()
                .filter(item -> !item.values().stream().allMatch(each -> each.isGoneAt(nowMillis)))
                .count();
      }
    }
    return count;
  }

  private static OptionalLong countCurrent(ClusterClient client, Table table, RestoreRun run)
      throws IOException, InterruptedException {
    AtomicLong count = new AtomicLong();
    try (ClusterSnapshot snapshot = new ClusterSnapshot(client)) {
      snapshot.openCurrent(List.of(table.name()), ClusterSnapshot.OPEN_NANOS);
      for (ClusterSnapshot.Part part : snapshot.parts(table)) {
        part.read(_ -> count.incrementAndGet());
      }
      snapshot.missing().forEach(reason -> run.note("cannot count the items of " + reason));
      return snapshot.missing().isEmpty() ? OptionalLong.of(count.get()) : OptionalLong.empty();
    }
  }

  private String summary(long items) {
    List<String> names = targets.values().stream().map(TableBackup::name).toList();
    return Text.format(
        "%,d items of %s from %s",
        items, names.isEmpty() ? "no tables" : String.join(", ", names), at.describe(backup));
  }

  private String text(List<String> lines) {
    StringBuilder text = new StringBuilder(String.join("\n", lines));
    backup.missing().forEach(each -> text.append("\nthe backup is incomplete: " + each));
    return text.toString();
  }

  private Map<String, Object> fields(long items, List<String> notes) {
    Map<String, Object> fields =
        JsonFields.of(
            "backup", backup.id(), "tables", List.copyOf(targets.keySet()), "items", items);
    fields.put("time", Instant.ofEpochMilli(backup.manifest().timeMillis()).toString());
    fields.put("ageMillis", at.ageMillis(backup.manifest().timeMillis()));
    fields.put("restorePoint", backup.isPoint());
    if (backup.isPoint()) {
      fields.put("started", Instant.ofEpochMilli(backup.startedMillis()).toString());
    }
    fields.put("complete", backup.missing().isEmpty());
    fields.put("missing", backup.missing());
    fields.put("skipped", backup.skipped());
    fields.put("notes", notes);
    return fields;
  }
}

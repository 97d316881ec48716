package dev.gamut.cli.backup;

import dev.gamut.backup.repository.Manifest.SavedIndex;
import dev.gamut.backup.restore.RestoreCalls;
import dev.gamut.backup.restore.RestoreSwapUndo;
import dev.gamut.backup.restore.RestoredIndexes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.internal.RestoredTableSwap;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// `gamut restore --undo`: gives the tables of a replacement their previous names.
final class RestoreUndo {
  private final RestoreCalls calls;
  private final OutputOptions output;
  private final Catalog catalog;

  /// Those of the tables that the operator has specified.
  private final List<RestoredTableSwap> named;

  /// @param again whether to continue with the replacement before one that is already undone
  RestoreUndo(RestoreCalls calls, List<String> names, boolean again, OutputOptions output)
      throws InterruptedException {
    Catalog current = calls.catalog();
    if (!current.clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      throw CommandException.refused(
          "undoing a restore requires release 0.6.0 on every node", "Upgrade all nodes first.");
    }
    this.calls = calls;
    this.output = output;
    this.catalog = current;
    this.named = names.stream().map(name -> lastSwap(current, name, again)).toList();
    if (named.stream().map(RestoredTableSwap::number).distinct().count() > 1) {
      throw CommandException.refused(
          "the tables " + String.join(", ", names) + " were last replaced by different restores",
          "Undo one restore at a time, starting with the latest.");
    }
  }

  private static RestoredTableSwap lastSwap(Catalog catalog, String name, boolean again) {
    Table table = catalog.table(name);
    List<RestoredTableSwap> swaps =
        (table == null ? RestoredTableSwap.all(catalog) : RestoredTableSwap.of(table))
            .filter(swap -> swap.name().equals(name))
            .toList();
    if (swaps.isEmpty()) {
      throw CommandException.refused(
          "table " + name + (table == null ? " does not exist" : " has no replacement to undo"),
          "Specify a table that `gamut restore --replace` has replaced. If a node ran"
              + " release 0.5.0 at the time, use `gamut table rename`.");
    }
    return swaps.stream()
        .filter(swap -> !again || !swap.isUndone(catalog))
        .max(Comparator.comparingLong(RestoredTableSwap::number))
        .orElseThrow(
            () ->
                CommandException.refused(
                    "table " + name + " has no earlier replacement to undo",
                    "Its last replacement is already undone."));
  }

  ExitCode run(boolean isDryRun, boolean skipsFences) throws InterruptedException {
    List<RestoredTableSwap> all = RestoredTableSwap.numbered(catalog, named.getFirst().number());
    List<String> names = all.stream().map(RestoredTableSwap::name).toList();
    String time = Instant.ofEpochMilli(named.getFirst().millis()).toString();
    String what = "the replacement of " + String.join(", ", names) + " at " + time;
    RestoreSwapUndo undo = new RestoreSwapUndo(calls, catalog, named.getFirst().number());
    List<RestoredTableSwap> pending = undo.pending();
    Map<String, Object> fields =
        JsonFields.of(
            "tables",
            names,
            "replaced",
            time,
            "alreadyUndone",
            pending.isEmpty(),
            "dryRun",
            isDryRun,
            "kept",
            Map.of());
    List<String> absent =
        pending.stream()
            .filter(swap -> swap.kept().isEmpty())
            .map(RestoredTableSwap::name)
            .toList();
    fields.put("absent", absent);
    List<String> earlier =
        all.stream().filter(this::followsAnother).map(RestoredTableSwap::name).toList();
    fields.put("replacedEarlier", earlier);
    String notes = describeAbsent(absent) + describeEarlier(earlier) + describeLostIndexes(pending);
    if (!isDryRun) {
      undo.run(skipsFences);
    }
    if (pending.isEmpty() || isDryRun) {
      String state = pending.isEmpty() ? " is already undone" : " would be undone";
      output.say(what + state + "; nothing was changed" + notes, fields);
      return ExitCode.DONE;
    }
    Map<String, String> kept = keptNames(pending);
    StringBuilder text = new StringBuilder("undid " + what);
    kept.forEach(
        (name, as) ->
            text.append("\nthe restored table " + name + ", with its later writes, is now " + as));
    fields.put("kept", kept);
    output.sayDone(text + notes, fields);
    return ExitCode.DONE;
  }

  /// Returns whether the table that an undo brings back is itself the result of a replacement.
  private boolean followsAnother(RestoredTableSwap swap) {
    Table previous = catalog.table(swap.isUndone(catalog) ? swap.name() : swap.kept());
    RestoredTableSwap earlier = previous == null ? null : RestoredTableSwap.thatPublished(previous);
    return earlier != null && earlier.name().equals(swap.name());
  }

  /// Warns of the unique indexes that only the restored tables have.
  private String describeLostIndexes(List<RestoredTableSwap> pending) {
    StringBuilder text = new StringBuilder();
    for (RestoredTableSwap swap : pending) {
      Table restored = catalog.table(swap.name());
      Table previous = catalog.table(swap.kept());
      if (restored == null || previous == null) {
        continue;
      }
      List<SavedIndex> remaining = RestoredIndexes.uniqueIndexes(catalog, previous);
      for (SavedIndex index : RestoredIndexes.uniqueIndexes(catalog, restored)) {
        if (remaining.stream().noneMatch(index::hasDefinitionOf)) {
          text.append(
              Text.format(
                  "\nafter the undo, table %s has no unique index %s: create it again",
                  swap.name(), index.name()));
        }
      }
    }
    return text.toString();
  }

  private static String describeEarlier(List<String> names) {
    return names.stream()
        .map(
            name ->
                Text.format(
                    "\nan earlier replacement of %s stays in effect; to undo it next:"
                        + " gamut restore undo %s --again",
                    name, name))
        .collect(Collectors.joining());
  }

  private static String describeAbsent(List<String> names) {
    return names.stream()
        .map(name -> "\nafter the undo, no table is named " + name + ", as before the restore")
        .collect(Collectors.joining());
  }

  /// Returns the new names of the restored tables, by their previous names.
  private Map<String, String> keptNames(List<RestoredTableSwap> undone)
      throws InterruptedException {
    Map<String, String> kept = new TreeMap<>();
    for (Table table : calls.catalog().userTables()) {
      RestoredTableSwap swap = RestoredTableSwap.thatPublished(table);
      if (swap != null && undone.contains(swap)) {
        kept.put(swap.name(), table.name());
      }
    }
    return kept;
  }
}

package dev.gamut.cli.data;

import static java.util.Objects.requireNonNull;

import dev.gamut.admin.LostWrites;
import dev.gamut.admin.LostWrites.Overwrite;
import dev.gamut.backup.item.ExportedItemFields;
import dev.gamut.backup.item.LostWrite.Ledger;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.LedgerOptions.LedgerNotes;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Key;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Implements `gamut conflicts`, which lists and restores values lost to concurrent writes.
@Command(
    name = "conflicts",
    description = {
      "Show or restore values that were overwritten by concurrent writes.",
      "",
      "In a last-writer-wins or add-wins table, the concurrent write with the later timestamp"
          + " wins. Each replica records the values that it discards in its conflict log for 24"
          + " hours. Each line shows when the value was overwritten, the key, the"
          + " value, its version and the winning version, newest first. A value that the later"
          + " writer had already seen is not a conflict.",
      "",
      "--restore KEY writes the key's most recently lost value again. If the key has been written"
          + " or deleted since, this requires --overwrite. With a KEY argument, --restore VERSION"
          + " restores the lost value with that version, under the same rule."
    },
    footer = {
      "",
      "Examples:",
      "  gamut conflicts sessions",
      "  gamut conflicts sessions u1 --output json",
      "  gamut conflicts sessions --restore u1",
      "  gamut conflicts sessions u1 --restore 19f0c2a86e3d0000-7-2a",
      "",
      "Exit codes: 0 all replicas responded, or the value was restored; 1 the table or the lost"
          + " value was not found, or the key was written again; 2 the table does not discard"
          + " concurrent writes; 3 the outcome of the restore is unknown; 4 a node did not"
          + " respond or has dropped entries,"
          + " so the list may be incomplete."
    })
public final class ConflictsCommand extends DataCommand {
  /// Of a value that is printed on a line.
  private static final int SHOWN_MAX = 60;

  @Mixin private LedgerOptions wanted = new LedgerOptions();

  @Option(
      names = "--restore",
      paramLabel = "KEY|VERSION",
      description =
          "Restore this key's most recently lost value or, with a KEY argument, this version.")
  private @Nullable String restore;

  @Option(
      names = "--overwrite",
      description = "With --restore, restore even if the key has been written since.")
  private boolean isOverwriting;

  @Override
  public ExitCode run(TcpClient client) throws InterruptedException {
    wanted.removeVerb(client, connection.timeoutNanos());
    check();
    LedgerClient ledger =
        new LedgerClient(client, output, Ledger.CONFLICTS, wanted.table, connection.timeoutNanos());
    Key key = wanted.keyOf(wanted.key);
    if (restore != null) {
      Overwrite overwrite = isOverwriting ? Overwrite.ALWAYS : Overwrite.NEVER;
      if (key != null) {
        return restore(ledger, key, version(restore), overwrite);
      }
      Key restored = requireNonNull(wanted.keyOf(restore));
      return ledger.restoreLatest(ledger.list(restored, LostWrites.ALL), restored, overwrite);
    }
    Reply.Conflicts told = ledger.list(key, wanted.limit);
    told.conflicts().forEach(this::say);
    if (told.conflicts().isEmpty() && told.silent().isEmpty() && !output.isJson()) {
      output.progress("(no concurrent value was lost in the last 24 hours)");
    }
    LedgerNotes.say(output, told, wanted.limit);
    return LedgerOptions.exitCode(told, wanted.limit);
  }

  private void check() {
    wanted.check();
    if (wanted.key == null && restore == null && wanted.sort != null) {
      throw CommandException.usage("--sort requires a key", "Specify the partition key as KEY.");
    }
    if (isOverwriting && restore == null) {
      throw CommandException.usage("--overwrite requires --restore KEY", "Add --restore KEY.");
    }
  }

  private static Version version(String token) {
    try {
      return Version.parse(token);
    } catch (MalformedException e) {
      throw CommandException.usage(
          "--restore is not a valid version: " + e.getMessage(),
          "`gamut conflicts TABLE KEY` prints the versions that can be restored.");
    }
  }

  private ExitCode restore(LedgerClient ledger, Key key, Version version, Overwrite overwrite)
      throws InterruptedException {
    LostWrites.Search search = ledger.find(key, version);
    Reply.Conflict loss = search.loss();
    if (loss != null) {
      return ledger.restore(loss, overwrite, true);
    }
    String silent = names(search.silent());
    throw CommandException.refused(
        "no reachable replica has the lost version " + version.token() + " of " + wanted.key,
        silent.isEmpty()
            ? "`gamut conflicts "
                + wanted.table
                + " "
                + wanted.key
                + "` lists the lost versions, which are retained for 24 hours."
            : silent + " did not respond and may have it. Try again.");
  }

  private static String names(List<Reply.Silence> silent) {
    return silent.stream().map(each -> each.node().toString()).collect(Collectors.joining(", "));
  }

  private void say(Reply.Conflict conflict) {
    Map<String, Object> fields = new LinkedHashMap<>();
    String overwritten = LedgerNotes.time(conflict.winner().time().millis());
    ExportedItemFields.put(fields, conflict.key());
    ExportedItemFields.put(fields, conflict.lost().value());
    fields.put("version", conflict.lost().version().token());
    fields.put("writtenAt", LedgerNotes.time(conflict.lost().version().time().millis()));
    fields.put("winner", conflict.winner().token());
    fields.put("overwrittenAt", overwritten);
    fields.put("foundAt", LedgerNotes.time(conflict.foundMillis()));
    output.say(
        Text.format(
            "%s  %s: %s  (version %s lost to %s)",
            overwritten,
            Replies.shown(conflict.key()),
            shortened(Replies.shown(conflict.lost().value())),
            conflict.lost().version().token(),
            conflict.winner().token()),
        fields);
  }

  /// On one line, and no longer than that has room for.
  static String shortened(String text) {
    String line = text.replaceAll("\\s+", " ");
    int end =
        line.offsetByCodePoints(0, Math.min(line.codePointCount(0, line.length()), SHOWN_MAX));
    return end == line.length() ? line : line.substring(0, end) + "…";
  }
}

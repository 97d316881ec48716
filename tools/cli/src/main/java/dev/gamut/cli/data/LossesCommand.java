package dev.gamut.cli.data;

import dev.gamut.admin.LostWrites;
import dev.gamut.admin.LostWrites.Overwrite;
import dev.gamut.backup.item.ExportedItemFields;
import dev.gamut.backup.item.LostWrite;
import dev.gamut.backup.item.LostWrite.Ledger;
import dev.gamut.backup.item.LostWrite.State;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.LedgerOptions.LedgerNotes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.LossRanges;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Key;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.LossRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Implements `gamut losses`, which lists and restores the writes that were lost in failovers.
@Command(
    name = "losses",
    description = {
      "Show or restore acknowledged writes that were lost in a failover.",
      "",
      "A failover loses writes only in single-leader tables with --acknowledge async, and a lost"
          + " write was never visible to readers. When a former leader returns, it reports the"
          + " writes that it had not replicated, including those that it never acknowledged. They"
          + " are listed for 30 days. Each line shows the time of the write, the key, the value and"
          + " its version, newest first.",
      "",
      "--restore applies the last lost write of a key again, whether it was a put or a delete. If"
          + " the key has been written or deleted since, this requires --overwrite. The lost"
          + " write stays listed, with the current state of its key.",
      "",
      "If a former leader has not returned or has lost its disk, the last line shows the time"
          + " from which its acknowledged writes may be missing."
    },
    footer = {
      "",
      "Examples:",
      "  gamut losses events",
      "  gamut losses events login-17 --output json",
      "  gamut losses events --restore login-17",
      "  gamut losses events --restore-all",
      "",
      "Exit codes: 0 all replicas responded, or the write was restored; 1 the table or the lost"
          + " write was not found, or the key was written again or may have been deleted; 2 the"
          + " table cannot lose writes; 3 the outcome of the restore is unknown; 4 a node did not"
          + " respond or has dropped entries,"
          + " so the list may be incomplete."
    })
public final class LossesCommand extends DataCommand {
  private static final int KEYS_A_CALL = 500;

  @Mixin private LedgerOptions wanted = new LedgerOptions();

  @Option(
      names = "--restore",
      paramLabel = "KEY",
      description = "Restore the last lost write of this key.")
  private @Nullable String restore;

  @Option(
      names = "--restore-all",
      description =
          "Restore the last lost write of every key that has not been written or deleted since.")
  private boolean isRestoringAll;

  @Option(
      names = "--overwrite",
      description = "With --restore, restore even if the key has been written or deleted since.")
  private boolean isOverwriting;

  @Option(
      names = "--assume-not-deleted",
      description =
          "With --restore or --restore-all, also restore absent keys that may have been deleted"
              + " without a record, as after a migration by an older release.")
  private boolean isAssumingNotDeleted;

  @Override
  public ExitCode run(TcpClient client) throws InterruptedException {
    wanted.removeVerb(client, connection.timeoutNanos());
    check();
    Table table = Tables.find(client, wanted.table, connection.timeoutNanos());
    LedgerClient ledger =
        new LedgerClient(client, output, Ledger.LOSSES, wanted.table, connection.timeoutNanos());
    List<Table> sources = ledger.sources();
    if (sources.isEmpty()) {
      requireSingleLeader(table.spec());
    }
    boolean isRestoring = restore != null || isRestoringAll;
    Key key = wanted.keyOf(restore == null ? wanted.key : restore);
    Reply.Conflicts listed = ledger.list(key, isRestoring ? LostWrites.ALL : wanted.limit);
    List<Reply.MemberStatus> members = client.members(connection.timeoutNanos());
    Reply.Conflicts told = LossRanges.withUnresponsive(listed, sources, key, members);
    List<LossRange> ranges = LossRanges.byNode(sources, members);
    if (isRestoring) {
      ranges.forEach(range -> output.progress("(" + LossRanges.text(range) + ")"));
      return key == null
          ? ledger.restoreAll(told, overwrite())
          : ledger.restoreLatest(told, key, overwrite());
    }
    List<State> states = states(client, table, told.conflicts(), connection.timeoutNanos());
    for (int i = 0; i < states.size(); i++) {
      say(told.conflicts().get(i), states.get(i));
    }
    if (told.conflicts().isEmpty()
        && told.silent().isEmpty()
        && ranges.isEmpty()
        && !output.isJson()) {
      output.progress(
          wanted.key == null
              ? "(no lost writes)"
              : "(no lost writes for this key; use --sort to specify a sort key)");
    }
    LedgerNotes.say(output, told, wanted.limit);
    ranges.forEach(this::say);
    return LedgerOptions.exitCode(told, wanted.limit);
  }

  private Overwrite overwrite() {
    if (isOverwriting) {
      return Overwrite.ALWAYS;
    }
    return isAssumingNotDeleted ? Overwrite.UNRECORDED_DELETE : Overwrite.NEVER;
  }

  private void say(LossRange range) {
    String line = "(" + LossRanges.text(range) + ")";
    if (output.isJson()) {
      output.say(line, LossRanges.toMap(range));
    } else {
      output.progress(line);
    }
  }

  private static void requireSingleLeader(TableSpec spec) {
    if (spec.strategy() != StrategyKind.SINGLE_LEADER) {
      throw CommandException.usage(
          Text.format(
              "table '%s' is %s: only single-leader tables lose writes in a failover",
              spec.name(), spec.strategy().label()),
          spec.strategy().hasQuorums()
              ? "`gamut conflicts "
                  + spec.name()
                  + "` lists values that concurrent writes overwrote."
              : "");
    }
  }

  private void check() {
    wanted.check();
    if (wanted.key != null && restore != null) {
      throw CommandException.usage(
          "two keys were given: one with --restore, and " + wanted.key,
          "Specify the key only with --restore.");
    }
    if (wanted.sort != null && wanted.key == null && restore == null) {
      throw CommandException.usage("--sort requires a key", "Specify the partition key as KEY.");
    }
    if (isRestoringAll && (wanted.key != null || restore != null)) {
      throw CommandException.usage(
          "--restore-all does not take a key", "Use --restore KEY to restore one key.");
    }
    if (isOverwriting && restore == null) {
      throw CommandException.usage("--overwrite requires --restore", "Add --restore KEY.");
    }
    if (isAssumingNotDeleted && restore == null && !isRestoringAll) {
      throw CommandException.usage(
          "--assume-not-deleted requires a restore option", "Add --restore KEY or --restore-all.");
    }
  }

  private void say(Reply.Conflict loss, State state) {
    Map<String, Object> fields = new LinkedHashMap<>();
    Value value = loss.lost().value();
    Version version = loss.lost().version();
    String written = LedgerNotes.time(version.time().millis());
    ExportedItemFields.put(fields, loss.key());
    if (value.isTombstone()) {
      fields.put("deleted", true);
    } else {
      ExportedItemFields.put(fields, value);
    }
    fields.put("version", version.token());
    fields.put("writtenAt", written);
    fields.put("foundAt", LedgerNotes.time(loss.foundMillis()));
    fields.put("now", state.label());
    output.say(
        Text.format(
            "%s  %s: %s  (version %s%s)",
            written,
            Replies.shown(loss.key()),
            value.isTombstone() ? "(deleted)" : ConflictsCommand.shortened(Replies.shown(value)),
            version.token(),
            words(state)),
        fields);
  }

  /// What the tables have now where they lost writes.
  private static List<State> states(
      TcpClient client, Table table, List<Reply.Conflict> losses, long timeoutNanos)
      throws InterruptedException {
    List<Key> keys =
        new ArrayList<>(new LinkedHashSet<>(losses.stream().map(Reply.Conflict::key).toList()));
    Map<Key, Reply> found = new HashMap<>();
    for (int from = 0; from < keys.size(); from += KEYS_A_CALL) {
      List<Key> some = keys.subList(from, Math.min(keys.size(), from + KEYS_A_CALL));
      Reply reply =
          client.ask(new Call.GetMany(table.name(), some, ReadTerms.within(timeoutNanos)));
      if (reply instanceof Reply.Many(List<Reply> replies)) {
        for (int i = 0; i < some.size(); i++) {
          found.put(some.get(i), replies.get(i));
        }
      }
    }
    long now = System.currentTimeMillis();
    return losses.stream()
        .map(loss -> LostWrite.of(Ledger.LOSSES, loss, table).state(found.get(loss.key()), now))
        .toList();
  }

  /// What is added to the line of a loss.
  private static String words(State state) {
    return switch (state) {
      case SAME -> ", matches the current state";
      case WRITTEN_SINCE -> ", and written again since";
      case DELETED_SINCE -> ", and deleted since";
      case UNKNOWN -> ", and possibly deleted or written since";
      case MISSING -> "";
    };
  }
}

package dev.gamut.cli.data;

import static java.util.Objects.requireNonNull;

import dev.gamut.admin.LostWrites;
import dev.gamut.admin.LostWrites.Overwrite;
import dev.gamut.backup.item.LostWrite.Ledger;
import dev.gamut.backup.item.LostWrite.Restoration;
import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.LedgerOptions.LedgerNotes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Runs [LostWrites] for `gamut losses` and `gamut conflicts`, and prints the results of restores.
final class LedgerClient {
  private static final int PROGRESS_EVERY = 500;

  private final LostWrites lostWrites;
  private final OutputOptions output;

  LedgerClient(
      TcpClient client, OutputOptions output, Ledger ledger, String table, long timeoutNanos) {
    this.lostWrites =
        new LostWrites(new BlockingCluster(client, timeoutNanos), ledger, table, LostWrites.ALL);
    this.output = output;
  }

  /// See [LostWrites#sources].
  List<Table> sources() throws InterruptedException {
    return await(lostWrites.sources());
  }

  /// Lists the newest entries of a key, or of all keys if it is null.
  Reply.Conflicts list(@Nullable Key key, int count) throws InterruptedException {
    return await(lostWrites.source().thenCompose(source -> lostWrites.list(source, key, count)));
  }

  LostWrites.Search find(Key key, Version version) throws InterruptedException {
    return await(lostWrites.source().thenCompose(source -> lostWrites.find(source, key, version)));
  }

  /// Restores the last lost write of a key.
  ///
  /// @param listed all lost writes of the key
  ExitCode restoreLatest(Reply.Conflicts listed, Key key, Overwrite overwrite)
      throws InterruptedException {
    Reply.Conflict loss = LostWrites.latestByKey(listed).get(key);
    if (loss == null) {
      throw CommandException.refused(
          "no lost write found for key '" + Replies.shown(key) + "'",
          listed.silent().isEmpty()
              ? Text.format(
                  "`gamut %s %s` lists the lost writes. Use --sort to specify a sort key.",
                  Text.label(lostWrites.ledger()), lostWrites.table())
              : "Some nodes did not respond and may have it. Try again.");
    }
    // An unreachable node may have a later one.
    LedgerNotes.say(output, listed, LostWrites.ALL);
    return restore(loss, overwrite, listed.silent().isEmpty());
  }

  /// Restores one lost write.
  ///
  /// @param isCertain false if an unreachable node may have the write that the user meant
  ExitCode restore(Reply.Conflict loss, Overwrite overwrite, boolean isCertain)
      throws InterruptedException {
    String name = Replies.shown(loss.key());
    LostWrites.Result result = await(lostWrites.restoreListed(loss, overwrite));
    return switch (result.decision()) {
      case Restoration.Write _ ->
          Replies.written(output, requireNonNull(result.reply()), "restored");
      case Restoration.Needless _ -> {
        output.say(
            name + " already matches the lost write: nothing to do", Map.of("outcome", "same"));
        yield isCertain ? ExitCode.DONE : ExitCode.UNAVAILABLE;
      }
      case Restoration.WrittenSince(Version current) ->
          throw CommandException.refused(
              Text.format(
                  "'%s' was written again after the lost write, at %s",
                  name, LedgerNotes.time(current.time().millis())),
              "Add --overwrite to restore the lost value anyway.");
      case Restoration.DeletedSince _ ->
          throw CommandException.refused(
              "'" + name + "' was deleted after the lost write",
              "Add --overwrite to restore the lost value anyway.");
      case Restoration.PossiblyDeleted _ -> throw possiblyDeleted("'" + name + "' is");
      case Restoration.Expired(long deadlineMillis) ->
          throw CommandException.refused(
              Text.format(
                  "cannot restore the lost value of '%s': it expired at %s",
                  name, LedgerNotes.time(deadlineMillis)),
              "Use `gamut put` to write it again with a new TTL.");
    };
  }

  /// Restores the last lost write of every key.
  ///
  /// @param listed all lost writes of the table
  ExitCode restoreAll(Reply.Conflicts listed, Overwrite overwrite) throws InterruptedException {
    int restored = 0;
    int same = 0;
    int later = 0;
    int expired = 0;
    int undecided = 0;
    int rejected = 0;
    for (Reply.Conflict loss : LostWrites.latestByKey(listed).values()) {
      LostWrites.Result result = await(lostWrites.restoreInBulk(loss, overwrite));
      switch (result.decision()) {
        case Restoration.Needless _ -> same++;
        case Restoration.Expired _ -> expired++;
        case Restoration.PossiblyDeleted _ -> undecided++;
        case Restoration.WrittenSince _, Restoration.DeletedSince _ -> later++;
        case Restoration.Write _ -> {
          if (result.reply() instanceof Reply.Written(Outcome.Impossible(_, String reason), _)) {
            rejected++;
            output.progress("cannot restore '" + Replies.shown(loss.key()) + "': " + reason);
          } else if (!isWritten(requireNonNull(result.reply()))) {
            later++;
          } else if (++restored % PROGRESS_EVERY == 0) {
            output.progressInPlace("restored " + restored);
          }
        }
      }
    }
    output.endProgress();
    output.say(
        Text.format(
                "restored %,d keys; %,d already matched their lost writes, and %,d were written"
                    + " or deleted since",
                restored, same, later)
            + (expired == 0 ? "" : Text.format("; %,d have expired", expired))
            + (rejected == 0 ? "" : Text.format("; %,d violate an index", rejected)),
        JsonFields.of(
            "restored", restored,
            "same", same,
            "writtenSince", later,
            "expired", expired,
            "rejected", rejected,
            "possiblyDeleted", undecided));
    LedgerNotes.say(output, listed, LostWrites.ALL);
    if (undecided > 0) {
      throw possiblyDeleted(Text.count(undecided, "key") + (undecided == 1 ? " is" : " are"));
    }
    return rejected > 0 ? ExitCode.REFUSED : LedgerOptions.exitCode(listed, LostWrites.ALL);
  }

  private CommandException possiblyDeleted(String subject) {
    return CommandException.refused(
        "not restored: " + subject + " absent, and may have been deleted after the lost write",
        "Add "
            + (lostWrites.ledger() == Ledger.LOSSES ? "--assume-not-deleted" : "--overwrite")
            + " to restore absent keys anyway.");
  }

  /// Returns false if another client wrote the key between the read and the restore.
  private static boolean isWritten(Reply reply) {
    if (reply instanceof Reply.Written(Outcome outcome, _)
        && !(outcome instanceof Outcome.Unknown)) {
      return outcome instanceof Outcome.Applied;
    }
    throw Replies.unexpected(reply);
  }

  /// Returns the result of a future that is already complete, or throws its original exception.
  private static <T> T await(CompletableFuture<T> future) throws InterruptedException {
    try {
      return future.join();
    } catch (CompletionException e) {
      switch (e.getCause()) {
        case InterruptedException interrupted -> throw interrupted;
        case RuntimeException failure -> throw failure;
        case Error error -> throw error;
        case null, default -> throw e;
      }
    }
  }

  /// Waits for each reply, so that all steps run on the command's thread.
  private record BlockingCluster(TcpClient client, long timeoutNanos)
      implements LostWrites.Cluster {
    @Override
    public CompletableFuture<Reply> send(Call call) {
      try {
        return CompletableFuture.completedFuture(client.ask(call));
      } catch (InterruptedException e) {
        return CompletableFuture.failedFuture(e);
      }
    }

    @Override
    public RuntimeException failure(Reply reply) {
      return Replies.unexpected(reply);
    }
  }
}

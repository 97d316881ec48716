package dev.gamut.backup.restore;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.BackupProgressListener;
import dev.gamut.backup.repository.Manifest.SavedIndex;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.IndexCall;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.IndexDuplicate;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.IndexStatus;
import dev.gamut.model.Item;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.SynchronousIndex.State;
import dev.gamut.model.Table;
import dev.gamut.model.TableRestore;
import dev.gamut.wire.RestoreStep;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Builds and checks the synchronous indexes of a loaded table, before it is published. The nodes
/// run the same job as for an index that is added to a table in use.
///
/// A conflict stops the restore if the index was ready when the table was saved. Otherwise the
/// backup is a faithful copy of a table that awaited repair, and is restored in that state.
record StagedIndexBuilds(RestoreCalls calls, Table staged, TableBackup saved) {
  private static final int REPORTED_VALUES_MAX = 10;
  private static final int REPORTED_KEYS_MAX = 5;

  /// Starts the builds, and drops the indexes of an earlier run that this one skips.
  void start() throws InterruptedException {
    List<SynchronousIndex> wanted =
        indexes().stream()
            .map(
                each ->
                    SynchronousIndex.building(
                        0, new IndexSpec(each.name(), each.fields()), each.isUnique()))
            .toList();
    if (!wanted.isEmpty() || !SynchronousIndex.tablesOf(calls.catalog(), staged).isEmpty()) {
      calls.take(new RestoreStep.SetSynchronousIndexes(staged.id(), wanted));
    }
  }

  /// Waits for the builds.
  ///
  /// @param notes receives the indexes that are restored with conflicts
  /// @throws BackupException if the items violate an index, or a build stalls
  void await(BackupProgressListener output, Consumer<String> notes) throws InterruptedException {
    for (SavedIndex index : indexes()) {
      if (awaitBuild(index, output) == State.READY) {
        continue;
      }
      if (index.isEnforced()) {
        throw BackupException.permanent(
            "the items in the backup violate the " + describe(index) + ":" + report(index),
            RestoredIndexes.howToSkip(name(), index)
                + " Then repair the items, and create the index again.");
      }
      notes.accept(
          Text.format(
              "the %s was incomplete, and still has conflicts: it becomes ready once you repair the"
                  + " items that `gamut index list %s --duplicates` lists",
              describe(index), name()));
    }
  }

  private State awaitBuild(SavedIndex index, BackupProgressListener output)
      throws InterruptedException {
    Item checkpoint = null;
    long progressedNanos = calls.platform().nanoTime();
    while (true) {
      IndexCall call =
          new IndexCall.GetStatus(staged.name(), index.name(), 0, calls.timeoutNanos());
      IndexStatus status = ask(new TableBoundCall(staged.id(), call), Reply.IndexIs.class).status();
      if (status.state() != State.BUILDING) {
        return status.state();
      }
      output.progressInPlace(
          Text.format("building the %s: %d%%", describe(index), status.percent()));
      Item latest = checkpoint(index);
      if (!Objects.equals(latest, checkpoint)) {
        checkpoint = latest;
        progressedNanos = calls.platform().nanoTime();
      } else if (calls.platform().nanoTime() - progressedNanos > RestoreRun.INDEX_STALL_NANOS) {
        throw BackupException.unavailable(
            "the build of the " + describe(index) + " makes no progress",
            "`gamut status` shows what is unavailable.");
      }
      calls.platform().sleep(RestoreRun.INDEX_POLL_MILLIS);
    }
  }

  private @Nullable Item checkpoint(SavedIndex index) throws InterruptedException {
    String rows = GlobalIndex.tableName(staged.name(), index.name());
    Call get = new Call.Get(rows, IndexRows.PROGRESS, ReadTerms.within(calls.timeoutNanos()));
    return ask(get, Reply.Read.class).item();
  }

  /// Lists the first conflicts, one on each line.
  private String report(SavedIndex index) throws InterruptedException {
    PageRequest page = PageRequest.first(REPORTED_VALUES_MAX);
    IndexCall list =
        new IndexCall.ListDuplicates(staged.name(), index.name(), page, calls.timeoutNanos());
    Reply.Duplicates found = ask(new TableBoundCall(staged.id(), list), Reply.Duplicates.class);
    StringBuilder text = new StringBuilder();
    for (IndexDuplicate conflict : found.duplicates()) {
      List<String> keys =
          conflict.keys().stream().limit(REPORTED_KEYS_MAX).map(key -> "'" + key + "'").toList();
      text.append("\n  ")
          .append(conflict.isOversized() ? "too large to index" : conflict.values())
          .append(": ")
          .append(String.join(", ", keys))
          .append(conflict.keys().size() > keys.size() ? ", …" : "");
    }
    return text + (found.resume() == null ? "" : "\n  and possibly more");
  }

  private <R extends Reply> R ask(Call call, Class<R> expected) throws InterruptedException {
    Reply reply = calls.ask(call);
    if (!expected.isInstance(reply)) {
      throw BackupException.of(reply);
    }
    return expected.cast(reply);
  }

  private List<SavedIndex> indexes() {
    return saved.indexes().stream().filter(SavedIndex::isSynchronous).toList();
  }

  private String name() {
    return TableRestore.target(staged.spec());
  }

  private String describe(SavedIndex index) {
    return RestoredIndexes.describe(name(), index);
  }
}

package dev.gamut.backup.restore;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.BackupProgressListener;
import dev.gamut.backup.item.ExportedItem;
import dev.gamut.backup.item.ValueWithExpiry;
import dev.gamut.backup.repository.BackupChunkReader;
import dev.gamut.backup.repository.BackupItemReader;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.client.core.Reply;
import dev.gamut.jobs.migration.StagedTable;
import dev.gamut.model.CounterTotal;
import dev.gamut.model.Item;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Refusal;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.Result;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Loads the items of one backed-up table into its staged table. The progress is saved in the
/// staged table, so that any later run continues from there.
final class RestoreTableLoader {
  /// Items are sent, and the progress is saved, once this many bytes have been read.
  private static final Limit BATCH_BYTES = new Limit("restore.batch-bytes", 8 << 20, 1, 800);

  private static final long SHOWN_NANOS = 500_000_000L;

  private final RestoreCalls calls;
  private final BackupChunkReader chunks;
  private final TableBackup saved;
  private final StagedTable staged;
  private final BackupProgressListener output;
  private final TableSpec spec;
  private long shownNanos = System.nanoTime();

  /// Stored as `format u8 = 1 · batches LEB128 · items LEB128 · values LEB128`.
  ///
  /// @param batches how many batches of [BackupItemReader] are loaded
  /// @param items how many items those had, without the expired ones
  /// @param values the number of the last version that was assigned
  private record Progress(int batches, long items, long values) {
    static final Progress NONE = new Progress(0, 0, 0);
    private static final int FORMAT = 1;

    Bytes encode() {
      return new ByteWriter().u8(FORMAT).varint(batches).varint(items).varint(values).take();
    }

    static Progress decode(Bytes encoded) throws MalformedException {
      ByteReader in = new ByteReader(encoded);
      if (in.u8() != FORMAT) {
        throw new MalformedException("unknown format");
      }
      return new Progress(in.natural(), in.varint(), in.varint());
    }
  }

  RestoreTableLoader(
      RestoreCalls calls,
      BackupChunkReader chunks,
      TableBackup saved,
      StagedTable staged,
      BackupProgressListener output) {
    this.calls = calls;
    this.chunks = chunks;
    this.saved = saved;
    this.staged = staged;
    this.output = output;
    this.spec = staged.table().spec();
  }

  /// Loads what is missing and opens the partitions.
  ///
  /// @return the number of restored items
  long load() throws IOException, InterruptedException {
    if (!staged.table().isCut()) {
      return 0;
    }
    try {
      loadFrom(progress());
    } catch (BackupException failure) {
      // A run that has loaded everything opens the table, which then rejects items.
      if (failure.refusal() != Refusal.INVALID_REQUEST || !isOpened(calls, staged, List.of())) {
        throw failure;
      }
    }
    open();
    return progress().items();
  }

  /// Waits until all replicas that are loaded respond, and returns whether one has been opened.
  static boolean isOpened(RestoreCalls calls, StagedTable staged, List<NodeId> skipped)
      throws InterruptedException {
    try {
      var _ = calls.askAll(staged.probe(skipped));
      return false;
    } catch (BackupException failure) {
      if (failure.refusal() == Refusal.INVALID_REQUEST) {
        return true;
      }
      throw failure;
    }
  }

  private Progress progress() throws InterruptedException {
    Bytes encoded = state(calls.ask(staged.readProgress()));
    try {
      return encoded.isEmpty() ? Progress.NONE : Progress.decode(encoded);
    } catch (MalformedException _) {
      throw BackupException.refused(
          "a later release started the restore of table " + name(),
          "Continue with that release, or remove the restore: gamut restore abandon " + name());
    }
  }

  private void loadFrom(Progress first) throws IOException, InterruptedException {
    if (first.batches() > 0) {
      output.progress(Text.format("%s: resuming after %,d items", name(), first.items()));
    }
    long changes = saved.tracking().count();
    try (BackupItemReader items =
        BackupItemReader.open(
            chunks,
            saved,
            read -> show(Text.format("sorting %,d of %,d changes", read, changes)))) {
      items.skip(first.batches());
      for (Progress progress = load(items, first);
          progress != null;
          progress = load(items, progress)) {
        var _ =
            calls.askAll(
                staged.saveProgress(progress.items(), items.permille(), progress.encode()));
        show(
            changes == 0
                ? Text.format("%,d of %,d items", progress.items(), saved.items())
                : Text.format("%,d items, %d%%", progress.items(), items.permille() / 10));
      }
    }
  }

  private void show(String progress) {
    if (System.nanoTime() - shownNanos > SHOWN_NANOS) {
      shownNanos = System.nanoTime();
      output.progressInPlace(name() + ": " + progress);
    }
  }

  /// Loads the next batches. Returns null if there are none.
  private @Nullable Progress load(BackupItemReader source, Progress from)
      throws IOException, InterruptedException {
    Map<Key, Item> items = new LinkedHashMap<>();
    long values = from.values();
    int next = from.batches();
    for (long bytes = 0; !BATCH_BYTES.isReachedBy(bytes); next++) {
      BackupItemReader.Batch batch = source.next();
      if (batch == null) {
        break;
      }
      bytes += batch.bytes();
      for (ExportedItem exported : batch.items()) {
        Item item = item(exported, values);
        if (item != null) {
          items.put(exported.key(), item);
          values += item.siblings().size();
        }
      }
    }
    var _ = calls.askAll(staged.load(items));
    return next == from.batches() ? null : new Progress(next, from.items() + items.size(), values);
  }

  /// Returns null if all values have expired. The latest of concurrent values stays the latest.
  private @Nullable Item item(ExportedItem exported, long lastNumber) {
    List<Item.Sibling> siblings = new ArrayList<>();
    for (ValueWithExpiry kept : exported.oldestFirst()) {
      if (!kept.isGoneAt(staged.millis())) {
        Value value = ItemConversion.counts(spec) ? total(exported, kept.value()) : kept.value();
        long deadline = kept.isDated() ? kept.deadlineMillis() : Long.MAX_VALUE;
        siblings.add(staged.sibling(value, deadline, lastNumber + siblings.size() + 1));
      }
    }
    return siblings.isEmpty() ? null : new Item(siblings, Frontier.EMPTY);
  }

  private Value total(ExportedItem counter, Value sum) {
    Value total = CounterTotal.ofSum(sum);
    if (total == null) {
      throw invalid("the counter " + counter.key() + ", whose value is not a valid number");
    }
    return total;
  }

  private void open() throws InterruptedException {
    for (PartitionDescriptor partition : staged.table().partitions()) {
      List<Reply> hashes = calls.askAll(staged.open(partition));
      if (hashes.stream().map(RestoreTableLoader::state).distinct().count() > 1) {
        throw BackupException.unavailable(
            "the replicas of table " + name() + " differ: one has lost data during the restore",
            "Start over: gamut restore abandon " + name());
      }
    }
  }

  private static Bytes state(Reply reply) {
    if (reply instanceof Reply.Part(Result.MigrationState state)) {
      return state.state();
    }
    throw BackupException.of(reply);
  }

  private String name() {
    return TableRestore.target(spec);
  }

  private BackupException invalid(String what) {
    return BackupException.refused(
        "the backup of table " + saved.name() + " contains " + what, "Restore another backup.");
  }
}

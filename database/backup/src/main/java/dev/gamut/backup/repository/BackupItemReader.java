package dev.gamut.backup.repository;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.item.ExportedItem;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.storage.ParallelStorageRequests;
import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Reads the items of a saved table in key order: those of its regions, with its changes applied.
/// The same table is always divided into the same batches. Without changes, each is one region.
public final class BackupItemReader implements AutoCloseable {
  private static final Limit SORT_MEMORY_BYTES =
      new Limit("restore.sort-bytes", 32 << 20, 1_000, 5_000);
  private static final Limit BATCH_BYTES = new Limit("restore.merge-bytes", 2 << 20, 1, 1_000);
  private static final Limit READ_AHEAD_BYTES =
      new Limit("restore.read-ahead-bytes", 8 << 20, 1, 2_000);
  private static final Limit READ_AHEAD_CHUNKS = new Limit("restore.read-ahead-chunks", 256, 1, 4);

  private final BackupChunkReader chunks;
  private final TableBackup table;
  private final ExternalChangeSorter sorted;
  private final ArrayDeque<Line> lines = new ArrayDeque<>();
  private ExternalChangeSorter.Cursor changes = () -> null;
  private ExternalChangeSorter.@Nullable Change change;
  private int regionsRead;
  private long changesApplied;
  private Bytes lastKey = Bytes.EMPTY;

  /// @param lines those of the items, as `gamut export` writes them
  public record Batch(List<ExportedItem> items, List<Bytes> lines) {
    public long bytes() {
      return lines.stream().mapToLong(line -> line.length() + 1L).sum();
    }
  }

  private record Line(ExportedItem item, Bytes key, Bytes text) {}

  private BackupItemReader(BackupChunkReader chunks, TableBackup table, long memoryBytes) {
    this.chunks = chunks;
    this.table = table;
    this.sorted = new ExternalChangeSorter(memoryBytes);
  }

  /// Reads and sorts the changes of a table.
  ///
  /// @param progress receives the number of changes that have been read
  public static BackupItemReader open(
      BackupChunkReader chunks, TableBackup table, LongConsumer progress) throws IOException {
    return open(chunks, table, SORT_MEMORY_BYTES.get(), progress);
  }

  static BackupItemReader open(
      BackupChunkReader chunks, TableBackup table, long memoryBytes, LongConsumer progress)
      throws IOException {
    BackupItemReader items = new BackupItemReader(chunks, table, memoryBytes);
    try {
      items.sortChanges(progress);
      return items;
    } catch (IOException | RuntimeException e) {
      items.close();
      throw e;
    }
  }

  private void sortChanges(LongConsumer progress) throws IOException {
    List<BackupChangeTracking.Changes> all = table.tracking().changes();
    long count = 0;
    for (int start = 0, end = 0; start < all.size(); start = end) {
      for (long bytes = 0;
          end < all.size()
              && !READ_AHEAD_CHUNKS.isReachedBy(end - start)
              && !READ_AHEAD_BYTES.isReachedBy(bytes);
          end++) {
        bytes += all.get(end).bytes();
      }
      for (List<ExternalChangeSorter.Change> chunk :
          ParallelStorageRequests.map(chunks.storage(), all.subList(start, end), this::read)) {
        for (ExternalChangeSorter.Change each : chunk) {
          sorted.add(each);
        }
        count += chunk.size();
      }
      progress.accept(count);
    }
    changes = sorted.read();
    change = changes.next();
  }

  private List<ExternalChangeSorter.Change> read(BackupChangeTracking.Changes chunk)
      throws IOException {
    String prefix = table.tracking().table() + " ";
    List<ExternalChangeSorter.Change> found = new ArrayList<>();
    for (String line :
        chunks.text(chunk.chunk()).lines().filter(each -> each.startsWith(prefix)).toList()) {
      int end = line.indexOf(' ', prefix.length());
      try {
        byte[] key =
            Base64.getDecoder()
                .decode(line.substring(prefix.length(), end < 0 ? line.length() : end));
        found.add(
            new ExternalChangeSorter.Change(
                Bytes.wrap(key), end < 0 ? Bytes.EMPTY : Bytes.utf8(line.substring(end + 1))));
      } catch (IllegalArgumentException _) {
        throw BackupManifestStore.damaged(chunk.chunk().file(), "a key is not valid Base64");
      }
    }
    if (found.size() != chunk.count()) {
      throw BackupManifestStore.damaged(
          chunk.chunk().file(), "it has " + found.size() + " of " + chunk.count() + " changes");
    }
    return found;
  }

  /// Returns the next items, or null at the end of the table.
  public @Nullable Batch next() throws IOException {
    if (table.tracking().changes().isEmpty()) {
      if (regionsRead == table.regions().size()) {
        return null;
      }
      List<Bytes> texts = nextRegion();
      return new Batch(texts.stream().map(this::parse).toList(), texts);
    }
    List<ExportedItem> items = new ArrayList<>();
    List<Bytes> texts = new ArrayList<>();
    long bytes = 0;
    while (!BATCH_BYTES.isReachedBy(bytes)) {
      Line line = merged();
      if (line == null) {
        break;
      }
      items.add(line.item());
      texts.add(line.text());
      bytes += line.text().length();
    }
    return items.isEmpty() ? null : new Batch(items, texts);
  }

  private List<Bytes> nextRegion() throws IOException {
    return chunks.lines(table.regions().get(regionsRead++)).stream().map(Bytes::utf8).toList();
  }

  /// Skips the first batches.
  public void skip(int batches) throws IOException {
    if (table.tracking().changes().isEmpty()) {
      regionsRead = Math.min(batches, table.regions().size());
      return;
    }
    for (int i = 0; i < batches; i++) {
      var _ = next();
    }
  }

  /// Returns roughly how much has been read, from 0 to 1000.
  public int permille() {
    int regions = table.regions().size();
    return (int)
        Math.max(
            regions == 0 ? 0 : 1_000L * regionsRead / regions,
            1_000 * changesApplied / Math.max(1, table.tracking().count()));
  }

  private @Nullable Line merged() throws IOException {
    while (true) {
      Line old = peekRegions();
      ExternalChangeSorter.Change later = change;
      int order = later == null ? -1 : old == null ? 1 : old.key().compareTo(later.key());
      if (later == null || order < 0) {
        return lines.poll();
      }
      if (order == 0) {
        lines.remove();
      }
      change = changes.next();
      changesApplied++;
      if (!later.line().isEmpty()) {
        return new Line(parse(later.line()), later.key(), later.line());
      }
    }
  }

  private @Nullable Line peekRegions() throws IOException {
    while (lines.isEmpty() && regionsRead < table.regions().size()) {
      for (Bytes line : nextRegion()) {
        ExportedItem item = parse(line);
        Bytes key = item.key().encodedKey(table.spec().partitionBy());
        if (key.compareTo(lastKey) <= 0) {
          throw invalid("items that are not in key order");
        }
        lastKey = key;
        lines.add(new Line(item, key, line));
      }
    }
    return lines.peek();
  }

  private ExportedItem parse(Bytes line) {
    ExportedItem item = ExportedItem.parse(line);
    if (item == null) {
      throw invalid("a line that is not an item");
    }
    return item;
  }

  private BackupException invalid(String what) {
    return BackupException.refused(
        "the backup of table " + table.name() + " contains " + what, "Use another backup.");
  }

  @Override
  public void close() throws IOException {
    sorted.close();
  }
}

package dev.gamut.cli.backup;

import dev.gamut.backup.item.ExportedItem;
import dev.gamut.backup.item.ValueWithExpiry;
import dev.gamut.backup.repository.BackupChunkReader;
import dev.gamut.backup.repository.BackupItemReader;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.restore.ClusterRestore;
import dev.gamut.backup.restore.RestoreCalls;
import dev.gamut.backup.restore.RestoreRun;
import dev.gamut.base.Bytes;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.Replies;
import dev.gamut.cli.data.ScanPages;
import dev.gamut.cli.local.ScratchCluster;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Item;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Key;
import dev.gamut.model.Limit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Restores a backup into a cluster that lives only for that, and compares every item.
final class TrialRestore {
  private static final String PREFIX = "gamut-trial";
  private static final String ID = "trial";
  private static final int BATCH = 500;
  private static final long SOON_MILLIS = 600_000;
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final BackupChunkReader chunks;
  private final OutputOptions output;
  private final @Nullable Path parent;

  /// @param parent the directory in which the cluster is created; null for the temporary directory
  TrialRestore(BackupChunkReader chunks, OutputOptions output, @Nullable Path parent) {
    this.parent = parent;
    this.chunks = chunks;
    this.output = output;
  }

  /// What did not come back, in words; empty if all did.
  List<String> run(Manifest manifest) throws IOException, InterruptedException {
    Path folder =
        parent == null
            ? Files.createTempDirectory(PREFIX)
            : Files.createTempDirectory(Files.createDirectories(parent), PREFIX);
    output.progress("restoring it into a temporary cluster in " + folder);
    try (ScratchCluster cluster = ScratchCluster.startSingle(folder.resolve("cluster"));
        TcpClient client = cluster.connect()) {
      Map<String, TableBackup> tables = new LinkedHashMap<>();
      manifest.restorableTables().forEach(table -> tables.put(table.name(), table));
      RestoreCalls calls =
          new RestoreCalls(
              new ConnectionOptions("", List.of(), null, TIMEOUT_NANOS / 1e9).calls(client));
      RestoreRun restore = new RestoreRun(calls, chunks, ID, tables, output);
      if (manifest.isOfCluster()) {
        new ClusterRestore(calls, restore, ID, manifest).restore();
      } else {
        restore.prepare();
        restore.restoreFences();
        restore.publish(false);
      }
      List<String> faults = new ArrayList<>();
      for (TableBackup table : tables.values()) {
        TableFaults ofTable = new TableFaults(table.name());
        try (BackupItemReader items = BackupItemReader.open(chunks, table, _ -> {})) {
          for (BackupItemReader.Batch batch = items.next(); batch != null; batch = items.next()) {
            compare(client, table, batch.items(), ofTable);
          }
        }
        faults.addAll(ofTable.messages());
      }
      return faults;
    } finally {
      output.endProgress();
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(file);
        }
      }
    }
  }

  private static void compare(
      TcpClient client, TableBackup table, List<ExportedItem> saved, TableFaults faults)
      throws InterruptedException {
    for (int i = 0; i < saved.size(); i += BATCH) {
      List<ExportedItem> items = new ArrayList<>();
      long nowMillis = System.currentTimeMillis();
      for (ExportedItem stored : saved.subList(i, Math.min(i + BATCH, saved.size()))) {
        ExportedItem item =
            ItemConversion.hidesValues(table.spec()) ? stored.winnerAt(nowMillis) : stored;
        if (Limit.fault(item.key()) == null) {
          items.add(item);
        } else if (!isSame(item, scan(client, table.name(), item.key()))) {
          faults.add(item.key() + " differs from the backup");
        }
      }
      Reply reply =
          client.ask(
              new Call.GetMany(
                  table.name(),
                  items.stream().map(ExportedItem::key).toList(),
                  ReadTerms.within(TIMEOUT_NANOS)));
      if (!(reply instanceof Reply.Many(List<Reply> found))) {
        throw Replies.unexpected(reply);
      }
      for (int k = 0; k < items.size(); k++) {
        if (!(found.get(k) instanceof Reply.Read(Item item, _)) || !isSame(items.get(k), item)) {
          faults.add(items.get(k).key() + " differs from the backup");
        }
      }
    }
  }

  /// Reads an item whose key is above the limit, which only a scan can do.
  private static @Nullable Item scan(TcpClient client, String table, Key key)
      throws InterruptedException {
    List<Item> found = new ArrayList<>();
    ScanRange range = new ScanRange.Within(key.partitionKey(), Bytes.EMPTY);
    var _ =
        new ScanPages(client, table, range, ReadTerms.within(TIMEOUT_NANOS), false)
            .read(
                null,
                Long.MAX_VALUE,
                row -> {
                  if (row.key().equals(key)) {
                    found.add(row.item());
                  }
                });
    return found.isEmpty() ? null : found.getFirst();
  }

  private static boolean isSame(ExportedItem saved, @Nullable Item restored) {
    // What ends soon may be gone by now, or may not have come back.
    long now = System.currentTimeMillis() + SOON_MILLIS;
    List<ValueWithExpiry> left =
        saved.values().stream().filter(each -> !each.isGoneAt(now)).toList();
    List<Item.Sibling> there = restored == null ? List.of() : restored.siblings();
    return there.size() <= saved.values().size()
        && left.stream()
            .allMatch(
                value ->
                    there.stream()
                        .anyMatch(
                            each ->
                                value.isDated()
                                    ? value.isRestoredAs(each)
                                    : each.value().withTtl(0).equals(value.value().withTtl(0))));
  }
}

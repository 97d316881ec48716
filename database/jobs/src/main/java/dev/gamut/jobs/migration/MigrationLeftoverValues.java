package dev.gamut.jobs.migration;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.jobs.lease.JobLease;
import dev.gamut.model.Item;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Key;
import dev.gamut.model.Table;
import dev.gamut.wire.MigrationRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Keeps the values that a target has no place for ([ItemConversion]) in the table for them, for as
/// long as their keys hold them.
final class MigrationLeftoverValues {
  private static final Limit PAGE_COUNT = new Limit("jobs.left-over-rows", 1_000, 2, 8);
  private static final int PAGE_SIZE = 256 << 10;

  private final JobLease lease;
  private final MigrationWriter writer;

  /// Null where none can be left over.
  private final @Nullable Table table;

  /// How many values of each key that table may have.
  private final Map<Key, Integer> counts = new LinkedHashMap<>();

  MigrationLeftoverValues(JobLease lease, MigrationWriter writer, @Nullable Table table) {
    this.lease = lease;
    this.writer = writer;
    this.table = table;
  }

  List<Key> keys() {
    return List.copyOf(counts.keySet());
  }

  int keyCount() {
    return counts.size();
  }

  /// Finds what earlier lease holders have left there, once these can write no more.
  void load(Runnable then) {
    if (table == null) {
      then.run();
    } else {
      writer.note(
          table, MigrationRequest.Figures.NONE, Bytes.EMPTY, _ -> load(table, Bytes.EMPTY, then));
    }
  }

  private void load(Table of, Bytes from, Runnable then) {
    Call.OfTable scan =
        new MigrationCall.ScanStored(
            of.name(), from, 0, PAGE_COUNT.getInt(), PAGE_SIZE, JobLease.TIMEOUT_NANOS);
    lease.ask(
        lease.context().client(),
        new TableBoundCall(of.id(), scan),
        lease.inPage(
            page -> {
              page.rows().forEach(row -> ItemConversion.countLeftOver(row.key(), counts));
              Bytes next = page.resume();
              if (next == null) {
                then.run();
              } else {
                load(of, next, then);
              }
            }));
  }

  /// Has the table hold these of each key, and no others.
  void keep(Map<Key, List<Item.Sibling>> values, Runnable then) {
    Map<Key, @Nullable Item> items = new LinkedHashMap<>();
    values.forEach(
        (key, left) -> {
          Integer before = left.isEmpty() ? counts.remove(key) : counts.put(key, left.size());
          for (int i = 0; i < Math.max(left.size(), before == null ? 0 : before); i++) {
            Item item = i < left.size() ? new Item(List.of(left.get(i)), Frontier.EMPTY) : null;
            items.put(ItemConversion.leftOverKey(key, i + 1), item);
          }
        });
    if (table == null || items.isEmpty()) {
      then.run();
    } else {
      writer.adopt(table, items, then);
    }
  }
}

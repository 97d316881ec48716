package dev.gamut.jobs.migration;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.client.core.Reply;
import dev.gamut.jobs.lease.JobLease;
import dev.gamut.jobs.lease.JobTableReader;
import dev.gamut.model.Item;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.TableSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Adds the hidden values to the changes of an add-wins table. A change has only the winner, and
/// the dots of the other values in its context, so they are read from the replica.
///
/// If the replica does not have one of them, a later change of the key follows.
record HiddenSiblingReader(JobLease lease, JobTableReader reader, TableSpec table) {
  /// The number of concurrent reads.
  private static final int WIDTH = 64;

  /// Completes the items in place. Ends the lease if a replica does not respond.
  void addTo(Map<Key, @Nullable Item> items, Runnable then) {
    List<Key> keys = new ArrayList<>();
    if (ItemConversion.hidesValues(table)) {
      items.forEach(
          (key, item) -> {
            if (item != null && !item.context().isEmpty()) {
              keys.add(key);
            }
          });
    }
    read(keys, items, then);
  }

  private void read(List<Key> keys, Map<Key, @Nullable Item> items, Runnable then) {
    if (keys.isEmpty()) {
      then.run();
      return;
    }
    int count = Math.min(WIDTH, keys.size());
    int[] waiting = {count};
    for (Key key : keys.subList(0, count)) {
      Bytes from = key.encodedKey(table.partitionBy());
      reader.storedPage(
          1,
          Limits.PAGE_SIZE_MAX,
          from,
          page -> {
            if (from.equals(page.resume())) {
              lease.end();
              return;
            }
            items.put(
                key,
                withHidden(
                    requireNonNull(items.get(key)),
                    page.rows().stream().filter(row -> row.key().equals(key)).toList()));
            if (--waiting[0] == 0) {
              read(keys.subList(count, keys.size()), items, then);
            }
          });
    }
  }

  private static Item withHidden(Item changed, List<Reply.Row> rows) {
    Item all = new Item(changed.siblings(), Frontier.EMPTY);
    for (Reply.Row row : rows) {
      List<Item.Sibling> hidden =
          row.item().siblings().stream()
              .filter(each -> changed.context().covers(each.dot()))
              .toList();
      all = all.merge(new Item(hidden, Frontier.EMPTY));
    }
    return all;
  }
}

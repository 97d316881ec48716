package dev.gamut.simulation.workload;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.simulation.workload.ItemLog.Interval;
import dev.gamut.simulation.workload.ItemLog.ItemId;
import dev.gamut.simulation.workload.ItemLog.State;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Reads [MixedItems] as a backup does. However long the reader takes, every item must be as it was
/// while the views were opened, and each transaction must be included entirely or not at all.
final class SlowBackupReader extends SlowReader {
  SlowBackupReader(Seat seat, MixedItems items, List<String> addresses, RandomSource entropy) {
    super(seat, items, addresses, entropy);
  }

  void start() {
    script(
        () -> {
          items.awaitTables(this);
          takeTurns(2 * SECOND, this::backUp);
        });
  }

  private void backUp() {
    long from = log.now();
    Call open = new BackupCall.OpenViews(MixedItems.TABLES, entropy.nextLong(), 4 * SECOND);
    if (!load.isRunning()
        || !(await(client(), open) instanceof Reply.Views(var catalog, var views, var gaps))) {
      return;
    }
    Interval opening = log.since(from);
    Map<ItemId, Item> rows = new HashMap<>();
    if (gaps.isEmpty()
        && MixedItems.TABLES.stream().allMatch(table -> catalog.table(table) != null)
        && views.stream().allMatch(view -> read(view, rows))) {
      check(rows, opening);
    }
    await(client(), new BackupCall.CloseViews(views, Load.TIMEOUT_NANOS));
  }

  /// Returns whether the view lasted until its end. It ends with its node or its replica.
  private boolean read(Reply.PartitionView view, Map<ItemId, Item> rows) {
    Bytes from = Bytes.EMPTY;
    while (from != null) {
      int count = (int) entropy.between(1, 12);
      Call call = new BackupCall.ReadView(view, from, count, drawPageSize(), Load.TIMEOUT_NANOS);
      if (!(readPage(call) instanceof Reply.Page page)) {
        return false;
      }
      for (Reply.Row row : page.rows()) {
        ItemId item = new ItemId(view.table().name(), row.key());
        Invariant.check(rows.put(item, row.item()) == null, "a backup contains %s twice", item);
      }
      from = page.resume();
    }
    return true;
  }

  private void check(Map<ItemId, Item> rows, Interval opening) {
    Map<ItemId, State> states = new LinkedHashMap<>();
    for (String table : MixedItems.TABLES) {
      for (ItemId item : log.items(table)) {
        states.put(item, log.requireCurrent(item, rows.get(item), opening, "a backup"));
      }
    }
    for (State state : states.values()) {
      // An absent item may have several explanations, so it proves no transaction.
      for (State other : rows.containsKey(state.item) ? state.transaction : List.<State>of()) {
        Invariant.check(
            Objects.requireNonNull(states.get(other.item)).index >= other.index,
            "a backup contains whole transactions: it has %s of %s, but not %s of %s",
            state,
            state.item,
            other,
            other.item);
      }
    }
  }
}

package dev.gamut.tutorial.live;

import dev.gamut.base.Bytes;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import shop.Shop;
import tools.jackson.databind.json.JsonMapper;

/// Reads stock, payments and orders from one consistent snapshot, as a backup does. A transaction
/// could not do this, because it is limited to 500 keys and cannot scan.
final class ShopSnapshot {
  private static final List<String> TABLES = List.of("stock", "payments", "orders");
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int PAGE_COUNT = 1_000;
  private static final int PAGE_BYTES = 1 << 20;
  private static final JsonMapper JSON = new JsonMapper();

  private final Map<String, Shop.Order> orders = new HashMap<>();
  private long sold;
  private long paid;

  private ShopSnapshot() {}

  /// Returns the books, or nothing if any partition is missing from the snapshot.
  static Optional<Shop.Books> read(Gamut client) {
    long cut = ThreadLocalRandom.current().nextLong() | 1;
    Reply reply = client.call(new BackupCall.OpenViews(TABLES, cut, TIMEOUT_NANOS));
    if (!(reply instanceof Reply.Views opened)) {
      return Optional.empty();
    }
    try {
      ShopSnapshot snapshot = new ShopSnapshot();
      boolean isComplete =
          opened.gaps().isEmpty()
              && opened.views().stream().allMatch(view -> snapshot.addAll(client, view));
      return isComplete
          ? Optional.of(new Shop.Books(snapshot.sold, snapshot.paid, snapshot.orders))
          : Optional.empty();
    } finally {
      var _ = client.send(new BackupCall.CloseViews(opened.views(), TIMEOUT_NANOS));
    }
  }

  /// Returns whether the view was read to its end.
  private boolean addAll(Gamut client, Reply.PartitionView view) {
    Bytes from = Bytes.EMPTY;
    while (from != null) {
      Reply reply =
          client.call(new BackupCall.ReadView(view, from, PAGE_COUNT, PAGE_BYTES, TIMEOUT_NANOS));
      if (!(reply instanceof Reply.Page page)) {
        return false;
      }
      page.rows().forEach(row -> add(view.table().name(), row));
      from = page.resume();
    }
    return true;
  }

  private void add(String table, Reply.Row row) {
    for (Item.Sibling sibling : row.item().live()) {
      String json = sibling.value().asText();
      switch (table) {
        case "stock" -> sold += taken(json);
        case "payments" -> paid += taken(json);
        default ->
            orders.put(row.key().partitionKey().toUtf8(), JSON.readValue(json, Shop.Order.class));
      }
    }
  }

  private static long taken(String json) {
    Shop.Balance balance = JSON.readValue(json, Shop.Balance.class);
    return balance.added() - balance.left();
  }
}

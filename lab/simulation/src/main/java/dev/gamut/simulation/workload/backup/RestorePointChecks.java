package dev.gamut.simulation.workload.backup;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.RestorePoint;
import dev.gamut.base.Invariant;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.simulation.workload.transaction.TransactionUsers;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// The checks of the tables that were restored to a restore point.
final class RestorePointChecks {
  private RestorePointChecks() {}

  /// @param restored the complete tables, by name
  /// @param snapshot the tables with ordered writes as of the point, by id
  /// @param acknowledged the checks of leaderless tables, by name
  /// @param expiredMillis items that expired by this time may be present or absent
  static void check(
      RestorePoint point,
      Map<String, List<Reply.Row>> restored,
      Map<Integer, List<Reply.Row>> snapshot,
      Map<String, Consumer<Map<Key, Item>>> acknowledged,
      long expiredMillis) {
    restored.forEach(
        (name, rows) -> {
          Manifest.TableBackup table = requireNonNull(point.manifest().table(name));
          List<Reply.Row> expected = snapshot.get(table.tracking().table());
          if (expected != null) {
            checkEqual(name, byKey(expected), byKey(rows), expiredMillis);
          }
          if (name.equals(TransactionUsers.BANK)) {
            TransactionUsers.checkMoney(rows);
          }
          Consumer<Map<Key, Item>> check = acknowledged.get(name);
          if (check != null) {
            check.accept(byKey(rows));
          }
        });
  }

  private static void checkEqual(
      String table, Map<Key, Item> expected, Map<Key, Item> restored, long expiredMillis) {
    Set<Key> keys = new LinkedHashSet<>(expected.keySet());
    keys.addAll(restored.keySet());
    for (Key key : keys) {
      Item wanted = expected.get(key);
      Item found = restored.get(key);
      boolean isSame =
          (wanted == null || found == null)
              ? requireNonNullElse(wanted, found).deadlineMillis() <= expiredMillis
              : wanted.single().version().equals(found.single().version())
                  && wanted.single().value().bytes().equals(found.single().value().bytes())
                  && wanted.deadlineMillis() == found.deadlineMillis();
      Invariant.check(
          isSame,
          "a restore point equals its snapshot: %s of %s is %s, not %s",
          key,
          table,
          String.valueOf(found),
          String.valueOf(wanted));
    }
  }

  private static Map<Key, Item> byKey(List<Reply.Row> rows) {
    Map<Key, Item> items = new LinkedHashMap<>();
    rows.forEach(
        row ->
            Invariant.check(
                items.put(row.key(), row.item()) == null,
                "a restore point has each key once: %s",
                row.key()));
    return items;
  }
}

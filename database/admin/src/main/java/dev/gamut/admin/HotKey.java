package dev.gamut.admin;

import dev.gamut.backup.item.ItemJsonFormat;
import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.model.Key;
import dev.gamut.wire.KeyLoad;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A key that receives a large share of the requests to its partition.
///
/// @param load of an item, or of all items of a partition key together
/// @param isOneItem whether nearly all of it is for one item
/// @param percent of the load of its partition
record HotKey(KeyLoad load, boolean isOneItem, long percent) {
  /// More than what several keys can have that nodes tell as one.
  private static final int PERCENT_MIN = 10;

  /// Of less there are too few samples.
  private static final long PER_SECOND_MIN = 50;

  /// The busy keys of a partition, the busiest first.
  ///
  /// @param loads of its keys, in the last ten seconds
  /// @param all the sampled load of the partition then, including requests without a key
  /// @param perSecond all requests to it in the last one, of which each key is given its share
  static List<HotKey> of(List<KeyLoad> loads, long all, long perSecond) {
    Map<Bytes, List<KeyLoad>> byPartitionKey = new TreeMap<>();
    for (KeyLoad load : loads) {
      byPartitionKey.computeIfAbsent(load.key().partitionKey(), _ -> new ArrayList<>()).add(load);
    }
    List<HotKey> hot = new ArrayList<>();
    for (Map.Entry<Bytes, List<KeyLoad>> each : byPartitionKey.entrySet()) {
      List<KeyLoad> items = each.getValue();
      long reads = items.stream().mapToLong(KeyLoad::readsPerSecond).sum();
      long writes = items.stream().mapToLong(KeyLoad::writesPerSecond).sum();
      long percent = 100 * (reads + writes) / Math.max(1, all);
      if (percent >= PERCENT_MIN && reads + writes >= PER_SECOND_MIN) {
        KeyLoad first =
            items.stream().max(Comparator.comparingLong(KeyLoad::perSecond)).orElseThrow();
        boolean isOneItem = 10 * first.perSecond() >= 9 * (reads + writes);
        Key key = isOneItem ? first.key() : Key.of(each.getKey());
        hot.add(
            new HotKey(
                new KeyLoad(key, perSecond * reads / all, perSecond * writes / all),
                isOneItem,
                percent));
      }
    }
    hot.sort(Comparator.comparingLong((HotKey key) -> key.load.perSecond()).reversed());
    return hot;
  }

  boolean isMostlyRead() {
    return load.readsPerSecond() >= 4 * load.writesPerSecond();
  }

  /// `sensor-7 / *` for all items of a partition key.
  String toText() {
    Key key = load.key();
    String partitionKey = Text.visible(TableText.text(key.partitionKey()));
    return !isOneItem
        ? partitionKey + " / *"
        : key.sortKey().isEmpty()
            ? partitionKey
            : partitionKey + " / " + Text.visible(TableText.text(key.sortKey()));
  }

  Map<String, Object> toMap() {
    Map<String, Object> fields = new LinkedHashMap<>();
    put("key", load.key().partitionKey(), fields);
    if (isOneItem) {
      put("sort", load.key().sortKey(), fields);
    }
    fields.put("perSecond", load.perSecond());
    fields.put("readsPerSecond", load.readsPerSecond());
    fields.put("writesPerSecond", load.writesPerSecond());
    fields.put("percentOfPartition", percent);
    return fields;
  }

  /// `key` for a text, `keyBase64` for other bytes.
  private static void put(String name, Bytes bytes, Map<String, Object> fields) {
    Optional.ofNullable(ItemJsonFormat.utf8(bytes))
        .ifPresentOrElse(
            text -> fields.put(name, text),
            () ->
                fields.put(
                    name + "Base64", Base64.getEncoder().encodeToString(bytes.toByteArray())));
  }
}

package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Value;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Two clusters stand for one table before and after a migration that changes its key order.
final class ReorderedScanTest {
  private static final List<Key> KEYS =
      IntStream.range(0, 100_100).mapToObj(i -> Key.of("k" + i)).toList();

  private final Set<Key> returned = new HashSet<>();
  private @Nullable Bytes token;

  @Test
  void aLargeScanReturnsEachItemOnceAcrossTwoReorderings() {
    ScanFixture hash = filled(PartitionBy.HASH);
    read(hash);
    token =
        PageToken.wrap(
            requireNonNull(token),
            requireNonNull(hash.cluster.catalog.table("t")),
            "",
            Bytes.EMPTY);
    ScanFixture range = filled(PartitionBy.RANGE);
    read(range);
    read(range);
    while (token != null) {
      read(hash);
    }
    assertEquals(KEYS.size(), returned.size());
  }

  private static ScanFixture filled(PartitionBy order) {
    ScanFixture fixture = new ScanFixture();
    List<Bytes> splits = order == PartitionBy.HASH ? List.of() : List.of(Bytes.utf8("k5"));
    fixture.cluster.add(ToyCluster.spec("t", order, 2, splits), 100);
    Item item = Item.of(ToyCluster.VERSION, Value.text("v"));
    KEYS.forEach(key -> fixture.store.items.put(key.encodedKey(order), item));
    fixture.serve();
    return fixture;
  }

  private void read(ScanFixture table) {
    Reply reply = table.page("t", new ScanRange.All(), new PageRequest(10_000, 1 << 20, token));
    Reply.Page page = assertInstanceOf(Reply.Page.class, reply, reply::toString);
    page.rows().forEach(row -> assertTrue(returned.add(row.key())));
    token = page.resume();
  }
}

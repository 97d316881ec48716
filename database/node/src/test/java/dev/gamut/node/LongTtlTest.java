package dev.gamut.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The delay between an item's expiration and its removal does not grow with its TTL.
final class LongTtlTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int TTL_SECONDS = 2_400;
  private static final int INTERVAL_SECONDS = 60;
  private static final int ITEMS = 6;

  private final LoneNode lone = LoneNode.started();

  LongTtlTest() throws IOException {}

  @ParameterizedTest
  @EnumSource(names = {"CONSENSUS", "SINGLE_LEADER", "LEADERLESS", "LOCAL"})
  void anItemIsRemovedWithinFortySecondsOfItsExpiration(StrategyKind strategy) {
    PartitionDescriptor partition =
        lone.table(new TableSpec("t", strategy, PartitionBy.RANGE, 1, 1, List.of())).getFirst();
    lone.loop.pass(5 * SECOND);
    for (int i = 0; i < ITEMS; i++) {
      put(partition, "k" + i);
      lone.loop.pass(INTERVAL_SECONDS * SECOND);
    }
    lone.loop.pass((TTL_SECONDS - ITEMS * INTERVAL_SECONDS - 1) * SECOND);
    for (int left = ITEMS; left > 0; left--) {
      assertEquals(left, count(StoreKeys.itemsFrom(partition), StoreKeys.itemsTo(partition)));
      lone.loop.pass(41 * SECOND);
      assertEquals(left - 1, count(StoreKeys.itemsFrom(partition), StoreKeys.itemsTo(partition)));
      lone.loop.pass((INTERVAL_SECONDS - 41) * SECOND);
    }
    Bytes derived = StoreKeys.derived(partition);
    assertEquals(0, count(derived, StoreKeys.behind(derived)), "the expiration queue is empty");
  }

  private void put(PartitionDescriptor partition, String key) {
    Value value = Value.text("v").withTtl(TTL_SECONDS * 1_000L);
    lone.askAt(
        Requests.to(partition.id()).at(partition.epoch()).named(lone.nextName()),
        new Operation.Put(Key.of(key).encodedKey(PartitionBy.RANGE), new Condition.Always(), value),
        Level.OF_TABLE);
  }

  private int count(Bytes from, Bytes to) {
    return lone.store.look(new Store.Range(from, to, 100, 100_000)).entries().size();
  }
}

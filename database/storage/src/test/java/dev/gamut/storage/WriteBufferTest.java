package dev.gamut.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.storage.Store.Batch;
import dev.gamut.testing.Cases;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class WriteBufferTest {
  private static Bytes bytes(String text) {
    return Bytes.utf8(text);
  }

  private static Map<Bytes, @Nullable Bytes> contentOf(WriteBuffer table) {
    Map<Bytes, @Nullable Bytes> content = new HashMap<>();
    for (Batch.Change change : table.changes()) {
      assertTrue(!content.containsKey(change.key()), "a key twice: " + change.key());
      content.put(change.key(), change.value());
    }
    return content;
  }

  @Test
  @Tag("randomized")
  void holdsTheLastChangeOfEachKeyWhateverCameBefore() {
    for (int seed = 0; seed < Cases.count(50); seed++) {
      RandomSource entropy = RandomSource.seeded(seed);
      int keys = 1 + entropy.below(3_000);
      WriteBuffer table = new WriteBuffer();
      for (int generation = 0; generation < 3; generation++) {
        Map<Bytes, @Nullable Bytes> expected = new HashMap<>();
        for (int step = entropy.below(10_000); step > 0; step--) {
          // Some keys with the same hash: "Aa" and "BB" have.
          String prefix = entropy.chance(0.5) ? "Aa" : "BB";
          Bytes key = bytes(entropy.chance(0.01) ? "" : prefix + entropy.below(keys));
          Bytes value = entropy.chance(0.2) ? null : bytes("v".repeat(entropy.below(40)) + step);
          table.put(key, value, false);
          expected.put(key, value);
          Bytes looked = bytes("Aa" + entropy.below(keys));
          Batch.Change found = table.find(looked);
          assertEquals(expected.containsKey(looked), found != null, "seed " + seed);
          assertEquals(expected.get(looked), found == null ? null : found.value(), "seed " + seed);
        }
        assertEquals(expected, contentOf(table), "seed " + seed);
        assertEquals(expected.isEmpty(), table.isEmpty());
        table.clear();
        assertTrue(table.isEmpty() && table.sizeBytes() == 0);
        assertNull(table.find(bytes("Aa0")));
      }
    }
  }

  @Test
  void countsKeysAndValuesAndWhatHadToBeLeftBehind() {
    WriteBuffer table = new WriteBuffer();
    table.put(bytes("key"), bytes("12345"), false);
    assertEquals(8, table.sizeBytes());
    table.put(bytes("key"), bytes("54321"), false);
    table.put(bytes("key"), null, false);
    table.put(bytes("key"), bytes("1"), false);
    assertEquals(8, table.sizeBytes());
    table.put(bytes("key"), bytes("123456"), false);
    assertEquals(17, table.sizeBytes());
  }

  @Test
  void whatWasFoundStaysWhenTheKeyChanges() {
    WriteBuffer table = new WriteBuffer();
    table.put(bytes("key"), bytes("12345"), false);
    Batch.Change found = table.find(bytes("key"));
    table.put(bytes("key"), bytes("54321"), false);
    assertEquals(new Batch.Change(bytes("key"), bytes("12345"), null), found);
  }

  @Test
  void anInsertAndItsDeleteCancelEachOther() {
    WriteBuffer buffer = new WriteBuffer();
    buffer.put(bytes("key"), bytes("1"), true);
    buffer.put(bytes("key"), bytes("a value that moves the entry"), false);
    assertEquals(1, buffer.changes().size());
    buffer.put(bytes("key"), null, false);
    assertEquals(List.of(), buffer.changes());
    assertEquals(new Batch.Change(bytes("key"), null, null), buffer.find(bytes("key")));
  }

  @Test
  void aCanceledInsertPreservesAnEarlierDelete() {
    WriteBuffer buffer = new WriteBuffer();
    buffer.put(bytes("key"), null, false);
    buffer.put(bytes("key"), bytes("1"), true);
    buffer.put(bytes("key"), null, false);
    assertEquals(List.of(new Batch.Change(bytes("key"), null, null)), buffer.changes());
  }
}

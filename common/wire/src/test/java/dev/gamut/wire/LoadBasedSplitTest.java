package dev.gamut.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.model.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoadBasedSplitTest {
  private final List<KeyLoad> loads = new ArrayList<>();

  private void load(String key, long perSecond) {
    loads.add(new KeyLoad(Key.of(key), 0, perSecond));
  }

  private List<String> cuts(int partitions) {
    return LoadBasedSplit.cuts(loads, partitions).stream().map(Bytes::toUtf8).toList();
  }

  @Test
  void partitionsHaveTheSameLoadAndNotTheSameNumberOfKeys() {
    load("a", 30);
    load("b", 30);
    load("c", 30);
    load("d", 10);
    load("e", 10);
    load("f", 10);
    assertEquals(List.of("b", "c", "d"), cuts(4));
    assertEquals(List.of("c"), cuts(2));
  }

  @Test
  void aBusyKeyIsAloneAndTheOthersDivideTheRest() {
    load("a", 10);
    load("b", 10);
    load("hot", 900);
    load("x", 10);
    load("y", 10);
    assertEquals(List.of("h", "x"), cuts(3));
  }

  @ParameterizedTest
  @CsvSource({
    "lisa,mary,m",
    "mary,marylou,maryl",
    "sensor-17,sensor-18,sensor-18",
    "2026-12-20T08:00,2026-12-21T09:30,2026-12-21",
    "café,cafê,cafê",
    "a,€uro,€",
    "z,𝄞,𝄞"
  })
  void aCutIsTheShortestTextThatDivides(String first, String second, String cut) {
    load(second, 5);
    load(first, 5);
    assertEquals(List.of(cut), cuts(2));
  }

  @Test
  void theItemsOfOnePartitionKeyStayTogether() {
    for (int hour = 0; hour < 24; hour++) {
      loads.add(new KeyLoad(Key.of("sensor", "hour " + hour), 10, 10));
    }
    assertEquals(List.of(), cuts(8));
    load("tower", 1);
    assertEquals(List.of("t"), cuts(8));
  }

  @Test
  void fewKeysMakeFewPartitions() {
    assertEquals(List.of(), cuts(16));
    load("a", 5);
    assertEquals(List.of(), cuts(16));
    load("b", 5);
    load("c", 5);
    assertEquals(List.of("b", "c"), cuts(16));
    assertEquals(List.of(), cuts(1));
  }

  @Test
  void loadOfAnyShapeIsSharedOutAsEvenlyAsItsBusiestKeyAllows() {
    for (long seed = 1; seed <= 200; seed++) {
      RandomSource random = RandomSource.seeded(seed);
      loads.clear();
      int keys = 20 + random.below(300);
      for (int i = 0; i < keys; i++) {
        load("k" + random.below(1_000_000), 1 + random.below(1 + random.below(100)));
      }
      TreeMap<Bytes, Long> byKey = new TreeMap<>();
      loads.forEach(each -> byKey.merge(each.key().partitionKey(), each.perSecond(), Long::sum));
      long all = byKey.values().stream().mapToLong(each -> each).sum();
      long busiest = byKey.values().stream().mapToLong(each -> each).max().orElseThrow();
      int partitions = 2 + random.below(15);
      List<Bytes> cuts = LoadBasedSplit.cuts(loads, partitions);
      assertEquals(partitions - 1, cuts.size(), "seed " + seed);
      Bytes from = Bytes.EMPTY;
      for (int i = 0; i <= cuts.size(); i++) {
        var rest = byKey.tailMap(from, true);
        var part = i == cuts.size() ? rest : rest.headMap(cuts.get(i), false);
        long load = part.values().stream().mapToLong(each -> each).sum();
        assertTrue(load > 0, "seed " + seed + " has an idle partition");
        assertTrue(load <= all / partitions + busiest, "seed " + seed + ": " + load);
        from = i == cuts.size() ? from : cuts.get(i);
      }
    }
  }
}

package dev.gamut.simulation.pairs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Tests the pair counts and the list of exclusions. [PairCoverageTest] measures the coverage.
final class PairsTest {
  private final ExpectedPairs expected = ExpectedPairs.read();

  @Test
  void aFeatureIsIsolatedUntilItMeetsAnotherUnlessAllItsPairsAreExcluded() {
    Feature get = Feature.ALL.getFirst();
    Feature put = Feature.ALL.get(1);
    ExpectedPairs some =
        ExpectedPairs.parse("interface gateway + *: a reason\n" + get + " + fault *: a reason");
    Pairs pairs = new Pairs();
    pairs.met(get.slot(), get.slot());
    assertTrue(pairs.isolated(some).contains(get));
    assertFalse(pairs.isolated(some).contains(Feature.GATEWAY));
    pairs.met(get.slot(), put.slot());
    assertFalse(pairs.isolated(some).contains(get));
    assertTrue(pairs.isolated(some).contains(Feature.LIBRARY));
  }

  @Test
  void everyExclusionNeedsAReason() {
    for (String line : List.of("operation get 108", "option ttl + *", "option ttl + *: ")) {
      assertThrows(IllegalArgumentException.class, () -> ExpectedPairs.parse(line), line);
    }
  }

  @Test
  void everyLineNamesSomething() {
    Set<String> unknown = new TreeSet<>();
    for (ExpectedPairs.Senseless each : expected.senseless()) {
      if (Pairs.all().stream().noneMatch(each::holds)) {
        unknown.add(each.toString());
      }
    }
    assertEquals(Set.of(), unknown);
  }

  @Test
  void aPairMeetsOnceARunAndIsMissingUntilThen() {
    ExpectedPairs all = ExpectedPairs.parse("option ttl + *: for a reason\n# comment\n");
    Feature get = Feature.ALL.getFirst();
    Feature put = Feature.ALL.get(1);
    Pairs.Pair both = new Pairs.Pair(get, put);
    Pairs pairs = new Pairs();
    assertTrue(pairs.missing(all).contains(both));
    Pairs run = new Pairs();
    run.met(put.slot(), get.slot());
    run.met(get.slot(), put.slot());
    Map<String, Integer> twice = new HashMap<>();
    run.forEachCount((name, count) -> twice.put(name, 2 * count));
    pairs = Pairs.ofCounts(name -> twice.getOrDefault(name, 0));
    assertEquals(2, pairs.runs(put, get));
    assertEquals(1, pairs.others(get));
    assertFalse(pairs.missing(all).contains(both));
    assertTrue(
        pairs.missing(all).stream().noneMatch(pair -> pair.toString().contains("option ttl")));
  }
}

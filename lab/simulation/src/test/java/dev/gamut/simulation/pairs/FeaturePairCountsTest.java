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
final class FeaturePairCountsTest {
  private final ExpectedFeaturePairs expected = ExpectedFeaturePairs.read();

  @Test
  void aFeatureIsIsolatedUntilItMeetsAnotherUnlessAllItsPairsAreExcluded() {
    CoverageFeature get = CoverageFeature.ALL.getFirst();
    CoverageFeature put = CoverageFeature.ALL.get(1);
    ExpectedFeaturePairs some =
        ExpectedFeaturePairs.parse(
            "interface gateway + *: a reason\n" + get + " + fault *: a reason");
    FeaturePairCounts pairs = new FeaturePairCounts();
    pairs.met(get.slot(), get.slot());
    assertTrue(pairs.isolated(some).contains(get));
    assertFalse(pairs.isolated(some).contains(CoverageFeature.GATEWAY));
    pairs.met(get.slot(), put.slot());
    assertFalse(pairs.isolated(some).contains(get));
    assertTrue(pairs.isolated(some).contains(CoverageFeature.LIBRARY));
  }

  @Test
  void everyExclusionNeedsAReason() {
    for (String line : List.of("operation get 108", "option ttl + *", "option ttl + *: ")) {
      assertThrows(IllegalArgumentException.class, () -> ExpectedFeaturePairs.parse(line), line);
    }
  }

  @Test
  void everyLineNamesSomething() {
    Set<String> unknown = new TreeSet<>();
    for (ExpectedFeaturePairs.Senseless each : expected.senseless()) {
      if (FeaturePairCounts.all().stream().noneMatch(each::holds)) {
        unknown.add(each.toString());
      }
    }
    assertEquals(Set.of(), unknown);
  }

  @Test
  void aPairMeetsOnceARunAndIsMissingUntilThen() {
    ExpectedFeaturePairs all =
        ExpectedFeaturePairs.parse("option ttl + *: for a reason\n# comment\n");
    CoverageFeature get = CoverageFeature.ALL.getFirst();
    CoverageFeature put = CoverageFeature.ALL.get(1);
    FeaturePairCounts.Pair both = new FeaturePairCounts.Pair(get, put);
    FeaturePairCounts pairs = new FeaturePairCounts();
    assertTrue(pairs.missing(all).contains(both));
    FeaturePairCounts run = new FeaturePairCounts();
    run.met(put.slot(), get.slot());
    run.met(get.slot(), put.slot());
    Map<String, Integer> twice = new HashMap<>();
    run.forEachCount((name, count) -> twice.put(name, 2 * count));
    pairs = FeaturePairCounts.ofCounts(name -> twice.getOrDefault(name, 0));
    assertEquals(2, pairs.runs(put, get));
    assertEquals(1, pairs.others(get));
    assertFalse(pairs.missing(all).contains(both));
    assertTrue(
        pairs.missing(all).stream().noneMatch(pair -> pair.toString().contains("option ttl")));
  }
}

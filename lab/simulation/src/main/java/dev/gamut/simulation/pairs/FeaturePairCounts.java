package dev.gamut.simulation.pairs;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;
import java.util.function.ToIntFunction;

/// In how many runs any two features have met.
public final class FeaturePairCounts {
  private static final int SIZE = CoverageFeature.ALL.size();

  private final int[][] runs = new int[SIZE][SIZE];

  /// Two features, in the order of [CoverageFeature#ALL].
  public record Pair(CoverageFeature one, CoverageFeature other) {
    @Override
    public String toString() {
      return one + " with " + other;
    }
  }

  /// Notes that two features have met in the only run that this is of.
  void met(int one, int other) {
    runs[Math.min(one, other)][Math.max(one, other)] = 1;
  }

  /// Reports the number of runs of each pair that has met, under a name for [#ofCounts].
  public void forEachCount(ObjIntConsumer<String> action) {
    for (int one = 0; one < SIZE; one++) {
      for (int other = one; other < SIZE; other++) {
        if (runs[one][other] > 0) {
          action.accept(name(one, other), runs[one][other]);
        }
      }
    }
  }

  /// Builds the pairs of several runs from the sums of what [#forEachCount] reported.
  public static FeaturePairCounts ofCounts(ToIntFunction<String> counts) {
    FeaturePairCounts pairs = new FeaturePairCounts();
    for (int one = 0; one < SIZE; one++) {
      for (int other = one; other < SIZE; other++) {
        pairs.runs[one][other] = counts.applyAsInt(name(one, other));
      }
    }
    return pairs;
  }

  private static String name(int one, int other) {
    return one + "." + other;
  }

  /// In how many runs two features have met.
  public int runs(CoverageFeature one, CoverageFeature other) {
    int first = Math.min(one.slot(), other.slot());
    return runs[first][Math.max(one.slot(), other.slot())];
  }

  /// How many others a feature has met in any run.
  public int others(CoverageFeature feature) {
    int others = 0;
    for (CoverageFeature other : CoverageFeature.ALL) {
      others += !other.equals(feature) && runs(feature, other) > 0 ? 1 : 0;
    }
    return others;
  }

  /// Those that should meet, and have not.
  public List<Pair> missing(ExpectedFeaturePairs expected) {
    return expected.all().stream().filter(pair -> runs(pair.one(), pair.other()) == 0).toList();
  }

  /// Returns the features that are part of an expected pair, but have met no other feature.
  public List<CoverageFeature> isolated(ExpectedFeaturePairs expected) {
    List<Pair> pairs = expected.all();
    return CoverageFeature.ALL.stream()
        .filter(feature -> others(feature) == 0)
        .filter(
            feature ->
                pairs.stream()
                    .anyMatch(pair -> pair.one().equals(feature) || pair.other().equals(feature)))
        .toList();
  }

  /// All that there are, without those of a feature with itself.
  static List<Pair> all() {
    List<Pair> all = new ArrayList<>();
    for (int one = 0; one < SIZE; one++) {
      for (int other = one + 1; other < SIZE; other++) {
        all.add(new Pair(CoverageFeature.ALL.get(one), CoverageFeature.ALL.get(other)));
      }
    }
    return all;
  }
}

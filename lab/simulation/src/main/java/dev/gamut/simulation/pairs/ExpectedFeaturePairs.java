package dev.gamut.simulation.pairs;

import dev.gamut.base.Invariant;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// Which features should meet in simulated runs, as `pairs.txt` says: all but those for which it
/// gives a reason.
public final class ExpectedFeaturePairs {
  private static final String RESOURCE = "pairs.txt";

  /// Pairs that make no sense, and why: any of some features with any of others.
  record Senseless(String one, String other, String reason) {
    boolean holds(FeaturePairCounts.Pair pair) {
      return (names(one, pair.one()) && names(other, pair.other()))
          || (names(one, pair.other()) && names(other, pair.one()));
    }

    /// @param text `option ttl, option changes`, or `option *`, or `*`
    private static boolean names(String text, CoverageFeature feature) {
      String name = feature.toString();
      return Arrays.stream(text.split(", "))
          .anyMatch(
              each ->
                  each.endsWith("*")
                      ? name.startsWith(each.substring(0, each.length() - 1))
                      : name.equals(each));
    }
  }

  private final List<Senseless> senseless = new ArrayList<>();

  private ExpectedFeaturePairs() {}

  /// Reads the list that comes with the simulator.
  public static ExpectedFeaturePairs read() {
    try (InputStream in = ExpectedFeaturePairs.class.getResourceAsStream(RESOURCE)) {
      byte[] text = Objects.requireNonNull(in, RESOURCE).readAllBytes();
      return parse(new String(text, StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Parses lines such as `option ttl + fault disk_full: the reason for the exclusion`.
  static ExpectedFeaturePairs parse(String text) {
    ExpectedFeaturePairs expected = new ExpectedFeaturePairs();
    for (String line : text.lines().toList()) {
      int reason = line.indexOf(": ");
      int plus = line.indexOf(" + ");
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      Invariant.require(
          plus > 0 && reason > plus && !line.substring(reason + 2).isBlank(),
          "%s: expected FEATURES + FEATURES: REASON, but found: %s",
          RESOURCE,
          line);
      expected.senseless.add(
          new Senseless(
              line.substring(0, plus),
              line.substring(plus + 3, reason),
              line.substring(reason + 2)));
    }
    return expected;
  }

  List<Senseless> senseless() {
    return senseless;
  }

  boolean isExpected(FeaturePairCounts.Pair pair) {
    return senseless.stream().noneMatch(each -> each.holds(pair));
  }

  /// All pairs that make sense.
  public List<FeaturePairCounts.Pair> all() {
    return FeaturePairCounts.all().stream().filter(this::isExpected).toList();
  }
}

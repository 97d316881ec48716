package dev.gamut.tutorial.fallacies;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Defect;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What `gamut simulate fallacies` runs.
final class FallacyTest {
  private static boolean isWorseWithout(ExperimentMetric figure) {
    Double without = figure.without();
    return without != null && without > figure.value();
  }

  @ParameterizedTest
  @EnumSource(Fallacy.class)
  @Tag("slow")
  void whatIsPromisedHoldsAndTheOtherRunIsWorse(Fallacy fallacy) {
    List<ExperimentMetric> figures = fallacy.measure(1);
    assertTrue(figures.stream().allMatch(ExperimentMetric::holds), figures.toString());
    assertTrue(figures.stream().anyMatch(FallacyTest::isWorseWithout), figures.toString());
  }

  @Test
  void replicasThatForgetWhatBecameOfWritesAreFound() {
    assertDetected(
        Defect.IGNORE_OUTCOMES,
        "replayed writes applied again",
        () ->
            assertEquals(
                List.of(),
                Fallacy.SECURE.measure(1).stream().filter(figure -> !figure.holds()).toList()));
  }
}

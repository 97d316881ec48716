package dev.gamut.node.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.testing.CodecCheck;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("randomized")
final class EvaluatedStepTest {
  private static final Bytes KEY = Bytes.utf8("k");

  private static EvaluatedStep sample(RandomSource entropy) {
    Value value = Value.text("x".repeat(entropy.below(5)));
    boolean isWritten = entropy.chance(0.7);
    return new EvaluatedStep(
        KEY,
        isWritten,
        isWritten && entropy.chance(0.7) ? value.withTtl(entropy.below(3)) : null,
        entropy.chance(0.3) ? entropy.below(1_000_000) : EvaluatedStep.NO_EXPIRY);
  }

  @Test
  void whatWasWrittenIsReadAgain() {
    new CodecCheck<>(EvaluatedStepTest::sample, EvaluatedStep::writeTo, EvaluatedStep::read).run(1);
  }

  @Test
  void anEndThatStaysCountsFromWheneverTheItemIsWritten() {
    Value value = Value.text("x");
    Version version = new Version(HybridTime.ofMillis(70), new Dot(1, 1));
    assertEquals(
        Item.of(version, value.withTtl(30)),
        new EvaluatedStep(KEY, true, value.withTtl(90), 100).item(version));
    assertEquals(
        Item.of(version, value.withTtl(90)),
        new EvaluatedStep(KEY, true, value.withTtl(90), EvaluatedStep.NO_EXPIRY).item(version));
    assertEquals(
        Item.of(version, value.withTtl(1)),
        new EvaluatedStep(KEY, true, value, 60).item(version),
        "its time was up while it was locked");
  }
}

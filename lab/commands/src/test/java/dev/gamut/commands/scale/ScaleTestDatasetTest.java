package dev.gamut.commands.scale;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.BitSet;
import java.util.IntSummaryStatistics;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The verification of the scale test detects every kind of damage.
class ScaleTestDatasetTest {
  private final ScaleTestDataset.Verifier verifier = new ScaleTestDataset.Verifier();

  @Test
  void valuesHaveTheDocumentedSize() {
    IntSummaryStatistics sizes =
        IntStream.range(0, 5_000)
            .map(item -> ScaleTestDataset.json(item).length())
            .summaryStatistics();
    assertTrue(sizes.getMin() >= 295 && sizes.getMax() <= 500, sizes.toString());
    assertEquals(ScaleTestDataset.VALUE_BYTES_MEAN, sizes.getAverage(), 5);
  }

  @Test
  void detectsAMissingItem() throws IOException {
    accept(0);
    accept(2);
    verifier.requireAll(first(1));
    IOException failure = assertThrows(IOException.class, () -> verifier.requireAll(first(3)));
    assertEquals("1 acknowledged items are missing, such as item number 1", failure.getMessage());
  }

  @Test
  void detectsADuplicate() throws IOException {
    accept(999_999_999);
    assertThrows(IOException.class, () -> accept(999_999_999));
  }

  @Test
  void detectsTheValueOfAnotherItem() {
    assertThrows(
        IOException.class,
        () -> verifier.accept(ScaleTestDataset.keyText(1), ScaleTestDataset.json(2)));
  }

  @Test
  void detectsAKeyThatWasNeverWritten() {
    assertThrows(
        IOException.class, () -> verifier.accept("0123456789abcdef", ScaleTestDataset.json(0)));
  }

  private void accept(int item) throws IOException {
    verifier.accept(ScaleTestDataset.keyText(item), ScaleTestDataset.json(item));
  }

  private static BitSet first(int count) {
    BitSet items = new BitSet();
    items.set(0, count);
    return items;
  }
}

package dev.gamut.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

final class EmptyFactoryCheckTest {
  @Test
  void aFactoryWithoutTestsFails() {
    assertThrows(AssertionError.class, () -> EmptyFactoryCheck.requireTests(Stream.empty()));
    assertThrows(AssertionError.class, () -> EmptyFactoryCheck.requireTests(List.of()));
  }

  @Test
  void everyTestIsPassedOn() {
    assertEquals(List.of(1, 2), EmptyFactoryCheck.requireTests(Stream.of(1, 2)).toList());
  }

  @TestFactory
  Stream<DynamicTest> theCheckAppliesWithoutAnAnnotation() {
    String check = EmptyFactoryCheck.class.getName();
    boolean isCaller =
        StackWalker.getInstance()
            .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(check)));
    return Stream.of(dynamicTest("loaded", () -> assertTrue(isCaller, check + " is not loaded")));
  }
}

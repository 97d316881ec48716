package dev.gamut.base;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class NameSuggestionsTest {
  private static final List<String> KNOWN = List.of("accounts", "carts", "n1", "status");

  @Test
  void oneWrongLetterIsForgiven() {
    assertEquals(Optional.of("accounts"), NameSuggestions.to("acounts", KNOWN));
    assertEquals(Optional.of("status"), NameSuggestions.to("statsu", KNOWN));
    assertEquals(Optional.of("n1"), NameSuggestions.to("n2", KNOWN));
  }

  @Test
  void whatIsFarFromEverythingHasNoNearest() {
    assertEquals(Optional.empty(), NameSuggestions.to("zebra", KNOWN));
    assertEquals(Optional.empty(), NameSuggestions.to("x", List.of("y")));
  }

  @Test
  void distanceCountsEachKindOfSlipOnce() {
    assertEquals(0, NameSuggestions.distance("abc", "abc"));
    assertEquals(1, NameSuggestions.distance("abc", "acb"));
    assertEquals(1, NameSuggestions.distance("abc", "ab"));
    assertEquals(1, NameSuggestions.distance("abc", "abcd"));
    assertEquals(1, NameSuggestions.distance("abc", "abd"));
    assertEquals(3, NameSuggestions.distance("", "abc"));
    assertEquals(3, NameSuggestions.distance("kitten", "sitting"));
  }
}

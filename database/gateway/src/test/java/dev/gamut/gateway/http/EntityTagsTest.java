package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.gateway.http.HttpWritePrecondition.EntityTags;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// RFC 9110 §8.8.3, §13.1.1 and §13.1.2.
final class EntityTagsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "*                     | true  | true",
        "\"a\"                 | true  | true",
        "W/\"a\"               | true  | false",
        "w/\"a\"               |       |",
        "\"b\"                 | false | false",
        "\"b\", \"a\"          | true  | true",
        "\"b\",W/\"a\" ,\"c\"  | true  | false",
        ", \"b\" ,, \"a\",     | true  | true",
        "\"a,b\"               | false | false",
        "\"\"                  | false | false",
        "a                     | true  | true",
        "\"A\"                 | false | false",
      })
  void aTagIsComparedWeaklyOrStrongly(String field, Boolean weakly, Boolean strongly) {
    EntityTags tags = EntityTags.parse(field);
    assertEquals(weakly, tags == null ? null : tags.hasWeakly("a"));
    assertEquals(strongly, tags == null ? null : tags.hasStrongly("a"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", ",", "\"a", "a\"", "\"a\" \"b\"", "\"a\"b", "W/ \"a\"", "a b"})
  void whatIsNoListOfTagsIsNone(String field) {
    assertNull(EntityTags.parse(field), () -> Objects.toString(EntityTags.parse(field)));
  }
}

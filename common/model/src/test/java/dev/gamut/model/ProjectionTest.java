package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ProjectionTest {
  private static void check(String expected, String fields, String document) {
    Projection projection = Projection.parse(fields.replace('\'', '"'));
    Value value = projection.apply(Value.document(document.replace('\'', '"')));
    assertEquals(expected.replace('\'', '"'), value.asText());
  }

  @Test
  void selectedFieldsRetainTheirStructure() {
    String document = " { 'a' : {'b': 1.50, 'c': 2}, 'a.b': null, 'd': [1, 2] } ";
    check("{'a':{'b':1.50}}", "['a.b', 'x', 'd.e']", document);
    check("{'a.b':null,'d':[1, 2]}", "['d', ['a.b']]", document);
    check("{'a':{'b': 1.50, 'c': 2}}", "['a.b', 'a']", document);
    check("{}", "['a.x']", document);
  }

  @Test
  void arrayElementsRetainTheirIndexes() {
    String document = "{'l':[7,{'n':1,'m':2},{'m':3},{'n':4},8]}";
    check("{'l':[null,{'n':1},null,{'n':4}]}", "['l.n']", document);
    check("{'l':[null,null,{'m':3}]}", "[['l', 2, 'm'], ['l', 9], ['l', 'n']]", document);
    check("[]", "[[3]]", "[1]");
  }

  @Test
  void theLastOfTwoMembersCountsAndNamesMayBeEscaped() {
    check("{}", "['a.b']", "{'a':{'b':1},'a':2}");
    check("{'\\u0061':1}", "['a']", "{'\\u0061':1,'b':2}");
  }

  @Test
  void otherValuesAreUnchanged() {
    check("7", "['a']", "7");
    assertEquals(Value.text("{}"), Projection.parse("[\"a\"]").apply(Value.text("{}")));
  }

  @Test
  void anOversizedFieldListIsRejectedBeforeItIsParsed() {
    String json = "[" + "\"a\",".repeat(Limits.FILTER_SIZE_MAX);
    var failure = assertThrows(IllegalArgumentException.class, () -> Projection.parse(json));
    assertEquals("the list of fields has 32769 bytes; the limit is 8192", failure.getMessage());
  }

  @Test
  void invalidFieldListsAreRejected() {
    for (String json : List.of("", "a", "\"a\"", "[]", "[1]", "[\"\"]", "[[]]", "[\"a\"")) {
      assertThrows(IllegalArgumentException.class, () -> Projection.parse(json), json);
    }
  }
}

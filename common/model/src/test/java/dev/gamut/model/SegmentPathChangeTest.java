package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.Version;
import org.junit.jupiter.api.Test;

/// Document changes whose fields are paths of segments.
final class SegmentPathChangeTest {
  /// Returns the changed document, or the reason for the rejection. Single quotes stand for double.
  private static String apply(String json, DocumentChange change) {
    Item.Sibling held = new Item.Sibling(Version.NONE, Value.document(json.replace('\'', '"')));
    return switch (change.apply(held, 0, Limits.VALUE_SIZE_MAX)) {
      case DocumentChange.Changed changed -> changed.document().asText().replace('"', '\'');
      case DocumentChange.Impossible(String why) -> why.replace('"', '\'');
    };
  }

  @Test
  void segmentsAddressElementsAndNamesWithDots() {
    assertEquals(
        "{'a':[1, {'n':5}]}",
        apply("{'a':[1, {'n':2}]}", Change.add(FieldPath.of("a", 1, "n"), 3)));
    assertEquals("{'a':{},'a.b':1}", apply("{'a':{}}", Change.set(FieldPath.of("a.b"), 1)));
    assertEquals(" [[1,2]]", apply(" [[1]]", Change.append(FieldPath.of(0), 2)));
    assertEquals(
        "{'':{'0':[]}}", apply("{'':{}}", Change.none().setJson(FieldPath.of("", "0"), "[]")));
  }

  @Test
  void removingAnElementRemovesOnlyThatElement() {
    assertEquals("[ 2, 3 ]", apply("[ 1 , 2, 3 ]", Change.remove(FieldPath.of(0))));
    assertEquals("[1,3]", apply("[1,2,3]", Change.remove(FieldPath.of(1))));
    assertEquals("[1,2]", apply("[1,2,3]", Change.remove(FieldPath.of(2))));
    assertEquals("[]", apply("[1]", Change.remove(FieldPath.of(0))));
    assertEquals("{'b':1}", apply("{'a':1,'b':1,'a':null}", Change.remove(FieldPath.of("a"))));
  }

  @Test
  void aNullUnderTheLastNameCountsAsMissing() {
    assertEquals("{'n':2}", apply("{'n':null}", Change.add(FieldPath.of("n"), 2)));
    assertEquals("{'l':[2]}", apply("{'l':null}", Change.append(FieldPath.of("l"), 2)));
    assertEquals("[0] is no list", apply("[null]", Change.append(FieldPath.of(0), 2)));
  }

  @Test
  void aPathThatMatchesNothingIsRejected() {
    String json = "{'a':[1],'o':{},'s':1,'z':null}";
    assertEquals(
        "the path ['a',1] matches nothing: element 1 does not exist",
        apply(json, Change.set(FieldPath.of("a", 1), 1)));
    assertEquals(
        "the path ['o',0] matches nothing: 'o' is not an array",
        apply(json, Change.set(FieldPath.of("o", 0), 1)));
    assertEquals(
        "the path [0] matches nothing: the document is not an array",
        apply(json, Change.remove(FieldPath.of(0))));
    for (String parent : new String[] {"a", "s", "z"}) {
      assertEquals(
          "the path ['P','x'] matches nothing: 'P' is not an object".replace("P", parent),
          apply(json, Change.add(FieldPath.of(parent, "x"), 1)));
    }
    assertEquals(
        "the path ['m','x'] matches nothing: 'm' does not exist",
        apply(json, Change.set(FieldPath.of("m", "x"), 1)));
    assertEquals(
        "the path ['o','x'] matches nothing: 'x' does not exist",
        apply(json, Change.remove(FieldPath.of("o", "x"))));
  }

  @Test
  void stringsAreNeverPathsOfSegments() {
    assertEquals("{'m':{'0':1}}", apply("{}", Change.set(FieldPath.dotted("m.0"), 1)));
    assertEquals("{'[0]':1}", apply("{}", Change.set("[0]", 1).remove("missing")));
    assertEquals("n is no list", apply("{'n':null}", Change.append("n", 1)));
    assertThrows(IllegalArgumentException.class, () -> Change.set(".[0]", 1));
  }
}

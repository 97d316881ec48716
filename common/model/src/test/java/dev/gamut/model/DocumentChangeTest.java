package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DocumentChangeTest {
  private static final long WRITTEN = 1_000;
  private static final Version VERSION = new Version(HybridTime.ofMillis(WRITTEN), new Dot(1, 1));

  private static DocumentChange.Result apply(DocumentChange change, Value held) {
    Item.Sibling sibling = new Item.Sibling(VERSION, held);
    return change.apply(sibling, WRITTEN + 400, Limits.VALUE_SIZE_MAX);
  }

  private static String changed(DocumentChange change, String json) {
    DocumentChange.Result result = apply(change, Value.document(json));
    Value after =
        assertInstanceOf(DocumentChange.Changed.class, result, result::toString).document();
    assertNull(after.fault(), after.asText());
    return after.asText();
  }

  private static String why(DocumentChange change, String json) {
    DocumentChange.Result result = apply(change, Value.document(json));
    return assertInstanceOf(DocumentChange.Impossible.class, result, result::toString).why();
  }

  @Test
  void whatNoStepIsAboutStaysAsItWasWritten() {
    String json = " { \"name\" : \"T\\u0056\",\t \"count\" : 3 , \"tags\": [ 1 ] }\t";
    assertEquals(
        " { \"name\" : \"T\\u0056\",\t \"count\" : 2 , \"tags\": [ 1,\"new\" ],\"at\":{\"x\":true}"
            + " }\t",
        changed(Change.add("count", -1).append("tags", "new").set("at.x", true), json));
    assertEquals(" { \"count\" : 3 , \"tags\": [ 1 ] }\t", changed(Change.remove("name"), json));
    assertEquals(
        " { \"name\" : \"T\\u0056\",\t \"count\" : 3 }\t", changed(Change.remove("tags"), json));
  }

  @ParameterizedTest
  @CsvSource({
    "3, -1, 2",
    "0.1, 0.2, 0.3",
    "1.50, 1.50, 3.00",
    "1e3, 1, 1001",
    "-0, 0, 0",
    "99999999999999999999999999999999999999, -1, 99999999999999999999999999999999999998"
  })
  void numbersAreAddedExactly(String before, String amount, String after) {
    DocumentChange change = Change.add("n", new BigDecimal(amount));
    assertEquals("{\"n\":" + after + "}", changed(change, "{\"n\":" + before + "}"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1e-999999999",
        "1E+100000000",
        "1e39",
        "1e-39",
        "999999999999999999999999999999999999999",
        "99999999999999999999999999999999999999",
        "\"1\"",
        "null",
        "[1]",
        "true"
      })
  void whatCannotBeAddedExactlyIsRefusedAtOnce(String held) {
    assertTrue(why(Change.add("n", 1), "{\"n\":" + held + "}").contains("38 digits"));
  }

  @Test
  void boundsHoldAndNothingIsChangedByHalf() {
    DocumentChange sold = Change.add("sales", 1).add("count", -1).atLeast(0);
    assertEquals("{\"count\":0,\"sales\":1}", changed(sold, "{\"count\":1}"));
    assertEquals("count would be -1, less than 0", why(sold, "{\"count\":0}"));
    assertEquals("n would be 11, more than 10", why(Change.add("n", 11).atMost(10), "{}"));
  }

  @Test
  void onTheWayToAFieldObjectsAreMadeButNothingElseIsReplaced() {
    DocumentChange deep = Change.set("a.b.c", 1);
    assertEquals("{\"a\":{\"b\":{\"c\":1}}}", changed(deep, "{}"));
    assertEquals("{\"a\":{\"x\":0,\"b\":{\"c\":1}}}", changed(deep, "{\"a\":{\"x\":0}}"));
    assertEquals("a is no object", why(deep, "{\"a\":[]}"));
    assertEquals("a is no object", why(deep, "{\"a\":null}"));
    assertEquals("it is no JSON object", why(deep, "[1]"));
    assertEquals("tags is no list", why(Change.append("tags", 1), "{\"tags\":7}"));
  }

  @Test
  void ofANameThatIsThereTwiceTheLastCounts() {
    String twice = "{\"n\":1,\"m\":5,\"n\":2}";
    assertEquals("{\"n\":1,\"m\":5,\"n\":3}", changed(Change.add("n", 1), twice));
    assertEquals("{\"m\":5}", changed(Change.remove("n"), twice));
    assertEquals("{}", changed(Change.remove("n"), "{\"n\":1,\"n\":2}"));
  }

  @Test
  void whatAKeyHoldsMustBeADocument() {
    assertInstanceOf(
        DocumentChange.Impossible.class, apply(Change.add("n", 1), Value.text("{\"n\":1}")));
    DocumentChange.Result none = Change.add("n", 1).apply(null, 0, 100);
    assertEquals(new DocumentChange.Impossible("the key holds nothing"), none);
    DocumentChange.Result made = Change.add("n", 1).orCreate("{}").apply(null, 0, 100);
    assertEquals(new DocumentChange.Changed(Value.document("{\"n\":1}"), List.of("1")), made);
    assertThrows(IllegalArgumentException.class, () -> Change.add("n", 1).orCreate("[]"));
  }

  @Test
  void aDocumentExpiresWhenItDidUnlessTheChangeSaysOtherwise() {
    Value held = Value.document("{}").expiringAfter(Duration.ofSeconds(1));
    DocumentChange set = Change.set("a", 1);
    assertEquals(600, ttl(apply(set, held)));
    assertEquals(5_000, ttl(apply(set.expiringAfter(Duration.ofSeconds(5)), held)));
    assertEquals(0, ttl(apply(set.expiringAfter(Duration.ZERO), held)));
    assertEquals(0, ttl(apply(set, Value.document("{}"))));
    assertEquals(70, ttl(set.orCreate("{}").createdFor(70).apply(null, 0, 100)));
  }

  private static long ttl(DocumentChange.Result result) {
    return assertInstanceOf(DocumentChange.Changed.class, result).document().ttlMillis();
  }

  @Test
  void aFieldDoesNotLieDeeperThanDocumentsMay() {
    String deepest = "a.".repeat(Limits.DOCUMENT_DEPTH_MAX - 1) + "a";
    assertNull(Value.document(changed(Change.add(deepest, 1), "{}")).fault());
    assertThrows(IllegalArgumentException.class, () -> Change.set(deepest + ".a", 1));
    assertThrows(IllegalArgumentException.class, () -> Change.append(deepest, 1));
    assertThrows(
        IllegalArgumentException.class, () -> Change.none().setJson(deepest, "{\"a\": 1}"));
  }

  @Test
  void manyStepsOnALargeDocumentAreRefusedBeforeTheyHoldUpANode() {
    DocumentChange change = Change.none();
    for (int i = 0; i < Limits.CHANGE_STEP_COUNT_MAX; i++) {
      change = change.set("n" + i, i);
    }
    String large = "{\"text\":\"" + "x".repeat(200_000) + "\"}";
    assertEquals("it has too many steps for a document of 200738 bytes", why(change, large));
    DocumentChange growing = Change.set("text", "x".repeat(200_000));
    for (int i = 1; i < Limits.CHANGE_STEP_COUNT_MAX; i++) {
      growing = growing.set("n" + i, i);
    }
    assertEquals("it has too many steps for a document of 200740 bytes", why(growing, "{}"));
  }

  @Test
  void aNameThatIsThereAHundredThousandTimesDoesNotHoldUpANode() {
    String same = "{" + "\"a\":0,".repeat(100_000) + "\"b\":1}";
    assertEquals(
        "it has too many steps for a document of 599845 bytes", why(Change.remove("a"), same));
    assertEquals("{\"b\":1}", changed(Change.remove("a"), "{\"a\":0,\"a\":1,\"b\":1}"));
  }

  @Test
  void aDocumentDoesNotGrowBeyondItsLimit() {
    DocumentChange.Result result =
        Change.set("a", "x".repeat(60)).orCreate("{}").apply(null, 0, 50);
    assertInstanceOf(DocumentChange.Impossible.class, result);
  }

  /// Against a map that is changed alike.
  @Test
  void randomChangesComeToWhatAMapComesTo() {
    for (int seed = 1; seed <= 300; seed++) {
      RandomSource random = RandomSource.seeded(seed);
      Map<String, List<Integer>> lists = new LinkedHashMap<>();
      Map<String, Integer> numbers = new LinkedHashMap<>();
      String json = random.chance(0.5) ? "{}" : " {\n} ";
      for (int i = 0; i < 30; i++) {
        String name = "n" + random.below(3);
        int amount = random.below(100);
        DocumentChange change;
        switch (random.below(5)) {
          case 0 -> {
            numbers.remove(name);
            change = Change.remove(name);
          }
          case 1 -> {
            numbers.put(name, amount);
            change = Change.set(name, amount);
          }
          case 2 -> {
            lists.computeIfAbsent("l" + name, unused -> new ArrayList<>()).add(amount);
            change = Change.append("l" + name, amount);
          }
          case 3 -> {
            lists.remove("l" + name);
            change = Change.remove("l" + name);
          }
          default -> {
            numbers.merge(name, amount, Integer::sum);
            change = Change.add(name, amount);
          }
        }
        json = changed(change, json);
        StringBuilder wanted = new StringBuilder("{\"\":0");
        numbers.forEach((key, n) -> wanted.append(",\"" + key + "\":" + n));
        lists.forEach((key, all) -> wanted.append(",\"" + key + "\":" + all));
        Value expected = Value.document(wanted.append('}').toString().replace("\"\":0,", ""));
        assertTrue(
            expected.isSameAs(Value.document(json)) || (numbers.isEmpty() && lists.isEmpty()),
            () -> "seed: " + expected.asText());
      }
    }
  }

  @Test
  void aNumberIsAddedToItself() {
    assertEquals("6", changed(Change.add(1), " 5\n"));
    assertEquals("-0.50", changed(Change.add(new BigDecimal("-1.50")).add(1), "0.0"));
    assertEquals("it would be -1, less than 0", why(Change.add(-6).atLeast(0), "5"));
    assertEquals("it is no number of up to 38 digits: {}", why(Change.add(1), "{}"));
    DocumentChange.Result created = Change.add(3).apply(null, WRITTEN, Limits.VALUE_SIZE_MAX);
    assertEquals(new DocumentChange.Changed(Value.document("3"), List.of("3")), created);
  }

  @Test
  void aNumberHasNoFields() {
    assertThrows(IllegalArgumentException.class, () -> Change.add(1).set("name", "x"));
    assertThrows(IllegalArgumentException.class, () -> Change.set("name", "x").add(1));
    assertThrows(IllegalArgumentException.class, () -> Change.add(1).orCreate("{}"));
    assertThrows(IllegalArgumentException.class, () -> Change.remove(""));
  }
}

package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class IndexSpecTest {
  private static Set<Bytes> entries(String json, String... fields) {
    return new IndexSpec("i", List.of(fields)).entriesOf(Value.document(json));
  }

  private static Set<Bytes> wanted(Object... values) {
    Set<Bytes> all = new TreeSet<>();
    for (Object value : values) {
      all.add(IndexValues.of(value));
    }
    return all;
  }

  /// Whatever a document holds, what an index makes of it stays small.
  @Test
  void longNumbersAreCutAndNotSearchedFor() {
    String digits = "7".repeat(1_024);
    assertEquals(wanted(new BigDecimal(digits)), entries("{\"a\": " + digits + "}", "a"));
    for (String sign : List.of("", "-")) {
      String longer = sign + "7".repeat(500_000);
      Set<Bytes> cut = entries("{\"a\": " + longer + ", \"b\": 1}", "a", "b");
      Bytes entry = cut.iterator().next();
      assertTrue(entry.length() < 1_100, longer.length() + " digits make " + entry.length());
      assertEquals(entry.length(), IndexValues.end(entry, 2));
      BigDecimal sought = new BigDecimal(sign + "7".repeat(5_000));
      assertThrows(IllegalArgumentException.class, () -> IndexValues.of(sought));
    }
    String many = "[" + "0,".repeat(400_000) + "1]";
    assertEquals(2, entries("{\"a\": " + many + ", \"b\": [1, 2]}", "b", "a").size());
  }

  @Test
  void valuesSortAsTheyAreWorth() {
    List<Object> rising =
        List.of(
            false,
            true,
            new BigDecimal("-1e300"),
            -1000,
            -10,
            -9.75,
            -9.5,
            -1,
            new BigDecimal("-0.001"),
            0,
            new BigDecimal("1e-300"),
            0.5,
            1,
            1.5,
            2,
            9,
            10,
            11,
            99,
            100,
            12345678901234567L,
            new BigDecimal("12345678901234567.5"),
            12345678901234568L,
            new BigDecimal("1e300"),
            "",
            "\u0000",
            "\u0000a",
            "1",
            "A",
            "a",
            "a\u0000",
            "aa",
            "b",
            "ä",
            "\uD83D\uDE00");
    List<Bytes> encoded = new ArrayList<>(rising.stream().map(IndexValues::of).toList());
    List<Bytes> sorted = new ArrayList<>(encoded);
    Collections.sort(sorted);
    assertEquals(encoded, sorted);
    assertEquals(rising.size(), Set.copyOf(encoded).size());
    for (Bytes one : encoded) {
      for (Bytes other : encoded) {
        assertTrue(one.equals(other) || !other.startsWith(one), one + " begins " + other);
        assertEquals(one.length(), IndexValues.end(Bytes.concat(one, other), 1));
      }
    }
  }

  @Test
  void numbersAreFoundHoweverTheyAreWritten() {
    for (String written : List.of("120", "120.0", "1.2e2", "0.12E+3", "12000e-2")) {
      assertEquals(wanted(120), entries("{\"n\": " + written + "}", "n"), written);
    }
    assertEquals(wanted(0), entries("{\"n\": -0.0}", "n"));
    assertEquals(wanted(-0.05), entries("{\"n\":-5e-2}", "n"));
    assertEquals(1, entries("{\"n\":1e999999999999999999999}", "n").size());
  }

  @Test
  void fieldsMayBeNestedAndLists() {
    String json =
        """
        {"skip": {"city": "no", "deep": [1, {"a": "}"}]}, "address": {"city": "Bonn", "zip": 53111},
         "tags": ["a", "b", "a", null, ["nested"], {"x": 1}, true],
         "items": [{"sku": "s1"}, {"sku": "s2"}, {"other": 1}], "none": null, "last": "\\u00e4\\n"}\
        """;
    assertEquals(wanted("Bonn"), entries(json, "address.city"));
    assertEquals(wanted("a", "b", true), entries(json, "tags"));
    assertEquals(wanted("s1", "s2"), entries(json, "items.sku"));
    assertEquals(wanted("ä\n"), entries(json, "last"));
    assertEquals(Set.of(), entries(json, "none"));
    assertEquals(Set.of(), entries(json, "address"));
    assertEquals(Set.of(), entries(json, "missing"));
    assertEquals(Set.of(), entries(json, "address.city", "missing"));
    assertEquals(wanted(2), entries("{\"n\": 1, \"n\": 2}", "n"));
    assertEquals(Set.of(), entries("[1, 2]", "n"));
  }

  @Test
  void severalFieldsMakeOneEntryEach() {
    Set<Bytes> found = entries("{\"a\": [1, 2], \"b\": \"x\"}", "a", "b");
    assertEquals(2, found.size());
    IndexRange one = IndexRange.equalTo("i", List.of(1));
    assertEquals(1, found.stream().filter(one::contains).count());
    IndexRange both = IndexRange.equalTo("i", List.of(2, "x"));
    assertEquals(1, found.stream().filter(both::contains).count());
  }

  @Test
  void rangesStayAmongValuesOfOneType() {
    IndexRange above = IndexRange.between("i", List.of(), 10, null);
    assertTrue(above.contains(IndexValues.of(10)));
    assertTrue(above.contains(IndexValues.of(1e9)));
    assertTrue(!above.contains(IndexValues.of(9)));
    assertTrue(!above.contains(IndexValues.of("text")));
    IndexRange below = IndexRange.between("i", List.of(), null, "m");
    assertTrue(below.contains(IndexValues.of("")));
    assertTrue(!below.contains(IndexValues.of("m")));
    assertTrue(!below.contains(IndexValues.of(5)));
    assertThrows(IllegalArgumentException.class, () -> IndexRange.between("i", List.of(), 1, "m"));
    assertThrows(IllegalArgumentException.class, () -> IndexRange.between("i", List.of(), 2, 1));
  }

  @Test
  void longTextsAreCutAndStillToldFromShortOnes() {
    String full = "x".repeat(Limits.INDEX_TEXT_SIZE_MAX);
    Set<Bytes> longer = entries("{\"t\": \"" + full + "yz\"}", "t");
    assertTrue(longer.iterator().next().length() < Limits.INDEX_TEXT_SIZE_MAX + 4);
    assertTrue(longer.iterator().next().compareTo(IndexValues.of(full)) > 0);
    assertThrows(IllegalArgumentException.class, () -> IndexValues.of(full + "y"));
  }

  @Test
  void whatPeopleWriteIsReadAsItIsMeant() {
    assertEquals(new BigDecimal("42"), IndexValues.parse("42"));
    assertEquals(new BigDecimal("-0.5e3"), IndexValues.parse("-0.5e3"));
    assertEquals(true, IndexValues.parse("true"));
    assertEquals("42", IndexValues.parse("\"42\""));
    assertEquals("a\"b\n", IndexValues.parse("\"a\\\"b\\n\""));
    assertEquals("\"42", IndexValues.parse("\"42"));
    assertEquals("007", IndexValues.parse("007"));
    assertEquals("IS", IndexValues.parse("IS"));
  }

  @Test
  void wrongIndexesAreRefused() {
    for (String field : List.of("", ".a", "a.", "a..b")) {
      assertThrows(IllegalArgumentException.class, () -> new IndexSpec("i", List.of(field)));
    }
    assertThrows(IllegalArgumentException.class, () -> new IndexSpec("I", List.of("a")));
    assertThrows(IllegalArgumentException.class, () -> new IndexSpec("i", List.of()));
    assertThrows(IllegalArgumentException.class, () -> new IndexSpec("i", List.of("a", "a")));
  }

  @Test
  void anEntryDecodesToItsValues() {
    List<Object> values = new ArrayList<>(List.of(true, false, "", "a\0b\u00e9"));
    for (String number : List.of("0", "100", "-100", "0.05", "-12.5", "1E+400", "-7E-400")) {
      values.add(new BigDecimal(number));
    }
    Bytes entry = values.stream().map(IndexValues::of).reduce(Bytes.EMPTY, Bytes::concat);
    assertEquals(values, IndexValues.decode(entry));
  }
}

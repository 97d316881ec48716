package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.testing.CodecCheck;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("randomized")
final class FilterTest {
  private static final Value ORDER =
      Value.document(
          """
          {"status": "new", "status": "op\\u0065n", "total": 1.50e1, "paid": false, "note": null,
           "tags": ["red", 7, ["deep"]], "none": [], "acl": {"a.b": "rw"},
           "lines": [{"count": 1}, {"count": 3}]}""");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"status": "open"}                             | true
          {"status": "new"}                              | false
          {"status": "open", "paid": true}               | false
          {"total": 15}                                  | true
          {"total": "15"}                                | false
          {"total": {"gte": 15, "lt": 15.01}}            | true
          {"total": {"gt": 15}}                          | false
          {"total": {"lte": -20}}                        | false
          {"total": {"lt": "a"}}                         | false
          {"status": {"gt": "ope", "lte": "open"}}       | true
          {"status": {"in": [1, "open"]}}                | true
          {"status": {"in": []}}                         | false
          {"status": {"notIn": ["paid"]}}                | true
          {"status": {"ne": "open"}}                     | false
          {"absent": {"ne": "open"}}                     | false
          {"note": null, "absent": null}                 | true
          {"paid": null}                                 | false
          {"paid": {"ne": null}}                         | true
          {"note": {"exists": false}}                    | true
          {"acl": {"exists": true}, "none": {"ne": 1}}   | true
          {"tags": "red", "lines.count": {"gt": 2}}      | true
          {"tags": {"in": ["z", 9, true, 7, "a"]}}       | true
          {"lines.count": {"lt": 2, "gt": 2}}            | true
          {"tags": "deep"}                               | false
          {"tags": {"ne": 7}}                            | false
          {"acl.a.b": "rw"}                              | false
          [{"field": ["acl", "a.b"], "eq": "rw"}]        | true
          [{"field": ["lines", 1, "count"], "eq": 3}]    | true
          [{"field": ["lines", 0, "count"], "eq": 3}]    | false
          [{"field": ["lines", 2, "count"], "ne": 3}]    | false
          [{"field": ["lines", "count"], "eq": 3}]       | false
          [{"field": ["lines", "0"], "exists": true}]    | false
          [{"field": ["tags"], "eq": "red"}]             | false
          """)
  void aDocumentMustSatisfyEveryComparison(String json, boolean matches) {
    Filter filter = Filter.parse(json);
    assertEquals(matches, filter.matches(ORDER));
    assertEquals(filter, Filter.parse(filter.toString()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {}                               | 1 to 32 comparisons
          7                                | object or array
          {"a": 1                          | JSON
          {"a": [1]}                       | requires a string, number, boolean or null
          {"a": {}}                        | has no operator
          {"a": {"b": 1}}                  | unknown operator
          {"a": {"lt": true}}              | requires a string or number
          {"a": {"in": 1}}                 | requires an array
          {"a": {"exists": 1}}             | requires true or false
          {"a..b": 1}                      | invalid field path
          [{"eq": 1}]                      | must be an object with one
          [{"field": [], "eq": 1}]         | 1 to 32 segments
          [{"field": ["a", -1], "eq": 1}]  | array index from 0
          """)
  void aMalformedFilterIsRejectedWithTheCause(String json, String cause) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> Filter.parse(json)).getMessage();
    assertTrue(String.valueOf(message).contains(cause), message);
  }

  @Test
  void stringsAndNamesAreEqualHoweverTheyAreEscaped() {
    for (Filter filter : List.of(Filter.eq("a", "é"), Filter.parse("{\"a\":\"\\u00e9\"}"))) {
      assertTrue(filter.matches(Value.document("{\"a\":\"é\"}")));
      assertTrue(filter.matches(Value.document("{\"\\u0061\":\"\\u00E9\"}")));
      assertFalse(filter.matches(Value.document("{\"a\":\"e\",\"b\":\"é\"}")));
    }
  }

  @Test
  void stringsAreComparedBeyondTheLengthThatAnIndexStores() {
    String prefix = "x".repeat(2 * Limits.INDEX_TEXT_SIZE_MAX);
    Value document = Value.document("{\"a\":\"" + prefix + "1\"}");
    assertFalse(Filter.eq("a", prefix + "2").matches(document));
    assertTrue(Filter.lt("a", prefix + "2").matches(document));
  }

  @Test
  void anOversizedFilterIsRejected() {
    String value = "x".repeat(Limits.FILTER_SIZE_MAX);
    assertThrows(IllegalArgumentException.class, () -> Filter.eq("a", value));
  }

  /// A filter runs on an event loop, so its cost must not be the product of these two sizes.
  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void theLargestFilterIsEvaluatedQuicklyOnTheLongestArray() {
    Value document = Value.document("{\"a\":[" + "1,".repeat(500_000) + "2]}");
    Filter filter = Filter.notIn("a", Collections.nCopies(3_800, 0));
    for (int i = 2; i < Limits.FILTER_COMPARISON_COUNT_MAX; i++) {
      filter = filter.and(Filter.ne("a", 10 + i));
    }
    assertTrue(filter.and(Filter.gt("a", 1)).matches(document));
    assertFalse(filter.and(Filter.gt("a", 2)).matches(document));
  }

  @Test
  void anyElementOfAnArrayOfSeveralTypesCanSatisfyAComparison() {
    Value document = Value.document("{\"a\":[5,\"m\",-7,true,0,\"b\",9,\"y\",false,{}]}");
    Filter bounds = Filter.lt("a", -6).and(Filter.gt("a", 8)).and(Filter.lt("a", "c"));
    assertTrue(bounds.and(Filter.eq("a", 0)).and(Filter.eq("a", "m")).matches(document));
    for (Filter other : List.of(Filter.gt("a", 9), Filter.lt("a", "b"), Filter.ne("a", 5))) {
      assertFalse(bounds.and(other).matches(document), other::toString);
    }
  }

  @Test
  void bytesMatchNoFilter() {
    assertFalse(Filter.missing("a").matches(new Value(Value.Kind.BYTES, Bytes.utf8("{}"))));
  }

  @Test
  void theEncodingNeverChanges() {
    ByteWriter out = new ByteWriter();
    Filter.eq("a", true).and(Filter.in(FieldPath.of("b", 2), List.of(1))).write(out);
    assertEquals("020101000161000104747275650002000162010206010131", out.take().toHex());
  }

  @Test
  void damagedEncodingsAreRejected() {
    new CodecCheck<>(
            entropy ->
                Filter.gte("a.b", entropy.below(100))
                    .and(Filter.notIn(FieldPath.of("c", entropy.below(9)), List.of("d", false))),
            Filter::write,
            Filter::read)
        .run(1);
  }
}

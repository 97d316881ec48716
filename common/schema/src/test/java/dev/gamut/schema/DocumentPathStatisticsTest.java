package dev.gamut.schema;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The number of paths that a shape tracks does not grow with the number of field names.
final class DocumentPathStatisticsTest {
  private final DocumentPathStatistics shape = new DocumentPathStatistics();

  private static String object(int count, IntFunction<String> field) {
    return IntStream.range(0, count).mapToObj(field).collect(joining(",", "{", "}"));
  }

  /// Adds documents, and returns the type of the table.
  private String add(int count, IntFunction<String> document) {
    for (int i = 0; i < count; i++) {
      shape.add(JsonValue.parse(document.apply(i).replace('\'', '"')));
      if (i % 50 == 49) {
        shape.limitPaths();
        assertTrue(shape.size() <= 40_000, shape.size() + " paths after " + i + " documents");
      }
    }
    return new TableSchema(name -> false).of(shape, unused -> false).sql();
  }

  @Test
  void idsAtTwoLevelsAreMergedAndOtherObjectsRemainStructs() {
    assertEquals(
        "STRUCT(\"to\" STRUCT(\"zip\" BIGINT), \"by\" MAP(VARCHAR, MAP(VARCHAR, DECIMAL(20,1))))",
        add(
            400,
            i ->
                "{'to':{'zip':1},'by':{'u"
                    + i
                    + "':"
                    + object(300, j -> "'p" + (i * 300 + j) + "':" + (i == 0 ? "0.5" : "1"))
                    + "}}"));
  }

  @Test
  @Tag("slow")
  void longChainsOfUniqueNamesAreMerged() {
    String type =
        add(
            2_000,
            i -> "{'a':{'x" + i % 50 + "':" + ("{'n" + i + "':").repeat(50) + "1" + "}".repeat(52));
    assertTrue(type.startsWith("STRUCT(\"a\" MAP(") && type.contains("BIGINT"), type);
  }
}

package dev.gamut.integration;

import static dev.gamut.integration.HttpCalls.assertError;
import static dev.gamut.integration.HttpCalls.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.PerItem;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.WriteResult;
import dev.gamut.model.Key;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableOptions;
import dev.gamut.model.Value;
import dev.gamut.testkit.GamutCluster;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A table may refuse values that others take.
@GamutCluster(http = true, shared = true)
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class MaxValueSizeTest {
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "MULTI_LEADER")
  void largerValuesAreRefusedUnderEveryStrategy(
      StrategyKind strategy, EmbeddedCluster cluster, Gamut gamut) throws Exception {
    String name = "small-" + strategy.label();
    Map<String, ?> options = Map.of("strategy", strategy.label(), "maxValueSize", 4);
    Table table = gamut.openTable(TableOptions.create(name, options));
    assertTrue(table.put("k", "four").isApplied());
    GamutException refused =
        assertThrows(GamutException.LimitException.class, () -> table.put("k", "fives"));
    assertTrue(
        String.valueOf(refused.getMessage())
            .contains("the limit of table " + table.name() + " is 4"));
    assertThrows(
        GamutException.LimitException.class,
        () -> table.put("new", "fives", WriteOptions.ifAbsent()));
    List<PerItem<WriteResult>> each =
        table.putAll(
            Map.of(Key.of("a"), Value.text("fives"), Key.of("b"), Value.text("4")),
            WriteOptions.DEFAULT);
    assertEquals(1, each.stream().filter(item -> item instanceof PerItem.Done).count());
    String uri = "http://" + cluster.httpAddresses().getFirst() + "/v1/tables/" + name;
    assertError(413, "limit_exceeded", send("PUT", uri + "/items/k", "fives"));
    assertEquals("four", table.get("k").text().orElseThrow());
    assertEquals(200, send("PATCH", uri, "{\"maxValueSize\": \"1KiB\"}").statusCode());
    assertEquals(200, send("PUT", uri + "/items/k2", "fives").statusCode());
    table.alter(spec -> TableOptions.MAX_VALUE_SIZE.set(spec, "1MiB"));
    assertTrue(table.put("k3", "x".repeat(2_000)).isApplied());
  }

  @Test
  void aChangeThatExceedsTheLimitIsNotReportedAsAFailedCondition(
      EmbeddedCluster cluster, Gamut gamut) throws Exception {
    Table table = gamut.openTable(TableOptions.create("growing", Map.of("maxValueSize", 16)));
    table.putJson("k", "{}");
    String root = "http://" + cluster.httpAddresses().getFirst() + "/v1";
    String change = "{\"steps\": [{\"set\": \"note\", \"value\": \"longer than the limit\"}]}";
    assertError(413, "limit_exceeded", send("PATCH", root + "/tables/growing/items/k", change));
    String items =
        "{\"items\": [{\"table\": \"growing\", \"key\": \"k\", \"change\": " + change + "}]}";
    assertError(413, "limit_exceeded", send("POST", root + "/transactions", items));
    assertEquals("{}", table.get("k").text().orElseThrow());
  }
}

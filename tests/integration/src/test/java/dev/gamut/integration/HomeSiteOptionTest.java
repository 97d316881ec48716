package dev.gamut.integration;

import static dev.gamut.integration.HttpCalls.assertError;
import static dev.gamut.integration.HttpCalls.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Table;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.testkit.GamutCluster;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Applications set, change and remove home sites.
@GamutCluster(
    nodes = 2,
    sites = {"eu", "us"},
    http = true,
    shared = true)
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class HomeSiteOptionTest {
  @Test
  void theLocksGetAHomeBeforeTheFirstOne(EmbeddedCluster cluster, Gamut gamut) throws Exception {
    String uri = "http://" + cluster.httpAddresses().getFirst() + "/v1/tables/" + LocksTable.NAME;
    assertError(400, "invalid_request", send("PATCH", uri, "{\"home\": \"mars\"}"));
    assertError(400, "invalid_request", send("PATCH", uri, "{\"home\": \"\"}"));
    assertEquals(200, send("PATCH", uri, "{\"home\": \"us\"}").statusCode());
    assertEquals("us", TableOptions.HOME.of(gamut.table(LocksTable.NAME).spec()));
    assertTrue(gamut.locks().isEmpty());
  }

  @Test
  void theJavaClientChangesAndRemovesAHome(Gamut gamut) {
    Table table = gamut.openTable(TableSpec.singleLeader("t").withPartitions(1).withHome("eu"));
    GamutException rejected =
        assertThrows(GamutException.class, () -> table.alter(spec -> spec.withHome("mars")));
    assertTrue(String.valueOf(rejected.getMessage()).contains("the sites are eu, us"));
    assertThrows(IllegalArgumentException.class, () -> table.spec().withHome(""));
    table.alter(spec -> spec.withHome("us"));
    assertEquals("us", TableOptions.HOME.of(table.spec()));
    assertTrue(table.put("k", "v").isApplied());
    table.alter(spec -> spec.withHome("none"));
    assertNull(TableOptions.HOME.of(table.spec()));
  }
}

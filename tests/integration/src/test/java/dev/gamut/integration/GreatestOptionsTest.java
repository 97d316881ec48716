package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.model.Flag;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableOption;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Nodes read again whatever the options of their tables allow them to store.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
final class GreatestOptionsTest {
  private static final int NODES = 4;
  private static final Duration TEN_YEARS = Duration.ofMillis(Limits.TTL_MILLIS_MAX);
  private static final String LONG_NAME = "f".repeat(Limits.FLAG_NAME_LENGTH_MAX);

  /// Options whose greatest values are no numbers or times, or need more nodes.
  ///
  /// @param replicas as many as there can be
  private static Map<String, Object> said(int replicas) {
    return Map.of(
        "partitions",
        4,
        "replicas",
        replicas,
        "readQuorum",
        replicas,
        "writeQuorum",
        replicas,
        "syncReplicas",
        replicas - 1,
        "whenTooFew",
        "go-on",
        "defaultLevel",
        "eventual",
        "whenOverloaded",
        "level=eventual,scans=off,flag=" + LONG_NAME);
  }

  /// A table with every option of its strategy.
  private static TableSpec greatest(StrategyKind strategy) {
    Map<String, Object> greatest = said(strategy.isOfSites() ? NODES / 2 : NODES);
    Map<String, Object> said = new HashMap<>(Map.of("strategy", strategy.label()));
    for (TableOption<?> option : TableOptions.ALL) {
      Object value =
          greatest.getOrDefault(
              option.name(),
              option.type().isCount()
                  ? option.type().max()
                  : option.usual().equals("never") ? TEN_YEARS.toDays() + "d" : "");
      if ((option.only().isEmpty() || option.only().contains(strategy)) && !value.equals("")) {
        said.put(option.name(), value);
      }
    }
    if (!strategy.isReplicated()) {
      said.remove("replicas");
    }
    return TableOptions.create(strategy.label(), said);
  }

  /// The tables read at level eventual, and a replica may not have applied its log yet.
  private static String read(Table table) {
    while (true) {
      Optional<String> found = table.get("a").text();
      if (found.isPresent()) {
        return found.get();
      }
    }
  }

  @Test
  void allNodesStartAgain() {
    EmbeddedConfig config = EmbeddedConfig.inMemory().withNodes(NODES).withSites("eu", "us");
    try (EmbeddedCluster cluster = Gamut.embedded(config)) {
      Gamut gamut = cluster.client();
      gamut.flags().set(Flag.on(LONG_NAME));
      List<TableSpec> made = new ArrayList<>();
      for (StrategyKind strategy : StrategyKind.values()) {
        Table table = gamut.createTable(greatest(strategy));
        table.put(Key.of("a"), Value.text("1").expiringAfter(TEN_YEARS));
        made.add(table.spec());
      }
      for (int node = 1; node <= NODES; node++) {
        cluster.stop(node);
      }
      for (int node = 1; node <= NODES; node++) {
        cluster.start(node);
      }
      for (TableSpec spec : made) {
        Table table = gamut.table(spec.name());
        assertEquals(spec, table.spec());
        assertEquals("1", read(table), spec.name());
        table.put("a", "2");
      }
    }
  }
}

package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StrictTransactionsTest {
  private final MigratingCluster cluster = new MigratingCluster(3);

  @Test
  void interleavedCallersAreCheckedSeparately() {
    cluster.create(TableSpec.consensus("t").withPartitions(2).forNodes(3));
    SimulatedApplication app =
        new SimulatedApplication(cluster, options -> options.withStrictTransactions(true));
    Gamut gamut = app.gamut;
    Table table = gamut.table("t");
    List<Boolean> done =
        app.start(
            4,
            () -> {
              gamut.inTransaction(
                  Duration.ofSeconds(30),
                  tx -> {
                    String text = tx.in(table).get("k").map(Value::asText).orElse("");
                    tx.in(table).put("k", Value.text(text + "x"));
                    return assertThrows(IllegalStateException.class, () -> table.get("k"));
                  });
              return table.get("k").isPresent();
            });
    assertTrue(cluster.holdsWithin(() -> done.size() == 4, 60));
    assertEquals(List.of(true, true, true, true), done);
  }
}

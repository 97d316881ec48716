package dev.gamut.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class SourceOffsetsTest {
  private final EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory());

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void eachChangeOfATransactionHasItsOwnOffset() throws Exception {
    Gamut gamut = cluster.client();
    Table table =
        gamut.createTable(
            TableSpec.consensus("partial").withPartitions(1).withChanges(Duration.ofHours(1)));
    try (SourceWorker worker =
        new SourceWorker(
            Map.of("gamut.addresses", cluster.addresses().getFirst(), "tables", "partial"))) {
      worker.restart(1);
      worker.pollUntil(() -> worker.inPhase(KafkaSourceOffset.Phase.CHANGES) == 1);
      worker.commits = record -> worker.published.isEmpty();
      gamut.transaction(
          all -> List.of("a", "b").forEach(key -> all.in(table).put(key, Value.text("v"))));
      worker.pollUntil(() -> worker.published.size() == 2);
      SourceRecord uncommitted = worker.published.removeLast();
      worker.restart(1);
      worker.pollUntil(() -> worker.published.size() > 1);
      assertEquals(uncommitted.key(), worker.published.get(1).key());
    }
  }

  /// A node that has missed a cutover does not know the table of the offsets either.
  @Test
  @Tag("slow")
  void offsetsOfAnUnknownTableFailTheTaskOnlyOnceTheCatalogIsConfirmed() throws Exception {
    TableSpec spec = TableSpec.consensus("t").withPartitions(1).withChanges(Duration.ofHours(1));
    try (EmbeddedCluster nodes = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3));
        SourceWorker worker =
            new SourceWorker(
                Map.of("gamut.addresses", nodes.addresses().getFirst(), "tables", "t"))) {
      nodes.client().createTable(spec);
      worker.restart(1);
      worker.pollUntil(() -> worker.inPhase(KafkaSourceOffset.Phase.CHANGES) == 1);
      worker.stop();
      nodes.client().dropTable("t");
      nodes.client().createTable(spec);
      nodes.stop(2);
      nodes.stop(3);

      worker.restart(1);
      long startNanos = System.nanoTime();
      worker.pollUntil(() -> System.nanoTime() - startNanos > 8e9);
      nodes.start(2);

      String failure =
          assertThrows(ConnectException.class, () -> worker.pollUntil(() -> false)).toString();
      assertTrue(failure.contains("its earlier changes are gone"), failure);
    }
  }
}

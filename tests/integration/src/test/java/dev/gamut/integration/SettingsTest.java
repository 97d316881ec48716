package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.ClientOptions;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Flags;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Table;
import dev.gamut.model.Degradation;
import dev.gamut.model.Flag;
import dev.gamut.model.Level;
import dev.gamut.model.Receipt;
import dev.gamut.model.TableSpec;
import dev.gamut.testing.ClosedPort;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Flags and what tables give up, as programs use them.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class SettingsTest {
  @Tag("slow")
  @Test
  void aFlagReachesOtherProgramsAndOutlivesTheCluster() throws InterruptedException {
    EmbeddedConfig three = EmbeddedConfig.inMemory().withNodes(3);
    try (EmbeddedCluster cluster = Gamut.embedded(three);
        Gamut other = Gamut.connect(cluster.addresses().toArray(String[]::new))) {
      BlockingQueue<Set<String>> changes = new ArrayBlockingQueue<>(10);
      assertFalse(other.flags().isOn("images"));
      other.flags().onChange(changes::add);
      Flags flags = cluster.client().flags();
      flags.set(Flag.on("images").withValue("{\"width\": 300}"));
      assertTrue(flags.isOn("images"));
      assertEquals(Set.of("images"), changes.poll(30, TimeUnit.SECONDS));
      assertTrue(other.flags().isOn("images"));
      assertEquals(
          Map.of("width", 300), other.flags().value("images", "alice", Map.class).orElseThrow());
      for (int node = 1; node <= 3; node++) {
        cluster.stop(node);
      }
      assertTrue(other.flags().isOn("images"));
      for (int node = 1; node <= 3; node++) {
        cluster.start(node);
      }
      flags.remove("images");
      assertEquals(Set.of("images"), changes.poll(30, TimeUnit.SECONDS));
      assertFalse(other.flags().isOn("images"));
    }
  }

  @Test
  void withoutAClusterFlagsAreOffAndNobodyWaitsTwice() throws IOException {
    Duration deadline = Duration.ofSeconds(2);
    try (ClosedPort nobody = new ClosedPort();
        Gamut gamut = Gamut.connect(ClientOptions.of(nobody.address()).withDeadline(deadline))) {
      assertFalse(gamut.flags().isOn("images"));
      long begun = System.nanoTime();
      for (int i = 0; i < 1_000; i++) {
        assertFalse(gamut.flags().isOn("images", "user-" + i));
      }
      // A second wait would take the whole deadline.
      assertTrue(System.nanoTime() - begun < deadline.toNanos() / 2);
      assertFalse(gamut.flags().isReady());
    }
  }

  @Test
  void aTableGivesUpWhatItDeclaredWhileItsFlagIsOn() {
    try (EmbeddedCluster cluster = Gamut.embedded()) {
      Gamut gamut = cluster.client();
      Table feed = gamut.openTable(TableSpec.consensus("feed").withPartitions(1));
      feed.put("alice", "1");
      feed.whenOverloaded(
          Degradation.NONE.withEventualReads().withoutScans().alsoByFlag("feed-lite"));
      assertEquals(Level.Kind.LINEARIZABLE, receipt(feed, Level.ofTable()).level());
      assertEquals(1, feed.scan().stream().count());
      gamut.flags().set(Flag.on("feed-lite"));
      Receipt less = receipt(feed, Level.ofTable());
      assertEquals(Level.Kind.EVENTUAL, less.level());
      assertTrue(less.skipped().getFirst().contains("overload policy"), less::toString);
      assertEquals(Level.Kind.LINEARIZABLE, receipt(feed, Level.linearizable()).level());
      GamutException refused =
          assertThrows(
              GamutException.OverloadedException.class, () -> feed.scan().stream().count());
      assertTrue(String.valueOf(refused.getMessage()).contains("--when-overloaded"));
      gamut.flags().set(Flag.off("feed-lite"));
      assertEquals(1, feed.scan().stream().count());
    }
  }

  private static Receipt receipt(Table table, Level level) {
    ReadOptions options = ReadOptions.DEFAULT.at(level).withReceipt();
    return table.get("alice", options).receipt().orElseThrow();
  }
}

package dev.gamut.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.NodeId;
import dev.gamut.client.Gamut;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Row;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.storage.journal.segment.JournalConfig;
import dev.gamut.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A node with real threads and stores grows from one event loop to eight. It is the only node, so
/// no other replica can hide a loss.
@Tag("slow")
final class EightLoopsTest {
  private static final int MEBIBYTE = 1 << 20;
  private static final int PARTITIONS = 8;
  private static final int WRITERS = 8;
  private static final int KEYS_PER_WRITER = 15;
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final List<StrategyKind> KINDS =
      Stream.of(StrategyKind.values()).filter(kind -> !kind.isOfSites()).toList();

  /// The acknowledged items of every table.
  private final Map<String, String> expected = new ConcurrentHashMap<>();

  @TempDir private Path data = Path.of("replaced");

  private static MemberAddress freeAddress() throws IOException {
    return new MemberAddress(new NodeId(1), "127.0.0.1", FreePorts.next(), FreePorts.next());
  }

  /// Stores are flushed after each mebibyte, so some writes are only in the journal at a restart.
  private NodeProcess start(MemberAddress address, int loops) throws IOException {
    NodeConfig config =
        new NodeConfig(5, address.id(), List.of(address), data.resolve("n1"), loops, 64);
    NodeProcess node =
        new NodeProcess(
            config,
            new DirectoryStorage(config, JournalConfig.production(16 * MEBIBYTE), MEBIBYTE),
            SiteLinkEmulation.NONE,
            (where, cause) -> {
              throw new AssertionError(where, cause);
            });
    node.start();
    return node;
  }

  @Test
  @Timeout(300)
  void everyStrategyKeepsItsItemsWhileLoopsAreAdded() throws Exception {
    MemberAddress address = freeAddress();
    for (int loops : new int[] {1, 2, 8, 8}) {
      NodeProcess node = start(address, loops);
      try (Gamut gamut = Gamut.connect(address.frameAddress())) {
        if (loops == 1) {
          KINDS.forEach(kind -> gamut.createTable(spec(kind)));
        }
        assertContents(gamut);
        writeConcurrently(gamut, expected.size());
        assertContents(gamut);
      } finally {
        node.stop();
      }
    }
  }

  private static TableSpec spec(StrategyKind kind) {
    return new TableSpec(kind.label(), kind, PartitionBy.HASH, PARTITIONS, 1, List.of());
  }

  private void writeConcurrently(Gamut gamut, int round) throws Exception {
    List<Callable<Boolean>> writers = new ArrayList<>();
    for (int writer = 0; writer < WRITERS; writer++) {
      String prefix = round + "/" + writer + "/";
      writers.add(() -> write(gamut, prefix));
    }
    try (ExecutorService threads = Executors.newFixedThreadPool(WRITERS)) {
      for (Future<Boolean> done : threads.invokeAll(writers)) {
        done.get();
      }
    }
  }

  private boolean write(Gamut gamut, String prefix) {
    for (int i = 0; i < KEYS_PER_WRITER; i++) {
      String key = prefix + i;
      String value = key.repeat(500);
      KINDS.forEach(kind -> gamut.table(kind.label()).put(key, value));
      expected.put(key, value);
    }
    return true;
  }

  private void assertContents(Gamut gamut) {
    for (StrategyKind kind : KINDS) {
      Map<String, String> found = new TreeMap<>();
      for (Row row : gamut.table(kind.label()).scan().with(ReadOptions.DEFAULT.within(PATIENCE))) {
        found.put(row.keyText(), row.text());
      }
      assertEquals(new TreeMap<>(expected).keySet(), found.keySet(), kind.label());
      assertEquals(expected, found, kind.label());
    }
  }
}

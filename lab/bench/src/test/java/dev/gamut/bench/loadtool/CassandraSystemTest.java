package dev.gamut.bench.loadtool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.ClosedLoop.LoadResult;
import dev.gamut.bench.OperationType;
import dev.gamut.bench.comparison.SystemUnderTest.PeerSettings;
import dev.gamut.bench.comparison.SystemUnderTest.SystemUnavailableException;
import dev.gamut.bench.loadtool.CassandraSystem.Java17;
import dev.gamut.iosystem.program.ExternalPrograms;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three real Cassandra nodes. The first run downloads Cassandra.
@Tag("benchmark")
final class CassandraSystemTest {
  @TempDir private Path folder;

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void whatIsWrittenAtAQuorumIsRead() throws Exception {
    requireJava17();
    LoadPlan plan = new LoadPlan(8, 100, 32, Duration.ofSeconds(1), 1);
    Path data = folder.resolve("data");
    try (CassandraSystem peer =
        new CassandraSystem(
            new PeerSettings(ExternalPrograms.cache(), data, 1, true, 768, _ -> {}))) {
      peer.start();
      peer.fill(plan, _ -> {});
      for (OperationType work : List.of(OperationType.GET, OperationType.PUT)) {
        LoadResult result = peer.load(work, plan);
        assertTrue(result.operations() > 0);
        assertEquals(0, result.failures());
      }
      assertEquals(0, peer.load(OperationType.GET, plan.atRate(50)).failures());
      assertTrue(peer.cpuSeconds() > 0);
      assertTrue(peer.clientCpuSeconds() > 0);
    }
  }

  private static void requireJava17() throws IOException {
    try {
      Java17.find();
    } catch (SystemUnavailableException missing) {
      Assumptions.abort(String.valueOf(missing.getMessage()));
    }
  }
}

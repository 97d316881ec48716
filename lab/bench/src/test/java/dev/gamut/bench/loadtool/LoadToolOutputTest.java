package dev.gamut.bench.loadtool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.bench.ClosedLoop.LoadResult;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LoadToolOutputTest {
  @Test
  void pgbenchTellsItsRateAndEachLatency() {
    String output =
        """
        pgbench (15.18 (Debian 15.18-0+deb12u1))
        number of transactions actually processed: 4
        number of failed transactions: 0 (0.000%)
        latency average = 0.250 ms
        initial connection time = 4.194 ms
        tps = 2000.000000 (without initial connection time)
        """;
    List<String> latencies =
        List.of(
            "0 1 900 0 1798000000 11",
            "0 2 100 0 1798000000 12",
            "1 1 300 0 1798000000 13",
            "1 2 200 0 1798000000 14");
    LoadResult result = PostgresSystem.result(output, latencies);
    assertEquals(4, result.operations());
    assertEquals(2000, result.perSecond(), 1e-6);
    assertEquals(300, result.p50Micros());
    assertEquals(900, result.p99Micros());
    assertEquals(900, result.maxMicros());
  }

  @Test
  void redisBenchmarkTellsItsRateAndPercentiles() throws IOException {
    String output =
        """
        "test","rps","avg_latency_ms","min_latency_ms","p50_latency_ms","p95_latency_ms",\
        "p99_latency_ms","max_latency_ms"
        "SET","50000.00","0.272","0.080","0.263","0.375","0.519","1.071"
        """;
    LoadResult result = RedisSystem.result(100_000, output);
    assertEquals(100_000, result.operations());
    assertEquals(50_000, result.perSecond(), 1e-6);
    assertEquals(263, result.p50Micros(), 1e-6);
    assertEquals(519, result.p99Micros(), 1e-6);
    assertEquals(1071, result.maxMicros(), 1e-6);
  }

  @Test
  void cassandrasLoadTellsWhatFailed() {
    LoadResult result = CassandraSystem.result("3000 2 700 1900 4000 5000 1500000");
    assertEquals(2000, result.perSecond(), 1e-6);
    assertEquals(2, result.failures());
    assertEquals(4000, result.p999Micros());
    assertEquals(1900, result.p99Micros());
    assertTrue(result.firstFailure().isPresent());
  }

  @Test
  void anOldRedisBenchmarkIsNamed() {
    IOException old =
        assertThrows(IOException.class, () -> RedisSystem.result(10, "\"SET\",\"50000.00\""));
    assertTrue(String.valueOf(old.getMessage()).contains("Redis 6.2 or newer"), old::toString);
  }
}

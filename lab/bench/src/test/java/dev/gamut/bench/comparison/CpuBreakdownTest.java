package dev.gamut.bench.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.bench.host.ThreadCpu.Role;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class CpuBreakdownTest {
  private final CpuBreakdown cold =
      new CpuBreakdown(Map.of(Role.EVENT_LOOPS, 1.0, Role.JIT, 3.0, Role.GC, 0.0), 40_000);
  private final CpuBreakdown warm =
      new CpuBreakdown(Map.of(Role.EVENT_LOOPS, 4.0, Role.GATEWAY, 1.7, Role.JIT, 0.3), 60_000);

  @Test
  void roundsAreAddedUp() {
    CpuBreakdown both = cold.plus(warm);
    assertEquals("event loops 50 %, gateway 17 %, JIT compiler 33 %", both.toText());
    assertEquals(
        Map.of("eventLoops", 50.0, "gateway", 17.0, "jit", 33.0, "gc", 0.0), both.microsByThread());
    assertEquals(Map.of("requests", 67.0, "JVM", 33.0), both.microsByLayer());
  }

  @Test
  void warnsIfTheCompilersUseMoreThanFivePercent() {
    assertEquals(Optional.empty(), warm.warning("put"));
    assertEquals(Optional.empty(), CpuBreakdown.NONE.warning("put"));
    assertTrue(cold.warning("put").orElseThrow().contains("JIT compilers used 75.0 %"));
  }
}

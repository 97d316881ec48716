package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The facts from outside the node on which its readiness depends.
final class ReadinessInputsTest {
  @Test
  void aRolloutIsPendingUntilItsRevisionHasReachedAQuorum(@TempDir Path directory) {
    assertFalse(new KubernetesRolloutDetector(directory, null).isPending());
    new KubernetesRolloutDetector(directory, "a").complete().join();
    assertFalse(new KubernetesRolloutDetector(directory, "a").isPending());
    assertTrue(new KubernetesRolloutDetector(directory, "b").isPending());
    assertTrue(new KubernetesRolloutDetector(directory, "b").isPending(), "also after a crash");
  }

  /// Writing to a FIFO blocks until it has a reader.
  @Test
  @Timeout(60)
  void aDiskHangsForAsLongAsTheProbeIsBlocked(@TempDir Path directory) throws Exception {
    Path fifo = directory.resolve(DiskProbe.FILE);
    assertEquals(0, new ProcessBuilder("mkfifo", fifo.toString()).start().waitFor());
    try (DiskProbe probe = new DiskProbe(directory)) {
      await(probe, true);
      try (var _ = Files.newInputStream(fifo)) {
        await(probe, false);
      }
      assertFalse(Files.exists(fifo));
    }
  }

  private static void await(DiskProbe probe, boolean isHanging) {
    while (probe.isHanging(System.nanoTime() + DiskProbe.HANG_NANOS) != isHanging) {
      assertFalse(Thread.interrupted());
      LockSupport.parkNanos(10_000_000);
    }
  }
}

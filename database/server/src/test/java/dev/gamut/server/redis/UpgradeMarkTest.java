package dev.gamut.server.redis;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

final class UpgradeMarkTest {
  @Test
  void theMarkSurvivesARestart(@TempDir Path folder) {
    UpgradeMark mark = new UpgradeMark(folder);
    assertFalse(mark.isSet());
    mark.set(Runnable::run);
    mark.awaitStored();
    assertTrue(new UpgradeMark(folder).isSet());
  }

  @Test
  void aMarkThatCannotBeStoredHoldsUntilTheRestart(@TempDir Path folder) throws IOException {
    Path notADirectory = Files.createFile(folder.resolve("file"));
    UpgradeMark mark = new UpgradeMark(notADirectory);
    mark.set(Runnable::run);
    mark.awaitStored();
    assertTrue(mark.isSet());
    assertFalse(new UpgradeMark(notADirectory).isSet());
  }

  @Test
  @Timeout(value = 60, unit = TimeUnit.SECONDS)
  void aNodeSetsTheMarkOnceAllMembersSupportExecutors(@TempDir Path folder) throws IOException {
    try (RealRedisNode node = RealRedisNode.start(folder)) {
      while (!new UpgradeMark(node.node().directory()).isSet()) {
        LockSupport.parkNanos(10_000_000);
      }
    }
  }
}

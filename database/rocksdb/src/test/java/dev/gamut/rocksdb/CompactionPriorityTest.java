package dev.gamut.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.gamut.base.Bytes;
import dev.gamut.storage.Store.Batch;
import dev.gamut.storage.TestLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CompactionPriorityTest {
  private static final int NICE_FIELD = 19;
  private static final int NICE_MAX = 19;

  @Test
  void onlyCompactionRunsAtALowerPriority(@TempDir Path parent) throws Exception {
    assumeTrue("Linux".equals(System.getProperty("os.name")), "requires per-thread nice values");
    int normal = nice(Path.of("/proc/self"));
    RocksSubject subject = new RocksSubject(parent, new TestLoop());
    try (RocksStore store = subject.open(RocksConfig.small())) {
      for (int i = 0; i < 3; i++) {
        assertTrue(store.write(new Batch().put(Bytes.utf8("k"), Bytes.utf8("v" + i))) > 0);
        store.database().compactRange();
      }
      int lowered = Math.min(NICE_MAX, normal + CompactionPriority.NICE_INCREMENT);
      assertEquals(lowered, highestNice());
      assertEquals(normal, nice(Path.of("/proc/self")));
      assertEquals(normal, nice(Path.of("/proc/thread-self")));
    } finally {
      subject.close();
    }
  }

  private static int highestNice() throws IOException {
    int highest = Integer.MIN_VALUE;
    try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
      for (Path thread : threads.toList()) {
        try {
          highest = Math.max(highest, nice(thread));
        } catch (IOException _) {
          // The thread has ended.
        }
      }
    }
    return highest;
  }

  /// Field 2 is a name in parentheses, which can contain spaces.
  private static int nice(Path task) throws IOException {
    String stat = Files.readString(task.resolve("stat"));
    return Integer.parseInt(
        stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[NICE_FIELD - 3]);
  }
}

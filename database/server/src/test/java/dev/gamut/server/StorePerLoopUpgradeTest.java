package dev.gamut.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.NodeId;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.StoredLoopCount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each store is a directory with one text file. The node begins with two loops.
final class StorePerLoopUpgradeTest {
  @TempDir private Path data = Path.of("replaced");

  private NodeConfig config(int loops) {
    NodeId id = new NodeId(1);
    List<MemberAddress> members = List.of(new MemberAddress(id, "127.0.0.1", 7400, 7401));
    return new NodeConfig(10, id, members, data, loops, 256);
  }

  private Path content(int loop) {
    return data.resolve("store-" + loop).resolve("content");
  }

  private void write(int loop, String text) throws IOException {
    Files.createDirectories(data.resolve("store-" + loop));
    Files.writeString(content(loop), text);
  }

  private List<String> stores() throws IOException {
    List<String> all = new ArrayList<>();
    while (Files.exists(data.resolve("store-" + all.size()))) {
      all.add(Files.readString(content(all.size())));
    }
    return all;
  }

  private void start(int loops) throws IOException {
    start(loops, Integer.MAX_VALUE);
  }

  /// @param clones the number of clones that are completed before the process dies within the next
  private void start(int loops, int clones) throws IOException {
    int[] left = {clones};
    NodeIdentityFile.claim(config(loops));
    StorePerLoopUpgrade.run(
        config(loops),
        (source, target) -> {
          Files.createDirectory(target);
          if (left[0]-- == 0) {
            throw new IOException("crashed");
          }
          Files.copy(source.resolve("content"), target.resolve("content"));
        });
  }

  @BeforeEach
  void createNode() throws IOException {
    start(2);
    write(0, "a");
    write(1, "b");
  }

  @Test
  void eachNewLoopStartsWithTheStoreThatHeldItsPartitions() throws IOException {
    start(6);
    assertEquals(List.of("a", "b", "a", "b", "a", "b"), stores());
    assertEquals(6, StoredLoopCount.read(data).orElseThrow());
  }

  @Test
  void anInterruptedIncreaseIsRepeatedOrAbandoned() throws IOException {
    for (int clones = 0; clones < 4; clones++) {
      int completed = clones;
      assertThrows(IOException.class, () -> start(6, completed));
      assertEquals(2, StoredLoopCount.read(data).orElseThrow());
    }
    start(2);
    assertEquals(List.of("a", "b"), stores());
  }

  @Test
  void clonesOfAnInterruptedIncreaseAreNeverReused() throws IOException {
    assertThrows(IOException.class, () -> start(4, 1));
    // An earlier release ignores the marker and continues with two loops.
    write(0, "later");
    start(4);
    assertEquals(List.of("later", "b", "later", "b"), stores());
  }

  @Test
  void aCrashAfterTheCommitKeepsTheNewStores() throws IOException {
    start(4);
    write(2, "later");
    Files.createFile(data.resolve("adding-loops"));
    start(4);
    assertEquals(List.of("a", "b", "later", "b"), stores());
  }

  @Test
  void aCountThatIsNotAMultipleIsRejected() throws IOException {
    for (int loops : new int[] {1, 3}) {
      assertEquals(
          data
              + " has 2 event loops and cannot be changed to "
              + loops
              + ": set loops to 2 or a multiple of it, such as 4. For any other number, start this"
              + " node with 2, add a node with `gamut node add --loops "
              + loops
              + "`, and then drain and remove this one",
          assertThrows(IOException.class, () -> start(loops)).getMessage());
    }
    assertEquals(List.of("a", "b"), stores());
  }

  @Test
  void anUnexpectedStoreIsNotOverwritten() throws IOException {
    write(2, "unknown");
    assertThrows(IOException.class, () -> start(4));
    start(2);
    assertEquals(List.of("a", "b", "unknown"), stores());
  }
}

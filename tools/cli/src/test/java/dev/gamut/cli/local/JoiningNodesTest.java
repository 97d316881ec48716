package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.Value;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// A cluster of real processes grows from three nodes to five, loses one in order and another one
/// with its disk, while programs write: nothing that was acknowledged is lost.
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@ExtendWith(PreparedNodes.class)
@Tag("slow")
final class JoiningNodesTest {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final List<String> TABLES = List.of("ordered", "leaderless");

  @TempDir private Path temporary = Path.of("replaced");
  private Path folder = temporary;

  @BeforeEach
  void start() throws IOException {
    folder = temporary.resolve("cluster");
    done("up --memory 128 --port " + ScratchCluster.freePorts(12));
    done("table create ordered --strategy consensus --partitions 2");
    done("table create leaderless --strategy leaderless --partitions 2");
  }

  @AfterEach
  void end() {
    done("down --wipe --yes");
  }

  private Run run(String line) {
    List<String> arguments = new ArrayList<>(List.of(line.split(" ")));
    arguments.addAll(List.of("--data", folder.toString()));
    return Run.gamut(arguments.toArray(String[]::new));
  }

  private String done(String line) {
    Run run = run(line);
    assertEquals(0, run.exit(), line + ": " + run.err());
    return run.out();
  }

  private void refused(String message, String line) {
    Run run = run(line);
    assertEquals(ExitCode.REFUSED.code(), run.exit(), run.out());
    assertTrue(run.err().startsWith("gamut: " + message), run.err());
  }

  @Test
  void nodesJoinLeaveAndAreReplacedWhileProgramsWrite() throws Exception {
    refused("table 'leaderless' has 3 replicas, and without n2 only 2 nodes", "node drain n2");
    refused("node n9 does not exist; did you mean \"n", "node drain n9");
    refused("n2 still has 4 replicas", "node remove 2");
    refused(folder + " contains a cluster of 3 nodes, which is more than 2", "up --nodes 2");

    LocalCluster three = LocalCluster.open(folder);
    try (TcpClient client = three.connect()) {
      List<Writer> writers = TABLES.stream().map(table -> new Writer(client, table)).toList();
      String grown = done("up --nodes 5");
      assertTrue(grown.contains("Replicas are now moving to n4, n5"), grown);
      done("table alter ordered --replicas 5");
      refused("table 'ordered' has 5 replicas, and without n2 only 4 nodes", "node drain n2");
      done("table alter ordered --replicas 3");
      done("node drain n2");
      done("node remove n2");
      assertFalse(Files.exists(folder.resolve("n2")));
      refused(
          "n3 is still responding, and data that only it stores would be lost", "node replace n3");

      done("kill n3");
      Folders.delete(folder.resolve("n3"));
      String address = three.nodes().getLast().member().frameAddress();
      assertEquals("replaced n3 with n6\n", done("node replace " + address));
      for (Writer writer : writers) {
        writer.end();
        writer.requireAll();
      }
    }
    assertEquals(
        List.of("n1", "n4", "n5", "n6"),
        LocalCluster.open(folder).nodes().stream().map(LocalNode::name).toList());
  }

  /// Writes one item after the other, and remembers those that were acknowledged.
  private static final class Writer {
    private final TcpClient client;
    private final String table;
    private final List<Integer> acknowledged = new ArrayList<>();
    private final Thread thread = Thread.ofVirtual().unstarted(this::work);

    Writer(TcpClient client, String table) {
      this.client = client;
      this.table = table;
      thread.start();
    }

    private void work() {
      try {
        for (int i = 0; !Thread.interrupted(); i++) {
          Reply reply =
              client.ask(
                  new Call.Put(
                      table,
                      Key.of("k" + i),
                      Value.text("" + i),
                      new Condition.Always(),
                      TIMEOUT_NANOS));
          if (reply instanceof Reply.Written(Outcome.Applied _, _)) {
            acknowledged.add(i);
          }
          Thread.sleep(2);
        }
      } catch (InterruptedException _) {
        // The test has seen enough.
      }
    }

    void end() throws InterruptedException {
      thread.interrupt();
      thread.join();
    }

    void requireAll() throws InterruptedException {
      assertTrue(acknowledged.size() > 100, table + ": " + acknowledged.size());
      for (int i : acknowledged) {
        Reply reply =
            client.ask(new Call.Get(table, Key.of("k" + i), ReadTerms.within(TIMEOUT_NANOS)));
        assertTrue(
            reply instanceof Reply.Read(var item, _)
                && item.single().value().equals(Value.text("" + i)),
            () -> table + " k" + i + ": " + reply);
      }
    }
  }
}

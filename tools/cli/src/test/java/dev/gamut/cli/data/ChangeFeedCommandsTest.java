package dev.gamut.cli.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.Main;
import dev.gamut.cli.TestNode;
import dev.gamut.client.ChangeEvent;
import dev.gamut.client.Changes;
import dev.gamut.client.Table;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 90, unit = TimeUnit.SECONDS)
final class ChangeFeedCommandsTest {
  private static final TestNode NODE = new TestNode();

  @AfterAll
  static void stop() {
    NODE.close();
  }

  private static Table table(String name) {
    return NODE.client()
        .createTable(TableSpec.consensus(name).withPartitions(1).withChanges(Duration.ofDays(1)));
  }

  @Test
  void anOldValueThatIsNotStoredDoesNotLookLikeANewItem() {
    NODE.run("table", "create", "lean", "--changes", "1d", "--change-values", "new");
    Table table = NODE.client().table("lean");
    table.put("a", "1");

    String text = NODE.run("watch", "lean", "--from", "start", "--limit", "1").out();
    assertTrue(text.strip().endsWith("(not stored)"), text);
    String json =
        NODE.run("watch", "lean", "--from", "start", "--limit", "1", "--output", "json").out();
    assertTrue(json.replaceAll("\\s", "").contains("\"beforeOmitted\":true"), json);
    try (Changes changes = table.changes(ChangePosition.START)) {
      ChangeEvent change = changes.next();
      assertThrows(IllegalStateException.class, change::before);
      assertThrows(IllegalStateException.class, change::siblingsBefore);
    }
  }

  @Test
  void statusShowsTheLagOfAConsumerBelowItsTable() {
    Table orders = table("orders");
    NODE.client().consumer("mailer").restart(orders, ChangePosition.START);
    String idle = NODE.run("status").out();
    assertTrue(idle.contains("  consumer mailer: stopped, no lag"), idle);
    orders.put("a", "1");
    String text = NODE.run("status", "orders").out();
    assertTrue(text.matches("(?s).*consumer mailer: stopped, lag \\S+ in 1 partition\\s.*"), text);
    String json = NODE.run("status", "--output", "json").out().replaceAll("\\s", "");
    assertTrue(json.contains("\"consumers\":[{\"consumer\":\"mailer\",\"table\":\"orders\""), json);
    assertTrue(json.contains("\"partitionsBehind\":1"), json);
  }

  /// The output is larger than a pipe, so the signal arrives in the middle of a transaction.
  @Test
  @Tag("slow")
  void watchReportsAPositionThatMatchesItsOutputOnSigterm(@TempDir Path folder) throws Exception {
    Table table = table("watched");
    int count = 200;
    NODE.client()
        .transaction(
            tx -> {
              for (int i = 0; i < count; i++) {
                tx.in(table).put("k" + i, Value.text("v".repeat(2_000)));
              }
            });
    table.put("last", "1");
    String limited = NODE.run("watch", "watched", "--from", "start", "--limit", "1").err();
    String within = limited.strip().replaceAll("(?s).*\\s", "");
    assertNotEquals(
        NODE.run("watch", "watched", "--from", "start", "--limit", "1").out(),
        NODE.run("watch", "watched", "--from", within, "--limit", "1").out());
    Path errors = folder.resolve("errors");
    Process watch =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "watch",
                "watched",
                "--from",
                "start",
                "--server",
                NODE.address())
            .redirectError(errors.toFile())
            .start();
    long printed = 1;
    try (BufferedReader output = watch.inputReader(StandardCharsets.UTF_8)) {
      assertTrue(output.readLine().startsWith("k"));
      // Unlike Process.destroy, this leaves the pipes open.
      watch.toHandle().destroy();
      printed += output.lines().count();
      watch.waitFor();
    } finally {
      watch.destroyForcibly();
    }
    String position = Files.readString(errors).replaceAll("(?s).*--from (\\S+)\\).*", "$1");
    String rest = NODE.run("watch", "watched", "--from", position, "--wait", "1s").out();
    assertEquals(count + 1, printed + rest.lines().count());
  }
}

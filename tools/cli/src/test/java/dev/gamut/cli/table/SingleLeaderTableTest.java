package dev.gamut.cli.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/// Single-leader tables on the command line, against a cluster of three nodes.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SingleLeaderTableTest {
  private final EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3));

  @AfterAll
  void end() {
    cluster.close();
  }

  private Run run(String line) {
    List<String> all = new ArrayList<>(List.of(line.split(" ", -1)));
    all.addAll(List.of("--server", cluster.addresses().getFirst()));
    return Run.gamut(all.toArray(String[]::new));
  }

  private void made(String name, String options, String text, String json) {
    Run made = run("table create " + name + " --strategy single-leader" + options);
    assertEquals(0, made.exit(), made.err());
    assertTrue(made.out().contains(text), made.out());
    assertTrue(run("table list").out().contains(text));
    for (String show : List.of("table show " + name, "table list")) {
      String shown = run(show + " --output json").out().replaceAll("\\s", "");
      assertTrue(shown.contains(json), shown);
    }
  }

  private void refused(String options, String reason, String cure) {
    Run refused = run("table create wrong " + options);
    assertEquals(ExitCode.USAGE.code(), refused.exit(), refused.out());
    assertTrue(refused.err().contains(reason), refused.err());
    assertTrue(refused.err().contains(cure), refused.err());
  }

  @Test
  void whatIsChosenIsShown() {
    made(
        "usual",
        "",
        "semi-sync: writes wait for 2 of them",
        "\"acknowledge\":\"semi-sync\",\"syncReplicas\":1,\"whenTooFew\":\"refuse\"");
    made(
        "fast",
        " --acknowledge async",
        "async: writes wait only for the leader",
        "\"acknowledge\":\"async\",\"whenTooFew\":\"refuse\"");
    made(
        "careful",
        " --sync-replicas 2 --when-too-few continue",
        "semi-sync: writes wait for 3 of them, or for a majority when fewer are reachable",
        "\"acknowledge\":\"semi-sync\",\"syncReplicas\":2,\"whenTooFew\":\"go-on\"");
  }

  @Test
  void whatCannotBeIsRefusedWithWhatToDo() {
    String led = "--strategy single-leader ";
    refused("--acknowledge async", "only to single-leader tables", "change the strategy");
    refused(led + "-W 2", "only to leaderless and multi-leader tables", "change the strategy");
    refused(led + "--sync-replicas 0", "sync replicas: 0", "expected 1 to 6");
    refused(led + "--sync-replicas 3", "3 sync replicas", "the maximum is 2");
    refused(led + "-N 1 --sync-replicas 1", "1 sync replicas", "the maximum is 0");
    refused(led + "--acknowledge sync --sync-replicas 2", "only to semi-sync", "omit the option");
    refused(
        led + "--acknowledge async --when-too-few go-on", "does not wait for", "semi-sync or sync");
    refused(led + "--acknowledge all", "'all'", "async, semi-sync, sync");
    refused(led + "--when-too-few wait", "'wait'", "reject, continue");
  }

  private void refused(ExitCode code, String line, String reason) {
    Run refused = run(line);
    assertEquals(code.code(), refused.exit(), refused.out());
    assertTrue(refused.err().contains(reason), refused.err());
  }

  /// Of the lines that `gamut status TABLE` prints, one a partition.
  private List<String> partitions(String table) {
    Run shown = run("status " + table);
    assertEquals(0, shown.exit(), shown.err());
    List<String> lines = shown.out().lines().toList();
    assertTrue(lines.getFirst().startsWith(table + ": "), shown.out());
    return lines.subList(1, lines.size());
  }

  private void failsOver(String table) {
    for (String node : List.of("n1", "n2", "n3")) {
      Run done = run("failover " + table + " --to " + node);
      assertEquals(0, done.exit(), done.err());
      assertEquals(node + " leads " + table, done.out().strip());
      List<String> partitions = partitions(table);
      assertEquals(3, partitions.size());
      for (String partition : partitions) {
        assertTrue(partition.contains("leader " + node), partition);
      }
    }
  }

  @Test
  void theNodeThatIsNamedLeadsAllPartitions() {
    run("table create led --strategy single-leader --partitions 3");
    run("table create agreed --partitions 3");
    failsOver("led");
    failsOver("agreed");
    String json = run("failover led --to 2 --output json").out();
    assertTrue(json.contains("\"table\":\"led\""), json);
    assertTrue(json.contains("\"leader\":\"n2\""), json);
  }

  @Test
  void aFailoverThatCannotBeIsRefused() {
    run("table create lonely --strategy single-leader -N 1 --partitions 1");
    run("table create equals --strategy leaderless");
    refused(ExitCode.USAGE, "failover lonely", "--to=NODE");
    refused(ExitCode.REFUSED, "failover lonly --to n1", "did you mean \"lonely\"?");
    refused(ExitCode.REFUSED, "failover lonely --to n9", "node n9 does not exist");
    refused(ExitCode.USAGE, "failover equals --to n1", "every replica accepts writes");
    String home = partitions("lonely").getFirst().replaceAll(".*replicas (n[0-9]).*", "$1");
    String other = home.equals("n1") ? "n2" : "n1";
    refused(ExitCode.USAGE, "failover lonely --to " + other, other + " has no replica");
    assertEquals(0, run("failover lonely --to " + home).exit());
  }

  @Test
  void theStatusOfAnUnknownTableIsRefused() {
    refused(ExitCode.REFUSED, "status nothing", "table nothing does not exist");
    refused(ExitCode.REFUSED, "status nothing --output json", "table nothing does not exist");
  }
}

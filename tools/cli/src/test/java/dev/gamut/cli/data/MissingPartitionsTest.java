package dev.gamut.cli.data;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Text;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.client.snapshot.ClusterSnapshot;
import dev.gamut.client.snapshot.MergedReplicaScans;
import dev.gamut.client.snapshot.PartitionRowPager;
import dev.gamut.client.snapshot.SnapshotOmissions;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.Right;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.frame.Hello;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A local table of three nodes, of which the third has ended with what only it had.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
final class MissingPartitionsTest {
  private static final int ITEMS = 300;

  private final EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3));

  @AfterEach
  void end() {
    cluster.close();
  }

  private Run run(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--server", cluster.addresses().getFirst()));
    return Run.gamut(all.toArray(String[]::new));
  }

  private void loseTheThird() {
    TableSpec spec = new TableSpec("cache", StrategyKind.LOCAL, PartitionBy.HASH, 6, 1, List.of());
    Table table = cluster.client().createTable(spec);
    for (int i = 0; i < ITEMS; i++) {
      table.put("k" + i, "v");
    }
    cluster.stop(3);
  }

  private static void assertUnavailable(String pattern, Run run) {
    assertEquals(ExitCode.UNAVAILABLE.code(), run.exit(), run.err());
    assertTrue(Pattern.compile(pattern).matcher(run.err()).find(), run.err());
  }

  @Test
  void commandsNameTheNodeAndTheTableLosesItsNameOnlyByForce() {
    loseTheThird();
    Run altered = run("table", "alter", "cache", "--ttl", "1h", "-o", "json");
    assertTrue(altered.out().contains("\"unreachableNodes\":[\"n3\"]"), altered.out());
    assertUnavailable("n3.*--force", run("table", "rename", "cache", "old"));
    assertEquals(0, run("table", "rename", "cache", "old", "--force").exit());
    assertUnavailable("n3.*--force", run("table", "drop", "old"));
    Run dropped = run("table", "drop", "old", "--force");
    assertEquals(0, dropped.exit());
    assertTrue(dropped.err().contains("unreachable nodes [n3]"), dropped.err());
  }

  @Test
  void whatIsMissingIsNamedAndTheRestCanBeRead() {
    loseTheThird();
    String which = "2 of 6 partitions of cache%s: p\\d, p\\d on n3, which is unreachable";
    assertUnavailable(Text.format(which, " cannot be read"), run("export", "cache"));
    Run export = run("export", "cache", "--skip-missing");
    assertUnavailable("skipped " + Text.format(which, ""), export);
    Run scan = run("scan", "cache", "--limit", "1000", "--skip-missing", "-o", "json");
    assertUnavailable("skipped " + Text.format(which, ""), scan);
    // A scan also names a text as HTTP does.
    assertEquals(export.out(), scan.out().replace("\"text\":\"v\",", ""));
    long left = export.out().lines().count();
    assertTrue(left > ITEMS / 3 && left < ITEMS, left + " items");
    assertEquals(left + "\n", run("count", "cache", "--skip-missing").out());

    List<String> get = new ArrayList<>(List.of("get", "cache", "--timeout", "2", "-o", "json"));
    for (int i = 0; i < ITEMS; i++) {
      get.add("k" + i);
    }
    Run read = run(get.toArray(String[]::new));
    assertUnavailable("Could not be read: k\\d+, ", read);
    assertEquals(left, read.out().lines().count());
  }

  @Test
  void replicasAreNotMergedWithinHiddenSplitPoints() throws IOException, InterruptedException {
    cluster.client().createTable(TableSpec.leaderless("people").byRange("b", "c"));
    var hidden = requireNonNull(cluster.client().catalog().table("people")).withoutKeys();
    PartitionDescriptor middle = hidden.partitions().get(1);
    try (TcpClient client = TcpClient.of(cluster.addresses(), Hello.ANY_CLUSTER)) {
      ClusterClient calls = new ConnectionOptions().calls(client);
      PartitionRowPager pages =
          new MergedReplicaScans(calls, calls.members(), new SnapshotOmissions())
              .pages(hidden, middle, middle.from());
      RuntimeException error = assertThrows(RuntimeException.class, () -> pages.next(1));
      assertTrue(error.toString().contains("take a new snapshot"), error::toString);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aUsersSnapshotIsLostWhenAnotherTableTakesTheName(boolean isOrdered)
      throws InterruptedException {
    Gamut admin = cluster.client();
    TableSpec spec =
        (isOrdered ? TableSpec.consensus("t") : TableSpec.leaderless("t")).withPartitions(1);
    admin.createTable(spec);
    User app = new User("app", User.digest("token"), Map.of("t", Right.READ));
    long nanos = TimeUnit.SECONDS.toNanos(10);
    var _ =
        admin.call(
            new Call.Change(new CatalogChange.SetUser(app, CatalogChange.SetUser.Part.NEW), nanos));
    ClientConfig config = ClientConfig.of(cluster.addresses()).withPrincipal("app");
    try (TcpClient client = TcpClient.of(config, Hello.ANY_CLUSTER, SiteLinkEmulation.NONE, null);
        var snapshot = new ClusterSnapshot(new ConnectionOptions().calls(client))) {
      snapshot.openNamed(List.of("t"));
      ClusterSnapshot.Part part = snapshot.parts(requireNonNull(snapshot.table("t"))).getFirst();
      assertEquals(0, run("table", "rename", "t", "old").exit());
      admin.createTable(spec);

      assertThrows(ClusterSnapshot.ViewLostException.class, () -> part.read(_ -> {}));
    }
  }

  /// One replica may have what the others lack.
  @Test
  void anExportOfALeaderlessTableNeedsAllThatWasAcknowledged() {
    Quorums one = new Quorums(1, 1, false, ConflictPolicy.SIBLINGS);
    Table carts = cluster.client().createTable(TableSpec.leaderless("carts").withPartitions(1));
    Table hasty =
        cluster
            .client()
            .createTable(TableSpec.leaderless("hasty").withPartitions(1).withReplicas(3).with(one));
    for (int i = 0; i < 50; i++) {
      carts.put("k" + i, "v");
      hasty.put("k" + i, "v");
    }
    assertEquals(50, run("export", "hasty").out().lines().count());
    cluster.stop(3);
    assertEquals(50, run("export", "carts").out().lines().count());
    assertEquals("50\n", run("count", "carts", "--level", "regular").out());
    String why = "2 replicas responded, but this scan requires 3";
    assertUnavailable(why, run("export", "hasty", "--timeout", "3"));
    assertEquals("50\n", run("count", "hasty").out());
  }

  @Test
  void aQueryNamesWhatIsMissingToo() {
    TableSpec spec = new TableSpec("cache", StrategyKind.LOCAL, PartitionBy.HASH, 6, 1, List.of());
    Table table = cluster.client().createTable(spec);
    table.createIndex("by-n", "n");
    for (int i = 0; i < ITEMS; i++) {
      table.putJson("k" + i, "{\"n\": 7}");
    }
    cluster.stop(3);
    String which = "2 of 6 partitions of cache%s: p\\d, p\\d on n3, which is unreachable";
    List<String> query = List.of("query", "cache", "by-n", "7", "--limit", "1000");
    assertUnavailable(Text.format(which, " cannot be read"), run(query.toArray(String[]::new)));
    List<String> rest = new ArrayList<>(query);
    rest.add("--skip-missing");
    Run found = run(rest.toArray(String[]::new));
    assertUnavailable("skipped " + Text.format(which, ""), found);
    long left = found.out().lines().count();
    assertEquals(run("count", "cache", "--skip-missing").out(), left + "\n");
    assertTrue(left > ITEMS / 3 && left < ITEMS, left + " items");
  }
}

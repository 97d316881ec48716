package dev.gamut.commands.verify.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.TcpClient;
import dev.gamut.cli.local.PreparedNodes;
import dev.gamut.cli.local.ScratchCluster;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Action;
import dev.gamut.contract.driver.Request.Attempt;
import dev.gamut.contract.driver.Request.Form;
import dev.gamut.contract.driver.Request.Guard;
import dev.gamut.contract.driver.Request.Mutation;
import dev.gamut.contract.driver.Request.Read;
import dev.gamut.contract.driver.Request.Returns;
import dev.gamut.contract.driver.Request.Verb;
import dev.gamut.contract.driver.Request.Write;
import dev.gamut.model.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The checker ignores rejected requests, so it would not notice a driver that sends invalid ones.
@Timeout(300)
@ExtendWith(PreparedNodes.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class ContractDriverFactoryTest {
  private static final String ONE = "{\"g\":1,\"v\":1}";
  private static final String TWO = "{\"g\":1,\"v\":2}";

  private ScratchCluster cluster;
  private ContractDriverFactory drivers;
  private List<Member> members;
  private Driver driver;
  private String table = "";
  private int tables;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException, InterruptedException {
    cluster = ScratchCluster.startSingle(directory.resolve("cluster"));
    Duration deadline = Duration.ofSeconds(30);
    drivers = new ContractDriverFactory(null, deadline, directory.resolve("backups"));
    try (TcpClient client = cluster.connect()) {
      members = client.catalog(deadline.toNanos()).members();
    }
    driver = drivers.open(members, List.of("http")).getFirst();
  }

  @AfterAll
  void stop() {
    cluster.close();
    drivers.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"java", "http", "grpc", "cli"})
  void conditionsAndFencesHaveTheirOwnStatuses(String name) {
    create(name, Map.of("partitions", "1"));
    assertEquals(
        ContractStatus.CONDITION_FAILED, driver.call(put(ONE, Guard.PRESENT, "")).status());
    succeed(put(ONE, Guard.ABSENT, ""));
    String version = get().items().getFirst().values().getFirst().version();
    succeed(put(TWO, Guard.VERSION, version));
    assertEquals(
        ContractStatus.CONDITION_FAILED, driver.call(put(ONE, Guard.VERSION, version)).status());
    succeed(put(TWO, Guard.FENCE, "lock:7"));
    assertEquals(ContractStatus.FENCED, driver.call(put(ONE, Guard.FENCE, "lock:6")).status());
    succeed(write(Form.SINGLE, mutation("k", Action.DELETE, "")));
    assertEquals(List.of(), values(get()));
    succeed(new Request.Command(table, Verb.ALTER, Map.of("ttl", "1h")));
    succeed(new Request.Command(table, Verb.DROP, Map.of()));
    assertEquals(ContractStatus.NO_TABLE, driver.call(put(ONE, Guard.NONE, "")).status());
  }

  @ParameterizedTest
  @ValueSource(strings = {"java", "http", "grpc", "cli"})
  void writesCheckFieldsAndReturnTheirItems(String name) {
    create(name, Map.of("partitions", "1"));
    Mutation create = new Mutation("k", Action.PUT, ONE, Guard.ABSENT, "", 0, Returns.OLD);
    assertEquals(List.of(), returned(create));
    List<ContractResult.Value> first = get().items().getFirst().values();
    Mutation change = new Mutation("k", Action.CHANGE, TWO, Guard.FIELDS, ONE, 600_000);
    assertEquals(first, returned(change.returning(Returns.OLD)));
    for (Form form : List.of(Form.SINGLE, Form.TRANSACTION)) {
      assertEquals(ContractStatus.CONDITION_FAILED, driver.call(write(form, change)).status());
      succeed(write(form, new Mutation("k", Action.CHANGE, ONE, Guard.PRESENT, "", 0)));
      succeed(write(form, change));
      assertEquals(List.of(TWO), values(get()));
    }
    List<ContractResult.Value> last =
        returned(new Mutation("k", Action.PUT, ONE, Guard.FIELDS, TWO, 0, Returns.NEW));
    assertEquals(get().items().getFirst().values(), last);
    assertEquals(
        last, returned(new Mutation("k", Action.DELETE, "", Guard.FIELDS, ONE, 0, Returns.OLD)));
  }

  private List<ContractResult.Value> returned(Mutation mutation) {
    return Objects.requireNonNull(
        succeed(write(Form.SINGLE, mutation)).items().getFirst().before());
  }

  @ParameterizedTest
  @ValueSource(strings = {"java", "http", "grpc", "cli"})
  void aContextReplacesSiblings(String name) {
    create(name, Map.of("strategy", "leaderless", "sloppy", "true", "partitions", "1"));
    assertNotNull(succeed(put(ONE, Guard.NONE, "")).session());
    succeed(put(TWO, Guard.NONE, ""));
    assertEquals(List.of(ONE, TWO), values(get()));
    assertNotNull(get().session());
    assertNotNull(get().items().getFirst().receipt());
    succeed(put(ONE, Guard.CONTEXT, get().items().getFirst().context()));
    assertEquals(List.of(ONE), values(get()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"java", "http", "grpc", "cli"})
  void aResentIncrementCountsOnce(String name) {
    create(name, Map.of("strategy", "leaderless", "conflict", "counter", "partitions", "1"));
    Mutation increment = mutation("k", Action.INCREMENT, "4");
    if (name.equals("cli")) {
      succeed(write(Form.SINGLE, increment));
    } else {
      String client = succeed(new Request.NewClient()).token();
      for (int age = 0; age < 2; age++) {
        succeed(
            new Write(
                table, Form.SINGLE, List.of(increment), 0, null, new Attempt(client, 1, age)));
      }
    }
    assertEquals(List.of("8"), values(succeed(write(Form.SINGLE, increment))));
    assertEquals(List.of("8"), values(get()));
    assertEquals(List.of("8"), values(read(Request.Path.SCAN, "")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"java", "http", "grpc", "cli"})
  void everyReadPathFollowsAllPages(String name) {
    create(name, Map.of("partitions", "2", "changes", "1h"));
    succeed(new Request.Command(table, Verb.CREATE_INDEX, Map.of("name", "i", "scope", "local")));
    Mutation[] puts = new Mutation[2 * DriverItemConverter.PAGE_SIZE + 1];
    Arrays.setAll(puts, i -> mutation("k" + i, Action.PUT, ONE));
    succeed(write(Form.TRANSACTION, puts));
    List<String> all = Collections.nCopies(puts.length, ONE);
    assertEquals(all, values(read(Request.Path.SCAN, "")));
    assertEquals(all, values(read(Request.Path.QUERY, "i")));
    assertEquals(List.of(ONE), values(read(Request.Path.BATCH, "", "missing", "k1")));
    if (name.equals("cli")) {
      assertEquals(all, values(read(Request.Path.FEED, "")));
      assertEquals(all, values(read(Request.Path.EXPORT, "")));
      assertEquals("" + puts.length, read(Request.Path.COUNT, "").token());
    } else {
      ContractResult feed = read(Request.Path.FEED, "");
      assertEquals(all, values(feed));
      succeed(write(Form.BATCH, mutation("a", Action.PUT, ONE), mutation("b", Action.PUT, TWO)));
      assertEquals(List.of(ONE, TWO), values(read(Request.Path.FEED, feed.token())));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"java", "http", "grpc", "cli"})
  void aConsistentReadSeesARangeDelete(String name) {
    create(name, Map.of("partitions", "2"));
    List<String> keys = List.of("a1", "a2", "b1");
    keys.forEach(key -> succeed(write(Form.SINGLE, mutation(key, Action.PUT, ONE))));
    Read all = new Read(table, Request.Path.READ_ALL, keys, "", "linearizable", 0, "");
    assertEquals(List.of(ONE, ONE, ONE), values(succeed(all)));
    List<Mutation> deletes =
        List.of(mutation("a1", Action.DELETE, ""), mutation("a2", Action.DELETE, ""));
    assertNotNull(succeed(new Write(table, Form.RANGE, deletes, 0, "", null)).session());
    ContractResult left = succeed(all);
    assertEquals(List.of(ONE), values(left));
    assertEquals("b1", left.items().getLast().key());
    assertNotNull(left.session());
  }

  @ParameterizedTest
  @ValueSource(strings = {"java", "http", "grpc"})
  void aLockHasOneHolder(String name) {
    driver = drivers.open(members, List.of(name)).getFirst();
    Request acquire = new Request.Acquire(name, 60_000, 2_000);
    String token = succeed(acquire).token();
    assertEquals(ContractStatus.CONDITION_FAILED, driver.call(acquire).status());
    succeed(new Request.Release(name, token));
    assertTrue(Long.parseLong(succeed(acquire).token()) > Long.parseLong(token));
  }

  @Test
  void backupsAndQueriesListSiblingsAndARestoreBringsThemBack() {
    create("cli", Map.of("strategy", "leaderless", "partitions", "1"));
    succeed(put(ONE, Guard.NONE, ""));
    succeed(put(TWO, Guard.NONE, ""));
    ContractResult backup = read(Request.Path.SNAPSHOT, "retain");
    assertEquals(List.of(ONE, TWO), values(backup));
    assertEquals(List.of(ONE, TWO), values(read(Request.Path.SNAPSHOT, "")));
    succeed(write(Form.SINGLE, mutation("k", Action.DELETE, "")));
    succeed(new Request.Command(table, Verb.RESTORE, Map.of("backup", backup.token())));
    assertEquals(List.of(ONE, TWO), values(get()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "cli"})
  void eachStrategyHasItsListOfLostValues(String name) {
    create(name, Map.of("strategy", "single-leader", "acknowledge", "async"));
    assertEquals(List.of(), values(read(Request.Path.LOST_VALUES, Request.LOSSES)));
    create(name, Map.of("strategy", "leaderless", "conflict", "last-writer-wins"));
    assertEquals(List.of(), values(read(Request.Path.LOST_VALUES, Request.CONFLICTS)));
  }

  private void create(String name, Map<String, String> options) {
    driver = drivers.open(members, List.of(name)).getFirst();
    table = name + tables++;
    succeed(new Request.Command(table, Verb.CREATE, options));
  }

  private ContractResult succeed(Request request) {
    ContractResult result = driver.call(request);
    assertEquals(ContractStatus.OK, result.status(), request + ": " + result.message());
    return result;
  }

  private ContractResult get() {
    return succeed(
        new Read(table, Request.Path.GET, List.of("k"), "", "session<50ms | eventual", 0, ""));
  }

  private ContractResult read(Request.Path path, String argument, String... keys) {
    return succeed(new Read(table, path, List.of(keys), argument, "", 0, null));
  }

  private Write put(String value, Guard guard, String token) {
    Mutation put = new Mutation("k", Action.PUT, value, guard, token, 600_000);
    return new Write(table, Form.SINGLE, List.of(put), 0, "", null);
  }

  private Write write(Form form, Mutation... mutations) {
    return new Write(table, form, List.of(mutations), 0, null, null);
  }

  private static Mutation mutation(String key, Action action, String value) {
    return new Mutation(key, action, value, Guard.NONE, "", 0);
  }

  private static List<String> values(ContractResult result) {
    return result.items().stream()
        .flatMap(item -> item.values().stream())
        .map(ContractResult.Value::text)
        .sorted()
        .toList();
  }
}

package dev.gamut.integration;

import static dev.gamut.integration.HttpCalls.assertError;
import static dev.gamut.integration.HttpCalls.field;
import static dev.gamut.integration.HttpCalls.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.gamut.api.v1.DeleteRangeRequest;
import dev.gamut.api.v1.DeleteRangeResponse;
import dev.gamut.client.Changes;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.KeyRange;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.range.RangeDelete;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Filter;
import dev.gamut.model.Key;
import dev.gamut.model.KeyEncoding;
import dev.gamut.model.Outcome;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.testkit.GamutCluster;
import dev.gamut.testkit.NewTable;
import io.grpc.Status;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests range deletes through Java, HTTP and gRPC.
@GamutCluster(http = true)
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class RangeDeleteTest extends GrpcTests {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final Gamut client;
  private final Table orders;
  private final String url;

  RangeDeleteTest(EmbeddedCluster cluster, Gamut client, Table orders) {
    super(cluster, orders);
    this.client = client;
    this.url =
        "http://" + cluster.httpAddresses().getFirst() + "/v1/tables/" + table + "/delete-range?";
    this.orders = orders.within(PATIENCE);
  }

  /// Writes numbered items, of which every second has `odd` set.
  private static void fill(Table table, String customer, int count) {
    Map<Key, Value> values = new LinkedHashMap<>();
    for (int i = 0; i < count; i++) {
      values.put(Key.typed(customer, i), Value.document("{\"odd\":" + (i % 2 == 1) + "}"));
    }
    WriteOptions options =
        table.spec().quorums().conditionalOnly() ? WriteOptions.ifAbsent() : WriteOptions.DEFAULT;
    table.putAll(values, options).forEach(each -> assertTrue(each.get().isApplied()));
  }

  private static TableSpec leaderless(String name, ConflictPolicy conflict) {
    return TableSpec.leaderless(name).with(Quorums.majorities(1).with(conflict));
  }

  static List<TableSpec> strategies() {
    return List.of(
        TableSpec.consensus("consensus"),
        TableSpec.singleLeader("single-leader"),
        TableSpec.local("local"),
        leaderless("siblings", ConflictPolicy.SIBLINGS),
        leaderless("last-writer-wins", ConflictPolicy.LAST_WRITER_WINS),
        leaderless("add-wins", ConflictPolicy.ADD_WINS),
        TableSpec.leaderless("conditional").with(Quorums.majorities(1).onlyConditional()));
  }

  @ParameterizedTest
  @MethodSource("strategies")
  void everyStrategyDeletesExactlyTheMatchingItems(TableSpec spec) {
    Table table = create(spec);
    fill(table, "ann", 10);
    fill(table, "bob", 3);
    KeyRange late = KeyRange.within("ann").sortFrom(KeyEncoding.encode(4));

    assertEquals(3, table.deleteRange(late, Filter.eq("odd", true)));
    assertEquals(10, table.scan().count());
    assertEquals(7, table.deleteRange(KeyRange.prefix("an")));
    assertEquals(0, table.deleteRange(KeyRange.within("ann")));
    assertEquals(3, table.scan().count());
  }

  private Table create(TableSpec spec) {
    return client.createTable(spec.withPartitions(2)).within(PATIENCE);
  }

  @Test
  void countersAreReset() {
    Table table = create(leaderless("counters", ConflictPolicy.COUNTER));
    table.counter("a").add(2);
    assertEquals(1, table.deleteRange(KeyRange.all()));
    assertEquals(0, table.scan().count());
  }

  @Test
  void eachItemOfSeveralPagesIsOneEvent() {
    Table table = create(TableSpec.consensus("followed").withChanges(Duration.ofHours(1)));
    fill(table, "ann", 600);
    try (Changes changes = table.changes(ChangePosition.NOW)) {
      assertEquals(600, table.deleteRange(KeyRange.within("ann")));
      Set<Key> keys = new HashSet<>();
      for (int i = 0; i < 600; i++) {
        assertTrue(keys.add(changes.poll(PATIENCE).orElseThrow().key()));
      }
      assertTrue(changes.poll(Duration.ZERO).isEmpty());
    }
  }

  private HttpResponse<String> post(String query) throws Exception {
    return send("POST", url + query, "", "gamut-timeout-millis", "60000");
  }

  @Test
  void httpDeletesPageByPageAndAWholeTableOnlyIfAsked() throws Exception {
    fill(orders, "ann", 510);
    fill(orders, "bob", 4);
    for (String query :
        List.of("", "prefix=", "from=", "all=true&within=ann", "prefx=a", "all=true&where=")) {
      assertError(400, "invalid_request", post(query));
    }
    for (String query :
        List.of(
            "within=ann&sort-to=",
            "from=a&to=",
            "within=ann&sort=",
            "within=ann&sort-from=",
            "from=&to=b")) {
      assertTrue(post(query).body().contains(" is empty"), query);
    }
    assertError(
        400,
        "invalid_request",
        send("POST", url + "within=ann", "", "gamut-operation-id", "1-1.1"));
    HttpResponse<String> first = post("within=ann");
    assertEquals("500", field(first, "deleted"));
    assertEquals(
        "{\"outcome\":\"done\",\"deleted\":10,\"token\":null}\n",
        post("within=ann&token=" + field(first, "token")).body());
    assertEquals("2", field(post("all=true&where=%7B%22odd%22:true%7D"), "deleted"));
  }

  @Test
  void anEmptyBoundDoesNotDeleteTheWholeTable() {
    fill(orders, "ann", 2);
    for (KeyRange range : List.of(KeyRange.prefix(""), KeyRange.from(""))) {
      assertThrows(IllegalArgumentException.class, () -> orders.deleteRange(range));
    }
    assertEquals(0, orders.deleteRange(KeyRange.within("ann").sortTo("")));
    assertEquals(2, orders.deleteRange(KeyRange.all()));
  }

  @Test
  void grpcDeletesARangeOfSortKeys() {
    fill(orders, "ann", 5);
    var request = DeleteRangeRequest.newBuilder().setTable(table);
    assertStatus(Status.Code.INVALID_ARGUMENT, () -> gamut.deleteRange(request.build()));
    request.getWithinBuilder().setPartitionKey(ByteString.copyFromUtf8("ann"));
    request.setSortTo(ByteString.EMPTY);
    assertStatus(Status.Code.INVALID_ARGUMENT, () -> gamut.deleteRange(request.build()));
    request.setSortTo(ByteString.copyFromUtf8(KeyEncoding.encode(3)));
    assertEquals(
        DeleteRangeResponse.newBuilder().setDeleted(3).build(), gamut.deleteRange(request.build()));
  }

  /// Deletes a page of four items, and passes its deletes to `deletes`.
  private RangeDelete.Progress page(
      Table table,
      @Nullable String token,
      Function<Call.Delete, CompletableFuture<Reply>> deletes) {
    return new RangeDelete(table.name(), new ScanRange.All(), null, 4)
        .page(
            call -> call instanceof Call.Delete delete ? deletes.apply(delete) : client.send(call),
            token,
            WriteTerms.within(PATIENCE.toNanos()))
        .join();
  }

  @Test
  void aSiblingThatIsWrittenAfterTheScanRemains(
      @NewTable(strategy = StrategyKind.LEADERLESS) Table carts) {
    fill(carts, "ann", 1);
    var _ =
        page(
            carts,
            null,
            delete ->
                carts
                    .async()
                    .put(delete.key(), Value.text("later"))
                    .thenCompose(_ -> client.send(delete)));
    assertEquals("later", carts.get(Key.typed("ann", 0)).text().orElseThrow());
  }

  private Function<Call.Delete, CompletableFuture<Reply>> failing(int number, Reply reply) {
    return delete ->
        delete.key().equals(Key.typed("ann", number))
            ? CompletableFuture.completedFuture(reply)
            : client.send(delete);
  }

  @Test
  void aFailedPageIsResumedWithItsToken() {
    fill(orders, "ann", 12);
    Reply unavailable = Reply.Failed.of(Failure.Reason.UNAVAILABLE, "down");
    RangeDelete.Progress partial = page(orders, null, failing(1, unavailable));
    assertEquals(3, partial.deleted());
    assertNull(partial.error());

    RangeDelete.Progress none =
        page(orders, partial.token(), _ -> CompletableFuture.completedFuture(unavailable));
    assertEquals(new RangeDelete.Progress(0, partial.token(), unavailable), none);
    assertFalse(none.isUncertain());

    String second = page(orders, none.token(), client::send).token();
    Reply lost = new Reply.Written(new Outcome.Unknown(Outcome.Cause.TIMED_OUT), null);
    RangeDelete.Progress unknown = page(orders, second, failing(8, lost));
    assertEquals(new RangeDelete.Progress(3, second, lost), unknown);
    assertTrue(unknown.isUncertain());
    assertNotNull(second);

    assertThrows(
        GamutException.BadRequestException.class,
        () -> orders.deleteRange(KeyRange.within("bob"), null, second));
    assertThrows(
        GamutException.BadRequestException.class,
        () -> orders.deleteRange(KeyRange.all(), null, "?"));
    assertEquals(2, orders.deleteRange(KeyRange.all(), null, second));
    assertEquals(0, orders.scan().count());
  }
}

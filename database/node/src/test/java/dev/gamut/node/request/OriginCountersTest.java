package dev.gamut.node.request;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Release;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.Level;
import dev.gamut.model.Member;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Priority;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockRequest;
import dev.gamut.wire.ClientApi;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.RequestOrigin;
import dev.gamut.wire.RequestOrigin.Counts;
import dev.gamut.wire.RequestShape;
import dev.gamut.wire.Result;
import dev.gamut.wire.TableUse;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.WriteRetryHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OriginCountersTest {
  private static final TableId FIRST = new TableId(1);
  private static final TableId SECOND = new TableId(2);
  private static final Operation GET = new Operation.Get(Bytes.utf8("k"));
  private static final Claim CLAIM = new Claim(new ClaimId(1, 2), "l", "o", 1, 10_000);
  private static final Operation ACQUIRE =
      new Operation.OfLocks(new LockRequest.Acquire(CLAIM, false));

  private final Catalog catalog = catalog("us", "eu");
  private final RecentLoad load = new RecentLoad();
  private long nowNanos;

  private static Catalog catalog(String... sites) {
    List<Member> members = new ArrayList<>();
    for (String site : sites) {
      members.add(new Member(new NodeId(members.size() + 1), "h:" + members.size(), "", site));
    }
    Catalog catalog = Catalog.first(new UUID(1, 2), members);
    for (TableId id : List.of(FIRST, SECOND)) {
      TableSpec spec = TableSpec.consensus("t" + id.value()).withPartitions(1).withReplicas(1);
      PartitionDescriptor partition =
          new PartitionDescriptor(
              new PartitionId(id.value()), id, 1, 2, Bytes.EMPTY, null, List.of(new NodeId(1)));
      catalog =
          catalog.with(
              id.value() + 1,
              new Table(id, spec, List.of(partition)),
              new Catalog.Counters(3, 3, 3, 1));
    }
    return catalog;
  }

  @BeforeEach
  void followTheCatalog() {
    load.origins().follow(catalog);
  }

  private Request request(
      String site, ClientApi api, RequestIntent intent, Level level, Operation operation) {
    long use =
        new TableUse(api, Release.CURRENT, intent, RequestShape.of(operation, level, 0)).code()
            | RequestOrigin.bits(RequestOrigin.of(catalog, site), api, operation);
    return new Request(
        new Envelope(
            1,
            "",
            Priority.INTERACTIVE,
            1,
            OperationId.NONE,
            use,
            level,
            Bytes.EMPTY,
            new PartitionId(1),
            1,
            false,
            0,
            WriteRetryHistory.FIRST,
            true),
        operation);
  }

  private Request request(String site, Operation operation) {
    return request(site, ClientApi.JAVA, RequestIntent.EXPLICIT, Level.OF_TABLE, operation);
  }

  private void serve(Request request) {
    load.answered(FIRST, request, new Result.Missing(), 1, nowNanos);
  }

  private Map<String, Counts> counts(TableId table) {
    Map<String, Long> figures = new TreeMap<>();
    load.origins().addFigures(figures, nowNanos);
    return RequestOrigin.recorded(
        table, List.of(new NodeStatus(new NodeId(1), "serving", 1, 1, List.of(), figures)));
  }

  private static Operation commit(TableId... tables) {
    List<TransactionRequest.Step> steps = new ArrayList<>();
    for (TableId table : tables) {
      Bytes key = Bytes.utf8("k" + steps.size());
      steps.add(
          new TransactionRequest.Step(steps.size(), table, key, new Condition.Absent(), null));
    }
    return new Operation.OfTransaction(new TransactionRequest.Commit(steps));
  }

  @Test
  void requestsCountForTheSiteOfTheirClientEvenIfForwarded() {
    serve(request("eu", GET));
    serve(new Request(request("eu", GET).envelope().forwarded(2, 1), GET));
    serve(request("us", ACQUIRE));
    assertEquals(Map.of("eu", new Counts(2, 0), "us", new Counts(0, 1)), counts(FIRST));
  }

  @Test
  void aClientThatStatesNoSiteIsNotAttributedToAny() {
    serve(request("", GET));
    serve(request("", ACQUIRE));
    assertEquals(Map.of("", new Counts(1, 1)), counts(FIRST));
  }

  @Test
  void aTransactionCountsOnceForEachOfItsTables() {
    serve(request("us", commit(FIRST, SECOND, FIRST, new TableId(99))));
    assertEquals(Map.of("us", new Counts(0, 1)), counts(FIRST));
    assertEquals(Map.of("us", new Counts(0, 1)), counts(SECOND));
    assertEquals(Map.of(), counts(new TableId(99)));
  }

  @Test
  void internalRejectedAndFollowerRequestsAreNotCounted() {
    for (ClientApi api : List.of(ClientApi.NODE, ClientApi.PROBE, ClientApi.REDIS)) {
      serve(request("eu", api, RequestIntent.EXPLICIT, Level.OF_TABLE, GET));
      serve(request("eu", api, RequestIntent.EXPLICIT, Level.OF_TABLE, ACQUIRE));
      serve(request("", api, RequestIntent.EXPLICIT, Level.OF_TABLE, GET));
    }
    serve(new Request(Envelope.own(Priority.CONTROL, 1, new PartitionId(1), 1), GET));
    serve(request("eu", ClientApi.JAVA, RequestIntent.INTERNAL, Level.OF_TABLE, commit(FIRST)));
    serve(request("eu", ClientApi.JAVA, RequestIntent.EXPLICIT, Level.eventual(), GET));
    serve(request("eu", new Operation.OfLocks(new LockRequest.Renew(CLAIM.id(), 0))));
    load.answered(FIRST, request("eu", GET), Result.Refused.of(Result.Reason.NOT_LEADER, ""), 1, 0);
    assertEquals(Map.of(), counts(FIRST));
  }

  @Test
  void aGetAtTheTablesDefaultLevelIsAnApplications() {
    serve(request("eu", ClientApi.GATEWAY, RequestIntent.INTERNAL, Level.linearizable(), GET));
    assertEquals(Map.of("eu", new Counts(1, 0)), counts(FIRST));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -1, -7, 1_000})
  void countsExpireAfterTwoWindows(long window) {
    nowNanos = window * OriginCounters.WINDOW_NANOS;
    serve(request("eu", GET));
    nowNanos += OriginCounters.WINDOW_NANOS;
    serve(request("us", GET));
    assertEquals(Map.of("eu", new Counts(1, 0), "us", new Counts(1, 0)), counts(FIRST));
    nowNanos += OriginCounters.WINDOW_NANOS;
    assertEquals(Map.of("us", new Counts(1, 0)), counts(FIRST));
    serve(request("us", GET));
    nowNanos += 2 * OriginCounters.WINDOW_NANOS;
    assertEquals(Map.of(), counts(FIRST));
  }

  @Test
  void countsSurviveCatalogChangesUnlessTheSitesChange() {
    serve(request("eu", GET));
    load.origins().follow(catalog("eu", "us", "us"));
    assertEquals(Map.of("eu", new Counts(1, 0)), counts(FIRST));
    load.origins().follow(catalog("eu", "us", "asia"));
    assertEquals(Map.of(), counts(FIRST));
    load.origins().follow(catalog("eu"));
    serve(request("eu", GET));
    assertEquals(Map.of(), counts(FIRST));
  }

  @Test
  void anOriginThatTheNodeDoesNotKnowCountsAsUnknown() {
    load.origins().add(FIRST, 100, true, nowNanos);
    assertEquals(Map.of("", new Counts(1, 0)), counts(FIRST));
  }

  @Test
  void theOriginIsNotPartOfTheUseThatMigrationsCheck() {
    Request stated = request("us", GET);
    assertEquals(TableUse.codeOf(request("", GET)), TableUse.codeOf(stated));
    assertEquals(
        TableUse.decode(TableUse.codeOf(stated)), TableUse.decode(stated.envelope().use()));
    assertEquals(0, TableUse.codeOf(request("us", ACQUIRE)));
  }
}

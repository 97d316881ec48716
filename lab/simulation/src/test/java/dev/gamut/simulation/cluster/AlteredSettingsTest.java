package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.CopyRules;
import dev.gamut.model.Flag;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An alteration that has returned governs the next operation of a client with a cached catalog.
final class AlteredSettingsTest {
  private static final WriteTerms TERMS = WriteTerms.within(TIMEOUT_NANOS);
  private static final Condition ALWAYS = new Condition.Always();

  private final MigratingCluster cluster = new MigratingCluster(3);
  private final SimulatedApplicationClient application =
      new SimulatedApplicationClient(
          cluster.world, "app", ClientConfig.of(cluster.cluster.addresses()), _ -> {});

  private void create(String strategy) {
    cluster.create(
        TableOptions.create("t", Map.of("strategy", strategy, "ttl", "1h", "partitions", "2"))
            .forNodes(3));
    assertInstanceOf(Reply.Written.class, application.await(put("warm")));
  }

  private static CatalogChange alteration(String option, String value) {
    return new CatalogChange.AlterTable("t", TableAlteration.parse(Map.of(option, value)));
  }

  private static Call.Put put(String key) {
    return MigratingCluster.put("t", key, "value", ALWAYS);
  }

  private static Call write(String path) {
    Key key = Key.of("k");
    return switch (path) {
      case "put" -> put("k");
      case "conditional" -> MigratingCluster.put("t", "k", "value", new Condition.Absent());
      case "batch" ->
          new Call.PutMany("t", List.of(new Call.Entry(key, Value.text("value"), ALWAYS)), TERMS);
      case "update" -> new Call.Update("t", key, Change.add(1), ALWAYS, TERMS);
      default ->
          new Call.Transact(
              Stream.of("a", "b", "c", "d", "k").map(each -> Call.Part.of(put(each))).toList(),
              TERMS);
    };
  }

  private Reply.Read read() {
    Call get = new Call.Get("t", Key.of("k"), new ReadTerms(Level.OF_TABLE, true, TIMEOUT_NANOS));
    return assertInstanceOf(Reply.Read.class, application.await(get));
  }

  private OperationId newId() {
    var client = (Reply.Granted) cluster.call(new Call.GrantClient(3_600_000, TIMEOUT_NANOS));
    return new OperationId(client.client(), 1, 1, client.expires());
  }

  @ParameterizedTest
  @CsvSource({
    "consensus,put",
    "consensus,batch",
    "consensus,update",
    "consensus,transaction",
    "single-leader,put",
    "local,put",
    "leaderless,put",
    "leaderless,conditional"
  })
  void aWriteHasTheNewTtlAndItsRetryHasTheOriginalResponse(String strategy, String path) {
    create(strategy);
    Call write = new Call.Named(write(path), newId());
    cluster.change(alteration("ttl", "never"));
    Reply first = application.await(write);
    cluster.change(alteration("ttl", "2h"));
    cluster.change(alteration("ttl", "3h"));

    assertEquals(first, application.await(write));
    assertEquals(0, requireNonNull(read().item()).single().value().ttlMillis());
  }

  @Test
  void anotherWriteWithTheSameIdIsStillRejected() {
    create("consensus");
    OperationId id = newId();
    application.await(new Call.Named(put("k"), id));
    cluster.change(alteration("ttl", "2h"));

    Reply reply =
        application.await(new Call.Named(MigratingCluster.put("t", "k", "other", ALWAYS), id));
    assertEquals(
        Failure.Reason.OPERATION_ID_REUSED,
        assertInstanceOf(Reply.Failed.class, reply).failure().reason());
  }

  @Test
  void aRetryThatExceedsALoweredSizeLimitIsUnknown() {
    create("consensus");
    OperationId id = newId();
    application.await(new Call.Named(put("k"), id));
    cluster.change(alteration("maxValueSize", "2"));

    Reply reply = application.await(new Call.Named(put("k"), id, AttemptAge.repeated(SECOND)));
    assertInstanceOf(Outcome.Unknown.class, assertInstanceOf(Reply.Written.class, reply).outcome());
  }

  @Test
  void aReadHasTheNewDefaultLevel() {
    create("consensus");
    cluster.change(alteration("defaultLevel", "eventual"));
    assertEquals(Level.Kind.EVENTUAL, requireNonNull(read().receipt()).level());
    cluster.change(alteration("defaultLevel", "table"));
    assertEquals(Level.Kind.LINEARIZABLE, requireNonNull(read().receipt()).level());
  }

  @Test
  void aQueryUsesTheFieldsOfARecreatedIndex() {
    create("consensus");
    Call query =
        new Call.Query(
            "t",
            IndexRange.equalTo("i", List.of("x", "y")),
            PageRequest.first(1),
            ReadTerms.within(TIMEOUT_NANOS));
    cluster.change(new CatalogChange.CreateIndex("t", new IndexSpec("i", List.of("a"))));
    assertInstanceOf(Reply.Failed.class, application.await(query));
    cluster.change(new CatalogChange.DropIndex("t", "i"));
    cluster.change(new CatalogChange.CreateIndex("t", new IndexSpec("i", List.of("a", "b"))));
    assertInstanceOf(Reply.Queried.class, application.await(query));
  }

  @Test
  void aMigrationDoesNotRevertASettingThatChangedAfterItWasPlanned() {
    create("consensus");
    Table planned = cluster.table("t");
    TableSpec target =
        CopyRules.plannedFor(planned, planned.spec().withPartitions(1), cluster.catalog());
    cluster.change(alteration("ttl", "never"));
    assertInstanceOf(Reply.Failed.class, cluster.tryChange(new CatalogChange.MigrateTable(target)));
    cluster.change(alteration("ttl", "1h"));
    cluster.convert(target);
  }

  @Test
  void aCommandNamesTheNodesThatItHasNotReached() {
    create("consensus");
    cluster.stop(new NodeId(2));
    for (CatalogChange change :
        List.of(alteration("ttl", "2h"), new CatalogChange.SetFlag(Flag.on("f")))) {
      Reply reply = cluster.call(new AdminCall(change, false, TIMEOUT_NANOS));
      assertEquals(
          List.of(new NodeId(2)), assertInstanceOf(Reply.Confirmed.class, reply).unreachable());
    }
  }
}

package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.gamut.base.MalformedException;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.client.core.index.IndexState;
import dev.gamut.model.Condition;
import dev.gamut.model.Flag;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `scans=off` applies to the queries of applications, and not to background jobs.
final class ScansOffTest {
  private static final String OFF = "scans=off, flag=lite";
  private static final ReadTerms TERMS = ReadTerms.within(TIMEOUT_NANOS);

  private final MigratingCluster cluster = new MigratingCluster(3);

  @Test
  void aGlobalIndexIsBuilt() throws MalformedException {
    create(TableSpec.consensus("t"));
    degrade(OFF);
    createIndex(IndexSpec.Scope.GLOBAL);
    Reply state = cluster.call(new Call.Get("t.i", IndexRows.STATE, TERMS));
    assertNotNull(IndexState.of(assertInstanceOf(Reply.Read.class, state).item()).position());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMigrationCompletes(boolean isLeaderless) {
    create(isLeaderless ? TableSpec.leaderless("t") : TableSpec.consensus("t"));
    degrade(OFF);
    if (!isLeaderless) {
      createIndex(IndexSpec.Scope.GLOBAL);
    }
    cluster.convert(cluster.table("t").spec().withPartitions(2));
    assertNotNull(cluster.read("t", "k"));
  }

  @ParameterizedTest
  @EnumSource
  void queriesAreRejected(IndexSpec.Scope scope) {
    create(TableSpec.consensus("t"));
    createIndex(scope);
    Call query =
        new Call.Query("t", IndexRange.equalTo("i", List.of(1)), PageRequest.first(9), TERMS);
    degrade(OFF);
    Reply.Failed rejected = assertInstanceOf(Reply.Failed.class, cluster.call(query));
    assertEquals(Failure.Reason.OVERLOADED, rejected.failure().reason());
    degrade("scans=off");
    assertInstanceOf(Reply.Queried.class, cluster.call(query));
  }

  private void create(TableSpec table) {
    cluster.create(table.withReplicas(3).withPartitions(1).withChanges(Duration.ofHours(1)));
    cluster.change(new CatalogChange.SetFlag(Flag.on("lite")));
    Value document = Value.document("{\"a\":1}");
    Call put = new Call.Put("t", Key.of("k"), document, new Condition.Always(), TIMEOUT_NANOS);
    assertInstanceOf(Reply.Written.class, cluster.call(put));
  }

  private void createIndex(IndexSpec.Scope scope) {
    cluster.change(new CatalogChange.CreateIndex("t", IndexSpec.local("i", "a").with(scope)));
    cluster.world.runFor(10 * SECOND);
  }

  private void degrade(String setting) {
    TableAlteration change = TableAlteration.parse(Map.of("whenOverloaded", setting));
    cluster.change(new CatalogChange.AlterTable("t", change));
    cluster.world.runFor(SECOND);
  }
}

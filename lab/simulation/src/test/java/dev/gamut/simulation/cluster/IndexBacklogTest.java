package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.model.Condition;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Queries of a built global index that has fallen behind while its worker was stopped.
@Tag("slow")
final class IndexBacklogTest {
  private final MigratingCluster cluster = new MigratingCluster(3);

  @ParameterizedTest
  @CsvSource({"false, true", "true, false"})
  void aQueryDoesNotWaitForTheWorker(boolean isCatchingUp, boolean isInSession) {
    int writes = 4_500;
    cluster.create(
        TableSpec.consensus("t")
            .withReplicas(3)
            .withPartitions(1)
            .withChanges(Duration.ofHours(1)));
    cluster.change(new CatalogChange.CreateIndex("t", IndexSpec.global("by", "n")));
    cluster.world.runFor(5 * SECOND);
    cluster.copier.machine().pause(600 * SECOND);
    for (int n = 1; n <= writes; n++) {
      Value document = Value.document("{\"n\":" + n + ",\"s\":\"" + "x".repeat(2_000) + "\"}");
      ThreeSites.write(
          cluster.client,
          new Call.Put("t", Key.of("k"), document, new Condition.Always(), 10 * SECOND));
    }
    if (isCatchingUp) {
      cluster.setWorkerRoundTrip(SECOND / 10);
      cluster.copier.machine().resume();
    }

    ReadTerms terms = new ReadTerms(Level.linearizable(), false, 5 * SECOND);
    if (isInSession) {
      terms = terms.in(new SessionMarks(SessionToken.EMPTY));
      var _ = cluster.call(new Call.Get("t", Key.of("k"), terms));
      terms = terms.with(Level.session(), terms.timeoutNanos());
    }
    Call query =
        new Call.Query("t", IndexRange.equalTo("by", List.of(writes)), PageRequest.first(9), terms);
    assertEquals(1, ThreeSites.expect(Reply.Queried.class, cluster.client, query).rows().size());
  }
}

package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Queries of a global index whose builder has stopped while it holds the lock.
final class UnbuiltIndexTest {
  private static final ReadTerms TERMS = ReadTerms.within(5 * SECOND);

  private final MigratingCluster cluster = new MigratingCluster(3);

  private void interruptBuild(int partitions, int documents) {
    cluster.create(
        TableSpec.consensus("t")
            .withReplicas(3)
            .withPartitions(partitions)
            .withChanges(Duration.ofHours(1)));
    for (int i = 0; i < documents; i++) {
      Value document = Value.document("{\"n\":" + i % 2 + "}");
      ThreeSites.write(
          cluster.client,
          new Call.Put("t", Key.of("k" + i), document, new Condition.Always(), 10 * SECOND));
    }
    List<Reply> replies = new ArrayList<>();
    cluster.workerReplies =
        (_, reply) -> {
          replies.add(reply);
          return reply;
        };
    cluster.change(
        new CatalogChange.CreateIndex(
            "t", IndexSpec.local("by", "n").with(IndexSpec.Scope.GLOBAL)));
    assertTrue(
        cluster.world.runUntil(
            () -> replies.stream().anyMatch(Reply.Written.class::isInstance),
            cluster.world.nowNanos() + 10 * SECOND));
    cluster.copier.machine().pause(600 * SECOND);
  }

  private static Call query(int value, PageRequest page, ReadTerms terms) {
    return new Call.Query("t", IndexRange.between("by", List.of(value), null, null), page, terms);
  }

  private Reply.Queried page(int value, PageRequest page, ReadTerms terms) {
    return ThreeSites.expect(Reply.Queried.class, cluster.client, query(value, page, terms));
  }

  static List<Level> levels() {
    return List.of(Level.OF_TABLE, Level.eventual(), Level.linearizable());
  }

  @ParameterizedTest
  @MethodSource("levels")
  void aSmallTableHasTheSamePagesAsAfterTheBuild(Level level) {
    interruptBuild(3, 10);
    ReadTerms terms = TERMS.with(level, TERMS.timeoutNanos());
    Reply.Queried first = page(1, PageRequest.first(3), terms);
    PageRequest rest = PageRequest.first(3).after(requireNonNull(first.resume()));
    Reply.Queried second = page(1, rest, terms);
    assertNull(second.resume());

    cluster.copier.machine().resume();
    cluster.world.runFor(5 * SECOND);
    List<Reply.Row> all = page(1, PageRequest.first(10), terms).rows();
    assertEquals(5, all.size());
    assertEquals(all, Stream.concat(first.rows().stream(), second.rows().stream()).toList());
    assertEquals(second.rows(), page(1, rest, terms).rows());
  }

  @Test
  void aSessionRecordsTheAbsenceOfMatches() {
    interruptBuild(3, 10);
    SessionMarks session = new SessionMarks(SessionToken.EMPTY);
    assertEquals(List.of(), page(2, PageRequest.first(3), TERMS.in(session)).rows());
    cluster
        .table("t")
        .partitions()
        .forEach(each -> assertFalse(requireNonNull(session.markOf(each.id())).isEmpty()));
  }

  @Test
  void aLargeTableIsLeftToTheBuild() {
    interruptBuild(1, 1_001);
    assertInstanceOf(Reply.Failed.class, cluster.call(query(1, PageRequest.first(3), TERMS)));
  }
}

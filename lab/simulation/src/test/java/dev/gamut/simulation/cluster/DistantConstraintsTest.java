package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.IndexedCluster.document;
import static dev.gamut.simulation.cluster.IndexedCluster.equalTo;
import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.RangePart;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.internal.DuplicateValue;
import dev.gamut.wire.RangeRead;
import dev.gamut.wire.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Contended queries and unique values of a synchronous index, within the time that a client allows
/// when the nodes are far apart.
final class DistantConstraintsTest {
  private static final WriteTerms TERMS = WriteTerms.within(13 * SECOND);

  private final IndexedCluster cluster = new IndexedCluster();
  private final List<Reply> failures = new ArrayList<>();
  private int insertCount;

  private void build(boolean isUnique, int roundTripMillis) {
    cluster.build(isUnique, "a");
    cluster.setRoundTrip(roundTripMillis * 1_000_000L);
    cluster.world.runFor(10 * SECOND);
  }

  private Call.Put insert() {
    Key key = Key.of("k" + insertCount++);
    return new Call.Put("t", key, document("{'a':1}"), new Condition.Always(), TERMS);
  }

  private static boolean isApplied(Reply reply) {
    return reply instanceof Reply.Written written && written.outcome().written() != null;
  }

  private void insertSteadily() {
    cluster.client.submit(
        insert(),
        reply -> {
          if (!isApplied(reply)) {
            failures.add(reply);
          }
          insertSteadily();
        });
  }

  private Reply queryAndCommit() {
    List<Call.Part> parts = new ArrayList<>();
    for (Reply.Row row : cluster.page(equalTo(1), PageRequest.first(400), Selection.ALL).rows()) {
      Condition unchanged = new Condition.VersionIs(row.item().single().version());
      parts.add(new Call.Part("t", row.key(), unchanged, null));
    }
    List<Integer> listed = IntStream.range(0, parts.size()).boxed().toList();
    RangeRead range = new RangeRead(new RangeRead.Entries(equalTo(1)), null, false, 0, listed);
    parts.add(new RangePart("t", range, false).part());
    parts.add(Call.Part.of(IndexedCluster.put("total", document("{}"))));
    return cluster.call(new Call.Transact(parts, TERMS));
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 60, 400})
  void steadyInsertsDoNotStarveAQuery(int roundTripMillis) {
    build(false, roundTripMillis);
    for (int i = 0; i < 3; i++) {
      insertSteadily();
    }
    cluster.world.runFor(roundTripMillis * 10_000_000L);

    List<Reply> conflicts = new ArrayList<>();
    for (Reply reply = queryAndCommit(); !isApplied(reply); reply = queryAndCommit()) {
      conflicts.add(reply);
      assertTrue(conflicts.size() <= (roundTripMillis < 400 ? 3 : 2), conflicts::toString);
    }

    cluster.world.runFor(roundTripMillis * 10_000_000L);
    assertEquals(List.of(), failures);
  }

  @Test
  void allRivalsForAUniqueValueLearnTheirOutcome() {
    build(true, 400);
    List<Reply> replies = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      cluster.client.submit(insert(), replies::add);
    }

    cluster.world.runFor(14 * SECOND);

    List<Reply> rejected = replies.stream().filter(reply -> !isApplied(reply)).toList();
    assertEquals(7, rejected.size(), replies::toString);
    for (Reply reply : rejected) {
      assertTrue(
          reply instanceof Reply.Written(Outcome.Impossible why, _)
              && DuplicateValue.parse(why.why()) != null,
          replies::toString);
    }
  }
}

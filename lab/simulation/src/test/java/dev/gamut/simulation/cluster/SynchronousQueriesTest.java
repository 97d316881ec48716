package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.IndexedCluster.assertFails;
import static dev.gamut.simulation.cluster.IndexedCluster.creation;
import static dev.gamut.simulation.cluster.IndexedCluster.document;
import static dev.gamut.simulation.cluster.IndexedCluster.equalTo;
import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure.Reason;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.FieldPath;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexRange;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Projection;
import dev.gamut.model.SessionToken;
import dev.gamut.model.SynchronousIndex.State;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.wire.Selection;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Queries of a synchronous index outside transactions.
final class SynchronousQueriesTest {
  private final IndexedCluster cluster = new IndexedCluster();

  private static List<String> numbered(int... numbers) {
    return IntStream.of(numbers).mapToObj(n -> "k" + n).toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 100})
  void aQuerySupportsRangesFiltersAndBothDirections(int count) {
    cluster.fill(100);
    cluster.build(false, "a", "n");
    cluster.put("many", "{'a':1,'n':[9,11,13]}");
    IndexRange range = IndexRange.between("i", List.of(1), 10, 14);
    PageRequest page = PageRequest.first(count);
    List<String> all = List.of("k10", "k11", "many", "k12", "k13");
    assertEquals(all, cluster.keys(range, page, Selection.ALL));
    assertEquals(all.reversed(), cluster.keys(range, page, Selection.ALL.descending()));
    assertEquals(all, cluster.keys(range, page, Selection.ALL.counting()));
    Selection filtered = Selection.ALL.where(Filter.in("n", List.of(5, 97)));
    assertEquals(numbered(5, 97), cluster.keys(equalTo(1), page, filtered));
    assertEquals(List.of(), cluster.keys(IndexRange.between("i", List.of(1), 10, 10)));
    assertEquals(List.of(), cluster.keys(equalTo(2)));
  }

  @Test
  void aQueryReturnsSelectedFieldsAndRejectsInvalidArguments() {
    cluster.fill(3);
    cluster.build(false, "a", "n");
    PageRequest one = PageRequest.first(1);
    Selection fields = Selection.ALL.select(new Projection(List.of(FieldPath.of("n"))));
    Reply.Queried first = cluster.page(equalTo(1), one, fields);
    assertEquals("{\"n\":0}", first.rows().getFirst().item().single().value().asText());
    PageRequest next = one.after(requireNonNull(first.resume()));
    for (Call other :
        List.of(
            IndexedCluster.query(equalTo(2), next, fields),
            IndexedCluster.query(equalTo(1), next, fields.descending()))) {
      assertFails(Reason.BAD_REQUEST, "another query", cluster.call(other));
    }
    Call open = IndexedCluster.query(IndexRange.between("i", List.of(), 1, 5), one, Selection.ALL);
    assertFails(Reason.BAD_REQUEST, "requires an exact value for a", cluster.call(open));
  }

  @Test
  void aPageTokenSurvivesAMigration() {
    cluster.fill(6);
    cluster.build(false, "a");
    PageRequest two = PageRequest.first(2);
    Bytes token = requireNonNull(cluster.page(equalTo(1), two, Selection.ALL).resume());
    cluster.convert(TableSpec.singleLeader("t").withReplicas(3).byRange("k3"));
    assertEquals(numbered(2, 3, 4, 5), cluster.keys(equalTo(1), two.after(token), Selection.ALL));
  }

  @Test
  void anExpiredDocumentIsNotReturned() {
    cluster.build(false, "a");
    Value expiring = document("{'a':1}").expiringAfter(Duration.ofMillis(200));
    ThreeSites.write(cluster.client, IndexedCluster.put("gone", expiring));
    cluster.put("kept", "{'a':1}");
    cluster.world.runFor(SECOND / 2);
    assertEquals(List.of("kept"), cluster.keys(equalTo(1), PageRequest.first(1), Selection.ALL));
  }

  @Test
  void aValueThatMovesBetweenDocumentsIsAlwaysFound() {
    cluster.put("k0", "{'a':1}");
    cluster.build(true, "a");
    move(0);
    Set<List<String>> found = new HashSet<>();
    for (int i = 0; i < 100; i++) {
      found.add(cluster.keys(equalTo(1)));
    }
    assertEquals(Set.of(numbered(0), numbered(1)), found);
  }

  private void move(int from) {
    List<Call.Part> parts =
        List.of(
            Call.Part.of(IndexedCluster.put("k" + from, document("{}"))),
            Call.Part.of(IndexedCluster.put("k" + (1 - from), document("{'a':1}"))));
    cluster.copier.submit(
        new Call.Transact(parts, WriteTerms.within(TIMEOUT_NANOS)), _ -> move(1 - from));
  }

  /// Cuts the third node off from the others, and makes it the client's nearest one.
  private void isolateNearestNode() {
    var nodes = cluster.cluster.machines();
    var _ = cluster.world.network().partition(nodes.subList(0, 2), nodes.subList(2, 3));
    LinkProfile distant = new LinkProfile(20_000_000, 0, 1L << 30, 1L << 26);
    for (var node : nodes.subList(0, 2)) {
      cluster.world.network().between(cluster.client.machine(), node, distant);
    }
    cluster.world.runFor(10 * SECOND);
  }

  @Test
  void aFollowerThatMissedTheBuildDoesNotServeEventualQueries() {
    cluster.fill(5);
    cluster.workerReplies = (_, _) -> Reply.Failed.of(Reason.UNAVAILABLE, "injected");
    cluster.change(creation(false, "a"));
    cluster.world.runFor(5 * SECOND);
    isolateNearestNode();
    cluster.workerReplies = (_, reply) -> reply;
    assertEquals(State.READY, cluster.await().state());
    ReadTerms terms = new ReadTerms(Level.eventual(), false, TIMEOUT_NANOS);
    Call query = new Call.Query("t", equalTo(1), PageRequest.first(10), terms);
    for (int i = 0; i < 20; i++) {
      assertEquals(5, ThreeSites.expect(Reply.Queried.class, cluster.client, query).rows().size());
    }
  }

  @Test
  void aSessionDoesNotReadADocumentThatItsQueryFoundDeleted() {
    cluster.fill(1);
    cluster.build(false, "a");
    cluster.world.runFor(SECOND);
    isolateNearestNode();
    cluster.delete("k0");
    for (int i = 0; i < 20; i++) {
      ReadTerms terms = ReadTerms.within(TIMEOUT_NANOS).in(new SessionMarks(SessionToken.EMPTY));
      Call query = new Call.Query("t", equalTo(1), PageRequest.first(10), terms);
      assertEquals(List.of(), ThreeSites.expect(Reply.Queried.class, cluster.client, query).rows());
      Call get = new Call.Get("t", Key.of("k0"), terms);
      assertNull(ThreeSites.expect(Reply.Read.class, cluster.client, get).item());
    }
  }
}

package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.HybridTime;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionToken;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A write to a leaderless table has no answer yet when its client hears that a copy has taken the
/// place of the table. Only the old table knows whether it was carried out.
final class RepeatedAfterReplacementTest {
  private static final PartitionId OLD = new PartitionId(30);
  private static final PartitionId COPY = new PartitionId(40);

  private final ToyCluster cluster = new ToyCluster(1);

  @Test
  void theOldTableIsAsked() {
    assertEquals(Set.of(OLD), askedAgain(), "partitions that receive the retry");
  }

  /// The session wrote to the copy through another client. A replica of the old table would not
  /// know that it lacks this write.
  @Test
  void aSessionThatHasSeenTheCopyDoesNotReadTheOldTable() {
    assertEquals(List.of(COPY), readInSessionOfCopy(), "partitions that receive the read");
  }

  private List<PartitionId> readInSessionOfCopy() {
    cluster.addLeaderless("likes", OLD.value());
    cluster.addLeaderless("copy", COPY.value());
    cluster.submit(new Call.GetCatalog(ToyCluster.SECOND));
    cluster.world.runMillis(10);
    replace(requireNonNull(cluster.catalog.table("likes")));
    SessionToken token =
        new SessionToken(
            HybridTime.ZERO,
            new LinkedHashMap<>(Map.of(COPY, SessionMark.of(40, 1))),
            false,
            false);
    ReadTerms terms = ReadTerms.within(ToyCluster.SECOND).in(new SessionMarks(token));
    cluster.submit(new Call.Get("likes", Key.of("k"), terms));
    cluster.world.runMillis(10);
    return Stream.of(1, 2, 3)
        .flatMap(node -> cluster.node(node).seen.stream())
        .filter(request -> request.operation() instanceof Operation.Get)
        .map(request -> request.envelope().partition())
        .toList();
  }

  @Test
  void aTransactionContinuesInTheCopyWhenItsEarliestAttemptIsRejectedLast() {
    List<ToyNode> nodes = List.of(cluster.node(1), cluster.node(2), cluster.node(3));
    nodes.forEach(node -> node.isOfThisRelease = true);
    cluster.add(ToyCluster.spec("likes", PartitionBy.HASH, 1, List.of()), OLD.value());
    long timeout = 60 * ToyCluster.SECOND;
    Call.Put put =
        new Call.Put("likes", Key.of("k"), Value.text("v"), new Condition.Always(), timeout);
    cluster.submit(new Call.Transact(List.of(Call.Part.of(put)), WriteTerms.within(timeout)));
    cluster.world.runMillis(10);
    ToyNode.Received first = cluster.node(1).next();
    Result rejected = ToyCluster.refused(Result.Reason.STALE_EPOCH);
    while (nodes.stream().mapToInt(node -> node.unanswered.size()).sum() < 2) {
      cluster.world.runMillis(10);
    }
    cluster.add(ToyCluster.spec("copy", PartitionBy.HASH, 1, List.of()), COPY.value());
    replace(requireNonNull(cluster.catalog.table("likes")));
    nodes.stream()
        .flatMap(node -> List.copyOf(node.unanswered).stream())
        .filter(attempt -> !attempt.equals(first))
        .forEach(attempt -> attempt.answer(rejected));
    cluster.world.runMillis(500);
    first.answer(rejected);
    cluster.world.runMillis(500);
    assertEquals(
        List.of(COPY),
        nodes.stream()
            .flatMap(node -> node.unanswered.stream())
            .map(attempt -> attempt.request.envelope().partition())
            .toList());
  }

  @Test
  void aWriteIsSentAsNewIfItsLookupFailsAndItsOnlyOtherAttemptIsRejected() {
    List<ToyNode> nodes = List.of(cluster.node(1), cluster.node(2), cluster.node(3));
    cluster.addLeaderless("likes", OLD.value());
    cluster.put("likes", "k", 10_000);
    ToyNode.Received first = nextAttempt(nodes);
    nextAttempt(nodes).answer(new Result.Written(new Outcome.Unknown(Outcome.Cause.FORGOTTEN)));
    first.answer(ToyCluster.refused(Result.Reason.RECOVERING));

    assertEquals(0, nextAttempt(nodes).request.envelope().attempts().ageNanos());
  }

  @Test
  void aWriteContinuesInTheCopyIfItsFirstAttemptIsRejectedDuringALookupInTheOldTable() {
    List<ToyNode> nodes = List.of(cluster.node(1), cluster.node(2), cluster.node(3));
    cluster.addLeaderless("likes", OLD.value());
    cluster.put("likes", "k", 10_000);
    ToyNode.Received first = nextAttempt(nodes);
    ToyNode.Received second = nextAttempt(nodes);
    cluster.addLeaderless("copy", COPY.value());
    replace(requireNonNull(cluster.catalog.table("likes")));
    second.answer(ToyCluster.refused(Result.Reason.STALE_EPOCH));
    ToyNode.Received lookup = nextAttempt(nodes);
    first.answer(ToyCluster.refused(Result.Reason.STALE_EPOCH));
    lookup.answer(new Result.Written(new Outcome.Unknown(Outcome.Cause.FORGOTTEN)));

    assertEquals(COPY, nextAttempt(nodes).request.envelope().partition());
  }

  private ToyNode.Received nextAttempt(List<ToyNode> nodes) {
    for (int i = 0; i < 500; i++) {
      cluster.world.runMillis(10);
      for (ToyNode node : nodes) {
        if (!node.unanswered.isEmpty()) {
          return node.unanswered.removeFirst();
        }
      }
    }
    throw new AssertionError("no further attempt after " + cluster.onlyReply());
  }

  private Set<PartitionId> askedAgain() {
    cluster.addLeaderless("likes", OLD.value());
    cluster.put("likes", "k", 10_000);
    cluster.world.runMillis(10);
    cluster.addLeaderless("copy", COPY.value());
    replace(requireNonNull(cluster.catalog.table("likes")));
    cluster.submit(new Call.GetCatalog(ToyCluster.SECOND));
    cluster.world.runMillis(10);
    List<ToyNode> nodes = List.of(cluster.node(1), cluster.node(2), cluster.node(3));
    nodes.forEach(node -> node.seen.clear());
    cluster.world.runMillis(3_000);
    return nodes.stream()
        .flatMap(node -> node.seen.stream())
        .filter(request -> request.operation() instanceof Operation.Write)
        .map(request -> request.envelope().partition())
        .collect(Collectors.toSet());
  }

  private void replace(Table old) {
    Catalog both = cluster.catalog;
    Table copy = requireNonNull(both.table("copy"));
    long version = both.version() + 1;
    TableSpec placed = TableCopy.inPlaceOf(old, copy.spec(), 1, 99);
    TableSpec left = TableCopy.replaced(old.spec(), copy.id(), "replaced_30", Long.MAX_VALUE);
    cluster.catalog =
        both.without(version, "likes")
            .without(version, "copy")
            .with(version, copy.with(placed), both.counters())
            .with(version, old.with(left), both.counters());
  }
}

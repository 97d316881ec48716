package dev.gamut.client.core.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.Table;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Operation.ReadChanges;
import dev.gamut.wire.Result;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Changes of a table whose replicas each have their own.
final class ChangeFeedPageReadTest {
  private static final long ORIGIN = 40;

  private final ToyCluster cluster = new ToyCluster(1);

  /// How many writes each replica had seen before it began to keep changes.
  private final long[] seen = {0, 30, 5, 28};

  @BeforeEach
  void serve() {
    cluster.addLeaderless("baskets", ORIGIN);
    Table plain = Objects.requireNonNull(cluster.catalog.tables().get("baskets"));
    Table kept =
        new Table(plain.id(), plain.spec().withChanges(Duration.ofDays(1)), plain.partitions());
    cluster.catalog =
        cluster.catalog.with(cluster.catalog.version() + 1, kept, cluster.catalog.counters());
    for (int i = 1; i <= 3; i++) {
      ToyNode node = cluster.node(i);
      node.isOfThisRelease = true;
      long seenHere = seen[i];
      long origin = ORIGIN + i - 1;
      node.script =
          received -> {
            if (!cluster.aboutCatalog(node, received)
                && received.operation() instanceof Operation.ReadChanges) {
              Frontier all = Frontier.ofRange(ORIGIN, 1, seenHere);
              Bytes start = new PartitionPosition(seenHere, 0, origin, all).encode();
              received.answer(new Result.ChangesResult(List.of(), start, true));
            }
          };
    }
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "false, 2", "true, 1", "true, 2"})
  void aTableThatIsReplacedDuringTheSearchHasNotLostChanges(boolean isFromStart, int replacedAt) {
    int[] reads = {0};
    for (int i = 1; i <= 3; i++) {
      var serve = Objects.requireNonNull(cluster.node(i).script);
      cluster.node(i).script =
          received -> {
            if (received.operation() instanceof ReadChanges && ++reads[0] == replacedAt) {
              cluster.addLeaderless("baskets", 2 * ORIGIN);
            }
            if (received.operation() instanceof ReadChanges && reads[0] > replacedAt) {
              received.answer(ToyCluster.refused(Result.Reason.STALE_EPOCH));
            } else {
              serve.accept(received);
            }
          };
    }
    Bytes after =
        isFromStart
            ? ReadChanges.FROM_START
            : new PartitionPosition(1, 0, ORIGIN, Frontier.EMPTY).encode();
    cluster.submit(
        new Call.ReadChanges(
            "baskets", new PartitionId(ORIGIN), after, 1 << 20, 0, 2 * ToyCluster.SECOND));
    cluster.world.runMillis(2_001);

    Reply.Failed failed = assertInstanceOf(Reply.Failed.class, cluster.onlyReply());
    assertFalse(FeedSuccessorSearch.isTransient(failed), "the reader must look up the table again");
  }

  @Test
  void fromTheStartIsFromTheOldestChangeThatAnyReplicaHas() throws MalformedException {
    for (int i = 0; i < 10; i++) {
      cluster.replies.clear();
      cluster.submit(
          new Call.ReadChanges(
              "baskets",
              new PartitionId(ORIGIN),
              ReadChanges.FROM_START,
              1 << 20,
              0,
              2 * ToyCluster.SECOND));
      cluster.world.runMillis(2_001);
      Reply.PartitionChanges start =
          assertInstanceOf(
              Reply.PartitionChanges.class, cluster.onlyReply(), cluster.onlyReply().toString());
      assertEquals(
          ORIGIN + 1,
          PartitionPosition.read(start.next()).origin(),
          "the replica with the oldest changes");
      assertEquals(false, start.isGone());
    }
  }
}

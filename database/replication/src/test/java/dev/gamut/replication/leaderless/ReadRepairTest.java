package dev.gamut.replication.leaderless;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.base.Version;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.Marker;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A read on a last-writer-wins table finds a write that the coordinator lacks.
final class ReadRepairTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);
  private static final Bytes KEY = Bytes.utf8("k");
  private static final Now NOW = new Now(1, 10_000);
  private static final Item.Sibling LOSER = sibling(3, 9_000);
  private static final Item.Sibling WINNER = sibling(2, 9_500);

  private final List<LeaderlessMessage> sent = new ArrayList<>();
  private final HomeReplica replica =
      new HomeReplica(
          SELF,
          new ReplicaSet(SELF, List.of(SELF, OTHER), List.of()),
          new MergeRules(ConflictPolicy.LAST_WRITER_WINS, 64, true),
          LeaderlessConfig.defaults(),
          (_, effect) -> {
            if (effect instanceof LeaderlessEffect.Send send) {
              sent.add(send.message());
            }
          });

  private static Item.Sibling sibling(long origin, long millis) {
    Version version = new Version(HybridTime.ofMillis(millis), new Dot(origin, 1));
    return new Item.Sibling(version, Value.text("from " + origin), new WriteName(origin, 1));
  }

  private void receive(LeaderlessMessage message) {
    replica.step(new LeaderlessEvent.Received(OTHER, message), NOW);
    while (replica.unsyncedCount() > 0) {
      replica.sync(NOW);
    }
  }

  private void readFromOther(Item.Sibling found) {
    replica.step(new LeaderlessEvent.Get(1, KEY, 2, 0, 3_000_000_000L), NOW);
    for (LeaderlessMessage message : List.copyOf(sent)) {
      if (message instanceof LeaderlessMessage.DigestRequest request) {
        receive(
            new LeaderlessMessage.ItemResponse(
                request.id(), new Item(List.of(found), Frontier.EMPTY)));
      }
    }
  }

  @Test
  void theRepairRecordsTheLoserInTheConflictLog() {
    assertDetected(
        Defect.REPAIR_WITH_WINNER_ALONE,
        "the conflict log has the loser",
        () -> new ReadRepairTest().assertLoserIsRecorded());
  }

  private void assertLoserIsRecorded() {
    replica.start(NOW);
    receive(new LeaderlessMessage.WriteRequest(1, new Write(KEY, LOSER, Frontier.EMPTY)));
    readFromOther(WINNER);
    assertEquals(List.of(WINNER), replica.filled(KEY).siblings());
    assertTrue(replica.ledger.contains(LOSER.dot()), "the conflict log has the loser");
  }

  @Test
  void aDigestDistinguishesAValueFromTheMarkerOfItsWrite() {
    Item.Sibling marker = Marker.Attempt.of(WINNER).carriedBy(WINNER.version());
    assertNotEquals(
        LeaderlessMessage.DigestResponse.of(new Item(List.of(WINNER), Frontier.EMPTY)),
        LeaderlessMessage.DigestResponse.of(new Item(List.of(marker), Frontier.of(WINNER.dot()))));
  }

  /// Later writes of this replica would supersede it, and yet have earlier timestamps.
  @Test
  void aWriteFromTheFutureIsNotRepaired() {
    replica.start(NOW);
    readFromOther(sibling(2, NOW.wallMillis() + 3_600_000));
    assertEquals(List.of(), replica.filled(KEY).siblings(), "stored a write from the future");
  }
}

package dev.gamut.node.strategy.consensus;

import static dev.gamut.wire.NodeStatus.REPLICAS_BEHIND;
import static dev.gamut.wire.NodeStatus.REPLICAS_STARTING;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.model.OperationId;
import dev.gamut.model.StrategyKind;
import dev.gamut.node.Requests;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.message.RaftMessage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What a follower reports about the distance to its leader, on which readiness depends.
final class FollowerLagTest {
  private static final long SECOND = 1_000_000_000L;

  private final RaftReplicaFixture node = new RaftReplicaFixture();

  @BeforeEach
  void start() throws MalformedException {
    node.start(StrategyKind.CONSENSUS, node.newTable(ReplicaLimits.DEFAULT));
    receiveEntry(1, 10);
  }

  /// Receives an entry from a leader that has committed up to `commit`.
  private void receiveEntry(long index, long commit) throws MalformedException {
    Bytes put = new Command(1, OperationId.NONE, Requests.put(Bytes.utf8("k"), "v")).encode();
    Entry entry = new Entry(index, 1, HybridTime.ofMillis(index), Entry.Kind.COMMAND, put);
    node.receive(
        new RaftMessage.AppendEntries(
            1, index - 1, index == 1 ? 0 : 1, commit, 0, HybridTime.ZERO, List.of(entry)));
  }

  private void receiveEntries(long first, long last, long commit) throws MalformedException {
    for (long index = first; index <= last; index++) {
      receiveEntry(index, commit);
    }
  }

  private void heartbeatAfter(long nanos, long commit) throws MalformedException {
    node.loop.standStill(nanos);
    node.receive(new RaftMessage.Heartbeat(1, commit, 1, HybridTime.ZERO));
  }

  private void assertReports(String... expected) {
    Map<String, Long> figures = new TreeMap<>();
    node.replica().addFigures(figures);
    figures.keySet().retainAll(List.of(REPLICAS_BEHIND, REPLICAS_STARTING));
    assertEquals(List.of(expected), List.copyOf(figures.keySet()));
  }

  @Test
  void itIsStartingUntilItHasWhatItsLeaderHasCommitted() throws MalformedException {
    assertReports(REPLICAS_STARTING);
    heartbeatAfter(3 * SECOND, 10);
    assertReports(REPLICAS_BEHIND, REPLICAS_STARTING);
    receiveEntries(2, 10, 10);
    assertReports();
  }

  @Test
  void itAlsoNeedsMostOfWhatWasCommittedWhileItCaughtUp() throws MalformedException {
    heartbeatAfter(60 * SECOND, 20);
    receiveEntries(2, 10, 20);
    assertReports(REPLICAS_BEHIND, REPLICAS_STARTING);
    receiveEntries(11, 20, 21);
    assertReports();
  }

  @Test
  void itDoesNotStartForEverIfItTrailsByAConstantTime() throws MalformedException {
    for (long index = 2; index <= 110; index++) {
      node.loop.standStill(SECOND / 3);
      receiveEntry(index, index + 9);
    }
    assertReports(REPLICAS_BEHIND);
  }

  @Test
  void itDoesNotStartAgainWhenItFallsBehind() throws MalformedException {
    receiveEntries(2, 10, 10);
    heartbeatAfter(0, 20);
    assertReports();
    heartbeatAfter(3 * SECOND, 20);
    assertReports(REPLICAS_BEHIND);
  }

  @Test
  void itStopsWaitingForALeaderThatIsGone() {
    node.loop.standStill(10 * SECOND);
    assertReports();
  }
}

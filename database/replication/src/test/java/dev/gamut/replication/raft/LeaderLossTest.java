package dev.gamut.replication.raft;

import static dev.gamut.replication.raft.RaftWorld.MILLISECOND;
import static dev.gamut.replication.raft.RaftWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.replication.raft.message.RaftEvent;
import dev.gamut.replication.raft.message.RaftEvent.Proposal;
import dev.gamut.testing.Cases;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// How long nobody can write when a leader dies, with the default configuration: the bar is 3 s at
/// the 99th percentile and 5 s at most.
@Tag("randomized")
class LeaderLossTest {
  private static final int RUNS = Cases.count(1000);
  private static final RaftWorld.Conditions GOOD = new RaftWorld.Conditions(0, 0, 0, 2, 3);
  private static final RaftWorld.Conditions BAD = new RaftWorld.Conditions(0.1, 0.05, 0, 50, 20);

  @Test
  void writesGoOnSoonAfterALeaderDies() {
    long[] outages = outages(3, GOOD, false);
    assertTrue(outages[RUNS * 99 / 100] <= 3000, "p99 " + outages[RUNS * 99 / 100] + " ms");
    assertTrue(outages[RUNS - 1] <= 5000, "longest " + outages[RUNS - 1] + " ms");
  }

  @Test
  void writesGoOnSoonInAGroupOfFiveOnABadNetwork() {
    long[] outages = outages(5, BAD, false);
    assertTrue(outages[RUNS * 99 / 100] <= 3500, "p99 " + outages[RUNS * 99 / 100] + " ms");
    assertTrue(outages[RUNS - 1] <= 5000, "longest " + outages[RUNS - 1] + " ms");
  }

  /// The machine lives on and says that nobody listens any more.
  @Test
  void writesGoOnAtOnceWhenItIsKnownThatTheLeaderHasEnded() {
    long[] outages = outages(3, GOOD, true);
    assertTrue(outages[RUNS / 2] <= 250, "p50 " + outages[RUNS / 2] + " ms");
    assertTrue(outages[RUNS * 99 / 100] <= 1500, "p99 " + outages[RUNS * 99 / 100] + " ms");
    long[] worse = outages(5, BAD, true);
    assertTrue(worse[RUNS / 2] <= 500, "p50 " + worse[RUNS / 2] + " ms");
  }

  private static long[] outages(int voters, RaftWorld.Conditions conditions, boolean told) {
    long[] outages = new long[RUNS];
    for (int seed = 0; seed < RUNS; seed++) {
      outages[seed] = outageMillis(seed, voters, conditions, told);
    }
    Arrays.sort(outages);
    System.out.printf(
        Locale.ROOT,
        "%d voters%s, %s: outage p50 %d, p99 %d, longest %d ms%n",
        voters,
        told ? ", told of the end" : "",
        conditions,
        outages[RUNS / 2],
        outages[RUNS * 99 / 100],
        outages[RUNS - 1]);
    return outages;
  }

  private static long outageMillis(
      int seed, int voters, RaftWorld.Conditions conditions, boolean told) {
    NodeId[] nodes = new NodeId[voters];
    Arrays.setAll(nodes, i -> new NodeId(i + 1));
    RaftConfig config = RaftConfig.defaults();
    RaftWorld world =
        new RaftWorld(RandomSource.seeded(seed), Membership.ofVoters(nodes), 0, config, conditions);
    for (int node = 0; node < voters; node++) {
      world.start(node);
    }
    world.turnUntil(8 * SECOND + seed * MILLISECOND);
    TestReplica leader = world.leader();
    if (leader == null) {
      throw new AssertionError("nobody leads after 8 s, seed " + seed);
    }
    int committed = world.invariants.committedCount();
    world.crash(leader.id.value() - 1, 0);
    long crashed = world.nowNanos();
    if (told) {
      tellOfTheEnd(world, leader, RandomSource.seeded(seed));
    }
    while (world.invariants.committedCount() == committed) {
      world.turnUntil(world.nowNanos() + 10 * MILLISECOND);
      TestReplica next = world.leader();
      if (next != null) {
        next.step(new RaftEvent.Propose(List.of(new Proposal(1, Bytes.utf8("write")))));
      }
    }
    return (world.nowNanos() - crashed) / MILLISECOND;
  }

  private static void tellOfTheEnd(RaftWorld world, TestReplica ended, RandomSource entropy) {
    for (int node = 0; node < world.size(); node++) {
      TestReplica other = world.replica(node);
      if (other != ended) {
        world.in(
            entropy.between(10, 30) * MILLISECOND,
            () -> other.step(new RaftEvent.PeerEnded(ended.id)));
      }
    }
  }
}

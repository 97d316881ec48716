package dev.gamut.node.strategy.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.io.StepLoop;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.replication.raft.Raft;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.log.TermRuns.TermRun;
import dev.gamut.replication.raft.message.HardState;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.Membership.MemberRole;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.replication.raft.message.RaftInitialState;
import dev.gamut.replication.raft.message.RaftMemberLists;
import dev.gamut.storage.MemoryStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LogCompactionTest {
  private static final NodeId SELF = new NodeId(1);
  private static final int APPLIED = 100;

  private final StepLoop loop = new StepLoop();
  private final LoneReplicaHost host =
      new LoneReplicaHost(
          SELF,
          loop,
          new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.NEXT_TURN)));

  @Test
  void keepsSomeEntriesForFollowersThatWereAway() {
    assertEquals(APPLIED - 30, limit(30));
  }

  @Test
  void keepsNoMoreThanItsShareOfWhatTheNodeKeeps() {
    host.entriesKeptMax = 20;
    assertEquals(APPLIED - 20, limit(30));
  }

  @Test
  void whatLiesBesideALogIsReadInAllFormats() throws MalformedException {
    HardState state = new HardState(7, new NodeId(2), 300);
    SnapshotPoint point = new SnapshotPoint(200, 6, HybridTime.ofMillis(5));
    LogCompaction.GroupState first = new LogCompaction.GroupState(state, point);
    LogCompaction.GroupState second = new LogCompaction.GroupState(state, point, 3);
    assertEquals("010702ac02c801060000050000000000", hex(first));
    assertEquals(first, LogCompaction.GroupState.decode(first.encode()));
    assertEquals(second, LogCompaction.GroupState.decode(second.encode()));
    assertEquals(2, second.encode().get(0));
    Membership before = Membership.ofVoters(SELF, new NodeId(2));
    RaftMemberLists members =
        RaftMemberLists.first(before)
            .append(
                new RaftMemberLists.Listed(
                    299, 7, before.with(new NodeId(300), MemberRole.LEARNER)));
    LogCompaction.GroupState third =
        new LogCompaction.GroupState(state.withMembers(members), point, 3);
    assertEquals(
        "030702ac02c80106000005000000000003"
            + "0000020102"
            + "00"
            + "01"
            + "ab0207020102"
            + "01ac02",
        hex(third));
    assertEquals(third, LogCompaction.GroupState.decode(third.encode()));
    LogCompaction.GroupState fourth = first.with(state.withLeasePromise(true));
    assertEquals("040702ac02c801060000050000000000" + "00" + "00", hex(fourth));
    assertEquals(fourth, LogCompaction.GroupState.decode(fourth.encode()));
    LogCompaction.GroupState both = third.with(third.state().withLeasePromise(true));
    assertEquals(both, LogCompaction.GroupState.decode(both.encode()));
  }

  private static String hex(LogCompaction.GroupState kept) {
    return kept.encode().toHex();
  }

  private long limit(long entriesKept) {
    RaftInitialState start =
        new RaftInitialState(
            SELF,
            new Membership(List.of(SELF, new NodeId(2), new NodeId(3)), List.of()),
            new HardState(1, null, APPLIED),
            SnapshotPoint.ZERO,
            List.of(new TermRun(1, 1)),
            APPLIED,
            HybridTime.ofMillis(1),
            APPLIED,
            RaftInitialState.Standing.WHOLE,
            null,
            RaftConfig.defaults(),
            1);
    LogCompaction.GroupState kept =
        new LogCompaction.GroupState(start.hardState(), start.snapshot());
    return new LogCompaction(host, kept, entriesKept)
        .limit(new Raft(start, new Now(0, 0), new ArrayList<>()));
  }
}

package dev.gamut.replication.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.replication.raft.ProposalInbox.EntryTimes;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.replication.raft.message.RaftInitialState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EntryTimesTest {
  private static final long SECOND = 1_000_000_000L;
  private static final long HOUR_MILLIS = 3_600_000;
  private static final NodeId SELF = new NodeId(1);

  /// The time of the entry that a lone leader adds `seconds` after it was elected, to a log whose
  /// last time was `last`.
  private static HybridTime timeAfter(long seconds, HybridTime last) {
    RaftConfig config = RaftConfig.defaults();
    RaftInitialState start =
        RaftInitialState.empty(SELF, new Membership(List.of(SELF), List.of()), config, 1);
    RaftState state = new RaftState(start, new Now(0, HOUR_MILLIS));
    state.effects = new ArrayList<>();
    state.log.append(new Entry(1, 0, last, Entry.Kind.NOOP, Bytes.EMPTY));
    EntryTimes times = new EntryTimes(state);
    times.beginLeading();
    state.now = new Now(seconds * SECOND, HOUR_MILLIS + seconds * 1_000);
    return times.next();
  }

  @Test
  void entriesHaveTheTimeOfDay() {
    HybridTime earlier = HybridTime.ofMillis(HOUR_MILLIS - 5);
    assertEquals(HybridTime.ofMillis(HOUR_MILLIS + 10_000), timeAfter(10, earlier));
  }

  @Test
  void aLogFromTheFutureRunsAtHalfSpeedUntilItsTimeHasCome() {
    HybridTime future = HybridTime.ofMillis(2 * HOUR_MILLIS);
    assertEquals(future.next(0), timeAfter(0, future));
    assertEquals(HybridTime.ofMillis(2 * HOUR_MILLIS + 5_000), timeAfter(10, future));
    assertEquals(HybridTime.ofMillis(4 * HOUR_MILLIS), timeAfter(3 * 3_600, future));
  }
}

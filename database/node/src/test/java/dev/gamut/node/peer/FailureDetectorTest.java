package dev.gamut.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.NodeId;
import dev.gamut.io.StepLoop;
import dev.gamut.replication.raft.message.RaftConfig;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class FailureDetectorTest {
  private static final NodeId TWO = new NodeId(2);
  private static final long MILLI = 1_000_000;
  private static final long BEAT = RaftConfig.defaults().heartbeatNanos();

  private final StepLoop loop = new StepLoop();
  private final List<NodeId> silent = new ArrayList<>();
  private int told;
  private final FailureDetector detector =
      new FailureDetector(
          RaftConfig.defaults(),
          loop,
          loop,
          new FailureDetector.Others() {
            @Override
            public void sendHeartbeats() {
              told++;
            }

            @Override
            public void becameUnresponsive(NodeId peer) {
              silent.add(peer);
            }
          });

  @BeforeEach
  void start() {
    detector.start();
    detector.contacted(TWO);
  }

  @Test
  void aSilentNodeIsReportedOnceAndSoonerThanAnElectionTimeout() {
    loop.pass(450 * MILLI);
    assertEquals(List.of(), silent);
    loop.pass(150 * MILLI);
    assertEquals(List.of(TWO), silent);
    loop.pass(10_000 * MILLI);
    assertEquals(List.of(TWO), silent);
  }

  @Test
  void aNodeThatSpeaksAgainMayFallSilentAgain() {
    loop.pass(5_000 * MILLI);
    detector.contacted(TWO);
    loop.pass(600 * MILLI);
    assertEquals(List.of(TWO, TWO), silent);
  }

  @Test
  void othersAreToldTwiceAHeartbeatThatThisNodeRuns() {
    loop.pass(5 * BEAT + MILLI);
    assertEquals(10, told);
  }

  @Test
  void aNodeThatStoodStillItselfBlamesNobody() {
    loop.pass(300 * MILLI);
    loop.standStill(5_000 * MILLI);
    loop.pass(50 * MILLI);
    assertEquals(List.of(), silent);
    loop.pass(200 * MILLI);
    assertEquals(List.of(TWO), silent);
  }

  @Test
  void aNodeThatPausesNowAndThenIsAllowedTo() {
    loop.pass(460 * MILLI);
    detector.contacted(TWO);
    loop.pass(640 * MILLI);
    assertEquals(List.of(), silent);
    loop.pass(100 * MILLI);
    assertEquals(List.of(TWO), silent);
  }

  @Test
  void aPauseIsForgottenAfterAMinute() {
    loop.pass(400 * MILLI);
    for (int second = 0; second < 600; second++) {
      detector.contacted(TWO);
      loop.pass(100 * MILLI);
    }
    detector.contacted(TWO);
    loop.pass(600 * MILLI);
    assertEquals(List.of(TWO), silent);
  }
}

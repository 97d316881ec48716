package dev.gamut.node.strategy.consensus;

import static dev.gamut.node.strategy.consensus.RaftReplicaFixture.ID;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Outcome;
import dev.gamut.model.StrategyKind;
import dev.gamut.node.Requests;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A new leader's log can contain unapplied writes that count toward a client's outcome limit.
final class InheritedWritesTest {
  private static final int LIMIT = 8;
  private static final int INHERITED = 6;
  private static final long CLIENT = 9;
  private static final Operation PUT = Requests.put(Bytes.utf8("k"), "v");

  private final RaftReplicaFixture node = new RaftReplicaFixture();
  private final List<Result> answers = new ArrayList<>();

  @Test
  void aNewLeaderKeepsRoomForTheWriteThatReleasesOutcomes() throws MalformedException {
    becomeLeader();
    write(INHERITED + 1, 1);
    write(INHERITED + 2, 1);
    List<Result> early = List.copyOf(answers);
    node.acknowledgeAll();
    write(INHERITED + 3, INHERITED + 3);
    node.acknowledgeAll();
    Result.Written last = assertInstanceOf(Result.Written.class, answers.getLast());
    assertInstanceOf(Outcome.Applied.class, last.outcome());
    assertEquals(
        List.of(Result.Reason.OVERLOADED, Result.Reason.OVERLOADED),
        early.stream().map(each -> ((Result.Refused) each).reason()).toList());
  }

  private void becomeLeader() throws MalformedException {
    ReplicaLimits limits = ReplicaLimits.DEFAULT.withUnfinishedWrites(LIMIT);
    node.start(StrategyKind.CONSENSUS, node.newTable(limits));
    List<Entry> entries = new ArrayList<>();
    for (int index = 1; index <= INHERITED; index++) {
      Bytes command = new Command(1, Requests.name(CLIENT, index, 1), PUT).encode();
      entries.add(new Entry(index, 1, HybridTime.ofMillis(index), Entry.Kind.COMMAND, command));
    }
    node.receive(new RaftMessage.AppendEntries(1, 0, 0, 0, 0, HybridTime.ZERO, entries));
    node.elect();
  }

  private void write(long sequence, long lowestUnfinished) {
    Requests named = Requests.to(ID).named(Requests.name(CLIENT, sequence, lowestUnfinished));
    node.handle(named.asks(PUT), answers);
  }
}

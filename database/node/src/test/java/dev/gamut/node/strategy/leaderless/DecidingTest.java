package dev.gamut.node.strategy.leaderless;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.Receipt;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.Requests;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.protocol.paxos.AcceptorState;
import dev.gamut.protocol.paxos.Ballot;
import dev.gamut.protocol.paxos.PaxosCodec;
import dev.gamut.protocol.paxos.PaxosMessage;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What becomes of values that a decided write supersedes.
final class DecidingTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId C = new NodeId(2);
  private static final NodeId D = new NodeId(3);
  private static final PartitionId ID = new PartitionId(7);
  private static final Bytes PLACE = Key.of("k").place(PartitionBy.RANGE);

  private static final PartitionDescriptor DESCRIPTOR =
      new PartitionDescriptor(
          ID,
          new TableId(1),
          PartitionDescriptor.FIRST_EPOCH,
          1,
          Bytes.EMPTY,
          null,
          List.of(SELF, C, D),
          new PartitionDescriptor.Peers(List.of(), List.of(1L, 2L, 3L)));

  private static final TableSpec TABLE =
      new TableSpec(
          "t",
          StrategyKind.LEADERLESS,
          PartitionBy.RANGE,
          1,
          3,
          List.of(),
          new Quorums(2, 2, false, ConflictPolicy.LAST_WRITER_WINS));

  /// A write under a condition that nobody waits for.
  private record Written(Request request, long deadlineNanos) implements NodeCall {
    @Override
    public void answer(Result result, @Nullable Receipt receipt) {}
  }

  private record Reading(Request request, List<Result> answers) implements NodeCall {
    @Override
    public long deadlineNanos() {
      return Long.MAX_VALUE;
    }

    @Override
    public void answer(Result result, @Nullable Receipt receipt) {
      answers.add(result);
    }
  }

  private static Item held(long origin, long millis) {
    Version version = new Version(HybridTime.ofMillis(millis), new Dot(origin, 1));
    Value value = Value.bytes(Bytes.utf8("of " + origin));
    return new Item(List.of(new Item.Sibling(version, value)), Frontier.EMPTY);
  }

  /// The last that a replica was asked by Paxos.
  private static PaxosMessage asked(LoneHome home, NodeId to) throws MalformedException {
    for (LoneReplicaHost.Sent sent : List.copyOf(home.host.sent).reversed()) {
      ByteReader in = new ByteReader(sent.body());
      if (sent.to().equals(to) && in.u8() == LoneHome.PAXOS) {
        return PaxosCodec.read(in);
      }
    }
    throw new AssertionError(to + " was not asked");
  }

  private static void answers(LoneHome home, NodeId from, PaxosMessage answer)
      throws MalformedException {
    home.receive(from, out -> PaxosCodec.write(out.u8(LoneHome.PAXOS), answer));
  }

  private static void promises(LoneHome home, NodeId from, Bytes view) throws MalformedException {
    PaxosMessage.Prepare asked = assertInstanceOf(PaxosMessage.Prepare.class, asked(home, from));
    Ballot ballot = asked.ballot();
    AcceptorState promised = new AcceptorState(ballot, Ballot.NONE, Bytes.EMPTY, Ballot.NONE);
    answers(home, from, new PaxosMessage.Promise(asked.id(), ballot, promised, 0, view));
  }

  private static void supersedeTwoThatHadNotSeenEachOther() throws MalformedException {
    LoneHome home = new LoneHome(SELF, DESCRIPTOR, TABLE);
    Operation.Put put =
        new Operation.Put(PLACE, new Condition.Present(), Value.bytes(Bytes.utf8("new")));
    home.replica().handle(new Written(Requests.to(ID).asks(put), Long.MAX_VALUE));
    promises(home, C, held(2, 1_000_000).encode());
    promises(home, D, held(3, 1_000_001).encode());
    home.pass();
    List<Dot> lost = new ArrayList<>();
    home.machine
        .ledger()
        .read(
            new Operation.GetConflicts(ID, null, Long.MAX_VALUE, 10, 1 << 16),
            result -> {
              for (Result.ConflictEntry noted : ((Result.ConflictsResult) result).conflicts()) {
                lost.add(noted.value().lost().dot());
              }
            });
    assertEquals(List.of(new Dot(2, 1)), lost, "the earlier was overwritten unseen");
  }

  @Test
  void whatAQuorumShowsBesideTheLatestIsNotedByWhoSupersedesIt() throws MalformedException {
    supersedeTwoThatHadNotSeenEachOther();
  }

  @Test
  void aReadSeesThePlainWriteThatThisReplicaLacksAlthoughItDecidedTheLast()
      throws MalformedException {
    LoneHome home = new LoneHome(SELF, DESCRIPTOR, TABLE);
    Operation.Put put =
        new Operation.Put(PLACE, new Condition.Absent(), Value.bytes(Bytes.utf8("old")));
    home.replica().handle(new Written(Requests.to(ID).asks(put), Long.MAX_VALUE));
    promises(home, C, Item.NOTHING.encode());
    promises(home, D, Item.NOTHING.encode());
    home.pass();
    PaxosMessage.Accept accept = assertInstanceOf(PaxosMessage.Accept.class, asked(home, C));
    answers(home, C, new PaxosMessage.Accepted(accept.id(), accept.ballot()));
    home.pass();
    Reading read = new Reading(Requests.to(ID).asks(new Operation.Get(PLACE)), new ArrayList<>());
    home.replica().handle(read);
    Item written = held(2, 1_000_000_000);
    promises(home, C, written.encode());
    promises(home, D, written.encode());
    Result.Found found = assertInstanceOf(Result.Found.class, read.answers().getFirst());
    assertEquals(written.siblings(), found.item().siblings());
  }

  /// Proposes a write, and learns from the promises of the next ballot that another proposer has
  /// decided it. Returns whether the replica then has that write.
  ///
  /// @param aheadMillis how far ahead of this node's clock the other replicas' next write is
  private static boolean learnsOwnWriteFromPromises(long aheadMillis) throws MalformedException {
    LoneHome home = new LoneHome(SELF, DESCRIPTOR, TABLE);
    Reading call = asks(home, 1, new Operation.Put(PLACE, new Condition.Absent(), Value.text("v")));
    promises(home, C, Item.NOTHING.encode());
    promises(home, D, Item.NOTHING.encode());
    home.pass();
    PaxosMessage.Accept accept = assertInstanceOf(PaxosMessage.Accept.class, asked(home, C));
    Ballot decided = new Ballot(accept.ballot().round() + 1, 2L << 32);
    for (NodeId node : List.of(C, D)) {
      answers(home, node, new PaxosMessage.Refused(accept.id(), accept.ballot(), decided));
    }
    home.pass();
    Dot own = new Dot(1, 1);
    Item later = held(2, home.host.wallMillis() + aheadMillis).fill(Frontier.of(own));
    PaxosMessage.Prepare again = assertInstanceOf(PaxosMessage.Prepare.class, asked(home, C));
    AcceptorState state = new AcceptorState(again.ballot(), Ballot.NONE, Bytes.EMPTY, decided);
    for (NodeId node : List.of(C, D)) {
      answers(
          home,
          node,
          new PaxosMessage.Promise(again.id(), again.ballot(), state, 0, later.encode()));
    }
    home.pass();
    assertInstanceOf(Outcome.Applied.class, outcome(call));
    return home.machine.seen().covers(own);
  }

  @Test
  void aProposerStoresItsWriteThatAnotherProposerDecided() throws MalformedException {
    assertTrue(learnsOwnWriteFromPromises(0));
  }

  @Test
  void aProposerDoesNotStoreAnItemFromTheFuture() throws MalformedException {
    assertFalse(learnsOwnWriteFromPromises(3_600_000));
  }

  /// A caller's write, numbered, as it comes over HTTP: it does not say whether it repeats one.
  private static Reading asks(LoneHome home, long number, Operation.Write write) {
    Request request =
        Requests.to(ID).named(new OperationId(7, number, 1, Requests.NEVER)).asks(write);
    Reading call = new Reading(request, new ArrayList<>());
    home.replica().handle(call);
    return call;
  }

  /// The second replica promises and accepts whatever it is asked, and holds nothing.
  private static void decideAll(LoneHome home) throws MalformedException {
    for (int i = 0; i < 12; i++) {
      home.pass();
      List<LoneReplicaHost.Sent> sent = List.copyOf(home.host.sent);
      home.host.sent.clear();
      for (LoneReplicaHost.Sent each : sent) {
        ByteReader in = new ByteReader(each.body());
        if (each.to().equals(C) && in.u8() == LoneHome.PAXOS) {
          switch (PaxosCodec.read(in)) {
            case PaxosMessage.Prepare(long id, _, Ballot ballot) ->
                answers(
                    home,
                    C,
                    new PaxosMessage.Promise(
                        id,
                        ballot,
                        new AcceptorState(ballot, Ballot.NONE, Bytes.EMPTY, Ballot.NONE),
                        0,
                        Item.NOTHING.encode()));
            case PaxosMessage.Accept(long id, _, Ballot ballot, _, _) ->
                answers(home, C, new PaxosMessage.Accepted(id, ballot));
            default -> {}
          }
        }
      }
    }
  }

  private static Outcome outcome(Reading call) {
    return assertInstanceOf(Result.Written.class, call.answers().getFirst()).outcome();
  }

  private static void repeatWhatWasReplaced() throws MalformedException {
    LoneHome home = new LoneHome(SELF, DESCRIPTOR, TABLE);
    Operation.Put claim = new Operation.Put(PLACE, new Condition.Absent(), Value.text("mine"));
    Reading first = asks(home, 1, claim);
    Reading released = asks(home, 2, new Operation.Delete(PLACE, new Condition.Present()));
    Reading again = asks(home, 1, claim);
    decideAll(home);
    assertInstanceOf(Outcome.Applied.class, outcome(released));
    assertEquals(outcome(first), outcome(again), "a retry has the first outcome");
  }

  @Test
  void aWriteThatWasDecidedAndReplacedWhileItsRepetitionWaitedIsNotDecidedAgain()
      throws MalformedException {
    repeatWhatWasReplaced();
  }

  @Test
  void toDecideItAgainIsFound() {
    assertDetected(
        Defect.DECIDE_REPETITION_AGAIN,
        "a retry has the first outcome",
        DecidingTest::repeatWhatWasReplaced);
  }

  @Test
  void anotherWriteWithTheIdOfOneThatWasDecidedWhileItWaitedIsRefused() throws MalformedException {
    LoneHome home = new LoneHome(SELF, DESCRIPTOR, TABLE);
    asks(home, 1, new Operation.Put(PLACE, new Condition.Absent(), Value.text("one")));
    Reading other =
        asks(home, 1, new Operation.Put(PLACE, new Condition.Present(), Value.text("other")));
    decideAll(home);
    assertEquals(
        Result.Reason.OPERATION_ID_REUSED,
        assertInstanceOf(Result.Refused.class, other.answers().getFirst()).reason());
  }

  @Test
  void notToNoteItIsFound() {
    assertDetected(
        Defect.DECIDE_WITHOUT_LEDGER,
        "the earlier was overwritten unseen",
        DecidingTest::supersedeTwoThatHadNotSeenEachOther);
  }
}

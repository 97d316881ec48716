package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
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
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.Requests;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.paxos.AcceptorState;
import dev.gamut.replication.paxos.Ballot;
import dev.gamut.replication.paxos.PaxosCodec;
import dev.gamut.replication.paxos.PaxosMessage;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What becomes of values that a decided write supersedes.
final class DecidingTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId C = new NodeId(2);
  private static final NodeId D = new NodeId(3);
  private static final PartitionId ID = new PartitionId(7);
  private static final Bytes PLACE = Key.of("k").encodedKey(PartitionBy.RANGE);

  /// The dot of this replica's first write.
  private static final Dot OWN = new Dot(1, 1);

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

  @Test
  void whatAQuorumShowsBesideTheLatestIsNotedByWhoSupersedesIt() throws MalformedException {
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

  @Test
  void aSessionsReadSeesItsPastEvenIfTheOtherReplicasPromiseFirst() throws MalformedException {
    LoneHome home = new LoneHome(SELF, DESCRIPTOR, TABLE);
    Operation put = Requests.put(PLACE, "own");
    home.replica()
        .handle(new Written(Requests.to(ID).asks(put, Level.OF_TABLE, 1), Long.MAX_VALUE));
    home.pass();
    Bytes session = new SessionNeed(HybridTime.ZERO, SessionMark.NONE.and(OWN)).encode();
    Request get = Requests.to(ID).asks(new Operation.Get(PLACE), Level.LINEARIZABLE, 0, session);
    Reading read = new Reading(get, new ArrayList<>());
    home.replica().handle(read);
    promises(home, C, Item.NOTHING.encode());
    promises(home, D, Item.NOTHING.encode());
    assertEquals(List.of(), read.answers(), "the read must store its result on a quorum first");
    ByteReader sent = new ByteReader(List.copyOf(home.host.sent).getLast().body());
    assertEquals(LeaderlessReplica.PLAIN, sent.u8());
    var repair = assertInstanceOf(LeaderlessMessage.Repair.class, LeaderlessCodec.read(sent));
    assertEquals(OWN, repair.transferred().item().single().dot());
  }

  /// Proposes a write, which is preempted by another proposer's ballot. The promises of the next
  /// ballot show `view`.
  private static Reading preempt(LoneHome home, Item view) throws MalformedException {
    Reading call =
        asks(home, 1, new Operation.Put(PLACE, new Condition.Present(), Value.text("v")));
    promises(home, C, held(3, 1).encode());
    promises(home, D, held(3, 1).encode());
    home.pass();
    PaxosMessage.Accept accept = assertInstanceOf(PaxosMessage.Accept.class, asked(home, C));
    Ballot decided = new Ballot(accept.ballot().round() + 1, 2L << 32);
    for (NodeId node : List.of(C, D)) {
      answers(home, node, new PaxosMessage.Refused(accept.id(), accept.ballot(), decided));
    }
    home.pass();
    promiseAfterDecision(home, view);
    return call;
  }

  private static void promiseAfterDecision(LoneHome home, Item view) throws MalformedException {
    PaxosMessage.Prepare prepare = assertInstanceOf(PaxosMessage.Prepare.class, asked(home, C));
    Ballot ballot = prepare.ballot();
    Ballot decided = new Ballot(ballot.round() - 1, 2L << 32);
    AcceptorState state = new AcceptorState(ballot, Ballot.NONE, Bytes.EMPTY, decided);
    for (NodeId node : List.of(C, D)) {
      answers(home, node, new PaxosMessage.Promise(prepare.id(), ballot, state, 0, view.encode()));
    }
    home.pass();
  }

  /// Returns an item that has superseded this replica's first write.
  private static Item superseding(LoneHome home, long aheadMillis) {
    return held(2, home.host.wallMillis() + aheadMillis).fill(Frontier.of(OWN));
  }

  @Test
  void aProposerStoresItsWriteThatAnotherProposerDecided() throws MalformedException {
    LoneHome home = new LoneHome(SELF, DESCRIPTOR, TABLE);
    Reading call = preempt(home, superseding(home, 0));
    assertInstanceOf(Outcome.Applied.class, outcome(call));
    assertTrue(home.machine.seen().covers(OWN));
  }

  @Test
  void beforeTheUpgradeAProposerStoresAnItemFromTheFutureOnlyOnceItsTimeHasCome()
      throws MalformedException {
    LoneHome home = new LoneHome(SELF, DESCRIPTOR, TABLE);
    home.host.clusterVersion = ClusterVersion.V0_5;
    Item future = superseding(home, 5_000);
    Reading call = preempt(home, future);
    assertEquals(List.of(), call.answers(), "only one replica is known to have the write");
    for (LoneReplicaHost.Sent sent : List.copyOf(home.host.sent)) {
      ByteReader in = new ByteReader(sent.body());
      if (in.u8() == LoneHome.PLAIN) {
        respond(home, sent.to(), LeaderlessCodec.read(in));
      }
    }
    assertInstanceOf(Outcome.Applied.class, outcome(call));
    assertFalse(home.machine.seen().covers(OWN));

    for (int i = 0; i < 60; i++) {
      home.pass();
    }
    promiseAfterDecision(home, future);
    assertTrue(home.machine.seen().covers(OWN));
  }

  @Test
  void beforeTheUpgradeARepeatedProposalDoesNotAdoptATimestampFromTheFuture()
      throws MalformedException {
    LoneHome home = new LoneHome(SELF, DESCRIPTOR, TABLE);
    home.host.clusterVersion = ClusterVersion.V0_5;
    Item future = held(2, home.host.wallMillis() + 3_600_000);
    Reading call = preempt(home, future);

    Bytes otherKey = Key.of("other").encodedKey(PartitionBy.RANGE);
    Reading other =
        asks(home, 2, new Operation.Put(otherKey, new Condition.Absent(), Value.text("v")));
    decideAll(home);
    assertInstanceOf(Outcome.Applied.class, outcome(other));
    assertInstanceOf(Outcome.Unknown.class, outcome(call));
  }

  @Test
  void scansThatWaitForTheSameProposalCompleteItOnce() throws MalformedException {
    LoneHome home = new LoneHome(SELF, DESCRIPTOR, TABLE);
    acceptProposal(home, PLACE, 1);
    List<Result> pages = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      scan(home, pages);
    }

    assertEquals(1, decideAll(home).size(), "ballots with a proposal");
    assertEquals(5, pages.size());
    for (Result page : pages) {
      assertTrue(assertInstanceOf(Result.ReplicaPage.class, page).isSettled());
    }
  }

  @Test
  void aScanWaitsForAProposalThatOthersHavePushedOffItsPage() throws MalformedException {
    LoneHome home = new LoneHome(SELF, DESCRIPTOR, TABLE);
    acceptProposal(home, PLACE, 1);
    List<Result> pages = new ArrayList<>();
    scan(home, pages);
    home.pass();
    acceptProposal(home, Key.of("a").encodedKey(PartitionBy.RANGE), 300 << 10);
    home.pass();
    assertEquals(List.of(), pages);
    decideAll(home);
    assertTrue(assertInstanceOf(Result.ReplicaPage.class, pages.getFirst()).isSettled());
  }

  @Test
  void writesThatTimedOutInTheQueueDoNotDelayTheNextOne() throws MalformedException {
    LoneHome home = new LoneHome(SELF, DESCRIPTOR, TABLE);
    Operation.Put put = new Operation.Put(PLACE, new Condition.Absent(), Value.text("v"));
    for (int i = 0; i < 100; i++) {
      home.replica().handle(new Written(Requests.to(ID).asks(put), home.host.monotonicNanos() + 1));
    }
    home.pass();
    Reading next = asks(home, 1, put);
    decideAll(home);
    assertEquals(1, next.answers().size(), "responses");
    assertInstanceOf(Outcome.Applied.class, outcome(next));
  }

  /// Makes the replica accept a proposal whose proposer then fails.
  private static void acceptProposal(LoneHome home, Bytes key, int valueSize)
      throws MalformedException {
    Ballot ballot = new Ballot(1, 3L << 32);
    Version version = new Version(HybridTime.ofMillis(1), new Dot(3, valueSize));
    TransferredItem item =
        TransferredItem.of(key, Item.of(version, Value.text("v".repeat(valueSize))));
    Bytes proposal = new LeaderlessLogRecord.Merge(List.of(item)).encode();
    answers(home, D, new PaxosMessage.Accept(1, key, ballot, ballot, proposal));
    home.pass();
  }

  /// Starts a scan like that of a backup.
  private static void scan(LoneHome home, List<Result> pages) {
    Operation scan = new Operation.ScanReplica(Bytes.EMPTY, 10, 1 << 16, true);
    home.replica().handle(new Reading(Requests.to(ID).asks(scan), pages));
  }

  /// A caller's write, numbered, as it comes over HTTP: it does not say whether it repeats one.
  private static Reading asks(LoneHome home, long number, Operation.Write write) {
    Request request =
        Requests.to(ID).named(new OperationId(7, number, 1, Requests.NEVER)).asks(write);
    Reading call = new Reading(request, new ArrayList<>());
    home.replica().handle(call);
    return call;
  }

  /// The second replica promises and accepts whatever it is asked, and holds nothing. Returns the
  /// ballots that it accepted.
  private static Set<Ballot> decideAll(LoneHome home) throws MalformedException {
    Set<Ballot> accepted = new HashSet<>();
    for (int i = 0; i < 12; i++) {
      home.pass();
      List<LoneReplicaHost.Sent> sent = List.copyOf(home.host.sent);
      home.host.sent.clear();
      for (LoneReplicaHost.Sent each : sent) {
        ByteReader in = new ByteReader(each.body());
        if (!each.to().equals(C)) {
          continue;
        }
        if (in.u8() == LoneHome.PLAIN) {
          respond(home, C, LeaderlessCodec.read(in));
        } else {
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
            case PaxosMessage.Accept(long id, _, Ballot ballot, _, _) -> {
              accepted.add(ballot);
              answers(home, C, new PaxosMessage.Accepted(id, ballot));
            }
            default -> {}
          }
        }
      }
    }
    return accepted;
  }

  private static void respond(LoneHome home, NodeId from, LeaderlessMessage request)
      throws MalformedException {
    LeaderlessMessage response =
        switch (request) {
          case LeaderlessMessage.ItemRequest(long id, _) ->
              new LeaderlessMessage.ItemResponse(id, Item.NOTHING);
          case LeaderlessMessage.Repair(long id, _) -> new LeaderlessMessage.WriteResponse(id);
          default -> null;
        };
    if (response != null) {
      home.receive(from, out -> LeaderlessCodec.write(out.u8(LoneHome.PLAIN), response));
    }
  }

  private static Outcome outcome(Reading call) {
    return assertInstanceOf(Result.Written.class, call.answers().getFirst()).outcome();
  }

  @Test
  void aWriteThatWasDecidedAndReplacedWhileItsRepetitionWaitedIsNotDecidedAgain()
      throws MalformedException {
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
}

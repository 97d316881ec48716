package dev.gamut.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.replication.paxos.Ballot;
import dev.gamut.replication.paxos.PaxosCodec;
import dev.gamut.replication.paxos.PaxosMessage;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What a node takes and refuses of requests to leaderless tables.
final class LeaderlessRequestsTest {
  private LoneNode lone;

  @BeforeEach
  void start() throws IOException {
    lone = LoneNode.started();
  }

  private PartitionDescriptor table(String name, StrategyKind strategy) {
    return lone.table(new TableSpec(name, strategy, PartitionBy.RANGE, 1, 1, List.of())).getFirst();
  }

  private static Requests to(PartitionDescriptor partition) {
    return Requests.to(partition.id()).at(partition.epoch());
  }

  private static Bytes encodedKey(String key) {
    return Key.of(key).encodedKey(PartitionBy.RANGE);
  }

  private static void assertRefused(Result.Reason reason, Result result) {
    Result.Refused refused = assertInstanceOf(Result.Refused.class, result);
    assertEquals(reason, refused.reason(), refused.message());
  }

  private static void assertApplied(Result result) {
    Result.Written written = assertInstanceOf(Result.Written.class, result);
    assertInstanceOf(Outcome.Applied.class, written.outcome());
  }

  @Test
  void anotherWriteWithAUsedIdIsRefusedAndARepetitionIsNot() {
    PartitionDescriptor carts = table("carts", StrategyKind.LEADERLESS);
    Requests write = to(carts).named(lone.nextName());
    Result first = lone.askAt(write, Requests.put(encodedKey("a"), "1"), Level.OF_TABLE, 1);
    assertApplied(first);
    Operation delete = new Operation.Delete(encodedKey("a"), new Condition.Always());
    Operation swap =
        new Operation.Put(encodedKey("a"), new Condition.Present(), Value.bytes(Bytes.utf8("2")));
    for (Operation other : List.of(Requests.put(encodedKey("a"), "2"), delete, swap)) {
      assertRefused(Result.Reason.OPERATION_ID_REUSED, lone.askAt(write, other, Level.OF_TABLE, 0));
    }
    assertEquals(first, lone.askAt(write, Requests.put(encodedKey("a"), "1"), Level.OF_TABLE, 1));
  }

  /// Callers over HTTP do not say that they repeat it.
  @Test
  void theConditionOfARepeatedWriteIsNotJudgedAgain() {
    PartitionDescriptor carts = table("carts", StrategyKind.LEADERLESS);
    Requests write = to(carts).named(lone.nextName());
    Operation create =
        new Operation.Put(encodedKey("a"), new Condition.Absent(), Value.bytes(Bytes.utf8("1")));
    Result first = lone.askAt(write, create, Level.OF_TABLE, 0);
    assertApplied(first);
    Operation delete = new Operation.Delete(encodedKey("a"), new Condition.Present());
    assertApplied(lone.askAt(to(carts).named(lone.nextName()), delete, Level.OF_TABLE, 0));
    assertEquals(first, lone.askAt(write, create, Level.OF_TABLE, 0));
  }

  @Test
  void aQuorumIsForLeaderlessTablesAndWithinTheirReplicas() {
    Operation get = new Operation.Get(encodedKey("a"));
    Operation put = Requests.put(encodedKey("a"), "1");
    PartitionDescriptor ordered = table("t", StrategyKind.CONSENSUS);
    assertRefused(Result.Reason.BAD_REQUEST, lone.askAt(to(ordered), get, Level.OF_TABLE, 1));
    PartitionDescriptor carts = table("carts", StrategyKind.LEADERLESS);
    Requests write = to(carts);
    assertApplied(lone.askAt(write.named(lone.nextName()), put, Level.OF_TABLE, 1));
    assertInstanceOf(Result.Found.class, lone.askAt(write, get, Level.OF_TABLE, 1));
    Result wide = lone.askAt(write.named(lone.nextName()), put, Level.OF_TABLE, 2);
    assertRefused(Result.Reason.BAD_REQUEST, wide);
    assertEquals(
        "invalid quorum 2 for 1 replicas: specify 1 to 1",
        assertInstanceOf(Result.Refused.class, wide).message());
    assertRefused(Result.Reason.BAD_REQUEST, lone.askAt(write, get, Level.OF_TABLE, 2));
  }

  @Test
  void aDecisionTakesNoQuorumOfItsOwn() {
    Requests carts = to(table("carts", StrategyKind.LEADERLESS));
    Operation get = new Operation.Get(encodedKey("a"));
    assertRefused(Result.Reason.BAD_REQUEST, lone.askAt(carts, get, Level.linearizable(), 1));
    assertInstanceOf(Result.Missing.class, lone.askAt(carts, get, Level.linearizable()));
    Operation absent =
        new Operation.Put(encodedKey("a"), new Condition.Absent(), Value.bytes(Bytes.utf8("1")));
    assertApplied(lone.askAt(carts.named(lone.nextName()), absent, Level.OF_TABLE));
    Result again = lone.askAt(carts.named(lone.nextName()), absent, Level.OF_TABLE);
    assertInstanceOf(
        Outcome.Rejected.class, assertInstanceOf(Result.Written.class, again).outcome());
  }

  /// A peer's bytes are no reason to end the node.
  @Test
  void aProposalThatCannotBeReadIsDropped() {
    PartitionDescriptor carts = table("carts", StrategyKind.LEADERLESS);
    ByteWriter out = new ByteWriter().u8(1);
    PaxosCodec.write(
        out,
        new PaxosMessage.Accept(
            1, encodedKey("a"), new Ballot(9, 9), new Ballot(9, 9), Bytes.utf8("nonsense")));
    // The node itself accepts replica messages only from peers that it has admitted.
    lone.loop.post(
        () ->
            lone.node
                .shards()
                .first()
                .receive(new NodeId(2), carts.id(), carts.epoch(), out.take()));
    assertInstanceOf(
        Result.Missing.class,
        lone.askAt(to(carts), new Operation.Get(encodedKey("a")), Level.linearizable()));
    assertEquals(List.of(), lone.fatal);
    assertTrue(
        lone.events.stream().anyMatch(event -> event.contains("message-dropped")),
        lone.events::toString);
  }

  @Test
  void aScanOfALeaderlessTablePromisesWhatOneReplicaCan() {
    Requests carts = to(table("carts", StrategyKind.LEADERLESS));
    assertApplied(
        lone.askAt(
            carts.named(lone.nextName()), Requests.put(encodedKey("a"), "1"), Level.OF_TABLE));
    Operation scan = new Operation.Scan(Bytes.EMPTY, null, Bytes.EMPTY, 10, 1_000);
    assertRefused(Result.Reason.LEVEL_NOT_OFFERED, lone.askAt(carts, scan, Level.regular()));
    assertRefused(Result.Reason.LEVEL_NOT_OFFERED, lone.askAt(carts, scan, Level.atomic()));
    Level chain = Level.regular().orElse(Level.eventual());
    assertRefused(Result.Reason.LEVEL_NOT_OFFERED, lone.askAt(carts, scan, chain));
    assertRefused(Result.Reason.LEVEL_NOT_OFFERED, lone.askAt(carts, scan, Level.linearizable()));
    Result given = lone.askAt(carts, scan, Level.OF_TABLE);
    assertEquals(1, assertInstanceOf(Result.Page.class, given).items().size());
    Operation delete = new Operation.Delete(encodedKey("a"), new Condition.Always());
    assertApplied(lone.askAt(carts.named(lone.nextName()), delete, Level.OF_TABLE));
    given = lone.askAt(carts, scan, Level.eventual());
    assertEquals(List.of(), assertInstanceOf(Result.Page.class, given).items());
  }

  @Test
  void onlyStrictQuorumsOfLeaderlessTablesReadAtomically() {
    Operation get = new Operation.Get(encodedKey("a"));
    Requests carts = to(table("carts", StrategyKind.LEADERLESS));
    assertInstanceOf(Result.Missing.class, lone.askAt(carts, get, Level.atomic()));
    Requests accounts = to(table("accounts", StrategyKind.CONSENSUS));
    assertRefused(Result.Reason.LEVEL_NOT_OFFERED, lone.askAt(accounts, get, Level.atomic()));
    Quorums quorums = new Quorums(1, 1, true, ConflictPolicy.SIBLINGS);
    TableSpec sloppy =
        new TableSpec("s", StrategyKind.LEADERLESS, PartitionBy.RANGE, 1, 1, List.of(), quorums);
    Result refused = lone.askAt(to(lone.table(sloppy).getFirst()), get, Level.atomic());
    assertRefused(Result.Reason.LEVEL_NOT_OFFERED, refused);
    assertEquals(
        "atomic is not for this table: with sloppy quorums, an acknowledged write may exist"
            + " only on handoff nodes; it offers [linearizable, session, eventual]",
        ((Result.Refused) refused).message());
  }

  @Test
  void aTableOfConditionalWritesOnlyTakesNoOthers() {
    Quorums quorums = Quorums.majorities(1).onlyConditional();
    TableSpec spec =
        new TableSpec(
            "stock", StrategyKind.LEADERLESS, PartitionBy.RANGE, 1, 1, List.of(), quorums);
    Requests stock = to(lone.table(spec).getFirst());
    Operation get = new Operation.Get(encodedKey("a"));
    Value value = Value.bytes(Bytes.utf8("1"));
    Context seen = new Context(Frontier.EMPTY, HybridTime.ZERO);
    for (Operation plain :
        List.of(
            Requests.put(encodedKey("a"), "1"),
            new Operation.Put(encodedKey("a"), new Condition.Seen(seen), value),
            new Operation.Delete(encodedKey("a"), new Condition.Always()))) {
      Result refused = lone.askAt(stock.named(lone.nextName()), plain, Level.OF_TABLE);
      assertRefused(Result.Reason.CONDITION_REQUIRED, refused);
    }
    assertInstanceOf(Result.Missing.class, lone.askAt(stock, get, Level.OF_TABLE));
    Operation absent = new Operation.Put(encodedKey("a"), new Condition.Absent(), value);
    assertApplied(lone.askAt(stock.named(lone.nextName()), absent, Level.OF_TABLE));
    for (Level level : List.of(Level.OF_TABLE, Level.linearizable(), Level.eventual())) {
      assertInstanceOf(Result.Found.class, lone.askAt(stock, get, level));
    }
    for (Level level : List.of(Level.atomic(), Level.regular())) {
      assertRefused(Result.Reason.LEVEL_NOT_OFFERED, lone.askAt(stock, get, level));
    }
    assertRefused(Result.Reason.BAD_REQUEST, lone.askAt(stock, get, Level.OF_TABLE, 1));
    Operation delete = new Operation.Delete(encodedKey("a"), new Condition.Present());
    assertApplied(lone.askAt(stock.named(lone.nextName()), delete, Level.OF_TABLE));
  }

  private Result conflicts(PartitionId partition) {
    return lone.askAt(
        Requests.to(partition),
        new Operation.GetConflicts(partition, null, Long.MAX_VALUE, 10, 1_000),
        Level.OF_TABLE);
  }

  @Test
  void onlyLeaderlessPartitionsThatAreHereHaveAConflictLedger() {
    PartitionDescriptor carts = table("carts", StrategyKind.LEADERLESS);
    assertEquals(new Result.ConflictsResult(List.of(), 0, 0, 0), conflicts(carts.id()));
    assertRefused(Result.Reason.BAD_REQUEST, conflicts(table("t", StrategyKind.CONSENSUS).id()));
    assertRefused(Result.Reason.BAD_REQUEST, conflicts(PartitionId.CATALOG));
    assertRefused(Result.Reason.STALE_EPOCH, conflicts(new PartitionId(999)));
    assertEquals(List.of(), lone.fatal);
  }

  @Test
  void anAmountThatIsSentAgainCountsOnce() {
    TableSpec spec =
        new TableSpec("likes", StrategyKind.LEADERLESS, PartitionBy.RANGE, 1, 1, List.of());
    Requests likes = to(lone.table(spec.counters()).getFirst());
    Requests first = likes.named(lone.nextName());
    assertEquals(List.of("2"), numbers(lone.askAt(first, add(2), Level.OF_TABLE, 0)));
    assertEquals(List.of("2"), numbers(lone.askAt(first, add(2), Level.OF_TABLE, 0)));
    assertRefused(Result.Reason.OPERATION_ID_REUSED, lone.askAt(first, add(3), Level.OF_TABLE, 0));
    Requests second = likes.named(lone.nextName());
    assertEquals(List.of("5"), numbers(lone.askAt(second, add(3), Level.OF_TABLE, 0)));
    Result found = lone.askAt(likes, new Operation.Get(encodedKey("a")), Level.OF_TABLE, 0);
    assertEquals(
        Value.document("5"), assertInstanceOf(Result.Found.class, found).item().single().value());
  }

  private static Operation add(long amount) {
    return new Operation.Update(encodedKey("a"), new Condition.Always(), Change.add(amount), 100);
  }

  private static List<String> numbers(Result result) {
    Outcome outcome = assertInstanceOf(Result.Written.class, result).outcome();
    return assertInstanceOf(Outcome.Changed.class, outcome).numbers();
  }
}

package dev.gamut.replication.leaderless.antientropy;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.base.Version;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Value;
import dev.gamut.replication.leaderless.DotSequences;
import dev.gamut.replication.leaderless.Leaderless;
import dev.gamut.replication.leaderless.antientropy.ConsistencyCheck.ConsistencyCheckResult;
import dev.gamut.replication.leaderless.merkle.ConsistencyCheckConfig;
import dev.gamut.replication.leaderless.merkle.MerkleBuckets;
import dev.gamut.replication.leaderless.merkle.MerkleKeyPage;
import dev.gamut.replication.leaderless.merkle.MerkleKeyPage.KeyHashes;
import dev.gamut.replication.leaderless.merkle.MerkleKeyQuery;
import dev.gamut.replication.leaderless.merkle.MerkleTree;
import dev.gamut.replication.leaderless.message.LeaderlessContinuation;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessTimer;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.LeaderlessInitialState;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The comparisons of one replica with another, step by step: this replica holds a value that the
/// other has seen and does not hold.
final class ConsistencyCheckTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);
  private static final Bytes PLACE = Bytes.utf8("k");
  private static final Dot DOT = new Dot(1, 1);
  private static final Item ITEM =
      Item.of(new Version(HybridTime.ofMillis(5), DOT), Value.bytes(Bytes.utf8("v")));

  /// What the other has seen beside it, perhaps a delete of it.
  private static final Dot OTHERS = new Dot(2, 1);

  private static final Frontier ALL = Frontier.of(DOT).with(OTHERS);
  private static final long SECOND = 1_000_000_000L;

  private final MerkleTree tree = newTree();
  private final Leaderless core =
      new Leaderless(
          new LeaderlessInitialState(
              new ReplicaSet(SELF, List.of(SELF, OTHER), List.of()),
              LeaderlessConfig.defaults(),
              new MergeRules(ConflictPolicy.SIBLINGS, 64, true),
              DotSequences.after(1, 1),
              HybridTime.ofMillis(900),
              true,
              Long.MIN_VALUE,
              100,
              tree));
  private long seconds = 1;
  private List<LeaderlessEffect> effects = new ArrayList<>();

  private static MerkleTree newTree() {
    return new MerkleTree(new MerkleBuckets(PartitionBy.RANGE, Bytes.EMPTY, null));
  }

  private static void build(MerkleTree tree, List<MerkleTree.Held> held) {
    tree.rebuild();
    tree.ask();
    tree.took(held, null);
  }

  private static MerkleKeyPage page(Frontier seen, Item item) {
    KeyHashes key = KeyHashes.of(PLACE, item);
    return new MerkleKeyPage(seen, seen, key == null ? List.of() : List.of(key), null);
  }

  private Now now() {
    return new Now(seconds * SECOND, seconds * 1_000);
  }

  private void start(Frontier seen) {
    core.start(seen, List.of(), now(), effects);
  }

  private void step(LeaderlessEvent event) {
    effects = new ArrayList<>();
    core.step(event, now(), effects);
  }

  private <T> T only(Class<T> type) {
    List<T> all = all(type);
    assertEquals(1, all.size(), () -> type + " in " + effects);
    return all.getFirst();
  }

  private <T> List<T> all(Class<T> type) {
    List<T> all = new ArrayList<>();
    for (LeaderlessEffect effect : effects) {
      Object what =
          effect instanceof LeaderlessEffect.Send(NodeId to, LeaderlessMessage message)
              ? message
              : effect;
      if (type.isInstance(what)) {
        all.add(type.cast(what));
      }
    }
    return all;
  }

  private void pass(int more) {
    seconds += more;
    step(new LeaderlessEvent.TimerFired(LeaderlessTimer.COMPARE));
  }

  private void receive(LeaderlessMessage message) {
    step(new LeaderlessEvent.Received(OTHER, message));
  }

  private void see(Frontier seen) {
    step(
        new LeaderlessEvent.Applied(
            new LeaderlessContinuation.Housekeeping(), null, seen, Frontier.EMPTY));
  }

  /// The looks, in which the other's hashes are those of nothing.
  private void looks(int count) {
    for (int i = 0; i < count; i++) {
      look(i == 0 ? 11 : 1);
    }
  }

  private void look(int afterSeconds) {
    pass(afterSeconds);
    LeaderlessMessage.MerkleTreeRequest asked = only(LeaderlessMessage.MerkleTreeRequest.class);
    MerkleTree others = newTree();
    build(others, List.of());
    receive(
        new LeaderlessMessage.MerkleTreeResponse(
            asked.id(), true, others.differing(asked.groups())));
  }

  /// Up to where the value is suspected.
  private void suspect() {
    looks(3);
    receive(new LeaderlessMessage.FrontierUpdate(ALL, HybridTime.ZERO));
    pass(1);
    LeaderlessMessage.KeyHashesRequest asked = only(LeaderlessMessage.KeyHashesRequest.class);
    receive(new LeaderlessMessage.KeyHashesResponse(asked.id(), page(ALL, Item.NOTHING)));
    LeaderlessContinuation.OfKeys purpose = only(LeaderlessEffect.ReadKeys.class).purpose();
    step(new LeaderlessEvent.KeysRead(purpose, page(Frontier.of(DOT), ITEM)));
    assertEquals(List.of(), all(LeaderlessEffect.Differs.class));
    pass(1);
  }

  private void secondLook(Item item) {
    LeaderlessEffect.ReadItem read = only(LeaderlessEffect.ReadItem.class);
    assertEquals(PLACE, read.encodedKey());
    step(new LeaderlessEvent.ItemRead(read.purpose(), item));
  }

  private ConsistencyCheckResult compared() {
    return core.standings(now()).getFirst().compared();
  }

  private void holds() {
    build(tree, List.of(new MerkleTree.Held(PLACE, ITEM)));
  }

  @Test
  void nothingIsComparedBeforeTheHashesAreBuilt() {
    start(Frontier.of(DOT));
    tree.rebuild();
    tree.ask();
    pass(11);
    assertEquals(List.of(), all(LeaderlessMessage.MerkleTreeRequest.class));
    tree.took(List.of(), null);
    pass(1);
    assertEquals(1, all(LeaderlessMessage.MerkleTreeRequest.class).size());
  }

  /// It was restarted, perhaps.
  @Test
  void whoseHashesAreNotBuiltIsNotCompared() {
    holds();
    start(ALL);
    pass(11);
    long id = only(LeaderlessMessage.MerkleTreeRequest.class).id();
    receive(new LeaderlessMessage.MerkleTreeResponse(id, false, Map.of()));
    assertEquals(ConsistencyCheckResult.NEVER, compared());
    pass(1);
    assertEquals(List.of(), all(LeaderlessMessage.class), "not before its time");
  }

  @Test
  void equalHashesEndAComparison() {
    holds();
    start(ALL);
    pass(11);
    long id = only(LeaderlessMessage.MerkleTreeRequest.class).id();
    receive(new LeaderlessMessage.MerkleTreeResponse(id, true, Map.of()));
    assertEquals(new ConsistencyCheckResult(0, 1, 0, 0, 1), compared());
  }

  @Test
  void aDifferenceIsToldOnceThisHomeHasSeenAllThatTheOtherHad() {
    holds();
    start(Frontier.of(DOT));
    suspect();
    assertEquals(List.of(), all(LeaderlessEffect.ReadItem.class), "the other may know of a delete");
    see(ALL);
    pass(1);
    secondLook(ITEM);
    LeaderlessEffect.Differs differs = only(LeaderlessEffect.Differs.class);
    assertEquals(new LeaderlessEffect.Differs(OTHER, PLACE, List.of(DOT), List.of()), differs);
    assertEquals(new ConsistencyCheckResult(0, 1, 1, 1, 1), compared());
  }

  @Test
  void aDifferenceThatStaysIsToldOnce() {
    holds();
    start(ALL);
    for (int round = 1; round <= 3; round++) {
      suspect();
      secondLook(ITEM);
      assertEquals(round == 1 ? 1 : 0, all(LeaderlessEffect.Differs.class).size());
      assertEquals(new ConsistencyCheckResult(0, 1, 1, 1, round), compared());
    }
  }

  @Test
  void whatIsGoneAtTheSecondLookWasOnItsWay() {
    holds();
    start(Frontier.of(DOT));
    suspect();
    see(ALL);
    pass(1);
    secondLook(Item.NOTHING);
    assertEquals(List.of(), all(LeaderlessEffect.Differs.class));
    assertEquals(new ConsistencyCheckResult(0, 1, 0, 0, 1), compared());
  }

  @Test
  void aComparisonWithoutAnAnswerIsGivenUp() {
    holds();
    start(ALL);
    pass(11);
    assertEquals(1, all(LeaderlessMessage.MerkleTreeRequest.class).size());
    pass(2);
    assertEquals(List.of(), all(LeaderlessMessage.MerkleTreeRequest.class));
    assertEquals(ConsistencyCheckResult.NEVER, compared());
    pass(10);
    assertEquals(1, all(LeaderlessMessage.MerkleTreeRequest.class).size());
  }

  /// All that it lacks would be read, and explained.
  @Test
  void whoIsFarBehindIsComparedLater() {
    holds();
    start(ALL);
    receive(new LeaderlessMessage.FrontierUpdate(Frontier.EMPTY, HybridTime.ZERO));
    looks(3);
    pass(1);
    assertEquals(List.of(), all(LeaderlessMessage.KeyHashesRequest.class));
    assertEquals(ConsistencyCheckResult.NEVER, compared());
  }

  private void startWithManyKeys() {
    build(
        tree,
        IntStream.range(0, 2_000)
            .mapToObj(i -> new MerkleTree.Held(Bytes.utf8("k" + i), ITEM))
            .toList());
    start(ALL);
    receive(new LeaderlessMessage.FrontierUpdate(ALL, HybridTime.ZERO));
  }

  private void write() {
    see(core.seen().with(new Dot(2, core.seen().last(2) + 1)));
    receive(new LeaderlessMessage.FrontierUpdate(core.seen(), HybridTime.ZERO));
  }

  /// Answers the request for a page of keys, and returns the delay until the next one.
  private long listPage() {
    MerkleKeyPage page = new MerkleKeyPage(ALL, ALL, List.of(), PLACE);
    long id = only(LeaderlessMessage.KeyHashesRequest.class).id();
    receive(new LeaderlessMessage.KeyHashesResponse(id, page));
    step(new LeaderlessEvent.KeysRead(only(LeaderlessEffect.ReadKeys.class).purpose(), page));
    return only(LeaderlessEffect.SetTimer.class).atNanos() - now().monotonicNanos();
  }

  @Test
  void aLargeIdlePartitionIsListedAtFullSpeed() {
    startWithManyKeys();
    looks(3);
    pass(1);
    assertEquals(ConsistencyCheckConfig.defaults().pageNanos(), listPage());
  }

  @Test
  void aListingEndsOnceTheHashesAreEqual() {
    startWithManyKeys();
    looks(3);
    pass(1);
    for (int page = 0; page < 16; page++) {
      listPage();
      pass(1);
    }
    long id = only(LeaderlessMessage.MerkleTreeRequest.class).id();
    receive(new LeaderlessMessage.MerkleTreeResponse(id, true, Map.of()));
    assertEquals(1, compared().count());
  }

  @Test
  void aLargePartitionUnderWritesIsListedLateAndSlowly() {
    startWithManyKeys();
    for (int i = 0; i < 30; i++) {
      write();
      look(i == 0 ? 11 : 1);
    }
    write();
    pass(1);
    assertEquals(SECOND, listPage());
    pass(1);
    assertEquals(ConsistencyCheckConfig.defaults().pageNanos(), listPage(), "writes have ended");
  }

  @Test
  void aHomeAnswersWhatItIsAsked() {
    start(ALL);
    receive(new LeaderlessMessage.MerkleTreeRequest(7, tree.groups()));
    assertEquals(
        new LeaderlessMessage.MerkleTreeResponse(7, false, Map.of()),
        only(LeaderlessMessage.MerkleTreeResponse.class));
    MerkleTree empty = newTree();
    holds();
    receive(new LeaderlessMessage.MerkleTreeRequest(8, empty.groups()));
    LeaderlessMessage.MerkleTreeResponse differ = only(LeaderlessMessage.MerkleTreeResponse.class);
    assertTrue(differ.built());
    assertEquals(1, differ.groups().size());
    MerkleKeyQuery query = new MerkleKeyQuery(List.of(3), Bytes.EMPTY, Integer.MAX_VALUE);
    receive(new LeaderlessMessage.KeyHashesRequest(9, query));
    LeaderlessEffect.ReadKeys read = only(LeaderlessEffect.ReadKeys.class);
    assertEquals(ConsistencyCheckConfig.defaults().pageBytesMax(), read.query().bytesMax());
    step(new LeaderlessEvent.KeysRead(read.purpose(), page(ALL, ITEM)));
    LeaderlessMessage.KeyHashesResponse answer = only(LeaderlessMessage.KeyHashesResponse.class);
    assertEquals(9, answer.id());
    assertEquals(DOT, requireNonNull(answer.page().keys().getFirst().of(DOT)).dot());
  }
}

package dev.gamut.replication.leaderless;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.base.Version;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessTimer;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A write that was sent more than once, at one of three replicas (n1); quorums of two.
final class SentTwiceTest {
  private static final Bytes PLACE = Bytes.utf8("k");
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);
  private static final Now NOW = new Now(1, 10_000);
  private static final long DEADLINE = 3_000_000_000L;
  private static final WriteName NAME = new WriteName(7, 1);
  private static final Value VALUE = Value.bytes(Bytes.utf8("new"));
  private static final Value OTHER = Value.bytes(Bytes.utf8("another write"));

  private final List<LeaderlessMessage> sent = new ArrayList<>();
  private final List<LeaderlessEffect> answers = new ArrayList<>();

  private HomeReplica home(ConflictPolicy policy) {
    return home(policy, 64);
  }

  private HomeReplica home(ConflictPolicy policy, int siblingsMax) {
    return home(policy, siblingsMax, new ReplicaSet(SELF, List.of(SELF, TWO, THREE), List.of()));
  }

  private HomeReplica home(ConflictPolicy policy, int siblingsMax, ReplicaSet replicas) {
    HomeReplica replica =
        new HomeReplica(
            SELF,
            replicas,
            new MergeRules(policy, siblingsMax, true),
            LeaderlessConfig.defaults(),
            (_, effect) -> outside(effect));
    replica.start(NOW);
    answers.clear();
    return replica;
  }

  private void outside(LeaderlessEffect effect) {
    if (effect instanceof LeaderlessEffect.Send send) {
      sent.add(send.message());
    } else {
      answers.add(effect);
    }
  }

  private static void put(HomeReplica replica, long call) {
    Value value = Value.bytes(Bytes.utf8("new"));
    replica.step(new LeaderlessEvent.Put(call, PLACE, value, NAME, null, 2, DEADLINE), NOW);
  }

  /// Whether a write that needs all three is acknowledged once n2 has said twice that it has it.
  private boolean isAcknowledgedByTwo() {
    HomeReplica replica = home(ConflictPolicy.SIBLINGS);
    Value value = Value.bytes(Bytes.utf8("new"));
    replica.step(new LeaderlessEvent.Put(1, PLACE, value, NAME, null, 3, DEADLINE), NOW);
    sync(replica);
    for (LeaderlessMessage message : List.copyOf(sent)) {
      if (message instanceof LeaderlessMessage.WriteRequest(long id, Write _)) {
        var stored = new LeaderlessMessage.WriteResponse(id);
        replica.step(new LeaderlessEvent.Received(TWO, stored), NOW);
      }
    }
    return answers.stream().anyMatch(LeaderlessEffect.Written.class::isInstance);
  }

  private static void recall(HomeReplica replica, long call) {
    recall(replica, call, 2);
  }

  private static void recall(HomeReplica replica, long call, int quorum) {
    replica.step(
        new LeaderlessEvent.LookUpRetry(call, PLACE, VALUE, NAME, 1_000, false, quorum, DEADLINE),
        NOW);
  }

  private static void sync(HomeReplica replica) {
    while (replica.unsyncedCount() > 0) {
      replica.sync(NOW);
    }
  }

  /// What another replica says to all that it was asked about the name.
  private void answer(
      HomeReplica replica,
      NodeId from,
      LeaderlessMessage.RetryLookupResponse.Kind kind,
      Version version) {
    answer(replica, from, kind, version, NOW);
  }

  private void answer(
      HomeReplica replica,
      NodeId from,
      LeaderlessMessage.RetryLookupResponse.Kind kind,
      Version version,
      Now now) {
    for (LeaderlessMessage message : List.copyOf(sent)) {
      if (message instanceof LeaderlessMessage.RetryLookupRequest asked) {
        var answer = new LeaderlessMessage.RetryLookupResponse(asked.id(), kind, version);
        replica.step(new LeaderlessEvent.Received(from, answer), now);
      }
    }
  }

  @Test
  void aReplicaThatHasTheWriteWithoutItsIdCountsTowardTheRetrysQuorum() {
    HomeReplica replica = home(ConflictPolicy.LAST_WRITER_WINS);
    Version version = new Version(HybridTime.ofMillis(9_000), new Dot(2, 1));
    recall(replica, 1);
    long id = ((LeaderlessMessage.RetryLookupRequest) sent.getLast()).id();
    answer(replica, TWO, LeaderlessMessage.RetryLookupResponse.Kind.STORED, version);
    answer(replica, THREE, LeaderlessMessage.RetryLookupResponse.Kind.NOT_REMEMBERED, Version.NONE);
    var written = new LeaderlessEffect.Written(1, version, List.of(TWO, THREE));
    for (Item item : List.of(Item.NOTHING, Item.of(version, VALUE))) {
      assertFalse(answers.contains(written));
      replica.step(
          new LeaderlessEvent.Received(THREE, new LeaderlessMessage.ItemResponse(id, item)), NOW);
    }
    assertTrue(answers.contains(written), answers::toString);
  }

  @Test
  void anAcknowledgementThatComesTwiceCountsOnce() {
    assertFalse(isAcknowledgedByTwo(), "acknowledged without a quorum");
  }

  @Test
  void ofTwoAttemptsThatNobodyKnowsTheSecondIsTheFirst() {
    HomeReplica replica = home(ConflictPolicy.SIBLINGS);
    recall(replica, 1);
    recall(replica, 2);
    answer(replica, TWO, LeaderlessMessage.RetryLookupResponse.Kind.NEVER_CAME, Version.NONE);
    assertEquals(
        List.of(new LeaderlessEffect.NotFound(1), new LeaderlessEffect.NotFound(2)), answers);
    sent.clear();
    put(replica, 1);
    put(replica, 2);
    sync(replica);
    TreeSet<Dot> dots = new TreeSet<>();
    for (LeaderlessMessage message : sent) {
      if (message instanceof LeaderlessMessage.WriteRequest(long _, Write write)) {
        dots.add(write.dot());
      }
    }
    assertEquals(1, dots.size(), () -> "one write: " + dots);
  }

  /// Two replicas may have acknowledged it before the table wanted three.
  @Test
  void aWriteThatTwoMayHaveAcknowledgedIsNotDoneAgainBecauseOneLacksIt() {
    HomeReplica replica = home(ConflictPolicy.SIBLINGS);
    recall(replica, 1, 3);
    assertEquals(List.of(), answers);
    answer(replica, TWO, LeaderlessMessage.RetryLookupResponse.Kind.NEVER_CAME, Version.NONE);
    assertEquals(List.of(new LeaderlessEffect.NotFound(1)), answers);
  }

  /// Who is cut off from the other site, and whose coordinator has just failed, writes on.
  @Test
  void aWriteThatWentToOneSiteOnlyIsNotLookedForInOthers() {
    List<NodeId> all = new ArrayList<>(List.of(SELF, TWO, THREE));
    IntStream.rangeClosed(4, 6).mapToObj(NodeId::new).forEach(all::add);
    ReplicaSet replicas =
        new ReplicaSet(
            SELF, new ReplicaSet.Members(all, 3, List.of(), null, null, false, null, List.of()));
    HomeReplica replica = home(ConflictPolicy.LAST_WRITER_WINS, 64, replicas);
    recall(replica, 1);
    replica.step(
        new LeaderlessEvent.LookUpRetry(2, PLACE, VALUE, NAME, 1_000, true, 2, DEADLINE), NOW);
    answer(replica, TWO, LeaderlessMessage.RetryLookupResponse.Kind.NEVER_CAME, Version.NONE);
    assertEquals(List.of(new LeaderlessEffect.NotFound(2)), answers);
  }

  /// The question said how old the write was when it was sent. A replica that was restarted after
  /// the write came, and hears of it much later, takes it for one that would have come since.
  @Test
  void thatItNeverCameDoesNotCountWhenTheQuestionWasLongOnItsWay() {
    HomeReplica replica = home(ConflictPolicy.SIBLINGS);
    recall(replica, 1);
    Now later = new Now(2_500_000_000L, 12_500);
    answer(
        replica, TWO, LeaderlessMessage.RetryLookupResponse.Kind.NEVER_CAME, Version.NONE, later);
    assertEquals(List.of(), answers);
    sent.clear();
    replica.step(new LeaderlessEvent.TimerFired(LeaderlessTimer.RECALLS), later);
    answer(
        replica, TWO, LeaderlessMessage.RetryLookupResponse.Kind.NEVER_CAME, Version.NONE, later);
    assertEquals(List.of(new LeaderlessEffect.NotFound(1)), answers);
  }

  /// A replica that has it with an earlier stamp has what loses against others' writes.
  @Test
  void whereTheLastWriterWinsItIsAcknowledgedOnceAQuorumHasTheSameStamp() {
    HomeReplica replica = home(ConflictPolicy.LAST_WRITER_WINS);
    put(replica, 1);
    sync(replica);
    sent.clear();
    recall(replica, 2);
    Version earlier = new Version(HybridTime.ofMillis(9_000), new Dot(2, 1));
    answer(replica, TWO, LeaderlessMessage.RetryLookupResponse.Kind.STORED, earlier);
    assertEquals(List.of(), answers);
    Version same = new Version(HybridTime.ofMillis(10_000), new Dot(1, 1));
    answer(replica, THREE, LeaderlessMessage.RetryLookupResponse.Kind.STORED, same);
    assertEquals(
        List.of(new LeaderlessEffect.Written(2, same, List.of(new NodeId(1), THREE))), answers);
  }

  /// Another replica's attempt at the write, which that had room for.
  private static Write attemptElsewhere() {
    return writtenElsewhere(VALUE);
  }

  private static Write writtenElsewhere(Value value) {
    Version version = new Version(HybridTime.ofMillis(10_000), new Dot(2, 1));
    Item.Sibling sibling = new Item.Sibling(version, value, NAME);
    return new Write(PLACE, sibling, Frontier.EMPTY);
  }

  /// A replica whose key is full.
  private HomeReplica full() {
    HomeReplica replica = home(ConflictPolicy.SIBLINGS, 1);
    Value value = Value.bytes(Bytes.utf8("there"));
    WriteName name = new WriteName(8, 1);
    replica.step(new LeaderlessEvent.Put(9, PLACE, value, name, null, 1, DEADLINE), NOW);
    sync(replica);
    answers.clear();
    return replica;
  }

  private static void letTimePass(HomeReplica replica) {
    Now later = new Now(5_000_000_001L, 15_000);
    replica.step(new LeaderlessEvent.TimerFired(LeaderlessTimer.TWINS), later);
    while (replica.unsyncedCount() > 0) {
      replica.sync(later);
    }
  }

  @Test
  void anAttemptThatWasRefusedDoesNotDeleteTheOneThatWasCarriedOutElsewhere() {
    HomeReplica replica = full();
    put(replica, 1);
    Write other = attemptElsewhere();
    var request = new LeaderlessMessage.WriteRequest(1, other);
    replica.step(new LeaderlessEvent.Received(TWO, request), NOW);
    sync(replica);
    assertEquals(
        List.of(new LeaderlessEffect.WriteRefused(1, LeaderlessEffect.Reason.TOO_MANY_SIBLINGS)),
        answers);
    letTimePass(replica);
    assertNotNull(replica.filled(PLACE).sibling(other.dot()), "the write is lost");
  }

  /// Its own attempt is on too few replicas; the other is logged elsewhere, and refused there.
  @Test
  void anAttemptThatIsOnlyUnderWayElsewhereDoesNotDeleteTheOneHere() {
    HomeReplica replica = home(ConflictPolicy.SIBLINGS);
    put(replica, 1);
    sync(replica);
    Now late = new Now(DEADLINE, 13_000);
    replica.step(new LeaderlessEvent.TimerFired(LeaderlessTimer.WRITES), late);
    sent.clear();
    replica.step(
        new LeaderlessEvent.TimerFired(LeaderlessTimer.TWINS), new Now(8_100_000_000L, 18_000));
    Version other = new Version(HybridTime.ofMillis(10_000), new Dot(2, 1));
    answer(replica, TWO, LeaderlessMessage.RetryLookupResponse.Kind.UNDER_WAY, other);
    // That it came to nothing is seen like any other write.
    TransferredItem nothing = new TransferredItem(PLACE, Item.NOTHING, Frontier.of(other.dot()));
    replica.step(new LeaderlessEvent.Received(TWO, new LeaderlessMessage.Repair(5, nothing)), NOW);
    sync(replica);
    replica.step(
        new LeaderlessEvent.TimerFired(LeaderlessTimer.TWINS), new Now(14_000_000_000L, 24_000));
    sync(replica);
    assertNotNull(replica.filled(PLACE).sibling(new Dot(1, 1)), "the write is lost");
  }

  private static void hears(HomeReplica replica, Write write) {
    replica.step(
        new LeaderlessEvent.Received(TWO, new LeaderlessMessage.WriteRequest(1, write)), NOW);
    sync(replica);
  }

  private static LeaderlessEffect reused(long call) {
    return new LeaderlessEffect.WriteRefused(call, LeaderlessEffect.Reason.ID_REUSED);
  }

  @Test
  void aRepetitionIsRefusedIfAnotherWriteWithItsIdComesWhileItIsLookedUp() {
    HomeReplica replica = home(ConflictPolicy.SIBLINGS);
    recall(replica, 1);
    Write other = writtenElsewhere(OTHER);
    hears(replica, other);
    answer(
        replica, TWO, LeaderlessMessage.RetryLookupResponse.Kind.STORED, other.sibling().version());
    assertEquals(List.of(reused(1)), answers);
  }

  @Test
  void aWriteIsRefusedIfAnotherWithItsIdCameSinceItWasLookedUp() {
    HomeReplica replica = home(ConflictPolicy.SIBLINGS);
    recall(replica, 1);
    answer(replica, TWO, LeaderlessMessage.RetryLookupResponse.Kind.NEVER_CAME, Version.NONE);
    hears(replica, writtenElsewhere(OTHER));
    put(replica, 1);
    assertEquals(List.of(new LeaderlessEffect.NotFound(1), reused(1)), answers);
  }

  /// What the others said when they were asked what they hold.
  private void show(HomeReplica replica, Item item) {
    for (LeaderlessMessage message : List.copyOf(sent)) {
      if (message instanceof LeaderlessMessage.ItemRequest asked) {
        var shown = new LeaderlessMessage.ItemResponse(asked.id(), item);
        replica.step(new LeaderlessEvent.Received(TWO, shown), NOW);
      }
    }
  }

  private List<LeaderlessEffect> lookedUpWhereNothingCame(Value there) {
    HomeReplica replica = home(ConflictPolicy.SIBLINGS);
    recall(replica, 1);
    Write write = writtenElsewhere(there);
    var stored = LeaderlessMessage.RetryLookupResponse.Kind.STORED;
    answer(replica, TWO, stored, write.sibling().version());
    answer(replica, THREE, stored, write.sibling().version());
    show(replica, new Item(List.of(write.sibling()), write.context()));
    List<LeaderlessEffect> found = List.copyOf(answers);
    answers.clear();
    sent.clear();
    return found;
  }

  @Test
  void whatOthersHaveIsTakenForTheRepeatedWriteOnlyIfItIsTheSame() {
    Version version = attemptElsewhere().sibling().version();
    assertEquals(List.of(reused(1)), lookedUpWhereNothingCame(OTHER), "a reused ID is rejected");
    assertEquals(
        List.of(new LeaderlessEffect.Written(1, version, List.of(TWO, THREE))),
        lookedUpWhereNothingCame(VALUE));
  }

  @Test
  void recognizingARetryByItsIdAloneIsDetected() {
    assertDetected(
        Defect.KNOW_REPETITION_BY_ID,
        "a reused ID is rejected",
        this::whatOthersHaveIsTakenForTheRepeatedWriteOnlyIfItIsTheSame);
  }

  @Test
  void bothWritesWithOneIdAreRefusedOnceTheReplicasHaveCompared() {
    HomeReplica replica = home(ConflictPolicy.SIBLINGS);
    put(replica, 1);
    sync(replica);
    hears(replica, writtenElsewhere(OTHER));
    answers.clear();
    put(replica, 2);
    replica.step(new LeaderlessEvent.Put(3, PLACE, OTHER, NAME, null, 2, DEADLINE), NOW);
    assertEquals(List.of(reused(2), reused(3)), answers);
    assertEquals(2, replica.filled(PLACE).siblings().size(), "neither is lost");
  }

  /// What a replica says of a write that it acknowledged when it had seen it superseded already.
  private LeaderlessMessage.RetryLookupResponse.Kind lookedUpAfterItWasSuperseded() {
    HomeReplica replica = home(ConflictPolicy.SIBLINGS);
    Write write = attemptElsewhere();
    Version later = new Version(HybridTime.ofMillis(10_001), new Dot(3, 1));
    Item item =
        new Item(
            List.of(new Item.Sibling(later, OTHER, new WriteName(8, 1))), Frontier.of(write.dot()));
    Frontier dots = Frontier.of(write.dot()).with(later.dot());
    var repair = new LeaderlessMessage.Repair(5, new TransferredItem(PLACE, item, dots));
    replica.step(new LeaderlessEvent.Received(THREE, repair), NOW);
    sync(replica);
    sent.clear();
    hears(replica, write);
    assertEquals(List.of(new LeaderlessMessage.WriteResponse(1)), sent);
    sent.clear();
    var question = new LeaderlessMessage.RetryLookupRequest(9, PLACE, NAME, 1_000);
    replica.step(new LeaderlessEvent.Received(THREE, question), NOW);
    return ((LeaderlessMessage.RetryLookupResponse) sent.getFirst()).kind();
  }

  @Test
  void whoAcknowledgedAWriteKnowsItAlthoughItWasSupersededBefore() {
    var stored = LeaderlessMessage.RetryLookupResponse.Kind.STORED;
    assertDetected(
        Defect.ACKNOWLEDGE_WITHOUT_NAME,
        "expected: <STORED> but was: <NEVER_CAME>",
        () -> assertEquals(stored, new SentTwiceTest().lookedUpAfterItWasSuperseded()));
  }

  /// The others were away when it came, and have never forgotten anything.
  @Test
  void aForgottenWriteStaysUnknownHoweverOftenItIsSent() {
    HomeReplica replica = home(ConflictPolicy.SIBLINGS);
    for (int i = 1; i <= 600; i++) {
      Now later = new Now(1 + i * 1_000_000_000L, 10_000 + i * 1_000L);
      Bytes encodedKey = i == 1 ? PLACE : Bytes.utf8("k" + i);
      WriteName name = new WriteName(NAME.client(), i);
      long deadline = later.monotonicNanos() + DEADLINE;
      replica.step(new LeaderlessEvent.Put(i, encodedKey, VALUE, name, null, 1, deadline), later);
      sync(replica);
    }
    Now last = new Now(700_000_000_000L, 710_000);
    for (int call = 1_001; call <= 1_003; call++) {
      sent.clear();
      answers.clear();
      long deadline = last.monotonicNanos() + DEADLINE;
      replica.step(new LeaderlessEvent.Put(call, PLACE, VALUE, NAME, null, 2, deadline), last);
      for (LeaderlessMessage message : List.copyOf(sent)) {
        if (message instanceof LeaderlessMessage.RetryLookupRequest question) {
          var never =
              new LeaderlessMessage.RetryLookupResponse(
                  question.id(),
                  LeaderlessMessage.RetryLookupResponse.Kind.NEVER_CAME,
                  Version.NONE);
          replica.step(new LeaderlessEvent.Received(TWO, never), last);
          replica.step(new LeaderlessEvent.Received(THREE, never), last);
          break;
        }
      }
      assertEquals(List.of(new LeaderlessEffect.WriteForgotten(call)), answers, "call " + call);
    }
  }
}

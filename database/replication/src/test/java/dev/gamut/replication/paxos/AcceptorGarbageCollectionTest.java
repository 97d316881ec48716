package dev.gamut.replication.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.replication.paxos.AcceptorGarbageCollection.GarbageCollectionEffect;
import dev.gamut.replication.paxos.AcceptorGarbageCollection.GarbageCollectionEvent;
import dev.gamut.replication.paxos.AcceptorState.AcceptorResult;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// When an acceptor lets go of the state of a key.
final class AcceptorGarbageCollectionTest {
  private static final NodeId A = new NodeId(1);
  private static final NodeId B = new NodeId(2);
  private static final NodeId STRANGER = new NodeId(9);
  private static final Bytes KEY = Bytes.utf8("k");
  private static final Bytes VALUE = Bytes.utf8("v");
  private static final long QUIET = 60;
  private static final long LAP = 5;

  private final AcceptorGarbageCollection collecting =
      new AcceptorGarbageCollection(new GarbageCollectionConfig(QUIET, LAP, 10));
  private BallotFloor floor = BallotFloor.NONE;
  private AcceptorState state = decided(7);
  private long now = 1;

  AcceptorGarbageCollectionTest() {
    collecting.reconfigure(List.of(A, B), false);
  }

  private static Ballot ballot(long round) {
    return new Ballot(round, 1L << 32);
  }

  private static AcceptorState decided(long round) {
    return new AcceptorState(ballot(round), Ballot.NONE, Bytes.EMPTY, ballot(round));
  }

  private static AcceptorState inDoubt(long round) {
    return new AcceptorState(ballot(round), ballot(round), VALUE, Ballot.NONE);
  }

  private List<GarbageCollectionEffect> step(GarbageCollectionEvent event) {
    List<GarbageCollectionEffect> effects = new ArrayList<>();
    collecting.step(event, new Now(now, 0), effects);
    return effects;
  }

  /// A lap through the only key; what it wants done, with floors raised at once.
  private List<GarbageCollectionEffect> lap() {
    now += LAP;
    List<GarbageCollectionEffect> wanted = new ArrayList<>();
    for (GarbageCollectionEffect effect : step(new GarbageCollectionEvent.Tick(floor, 1))) {
      if (effect instanceof GarbageCollectionEffect.Walk(long lap, _)) {
        List<GarbageCollectionEvent.Held> held =
            List.of(new GarbageCollectionEvent.Held(KEY, state));
        wanted.addAll(step(new GarbageCollectionEvent.Walked(lap, held, null)));
      }
    }
    for (GarbageCollectionEffect effect : wanted) {
      if (effect instanceof GarbageCollectionEffect.Log(PaxosMessage.Raise(BallotFloor to))) {
        floor = floor.raisedTo(to);
      }
    }
    return wanted;
  }

  private void laps(long nanos) {
    for (long until = now + nanos; now < until; ) {
      lap();
    }
  }

  private void told(NodeId from, long below) {
    step(new GarbageCollectionEvent.Received(from, new PaxosMessage.Settled(below)));
  }

  private static boolean drops(List<GarbageCollectionEffect> effects) {
    return effects.stream()
        .anyMatch(
            effect ->
                effect instanceof GarbageCollectionEffect.Log(PaxosMessage record)
                    && record instanceof PaxosMessage.Drop);
  }

  @Test
  void whatWasPromisedAWhileAgoIsRefusedAndOthersAreAsked() {
    laps(QUIET - LAP);
    assertEquals(BallotFloor.NONE, floor, "not before it is quiet");
    laps(3 * LAP);
    assertEquals(8, floor.refusedBelow());
    assertEquals(
        List.of(
            new GarbageCollectionEffect.Send(A, new PaxosMessage.Settle(8)),
            new GarbageCollectionEffect.Send(B, new PaxosMessage.Settle(8))),
        lap());
  }

  @Test
  void aStateGoesOnceEverybodyIsSettled() {
    laps(2 * QUIET);
    told(A, 8);
    told(STRANGER, 8);
    assertFalse(drops(lap()), "B is not settled");
    told(B, 7);
    assertFalse(drops(lap()), "not that far");
    told(B, 8);
    assertEquals(
        List.of(new GarbageCollectionEffect.Log(new PaxosMessage.Drop(List.of(KEY), 8))), lap());
  }

  @Test
  void whatIsInDoubtIsFinishedAndNotCalledSettled() {
    state = inDoubt(7);
    laps(2 * QUIET);
    assertEquals(8, floor.refusedBelow());
    assertEquals(
        List.of(new GarbageCollectionEffect.Send(A, new PaxosMessage.Settled(0))),
        step(new GarbageCollectionEvent.Received(A, new PaxosMessage.Settle(8))));
    step(new GarbageCollectionEvent.Finished(KEY));
    assertTrue(lap().contains(new GarbageCollectionEffect.Finish(KEY)));
    state = decided(9);
    assertTrue(lap().contains(new GarbageCollectionEffect.Send(A, new PaxosMessage.Settled(8))));
  }

  @Test
  void oneThatKeepsNothingRaisesItsFloorWhenItIsAsked() {
    List<GarbageCollectionEffect> effects =
        step(new GarbageCollectionEvent.Received(A, new PaxosMessage.Settle(8)));
    assertTrue(
        effects.contains(
            new GarbageCollectionEffect.Log(new PaxosMessage.Raise(new BallotFloor(8, 0)))));
  }

  @Test
  void whileAReplicaMovesNothingGoes() {
    laps(2 * QUIET);
    told(A, 8);
    told(B, 8);
    collecting.reconfigure(List.of(A, B), true);
    assertEquals(List.of(), lap());
    collecting.reconfigure(List.of(A, B), false);
    assertFalse(drops(lap()), "what was told before does not count");
    told(A, 8);
    told(B, 8);
    assertTrue(drops(lap()));
  }

  @Test
  void belowTheFloorNothingIsPromisedAcceptedOrBroughtBack() {
    BallotFloor at = new BallotFloor(8, 8);
    Ballot below = ballot(7);
    Ballot least = new Ballot(8, 0);
    AcceptorState none = AcceptorState.NOTHING;
    assertEquals(
        new AcceptorResult(none, new PaxosMessage.Refused(1, below, least)),
        AcceptorResult.of(new PaxosMessage.Prepare(1, KEY, below), none, at));
    assertEquals(
        new AcceptorResult(none, new PaxosMessage.Refused(1, below, least)),
        AcceptorResult.of(new PaxosMessage.Accept(1, KEY, below, below, VALUE), none, at));
    assertEquals(
        new AcceptorResult(none, new PaxosMessage.Committed(1, below)),
        AcceptorResult.of(new PaxosMessage.Commit(1, KEY, below, VALUE), none, at));
    assertEquals(
        decided(8),
        AcceptorResult.of(new PaxosMessage.Commit(1, KEY, ballot(8), VALUE), none, at).state());
  }

  @Test
  void aKeptStateIsContinuedAboveTheFloorAndADroppedOneIsNot() {
    BallotFloor at = new BallotFloor(7, 0);
    Ballot next = new Ballot(7, (1L << 32) + 1);
    PaxosMessage.Accept accept = new PaxosMessage.Accept(1, KEY, next, ballot(7), VALUE);
    assertEquals(
        new PaxosMessage.Accepted(1, next), AcceptorResult.of(accept, decided(7), at).answer());
    assertEquals(
        new PaxosMessage.Refused(1, next, at.promised()),
        AcceptorResult.of(accept, AcceptorState.NOTHING, at).answer());
  }
}

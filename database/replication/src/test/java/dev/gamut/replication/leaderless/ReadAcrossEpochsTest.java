package dev.gamut.replication.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.replication.leaderless.message.LeaderlessContinuation;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A read that is under way when a joining replica becomes a full one: what that one had answered
/// was of before it had what the others have, and does not count.
final class ReadAcrossEpochsTest {
  private static final NodeId C = new NodeId(2);
  private static final NodeId B = new NodeId(4);
  private static final Now NOW = new Now(1_000_000_000L, 1_000);
  private static final Bytes PLACE = Bytes.utf8("k");

  private static List<LeaderlessEffect> step(Leaderless core, LeaderlessEvent event) {
    List<LeaderlessEffect> effects = new ArrayList<>();
    core.step(event, NOW, effects);
    return effects;
  }

  /// Its own item has been read, and B says that it holds nothing either.
  private static List<LeaderlessEffect> answers(Leaderless core, List<LeaderlessEffect> asked) {
    List<LeaderlessEffect> effects = new ArrayList<>();
    for (LeaderlessEffect effect : asked) {
      if (effect instanceof LeaderlessEffect.ReadItem(Bytes _, LeaderlessContinuation purpose)) {
        effects.addAll(step(core, new LeaderlessEvent.ItemRead(purpose, Item.NOTHING)));
      }
    }
    for (LeaderlessEffect effect : asked) {
      if (effect
              instanceof LeaderlessEffect.Send(NodeId to, LeaderlessMessage.DigestRequest question)
          && to.equals(B)) {
        var nothing = new LeaderlessMessage.DigestResponse(question.id(), List.of());
        effects.addAll(step(core, new LeaderlessEvent.Received(B, nothing)));
      }
    }
    return effects;
  }

  private static boolean isRead(List<LeaderlessEffect> effects) {
    return effects.stream().anyMatch(LeaderlessEffect.Read.class::isInstance);
  }

  /// One replica alone holds a value, shows it to an atomic read, is lost, and is rebuilt without
  /// it from the others.
  @Test
  void whatALostReplicaHeldDoesNotCountOnceItIsRebuilt() {
    Leaderless core = MovingTest.core(C, MovingTest.BEFORE, 0);
    core.start(Frontier.EMPTY, List.of(), NOW, new ArrayList<>());
    Dot dot = new Dot(9, 1);
    Version version = new Version(HybridTime.ofMillis(900), dot);
    Item item = new Item(List.of(new Item.Sibling(version, Value.text("a"))), Frontier.EMPTY);
    NodeId holder = C;
    List<LeaderlessEffect> found = new ArrayList<>();
    for (LeaderlessEffect effect :
        step(core, new LeaderlessEvent.Get(1, PLACE, 2, 2, 5_000_000_000L))) {
      if (effect instanceof LeaderlessEffect.ReadItem(Bytes _, LeaderlessContinuation purpose)) {
        found.addAll(step(core, new LeaderlessEvent.ItemRead(purpose, Item.NOTHING)));
      } else if (effect
          instanceof LeaderlessEffect.Send(NodeId to, LeaderlessMessage.DigestRequest question)) {
        holder = to;
        var shown = new LeaderlessMessage.ItemResponse(question.id(), item);
        found.addAll(step(core, new LeaderlessEvent.Received(to, shown)));
      }
    }
    List<LeaderlessEffect> entered = new ArrayList<>();
    ReplicaSet.Members whole = MovingTest.BEFORE;
    ReplicaSet.Members rebuilding =
        new ReplicaSet.Members(
            whole.replicaSet(), List.of(), null, null, false, null, List.of(holder));
    core.reconfigure(rebuilding, NOW, entered);
    core.reconfigure(whole, NOW, entered);
    assertFalse(isRead(entered));
    int writtenBack = 0;
    for (LeaderlessEffect effect : found) {
      if (effect
          instanceof LeaderlessEffect.Log(LeaderlessLogRecord _, LeaderlessContinuation purpose)) {
        writtenBack++;
        assertFalse(
            isRead(
                step(
                    core,
                    new LeaderlessEvent.Applied(purpose, null, Frontier.of(dot), Frontier.EMPTY))),
            "only this replica holds it");
      }
    }
    assertEquals(1, writtenBack);
  }

  @Test
  void whatWasAnsweredBeforeDoesNotCount() {
    Leaderless core = MovingTest.core(C, MovingTest.JOINING, 0);
    core.start(Frontier.EMPTY, List.of(), NOW, new ArrayList<>());
    LeaderlessEvent.Get get = new LeaderlessEvent.Get(1, PLACE, 2, 0, 5_000_000_000L);
    assertFalse(isRead(answers(core, step(core, get))), "the old homes were asked too");
    List<LeaderlessEffect> entered = new ArrayList<>();
    core.reconfigure(MovingTest.LEAVING, NOW, entered);
    assertFalse(isRead(entered), "B had not caught up when it answered");
    assertTrue(isRead(answers(core, entered)), "it is asked again");
  }
}

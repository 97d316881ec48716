package dev.gamut.replication.leaderless;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.base.Version;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.Marker;
import dev.gamut.model.internal.Markers;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessTimer;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// An add reaches only n1, which is isolated. Its retry receives a second dot on n2, and a removal
/// supersedes that dot. The first dot must be deleted too, whenever n1 returns.
final class DuplicateAddTest {
  private static final long MILLI = 1_000_000;
  private static final Bytes KEY = Bytes.utf8("element");
  private static final List<NodeId> NODES = Stream.of(1, 2, 3).map(NodeId::new).toList();

  private final ArrayDeque<Runnable> messages = new ArrayDeque<>();
  private final List<HomeReplica> replicas = NODES.stream().map(this::replica).toList();
  private long millis = 1;
  private boolean isFirstIsolated = true;

  /// Whether an isolated n1 still receives everything, and reports its frontier.
  private boolean isFirstPartlyConnected;

  private void addTwiceAndRemove(boolean writesMarkers) {
    replicas.forEach(replica -> replica.writesMarkers = writesMarkers);
    replicas.forEach(replica -> replica.start(now()));
    Value element = Value.bytes(Bytes.utf8("x"));
    WriteName add = new WriteName(7, 1);
    write(replicas.get(0), element, add, Context.NOTHING);
    HomeReplica second = replicas.get(1);
    write(second, element, add, Context.NOTHING);
    assertEquals(List.of(new Dot(2, 1)), liveDots(second));
    write(second, Value.TOMBSTONE, new WriteName(7, 2), Context.of(second.filled(KEY)));
    assertEquals(List.of(), liveDots(second));
  }

  @Test
  void withoutMarkersDuplicateIsDeletedAfterAShortNetworkPartition() {
    addTwiceAndRemove(false);
    runFor(20_000);
    assertDeletedAfterHealing();
  }

  @Test
  void withoutMarkersDuplicateIsDeletedAfterARestartIfTheLogsContainBothAttempts() {
    addTwiceAndRemove(false);
    replicas.forEach(HomeReplica::crash);
    replicas.forEach(replica -> replica.restart(now()));
    assertDeletedAfterHealing();
  }

  @Test
  void duplicateIsDeletedAfterARestartWithTruncatedLogs() {
    addTwiceAndRemove(true);
    replicas.forEach(HomeReplica::truncateLog);
    replicas.forEach(HomeReplica::crash);
    replicas.forEach(replica -> replica.restart(now()));
    assertDeletedAfterHealing();
  }

  @Test
  void duplicateIsDeletedAfterANetworkPartitionThatOutlastsPolling() {
    addTwiceAndRemove(true);
    runFor(70_000);
    assertDeletedAfterHealing();
  }

  /// All replicas have the dot of n2 when it is removed, but only n1 has the other one.
  @Test
  void duplicateIsDeletedIfItArrivesAfterTheFrontierOfItsReplica() {
    replicas.forEach(replica -> replica.writesMarkers = true);
    replicas.forEach(replica -> replica.start(now()));
    Value element = Value.text("x");
    WriteName add = new WriteName(7, 1);
    HomeReplica first = replicas.get(0);
    HomeReplica second = replicas.get(1);
    write(first, element, add, Context.NOTHING);
    write(second, element, add, Context.NOTHING);
    replicas.forEach(HomeReplica::truncateLog);
    replicas.forEach(HomeReplica::crash);
    replicas.forEach(replica -> replica.restart(now()));

    isFirstPartlyConnected = true;
    runFor(20_000);
    assertEquals(List.of(new Dot(1, 1), new Dot(2, 1)), liveDots(first));
    assertEquals(List.of(new Dot(2, 1)), liveDots(second));
    write(second, Value.TOMBSTONE, new WriteName(7, 2), Context.of(second.filled(KEY)));
    assertDeletedAfterHealing();
  }

  @Test
  void aRetryThatFindsAnAttemptMarksItOnAQuorum() {
    replicas.forEach(replica -> replica.writesMarkers = true);
    replicas.forEach(replica -> replica.start(now()));
    Value element = Value.text("x");
    WriteName add = new WriteName(7, 1);
    write(replicas.get(1), element, add, Context.NOTHING);
    write(replicas.get(2), element, add, Context.NOTHING);
    for (HomeReplica replica : replicas.subList(1, 3)) {
      Item item = replica.filled(KEY);
      assertEquals(List.of(Marker.Attempt.of(item.shown().single())), Markers.of(item));
    }
  }

  @Test
  void aDuplicateIsDeletedEverywhereIfOnlyOneReplicaStillHasItsMarker() {
    isFirstIsolated = false;
    replicas.forEach(replica -> replica.writesMarkers = true);
    replicas.forEach(replica -> replica.start(now()));
    HomeReplica second = replicas.get(1);
    write(second, Value.text("x"), new WriteName(7, 1), Context.NOTHING);
    Item.Sibling add = second.filled(KEY).single();
    write(second, Value.TOMBSTONE, new WriteName(7, 2), Context.of(second.filled(KEY)));
    runFor(10_000);

    Version version = new Version(add.version().time(), new Dot(9, 1));
    Item.Sibling duplicate = new Item.Sibling(version, add.value(), add.name());
    for (HomeReplica replica : replicas) {
      List<Marker> markers = replica == second ? List.of(Marker.Attempt.of(add)) : List.of();
      var late =
          new LeaderlessMessage.WriteRequest(0, new Write(KEY, duplicate, Frontier.EMPTY, markers));
      replica.step(new LeaderlessEvent.Received(NODES.getFirst(), late), now());
    }
    runFor(30_000);

    replicas.forEach(replica -> assertEquals(Map.of(), replica.items, "on " + replica.id));
  }

  @Test
  void aDuplicateThatReplacesAnEqualAddIsDetected() {
    assertDetected(
        Defect.REPLACE_EQUAL_ADDS,
        "an add remains if no delete had seen it",
        () -> new DuplicateAddTest().assertUnseenAddSurvivesDuplicate());
  }

  private void assertUnseenAddSurvivesDuplicate() {
    replicas.forEach(replica -> replica.writesMarkers = true);
    replicas.forEach(replica -> replica.start(now()));
    HomeReplica first = replicas.get(0);
    HomeReplica second = replicas.get(1);
    Value element = Value.text("x");
    write(second, element, new WriteName(8, 1), Context.NOTHING);
    List<Dot> unseen = liveDots(second);
    WriteName add = new WriteName(7, 1);
    write(first, element, add, Context.NOTHING);
    write(second, element, add, Context.NOTHING);
    write(first, Value.TOMBSTONE, new WriteName(7, 2), Context.of(first.filled(KEY)));

    isFirstIsolated = false;
    runFor(30_000);

    for (HomeReplica replica : replicas) {
      assertEquals(unseen, liveDots(replica), "an add remains if no delete had seen it");
    }
  }

  private void assertDeletedAfterHealing() {
    isFirstIsolated = false;
    runFor(120_000);
    replicas.forEach(replica -> assertEquals(Map.of(), replica.items, "on " + replica.id));
  }

  private static List<Dot> liveDots(HomeReplica replica) {
    return replica.filled(KEY).live().stream().map(Item.Sibling::dot).toList();
  }

  private HomeReplica replica(NodeId id) {
    return new HomeReplica(
        id,
        new ReplicaSet(id, NODES, List.of()),
        new MergeRules(ConflictPolicy.ADD_WINS, 64, true),
        LeaderlessConfig.defaults(),
        this::send);
  }

  private void send(HomeReplica from, LeaderlessEffect effect) {
    if (effect instanceof LeaderlessEffect.Send(var to, var message)
        && isDelivered(from.id, to, message)) {
      HomeReplica receiver = replicas.get(NODES.indexOf(to));
      messages.add(() -> receiver.step(new LeaderlessEvent.Received(from.id, message), now()));
    }
  }

  private boolean isDelivered(NodeId from, NodeId to, LeaderlessMessage message) {
    return !isFirstIsolated
        || !List.of(from, to).contains(NODES.getFirst())
        || (isFirstPartlyConnected
            && (to.equals(NODES.getFirst())
                || message instanceof LeaderlessMessage.FrontierUpdate
                || message instanceof LeaderlessMessage.Fetch));
  }

  private void write(HomeReplica coordinator, Value value, WriteName name, Context context) {
    long deadline = (millis + 500) * MILLI;
    coordinator.step(
        new LeaderlessEvent.Put(millis, KEY, value, name, context, 2, deadline), now());
    runFor(1_000);
  }

  private void runFor(long durationMillis) {
    for (long end = millis + durationMillis; millis < end; millis += 50) {
      for (HomeReplica replica : replicas) {
        while (replica.unsyncedCount() > 0) {
          replica.sync(now());
        }
        for (LeaderlessTimer timer : List.copyOf(replica.timers.keySet())) {
          if (replica.timers.getOrDefault(timer, Long.MAX_VALUE) <= millis * MILLI) {
            replica.timers.remove(timer);
            replica.step(new LeaderlessEvent.TimerFired(timer), now());
          }
        }
      }
      while (!messages.isEmpty()) {
        messages.remove().run();
      }
    }
  }

  private Now now() {
    return new Now(millis * MILLI, 10_000 + millis);
  }
}

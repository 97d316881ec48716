package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.Marker;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.Write;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The items and round trips with which one replica catches up with another.
final class CatchUpVolumeTest {
  private static final TableSpec TABLE = LoneHome.table(3, 2);
  private static final NodeId WRITER = new NodeId(3);
  private static final Value VALUE = Value.text("v");
  private static final int ITEMS = 1_500;

  private final LoneHome receiver = new LoneHome(TABLE);
  private final LoneHome source = new LoneHome(new NodeId(2), LoneHome.partition(TABLE), TABLE);
  private final List<Integer> responseSizes = new ArrayList<>();
  private long sequence;

  private static Bytes key(int number) {
    return Bytes.utf8("k" + number);
  }

  private Version nextVersion() {
    sequence++;
    return new Version(new HybridTime(sequence), new Dot(3, sequence));
  }

  private static Frontier deliver(Write write, LoneHome... replicas) throws MalformedException {
    for (LoneHome replica : replicas) {
      var request = new LeaderlessMessage.WriteRequest(1, write);
      replica.receive(WRITER, out -> LeaderlessCodec.write(out.u8(LoneHome.PLAIN), request));
      replica.endTurn();
    }
    return Frontier.of(write.dot());
  }

  private Frontier write(int key, Value value, Frontier replaced, LoneHome... replicas)
      throws MalformedException {
    return deliver(new Write(key(key), new Item.Sibling(nextVersion(), value), replaced), replicas);
  }

  private void fill(LoneHome... replicas) throws MalformedException {
    for (int key = 0; key < ITEMS; key++) {
      write(key, VALUE, Frontier.EMPTY, replicas);
    }
  }

  private void forward(LoneHome from, LoneHome to) throws MalformedException {
    to.pass();
    for (var sent : from.host.sent) {
      ByteReader in = new ByteReader(sent.body());
      if (sent.to().equals(to.host.self()) && in.u8() == LoneHome.PLAIN) {
        switch (LeaderlessCodec.read(in)) {
          case LeaderlessMessage.Fetched page -> responseSizes.add(page.items().size());
          case LeaderlessMessage.FullSyncResponse page -> responseSizes.add(page.items().size());
          default -> {}
        }
        to.receive(from.host.self(), out -> out.raw(sent.body()));
      }
    }
    from.host.sent.clear();
    to.endTurn();
  }

  private void catchUp() throws MalformedException {
    for (int i = 0; i < 3_000 && !receiver.machine.seen().equals(source.machine.seen()); i++) {
      forward(source, receiver);
      forward(receiver, source);
    }
    assertEquals(source.machine.seen(), receiver.machine.seen());
    for (int key = 0; key < ITEMS; key++) {
      assertEquals(siblings(source, key), siblings(receiver, key));
    }
  }

  private static List<Item.Sibling> siblings(LoneHome replica, int key) {
    List<Item.Sibling> siblings = new ArrayList<>();
    new ItemTransferReader(replica.host, LoneHome.partition(TABLE), replica.machine)
        .stored(key(key), item -> siblings.addAll(item.siblings()));
    replica.endTurn();
    return siblings;
  }

  /// Returns the number of transferred items.
  private int fullSync() throws MalformedException {
    source.machine.dotLog().evict(0, 0, Long.MAX_VALUE, _ -> {});
    catchUp();
    return responseSizes.stream().mapToInt(Integer::intValue).sum();
  }

  @Test
  void aFullSyncTransfersOnlyTheItemsOfMissedWrites() throws MalformedException {
    fill(source, receiver);
    write(7, VALUE, Frontier.EMPTY, source);
    write(1_200, Value.TOMBSTONE, source.machine.seen(), source);
    assertEquals(2, fullSync());
  }

  @Test
  void aFullSyncIsNotFilteredDuringAnUpgrade() throws MalformedException {
    receiver.host.clusterVersion = ClusterVersion.V0_5;
    fill(source, receiver);
    write(999, VALUE, Frontier.EMPTY, source);
    assertEquals(ITEMS, fullSync());
  }

  /// An increment supersedes its coordinator's counter reset in this way.
  @Test
  void aMissedDeleteIsAppliedAlthoughAKnownWriteSupersededIt() throws MalformedException {
    for (int key = 0; key < 100; key++) {
      Frontier value = write(key, VALUE, Frontier.EMPTY, source, receiver);
      Frontier delete = write(key, Value.TOMBSTONE, value, source);
      write(key, VALUE, delete, source, receiver);
    }
    assertEquals(100, fullSync());
  }

  @Test
  void aMissedPutIsAppliedAlthoughAKnownMarkerSupersededIt() throws MalformedException {
    Frontier value = write(0, VALUE, Frontier.EMPTY, source, receiver);
    Marker marker = new Marker.SessionPast(write(0, VALUE, value, source), WriteName.NONE);
    deliver(new Write(key(0), marker.carriedBy(nextVersion()), Frontier.EMPTY), source, receiver);
    assertEquals(1, fullSync());
  }

  @Test
  void aDistantSourceRespondsToAFetchWithSeveralPages() throws MalformedException {
    fill(source);
    catchUp();
    assertTrue(responseSizes.get(1) > 2 * responseSizes.getFirst(), responseSizes.toString());
  }
}

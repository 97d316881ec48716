package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.storage.Store;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A rebuild discards the journal, so only the flushed part of the conflict log survives a crash.
final class ConflictWriteAheadTest {
  private final TableSpec table = LoneHome.table(3, 2).lastWriterWins();
  private final LoneHome home = new LoneHome(table);

  private void replicateFrom(int node) throws MalformedException {
    Version version = new Version(HybridTime.ofMillis(node), new Dot(node, 1));
    Bytes key = Key.of("k").encodedKey(PartitionBy.RANGE);
    Write write =
        new Write(
            key, new Item.Sibling(version, Value.text("v" + node)), Frontier.EMPTY, List.of());
    home.receive(
        new NodeId(node),
        out ->
            LeaderlessCodec.write(
                out.u8(LoneHome.PLAIN), new LeaderlessMessage.WriteRequest(1, write)));
    home.pass();
  }

  @Test
  void aValueLosesOnlyOnceItsEntryHasBeenFlushed() throws MalformedException {
    replicateFrom(2);
    home.receive(new NodeId(2), out -> out.u8(LeaderlessReplica.HANDOVER));

    replicateFrom(3);
    assertFalse(home.machine.seen().covers(new Dot(3, 1)));

    home.store.completeFlush();
    home.pass();
    assertTrue(home.machine.seen().covers(new Dot(3, 1)));
    Bytes first = StoreKeys.conflict(LoneHome.partition(table), 1);
    Store.Range entries = new Store.Range(first, first.successor(), 9, 1 << 10);
    assertEquals(1, home.store.lookFlushed(entries).entries().size());
  }
}

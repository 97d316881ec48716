package dev.gamut.node.strategy.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.NodeId;
import dev.gamut.io.StepLoop;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftEvent;
import dev.gamut.storage.MemoryStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What it means that the journal does not have an entry.
final class RaftEntryLoaderTest {
  private static final long WANTED = 5;

  private final StepLoop loop = new StepLoop();
  private final LoneReplicaHost host =
      new LoneReplicaHost(
          new NodeId(1),
          loop,
          new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE)));
  private final List<RaftEvent> loaded = new ArrayList<>();
  private boolean isInLog = true;

  private void load() {
    RaftEntryLoader.load(
        host, new RaftEffect.LoadEntries(WANTED, WANTED + 1, 100), _ -> isInLog, loaded::add);
  }

  @Test
  void anEntryOfTheLogThatTheJournalLacksIsLost() {
    load();
    loop.settle();
    assertEquals(List.of("entry 5 cannot be read"), host.lost);
    assertEquals(List.of(), loaded);
  }

  /// As when a snapshot takes the place of the log. The replica would be built anew for nothing.
  @Test
  void anEntryThatTheLogGaveUpMeanwhileIsNotLost() {
    load();
    isInLog = false;
    loop.settle();
    assertEquals(List.of(), host.lost);
    assertEquals(List.of(new RaftEvent.EntriesLoaded(WANTED, List.of())), loaded);
  }
}

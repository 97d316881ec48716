package dev.gamut.node.strategy.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import dev.gamut.node.statemachine.ChangeFeed;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation.ReadChanges;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Positions that a replica returns while its store lacks entries of the log.
final class ChangeFeedReaderTest {
  private static final long SECOND = 1_000_000_000L;
  private static final NodeId SELF = new NodeId(1);
  private static final PartitionDescriptor PARTITION =
      new PartitionDescriptor(
          new PartitionId(5), new TableId(3), 1, 7, Bytes.EMPTY, null, List.of(SELF));

  private final StepLoop loop = new StepLoop();
  private final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
  private final ChangeFeed feed = new ChangeFeed(store, PARTITION, 1 << 20);
  private final Store.Batch batch = new Store.Batch();
  private long applied;
  private long stored;
  private final ChangeFeedReader reader =
      new ChangeFeedReader(
          new LoneReplicaHost(SELF, loop, store),
          feed,
          ChangeFeedReader.FeedProgress.ofLog(() -> stored));

  @Test
  void aFeedThatIsNotYetInTheStoreHasNoPositions() {
    enable();
    assertInstanceOf(Result.Refused.class, read(ReadChanges.FROM_NOW, 0).getFirst());
    assertInstanceOf(Result.Refused.class, read(ReadChanges.FROM_START, 0).getFirst());
  }

  @Test
  void aLongPollWaitsForTheStore() {
    enable();
    stored = applied;
    change();
    List<Result> answers = read(position(stored, 0), 1_000);
    assertEquals(List.of(), answers);

    long _ = store.write(batch);
    stored = applied;
    reader.applied();
    loop.settle();
    assertEquals(1, changes(answers).records().size());
  }

  @Test
  void aLaggingReplicaKeepsAPositionWithinAnEntry() {
    enable();
    stored = applied;
    Bytes within = position(stored, 2);
    List<Result> answers = read(within, 1_000);
    loop.pass(2 * SECOND);
    assertEquals(within, changes(answers).next());
  }

  private void enable() {
    feed.setRetention(1_000, false, false, Frontier.EMPTY, nextEntry(), batch);
  }

  private void change() {
    Version version = new Version(HybridTime.ofMillis(applied), new Dot(1, applied + 1));
    feed.changed(Bytes.utf8("k"), null, Item.of(version, Value.text("v")));
    feed.applied(nextEntry(), null, batch);
  }

  private LogEntry nextEntry() {
    applied++;
    return new LogEntry(applied, 1, HybridTime.ofMillis(applied), Bytes.EMPTY);
  }

  private static Bytes position(long index, int records) {
    return new PartitionPosition(index, records, 0, Frontier.EMPTY).encode();
  }

  private List<Result> read(Bytes after, int waitMillis) {
    List<Result> answers = new ArrayList<>();
    reader.read(new ReadChanges(after, 10, 1 << 16, waitMillis), Long.MAX_VALUE, answers::add);
    loop.settle();
    return answers;
  }

  private static Result.ChangesResult changes(List<Result> answers) {
    return assertInstanceOf(Result.ChangesResult.class, answers.getFirst());
  }
}

package dev.gamut.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Batches of reads from a table of two partitions, of which the second, from "m" on, is silent for
/// a while. Time passes only where a silent partition is waited for.
final class BatchReadTest {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final Reply SILENT =
      new Reply.Failed(new Failure(Failure.Reason.UNAVAILABLE, "nobody answers"));

  private long now;
  private long silentUntil = Long.MAX_VALUE;
  private int valueSize = 1;
  private long held;
  private long latencyNanos;

  private static Table table() {
    Bytes middle = Key.encodedPrefix(Bytes.utf8("m"));
    TableSpec spec =
        new TableSpec("t", StrategyKind.LOCAL, PartitionBy.RANGE, 2, 1, List.of(Bytes.utf8("m")));
    return new Table(
        new TableId(1),
        spec,
        List.of(partition(1, Bytes.EMPTY, middle), partition(2, middle, null)));
  }

  private static PartitionDescriptor partition(int id, Bytes from, @Nullable Bytes to) {
    return new PartitionDescriptor(
        new PartitionId(id), new TableId(1), 1, 1, from, to, List.of(new NodeId(id)));
  }

  private CompletableFuture<Reply> ask(Call call) {
    if (!(call instanceof Call.GetMany(_, List<Key> keys, ReadTerms terms))) {
      return CompletableFuture.completedFuture(new Reply.TableIs(table()));
    }
    now += Math.min(latencyNanos, terms.timeoutNanos());
    if (terms.timeoutNanos() < latencyNanos) {
      return CompletableFuture.completedFuture(SILENT);
    }
    boolean waits = keys.stream().anyMatch(this::isSilent);
    if (waits) {
      now += terms.timeoutNanos();
    }
    List<Reply> replies = new ArrayList<>();
    keys.forEach(key -> replies.add(isSilent(key) ? SILENT : found()));
    return CompletableFuture.completedFuture(new Reply.Many(replies));
  }

  private boolean isSilent(Key key) {
    return now < silentUntil && key.partitionKey().compareTo(Bytes.utf8("m")) >= 0;
  }

  private Reply found() {
    Version version = new Version(HybridTime.ofMillis(1), new Dot(1, 1));
    return new Reply.Read(Item.of(version, Value.bytes(Bytes.wrap(new byte[valueSize]))), null);
  }

  private List<Reply> read(int count) {
    List<Key> keys = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      keys.add(Key.of((i % 2 == 0 ? "a" : "z") + i));
    }
    var world = new BatchRead.World(this::ask, () -> now, size -> held += size);
    Call.GetMany all = new Call.GetMany("t", keys, ReadTerms.within(5 * SECOND));
    Reply reply = new BatchRead(all, world).next().join();
    return assertInstanceOf(Reply.Many.class, reply).replies();
  }

  @Test
  void aPartitionThatIsSilentCostsTheOthersNothing() {
    List<Reply> replies = read(1_000);
    for (int i = 0; i < replies.size(); i++) {
      assertEquals(i % 2 == 0 ? found() : SILENT, replies.get(i), "item " + i);
    }
    assertEquals(5 * SECOND, now, "until the time was up");
  }

  @Test
  void whatWasPutOffIsReadOnceItsPartitionAnswers() {
    silentUntil = SECOND;
    assertTrue(read(1_000).stream().allMatch(found()::equals));
    assertTrue(now < 2 * SECOND, now + " ns");
    assertEquals(1_000, held);
  }

  @Test
  void aSmallBatchFromADistantSiteIsReadInOneAttempt() {
    silentUntil = 0;
    latencyNanos = 3 * SECOND;
    assertEquals(List.of(found(), found()), read(2));
    assertEquals(latencyNanos, now);
  }

  @Test
  void itemsBeyondTheBoundOfAnAnswerAreRefused() {
    silentUntil = 0;
    valueSize = 1 << 20;
    List<Reply> replies = read(40);
    assertEquals(16, replies.stream().filter(found()::equals).count());
    Reply.Failed last = assertInstanceOf(Reply.Failed.class, replies.getLast());
    assertEquals(Failure.Reason.LIMIT, last.failure().reason());
  }
}

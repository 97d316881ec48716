package dev.gamut.jobs.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.io.StepLoop;
import dev.gamut.jobs.lease.JobContext;
import dev.gamut.model.Condition;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.lock.LockAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class IndexWorkerTest {
  private static Table table(int id, String name) {
    PartitionDescriptor partition =
        new PartitionDescriptor(
            new PartitionId(id), new TableId(id), 1, id, Bytes.EMPTY, null, List.of(new NodeId(1)));
    return new Table(
        new TableId(id),
        TableSpec.consensus(name).withPartitions(1).withReplicas(1),
        List.of(partition));
  }

  /// Grants the lock of an empty index to a new worker, and returns the token of its first write.
  private static long tokenOfFirstWrite(long grantedToken) {
    StepLoop loop = new StepLoop();
    List<Call.Put> writes = new ArrayList<>();
    BiConsumer<Call, Consumer<Reply>> client =
        (call, done) -> {
          switch (call) {
            case LockCall.Acquire _ ->
                done.accept(
                    new Reply.LockIs(
                        new LockAnswer(LockAnswer.State.HELD, grantedToken, null),
                        loop.monotonicNanos()));
            case TableBoundCall(_, Call.Get _) -> done.accept(new Reply.Read(null, null));
            case TableBoundCall(_, Call.Put put) -> writes.add(put);
            case TableBoundCall(_, Call.Delete _), Call.RecallCatalog _ -> {}
            default -> throw new AssertionError(call);
          }
        };
    JobContext context =
        new JobContext(client, loop, loop, RandomSource.seeded(1), "test", 10_000, 1 << 10);
    new IndexWorker(context, table(1, "t"), table(2, "rows"), new IndexSpec(1, "by", List.of("n")))
        .start();
    return assertInstanceOf(Condition.Fenced.class, writes.getFirst().condition()).token();
  }

  /// Only then can the index table reject a late write of the former worker.
  @Test
  void aSuccessorWritesWithAHigherFencingToken() {
    assertEquals(
        List.of(7L, 8L),
        List.of(tokenOfFirstWrite(7), tokenOfFirstWrite(8)),
        "fencing tokens of two workers");
  }
}

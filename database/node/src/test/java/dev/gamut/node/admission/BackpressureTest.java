package dev.gamut.node.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Condition;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Priority;
import dev.gamut.model.TableSpec;
import dev.gamut.node.Partitions;
import dev.gamut.node.Requests;
import dev.gamut.wire.Operation;
import dev.gamut.wire.TransactionRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The pacing of prepare requests, whose coordinator waits only briefly.
final class BackpressureTest {
  private static final long MILLISECOND = 1_000_000;
  private static final long PREPARE_NANOS = 700 * MILLISECOND;
  private static final NodeId SELF = new NodeId(1);
  private static final TableSpec TABLE = TableSpec.consensus("t").withReplicas(1);
  private static final PartitionDescriptor PARTITION = Partitions.on(SELF);

  private final StepLoop loop = new StepLoop();
  private final Backpressure backpressure = new Backpressure(SELF, loop, loop, () -> 0, 0, _ -> {});

  /// The delays of the requests that were allowed to proceed.
  private final List<Long> delaysNanos = new ArrayList<>();

  private void prepare() {
    Operation.Put put = Requests.put(Bytes.utf8("k"), "v".repeat(10_000));
    var step =
        new TransactionRequest.Step(
            0, PARTITION.table(), put.encodedKey(), new Condition.Always(), put);
    var prepare = new TransactionRequest.Prepare(new PartitionId(8), 1, List.of(step));
    long startNanos = loop.monotonicNanos();
    backpressure.pace(
        Requests.to(PARTITION.id()).of(Priority.CONTROL).asks(new Operation.OfTransaction(prepare)),
        startNanos + PREPARE_NANOS,
        PARTITION,
        TABLE,
        refused -> {
          if (refused == null) {
            delaysNanos.add(loop.monotonicNanos() - startNanos);
          }
        });
  }

  @Test
  void excessPreparesAreRejectedSoThatTheOthersFinishInTime() {
    backpressure.update(0.7, 0.7);
    for (int i = 0; i < 2_000; i++) {
      prepare();
      loop.pass(MILLISECOND);
    }
    assertTrue(delaysNanos.size() > 200, "prepared: " + delaysNanos.size());
    assertEquals(0, delaysNanos.stream().filter(nanos -> nanos > PREPARE_NANOS / 2).count());
  }

  @Test
  void aPrepareDoesNotWaitBehindATransfer() {
    backpressure.update(0.7, 0.7);
    backpressure.paceTransfer(PARTITION.id(), 1 << 20, () -> {});
    prepare();
    assertEquals(List.of(0L), delaysNanos);
  }

  @Test
  void aPrepareDoesNotEnterTheLogOfAStalledStore() {
    backpressure.update(1, 1);
    prepare();
    loop.pass(PREPARE_NANOS);
    assertEquals(List.of(), delaysNanos);
  }
}

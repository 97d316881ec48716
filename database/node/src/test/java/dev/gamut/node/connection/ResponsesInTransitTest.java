package dev.gamut.node.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.io.Connection;
import dev.gamut.io.Loop;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Catalog;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Value;
import dev.gamut.node.Requests;
import dev.gamut.node.admission.AdmissionConfig;
import dev.gamut.node.admission.Backpressure;
import dev.gamut.node.admission.LoadSampler;
import dev.gamut.node.request.NodeOperatingMode;
import dev.gamut.node.request.RequestAuthorizer;
import dev.gamut.node.request.RequestChain;
import dev.gamut.node.request.RequestCounters;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

/// Reads that another loop answers while the connection's loop is busy.
final class ResponsesInTransitTest implements ClientConnections.ConnectionHost, Connection, Loop {
  private static final NodeId SELF = new NodeId(1);
  private static final long SECOND = 1_000_000_000L;
  private static final int READS = 12;
  private static final int VALUE_BYTES = 1 << 20;

  private final StepLoop loop = new StepLoop();
  private final Backpressure backpressure = new Backpressure(SELF, loop, loop, () -> 0, 0, _ -> {});
  private final LoadSampler load =
      new LoadSampler(loop, loop, _ -> {}, AdmissionConfig.off(), backpressure, _ -> {});
  private final Catalog catalog =
      Catalog.first(new UUID(0, 1), List.of(new Member(SELF, "n1:1", "")));
  private final RequestChain chain =
      new RequestChain(16 << 20, load.admission(), new RequestAuthorizer(true, catalog, List.of()));
  private final RequestCounters requests = new RequestCounters();
  private final List<NodeCall> routed = new ArrayList<>();
  private long sentBytes;

  @Test
  void onlyAFewLargeValuesWaitForTheLoopAndTheOtherReadsAreRepeated() {
    chain.enter(NodeOperatingMode.NORMAL);
    ClientConnections connections = new ClientConnections(this);
    connections.opened(this);
    MessageBatch batch = new MessageBatch();
    for (int id = 1; id <= READS; id++) {
      Operation get = new Operation.Get(Key.of("k").encodedKey(PartitionBy.HASH));
      Requests.to(new PartitionId(1))
          .numbered(id)
          .within(5 * SECOND)
          .asks(get)
          .write(batch.begin());
      batch.end();
    }
    connections.receive(this, batch.take());

    Item item =
        Item.of(
            new Version(HybridTime.ofMillis(1), new Dot(1, 1)),
            Value.bytes(Bytes.wrap(new byte[VALUE_BYTES])));
    for (int delivered = 4; delivered <= READS; delivered += 4) {
      List<NodeCall> calls = List.copyOf(routed);
      routed.clear();
      calls.forEach(call -> call.answer(new Result.Found(item), null));
      loop.pass(SECOND / 10);
      assertEquals(delivered, sentBytes / VALUE_BYTES);
    }
    assertTrue(routed.isEmpty());
    assertEquals(0, chain.usedBytes());
  }

  @Override
  public boolean isCurrent() {
    return false;
  }

  @Override
  public void post(Runnable task) {
    loop.post(task);
  }

  @Override
  public void atTurnEnd(Runnable task) {
    loop.atTurnEnd(task);
  }

  @Override
  public Timer schedule(long dueNanos, Runnable task) {
    return loop.schedule(dueNanos, task);
  }

  @Override
  public Loop loop() {
    return this;
  }

  @Override
  public RequestChain chain() {
    return chain;
  }

  @Override
  public LoadSampler load() {
    return load;
  }

  @Override
  public RequestCounters requests() {
    return requests;
  }

  @Override
  public long monotonicNanos() {
    return loop.monotonicNanos();
  }

  @Override
  public void event(String what) {}

  @Override
  public void route(NodeCall call) {
    routed.add(call);
  }

  @Override
  public void flushAtTurnEnd(ClientConnection connection) {}

  @Override
  public void send(Bytes frame) {
    sentBytes += frame.length();
  }

  @Override
  public long queuedBytes() {
    return 0;
  }

  @Override
  public void close() {}

  @Override
  public String remote() {
    return "test";
  }

  @Test
  void concurrentLoopsLeaveTheCountExact() {
    ResponsesInTransit shared = new ResponsesInTransit(2);
    Runnable loop =
        () -> {
          for (int i = 0; i < 100_000; i++) {
            if (shared.tryAcquire(1)) {
              shared.release(1);
            }
          }
        };
    try (ExecutorService loops = Executors.newFixedThreadPool(4)) {
      for (int i = 0; i < 4; i++) {
        loops.execute(loop);
      }
    }
    assertEquals(
        List.of(true, true, false),
        List.of(shared.tryAcquire(1), shared.tryAcquire(1), shared.tryAcquire(1)));
  }
}

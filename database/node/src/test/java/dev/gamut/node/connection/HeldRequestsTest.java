package dev.gamut.node.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Connection;
import dev.gamut.io.Loop;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.TableId;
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
import dev.gamut.wire.FrameSendTime;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Writes that wait in admission control, on a loop that completes none of its requests.
final class HeldRequestsTest implements ClientConnections.ConnectionHost, Connection {
  private static final NodeId SELF = new NodeId(1);
  private static final long SECOND = 1_000_000_000L;
  private static final long BUDGET_BYTES = 16 << 20;
  private static final Bytes PLACE = Key.of("k").encodedKey(PartitionBy.RANGE);

  private final StepLoop loop = new StepLoop();
  private final Backpressure backpressure = new Backpressure(SELF, loop, loop, () -> 0, 0, _ -> {});
  private final LoadSampler load =
      new LoadSampler(loop, loop, _ -> {}, AdmissionConfig.defaults(), backpressure, _ -> {});
  private final Catalog catalog =
      Catalog.first(new UUID(0, 1), List.of(new Member(SELF, "n1:1", "")));
  private final RequestChain chain =
      new RequestChain(
          BUDGET_BYTES, load.admission(), new RequestAuthorizer(true, catalog, List.of()));
  private final RequestCounters requests = new RequestCounters();
  private final ClientConnection client =
      new ClientConnection(
          this, this, new NodeAuditLog(_ -> {}, () -> 0), new ResponsesInTransit(BUDGET_BYTES));
  private final List<NodeCall> routed = new ArrayList<>();
  private long lastId;
  private long nowNanos;

  @BeforeEach
  void sendUntilOneIsHeld() {
    chain.enter(NodeOperatingMode.NORMAL);
    load.admission().apply(Arrays.asList(null, new TableId(1)));
    while (load.admission().held() == 0) {
      put("v");
    }
    assertFalse(routed.getLast().request().envelope().attempts().isDelayed());
    routed.clear();
  }

  @Test
  void aWriteThatWasHeldForLongMayHaveBeenRetried() {
    nowNanos = SECOND;
    loop.runUntil(() -> !routed.isEmpty(), SECOND);
    NodeCall call = routed.getFirst();
    assertTrue(call.request().envelope().attempts().isDelayed());
    assertEquals(SECOND, call.ageNanos(nowNanos));
    assertEquals(5 * SECOND, call.deadlineNanos());
  }

  @Test
  void delaysInTransitAndInTheQueueAddUp() {
    long delayNanos = Request.SENT_AGAIN_NANOS * 2 / 3;
    nowNanos = delayNanos;
    MessageBatch batch = new MessageBatch();
    FrameSendTime.write(batch, 0);
    send(batch, Requests.put(PLACE, "v"));
    nowNanos += delayNanos;
    loop.runUntil(() -> routed.size() == 2, SECOND);
    assertTrue(routed.getLast().request().envelope().attempts().isDelayed());
  }

  @Test
  void heldWritesAreChargedTheValueOfTheirCondition() {
    int valueBytes = 500_000;
    Condition condition = new Condition.ValueIs(Value.bytes(Bytes.wrap(new byte[valueBytes])));
    for (int i = 0; i < 40; i++) {
      send(new MessageBatch(), new Operation.Delete(PLACE, condition));
    }
    assertHeldWithinBudget(valueBytes);
  }

  @Test
  void heldWritesAreChargedTheirSize() {
    int valueBytes = 500_000;
    for (int i = 0; i < 40; i++) {
      put("v".repeat(valueBytes));
    }
    assertHeldWithinBudget(valueBytes);
  }

  private void assertHeldWithinBudget(int valueBytes) {
    int held = load.admission().held();
    assertTrue(held > 10 && held <= 2 + BUDGET_BYTES / 2 / valueBytes, held + " are held");
  }

  private void put(String value) {
    send(new MessageBatch(), Requests.put(PLACE, value));
  }

  private void send(MessageBatch batch, Operation operation) {
    lastId++;
    Requests.to(new PartitionId(1))
        .numbered(lastId)
        .named(Requests.name(7, lastId, 1))
        .within(5 * SECOND)
        .asks(operation)
        .write(batch.begin());
    batch.end();
    client.receive(batch.take());
  }

  @Override
  public Loop loop() {
    return loop;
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
    return nowNanos;
  }

  @Override
  public void event(String what) {
    throw new AssertionError(what);
  }

  @Override
  public void route(NodeCall call) {
    routed.add(call);
  }

  @Override
  public void flushAtTurnEnd(ClientConnection connection) {}

  @Override
  public void send(Bytes frame) {}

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
}

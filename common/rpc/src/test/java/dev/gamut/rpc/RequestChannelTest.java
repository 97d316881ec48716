package dev.gamut.rpc;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Text;
import dev.gamut.channel.ChannelStatus;
import dev.gamut.io.Connection;
import dev.gamut.io.StepLoop;
import dev.gamut.model.TableId;
import dev.gamut.resilience.CircuitBreaker;
import dev.gamut.wire.FrameSendTime;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Response;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class RequestChannelTest {
  private static final long MILLI = 1_000_000;
  private static final TableId CARTS = new TableId(1);
  private static final TableId STOCK = new TableId(2);

  private final StepLoop loop = new StepLoop();
  private final Node node = new Node();
  private final RequestChannels channels =
      new RequestChannels(
          new RequestChannels.Dependencies(loop, loop, node, RandomSource.seeded(1)),
          new ChannelConfig(
              1_000, 1_000 * MILLI, 10 * MILLI, 1_000 * MILLI, CircuitBreaker.Config.defaults()),
          this::changed);
  private final List<CircuitBreaker.State> changes = new ArrayList<>();
  private final RequestChannel channel = channels.at("n1:1");

  private void changed(ChannelStatus status) {
    changes.add(status.breaker());
    assertEquals(status.breaker() == CircuitBreaker.State.CLOSED, status.reason().isEmpty());
  }

  /// The node at the other end, which answers when the test says so.
  private final class Node implements Connection, Connection.Dialer {
    private Connection.@Nullable Handler handler;
    private final List<Long> unanswered = new ArrayList<>();
    private boolean isAccepting = true;
    private boolean isSilent;
    private long clusterRoundTripNanos;

    /// What the frame that came last says.
    private long sentNanos = FrameSendTime.UNKNOWN;

    /// What this node's clock is ahead of the client's; [FrameSendTime#UNKNOWN] if it tells no
    /// time.
    private long aheadNanos = FrameSendTime.UNKNOWN;

    @Override
    public long clusterRoundTripNanos() {
      return clusterRoundTripNanos;
    }

    @Override
    public long acceptedAtNanos() {
      return aheadNanos == FrameSendTime.UNKNOWN ? UNKNOWN : loop.monotonicNanos() + aheadNanos;
    }

    @Override
    public void dial(String address, Handler newHandler) {
      handler = newHandler;
      loop.post(
          () -> {
            if (isSilent) {
              return;
            }
            if (isAccepting) {
              newHandler.opened(this);
            } else {
              newHandler.closed(this, "refused");
            }
          });
    }

    @Override
    public void send(Bytes frame) {
      ByteReader in = FrameSendTime.messages(frame);
      try {
        sentNanos = FrameSendTime.of(frame);
        while (in.remaining() > 0) {
          unanswered.add(new ByteReader(MessageBatch.next(in)).varint());
        }
      } catch (MalformedException e) {
        throw new AssertionError(e);
      }
    }

    void answer() {
      answer(0);
    }

    /// @param delayNanos for how long the answer is under way
    void answer(long delayNanos) {
      MessageBatch batch = new MessageBatch();
      if (aheadNanos != FrameSendTime.UNKNOWN) {
        FrameSendTime.write(batch, loop.monotonicNanos() + aheadNanos - delayNanos);
      }
      new Response(unanswered.removeFirst(), new Result.Missing(), null).write(batch.begin());
      batch.end();
      requireNonNull(handler).receive(this, batch.take());
      loop.settle();
    }

    @Override
    public long queuedBytes() {
      return 0;
    }

    @Override
    public void close() {}

    @Override
    public String remote() {
      return "n1";
    }
  }

  private final class Ask extends ChannelRequest {
    private final TableId table;
    private String end = "";
    private boolean needsProbe;

    Ask(TableId table) {
      this.table = table;
      channel.enqueue(this);
    }

    @Override
    protected long size() {
      return 100;
    }

    @Override
    protected TableId table() {
      return table;
    }

    @Override
    protected boolean isQuick() {
      return true;
    }

    @Override
    protected void write(MessageBatch out, long requestId, long nowNanos) {
      out.add(writer -> writer.varint(requestId));
    }

    @Override
    protected void answered(Response answer) {
      end += answer.result() instanceof Result.Refused refused ? refused.message() : "answered";
    }

    @Override
    protected boolean needsProbe() {
      return needsProbe;
    }

    @Override
    protected void unresponsive() {
      if (needsProbe) {
        new Ask(STOCK);
      }
    }

    @Override
    protected void lost(String why) {
      end += "lost";
    }

    @Override
    protected void unsent(String why) {
      end += "unsent";
    }
  }

  private List<Ask> ask(TableId table, int count) {
    List<Ask> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all.add(new Ask(table));
    }
    loop.settle();
    return all;
  }

  private static long answered(List<Ask> asked) {
    return asked.stream().filter(each -> each.end.equals("answered")).count();
  }

  @Test
  void aConnectionThatTimesOutIsNoRefusal() {
    node.isAccepting = false;
    ask(CARTS, 1);
    assertTrue(channel.isRefusing());

    node.isSilent = true;
    ask(CARTS, 1);
    loop.pass(3_000 * MILLI);
    requireNonNull(node.handler).closed(node, "timed out");
    assertFalse(channel.isRefusing());
  }

  @Test
  void aConnectionThatOpensDuringTheNextAttemptIsUsed() {
    node.isSilent = true;
    Ask first = new Ask(CARTS);
    Connection.Handler slow = requireNonNull(node.handler);
    loop.pass(3_000 * MILLI);
    channel.suspect(loop.monotonicNanos());
    assertEquals("unsent", first.end);
    Ask second = new Ask(CARTS);
    Connection.Handler next = requireNonNull(node.handler);
    slow.opened(node);
    next.closed(node, "timed out");
    loop.settle();
    assertTrue(channel.isOpen());
    node.handler = slow;
    node.answer();
    assertEquals("answered", second.end);
  }

  @Test
  void aNodeThatTellsNoTimeIsToldNone() {
    new Ask(CARTS);
    loop.settle();
    assertEquals(FrameSendTime.UNKNOWN, node.sentNanos);
  }

  @Test
  void requestsSayWhenTheyAreSentByTheClockOfTheirNode() {
    node.aheadNanos = 7_000 * MILLI;
    new Ask(CARTS);
    loop.settle();
    assertEquals(loop.monotonicNanos() + 7_000 * MILLI, node.sentNanos);
    node.answer(30 * MILLI);
    new Ask(CARTS);
    loop.settle();
    assertEquals(loop.monotonicNanos() + 7_000 * MILLI, node.sentNanos, "a slow answer counts");
    node.aheadNanos = 7_400 * MILLI;
    node.answer();
    new Ask(CARTS);
    loop.settle();
    assertEquals(loop.monotonicNanos() + 7_400 * MILLI, node.sentNanos, "it was further ahead");
  }

  @Test
  void clocksThatDriftApartAreFollowed() {
    node.aheadNanos = 7_000 * MILLI;
    for (int i = 0; i < 100; i++) {
      new Ask(CARTS);
      loop.settle();
      long wrongNanos = loop.monotonicNanos() + node.aheadNanos - node.sentNanos;
      assertTrue(Math.abs(wrongNanos) <= MILLI, Text.format("%d ns", wrongNanos));
      loop.pass(10 * MILLI);
      node.aheadNanos -= MILLI;
      node.answer();
    }
  }

  @Test
  void oneTableDoesNotTakeAllOfTheRoom() {
    List<Ask> flood = ask(CARTS, 100);
    assertEquals(8, node.unanswered.size());
    List<Ask> few = ask(STOCK, 1);
    assertEquals(9, node.unanswered.size());
    for (int i = 0; i < 9; i++) {
      node.answer();
    }
    assertEquals(1, answered(few));
    assertEquals(8, answered(flood));
  }

  @Test
  void tablesTakeTurnsWhileThereIsNoRoom() {
    ask(CARTS, 100);
    List<Ask> others = ask(STOCK, 20);
    for (int i = 0; i < 60; i++) {
      node.answer();
    }
    assertEquals(20, answered(others));
  }

  @Test
  void everyRequestIsAnsweredInTheEnd() {
    List<Ask> all = new ArrayList<>(ask(CARTS, 50));
    all.addAll(ask(STOCK, 50));
    while (!node.unanswered.isEmpty()) {
      node.answer();
    }
    assertEquals(100, answered(all));
  }

  @Test
  void anEndedConnectionTellsWhatWasSentFromWhatWasNot() {
    List<Ask> all = ask(CARTS, 10);
    requireNonNull(node.handler).closed(node, "reset");
    assertEquals(8, all.stream().filter(each -> each.end.equals("lost")).count());
    assertEquals(2, all.stream().filter(each -> each.end.equals("unsent")).count());
    assertFalse(channel.isReachable(loop.monotonicNanos()));
    assertEquals(CircuitBreaker.State.OPEN, channel.status().breaker());
  }

  @Test
  void aConnectionThatEndsUnusedSaysNothingOfTheNode() {
    ask(CARTS, 1);
    node.answer();
    requireNonNull(node.handler).closed(node, "idle for too long");
    assertTrue(channel.isReachable(loop.monotonicNanos()));
    assertEquals(List.of(), changes);
    ask(CARTS, 1);
    assertEquals(1, node.unanswered.size());
  }

  /// What was given up on an earlier connection is no silence of the next one.
  @Test
  void aNewConnectionIsNotSilentBecauseOfAnOldQuestion() {
    Ask asked = ask(CARTS, 1).getFirst();
    channel.abandon(asked);
    requireNonNull(node.handler).closed(node, "idle for too long");
    loop.pass(10_000 * MILLI);
    Ask next = new Ask(CARTS);
    channel.suspect(loop.monotonicNanos());
    assertEquals(List.of(), changes, "while it is dialled");
    loop.settle();
    node.unanswered.removeFirst();
    node.answer();
    assertEquals("answered", next.end);
  }

  @Test
  void oneThatIsHeardAgainIsInReach() {
    node.isAccepting = false;
    assertEquals("unsent", ask(CARTS, 1).getFirst().end);
    node.isAccepting = true;
    ask(CARTS, 1);
    assertFalse(channel.isHealthy(loop.monotonicNanos()));
    node.answer();
    assertTrue(channel.isHealthy(loop.monotonicNanos()));
    assertEquals(List.of(CircuitBreaker.State.OPEN, CircuitBreaker.State.CLOSED), changes);
  }

  @Test
  void aSilentNodeIsPassedOverSoonAndGivenUpLater() {
    Ask asked = ask(CARTS, 1).getFirst();
    loop.pass(240 * MILLI);
    assertTrue(channel.isHealthy(loop.monotonicNanos()));
    loop.pass(20 * MILLI);
    assertFalse(channel.isHealthy(loop.monotonicNanos()));
    assertTrue(channel.isReachable(loop.monotonicNanos()));
    loop.pass(3_000 * MILLI);
    channel.suspect(loop.monotonicNanos());
    assertEquals("lost", asked.end);
  }

  @Test
  void askingForAProbeDoesNotEndRequestsDuringTheCall() {
    Ask asked = ask(CARTS, 1).getFirst();
    loop.pass(3_260 * MILLI);
    assertFalse(channel.isProbeDue(loop.monotonicNanos()));
    assertEquals("", asked.end);
    loop.pass(MILLI);
    assertEquals("lost", asked.end);
  }

  @Test
  void aProbeGetsTimeHoweverLateTheSilenceIsNoticed() {
    for (long millis : new long[] {1_100, 2_900, 9_000}) {
      Ask write = probeAfter(millis);
      assertEquals("", write.end, millis + " ms");
      node.answer();
      node.answer();
    }
    Ask write = probeAfter(9_000);
    loop.pass(3_000 * MILLI);
    channel.suspect(loop.monotonicNanos());
    assertEquals("lost", write.end);
  }

  private Ask probeAfter(long millis) {
    Ask write = ask(CARTS, 1).getFirst();
    write.needsProbe = true;
    loop.pass(millis * MILLI);
    channel.suspect(loop.monotonicNanos());
    loop.pass(500 * MILLI);
    channel.suspect(loop.monotonicNanos());
    return write;
  }

  @Test
  void aNodeThatAnswersSlowlyOpensItsBreaker() {
    for (int i = 0; i < 25; i++) {
      ask(CARTS, 2);
      loop.pass(1_000 * MILLI / 4);
      node.answer();
      node.answer();
      if (i >= 4) {
        loop.pass(MILLI);
      }
    }
    assertTrue(channel.isHealthy(loop.monotonicNanos()), "a quarter of a second is not slow");
    List<Ask> slow = ask(CARTS, 8);
    slow.addAll(ask(STOCK, 1));
    for (int round = 0; round < 6; round++) {
      loop.pass(1_001 * MILLI);
      int count = node.unanswered.size();
      for (int i = 0; i < count; i++) {
        node.answer();
      }
      ask(CARTS, 8);
    }
    assertFalse(channel.isHealthy(loop.monotonicNanos()));
    assertTrue(channel.isUsable(loop.monotonicNanos()), "what only it can do is sent all the same");
  }

  @Test
  void aNodeThatHasBecomeDistantIsEventuallyGivenEnoughTime() {
    ask(CARTS, 1);
    node.answer();
    boolean isAwaited = false;
    for (int attempt = 0; attempt < 4 && !isAwaited; attempt++) {
      isAwaited = isAwaitedFor(4_000 * MILLI);
    }
    assertTrue(isAwaited);
  }

  @Test
  void aRoundTripThatIsKnownOtherwiseOverridesAnOutdatedEstimate() {
    ask(CARTS, 1);
    node.answer();
    channels.expectRoundTrip(() -> 800 * MILLI);
    assertTrue(isAwaitedFor(4_000 * MILLI));
  }

  @Test
  void aNearbyNodeGetsTimeToReachItsDistantPeers() {
    ask(CARTS, 1);
    node.answer();
    node.clusterRoundTripNanos = 800 * MILLI;
    assertEquals(1_600 * MILLI, channels.withRoundTrips(0, 2));
  }

  private boolean isAwaitedFor(long nanos) {
    Ask asked = ask(CARTS, 1).getFirst();
    loop.pass(nanos);
    channel.suspect(loop.monotonicNanos());
    return asked.end.isEmpty();
  }

  @Test
  void whatIsForgottenIsNotTold() {
    Ask asked = ask(CARTS, 1).getFirst();
    channel.abandon(asked);
    node.answer();
    assertEquals("", asked.end);
    assertTrue(asked.isEnded());
  }
}

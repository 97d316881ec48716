package dev.gamut.node.causal;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.NodeId;
import dev.gamut.io.Network;
import dev.gamut.model.Key;
import dev.gamut.model.SessionMark;
import dev.gamut.node.causal.CausalDependency.Scope;
import dev.gamut.testing.Cases;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class DependencyReceiverTest {
  private final Dependencies sent = new Dependencies();
  private final Dependencies received = new Dependencies();
  private final List<Bytes> fetches = new ArrayList<>();
  private long nowNanos;
  private int delivered;
  private final DependencyReceiver receiver =
      new DependencyReceiver(
          new NodeId(1),
          new DependencyNetwork(new Recorder()),
          () -> nowNanos,
          all -> all.forEach(received::add));

  private final class Recorder implements Network {
    @Override
    public void send(NodeId to, Bytes frame) {
      fetches.add(frame);
    }

    @Override
    public boolean isWritable(NodeId to) {
      return true;
    }
  }

  private void write(int keys, long sequence) {
    for (int key = 1; key <= keys; key++) {
      sent.add(new CausalDependency(Scope.of(3, Key.of("k" + key)), new Dot(5, sequence)));
    }
  }

  private void deliver(DependencyRange tail) {
    ByteWriter out = new ByteWriter();
    tail.write(out);
    if (assertDoesNotThrow(() -> receiver.admit(out.take(), 1 << 20, () -> deliver(tail)))) {
      delivered++;
    }
  }

  @Tag("slow")
  @Test
  @Tag("randomized")
  void aFrameWaitsForTheReplacementsOfItsDependencies() {
    int keys = Cases.count(200_000); // The sample still spans three ranges.
    write(200, 1);
    deliver(DependencyRange.tail(1, sent));
    write(keys, 2);
    write(1, 3);
    for (long position = 0; position < sent.end(); ) {
      assertEquals(0, delivered);
      DependencyRange range = DependencyRange.after(1, sent, position);
      receiver.receive(range);
      position = range.to();
    }
    assertEquals(1, delivered);
    assertEquals(SessionMark.of(5, 3), received.of(Scope.of(3, Key.of("k1"))));
    assertEquals(keys, received.byPosition().size());
  }

  @Test
  void thePositionsOfAnotherProcessDoNotAdmitAFrame() {
    write(200, 1);
    receiver.receive(DependencyRange.after(1, sent, 0));
    deliver(DependencyRange.tail(2, sent));
    assertEquals(0, delivered);
  }

  @Test
  void aLostFetchIsRepeatedAndHeldFramesAreBounded() {
    write(200, 1);
    for (int i = 0; i < 30; i++) {
      deliver(DependencyRange.tail(1, sent));
    }
    assertEquals(1, fetches.size());
    nowNanos += 1_000_000_000;
    receiver.runMaintenance();
    assertEquals(2, fetches.size());
    receiver.receive(DependencyRange.after(1, sent, 0));
    assertEquals(17, delivered);
  }
}

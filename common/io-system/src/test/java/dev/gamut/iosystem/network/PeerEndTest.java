package dev.gamut.iosystem.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.NodeId;
import dev.gamut.iosystem.loop.NettyTransport;
import dev.gamut.testing.ClosedPort;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// What a node learns of a peer's end by the refusal of its machine.
@ParameterizedClass
@EnumSource(NettyTransport.class)
final class PeerEndTest {
  @TempDir Path directory;
  private final NettyTransport transport;

  PeerEndTest(NettyTransport transport) {
    this.transport = transport;
  }

  private TestNode node(int number) throws Exception {
    return new TestNode(number, directory, TestNode.Setup.of(transport));
  }

  @Test
  void aRefusalOfTheMachineTellsThatThePeerHasEnded() throws Exception {
    try (TestNode one = node(1)) {
      try (TestNode two = node(2)) {
        one.knows(two);
        two.knows(one);
        one.expectReachable("+n2");
        two.expectReachable("+n1");
        assertNull(one.ended.peek(), "it lives");
      }
      assertEquals("n2", one.ended.poll(20, TimeUnit.SECONDS));
    }
  }

  @Test
  void aPeerThatIsConnectedHasNotEndedWhateverItsAddressRefuses() throws Exception {
    try (TestNode one = node(1);
        TestNode two = node(2);
        ClosedPort closed = new ClosedPort()) {
      two.knows(one);
      one.expectReachable("+n2");
      one.network.addressBook(Map.of(new NodeId(2), closed.address()));
      assertNull(one.ended.poll(500, TimeUnit.MILLISECONDS));
    }
  }
}

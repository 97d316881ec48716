package dev.gamut.iosystem.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.io.Connection;
import dev.gamut.iosystem.RealClock;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.iosystem.loop.NettyTransport;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A node can send a frame that exceeds its queue limits, without losing the next frame.
final class OversizedFrameTest {
  private final Bytes oversized = Bytes.utf8("x".repeat(18 << 20));

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource(NettyTransport.class)
  void peersAndClientsReceiveIt(NettyTransport transport) throws Exception {
    ClientRecorder server = new ClientRecorder();
    TestNode.Setup setup = TestNode.Setup.of(transport).handlers(List.of(server)::get);
    try (TestNode one = new TestNode(1, directory, setup);
        TestNode two = new TestNode(2, directory, setup);
        NettyLoop loop = new NettyLoop("client", transport, new RealClock(0), one.fatal)) {
      one.knows(two);
      one.expectReachable("+n2");
      one.send(two.id(), oversized);
      one.send(two, "next");
      two.expectFrame("n1 " + oversized);
      two.expectFrame("n1 next");

      ClientRecorder client = new ClientRecorder();
      new NettyDialer(loop, ClientIdentity.of(TestNode.CLUSTER, "test"))
          .dial(one.address(), client);
      Connection connection = server.awaitOpened();
      for (int i = 0; i < 2; i++) {
        one.world
            .loops()
            .getFirst()
            .post(() -> List.of(oversized, Bytes.utf8("next")).forEach(connection::send));
        assertEquals(oversized.length(), client.awaitFrame().length());
        assertEquals("next", client.awaitFrame().toUtf8());
      }
    }
  }
}

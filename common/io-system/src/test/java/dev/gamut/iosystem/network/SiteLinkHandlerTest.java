package dev.gamut.iosystem.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.iosystem.network.SiteLinkEmulation.Condition;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// In virtual time.
final class SiteLinkHandlerTest {
  private static final String ADDRESS = "us1:7400";
  private static final int UNACKNOWLEDGED_MILLIS = 5_000;

  private static final InetSocketAddress NODE =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

  private final SiteLinkEmulation links =
      new SiteLinkEmulation("eu", Map.of(ADDRESS, "us", "eu1:7400", "eu"));
  private final List<String> heard = new ArrayList<>();

  private void become(long roundTripMillis, boolean isCut) {
    links.become(Map.of("us", new Condition(roundTripMillis * 1_000_000, isCut)));
  }

  /// A connection as its owner sees it, which closes it when something is wrong with it.
  private EmbeddedChannel connection() {
    SiteLinkEmulation.SiteLink link = links.to(ADDRESS);
    assertTrue(link != null);
    ChannelInboundHandlerAdapter owner =
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelActive(ChannelHandlerContext context) {
            heard.add("connected");
          }

          @Override
          public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf buffer = (ByteBuf) message;
            heard.add(buffer.toString(StandardCharsets.UTF_8));
            buffer.release();
          }

          @Override
          public void channelInactive(ChannelHandlerContext context) {
            heard.add("ended");
          }

          @Override
          public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            assertInstanceOf(IOException.class, cause);
            heard.add(String.valueOf(cause.getMessage()));
            var unused = context.close();
          }
        };
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.freezeTime();
    channel.pipeline().addLast(new SiteLinkHandler(link, UNACKNOWLEDGED_MILLIS), owner);
    return channel;
  }

  private static void pass(EmbeddedChannel channel, long millis) {
    for (long i = 0; i < millis; i++) {
      channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
      channel.runPendingTasks();
    }
  }

  private static void closeRemotely(EmbeddedChannel channel) {
    channel.unsafe().close(channel.newPromise());
    channel.runPendingTasks();
  }

  private static ByteBuf text(String text) {
    return Unpooled.copiedBuffer(text, StandardCharsets.UTF_8);
  }

  /// What has left so far; null for nothing.
  private static String sent(EmbeddedChannel channel) {
    StringBuilder all = new StringBuilder();
    for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
      all.append(next.toString(StandardCharsets.UTF_8));
      next.release();
    }
    return all.toString();
  }

  @Test
  void onlyConnectionsToOtherSitesAreTouched() {
    assertNull(links.to("eu1:7400"));
    assertNull(links.to("elsewhere:7400"));
    assertNull(SiteLinkEmulation.NONE.to(ADDRESS));
  }

  @Test
  void withoutLatencyEverythingPassesAtOnce() {
    EmbeddedChannel channel = connection();
    channel.writeOutbound(text("a"));
    channel.writeInbound(text("b"));
    assertEquals("a", sent(channel));
    assertEquals(List.of("b"), heard);
  }

  @Test
  void eachDirectionTakesHalfOfTheRoundTripAndKeepsItsOrder() {
    become(80, false);
    EmbeddedChannel channel = connection();
    var unused = channel.writeOneOutbound(text("a"));
    var unused2 = channel.writeOneInbound(text("x"));
    pass(channel, 30);
    become(20, false);
    var unused3 = channel.writeOneOutbound(text("b"));
    var unused4 = channel.writeOneInbound(text("y"));
    assertEquals("", sent(channel));
    pass(channel, 10);
    assertEquals("ab", sent(channel));
    assertEquals(List.of("x", "y"), heard);
  }

  @Test
  void aFullLinkIsNotWritableUntilSomethingHasArrived() {
    become(80, false);
    EmbeddedChannel channel = connection();
    for (int i = 0; i < 4; i++) {
      assertTrue(channel.isWritable());
      var unused = channel.writeOneOutbound(Unpooled.wrappedBuffer(new byte[1 << 20]));
    }
    assertFalse(channel.isWritable());
    pass(channel, 40);
    assertTrue(channel.isWritable());
    assertEquals(4 << 20, sent(channel).length());
    var unused = channel.writeOneInbound(Unpooled.wrappedBuffer(new byte[4 << 20]));
    assertFalse(channel.config().isAutoRead());
    pass(channel, 40);
    assertTrue(channel.config().isAutoRead());
    become(80, true);
    for (int i = 0; i < 4; i++) {
      var unused2 = channel.writeOneOutbound(Unpooled.wrappedBuffer(new byte[1 << 20]));
    }
    pass(channel, 1_000);
    assertFalse(channel.isWritable());
  }

  @Test
  void connectingTakesARoundTrip() {
    become(80, false);
    EmbeddedChannel channel = connection();
    channel.pipeline().fireChannelActive();
    pass(channel, 79);
    assertEquals(List.of(), heard);
    pass(channel, 1);
    assertEquals(List.of("connected"), heard);
  }

  @Test
  void aCutLosesWhatIsOnTheWayWithoutAWordAndItsEndResetsTheConnection() {
    become(80, false);
    EmbeddedChannel channel = connection();
    var unused = channel.writeOneOutbound(text("a"));
    var unused2 = channel.writeOneInbound(text("x"));
    become(80, true);
    pass(channel, 2_000);
    assertEquals("", sent(channel));
    assertEquals(List.of(), heard);
    assertTrue(channel.isOpen());
    become(80, false);
    pass(channel, 100);
    assertEquals(List.of("Connection reset", "ended"), heard);
  }

  @Test
  void aConnectionOnWhichNothingWasLostOutlivesACut() {
    EmbeddedChannel channel = connection();
    become(0, true);
    pass(channel, 60_000);
    become(0, false);
    channel.writeOutbound(text("a"));
    assertEquals("a", sent(channel));
  }

  @Test
  void aConnectionIsGivenUpWhenNothingIsAcknowledgedForTooLong() {
    become(0, true);
    EmbeddedChannel channel = connection();
    var unused = channel.writeOneOutbound(text("a"));
    pass(channel, UNACKNOWLEDGED_MILLIS - 1);
    assertEquals(List.of(), heard);
    pass(channel, 1);
    assertEquals(List.of("Connection timed out", "ended"), heard);
  }

  @Test
  void theOtherEndsGoodbyeArrivesBehindWhatItSent() {
    become(80, false);
    EmbeddedChannel channel = connection();
    var unused = channel.writeOneInbound(text("x"));
    closeRemotely(channel);
    assertEquals(List.of("x", "ended"), heard);
  }

  @Test
  void anEndDuringACutIsReportedOnce() {
    become(0, true);
    EmbeddedChannel channel = connection();
    closeRemotely(channel);
    pass(channel, UNACKNOWLEDGED_MILLIS);
    assertEquals(List.of("ended"), heard);
  }

  @Test
  void connectingDuringACutWaitsForItsEndOrTimesOut() {
    become(0, true);
    EmbeddedChannel patient = connection();
    var connected = patient.connect(NODE);
    pass(patient, 1_000);
    assertFalse(connected.isDone());
    become(0, false);
    pass(patient, 100);
    assertTrue(connected.isSuccess());

    become(0, true);
    EmbeddedChannel late = connection();
    late.config().setConnectTimeoutMillis(3_000);
    var failed = late.connect(NODE);
    pass(late, 3_000);
    assertFalse(failed.isSuccess());
    assertTrue(failed.isDone());
  }
}

package dev.gamut.iosystem.network;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.io.Caller;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.iosystem.loop.TrafficCounters;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.wire.frame.FrameDecoder;
import dev.gamut.wire.frame.FrameEncoder;
import dev.gamut.wire.frame.FrameKind;
import dev.gamut.wire.frame.GoodbyeFrame;
import dev.gamut.wire.frame.HandshakeResponse.Welcome;
import dev.gamut.wire.frame.Hello;
import dev.gamut.wire.frame.NodeIdentity;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// A socket with frames on it: what connections of clients and of peers have in common. Belongs to
/// one loop; its owner changes when the handshake is done.
///
/// What is sent in a turn gathers in one heap array, borrowed from the loop, and leaves at the end
/// of the turn as one buffer in one write: a buffer, a promise and a write for every small frame
/// would cost several times more than the frame.
final class FrameSocket extends ChannelInboundHandlerAdapter implements FrameConnection {
  private static final int GATHERED_SIZE_MAX = 256 << 10;

  /// From here on a payload goes from its own array to the network's buffer, without the detour.
  private static final int GATHERED_PAYLOAD_SIZE_MAX = 8 << 10;

  private static final String EARLY = "data was sent before the handshake response";
  private static final long GOODBYE_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final FrameDecoder decoder = new FrameDecoder(Hello.HANDSHAKE_SIZE_MAX);
  private final Runnable flush = this::flush;
  private NettyLoop loop;
  private FrameSocketHandler owner;
  private TrafficCounters traffic;
  private @Nullable Channel channel;
  private String remote;
  private @Nullable ByteWriter gathered;
  private long outputBytesMax = Hello.HANDSHAKE_SIZE_MAX * 4L;
  private int sendPayloadSizeMax = Hello.HANDSHAKE_SIZE_MAX;
  private long acceptedAtNanos = UNKNOWN;
  private @Nullable NodeId node;
  private boolean isRelayed;
  private Caller caller = Caller.ANYBODY;
  private long lastReceivedNanos;
  private long lastSentNanos;
  private @Nullable String closeReason;
  private boolean isMoving;
  private boolean ended;
  private int exemptBytes;

  FrameSocket(NettyLoop loop, FrameSocketHandler owner, String remote) {
    this.loop = loop;
    this.traffic = loop.traffic();
    this.owner = owner;
    this.remote = remote;
    lastReceivedNanos = loop.clock().monotonicNanos();
    lastSentNanos = lastReceivedNanos;
  }

  @Override
  public NettyLoop loop() {
    return loop;
  }

  /// Counts elsewhere than with its loop from now on.
  void traffic(TrafficCounters traffic) {
    this.traffic = traffic;
  }

  FrameSocketHandler owner() {
    return owner;
  }

  void owner(FrameSocketHandler owner) {
    this.owner = owner;
  }

  /// Opens the socket for frames of full size, once both ends know each other.
  ///
  /// @param receivePayloadSizeMax what this end accepts in a frame
  /// @param sendPayloadSizeMax what the other end accepts in a frame
  /// @param outputBytesMax what may wait to be sent before the socket is closed
  void open(int receivePayloadSizeMax, int sendPayloadSizeMax, long outputBytesMax) {
    decoder.limit(receivePayloadSizeMax);
    this.sendPayloadSizeMax = sendPayloadSizeMax;
    this.outputBytesMax = outputBytesMax;
  }

  /// Records which node accepted a client's connection, and when.
  void accepted(Welcome welcome, boolean throughRelay) {
    acceptedAtNanos = welcome.clockNanos();
    node = new NodeId(welcome.node());
    isRelayed = throughRelay;
  }

  @Override
  public @Nullable NodeId node() {
    return node;
  }

  @Override
  public void tokenRejected() {
    owner.tokenRejected();
  }

  @Override
  public boolean isRelayed() {
    return isRelayed;
  }

  @Override
  public long acceptedAtNanos() {
    return acceptedAtNanos;
  }

  void caller(Caller caller) {
    this.caller = caller;
  }

  @Override
  public Caller caller() {
    return caller;
  }

  /// Of the encryption; null for a connection without.
  @Nullable SSLSession session() {
    SslHandler handler = channel == null ? null : channel.pipeline().get(SslHandler.class);
    return handler == null ? null : handler.engine().getSession();
  }

  @Override
  public void checkAgain(TlsEndpoint tls) {
    SSLSession session = session();
    NettyLoop owning = loop;
    if (session != null) {
      tls.checkAgain(session, reason -> owning.post(() -> goodbye(reason)));
    }
  }

  /// After how long without an acknowledgement the kernel gives this socket up (with epoll only).
  void unacknowledgedMillisMax(int millis) {
    if (channel instanceof EpollSocketChannel socket && socket.isOpen()) {
      socket.config().setOption(EpollChannelOption.TCP_USER_TIMEOUT, millis);
    }
  }

  @Nullable InetSocketAddress remoteAddress() {
    return channel != null && channel.remoteAddress() instanceof InetSocketAddress ip ? ip : null;
  }

  void setReading(boolean isReading) {
    if (channel != null) {
      channel.config().setAutoRead(isReading);
    }
  }

  int sendPayloadSizeMax() {
    return sendPayloadSizeMax;
  }

  long lastReceivedNanos() {
    return lastReceivedNanos;
  }

  @Override
  public long lastActiveNanos() {
    return Math.max(lastReceivedNanos, lastSentNanos);
  }

  long lastSentNanos() {
    return lastSentNanos;
  }

  boolean isClosing() {
    return closeReason != null;
  }

  @Override
  public String remote() {
    return remote;
  }

  @Override
  public void send(Bytes frame) {
    send(FrameKind.DATA, frame);
  }

  void send(FrameKind kind, Bytes payload) {
    assert loop.isCurrent();
    if (closeReason != null || channel == null) {
      return;
    }
    long waiting = limitedBytesWith(payload);
    if (payload.length() > sendPayloadSizeMax) {
      close(
          "frame of "
              + payload.length()
              + " bytes exceeds the remote limit of "
              + sendPayloadSizeMax);
    } else if (!owner.mayWait(queuedBytes() + payload.length(), waiting)
        || waiting > outputBytesMax) {
      close(Text.format("the remote end reads too slowly: %d bytes are queued", queuedBytes()));
    } else {
      gather(kind, payload);
      if (isExempt(payload)) {
        exemptBytes = payload.length();
        channel.write(channel.alloc().directBuffer(0, 0)).addListener(sent -> exemptBytes = 0);
      }
    }
  }

  /// Returns the bytes that count toward queue limits if the payload is sent. One oversized frame
  /// at a time is exempt, because it might never fit and must not displace other frames.
  long limitedBytesWith(Bytes payload) {
    return queuedBytes() - exemptBytes + (isExempt(payload) ? 0 : payload.length());
  }

  private boolean isExempt(Bytes payload) {
    return exemptBytes == 0 && payload.length() > NodeIdentity.DEFAULT_PAYLOAD_SIZE_MAX;
  }

  private void gather(FrameKind kind, Bytes payload) {
    traffic.sentFrame();
    if (gathered == null) {
      gathered = loop.writers().borrow();
      loop.atTurnEnd(flush);
    }
    if (payload.length() >= GATHERED_PAYLOAD_SIZE_MAX) {
      FrameEncoder.encodeHeader(kind, payload, gathered);
      writeGathered();
      write(payload.array(), payload.offset(), payload.length());
      return;
    }
    FrameEncoder.encode(kind, payload, gathered);
    if (gathered.size() >= GATHERED_SIZE_MAX) {
      writeGathered();
    }
  }

  @Override
  public long queuedBytes() {
    ChannelOutboundBuffer buffer = channel == null ? null : channel.unsafe().outboundBuffer();
    long unsent = buffer == null ? 0 : buffer.totalPendingWriteBytes();
    return unsent + (gathered == null ? 0 : gathered.size());
  }

  /// Whether the network takes what is sent about as fast as it comes; from any thread.
  boolean isWritable() {
    return channel != null && channel.isWritable();
  }

  /// Sends what has gathered without waiting for the end of the turn.
  void flush() {
    if (gathered != null) {
      writeGathered();
      loop.writers().giveBack(gathered);
      gathered = null;
    }
    if (channel != null) {
      channel.flush();
    }
  }

  private void writeGathered() {
    if (gathered != null && gathered.size() > 0) {
      write(gathered.array(), 0, gathered.size());
      gathered.clear();
    }
  }

  private void write(byte[] source, int offset, int length) {
    if (channel != null) {
      ByteBuf buffer = channel.alloc().directBuffer(length, length);
      buffer.writeBytes(source, offset, length);
      traffic.sentBytes(length);
      lastSentNanos = loop.clock().monotonicNanos();
      var unused = channel.write(buffer, channel.voidPromise());
    }
  }

  @Override
  public void close() {
    goodbye("closed locally");
  }

  /// Closes at once; what was not sent is lost.
  void close(String reason) {
    if (closeReason == null) {
      closeReason = reason;
    }
    if (channel != null) {
      var unused = channel.close();
    } else {
      loop.post(() -> failed(reason));
    }
  }

  /// Asks a client to finish its requests and close. Earlier releases ignore a pong's payload.
  @Override
  public void announceDrain() {
    send(FrameKind.PONG, Bytes.wrap(new byte[] {1}));
  }

  @Override
  public void goodbye(String reason) {
    closeAfter(FrameKind.GOODBYE, new GoodbyeFrame(reason).encode(), reason);
  }

  /// Sends one last frame and closes when it has left, or after two seconds.
  void closeAfter(FrameKind kind, Bytes payload, String reason) {
    Channel open = channel;
    if (closeReason != null || open == null) {
      close(reason);
      return;
    }
    gather(kind, payload);
    closeReason = reason;
    flush();
    open.writeAndFlush(open.alloc().directBuffer(0, 0)).addListener(ChannelFutureListener.CLOSE);
    loop.schedule(loop.clock().monotonicNanos() + GOODBYE_NANOS_MAX, () -> close(reason));
  }

  /// Goes over to another loop, and calls `then` there before anything else. Nothing is read on the
  /// way, and it begins at the end of this turn, when this loop has nothing left to do for the
  /// socket: from then on the other one owns its fields.
  void moveTo(NettyLoop target, Runnable then) {
    Channel moving = channel;
    if (moving != null) {
      moving.config().setAutoRead(false);
      isMoving = true;
      loop.atTurnEnd(() -> depart(moving, target, then));
    }
  }

  private void depart(Channel moving, NettyLoop target, Runnable then) {
    flush();
    loop.left(moving);
    ChannelPromise registered = new DefaultChannelPromise(moving, target.eventLoop());
    registered.addListener(outcome -> arrive(moving, outcome.cause(), then));
    moving
        .deregister()
        .addListener(
            unused -> {
              loop = target;
              var unused2 = target.eventLoop().register(registered);
            });
  }

  private void arrive(Channel moved, @Nullable Throwable failure, Runnable then) {
    if (failure != null) {
      failed(String.valueOf(failure.getMessage()));
      return;
    }
    traffic = loop.traffic();
    isMoving = false;
    loop.entered(moved);
    if (!ended) {
      loop.run(then);
      moved.config().setAutoRead(true);
    }
  }

  /// For a socket that never connected.
  void failed(String reason) {
    end(closeReason != null ? closeReason : reason);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    channel = context.channel();
    loop.entered(context.channel());
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    remote = String.valueOf(context.channel().remoteAddress());
    loop.run(() -> owner.connected(this));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf buffer = (ByteBuf) message;
    try {
      if (!loop.isDead()) {
        lastReceivedNanos = loop.clock().monotonicNanos();
        traffic.receivedBytes(buffer.readableBytes());
        read(buffer.internalNioBuffer(buffer.readerIndex(), buffer.readableBytes()));
      }
    } catch (MalformedException e) {
      goodbye("malformed: " + e.getMessage());
    } catch (Throwable cause) {
      loop.die(cause);
    } finally {
      buffer.release();
    }
  }

  private void read(ByteBuffer in) throws MalformedException {
    if (isMoving) {
      throw new MalformedException(EARLY);
    }
    while (closeReason == null && decoder.next(in)) {
      traffic.receivedFrame();
      switch (decoder.kind()) {
        case PING -> send(FrameKind.PONG, Bytes.EMPTY);
        case PONG -> {
          if (!decoder.payload().isEmpty()) {
            owner.draining();
          }
        }
        case GOODBYE ->
            awaitEnd("closed by the remote end: " + GoodbyeFrame.decode(decoder.payload()).text());
        case HELLO -> greeted(in);
        case WELCOME, REFUSED, DATA -> owner.receive(this, decoder.kind(), decoder.payload());
      }
    }
  }

  /// The remote end closes next, and with TLS sends one more record. Closing before that has been
  /// read would reset the connection, which ends a whole `kubectl port-forward`.
  private void awaitEnd(String reason) {
    if (!owner.lingers()) {
      close(reason);
      return;
    }
    closeReason = reason;
    loop.schedule(loop.clock().monotonicNanos() + LINGER_NANOS, () -> close(reason));
  }

  /// The answer to a greeting may hand this socket to another loop, so nothing may follow it yet.
  private void greeted(ByteBuffer in) throws MalformedException {
    if (in.hasRemaining()) {
      throw new MalformedException(EARLY);
    }
    // TLS can deliver a handshake that it has decrypted after the socket was closed.
    if (channel != null && channel.isOpen()) {
      owner.receive(this, FrameKind.HELLO, decoder.payload());
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    owner.writabilityChanged(context.channel());
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    String silent =
        loop.eventLoop().isShuttingDown()
            ? "this process is stopping"
            : "the remote end closed the connection unexpectedly";
    end(closeReason != null ? closeReason : silent);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof Error) {
      loop.die(cause);
    }
    close(SocketOpener.reason(cause));
  }

  private void end(String reason) {
    if (!ended) {
      ended = true;
      closeReason = reason;
      if (channel != null) {
        loop.left(channel);
      }
      if (gathered != null) {
        gathered.clear();
        loop.writers().giveBack(gathered);
        gathered = null;
      }
      loop.run(() -> owner.ended(this, reason));
    }
  }
}

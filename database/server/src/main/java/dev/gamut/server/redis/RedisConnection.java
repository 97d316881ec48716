package dev.gamut.server.redis;

import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.base.MalformedException;
import dev.gamut.server.redis.command.Arguments;
import dev.gamut.server.redis.command.Resp;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One connection: begins its commands as they come, and sends their answers in the same order. It
/// stops reading while it has many under way, or holds much.
final class RedisConnection extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(RedisConnection.class);

  private static final int RUNNING_COUNT_MAX = 128;

  /// Some clients send a whole pipeline before they read: so much of its answers is kept for them.
  private static final long HELD_MAX = 16 << 20;

  private static final long STALLED_SECONDS_MAX = 10;
  private static final long ANONYMOUS_HELD_MAX = 128 << 10;
  private static final int INPUT_SIZE_KEPT = 64 << 10;
  private static final int OUTPUT_SIZE_MAX = 64 << 10;

  /// What a browser sends that a web page has pointed at this port. Its body could be commands.
  private static final Set<String> OF_HTTP = Set.of("post", "host:");

  private final RedisNode node;
  private final Channel channel;
  private final RedisSession session;
  private final Dispatcher dispatcher;
  private final RespReader reader = new RespReader();
  private final ArrayDeque<Answer> answers = new ArrayDeque<>();

  /// On the heap: the node's replicas need the memory outside of it.
  private ByteBuf input = Unpooled.EMPTY_BUFFER;

  /// Read, and waiting for the commands before it.
  private RespReader.@Nullable Received next;

  private int running;
  private boolean isAlone;
  private boolean isScheduled;
  private boolean isInputOver;
  private boolean isEnding;

  /// The node is shutting down, and further input is discarded.
  private boolean isDraining;

  private boolean isLingering;

  /// An encrypted channel stays open for a while after that.
  private boolean isClosed;

  /// Of answers so far.
  private long sentBytes;

  private boolean isWatched;

  /// The last string that was an answer by itself.
  private Bytes lastString = Bytes.EMPTY;

  /// Bytes of the commands under way, and of answers that are not sent.
  private long pending;

  /// What the node counts for this connection. Other threads read it to choose one to evict.
  private volatile long held;

  private static final class Answer {
    /// What is left to send; null until it is there.
    @Nullable Deque<Bytes> parts;

    /// What it counts for in [#pending].
    long size;
  }

  RedisConnection(RedisNode node, Channel channel) {
    this.node = node;
    this.channel = channel;
    this.session = new RedisSession(node, channel, node.shared.nextConnectionId());
    this.dispatcher = new Dispatcher(node, session);
    node.shared.opened(this);
  }

  long held() {
    return held;
  }

  /// It holds too much for too long, or most when all together hold too much. May be called from
  /// any thread.
  void evict() {
    if (!channel.eventLoop().inEventLoop()) {
      channel.eventLoop().execute(this::evict);
      return;
    }
    if (isClosed) {
      return;
    }
    LOG.warn(
        LogLine.of(
            "redis-client-closed",
            "from",
            channel.remoteAddress(),
            "bytes",
            held,
            "reason",
            "the client sends too much data at once or does not read its replies"));
    close();
  }

  private void close() {
    isClosed = true;
    isEnding = true;
    answers.clear();
    input = Unpooled.EMPTY_BUFFER;
    node.shared.closed(this);
    node.shared.hold(-held);
    held = 0;
    var _ = channel.close();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    try {
      if (!isEnding && !isDraining) {
        makeRoom(bytes.readableBytes());
        input.writeBytes(bytes);
      }
    } finally {
      bytes.release();
    }
    proceed();
  }

  private void makeRoom(int more) {
    if (input.writableBytes() < more) {
      byte[] larger = new byte[input.readableBytes() * 2 + more];
      input = Unpooled.wrappedBuffer(larger).clear().writeBytes(input);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      isInputOver = true;
      proceed();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    proceedSoon();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    close();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!(cause instanceof IOException || cause.getCause() instanceof IOException)) {
      LOG.error("a Redis client connection failed", cause);
    }
    close();
  }

  /// Answers that come in one turn of the loop leave in one write.
  private void proceedSoon() {
    if (!isScheduled) {
      isScheduled = true;
      channel.eventLoop().execute(this::proceed);
    }
  }

  private void proceed() {
    if (isClosed) {
      return;
    }
    isScheduled = true;
    send();
    boolean isHungry = beginAll();
    send();
    isScheduled = false;
    if (!input.isReadable()) {
      // Idle connections must not use up the budget that all gateways share.
      input = Unpooled.EMPTY_BUFFER;
    }
    channel.config().setAutoRead(isHungry || input.readableBytes() < INPUT_SIZE_KEPT);
    if (answers.isEmpty() && (isEnding || (isInputOver && isHungry))) {
      channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    } else if (answers.isEmpty() && isDraining && isHungry) {
      linger();
    } else if (!isHungry && !isEnding && running == 0 && answers.isEmpty()) {
      proceedSoon();
    }
    if (pending >= HELD_MAX && !channel.isWritable() && !isWatched) {
      watch(sentBytes);
    }
    count();
  }

  /// Replies to the commands that were received so far, and then ends the connection. No later
  /// command is executed, so a client can safely send it again.
  void drain() {
    isDraining = true;
    proceed();
  }

  /// Ends the output first: closing a socket with unread input resets it, which could destroy the
  /// last replies before the client has read them.
  private void linger() {
    if (isLingering) {
      return;
    }
    isLingering = true;
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    ChannelFuture sent =
        tls == null ? channel.writeAndFlush(Unpooled.EMPTY_BUFFER) : tls.closeOutbound();
    var _ =
        sent.addListener(
            _ -> {
              var _ = ((DuplexChannel) channel).shutdownOutput();
              var _ = channel.eventLoop().schedule(this::endLinger, 1, TimeUnit.SECONDS);
            });
  }

  private void endLinger() {
    var _ = channel.close();
  }

  /// A client that reads only once it has sent everything would wait for ever.
  private void watch(long sentBefore) {
    isWatched = true;
    Runnable look =
        () -> {
          isWatched = false;
          if (sentBytes == sentBefore && !isClosed) {
            evict();
          }
          proceed();
        };
    var _ = channel.eventLoop().schedule(look, STALLED_SECONDS_MAX, TimeUnit.SECONDS);
  }

  private void count() {
    long before = held;
    held = !isClosed ? pending + input.capacity() + reader.size() + dispatcher.held() : 0;
    node.shared.hold(held - before);
    if (!isAlone
        && reader.size() + input.readableBytes() > ANONYMOUS_HELD_MAX
        && !session.isSignedIn()) {
      close();
    }
  }

  /// Returns whether more bytes are needed to go on.
  private boolean beginAll() {
    while (!isEnding && !isAlone && running < RUNNING_COUNT_MAX && pending < HELD_MAX) {
      try {
        next = next == null ? reader.read(input) : next;
      } catch (MalformedException e) {
        answers.add(
            answered(new Answer(), new Resp.Fault("ERR Protocol error: " + e.getMessage()), false));
        isEnding = true;
        return false;
      }
      RespReader.Received received = next;
      if (received == null) {
        return true;
      }
      String name = received.words().isEmpty() ? "" : Arguments.word(received.words().getFirst());
      if (Dispatcher.runsAlone(name) && running > 0) {
        return false;
      }
      next = null;
      begin(name, received);
    }
    return false;
  }

  private void begin(String name, RespReader.Received received) {
    if (OF_HTTP.contains(name)) {
      close();
      return;
    }
    Answer answer = new Answer();
    answers.add(answer);
    running++;
    pending += received.size();
    isAlone = Dispatcher.runsAlone(name);
    isEnding = name.equals("quit");
    boolean wasResp3 = session.isResp3;
    dispatcher.run(
        name,
        received,
        result -> {
          running--;
          isAlone = false;
          pending -= received.size();
          if (!isClosed) {
            var _ = answered(answer, result, name.equals("hello") ? session.isResp3 : wasResp3);
            count();
            proceedSoon();
          }
        });
  }

  /// A large string is not copied: many reads of one key share it.
  @SuppressWarnings("ReferenceEquality")
  private Answer answered(Answer answer, Resp result, boolean isResp3) {
    answer.size = RespReader.WORD_OVERHEAD;
    if (result instanceof Resp.Bulk(Bytes string) && string.length() > OUTPUT_SIZE_MAX) {
      answer.parts = new ArrayDeque<>(RespWriter.around(string));
      answer.size += string.array() == lastString.array() ? 0 : string.length();
      lastString = string;
    } else {
      Bytes encoded = RespWriter.encode(result, isResp3);
      answer.parts = new ArrayDeque<>(List.of(encoded));
      answer.size += encoded.length();
    }
    pending += answer.size;
    return answer;
  }

  /// Netty copies what it is given to memory outside of the heap, so it gets a little at a time.
  private void send() {
    while (channel.isWritable() && first() != null) {
      ByteBuf out = channel.alloc().ioBuffer();
      for (Deque<Bytes> parts = first();
          parts != null && out.readableBytes() < OUTPUT_SIZE_MAX;
          parts = first()) {
        Bytes bytes = parts.removeFirst();
        int length = Math.min(bytes.length(), OUTPUT_SIZE_MAX);
        out.writeBytes(bytes.array(), bytes.offset(), length);
        if (length < bytes.length()) {
          parts.addFirst(bytes.slice(length, bytes.length()));
        } else if (parts.isEmpty()) {
          pending -= answers.removeFirst().size;
        }
      }
      sentBytes += out.readableBytes();
      var _ = channel.writeAndFlush(out, channel.voidPromise());
    }
    if (answers.isEmpty()) {
      lastString = Bytes.EMPTY;
    }
  }

  /// What is to be sent next; null while that is not there.
  private @Nullable Deque<Bytes> first() {
    return answers.isEmpty() ? null : answers.getFirst().parts;
  }
}

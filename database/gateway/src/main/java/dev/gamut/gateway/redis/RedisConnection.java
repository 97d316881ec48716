package dev.gamut.gateway.redis;

import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.base.MalformedException;
import dev.gamut.redis.cluster.SubmittedRedisJob;
import dev.gamut.redis.optimistic.OptimisticRedisPipeline;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.Resp;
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

  private static final int RUNNING_COUNT_MAX = 1_024;

  /// Of those, without an executor: as many as run together in one transaction.
  private static final int QUEUED_COUNT_MAX = 128;

  /// Some clients send a whole pipeline before they read: so much of its answers is kept for them.
  private static final long HELD_MAX = 16 << 20;

  private static final long STALLED_MILLIS_MAX = 10_000;
  private static final long WATCH_MILLIS = 200;
  private static final long ANONYMOUS_HELD_MAX = 128 << 10;
  private static final int INPUT_SIZE_KEPT = 64 << 10;
  private static final int PUSHED_SIZE_KEPT = 64 << 10;

  /// What a browser sends that a web page has pointed at this port. Its body could be commands.
  private static final Set<String> OF_HTTP = Set.of("post", "host:");

  private final RedisNode node;
  private final Channel channel;
  private final RedisSession session;
  private final RedisCommandDispatcher dispatcher;
  private final RespReader reader = new RespReader();
  private final RedisReplyQueue replies;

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

  /// Whether `CLIENT REPLY` suppresses the reply of the command that started last.
  private boolean isLastSilent;

  /// An encrypted channel stays open for a while after that.
  private boolean isClosed;

  private boolean isWatched;

  /// How long the client has read nothing while many replies, or popped elements, wait.
  private long stalledMillis;

  /// Bytes of the commands in progress.
  private long runningBytes;

  /// What the node counts for this connection. Other threads read it to choose one to evict.
  private volatile long held;

  /// The same without the messages that it shares with others.
  private long ownHeld;

  RedisConnection(RedisNode node, Channel channel) {
    this.node = node;
    this.channel = channel;
    this.session = new RedisSession(node, channel, node.shared.nextConnectionId());
    this.dispatcher = new RedisCommandDispatcher(node, session, this);
    this.replies = new RedisReplyQueue(channel, node.shared);
    node.shared.opened(this);
  }

  RedisSession session() {
    return session;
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
    node.shared.counters.evictions.increment();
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

  /// Closes the connection at once.
  void close() {
    isClosed = true;
    isEnding = true;
    replies.clear();
    dispatcher.router.cancel();
    dispatcher.pubSub.clear(() -> {});
    input = Unpooled.EMPTY_BUFFER;
    node.shared.closed(this);
    node.shared.hold(-ownHeld);
    held = 0;
    ownHeld = 0;
    var _ = channel.close();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    session.activeNanos = System.nanoTime();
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
    replies.send();
    boolean isHungry = beginAll();
    replies.send();
    isScheduled = false;
    if (!input.isReadable()) {
      // Idle connections must not use up the budget that all gateways share.
      input = Unpooled.EMPTY_BUFFER;
    }
    channel.config().setAutoRead(isHungry || input.readableBytes() < INPUT_SIZE_KEPT);
    if (replies.isEmpty() && (isEnding || (isInputOver && isHungry))) {
      channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    } else if (replies.isEmpty() && isDraining && isHungry) {
      linger();
    } else if (!isHungry && !isEnding && running == 0 && replies.isEmpty()) {
      proceedSoon();
    }
    boolean isStalled =
        replies.hasUnwrittenPop()
            || ((pending() >= HELD_MAX || replies.hasHolds()) && !channel.isWritable());
    if (isStalled && !isWatched) {
      watch(replies.sentBytes());
    }
    if (dispatcher.router.mayBeBlocked() && (isInputOver || isDraining)) {
      dispatcher.router.cancel();
    }
    count();
  }

  private long pending() {
    return runningBytes + replies.size();
  }

  /// Reads no more commands, and closes the connection after the outstanding replies.
  void end() {
    isEnding = true;
    dispatcher.router.cancel();
    proceedSoon();
  }

  /// Ends a blocked or subscribed connection whose token is no longer valid; from any thread.
  void checkToken() {
    session.onOwnLoop(
        () -> {
          if ((dispatcher.router.mayBeBlocked() || dispatcher.pubSub.isSubscribed())
              && !session.isSignedIn()) {
            end();
          }
        });
  }

  /// Sends a pub/sub message, or disconnects a subscriber that has fallen too far behind.
  void push(List<Resp> head, Bytes payload) {
    if (isEnding) {
      return;
    }
    replies.fillMessage(
        dispatcher.router.mayBeBlocked() ? replies.addBeforeLast() : replies.add(),
        head,
        payload,
        session.isResp3);
    if (replies.size() >= PUSHED_SIZE_KEPT) {
      replies.send();
    }
    count();
    if (replies.size() > HELD_MAX) {
      evict();
    } else {
      proceedSoon();
    }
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
          stalledMillis = replies.sentBytes() == sentBefore ? stalledMillis + WATCH_MILLIS : 0;
          if (stalledMillis > 0 && pending() < HELD_MAX) {
            replies.releaseFlow();
          }
          if (pending() < HELD_MAX && !replies.hasUnwrittenPop()) {
            stalledMillis = 0;
          } else if (stalledMillis >= STALLED_MILLIS_MAX) {
            evict();
          }
          proceed();
        };
    var _ = channel.eventLoop().schedule(look, WATCH_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void count() {
    long before = ownHeld;
    held = !isClosed ? pending() + input.capacity() + reader.size() + dispatcher.held() : 0;
    ownHeld = isClosed ? 0 : held - replies.sharedSize();
    node.shared.hold(ownHeld - before);
    if (!isAlone
        && reader.size() + input.readableBytes() > ANONYMOUS_HELD_MAX
        && !session.isSignedIn()) {
      close();
    }
  }

  /// Returns whether more bytes are needed to go on.
  private boolean beginAll() {
    while (!isEnding
        && !isAlone
        && !dispatcher.router.mayBeBlocked()
        && running < RUNNING_COUNT_MAX
        && dispatcher.router.queuedCount() < QUEUED_COUNT_MAX
        && pending() < HELD_MAX) {
      try {
        next = next == null ? reader.read(input) : next;
      } catch (MalformedException e) {
        replies.fill(
            replies.add(), new Resp.Fault("ERR Protocol error: " + e.getMessage()), false, null);
        isEnding = true;
        return false;
      }
      RespReader.Received received = next;
      if (received == null) {
        return true;
      }
      String name =
          received.words().isEmpty() ? "" : RedisArguments.word(received.words().getFirst());
      if (running > 0 && (dispatcher.runsAlone(name) || dispatcher.router.mustWait())) {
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
    replies.confirmDelivery();
    RedisReplyQueue.Slot slot = replies.add();
    long size = dispatcher.sizeOf(name, received);
    boolean runsAlone = dispatcher.runsAlone(name);
    boolean wasResp3 = session.isResp3;
    boolean wasOff = session.isReplyOff;
    boolean isSkipped = session.skipsNextReply;
    session.skipsNextReply = false;
    isLastSilent = wasOff || isSkipped;
    running++;
    runningBytes += size;
    isAlone = runsAlone;
    isEnding = name.equals("quit");
    boolean mayBlock = dispatcher.mayBlock(name);
    dispatcher.run(
        name,
        received,
        reply -> {
          running--;
          runningBytes -= size;
          isAlone &= !runsAlone;
          node.shared.counters.replied(reply);
          session.audit(name, reply);
          if (runsAlone && !isClosed && OptimisticRedisPipeline.isFailure(reply)) {
            endPipeline();
          }
          boolean isOff =
              (name.equals("client") || name.equals("reset")) ? session.isReplyOff : wasOff;
          boolean isSilent = (isOff || isSkipped) && !name.endsWith("subscribe");
          finish(
              slot,
              isSilent ? RespWriter.NOTHING : reply,
              name.equals("hello") ? session.isResp3 : wasResp3,
              mayBlock);
        });
  }

  /// The rest of a pipeline must not run without a command that has failed.
  private void endPipeline() {
    isEnding |= running > 0 || hasMoreInput();
  }

  private boolean hasMoreInput() {
    return next != null || input.isReadable() || reader.size() > 0;
  }

  /// Returns whether the client continues without the reply of the command that is running alone.
  boolean ignoresReply() {
    return isLastSilent || hasMoreInput();
  }

  private void finish(
      RedisReplyQueue.Slot slot, Resp reply, boolean isResp3, boolean mayHaveBlocked) {
    RedisJobRouter.HeldReply hold = dispatcher.router.takeHeld();
    // A wait that was cut short has no reply, and elements are not handed to a client that has
    // left.
    boolean isCutShort =
        mayHaveBlocked
            && !(reply instanceof Resp.Fault)
            && (!session.isSignedIn()
                || (reply instanceof Resp.Nil
                    ? isDraining || isEnding
                    : isInputOver
                        && hold != null
                        && hold.hold() == SubmittedRedisJob.Hold.DELIVERY));
    if (isClosed || isCutShort) {
      if (hold != null) {
        hold.release().accept(false);
      }
      if (!isClosed) {
        replies.removeLast();
        end();
      }
      return;
    }
    if (hold != null && hold.hold() == SubmittedRedisJob.Hold.FAILURE) {
      endPipeline();
      hold.release().accept(true);
      hold = null;
    }
    replies.fill(slot, reply, isResp3, hold);
    count();
    proceedSoon();
  }
}

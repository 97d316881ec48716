package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import dev.gamut.gateway.FastResponse;
import dev.gamut.gateway.GatewayRetryDetector;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Offers the requests of an HTTP/1.1 connection to the [FastPath]. It sits between the codec and
/// Armeria's request decoder.
///
/// A pipelined request waits here until the one before it has a response, whichever path serves
/// them. Armeria would run them concurrently, which RFC 9112 §9.3.2 allows only for safe methods.
final class Http1FastPath extends ChannelDuplexHandler {
  static final String ARMERIA_DECODER = "Http1RequestDecoder#0";

  /// Creates Netty headers without validation, because their fields come from Armeria's headers,
  /// which are already validated.
  private static final HttpHeadersFactory HEADERS =
      DefaultHttpHeadersFactory.headersFactory().withValidation(false);

  private final FastPath fastPath;
  private final FastConnection connection;

  /// The decoded parts of pipelined requests that wait for an earlier response. The socket is not
  /// read while there are any.
  private final ArrayDeque<Object> pipelined = new ArrayDeque<>();

  /// A request whose body is being read.
  private @Nullable HttpRequest head;

  private final List<HttpContent> parts = new ArrayList<>();
  private @Nullable Future<?> bodyTimer;
  private @Nullable FastRequest running;
  private boolean isResponseDue;
  private int unansweredByArmeria;

  /// Whether Armeria is going to close the connection, and ignores further requests.
  private boolean isEnding;

  /// Whether the response that is being written is the last one before a shutdown.
  private boolean isLastResponse;

  /// The write of the latest response, which completes when the socket has taken all of it.
  private @Nullable ChannelFuture lastWrite;

  private long respondedNanos = System.nanoTime();

  private Http1FastPath(FastPath fastPath, Channel channel) {
    this.fastPath = fastPath;
    connection = new FastConnection(channel);
  }

  static void install(ChannelPipeline pipeline, FastPath fastPath) {
    if (pipeline.context(ARMERIA_DECODER) != null) {
      pipeline.addBefore(ARMERIA_DECODER, null, new Http1FastPath(fastPath, pipeline.channel()));
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (pipelined.isEmpty() && !mustWait(message)) {
      read(context, message);
    } else {
      pipelined.add(message);
      context.channel().config().setAutoRead(false);
    }
  }

  /// Returns whether no request is in progress, and none was answered within this time.
  boolean isIdleFor(long nanos) {
    return head == null
        && !isResponseDue
        && unansweredByArmeria == 0
        && pipelined.isEmpty()
        && !isLastResponse
        && (lastWrite == null || lastWrite.isDone())
        && System.nanoTime() - respondedNanos >= nanos;
  }

  private void markIfLast(HttpResponse response) {
    if (fastPath.isStopping() && pipelined.isEmpty()) {
      isLastResponse = true;
      response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    }
  }

  private ChannelFuture closeIfLast(ChannelFuture written) {
    lastWrite = written;
    if (isLastResponse) {
      return written.addListener(ChannelFutureListener.CLOSE);
    }
    return isEnding ? written.addListener(_ -> endOutput(written.channel())) : written;
  }

  /// Signals the end of the stream. Armeria closes the socket three seconds later: closing it now,
  /// with unread input, could reset it before the client has read the response (RFC 9112 §9.6).
  private static void endOutput(Channel channel) {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    ChannelFuture sent = tls == null ? channel.newSucceededFuture() : tls.closeOutbound();
    var _ =
        sent.addListener(
            _ -> {
              var _ = ((DuplexChannel) channel).shutdownOutput();
            });
  }

  private boolean mustWait(Object message) {
    return message instanceof HttpRequest
        && (isResponseDue || unansweredByArmeria > 0 || isLastResponse);
  }

  private void responded(ChannelHandlerContext context) {
    respondedNanos = System.nanoTime();
    if (pipelined.isEmpty()) {
      GatewayRetryDetector.responded(context.channel());
    } else {
      // In a task of its own, because Armeria may still be writing.
      context.executor().execute(() -> readPipelined(context));
    }
  }

  private void readPipelined(ChannelHandlerContext context) {
    while (!pipelined.isEmpty() && !mustWait(pipelined.getFirst())) {
      read(context, pipelined.remove());
    }
    if (pipelined.isEmpty()) {
      context.channel().config().setAutoRead(true);
    }
    channelReadComplete(context);
  }

  private void read(ChannelHandlerContext context, Object message) {
    HttpRequest held = head;
    if (held != null && message instanceof HttpContent part && part.decoderResult().isSuccess()) {
      parts.add(part);
      if (part instanceof LastHttpContent && !start(context, held)) {
        passHeld(context);
      }
      return;
    }
    passHeld(context);
    if (message instanceof HttpRequest request && isCandidate(request)) {
      head = request;
    } else {
      pass(context, message);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (head != null && bodyTimer == null) {
      Runnable handOver =
          () -> {
            passHeld(context);
            context.fireChannelReadComplete();
          };
      bodyTimer = connection.afterBodyDelay(handOver);
    }
    context.fireChannelReadComplete();
  }

  private boolean isCandidate(HttpRequest request) {
    if (isEnding || connection.looksIdle(fastPath.timeouts())) {
      return false;
    }
    HttpHeaders headers = request.headers();
    List<String> options = headers.getAll(HttpHeaderNames.CONNECTION);
    return request.decoderResult().isSuccess()
        && request.protocolVersion().equals(HttpVersion.HTTP_1_1)
        && (options.isEmpty()
            || (options.size() == 1 && options.getFirst().equalsIgnoreCase("keep-alive")))
        && !headers.contains(HttpHeaderNames.TRANSFER_ENCODING)
        && !headers.contains(HttpHeaderNames.UPGRADE)
        && !headers.contains(HttpHeaderNames.EXPECT)
        && HttpUtil.getContentLength(request, 0L) <= FastPath.BODY_MAX
        && fastPath.isItemRequest(HttpMethod.tryParse(request.method().name()), request.uri());
  }

  private boolean start(ChannelHandlerContext context, HttpRequest request) {
    RequestHeaders headers =
        FastRequest.headers(
            RequestHeaders.builder(HttpMethod.valueOf(request.method().name()), request.uri()),
            request.headers().iteratorCharSequence());
    if (headers == null) {
      return false;
    }
    isResponseDue = true;
    running =
        fastPath.start(
            connection, headers, body(), (from, response) -> send(context, from, response));
    if (running == null) {
      isResponseDue = false;
      return false;
    }
    discardHeld();
    return true;
  }

  private byte[] body() {
    int size = 0;
    for (HttpContent part : parts) {
      size += part.content().readableBytes();
    }
    byte[] body = new byte[size];
    int at = 0;
    for (HttpContent part : parts) {
      ByteBuf content = part.content();
      content.getBytes(content.readerIndex(), body, at, content.readableBytes());
      at += content.readableBytes();
    }
    return body;
  }

  private void discardHeld() {
    parts.forEach(ReferenceCountUtil::release);
    forgetHeld();
  }

  private void forgetHeld() {
    head = null;
    parts.clear();
    if (bodyTimer != null) {
      bodyTimer.cancel(false);
      bodyTimer = null;
    }
  }

  private void passHeld(ChannelHandlerContext context) {
    HttpRequest held = head;
    if (held != null) {
      List<HttpContent> body = List.copyOf(parts);
      forgetHeld();
      pass(context, held);
      body.forEach(context::fireChannelRead);
    }
  }

  private void pass(ChannelHandlerContext context, Object message) {
    if (message instanceof HttpRequest request) {
      unansweredByArmeria++;
      isEnding |= !HttpUtil.isKeepAlive(request);
      connection.passedToArmeria();
    }
    context.fireChannelRead(message);
  }

  private ChannelFuture send(
      ChannelHandlerContext context, FastRequest request, FastResponse response) {
    if (context.isRemoved()) {
      return context.newFailedFuture(new ClosedChannelException());
    }
    FullHttpResponse message =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(response.headers().status().code()),
            Unpooled.wrappedBuffer(response.content().array()),
            HEADERS,
            HEADERS);
    request.addHeaders(response, message.headers()::add);
    markIfLast(message);
    running = null;
    isResponseDue = false;
    responded(context);
    return closeIfLast(context.writeAndFlush(message));
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    boolean isInterim = false;
    if (message instanceof HttpResponse response) {
      isInterim = response.status().codeClass() == HttpStatusClass.INFORMATIONAL;
      if (!isInterim) {
        markIfLast(response);
      }
      isEnding |= !HttpUtil.isKeepAlive(response);
    }
    if (message instanceof LastHttpContent && !isInterim) {
      unansweredByArmeria--;
      responded(context);
      var _ = closeIfLast(context.write(message, promise.unvoid()));
    } else {
      var _ = context.write(message, promise);
    }
  }

  /// Replaces this handler with [Http2FastPath] once the connection is upgraded to HTTP/2, which
  /// removes the HTTP/1.1 codec that this handler depends on.
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (Http2FastPath.install(context.pipeline(), fastPath)) {
      context.pipeline().remove(this);
    }
    // Armeria logs a warning for events that it does not expect.
    if (!(event instanceof ChannelOutputShutdownEvent)) {
      context.fireUserEventTriggered(event);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    end();
    context.fireChannelInactive();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (!pipelined.isEmpty()) {
      context.channel().config().setAutoRead(true);
    }
    end();
  }

  private void end() {
    discardHeld();
    if (running != null) {
      running.cancel();
    }
    isResponseDue = false;
    pipelined.forEach(ReferenceCountUtil::release);
    pipelined.clear();
  }
}

package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import dev.gamut.gateway.FastResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Offers the requests of an HTTP/2 connection to the [FastPath]. It receives the frames that
/// Netty's codec has decoded and validated, before Armeria does. The codec still does all flow
/// control and stream management.
///
/// The frames of a candidate are held until its stream ends, or until its body is overdue and
/// Armeria receives them.
final class Http2FastPath extends Http2FrameListenerDecorator {
  private static final int HELD_COUNT_MAX = 64;
  private static final byte[] EMPTY = new byte[0];

  private final FastPath fastPath;
  private final FastConnection connection;
  private final Http2ConnectionHandler codec;
  private final ChannelHandlerContext context;

  /// The key under which an HTTP/2 stream stores its [FastRequest].
  private final Http2Connection.PropertyKey running;

  private final Http2ResponseHeaders responseHeaders = new Http2ResponseHeaders();
  private final List<Held> held = new ArrayList<>();
  private int lastStreamId;
  private boolean isBodyTimerSet;

  /// The responses that wait for the next flush.
  private final ArrayDeque<Unflushed> unflushed = new ArrayDeque<>();

  private record Unflushed(int streamId, ChannelFuture written) {}

  /// The headers and body of a stream that are buffered until it is assigned to the fast path or to
  /// Armeria. The body's bytes have not been returned to the flow control window.
  private static final class Held {
    final Http2Stream stream;
    final Http2Headers headers;
    byte[] body = EMPTY;
    boolean isOverdueAtTimer;

    Held(Http2Stream stream, Http2Headers headers) {
      this.stream = stream;
      this.headers = headers;
    }
  }

  private Http2FastPath(FastPath fastPath, ChannelHandlerContext context) {
    super(((Http2ConnectionHandler) context.handler()).decoder().frameListener());
    this.fastPath = fastPath;
    this.context = context;
    connection = new FastConnection(context.channel());
    codec = (Http2ConnectionHandler) context.handler();
    running = codec.connection().newKey();
    lastStreamId = codec.connection().remote().lastStreamCreated();
  }

  /// Returns false if the connection does not use HTTP/2.
  static boolean install(ChannelPipeline pipeline, FastPath fastPath) {
    ChannelHandlerContext context = pipeline.context(Http2ConnectionHandler.class);
    if (context == null) {
      return false;
    }
    Http2FastPath frames = new Http2FastPath(fastPath, context);
    frames.codec.decoder().frameListener(frames);
    frames.codec.connection().addListener(frames.new ClosedStreams());
    pipeline.addBefore(context.name(), null, frames.new EndOfRead());
    return true;
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext ignored,
      int streamId,
      Http2Headers headers,
      int streamDependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean endOfStream)
      throws Http2Exception {
    onHeadersRead(context, streamId, headers, padding, endOfStream);
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext ignored,
      int streamId,
      Http2Headers headers,
      int padding,
      boolean endOfStream)
      throws Http2Exception {
    if (streamId <= lastStreamId) {
      Held withTrailers = take(streamId);
      if (withTrailers != null) {
        pass(withTrailers, false);
      }
      listener.onHeadersRead(context, streamId, headers, padding, endOfStream);
      return;
    }
    lastStreamId = streamId;
    Held request = new Held(codec.connection().stream(streamId), headers);
    if (!isCandidate(headers)) {
      pass(request, endOfStream);
    } else if (endOfStream) {
      start(request);
    } else {
      held.add(request);
    }
  }

  private boolean isCandidate(Http2Headers headers) {
    CharSequence name = headers.method();
    CharSequence target = headers.path();
    if (name == null
        || target == null
        || held.size() == HELD_COUNT_MAX
        || connection.looksIdle(fastPath.timeouts())) {
      return false;
    }
    if (headers.contains(HttpHeaderNames.EXPECT)) {
      return false;
    }
    HttpMethod method = HttpMethod.tryParse(name.toString());
    String path = target.toString();
    return fastPath.isGrpcCall(method, path) || fastPath.isItemRequest(method, path);
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext ignored, int streamId, ByteBuf data, int padding, boolean endOfStream)
      throws Http2Exception {
    Held request = take(streamId);
    int size = data.readableBytes();
    if (request == null || request.body.length + size > FastPath.BODY_MAX) {
      if (request != null) {
        pass(request, false);
      }
      return listener.onDataRead(context, streamId, data, padding, endOfStream);
    }
    int before = request.body.length;
    request.body = Arrays.copyOf(request.body, before + size);
    data.getBytes(data.readerIndex(), request.body, before, size);
    if (endOfStream) {
      start(request);
    } else {
      held.add(request);
    }
    return padding;
  }

  @Override
  public void onRstStreamRead(ChannelHandlerContext ignored, int streamId, long errorCode)
      throws Http2Exception {
    Http2Stream stream = codec.connection().stream(streamId);
    if (take(streamId) == null && (stream == null || stream.getProperty(running) == null)) {
      listener.onRstStreamRead(context, streamId, errorCode);
    }
  }

  private @Nullable Held take(int streamId) {
    for (int i = 0; i < held.size(); i++) {
      if (held.get(i).stream.id() == streamId) {
        return held.remove(i);
      }
    }
    return null;
  }

  private void start(Held request) throws Http2Exception {
    RequestHeaders headers =
        FastRequest.headers(RequestHeaders.builder(), request.headers.iterator());
    Http2Stream stream = request.stream;
    FastRequest started =
        headers == null
            ? null
            : fastPath.start(
                connection,
                headers,
                request.body,
                (from, response) -> send(stream, from, response));
    if (started == null) {
      pass(request, true);
    } else {
      stream.setProperty(running, started);
      release(stream, request.body.length);
    }
  }

  private void pass(Held request, boolean endOfStream) throws Http2Exception {
    connection.passedToArmeria();
    int streamId = request.stream.id();
    boolean hasBody = request.body.length > 0;
    listener.onHeadersRead(context, streamId, request.headers, 0, endOfStream && !hasBody);
    if (hasBody && request.stream.state() != Http2Stream.State.CLOSED) {
      ByteBuf body = Unpooled.wrappedBuffer(request.body);
      try {
        release(request.stream, listener.onDataRead(context, streamId, body, 0, endOfStream));
      } finally {
        body.release();
      }
    }
  }

  /// Returns bytes of a body to the flow control window.
  private void release(Http2Stream stream, int size) throws Http2Exception {
    codec.connection().local().flowController().consumeBytes(stream, size);
  }

  private ChannelFuture send(Http2Stream stream, FastRequest request, FastResponse response) {
    if (!stream.state().localSideOpen() || stream.isResetSent()) {
      return context.newFailedFuture(new ClosedChannelException());
    }
    stream.removeProperty(running);
    Http2Headers headers = responseHeaders.headers(request, response.headers());
    Http2ConnectionEncoder encoder = codec.encoder();
    int id = stream.id();
    boolean hasTrailers = !response.trailers().isEmpty();
    boolean hasBody = !response.content().isEmpty();
    ChannelFuture last =
        encoder.writeHeaders(
            context, id, headers, 0, !hasBody && !hasTrailers, context.newPromise());
    if (hasBody) {
      ByteBuf body = Unpooled.wrappedBuffer(response.content().array());
      last = encoder.writeData(context, id, body, 0, !hasTrailers, context.newPromise());
    }
    if (hasTrailers) {
      Http2Headers trailers = responseHeaders.trailers(response.trailers());
      last = encoder.writeHeaders(context, id, trailers, 0, true, context.newPromise());
    }
    if (unflushed.isEmpty()) {
      context.executor().execute(this::flush);
    }
    unflushed.add(new Unflushed(id, last));
    return last;
  }

  /// Sends the responses of one turn of the event loop in one write. A response that the caller
  /// does not read holds memory, so its stream is reset after the server's request timeout.
  private void flush() {
    context.channel().flush();
    for (Unflushed each = unflushed.poll(); each != null; each = unflushed.poll()) {
      if (!each.written().isDone()) {
        int streamId = each.streamId();
        Future<?> timer =
            context
                .executor()
                .schedule(
                    () -> reset(streamId),
                    fastPath.timeouts().unread().toNanos(),
                    TimeUnit.NANOSECONDS);
        each.written().addListener(_ -> timer.cancel(false));
      }
    }
  }

  private void reset(int streamId) {
    var _ = codec.resetStream(context, streamId, Http2Error.CANCEL.code(), context.newPromise());
    context.channel().flush();
  }

  private void setBodyTimer() {
    if (!held.isEmpty() && !isBodyTimerSet) {
      isBodyTimerSet = true;
      held.forEach(request -> request.isOverdueAtTimer = true);
      var _ = connection.afterBodyDelay(this::passOverdue);
    }
  }

  private void passOverdue() {
    isBodyTimerSet = false;
    List<Held> overdue = held.stream().filter(request -> request.isOverdueAtTimer).toList();
    for (Held request : overdue) {
      try {
        // An error in an earlier one may have closed this stream.
        if (held.remove(request)) {
          pass(request, false);
        }
      } catch (Http2Exception | RuntimeException e) {
        codec.onError(context, false, e);
      }
    }
    if (!overdue.isEmpty()) {
      context.fireChannelReadComplete();
      context.channel().flush();
    }
    setBodyTimer();
  }

  /// Discards the buffered frames and cancels the request of a stream that closes, as when either
  /// side resets it or the connection ends.
  private final class ClosedStreams extends Http2ConnectionAdapter {
    @Override
    public void onStreamClosed(Http2Stream stream) {
      var _ = take(stream.id());
      FastRequest request = stream.removeProperty(running);
      if (request != null) {
        request.cancel();
      }
    }
  }

  private final class EndOfRead extends ChannelInboundHandlerAdapter {
    @Override
    public void channelReadComplete(ChannelHandlerContext own) {
      setBodyTimer();
      own.fireChannelReadComplete();
    }
  }
}

package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import com.linecorp.armeria.common.ResponseHeaders;
import dev.gamut.gateway.FastResponse;
import dev.gamut.gateway.GatewayRequest;
import dev.gamut.gateway.GatewayRetryDetector;
import dev.gamut.gateway.ReceiptHeader;
import dev.gamut.gateway.RequestMemoryLimiter;
import dev.gamut.gateway.SiteConfinementHeader;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.DateFormatter;
import io.netty.util.AsciiString;
import java.time.Instant;
import java.util.Date;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A request in progress on the [FastPath]. It holds its memory until its response is written.
final class FastRequest extends GatewayRequest {
  /// The default response headers as `AsciiString`s, which Netty copies in bulk and whose hash
  /// codes it caches.
  private static final List<Map.Entry<AsciiString, AsciiString>> DEFAULTS =
      StandardHeaders.DEFAULTS.stream()
          .map(field -> Map.entry(field.getKey(), AsciiString.of(field.getValue())))
          .toList();

  private static final AsciiString SESSION = HttpHeaderNames.of(ReceivedHttpRequest.SESSION);
  private static final AsciiString RECEIPT = HttpHeaderNames.of(ReceiptHeader.NAME);

  private static volatile HttpDate date = new HttpDate(0, AsciiString.EMPTY_STRING);

  private final Channel channel;
  private final RequestHeaders headers;
  private final @Nullable String principal;
  private final RequestMemoryLimiter.Reservation place;
  private final CompletableFuture<Void> gone = new CompletableFuture<>();
  private volatile @Nullable String sessionToken;
  private volatile String receipt = "";
  private volatile String siteToken = "";

  private record HttpDate(long second, AsciiString text) {}

  /// Writes a response in the connection's version of HTTP.
  interface Sender {
    /// Writes a response, with the headers of [FastRequest#addHeaders].
    ///
    /// @return completes when the response was written or discarded
    ChannelFuture send(FastRequest request, FastResponse response);
  }

  FastRequest(
      Channel channel,
      RequestHeaders headers,
      @Nullable String principal,
      RequestMemoryLimiter.Reservation place) {
    this.channel = channel;
    this.headers = headers;
    this.principal = principal;
    this.place = place;
  }

  /// Adds decoded fields to `target` and builds it.
  ///
  /// @return null if a field is invalid, which Armeria reports to the caller
  static @Nullable RequestHeaders headers(
      RequestHeadersBuilder target, Iterator<Map.Entry<CharSequence, CharSequence>> fields) {
    try {
      fields.forEachRemaining(field -> target.add(field.getKey(), field.getValue().toString()));
      return target.build();
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  /// Sends the response when it is complete. If that fails, closes the connection, because the
  /// caller would otherwise wait forever.
  void respondWith(CompletableFuture<FastResponse> response, Sender sender) {
    // A client for another priority completes its calls on its own thread.
    EventLoop loop = eventLoop();
    Executor onLoop =
        task -> {
          if (loop.inEventLoop()) {
            task.run();
          } else {
            loop.execute(task);
          }
        };
    var _ =
        response
            .thenAcceptAsync(
                whole -> sender.send(this, whole).addListener(_ -> place.leave()), onLoop)
            .exceptionally(
                failure -> {
                  place.leave();
                  channel.pipeline().fireExceptionCaught(failure);
                  var _ = channel.close();
                  return null;
                });
  }

  /// Abandons the request's writes, because its caller no longer waits for them.
  void cancel() {
    gone.complete(null);
  }

  /// Passes to `target` the headers to send: those of `response` except its status, the default
  /// headers, and any session token, site token and receipt.
  void addHeaders(FastResponse response, BiConsumer<CharSequence, CharSequence> target) {
    addSharedHeaders(response.headers(), target);
    addOwnHeaders(target);
  }

  /// Passes to `target` the part of [#addHeaders] that does not depend on the request.
  static void addSharedHeaders(
      ResponseHeaders headers, BiConsumer<CharSequence, CharSequence> target) {
    BiConsumer<AsciiString, String> fields =
        (name, value) -> {
          if (name.byteAt(0) != ':') {
            target.accept(name, value);
          }
        };
    headers.forEach(fields);
    for (Map.Entry<AsciiString, AsciiString> field : DEFAULTS) {
      target.accept(field.getKey(), field.getValue());
    }
  }

  /// Passes to `target` the rest of [#addHeaders].
  void addOwnHeaders(BiConsumer<CharSequence, CharSequence> target) {
    target.accept(HttpHeaderNames.DATE, date());
    String token = sessionToken;
    if (token != null) {
      target.accept(SESSION, token);
    }
    if (!siteToken.isEmpty()) {
      target.accept(SiteConfinementHeader.HEADER, siteToken);
    }
    if (!receipt.isEmpty()) {
      target.accept(RECEIPT, receipt);
    }
  }

  private static AsciiString date() {
    long second = System.currentTimeMillis() / 1_000;
    HttpDate known = date;
    if (known.second() != second) {
      String text = DateFormatter.format(Date.from(Instant.ofEpochSecond(second)));
      known = new HttpDate(second, new AsciiString(text));
      date = known;
    }
    return known.text();
  }

  @Override
  public RequestHeaders headers() {
    return headers;
  }

  @Override
  public EventLoop eventLoop() {
    return channel.eventLoop();
  }

  @Override
  protected @Nullable String principal() {
    return principal;
  }

  @Override
  protected CompletionStage<?> whenGone() {
    return gone;
  }

  @Override
  protected @Nullable Long sentSinceNanos() {
    return GatewayRetryDetector.sentSinceNanos(channel);
  }

  @Override
  protected void setSiteToken(String token) {
    siteToken = token;
  }

  @Override
  protected void setResultHeaders(String token, String receipt) {
    this.receipt = receipt;
    sessionToken = token;
  }
}

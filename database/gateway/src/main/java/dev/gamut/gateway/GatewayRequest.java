package dev.gamut.gateway;

import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.EventLoop;
import io.netty.util.AttributeKey;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// An authenticated HTTP or gRPC request, as the rules of the gateway see it. The rules are written
/// against this class, so that they apply equally to Armeria's requests and to the fast path.
public abstract class GatewayRequest {
  private static final AttributeKey<GatewayRequest> KEY =
      AttributeKey.valueOf(GatewayRequest.class, "KEY");

  /// The caller's session; null until the request's first read or write of items. All pages of a
  /// stream share it.
  volatile @Nullable GatewaySession session;

  public abstract RequestHeaders headers();

  /// Returns the event loop of the request's connection.
  public abstract EventLoop eventLoop();

  /// Returns the name under which the nodes authorize the request, or null without authentication.
  protected abstract @Nullable String principal();

  /// Returns a stage that completes if the caller cancels the request, closes its connection or
  /// loses its credential.
  protected abstract CompletionStage<?> whenGone();

  /// Returns the earliest time at which the request may have been sent, or null if it is unknown.
  protected abstract @Nullable Long sentSinceNanos();

  /// Sets the session and receipt headers of the response. Called from any thread, before it is
  /// built. An empty receipt is omitted.
  protected abstract void setResultHeaders(String token, String receipt);

  /// Sets the [SiteConfinementHeader] header of the response, like [#setResultHeaders].
  protected abstract void setSiteToken(String token);

  /// Returns the request of an Armeria context.
  public static GatewayRequest of(ServiceRequestContext context) {
    GatewayRequest request = context.attr(KEY);
    if (request == null) {
      request = new ArmeriaRequest(context);
      context.setAttr(KEY, request);
    }
    return request;
  }

  /// Returns the Armeria request that this thread works on, or null if there is none.
  static @Nullable GatewayRequest current() {
    ServiceRequestContext context = ServiceRequestContext.currentOrNull();
    return context == null ? null : of(context);
  }

  private static final class ArmeriaRequest extends GatewayRequest {
    private final ServiceRequestContext context;

    ArmeriaRequest(ServiceRequestContext context) {
      this.context = context;
    }

    @Override
    public RequestHeaders headers() {
      return context.request().headers();
    }

    @Override
    public EventLoop eventLoop() {
      return context.eventLoop();
    }

    @Override
    protected @Nullable String principal() {
      return GatewayClient.Principal.of(context);
    }

    /// Also watches the connection itself, because Armeria cancels an HTTP/1.1 request only a
    /// second after its connection has closed.
    @Override
    protected CompletionStage<?> whenGone() {
      CompletableFuture<Void> gone = new CompletableFuture<>();
      var _ = context.whenRequestCancelled().thenRun(() -> gone.complete(null));
      CredentialRevocationCheck.whenDetected(context, () -> gone.complete(null));
      Channel channel = context.log().partial().channel();
      if (channel != null) {
        ChannelFutureListener closed = _ -> gone.complete(null);
        ChannelFuture ended = channel.closeFuture().addListener(closed);
        var _ = context.log().whenComplete().thenRun(() -> ended.removeListener(closed));
      }
      return gone;
    }

    @Override
    protected @Nullable Long sentSinceNanos() {
      return GatewayRetryDetector.sentSinceNanos(context);
    }

    @Override
    protected void setSiteToken(String token) {
      context.setAdditionalResponseHeader(SiteConfinementHeader.HEADER, token);
    }

    @Override
    protected void setResultHeaders(String token, String receipt) {
      context.mutateAdditionalResponseHeaders(
          headers -> {
            headers.set(GatewaySession.HEADER, token);
            if (receipt.isEmpty()) {
              headers.remove(ReceiptHeader.NAME);
            } else {
              headers.set(ReceiptHeader.NAME, receipt);
            }
          });
    }
  }
}

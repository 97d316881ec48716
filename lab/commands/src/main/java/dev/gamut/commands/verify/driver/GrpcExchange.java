package dev.gamut.commands.verify.driver;

import static dev.gamut.commands.faults.client.GrpcStubs.metadata;

import dev.gamut.api.v1.GamutGrpc.GamutBlockingStub;
import dev.gamut.commands.faults.client.GrpcStubs;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The gRPC requests of one call, which share their metadata and session. Closing it cancels open
/// streams. Not thread-safe.
final class GrpcExchange implements ClientInterceptor, AutoCloseable {
  private static final String SESSION = "gamut-session";

  private final GrpcStubs stubs;
  private final String url;
  private final Metadata sent = new Metadata();
  private final AtomicReference<Metadata> headers = new AtomicReference<>();
  private final AtomicReference<Metadata> trailers = new AtomicReference<>();
  private final List<ClientCall<?, ?>> streams = new ArrayList<>();
  private Duration timeout;

  GrpcExchange(GrpcStubs stubs, String url, Duration timeout) {
    this.stubs = stubs;
    this.url = url;
    this.timeout = timeout;
  }

  void header(String name, String value) {
    sent.discardAll(metadata(name));
    sent.put(metadata(name), value);
  }

  void extendTimeout(long millis) {
    timeout = timeout.plusMillis(millis);
  }

  /// Applies the timeout to each page of the streams in a context, instead of to the whole call.
  PageDeadline limitPages(Context.CancellableContext context) {
    PageDeadline deadline = new PageDeadline(timeout, context);
    timeout = timeout.multipliedBy(DriverItemConverter.FEED_PAGES_MAX);
    return deadline;
  }

  /// Continues a session, or starts one if the token is empty. Does nothing if it is null.
  void join(@Nullable String token) {
    if (token != null) {
      header(SESSION, token.isEmpty() ? "new" : token);
    }
  }

  /// Returns the session token of the latest response.
  @Nullable String session() {
    String last = value(trailers.get(), SESSION);
    String token = last.isEmpty() ? value(headers.get(), SESSION) : last;
    return token.isEmpty() || !sent.containsKey(metadata(SESSION)) ? null : token;
  }

  /// Returns a header of the latest response, or an empty string.
  String received(String name) {
    // The headers of a failure arrive as trailers.
    return value(headers.get() == null ? trailers.get() : headers.get(), name);
  }

  /// Returns the stub for the next request.
  GamutBlockingStub stub() {
    join(session());
    return stubs
        .to(url, timeout)
        .withInterceptors(
            this,
            MetadataUtils.newAttachHeadersInterceptor(sent),
            MetadataUtils.newCaptureMetadataInterceptor(headers, trailers));
  }

  /// Only the trailers prove that a call had no effect; the library creates statuses without them.
  static CallFailure failure(StatusRuntimeException e) {
    return new CallFailure(
        CallFailure.statusOf(
            value(e.getTrailers(), "gamut-outcome"), value(e.getTrailers(), "gamut-code")),
        String.valueOf(e.getMessage()));
  }

  private static String value(@Nullable Metadata all, String name) {
    String value = all == null ? null : all.get(metadata(name));
    return value == null ? "" : value;
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    ClientCall<Q, A> call = next.newCall(method, options);
    if (!method.getType().serverSendsOneMessage()) {
      streams.add(call);
    }
    return call;
  }

  @Override
  public void close() {
    streams.forEach(stream -> stream.cancel("the client has read enough", null));
  }
}

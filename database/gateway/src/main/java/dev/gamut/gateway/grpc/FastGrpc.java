package dev.gamut.gateway.grpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpHeaders;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.ResponseHeaders;
import dev.gamut.api.v1.DeleteRequest;
import dev.gamut.api.v1.GamutGrpc;
import dev.gamut.api.v1.GetRequest;
import dev.gamut.api.v1.PutRequest;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.FastResponse;
import dev.gamut.gateway.GatewayClient;
import dev.gamut.gateway.GatewayRequest;
import dev.gamut.gateway.RequestMemoryLimiter;
import io.grpc.Status;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Serves `Get`, `Put` and `Delete` on the fast path: decodes the one message of a call, and
/// encodes its response. Compressed, large and malformed calls are left to Armeria.
public final class FastGrpc {
  private static final String PREFIX = "/" + GamutGrpc.SERVICE_NAME + "/";
  private static final String GET = PREFIX + "Get";
  private static final String PUT = PREFIX + "Put";
  private static final String DELETE = PREFIX + "Delete";

  /// A message is preceded by a compression flag and its length.
  private static final int PREFIX_SIZE = 5;

  private static final int TIMEOUT_DIGITS_MAX = 8;
  private static final AsciiString TIMEOUT = AsciiString.cached("grpc-timeout");
  private static final AsciiString ENCODING = AsciiString.cached("grpc-encoding");

  private static final ResponseHeaders HEADERS =
      ResponseHeaders.builder(HttpStatus.OK)
          .add(HttpHeaderNames.CONTENT_TYPE, "application/grpc+proto")
          .add(ENCODING, "identity")
          .add("grpc-accept-encoding", "gzip")
          .build();

  private static final ResponseHeaders EMPTY = HEADERS.toBuilder().contentLength(0).build();
  private static final HttpHeaders OK = HttpHeaders.of("grpc-status", "0");

  private final GatewayClient client;
  private final long timeoutNanosMax;

  /// Creates the gRPC part of the fast path.
  ///
  /// @param timeoutNanosMax the longest timeout that it accepts; Armeria serves calls with a longer
  ///   one
  public FastGrpc(GatewayClient client, long timeoutNanosMax) {
    this.client = client;
    this.timeoutNanosMax = timeoutNanosMax;
  }

  public static boolean hasMethod(String path) {
    return path.equals(GET) || path.equals(PUT) || path.equals(DELETE);
  }

  /// Starts a call of a method for which [#hasMethod] is true.
  ///
  /// @return the response; null if nothing was started and Armeria has to serve the call
  public @Nullable CompletableFuture<FastResponse> start(
      GatewayRequest request, byte[] body, RequestMemoryLimiter.Reservation place) {
    if (!isPlainProtobuf(request.headers()) || !isOneSmallMessage(body)) {
      return null;
    }
    String path = request.headers().path();
    try {
      if (path.equals(GET)) {
        return start(GrpcItemMethod.GET, parse(GetRequest.parser(), body), request, place);
      }
      return path.equals(PUT)
          ? start(GrpcItemMethod.PUT, parse(PutRequest.parser(), body), request, place)
          : start(GrpcItemMethod.DELETE, parse(DeleteRequest.parser(), body), request, place);
    } catch (InvalidProtocolBufferException _) {
      return null;
    }
  }

  private <Q, A extends Message> @Nullable CompletableFuture<FastResponse> start(
      GrpcItemMethod<Q, A> method,
      Q message,
      GatewayRequest request,
      RequestMemoryLimiter.Reservation place) {
    String deadline = request.headers().get(TIMEOUT);
    long timeoutNanos =
        deadline == null
            ? GatewayClient.TIMEOUT_NANOS_DEFAULT + client.distanceNanos()
            : timeoutNanos(deadline);
    if (timeoutNanos == 0 || timeoutNanos > timeoutNanosMax) {
      return null;
    }
    long startNanos = System.nanoTime();
    CompletableFuture<Reply> reply;
    try {
      Call call = method.call().apply(message, timeoutNanos);
      reply =
          client
              .ask(request, call)
              .thenApply(result -> GamutGrpcService.requireApplied(call, result));
    } catch (RuntimeException e) {
      reply = CompletableFuture.failedFuture(e);
    }
    CompletableFuture<Reply> asked = reply;
    return asked.handleAsync(
        (_, _) ->
            deadline != null && System.nanoTime() - startNanos >= timeoutNanos
                ? deadlineExceeded()
                : response(method, asked, place),
        request.eventLoop());
  }

  private static boolean isPlainProtobuf(RequestHeaders headers) {
    String type = headers.get(HttpHeaderNames.CONTENT_TYPE);
    String encoding = headers.get(ENCODING);
    return ("application/grpc".equals(type) || "application/grpc+proto".equals(type))
        && (encoding == null || encoding.equals("identity"));
  }

  private static boolean isOneSmallMessage(byte[] body) {
    int size = body.length - PREFIX_SIZE;
    return size >= 0
        && size <= RequestMarshaller.UNCOUNTED_SIZE_MAX
        && body[0] == 0
        && ByteBuffer.wrap(body).getInt(1) == size;
  }

  private static <Q> Q parse(Parser<Q> parser, byte[] body) throws InvalidProtocolBufferException {
    return parser.parseFrom(body, PREFIX_SIZE, body.length - PREFIX_SIZE);
  }

  /// Returns the value of `grpc-timeout`, rounded down to milliseconds, or 0 if it is malformed.
  static long timeoutNanos(String header) {
    int digits = header.length() - 1;
    if (digits < 1 || digits > TIMEOUT_DIGITS_MAX) {
      return 0;
    }
    long amount = 0;
    for (int i = 0; i < digits; i++) {
      char digit = header.charAt(i);
      if (digit < '0' || digit > '9') {
        return 0;
      }
      amount = amount * 10 + digit - '0';
    }
    long millis =
        switch (header.charAt(digits)) {
          case 'n' -> TimeUnit.NANOSECONDS.toMillis(amount);
          case 'u' -> TimeUnit.MICROSECONDS.toMillis(amount);
          case 'm' -> amount;
          case 'S' -> TimeUnit.SECONDS.toMillis(amount);
          case 'M' -> TimeUnit.MINUTES.toMillis(amount);
          case 'H' -> TimeUnit.HOURS.toMillis(amount);
          default -> 0;
        };
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }

  private static FastResponse response(
      GrpcItemMethod<?, ? extends Message> method,
      CompletableFuture<Reply> reply,
      RequestMemoryLimiter.Reservation place) {
    try {
      Message message = method.response().apply(GamutGrpcService.requireDone(reply.join(), place));
      return new FastResponse(HEADERS, HttpData.wrap(framed(message)), OK);
    } catch (RuntimeException e) {
      return FastResponse.of(GrpcErrors.trailersOnly(EMPTY, ApiError.of(GamutGrpcService.CALL, e)));
    }
  }

  /// Returns the response to a call whose deadline has passed. It matches that of Armeria, which
  /// cancels the call; the caller's gRPC library then reports that the deadline was exceeded.
  private static FastResponse deadlineExceeded() {
    return FastResponse.of(
        EMPTY.toBuilder().addInt("grpc-status", Status.Code.CANCELLED.value()).build());
  }

  private static byte[] framed(Message message) {
    int size = message.getSerializedSize();
    byte[] frame = new byte[PREFIX_SIZE + size];
    ByteBuffer.wrap(frame).putInt(1, size);
    try {
      message.writeTo(CodedOutputStream.newInstance(frame, PREFIX_SIZE, size));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return frame;
  }
}

package dev.gamut.gateway.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.RequestContext;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import dev.gamut.base.Version;
import dev.gamut.client.core.WriteFailure;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.ApiException;
import dev.gamut.model.Key;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// Converts errors to gRPC's form: a status, and trailers with the details.
public final class GrpcErrors {
  private static final Metadata.Key<String> OUTCOME = key("gamut-outcome");
  private static final Metadata.Key<String> CODE = key("gamut-code");
  private static final Metadata.Key<String> ADVICE = key("gamut-advice");
  private static final Metadata.Key<String> CURRENT = key("gamut-current-version");

  private static final Metadata.Key<String> ITEM = key("gamut-item");
  private static final Metadata.Key<String> CAUSE = key("gamut-cause");
  private static final Metadata.Key<String> TABLE = key("gamut-table");
  private static final Metadata.Key<byte[]> PARTITION_KEY = binaryKey("gamut-key-bin");
  private static final Metadata.Key<byte[]> SORT_KEY = binaryKey("gamut-sort-bin");

  private static final Metadata.Key<String> INDEX = key("gamut-index");
  private static final Metadata.Key<byte[]> EXISTING_KEY = binaryKey("gamut-existing-key-bin");
  private static final Metadata.Key<byte[]> EXISTING_SORT = binaryKey("gamut-existing-sort-bin");

  /// The size of the largest key in a trailer. By default, clients reject more than 8 KiB of
  /// trailers.
  private static final int KEY_SIZE_MAX = 1_024;

  /// The length of the longest message, as sent. With the advice and a key, it fits into 8 KiB.
  private static final int MESSAGE_MAX = 4_096;

  /// The length of the longest message about a duplicate, as sent. The existing key is never
  /// omitted, and can take 5.5 KiB of the trailers.
  private static final int DUPLICATE_MESSAGE_MAX = 1_024;

  /// The trailer that specifies how long a client should wait before a retry. Clients with
  /// automatic retries honor it (gRFC A6).
  private static final Metadata.Key<String> PUSHBACK = key("grpc-retry-pushback-ms");

  private static final String PUSHBACK_MILLIS = "1000";

  private GrpcErrors() {}

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  private static Metadata.Key<byte[]> binaryKey(String name) {
    return Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER);
  }

  /// Returns the gRPC status for an error, and adds the error's details to `trailers`.
  static Status status(ApiError error, Metadata trailers) {
    trailers.put(OUTCOME, error.code().outcome());
    trailers.put(CODE, error.label());
    trailers.put(ADVICE, ascii(error.advice()));
    describeFailure(error, trailers);
    if (error.code().hasPause()) {
      trailers.put(PUSHBACK, PUSHBACK_MILLIS);
    }
    if (error.item() >= 0) {
      trailers.put(ITEM, "" + error.item());
    }
    Version current = error.current();
    if (current != null) {
      trailers.put(CURRENT, current.equals(Version.NONE) ? "" : current.token());
    }
    return Status.fromCode(Status.Code.valueOf(error.grpcStatus())).withDescription(message(error));
  }

  private static String message(ApiError error) {
    return error.duplicate() instanceof ApiError.Duplicate(String index, _)
            && percentEncoded(error.reason()).length() > DUPLICATE_MESSAGE_MAX
        ? "nothing was changed: duplicate value in the unique index '" + index + "'"
        : abbreviated(error.reason());
  }

  /// Removes the middle of a long message, which is usually quoted input.
  private static String abbreviated(String message) {
    String text = message;
    int count = message.codePointCount(0, message.length());
    for (int kept = count / 4; percentEncoded(text).length() > MESSAGE_MAX; kept /= 2) {
      text =
          message.substring(0, message.offsetByCodePoints(0, kept))
              + "..."
              + message.substring(message.offsetByCodePoints(message.length(), -kept));
    }
    return text;
  }

  private static void describeFailure(ApiError error, Metadata trailers) {
    String cause = error.cause();
    if (cause != null) {
      trailers.put(CAUSE, cause);
    }
    boolean hasSpace = true;
    if (error.duplicate() instanceof ApiError.Duplicate(String index, Key existing)) {
      trailers.put(INDEX, index);
      if (existing != null) {
        trailers.put(EXISTING_KEY, existing.partitionKey().toByteArray());
        trailers.put(EXISTING_SORT, existing.sortKey().toByteArray());
        hasSpace = existing.size() <= KEY_SIZE_MAX;
      }
    }
    if (error.failure() instanceof WriteFailure(_, String table, Key key) && table != null) {
      trailers.put(TABLE, table);
      if (key != null && key.size() <= KEY_SIZE_MAX && hasSpace) {
        trailers.put(PARTITION_KEY, key.partitionKey().toByteArray());
        trailers.put(SORT_KEY, key.sortKey().toByteArray());
      }
    }
  }

  static StatusRuntimeException exception(ApiError error) {
    Metadata trailers = new Metadata();
    return status(error, trailers).asRuntimeException(trailers);
  }

  /// Returns the status for a request that failed while it was being received or parsed, or null to
  /// use the server's default.
  static @Nullable Status status(
      RequestContext context, Status status, Throwable cause, Metadata trailers) {
    return switch (cause) {
      case ApiException refused -> status(refused.error(), trailers);
      case InvalidProtocolBufferException wrong -> unreadable(wrong);
      default ->
          cause.getCause() instanceof InvalidProtocolBufferException wrong
              ? unreadable(wrong)
              : null;
    };
  }

  /// Returns `INVALID_ARGUMENT` for a message that cannot be parsed. The default, `INTERNAL`, would
  /// not tell the caller that nothing was executed.
  static Status unreadable(InvalidProtocolBufferException wrong) {
    return Status.INVALID_ARGUMENT.withDescription(
        "the request cannot be parsed: " + wrong.getMessage() + "; strings must be UTF-8");
  }

  /// Returns the response to a gRPC call that is rejected before its body is read.
  public static HttpResponse refusal(ApiError error) {
    ResponseHeaders start =
        ResponseHeaders.builder(HttpStatus.OK)
            .contentType(MediaType.parse("application/grpc"))
            .build();
    return HttpResponse.of(trailersOnly(start, error));
  }

  /// Returns a response that consists of the headers of `start` and the trailers of an error.
  static ResponseHeaders trailersOnly(ResponseHeaders start, ApiError error) {
    Metadata trailers = new Metadata();
    Status status = status(error, trailers);
    ResponseHeadersBuilder headers =
        start.toBuilder()
            .endOfStream(true)
            .addInt("grpc-status", status.getCode().value())
            .add("grpc-message", percentEncoded(message(error)));
    for (String name : trailers.keys()) {
      headers.add(
          name,
          name.endsWith(Metadata.BINARY_HEADER_SUFFIX)
              ? Base64.getEncoder().withoutPadding().encodeToString(trailers.get(binaryKey(name)))
              : String.valueOf(trailers.get(key(name))));
    }
    return headers.build();
  }

  private static String percentEncoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  private static String ascii(String text) {
    return new String(text.getBytes(StandardCharsets.US_ASCII), StandardCharsets.US_ASCII);
  }
}

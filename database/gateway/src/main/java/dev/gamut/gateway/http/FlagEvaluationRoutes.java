package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.base.Bytes;
import dev.gamut.gateway.ApiError;
import dev.gamut.model.Flag;
import dev.gamut.model.Refusal;
import dev.gamut.model.Token;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;

/// The values of flags for one caller, by the OpenFeature Remote Evaluation Protocol (OFREP): its
/// providers for many languages ask here. Answered from what this node knows, so it goes on while
/// the node is cut off from the others.
final class FlagEvaluationRoutes {
  private static final String FLAGS = "/ofrep/v1/evaluate/flags";

  private final HttpRoutePipeline routes;

  FlagEvaluationRoutes(HttpRoutePipeline routes) {
    this.routes = routes;
  }

  List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.of(HttpMethod.POST, FLAGS, this::evaluateAll)
            .withHeaders(HttpWritePrecondition.NONE_MATCH)
            .withFailure(FlagEvaluationRoutes::failure),
        HttpEndpoint.of(HttpMethod.POST, FLAGS + "/{flag}", this::evaluate)
            .withFailure(FlagEvaluationRoutes::failure));
  }

  /// A request that was not carried out, as the protocol has it.
  private static HttpResponse failure(ServiceRequestContext context, ApiError error) {
    return HttpResponse.of(
        JsonResponses.headers(error), failureBody(context.pathParam("flag"), error));
  }

  /// @param flag null when it is not known, or the request was for all
  private static HttpData failureBody(@Nullable String flag, ApiError error) {
    String code = error.code() == Refusal.INVALID_REQUEST ? "PARSE_ERROR" : "GENERAL";
    String details = error.reason() + ": " + error.code().advice();
    return JsonResponses.json(json -> writeFailure(json, flag, code, details));
  }

  /// What the HTTP server itself refuses.
  static HttpData errorBody(String path, ApiError error) {
    return path.startsWith(FLAGS) ? failureBody(null, error) : JsonResponses.errorBody(error);
  }

  private CompletableFuture<HttpResponse> evaluate(ReceivedHttpRequest exchange) {
    FlagCaller caller = FlagCaller.of(exchange.body());
    String name = exchange.path("flag");
    if (caller.context() == FlagCaller.Context.IS_NO_OBJECT) {
      return CompletableFuture.completedFuture(noObject(name));
    }
    return routes
        .client()
        .flags()
        .thenApply(
            flags -> {
              Flag flag = flags.get(name);
              if (flag == null) {
                return failure(
                    HttpStatus.NOT_FOUND, name, "FLAG_NOT_FOUND", "the flag does not exist");
              }
              return caller.isEnoughFor(flag)
                  ? JsonResponses.ok(json -> write(json, flag, caller.key()))
                  : failure(HttpStatus.BAD_REQUEST, name, caller.errorCode(), missing(flag));
            });
  }

  private CompletableFuture<HttpResponse> evaluateAll(ReceivedHttpRequest exchange) {
    FlagCaller caller = FlagCaller.of(exchange.body());
    if (caller.context() == FlagCaller.Context.IS_NO_OBJECT) {
      return CompletableFuture.completedFuture(noObject(null));
    }
    return routes.client().flags().thenApply(flags -> all(exchange, flags.values(), caller));
  }

  private static HttpResponse all(
      ReceivedHttpRequest exchange, Collection<Flag> flags, FlagCaller caller) {
    HttpData body =
        JsonResponses.json(
            json ->
                JsonResponses.list(
                    json,
                    "flags",
                    flags,
                    (_, flag) -> {
                      if (caller.isEnoughFor(flag)) {
                        write(json, flag, caller.key());
                      } else {
                        writeFailure(json, flag.name(), caller.errorCode(), missing(flag));
                      }
                    }));
    String tag = Long.toHexString(Token.of(Bytes.wrap(body.array())));
    boolean isKnown = exchange.isKnown(tag);
    ResponseHeaders headers =
        ResponseHeaders.builder(isKnown ? HttpStatus.NOT_MODIFIED : HttpStatus.OK)
            .contentType(MediaType.JSON)
            .set(HttpHeaderNames.ETAG, '"' + tag + '"')
            .build();
    return isKnown ? HttpResponse.of(headers) : HttpResponse.of(headers, body);
  }

  private static String missing(Flag flag) {
    return "the flag is on for "
        + flag.percent()
        + " percent: set targetingKey in the context to a string such as the user id";
  }

  private static HttpResponse noObject(@Nullable String flag) {
    return failure(
        HttpStatus.BAD_REQUEST, flag, "INVALID_CONTEXT", "the context is not a JSON object");
  }

  private static HttpResponse failure(
      HttpStatus status, @Nullable String flag, String code, String why) {
    Consumer<JsonGenerator> fields = json -> writeFailure(json, flag, code, why);
    return HttpResponse.of(status, MediaType.JSON, JsonResponses.json(fields));
  }

  /// @param flag null when the request was for all
  private static void writeFailure(
      JsonGenerator json, @Nullable String flag, String code, String why) {
    if (flag != null) {
      json.writeStringProperty("key", flag);
    }
    json.writeStringProperty("errorCode", code);
    json.writeStringProperty("errorDetails", why);
  }

  /// Where it is off, a flag that has a value has none: programs take their own.
  private static void write(JsonGenerator json, Flag flag, @Nullable String key) {
    boolean isOn = flag.isOn(key == null ? "" : key);
    boolean isForAll = flag.isOn() || flag.share() == 0;
    json.writeStringProperty("key", flag.name());
    json.writeStringProperty("variant", isOn ? "on" : "off");
    if (flag.value().isEmpty()) {
      json.writeStringProperty("reason", isForAll ? "STATIC" : "SPLIT");
      json.writeBooleanProperty("value", isOn);
    } else if (isOn) {
      json.writeStringProperty("reason", isForAll ? "STATIC" : "SPLIT");
      json.writeName("value");
      json.writeRawValue(flag.value());
    } else {
      json.writeStringProperty("reason", "DISABLED");
    }
  }

  /// Whom flags are evaluated for, as the context of a request by OFREP says. The protocol lets a
  /// request have no body, and a context have anything beside the `targetingKey`.
  ///
  /// @param key null when there is none, or an empty one: it stands for nobody
  private record FlagCaller(@Nullable String key, Context context) {
    private static final FlagCaller UNKNOWN = new FlagCaller(null, Context.WELL_FORMED);

    /// The fault of an evaluation's context.
    enum Context {
      WELL_FORMED,
      /// The targeting key is a number, or something else that is no text.
      KEY_IS_NO_TEXT,
      IS_NO_OBJECT
    }

    static FlagCaller of(byte[] sent) {
      if (sent.length == 0) {
        return UNKNOWN;
      }
      JsonNode body = JsonRequests.object(sent, 0, "context");
      Bytes context = JsonRequests.document(body, "context");
      if (context == null) {
        return UNKNOWN;
      }
      try (JsonParser in = JsonRequests.parser(context)) {
        JsonToken first = in.nextToken();
        return switch (first) {
          case START_OBJECT -> in(in);
          case VALUE_NULL -> UNKNOWN;
          case null, default -> new FlagCaller(null, Context.IS_NO_OBJECT);
        };
      }
    }

    private static FlagCaller in(JsonParser context) {
      for (String name = context.nextName(); name != null; name = context.nextName()) {
        JsonToken value = context.nextToken();
        if (name.equals("targetingKey")) {
          String key = value == JsonToken.VALUE_STRING ? context.getString() : "";
          boolean isText = value == JsonToken.VALUE_STRING || value == JsonToken.VALUE_NULL;
          return new FlagCaller(
              key.isEmpty() ? null : key, isText ? Context.WELL_FORMED : Context.KEY_IS_NO_TEXT);
        }
        context.skipChildren();
      }
      return UNKNOWN;
    }

    /// Whether it is said for whom, if that decides whether the flag is on.
    boolean isEnoughFor(Flag flag) {
      return key != null || flag.share() == 0 || flag.isOn();
    }

    /// What is wrong when it is not enough, in OpenFeature's words.
    String errorCode() {
      return context == Context.WELL_FORMED ? "TARGETING_KEY_MISSING" : "INVALID_CONTEXT";
    }
  }
}

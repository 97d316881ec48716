package dev.gamut.gateway.http;

import dev.gamut.gateway.ApiFormats;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import dev.gamut.base.Bytes;
import dev.gamut.base.Version;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.grpc.GrpcErrors;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.json.JsonMapper;

/// The answers of the HTTP interface, in JSON.
final class JsonResponses {
  static final JsonMapper JSON = new JsonMapper();

  private JsonResponses() {}

  static HttpData json(Consumer<JsonGenerator> fields) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(256);
    try (JsonGenerator json = JSON.createGenerator(out)) {
      json.writeStartObject();
      fields.accept(json);
      json.writeEndObject();
    }
    out.write('\n');
    return HttpData.wrap(out.toByteArray());
  }

  static HttpResponse ok(Consumer<JsonGenerator> fields) {
    return HttpResponse.of(HttpStatus.OK, MediaType.JSON, json(fields));
  }

  /// Of something that is done, with nothing else to say of it.
  static HttpResponse done() {
    return ok(json -> json.writeStringProperty("outcome", "done"));
  }

  /// A list of objects.
  ///
  /// @param fields writes those of one
  static <T> void list(
      JsonGenerator json,
      String name,
      Iterable<T> all,
      BiConsumer<JsonGenerator, ? super T> fields) {
    json.writeName(name);
    json.writeStartArray();
    for (T each : all) {
      json.writeStartObject();
      fields.accept(json, each);
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  /// @param note for the caller; empty for none
  static HttpResponse written(Version version, String note) {
    return written(
        version,
        json -> {
          if (!note.isEmpty()) {
            json.writeStringProperty("note", note);
          }
        });
  }

  /// @param more fields beside the version
  static HttpResponse written(Version version, Consumer<JsonGenerator> more) {
    ResponseHeaders headers =
        ResponseHeaders.builder(HttpStatus.OK)
            .contentType(MediaType.JSON)
            .set(HttpHeaderNames.ETAG, etag(version))
            .build();
    return HttpResponse.of(
        headers,
        json(
            json -> {
              json.writeStringProperty("outcome", "done");
              json.writeStringProperty("version", version.token());
              more.accept(json);
            }));
  }

  static String etag(Version version) {
    return '"' + version.token() + '"';
  }

  /// Refuses a request before anything of it is read, over gRPC in its form.
  static HttpResponse refusal(HttpRequest request, ApiError error) {
    request.abort();
    MediaType type = request.contentType();
    return type != null && type.subtype().startsWith("grpc")
        ? GrpcErrors.refusal(error)
        : error(error);
  }

  static HttpResponse error(ApiError error) {
    return HttpResponse.of(headers(error), errorBody(error));
  }

  static ResponseHeaders headers(ApiError error) {
    return ResponseHeaders.builder(HttpStatus.valueOf(error.code().http()))
        .contentType(MediaType.JSON)
        .add(StandardHeaders.of(error.code()))
        .build();
  }

  static HttpData errorBody(ApiError error) {
    return json(json -> write(json, error));
  }

  /// The fields of an error, alone or as an item of a batch.
  static void write(JsonGenerator json, ApiError error) {
    json.writeStringProperty("outcome", error.code().outcome());
    json.writeStringProperty("code", error.code().label());
    json.writeStringProperty("reason", error.reason());
    json.writeStringProperty("advice", error.code().advice());
    if (error.item() >= 0) {
      json.writeNumberProperty("item", error.item());
    }
    if (error.position() != null) {
      json.writeStringProperty("position", error.position().toString());
    }
    Version current = error.current();
    if (current != null) {
      if (current.equals(Version.NONE)) {
        json.writeNullProperty("currentVersion");
      } else {
        json.writeStringProperty("currentVersion", current.token());
      }
    }
  }

  static void write(JsonGenerator json, Key key) {
    writeText(json, "key", key.partitionKey());
    if (!key.sortKey().isEmpty()) {
      writeText(json, "sort", key.sortKey());
    }
  }

  static void writeText(JsonGenerator json, String name, Bytes bytes) {
    Optional<String> text = ApiFormats.text(bytes);
    if (text.isPresent()) {
      json.writeStringProperty(name, text.get());
    } else {
      json.writeStringProperty(name + "Base64", base64(bytes));
    }
  }

  private static String base64(Bytes bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  /// The version and the value; several values as siblings, each with its own, and then the context
  /// always, since a write needs it to replace them.
  static void write(JsonGenerator json, Item item) {
    boolean isSingle = item.siblings().size() == 1;
    if (isSingle) {
      write(json, item.single());
    } else {
      list(json, "siblings", item.siblings(), JsonResponses::write);
    }
    if (!isSingle || !item.context().isEmpty()) {
      json.writeStringProperty("context", Context.of(item).token());
    }
  }

  /// When a value that expires is gone.
  static String expires(Item.Sibling sibling) {
    return Instant.ofEpochMilli(sibling.deadlineMillis()).toString();
  }

  /// A document as it is, bytes as text where they are. What an earlier release stored as a
  /// document though it is none is shown as bytes are: it would make the whole page unreadable.
  static void write(JsonGenerator json, Item.Sibling sibling) {
    json.writeStringProperty("version", sibling.version().token());
    if (sibling.deadlineMillis() != Long.MAX_VALUE) {
      json.writeStringProperty("expires", expires(sibling));
    }
    Value value = sibling.value();
    if (ApiFormats.isDocument(value)) {
      json.writeName("document");
      json.writeRawValue(value.bytes().toUtf8());
      return;
    }
    Optional<String> text = ApiFormats.text(value.bytes());
    if (text.isPresent()) {
      json.writeStringProperty("text", text.get());
    } else {
      json.writeStringProperty("base64", base64(value.bytes()));
    }
  }
}

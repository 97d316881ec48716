package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import dev.gamut.backup.item.ItemJsonFormat;
import dev.gamut.base.Bytes;
import dev.gamut.base.Version;
import dev.gamut.client.core.WriteFailure;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.grpc.GrpcErrors;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import java.io.ByteArrayOutputStream;
import java.util.Base64;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.json.JsonMapper;

/// Writes the JSON responses of the HTTP API.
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

  /// Returns a success response that has only the field `outcome`.
  static HttpResponse done() {
    return ok(json -> json.writeStringProperty("outcome", "done"));
  }

  /// Writes a field whose value is an array of objects.
  ///
  /// @param fields writes the fields of one object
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

  /// Returns the response to a successful write.
  ///
  /// @param note a hint for the caller; empty for none
  static HttpResponse written(Version version, String note) {
    return written(
        version,
        json -> {
          if (!note.isEmpty()) {
            json.writeStringProperty("note", note);
          }
        });
  }

  /// Returns the response to a successful write, with the new version in the body and the `ETag`.
  ///
  /// @param more writes additional fields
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

  /// Rejects a request without reading its body. A gRPC request receives the error in gRPC's
  /// format.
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
    return ResponseHeaders.builder(HttpStatus.valueOf(error.httpStatus()))
        .contentType(MediaType.JSON)
        .add(StandardHeaders.of(error.code()))
        .build();
  }

  static HttpData errorBody(ApiError error) {
    return json(json -> write(json, error));
  }

  /// Writes the fields of an error, for an error response or for one item of a batch.
  static void write(JsonGenerator json, ApiError error) {
    json.writeStringProperty("outcome", error.code().outcome());
    json.writeStringProperty("code", error.label());
    json.writeStringProperty("reason", error.reason());
    json.writeStringProperty("advice", error.advice());
    if (error.cause() != null) {
      json.writeStringProperty("cause", error.cause());
    }
    if (error.failure() instanceof WriteFailure(_, String table, Key key) && table != null) {
      json.writeStringProperty("table", table);
      if (key != null) {
        write(json, key);
      }
    }
    if (error.duplicate() instanceof ApiError.Duplicate(String index, Key existing)) {
      json.writeStringProperty("index", index);
      if (existing != null) {
        write(json, "existingKey", existing.partitionKey());
        if (!existing.sortKey().isEmpty()) {
          write(json, "existingSort", existing.sortKey());
        }
      }
    }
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

  /// Writes bytes as the field `name` if they are valid UTF-8, and otherwise as `nameBase64`.
  private static void write(JsonGenerator json, String name, Bytes bytes) {
    String text = ItemJsonFormat.utf8(bytes);
    if (text != null) {
      json.writeStringProperty(name, text);
    } else {
      json.writeStringProperty(
          name + "Base64", Base64.getEncoder().encodeToString(bytes.toByteArray()));
    }
  }

  static void write(JsonGenerator json, Key key) {
    ItemJsonFormat.API.writeKey(new GeneratorSink(json), key);
  }

  static void write(JsonGenerator json, Item item) {
    ItemJsonFormat.API.writeItem(new GeneratorSink(json), item, false);
  }

  static void write(JsonGenerator json, Item.Sibling sibling) {
    ItemJsonFormat.API.writeSibling(new GeneratorSink(json), sibling, false);
  }

  private record GeneratorSink(JsonGenerator generator) implements ItemJsonFormat.Sink {
    @Override
    public void string(String name, String value) {
      generator.writeStringProperty(name, value);
    }

    @Override
    public void json(String name, String json) {
      generator.writeName(name);
      generator.writeRawValue(json);
    }

    @Override
    public <T> void objects(
        String name, List<T> elements, BiConsumer<ItemJsonFormat.Sink, T> fields) {
      list(generator, name, elements, (_, element) -> fields.accept(this, element));
    }
  }
}

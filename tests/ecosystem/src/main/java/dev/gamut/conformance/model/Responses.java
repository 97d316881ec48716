package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.agree;
import static dev.gamut.conformance.model.Responses.fields;
import static java.util.Objects.requireNonNull;

import dev.gamut.base.Version;
import dev.gamut.client.ChangeResult;
import dev.gamut.client.CodecException;
import dev.gamut.client.Document;
import dev.gamut.client.GamutException;
import dev.gamut.client.PerItem;
import dev.gamut.client.ReadResult;
import dev.gamut.client.Row;
import dev.gamut.client.WriteResult;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// Converts the client's results to the model's form. Accessors that expose the same information
/// must agree with the one that is reported.
final class Responses {
  static final String UNREPORTED = "unreported";
  static final Object NOTHING = Optional.empty();

  private Responses() {}

  /// Ends a call with a response other than success.
  static final class ResponseException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private final transient Map<String, Object> response;

    ResponseException(Object... fields) {
      response = fields(fields);
    }
  }

  static ResponseException unsupported() {
    return new ResponseException("unsupported", true);
  }

  /// The result of a single write does not say which condition failed.
  static ResponseException conditionNotMet(Version current) {
    return new ResponseException(
        "error",
        "condition_not_met",
        "cause",
        UNREPORTED,
        "current_version",
        current.equals(Version.NONE) ? NOTHING : current.token());
  }

  static Map<String, Object> of(Supplier<?> call) {
    try {
      return fields("ok", call.get());
    } catch (RuntimeException e) {
      return failure(e);
    }
  }

  static Map<String, Object> failure(Throwable thrown) {
    return switch (thrown) {
      case CompletionException e -> failure(requireNonNull(e.getCause()));
      case ResponseException e -> e.response;
      case GamutException.DuplicateValueException e ->
          fields(
              "error",
              "duplicate_value",
              "message",
              e.toString(),
              "index",
              e.index(),
              "existing_key",
              key(e.existingKey()));
      case GamutException.TransactionRefusedException e ->
          fields(
              "error",
              e.refusal().label(),
              "message",
              e.toString(),
              "cause",
              e.reason().label(),
              "table",
              e.table(),
              "key",
              e.key().map(Responses::key));
      case GamutException e -> error(e.refusal().label(), e);
      case IllegalArgumentException e -> error("invalid_request", e);
      case IllegalStateException e -> error("illegal_state", e);
      case ConcurrentModificationException e -> error("modified", e);
      case CodecException e -> error("codec", e);
      default ->
          fields(
              "failure", thrown + " at " + Arrays.stream(thrown.getStackTrace()).limit(4).toList());
    };
  }

  private static Map<String, Object> error(String code, Throwable cause) {
    return fields("error", code, "message", cause.toString());
  }

  static Map<String, Object> fields(Object... namesAndValues) {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      fields.put((String) namesAndValues[i], namesAndValues[i + 1]);
    }
    return fields;
  }

  static Reply successful(Reply reply) {
    return switch (reply) {
      case Reply.Failed(var failure) ->
          throw new ResponseException(
              "error", failure.reason().refusal().label(), "message", failure.message());
      case Reply.ChangesGone unused -> throw new ResponseException("error", "changes_gone");
      default -> reply;
    };
  }

  static Object done(Runnable call) {
    call.run();
    return NOTHING;
  }

  static void agree(Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new AssertionError("expected " + expected + ", got " + actual);
    }
  }

  static <T> T await(CompletableFuture<T> future) {
    return future.orTimeout(Request.PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
  }

  static void awaitTrue(BooleanSupplier condition) {
    long began = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - began > Request.PATIENCE.toNanos()) {
        throw new AssertionError("timed out");
      }
      LockSupport.parkNanos(10_000_000);
    }
  }

  static <T> List<T> list(Iterator<T> iterator) {
    List<T> all = new ArrayList<>();
    iterator.forEachRemaining(all::add);
    return all;
  }

  static List<String> key(Key key) {
    return List.of(key.partitionKey().toHex(), key.sortKey().toHex());
  }

  static Object value(Value value) {
    return value.kind() == Value.Kind.DOCUMENT
        ? fields("json", value.asText())
        : fields("bytes", value.bytes().toHex());
  }

  private static Object item(Key key, List<Item.Sibling> siblings, Context context) {
    return fields(
        "key",
        key(key),
        "context",
        context.token(),
        "siblings",
        siblings.stream().map(Responses::sibling).toList());
  }

  private static Object sibling(Item.Sibling sibling) {
    Object expires = sibling.value().expires() ? sibling.deadlineMillis() : NOTHING;
    return fields(
        "value", value(sibling.value()), "version", sibling.version().token(), "expires", expires);
  }

  static Object read(Key key, ReadResult result) {
    List<Item.Sibling> siblings = result.siblings();
    agree(siblings, result.item().map(Item::siblings).orElse(List.of()));
    if (siblings.size() < 2) {
      Optional<Item.Sibling> only = siblings.stream().findFirst();
      agree(only.map(Item.Sibling::value), result.value());
      agree(result.value().map(Value::asText), result.text());
      agree(only.map(Item.Sibling::version).orElse(Version.NONE), result.version());
    }
    return result.isPresent() ? item(key, siblings, result.context()) : NOTHING;
  }

  static Object row(Row row) {
    agree(row.key().partitionKey().toUtf8(), row.keyText());
    agree(row.key().sortKey().toUtf8(), row.sortKeyText());
    if (row.siblings().size() == 1) {
      agree(row.siblings().getFirst().value(), row.value());
      agree(row.siblings().getFirst().version(), row.version());
      agree(row.value().asText(), row.text());
    }
    return item(row.key(), row.siblings(), row.context());
  }

  static Object document(Document<Value> document) {
    Object sibling = sibling(new Item.Sibling(document.version(), document.value()));
    return fields("key", key(document.key()), "context", UNREPORTED, "siblings", List.of(sibling));
  }

  static Object lowLevelRow(Reply.Row row) {
    return item(row.key(), row.item().siblings(), Context.of(row.item()));
  }

  static String written(WriteResult result) {
    agree(result instanceof WriteResult.Applied, result.isApplied());
    return switch (result) {
      case WriteResult.Applied(var version, var unused) -> version.token();
      case WriteResult.Rejected(var current, var unused) -> throw conditionNotMet(current);
      case WriteResult.Unknown(var cause, var unused) ->
          throw new ResponseException("error", "unknown_outcome", "message", cause);
    };
  }

  static ChangeResult requireDone(ChangeResult result) {
    agree(result.isDone(), result.reason().isEmpty());
    if (!result.isDone()) {
      throw conditionNotMet(result.version());
    }
    return result;
  }

  static Map<String, Object> changed(Request call, ChangeResult result) {
    Map<String, String> numbers = new LinkedHashMap<>();
    requireDone(result).numbers().forEach((field, number) -> numbers.put(field, number.toString()));
    List<String> sums =
        call.parts("steps").stream()
            .filter(step -> step.op().equals("add"))
            .map(step -> result.number(Filters.path(step, step.json().path("field"))).toString())
            .toList();
    return fields("version", result.version().token(), "numbers", numbers, "sums", sums);
  }

  static <T> Object perItem(PerItem<T> item, Function<T, Object> convert) {
    Object response =
        switch (item) {
          case PerItem.Done<T>(var result) -> of(() -> convert.apply(result));
          case PerItem.Failed<T>(var exception) -> failure(exception);
        };
    agree(response, of(() -> convert.apply(item.get())));
    return response;
  }
}

package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.UNREPORTED;
import static dev.gamut.conformance.model.Responses.await;
import static dev.gamut.conformance.model.Responses.fields;

import dev.gamut.client.AsyncConditionalTable;
import dev.gamut.client.AsyncReturningTable;
import dev.gamut.client.ChangeResult;
import dev.gamut.client.Codec;
import dev.gamut.client.ConditionalDocuments;
import dev.gamut.client.ConditionalTable;
import dev.gamut.client.Document;
import dev.gamut.client.Documents;
import dev.gamut.client.Returned;
import dev.gamut.client.ReturnedDocument;
import dev.gamut.client.ReturningDocuments;
import dev.gamut.client.ReturningTable;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.WriteResult;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Filter;
import dev.gamut.model.Value;
import java.util.List;
import java.util.Map;

/// Writes that have a field condition or return an item, through the blocking, the non-blocking and
/// the typed view of a table.
record ExtendedWriteCalls(Request call, Client client) {
  private static final Codec<Value> VALUES = Codec.of(value -> value, value -> value);

  static boolean accepts(Request call) {
    return call.has("if_fields") || call.has("returning");
  }

  Object run() {
    Table table = client.table(call);
    Documents<Value> documents = table.as(VALUES);
    if (!call.has("if_fields")) {
      return isOld()
          ? write(table.returningOld(), table.async().returningOld(), documents.returningOld())
          : write(table.returningNew(), table.async().returningNew(), documents.returningNew());
    }
    Filter filter = Filters.filter(call, "if_fields");
    ConditionalTable blocking = table.ifFields(filter);
    AsyncConditionalTable async = table.async().ifFields(filter);
    ConditionalDocuments<Value> typed = documents.ifFields(filter);
    if (!call.has("returning")) {
      return write(blocking, async, typed);
    }
    return isOld()
        ? write(blocking.returningOld(), async.returningOld(), typed.returningOld())
        : write(blocking.returningNew(), async.returningNew(), typed.returningNew());
  }

  private boolean isOld() {
    return call.text("returning").equals("old");
  }

  private WriteOptions options() {
    return Options.write(call, client);
  }

  private boolean isPlain() {
    return call.hasTextKey() && Options.isPlain(call);
  }

  /// Returns whether a typed view can make the call. It takes no options, and reports no version.
  private boolean allowsTyped() {
    return Options.isPlain(call) && !call.is("complete");
  }

  private boolean allowsTypedText() {
    return allowsTyped() && call.hasTextKey();
  }

  private Object write(
      ConditionalTable table, AsyncConditionalTable async, ConditionalDocuments<Value> typed) {
    if (call.op().equals("change")) {
      DocumentChange change = Options.change(call);
      return Responses.changed(
          call,
          call.either(() -> table.change(call.key(), change, options()))
              .or(() -> await(async.change(call.key(), change, options())))
              .or(isPlain(), () -> table.change(call.keyText(), change))
              .or(isPlain(), () -> await(async.change(call.keyText(), change)))
              .or(allowsTyped(), () -> typed.change(call.key(), change))
              .or(allowsTypedText(), () -> typed.change(call.keyText(), change))
              .run());
    }
    if (call.op().equals("delete")) {
      return call.either(() -> Responses.written(table.delete(call.key(), options())))
          .or(() -> Responses.written(await(async.delete(call.key(), options()))))
          .or(isPlain(), () -> Responses.written(table.delete(call.keyText())))
          .or(isPlain(), () -> Responses.written(await(async.delete(call.keyText()))))
          .or(allowsTyped(), () -> version(typed.delete(call.key())))
          .or(allowsTypedText(), () -> version(typed.delete(call.keyText())))
          .run();
    }
    Value value = call.value();
    boolean isJson = isPlain() && value.kind() == Value.Kind.DOCUMENT;
    return call.either(() -> Responses.written(table.put(call.key(), value, options())))
        .or(() -> Responses.written(await(async.put(call.key(), value, options()))))
        .or(isJson, () -> Responses.written(table.putJson(call.keyText(), value.asText())))
        .or(isJson, () -> Responses.written(await(async.putJson(call.keyText(), value.asText()))))
        .or(allowsTyped(), () -> version(typed.put(call.key(), value)))
        .or(allowsTypedText(), () -> version(typed.put(call.keyText(), value)))
        .run();
  }

  private Object write(
      ReturningTable table, AsyncReturningTable async, ReturningDocuments<Value> typed) {
    if (call.op().equals("change")) {
      DocumentChange change = Options.change(call);
      return call.either(() -> changed(table.change(call.key(), change, options())))
          .or(() -> changed(await(async.change(call.key(), change, options()))))
          .or(isPlain(), () -> changed(table.change(call.keyText(), change)))
          .or(isPlain(), () -> changed(await(async.change(call.keyText(), change))))
          .or(allowsTyped(), () -> changed(typed.change(call.key(), change)))
          .or(allowsTypedText(), () -> changed(typed.change(call.keyText(), change)))
          .run();
    }
    if (call.op().equals("delete")) {
      return call.either(() -> written(table.delete(call.key(), options())))
          .or(() -> written(await(async.delete(call.key(), options()))))
          .or(isPlain(), () -> written(table.delete(call.keyText())))
          .or(isPlain(), () -> written(await(async.delete(call.keyText()))))
          .or(allowsTyped(), () -> written(typed.delete(call.key())))
          .or(allowsTypedText(), () -> written(typed.delete(call.keyText())))
          .run();
    }
    Value value = call.value();
    boolean isJson = isPlain() && value.kind() == Value.Kind.DOCUMENT;
    return call.either(() -> written(table.put(call.key(), value, options())))
        .or(() -> written(await(async.put(call.key(), value, options()))))
        .or(isJson, () -> written(table.putJson(call.keyText(), value.asText())))
        .or(isJson, () -> written(await(async.putJson(call.keyText(), value.asText()))))
        .or(allowsTyped(), () -> written(typed.put(call.key(), value)))
        .or(allowsTypedText(), () -> written(typed.put(call.keyText(), value)))
        .run();
  }

  private static String version(boolean isApplied) {
    if (!isApplied) {
      throw new Responses.ResponseException(
          "error", "condition_not_met", "cause", UNREPORTED, "current_version", UNREPORTED);
    }
    return UNREPORTED;
  }

  private Object changed(Returned<ChangeResult> returned) {
    return withItem(Responses.changed(call, returned.result()), returned);
  }

  private Object changed(ReturnedDocument<ChangeResult, Value> returned) {
    return withItem(Responses.changed(call, returned.result()), returned);
  }

  private Object written(Returned<WriteResult> returned) {
    return withItem(fields("version", Responses.written(returned.result())), returned);
  }

  private Object written(ReturnedDocument<Boolean, Value> returned) {
    return withItem(fields("version", version(returned.result())), returned);
  }

  private Object withItem(Map<String, Object> result, Returned<?> returned) {
    result.put("item", Responses.read(call.key(), returned.item()));
    return result;
  }

  private static Object withItem(Map<String, Object> result, ReturnedDocument<?, Value> returned) {
    result.put("item", returned.document().map(ExtendedWriteCalls::item));
    return result;
  }

  private static Object item(Document<Value> document) {
    Object sibling =
        fields(
            "value",
            Responses.value(document.value()),
            "version",
            document.version().token(),
            "expires",
            UNREPORTED);
    return fields(
        "key", Responses.key(document.key()), "context", UNREPORTED, "siblings", List.of(sibling));
  }
}

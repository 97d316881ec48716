package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.fields;

import dev.gamut.client.ChangeResult;
import dev.gamut.client.ConditionalTable;
import dev.gamut.client.Returned;
import dev.gamut.client.ReturningTable;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.WriteResult;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Value;
import java.util.Map;

/// Writes that have a field condition or return an item.
record ExtendedWriteCalls(Request call, Client client) {
  static boolean accepts(Request call) {
    return call.has("if_fields") || call.has("returning");
  }

  Object run() {
    if (!call.has("returning")) {
      return write(conditional());
    }
    boolean isOld = call.text("returning").equals("old");
    if (call.has("if_fields")) {
      return write(isOld ? conditional().returningOld() : conditional().returningNew());
    }
    Table table = client.table(call);
    return write(isOld ? table.returningOld() : table.returningNew());
  }

  private ConditionalTable conditional() {
    return client.table(call).ifFields(Filters.filter(call, "if_fields"));
  }

  private WriteOptions options() {
    return Options.write(call, client);
  }

  private boolean isPlain() {
    return call.hasTextKey() && Options.isPlain(call);
  }

  private Object write(ConditionalTable table) {
    if (call.op().equals("change")) {
      DocumentChange change = Options.change(call);
      return Responses.changed(
          call,
          call.either(() -> table.change(call.key(), change, options()))
              .or(isPlain(), () -> table.change(call.keyText(), change))
              .run());
    }
    if (call.op().equals("delete")) {
      return Responses.written(
          call.either(() -> table.delete(call.key(), options()))
              .or(isPlain(), () -> table.delete(call.keyText()))
              .run());
    }
    Value value = call.value();
    boolean isJson = isPlain() && value.kind() == Value.Kind.DOCUMENT;
    return Responses.written(
        call.either(() -> table.put(call.key(), value, options()))
            .or(isJson, () -> table.putJson(call.keyText(), value.asText()))
            .run());
  }

  private Object write(ReturningTable table) {
    if (call.op().equals("change")) {
      DocumentChange change = Options.change(call);
      Returned<ChangeResult> returned =
          call.either(() -> table.change(call.key(), change, options()))
              .or(isPlain(), () -> table.change(call.keyText(), change))
              .run();
      return withItem(Responses.changed(call, returned.result()), returned);
    }
    Returned<WriteResult> returned =
        call.op().equals("put")
            ? put(table, call.value())
            : call.either(() -> table.delete(call.key(), options()))
                .or(isPlain(), () -> table.delete(call.keyText()))
                .run();
    return withItem(fields("version", Responses.written(returned.result())), returned);
  }

  private Returned<WriteResult> put(ReturningTable table, Value value) {
    boolean isJson = isPlain() && value.kind() == Value.Kind.DOCUMENT;
    return call.either(() -> table.put(call.key(), value, options()))
        .or(isJson, () -> table.putJson(call.keyText(), value.asText()))
        .run();
  }

  private Object withItem(Map<String, Object> result, Returned<?> returned) {
    result.put("item", Responses.read(call.key(), returned.item()));
    return result;
  }
}

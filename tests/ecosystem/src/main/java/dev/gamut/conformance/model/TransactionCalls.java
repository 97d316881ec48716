package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.done;

import dev.gamut.client.Gamut;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.ReadResult;
import dev.gamut.client.Table;
import dev.gamut.client.TableItem;
import dev.gamut.client.Transaction;
import dev.gamut.client.TransactionTable;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Transactions and consistent reads.
record TransactionCalls(Request call, Client client) {
  Object run() {
    return switch (call.op()) {
      case "read_all" -> readAll();
      case "bypass_transaction" -> bypass();
      default ->
          call.either(this::withoutResult)
              .or(() -> client.gamut.inTransaction(Request.PATIENCE, this::body))
              .run();
    };
  }

  private Object bypass() {
    try (Gamut gamut = Gamut.connect(client.options.withStrictTransactions(call.is("is_strict")))) {
      Table table = gamut.table(call.text("table"));
      return Responses.read(
          call.key(), gamut.inTransaction(Request.PATIENCE, unused -> table.get(call.key())));
    } catch (IllegalStateException e) {
      throw new Responses.ResponseException("error", "invalid_request", "message", e.toString());
    }
  }

  private Object readAll() {
    List<Request> parts = call.parts("items");
    List<TableItem> items = parts.stream().map(this::item).toList();
    List<ReadResult> results =
        call.either(() -> client.gamut.readAll(items))
            .or(() -> client.gamut.readAll(items.toArray(TableItem[]::new)))
            .run();
    return IntStream.range(0, results.size())
        .mapToObj(i -> Responses.read(parts.get(i).key(), results.get(i)))
        .toList();
  }

  private TableItem item(Request part) {
    Table table = client.table(call, part.text("table"));
    return part.either(() -> table.item(part.key()))
        .or(part.hasTextKey(), () -> table.item(part.keyText()))
        .run();
  }

  private Object withoutResult() {
    List<Object> attempts = new ArrayList<>();
    client.gamut.transaction(transaction -> attempts.add(body(transaction)));
    return attempts.getLast();
  }

  private Object body(Transaction transaction) {
    List<Object> reads = new ArrayList<>();
    for (Request step : call.parts("steps")) {
      Table table = client.table(call, step.text("table"));
      TransactionTable<Value> view =
          step.either(() -> transaction.in(table))
              .or(() -> transaction.in(table.as(ItemCalls.VALUES)))
              .run();
      if (step.op().equals("get")) {
        reads.add(get(step, view).map(Responses::value));
      } else if (step.op().equals("get_many")) {
        reads.add(getAll(step.keys(), view).stream().map(it -> it.map(Responses::value)).toList());
      } else if (TransactionRangeSteps.accepts(step)) {
        reads.add(new TransactionRangeSteps(step, client, view).run());
      } else {
        checkCondition(step, table, view);
        write(step, step.has("if_fields") ? view.ifFields(Filters.filter(step, "if_fields")) : view)
            .run();
      }
    }
    if (call.is("abort")) {
      throw new Responses.ResponseException("error", "aborted");
    }
    return reads;
  }

  /// Checks a condition that has no method as an application would: by reading the item.
  private static void checkCondition(Request step, Table table, TransactionTable<Value> view) {
    if ((step.is("if_present") && get(step, view).isEmpty())
        || (step.is("if_absent") && !step.op().equals("put") && get(step, view).isPresent())
        || (step.has("if_version")
            && !table
                .get(step.key(), ReadOptions.DEFAULT.at(Level.linearizable()))
                .version()
                .token()
                .equals(step.text("if_version")))) {
      throw new Responses.ResponseException(
          "error",
          "condition_not_met",
          "cause",
          Responses.UNREPORTED,
          "table",
          step.text("table"),
          "key",
          Responses.key(step.key()));
    }
  }

  private static Optional<Value> get(Request step, TransactionTable<Value> view) {
    return step.either(() -> view.get(step.key()))
        .or(step.hasTextKey(), () -> view.get(step.keyText()))
        .or(step.hasTextKey(), () -> view.getAll(List.of("other", step.keyText())).get(1))
        .run();
  }

  /// A batch read takes only strings.
  private static List<Optional<Value>> getAll(List<Key> keys, TransactionTable<Value> view) {
    List<String> texts = keys.stream().map(key -> key.partitionKey().toUtf8()).toList();
    return texts.stream().map(Key::of).toList().equals(keys)
        ? view.getAll(texts)
        : keys.stream().map(view::get).toList();
  }

  private static Choice<Object> write(Request step, TransactionTable<Value> view) {
    Key key = step.key();
    String text = step.keyText();
    if (step.op().equals("delete")) {
      return step.either(() -> done(() -> view.delete(key)))
          .or(step.hasTextKey(), () -> done(() -> view.delete(text)));
    }
    if (step.op().equals("change")) {
      DocumentChange change =
          step.has("ttl") ? Options.change(step).expiringAfter(step.ttl()) : Options.change(step);
      return step.either(() -> done(() -> view.change(key, change)))
          .or(step.hasTextKey(), () -> done(() -> view.change(text, change)));
    }
    Value value = step.has("ttl") ? step.value().expiringAfter(step.ttl()) : step.value();
    return step.is("if_absent")
        ? step.either(() -> done(() -> view.putIfAbsent(key, value)))
            .or(step.hasTextKey(), () -> done(() -> view.putIfAbsent(text, value)))
        : step.either(() -> done(() -> view.put(key, value)))
            .or(step.hasTextKey(), () -> done(() -> view.put(text, value)));
  }
}

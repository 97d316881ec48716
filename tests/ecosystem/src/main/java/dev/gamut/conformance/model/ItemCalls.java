package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.agree;
import static dev.gamut.conformance.model.Responses.fields;

import dev.gamut.client.AsyncTable;
import dev.gamut.client.ChangeResult;
import dev.gamut.client.Codec;
import dev.gamut.client.Gamut;
import dev.gamut.client.PerItem;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.ReadResult;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.WriteResult;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.Value;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/// Reads and writes of single items and batches.
final class ItemCalls {
  static final Codec<Value> VALUES = Codec.of(value -> value, value -> value);

  private final Request call;
  private final Client client;
  private final Table table;
  private final AsyncTable async;

  ItemCalls(Request call, Client client) {
    this.call = call;
    this.client = client;
    table = client.table(call);
    async = table.async();
  }

  Object run() {
    return switch (call.op()) {
      case "get", "item_get" -> Responses.read(call.key(), get());
      case "put", "item_put" -> Responses.written(put(call.value()));
      case "item_put_expiring" -> Responses.written(put(expiring(call.value())));
      case "delete" -> Responses.written(delete());
      case "change" -> change(Options.change(call));
      case "item_change_expiring" ->
          change(
              new DocumentChange(
                  Options.change(call).steps(),
                  Value.document("{}"),
                  call.millis("ttl_ms").toMillis()));
      case "increment" -> increment();
      case "get_many" -> getMany();
      case "put_many" -> putMany();
      case "item_receipts" -> receipts();
      default -> throw Responses.unsupported();
    };
  }

  private ReadResult get() {
    ReadOptions options = Options.read(call);
    boolean isPlain = !call.has("level") && !call.has("quorum");
    return call.either(() -> table.get(call.key(), options))
        .or(() -> async.get(call.key(), options).join())
        .or(isPlain, () -> table.get(call.key()))
        .or(isPlain, () -> async.get(call.key()).join())
        .or(call.hasTextKey(), () -> table.get(call.keyText(), options))
        .or(call.hasTextKey(), () -> async.get(call.keyText(), options).join())
        .or(call.hasTextKey() && isPlain, () -> table.get(call.keyText()))
        .or(call.hasTextKey() && isPlain, () -> async.get(call.keyText()).join())
        .run();
  }

  private Value expiring(Value value) {
    Duration ttl = call.millis("ttl_ms");
    Value built = value.withTtl(ttl.toMillis());
    if (ttl.isPositive() && ttl.toMillis() <= Limits.TTL_MILLIS_MAX) {
      agree(built.ttlMillis(), value.expiringAfter(ttl).ttlMillis());
    }
    return built;
  }

  private WriteResult put(Value value) {
    WriteOptions options = Options.write(call, client);
    String key = call.keyText();
    String text = value.asText();
    boolean isPlain = Options.isPlain(call);
    boolean fitsStrings = call.hasTextKey() && value.ttlMillis() == 0;
    boolean isJson = fitsStrings && value.kind() == Value.Kind.DOCUMENT;
    boolean isText = fitsStrings && value.equals(Value.text(text));
    return call.either(() -> table.put(call.key(), value, options))
        .or(() -> async.put(call.key(), value, options).join())
        .or(isPlain, () -> table.put(call.key(), value))
        .or(isPlain, () -> async.put(call.key(), value).join())
        .or(isPlain && !call.has("session"), () -> lowLevelPut(value))
        .or(isJson, () -> table.putJson(key, text, options))
        .or(isJson, () -> async.putJson(key, text, options).join())
        .or(isJson && isPlain, () -> table.putJson(key, text))
        .or(isJson && isPlain, () -> async.putJson(key, text).join())
        .or(isText, () -> table.put(key, text, options))
        .or(isText, () -> async.put(key, text, options).join())
        .or(isText && isPlain, () -> table.put(key, text))
        .or(isText && isPlain, () -> async.put(key, text).join())
        .run();
  }

  private WriteResult lowLevelPut(Value value) {
    Gamut gamut = client.gamut;
    Call put =
        new Call.Put(
            table.name(),
            call.key(),
            value,
            new Condition.Always(),
            client.options.deadline().toNanos());
    Reply reply =
        call.either(() -> gamut.call(put))
            .or(() -> gamut.send(put).join())
            .or(() -> gamut.send(put, new CompletableFuture<>()).join())
            .or(() -> gamut.send(put, null, null).join())
            .run();
    Reply.Written written = (Reply.Written) Responses.successful(reply);
    return WriteResult.of(written.outcome(), written.receipt());
  }

  private WriteResult delete() {
    if (call.has("ttl")) {
      // Puts and deletes share their options, whose TTL applies only to a written value.
      throw Responses.unsupported();
    }
    WriteOptions options = Options.write(call, client);
    boolean isPlain = Options.isPlain(call);
    return call.either(() -> table.delete(call.key(), options))
        .or(() -> async.delete(call.key(), options).join())
        .or(isPlain, () -> table.delete(call.key()))
        .or(call.hasTextKey(), () -> table.delete(call.keyText(), options))
        .or(call.hasTextKey(), () -> async.delete(call.keyText(), options).join())
        .or(call.hasTextKey() && isPlain, () -> table.delete(call.keyText()))
        .or(call.hasTextKey() && isPlain, () -> async.delete(call.keyText()).join())
        .run();
  }

  private ChangeResult apply(DocumentChange change) {
    WriteOptions options = Options.write(call, client);
    boolean isPlain = call.hasTextKey() && Options.isPlain(call);
    return call.either(() -> table.change(call.key(), change, options))
        .or(() -> async.change(call.key(), change, options).join())
        .or(isPlain, () -> table.change(call.keyText(), change))
        .or(isPlain, () -> async.change(call.keyText(), change).join())
        .or(isPlain, () -> table.as(Object.class).change(call.keyText(), change))
        .run();
  }

  private Object change(DocumentChange change) {
    return Responses.changed(call, apply(change));
  }

  private Object increment() {
    return Responses.requireDone(apply(Options.increment(call))).number("").toString();
  }

  private Object getMany() {
    List<Key> keys = call.keys();
    ReadOptions options = Options.read(call);
    List<PerItem<ReadResult>> results =
        call.either(() -> table.getAll(keys, options))
            .or(() -> async.getAll(keys, options).join())
            .run();
    return IntStream.range(0, results.size())
        .mapToObj(
            i -> Responses.perItem(results.get(i), result -> Responses.read(keys.get(i), result)))
        .toList();
  }

  private Object putMany() {
    WriteOptions options = Options.write(call, client);
    List<Call.Entry> entries =
        call.parts("items").stream()
            .map(item -> new Call.Entry(item.key(), item.value(), options.condition().ofItem()))
            .toList();
    Map<Key, Value> values = new LinkedHashMap<>();
    entries.forEach(entry -> values.put(entry.key(), entry.value()));
    boolean isDistinct = values.size() == entries.size();
    return call
        .either(() -> table.putAll(entries, options))
        .or(() -> async.putAll(entries, options).join())
        .or(isDistinct, () -> table.putAll(values, options))
        .or(isDistinct, () -> async.putAll(values, options).join())
        .run()
        .stream()
        .map(each -> Responses.perItem(each, Responses::written))
        .toList();
  }

  private Object receipts() {
    WriteResult write = table.put(call.key(), call.value(), WriteOptions.DEFAULT.withReceipt());
    ReadResult read = table.get(call.key(), Options.read(call).withReceipt());
    return fields(
        "version",
        write.receipt().map(receipt -> receipt.version().token()),
        "level",
        read.receipt().map(receipt -> receipt.level().name().toLowerCase(Locale.ROOT)));
  }
}

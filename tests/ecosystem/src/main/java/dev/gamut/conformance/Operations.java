package dev.gamut.conformance;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.client.ChangeEvent;
import dev.gamut.client.ChangeResult;
import dev.gamut.client.Changes;
import dev.gamut.client.Gamut;
import dev.gamut.client.HeldLock;
import dev.gamut.client.PerItem;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.ReadResult;
import dev.gamut.client.Table;
import dev.gamut.client.Transaction;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.WriteResult;
import dev.gamut.model.Change;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Runs one request of the conformance suite.
final class Operations {
  private static final DocumentChange TAKE_ONE = Change.add("count", -1).atLeast(0);
  private static final Map<Long, HeldLock> LOCKS = new ConcurrentHashMap<>();
  private static final Set<Long> LOST = ConcurrentHashMap.newKeySet();

  private final Gamut gamut;
  private final Table table;
  private final PlainHttp plain;
  private final JsonNode request;

  /// An outcome that the Java client reports as a result.
  static final class NotApplied extends RuntimeException {
    final String outcome;
    final String code;

    NotApplied(String outcome, String code) {
      this.outcome = outcome;
      this.code = code;
    }
  }

  Operations(Gamut gamut, Table table, PlainHttp plain, JsonNode request) {
    this.gamut = gamut;
    this.table = table;
    this.plain = plain;
    this.request = request;
  }

  @Nullable Object run() {
    return switch (text("op")) {
      case "get" -> get();
      case "put" -> put();
      case "delete" -> version(table.delete(key()));
      case "rewrite" -> rewrite();
      case "merge" -> merge();
      case "take" -> take();
      case "increment" -> table.counter(key()).add(1);
      case "putMany" -> putMany();
      case "getMany" ->
          table.getAll(keys(), ReadOptions.DEFAULT).stream()
              .map(each -> each instanceof PerItem.Done<ReadResult>(var found) && found.isPresent())
              .toList();
      case "scan" -> table.scanPrefix(text("prefix")).stream().map(row -> hex(row.key())).toList();
      case "query" ->
          table.query(text("index")).equalTo(number("equal")).stream()
              .map(row -> hex(row.key()))
              .toList();
      case "txn" -> gamut.inTransaction(Duration.ofSeconds(10), this::appendAndRead);
      case "buy" -> gamut.inTransaction(Duration.ofSeconds(10), this::buy);
      case "number" -> gamut.inTransaction(Duration.ofSeconds(10), this::numberOrder);
      case "setAndModify" -> gamut.inTransaction(Duration.ofSeconds(10), this::setAndModify);
      case "changes" -> changes();
      case "lock" -> lock();
      case "isHeld" -> held("token").isHeld();
      case "isLost" -> LOST.contains(number("token"));
      case "unlock" -> unlock();
      case "bench" -> bench();
      default -> throw new IllegalArgumentException(text("op"));
    };
  }

  private String text(String field) {
    return request.path(field).asString();
  }

  private long number(String field) {
    return request.path(field).asLong();
  }

  private HeldLock held(String field) {
    return requireNonNull(LOCKS.get(number(field)));
  }

  private Key key() {
    return key(request.path("key"));
  }

  private static Key key(JsonNode pair) {
    HexFormat hex = HexFormat.of();
    return new Key(
        Bytes.wrap(hex.parseHex(pair.path(0).asString())),
        Bytes.wrap(hex.parseHex(pair.path(1).asString())));
  }

  private List<Key> keys() {
    return request.path("keys").valueStream().map(Operations::key).toList();
  }

  private static List<String> hex(Key key) {
    return List.of(key.partitionKey().toHex(), key.sortKey().toHex());
  }

  private static JsonNode json(Value value) {
    return JavaDriver.JSON.readTree(value.asText());
  }

  private static Value document(Object json) {
    return Value.document(JavaDriver.JSON.writeValueAsString(json));
  }

  private static String version(WriteResult result) {
    return switch (result) {
      case WriteResult.Applied applied -> applied.version().token();
      case WriteResult.Rejected unused -> throw new NotApplied("rejected", "condition_not_met");
      case WriteResult.Unknown unused -> throw new NotApplied("unknown", "unknown_outcome");
    };
  }

  private @Nullable Object get() {
    List<Map<String, Object>> values = new ArrayList<>();
    for (Item.Sibling each : table.get(key()).siblings()) {
      Value value = each.value();
      values.add(
          value.kind() == Value.Kind.DOCUMENT
              ? Map.of("value", json(value))
              : Map.of("bytes", value.bytes().toByteArray()));
    }
    return values.isEmpty() ? null : Map.of("values", values);
  }

  private String put() {
    WriteOptions options = request.has("ifAbsent") ? WriteOptions.ifAbsent() : WriteOptions.DEFAULT;
    if (request.has("ifVersion")) {
      options = WriteOptions.ifVersion(expectedVersion());
    }
    if (request.has("ttlMs")) {
      options = options.ttl(Duration.ofMillis(number("ttlMs")));
    }
    if (request.has("fence")) {
      options = options.fencedBy(held("fence"));
    }
    Value value =
        request.has("bytes")
            ? Value.bytes(Bytes.wrap(Base64.getDecoder().decode(text("bytes"))))
            : document(request.path("value"));
    return version(table.put(key(), value, options));
  }

  private Version expectedVersion() {
    try {
      return Version.parse(text("ifVersion"));
    } catch (MalformedException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private String rewrite() {
    ReadResult found = table.get(key());
    try {
      return version(table.put(key(), document(json(found.value().orElseThrow()))));
    } catch (IllegalStateException e) {
      throw new NotApplied("rejected", "siblings");
    }
  }

  private String merge() {
    ReadResult found = table.get(key());
    List<String> merged =
        found.siblings().stream()
            .flatMap(each -> json(each.value()).valueStream())
            .map(JsonNode::asString)
            .sorted()
            .toList();
    return version(table.put(key(), document(merged), WriteOptions.seen(found.context())));
  }

  private BigDecimal take() {
    ChangeResult changed = table.change(key(), TAKE_ONE, WriteOptions.DEFAULT);
    if (!changed.isDone()) {
      throw new NotApplied("rejected", "condition_not_met");
    }
    return changed.number("count");
  }

  private List<String> putMany() {
    Map<Key, Value> values = new LinkedHashMap<>();
    keys().forEach(key -> values.put(key, document(request.path("value"))));
    return table.putAll(values, WriteOptions.ifAbsent()).stream()
        .map(
            each ->
                switch (each) {
                  case PerItem.Done<WriteResult>(var result) ->
                      result.isApplied()
                          ? "ok"
                          : result instanceof WriteResult.Rejected
                              ? "condition_not_met"
                              : "unknown_outcome";
                  case PerItem.Failed<WriteResult>(var failure) -> failure.refusal().label();
                })
        .toList();
  }

  private List<List<Object>> appendAndRead(Transaction tx) {
    List<List<Object>> results = new ArrayList<>();
    for (JsonNode op : request.path("ops")) {
      String key = op.path(1).asString();
      List<JsonNode> elements = new ArrayList<>();
      tx.in(table).get(key).ifPresent(value -> json(value).forEach(elements::add));
      boolean isAppend = op.path(0).asString().equals("append");
      results.add(List.of(op.path(0), key, isAppend ? op.path(2) : elements));
      if (isAppend) {
        elements.add(op.path(2));
        tx.in(table).put(key, document(elements));
      }
    }
    return results;
  }

  private boolean buy(Transaction tx) {
    boolean exists = tx.in(table).get(key()).isPresent();
    tx.in(table).change(key(), TAKE_ONE);
    tx.in(table).putIfAbsent(text("order"), document(1));
    return exists;
  }

  private int numberOrder(Transaction tx) {
    int number = json(tx.in(table).get(key()).orElseThrow()).asInt();
    if (number == 1) {
      version(table.put(Key.of("o1"), document(1)));
      version(table.put(key(), document(2)));
    }
    if (request.path("readsOrder").asBoolean()) {
      var unused = tx.in(table).get("o" + number);
    }
    tx.in(table).putIfAbsent("o" + number, document(1));
    tx.in(table).put(key(), document(number + 1));
    return number;
  }

  /// A change takes only immutable values, so there is nothing to modify.
  private boolean setAndModify(Transaction tx) {
    tx.in(table).change(key(), Change.none().setJson("list", "[1]"));
    return true;
  }

  private List<Map<String, Object>> changes() {
    List<Map<String, Object>> found = new ArrayList<>();
    try (Changes changes = table.changes(ChangePosition.parse(text("start")))) {
      while (true) {
        ChangeEvent change = changes.next();
        List<JsonNode> values =
            Stream.of(change.before(), change.value())
                .map(value -> value.map(Operations::json).orElseGet(JavaDriver.JSON::nullNode))
                .toList();
        found.add(
            Map.of(
                "key",
                hex(change.key()),
                "values",
                values,
                "position",
                change.position().toString()));
        if (found.size() == request.path("count").asInt(0)
            || values.get(1).equals(request.path("until"))) {
          return found;
        }
      }
    }
  }

  private long lock() {
    HeldLock lock =
        gamut
            .lock(text("name"))
            .withLease(Duration.ofMillis(number("leaseMs")))
            .acquire(Duration.ofMillis(Math.max(1, number("waitMs"))));
    lock.onLost(why -> LOST.add(lock.fencingToken()));
    LOCKS.put(lock.fencingToken(), lock);
    return lock.fencingToken();
  }

  private boolean unlock() {
    held("token").close();
    return true;
  }

  private double bench() {
    String value = "{\"text\":\"" + "x".repeat(245) + "\"}";
    String method = text("method");
    String address = text("plain");
    long start = System.nanoTime();
    for (long left = number("count"); left > 0; left--) {
      if (!address.isEmpty()) {
        plain.call(address, method, value);
      } else {
        String unused =
            method.equals("GET")
                ? table.get("k").text().orElseThrow()
                : version(table.putJson("k", value));
      }
    }
    return (System.nanoTime() - start) / 1e9;
  }
}

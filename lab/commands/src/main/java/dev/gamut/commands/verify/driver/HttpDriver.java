package dev.gamut.commands.verify.driver;

import static dev.gamut.commands.verify.driver.CallFailure.requireSupported;
import static dev.gamut.commands.verify.driver.DriverItemConverter.text;
import static dev.gamut.commands.verify.driver.HttpExchange.query;

import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractResult.Item;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.DocumentRequest;
import dev.gamut.contract.driver.DocumentResult;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Action;
import dev.gamut.contract.driver.Request.Attempt;
import dev.gamut.contract.driver.Request.Guard;
import dev.gamut.contract.driver.Request.Mutation;
import dev.gamut.contract.driver.Request.Read;
import dev.gamut.contract.driver.Request.Write;
import dev.gamut.simulation.contract.SiteConfinedWriteIds;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// The HTTP API of one node. It has no quorums for single requests.
final class HttpDriver implements Driver {
  private final String node;
  private final SiteConfinedWriteIds tokens;
  private final Supplier<HttpExchange> exchanges;
  private final Map<Request.Release, String> claims = new ConcurrentHashMap<>();
  private final AtomicInteger polls = new AtomicInteger();

  HttpDriver(String node, SiteConfinedWriteIds tokens, Supplier<HttpExchange> exchanges) {
    this.node = node;
    this.tokens = tokens;
    this.exchanges = exchanges;
  }

  @Override
  public String name() {
    return "http@" + node;
  }

  @Override
  public String node() {
    return node;
  }

  @Override
  public ContractResult call(Request request) {
    return tokens.send(node, request, token -> send(request, token));
  }

  @Override
  public DocumentResult call(DocumentRequest request) {
    return new HttpDocuments(exchanges.get()).call(request);
  }

  private SiteConfinedWriteIds.Response send(Request request, String token) {
    HttpExchange http = exchanges.get();
    if (!token.isEmpty()) {
      http.header("Gamut-Site-Token", token);
    }
    return new SiteConfinedWriteIds.Response(
        call(http, request), http.received("Gamut-Site-Token"));
  }

  private ContractResult call(HttpExchange http, Request request) {
    try {
      ContractResult result =
          switch (request) {
            case Read read -> read(http, read);
            case Write write -> ContractResult.ok(write(http, write), "");
            case Request.NewClient _ ->
                ContractResult.ok(List.of(), text(http.json("POST", "/clients", ""), "client"));
            case Request.Command command -> command(http, command);
            case Request.Acquire acquire -> acquire(http, acquire);
            case Request.Release release -> release(http, release);
          };
      return DriverItemConverter.withReceipt(result, http.received("Gamut-Receipt"))
          .inSession(http.session());
    } catch (CallFailure failure) {
      return failure.resultOf(request).inSession(http.session());
    }
  }

  private ContractResult read(HttpExchange http, Read read) {
    requireSupported(read.quorum() == 0);
    http.join(read.session());
    String table = "/tables/" + read.table();
    return switch (read.path()) {
      case GET ->
          ContractResult.ok(List.of(get(http, table, read.keys().getFirst(), read.level())), "");
      case BATCH -> {
        String path = table + "/batch/get" + query("level", read.level());
        JsonNode batch = http.json("POST", path, Json.write(Map.of("keys", read.keys())));
        yield ContractResult.ok(results(read.keys(), batch, DriverItemConverter::read), "");
      }
      case READ_ALL -> {
        var items =
            read.keys().stream().map(key -> Map.of("table", read.table(), "key", key)).toList();
        JsonNode all = http.json("POST", "/read-all", Json.write(Map.of("items", items)));
        yield ContractResult.ok(results(read.keys(), all, DriverItemConverter::read), "");
      }
      case SCAN -> pages(http, table + "/items", "", read.level());
      case QUERY ->
          pages(http, table + "/indexes/" + read.argument() + "/items", "[1]", read.level());
      case FEED -> {
        String from = read.argument().isEmpty() ? "start" : read.argument();
        yield polls.getAndIncrement() % 2 == 0
            ? feed(http, table, from)
            : stream(http, table, from);
      }
      case LOST_VALUES -> lostValues(http, table, read.argument());
      default -> ContractResult.UNSUPPORTED;
    };
  }

  private static Item get(HttpExchange http, String table, String key, String level) {
    HttpResponse<String> response =
        http.send("GET", table + "/items/" + key + query("level", level), "");
    String context = response.headers().firstValue("Gamut-Context").orElse("");
    if (response.statusCode() == 200) {
      String version = response.headers().firstValue("ETag").orElse("").replace("\"", "");
      return new Item(
          key,
          ContractStatus.OK,
          List.of(new ContractResult.Value(response.body(), version)),
          context,
          null);
    }
    if (response.statusCode() == 300) {
      return DriverItemConverter.read(key, HttpExchange.json(response));
    }
    if (text(HttpExchange.json(response), "code").equals("not_found")) {
      return new Item(key, ContractStatus.OK, List.of(), context, null);
    }
    throw HttpExchange.failure(response);
  }

  private static List<Item> results(
      List<String> keys, JsonNode batch, BiFunction<String, JsonNode, Item> parser) {
    List<Item> items = new ArrayList<>();
    for (String key : keys) {
      JsonNode result = batch.path("results").required(items.size());
      items.add(
          result.has("code")
              ? DriverItemConverter.withoutValues(key, HttpExchange.status(result))
              : parser.apply(key, result));
    }
    return items;
  }

  private static ContractResult pages(HttpExchange http, String path, String equal, String level) {
    List<Item> items = new ArrayList<>();
    String limit = Integer.toString(DriverItemConverter.PAGE_SIZE);
    String token = "";
    do {
      JsonNode page =
          http.json(
              "GET",
              path + query("equal", equal, "level", level, "limit", limit, "token", token),
              "");
      page.required("items").forEach(row -> items.add(DriverItemConverter.row(row)));
      token = text(page, "token");
    } while (!token.isEmpty());
    return ContractResult.ok(items, "");
  }

  private static ContractResult feed(HttpExchange http, String table, String from) {
    List<Item> items = new ArrayList<>();
    String position = from;
    for (int polls = 0; polls < DriverItemConverter.FEED_PAGES_MAX; polls++) {
      JsonNode page =
          http.json(
              "GET",
              table
                  + "/changes"
                  + query("from", position, "waitMillis", "0", "allowOmittedBefore", "true"),
              "");
      position = text(page, "position");
      if (page.required("changes").isEmpty()) {
        return ContractResult.ok(items, position);
      }
      page.required("changes")
          .forEach(
              change ->
                  items.add(DriverItemConverter.read(text(change, "key"), change.path("after"))));
    }
    return DriverItemConverter.BUSY_FEED;
  }

  /// Reads server-sent events up to an ID without data, which means that the feed has caught up.
  private static ContractResult stream(HttpExchange http, String table, String from) {
    List<Item> items = new ArrayList<>();
    try (InputStream body =
        http.events(table + "/changes" + query("from", from, "allowOmittedBefore", "true"))) {
      PageDeadline deadline = http.limitPages(body);
      BufferedReader lines =
          new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
      String previous = "";
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.isEmpty() && previous.startsWith("id: ")) {
          return ContractResult.ok(items, previous.substring("id: ".length()));
        }
        if (previous.equals("event: error")) {
          throw HttpExchange.failure(200, line.substring("data: ".length()));
        }
        if (previous.equals("event: change")) {
          deadline.restart();
          JsonNode change = HttpExchange.json(line.substring("data: ".length()));
          items.add(DriverItemConverter.read(text(change, "key"), change.path("after")));
        }
        previous = line;
      }
      return ContractResult.of(ContractStatus.UNAVAILABLE, "the stream ended");
    } catch (IOException e) {
      return ContractResult.of(ContractStatus.UNAVAILABLE, "the stream did not catch up: " + e);
    }
  }

  private static ContractResult lostValues(HttpExchange http, String table, String ledger) {
    JsonNode list = http.json("GET", table + "/" + ledger + "?limit=1000", "");
    if (list.path("hasMore").asBoolean(false)
        || Stream.of("missing", "dropped", "mayBeLost")
            .anyMatch(gap -> !list.path(gap).isEmpty())) {
      return ContractResult.of(ContractStatus.UNAVAILABLE, "the list is incomplete");
    }
    JsonNode entries = list.required(ledger.equals(Request.LOSSES) ? "writes" : "values");
    return ContractResult.ok(entries.valueStream().map(DriverItemConverter::lost).toList(), "");
  }

  private static String ledger(HttpExchange http, String table) {
    String strategy = http.json("GET", table, "").required("strategy").asString();
    return table + (strategy.equals("single-leader") ? "/losses" : "/conflicts");
  }

  private static List<Item> write(HttpExchange http, Write write) {
    requireSupported(write.quorum() == 0);
    http.join(write.session());
    Attempt attempt = write.attempt();
    if (attempt != null) {
      requireSupported(write.mutations().getFirst().action() != Action.RESTORE);
      http.header("Gamut-Operation-Id", attempt.client() + "." + attempt.sequence());
      if (attempt.ageMillis() >= 0) {
        http.header("Gamut-Attempt-Age-Millis", Long.toString(attempt.ageMillis()));
      }
    }
    String table = "/tables/" + write.table();
    List<String> keys = write.mutations().stream().map(Mutation::key).toList();
    return switch (write.form()) {
      case SINGLE ->
          List.of(
              DriverItemConverter.written(
                  keys.getFirst(), mutate(http, table, write.mutations().getFirst())));
      case BATCH ->
          results(
              keys,
              http.json("POST", table + "/batch/put", DriverItemConverter.body(write)),
              DriverItemConverter::written);
      case TRANSACTION -> {
        http.json("POST", "/transactions", DriverItemConverter.body(write));
        yield List.of();
      }
      case RANGE -> deleteRange(http, table, write.rangePrefix());
    };
  }

  /// After a page has been deleted, a failure leaves the outcome of each key unknown.
  private static List<Item> deleteRange(HttpExchange http, String table, String prefix) {
    String token = "";
    do {
      try {
        String path = table + "/delete-range" + query("prefix", prefix, "token", token);
        token = DriverItemConverter.text(http.json("POST", path, ""), "token");
      } catch (CallFailure failure) {
        throw token.isEmpty()
            ? failure
            : new CallFailure(ContractStatus.UNKNOWN, String.valueOf(failure.getMessage()));
      }
    } while (!token.isEmpty());
    return List.of();
  }

  private static JsonNode mutate(HttpExchange http, String table, Mutation mutation) {
    switch (mutation.guard()) {
      case NONE, FIELDS, FENCE -> {}
      case CONTEXT -> http.header("Gamut-Context", mutation.token());
      case ABSENT -> http.header("If-None-Match", "*");
      case PRESENT -> http.header("If-Match", "*");
      case VALUE -> throw CallFailure.unsupported();
      case VERSION -> http.header("If-Match", '"' + mutation.token() + '"');
    }
    String fence = mutation.guard() == Guard.FENCE ? mutation.token() : "";
    String ttl = mutation.ttlMillis() == 0 ? "" : mutation.ttlMillis() + "ms";
    String options =
        query(
            "fenced-by",
            fence,
            "if-fields",
            DriverItemConverter.filter(mutation),
            "returning",
            DriverItemConverter.returning(mutation),
            "ttl",
            mutation.action() == Action.PUT ? ttl : "");
    String item = table + "/items/" + mutation.key() + options;
    return switch (mutation.action()) {
      case PUT -> http.json("PUT", item, mutation.value());
      case DELETE -> http.json("DELETE", item, "");
      case INCREMENT -> {
        Object change =
            JsonFields.of(
                "add",
                new Json.Raw(mutation.value()),
                "ttl",
                ttl.isEmpty() ? JsonFields.NONE : ttl);
        yield http.json("PATCH", item, Json.write(change));
      }
      case CHANGE -> http.json("PATCH", item, Json.write(DriverItemConverter.change(mutation)));
      case CHECK -> throw CallFailure.unsupported();
      case RESTORE -> {
        Object lost = Map.of("key", mutation.key(), "version", mutation.token());
        yield http.json("POST", ledger(http, table) + "/restore", Json.write(lost));
      }
    };
  }

  private static ContractResult command(HttpExchange http, Request.Command command) {
    String table = "/tables/" + command.table();
    Map<String, Object> body = new TreeMap<>();
    command.options().forEach((name, value) -> body.put(name, typed(name, value)));
    switch (command.verb()) {
      case CREATE -> {
        body.put("name", command.table());
        http.json("POST", "/tables", Json.write(body));
      }
      case ALTER -> http.json("PATCH", table, Json.write(body));
      case DROP -> http.json("DELETE", table, "");
      case CREATE_INDEX -> {
        body.put("fields", List.of(Request.INDEXED_FIELD));
        http.json("POST", table + "/indexes", Json.write(body));
      }
      default -> throw CallFailure.unsupported();
    }
    return DriverItemConverter.confirmed(http.received("Gamut-Unreachable-Nodes"));
  }

  private static Object typed(String option, String value) {
    if (option.equals("splitAt")) {
      return List.of(value.split(",", -1));
    }
    return value.matches("[0-9]+|true|false") ? new Json.Raw(value) : value;
  }

  private ContractResult acquire(HttpExchange http, Request.Acquire acquire) {
    http.extendTimeout(acquire.waitMillis());
    Object terms =
        Map.of(
            "owner",
            name(),
            "leaseMillis",
            acquire.leaseMillis(),
            "waitMillis",
            acquire.waitMillis());
    JsonNode grant = http.json("POST", "/locks/" + acquire.lock(), Json.write(terms));
    String token = text(grant, "fencingToken");
    claims.put(new Request.Release(acquire.lock(), token), text(grant, "claim"));
    return ContractResult.ok(List.of(), token);
  }

  /// A release always succeeds, so a renewal first shows that the lock is still held.
  private ContractResult release(HttpExchange http, Request.Release release) {
    String path = "/locks/" + release.lock() + "/" + claims.remove(release);
    http.json("PUT", path, "");
    http.json("DELETE", path, "");
    return ContractResult.ok(List.of(), "");
  }
}

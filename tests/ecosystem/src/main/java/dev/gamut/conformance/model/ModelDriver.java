package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.done;
import static java.util.Objects.requireNonNull;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The driver of the Java client in the generated test. See `model/README.md` for the protocol.
public final class ModelDriver {
  static final JsonMapper JSON = new JsonMapper();

  private final Coverage coverage = new Coverage();
  private @Nullable Client connected;

  private ModelDriver() {}

  public static void main(String[] arguments) throws IOException {
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var output = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    // Embedded nodes log to the standard output.
    System.setOut(System.err);
    ModelDriver driver = new ModelDriver();
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      JsonNode json = JSON.readTree(line);
      Request call = new Request(json, new Random(json.path("seed").asLong()));
      output.println(JSON.writeValueAsString(driver.respond(call)));
    }
  }

  private Object respond(Request call) {
    try {
      return Responses.of(
          () ->
              call.op().equals("connect")
                  ? done(() -> connect(call))
                  : run(call, requireNonNull(connected)));
    } catch (AssertionError e) {
      return Responses.failure(e);
    }
  }

  private void connect(Request call) {
    if (connected != null) {
      connected.gamut.close();
    }
    Choice.reset();
    connected = new Client(call);
  }

  private Object run(Request call, Client client) {
    return switch (call.op()) {
      case "unused" -> coverage.unused();
      case "open_session" -> done(() -> client.openSession(call));
      case "put", "delete", "change" ->
          ExtendedWriteCalls.accepts(call)
              ? new ExtendedWriteCalls(call, client).run()
              : new ItemCalls(call, client).run();
      case "get", "increment", "get_many", "put_many" -> new ItemCalls(call, client).run();
      case "transaction", "read_all", "bypass_transaction" ->
          new TransactionCalls(call, client).run();
      case "query", "query_pages", "query_count", "range_query" ->
          new QueryCalls(call, client).run();
      case "scan", "scan_pages", "count", "resume_other_scan", "delete_range" ->
          new RangeCalls(call, client).run();
      case "read_changes", "follow_changes" -> new FeedCalls(call, client).run();
      case "lock", "unlock", "lock_holders" -> new LockCalls(call, client).run();
      case "create_table", "drop_table", "create_index", "drop_index" ->
          new CatalogCalls(call, client).run();
      case "create_synchronous_index", "await_index", "index_duplicates" ->
          new SynchronousIndexCalls(call, client.table(call)).run();
      default -> runBySubject(call, client);
    };
  }

  /// The name of any other operation starts with its subject.
  private static Object runBySubject(Request call, Client client) {
    return switch (call.op().split("_", 2)[0]) {
      case "item" -> new ItemCalls(call, client).run();
      case "document" -> new DocumentCalls(call, client).run();
      case "set", "map", "counter" -> new CollectionCalls(call, client.table(call)).run();
      case "range", "snapshot" -> new RangeCalls(call, client).run();
      case "typed" -> new TypedCalls(call, client).run();
      case "consumer" -> new FeedCalls(call, client).run();
      case "lock", "semaphore", "election" -> new LockCalls(call, client).run();
      case "table", "flag", "user" -> new CatalogCalls(call, client).run();
      case "client" -> new DiagnosticCalls(call, client).run();
      case "embedded" -> new EmbeddedCalls(call).run();
      default -> throw Responses.unsupported();
    };
  }
}

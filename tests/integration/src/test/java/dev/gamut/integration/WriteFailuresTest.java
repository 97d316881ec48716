package dev.gamut.integration;

import static dev.gamut.integration.HttpCalls.field;
import static dev.gamut.integration.HttpCalls.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.api.v1.Condition;
import dev.gamut.api.v1.PutRequest;
import dev.gamut.api.v1.TransactRequest;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException.TransactionRefusedException;
import dev.gamut.client.Table;
import dev.gamut.client.TransactionTable;
import dev.gamut.model.Change;
import dev.gamut.model.FailureReason;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.Value;
import dev.gamut.testkit.GamutCluster;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/// Checks that the errors of writes and transactions name the table, the key and the reason.
@GamutCluster(http = true)
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class WriteFailuresTest extends GrpcTests {
  private final Gamut client;
  private final Table stock;
  private final String root;

  WriteFailuresTest(EmbeddedCluster cluster, Gamut client, Table stock) {
    super(cluster, stock);
    this.client = client;
    this.stock = stock;
    this.root = "http://" + cluster.httpAddresses().getFirst() + "/v1";
    stock.putJson("tv", "{\"count\":0,\"name\":\"the key holds nothing\"}");
    stock.put("note", "text");
    stock.putJson("large", "{\"a\":\"" + "x".repeat(1_000_000) + "\"}");
  }

  /// Runs the write twice: evaluated by the node, and by the client after a read of the key.
  private void assertReason(
      FailureReason reason, String key, Consumer<TransactionTable<Value>> write) {
    for (boolean reads : List.of(false, true)) {
      Executable transaction =
          () ->
              client.transaction(
                  each -> {
                    TransactionTable<Value> items = each.in(stock);
                    items.put("other", Value.text("x"));
                    write.accept(items);
                    if (reads) {
                      var _ = items.get(key);
                    }
                  });
      var error = assertThrows(TransactionRefusedException.class, transaction);
      assertEquals(reason, error.reason(), error.getMessage());
      assertEquals(Optional.of(stock.name()), error.table());
      assertEquals(Optional.of(Key.of(key)), error.key());
    }
  }

  @Test
  void aJavaTransactionReportsEachReason() {
    assertReason(FailureReason.EXISTS, "tv", items -> items.putIfAbsent("tv", Value.text("x")));
    assertReason(FailureReason.MISSING, "no", items -> items.change("no", Change.add("n", 1)));
    assertReason(
        FailureReason.BOUND, "tv", items -> items.change("tv", Change.add("count", -1).atLeast(0)));
    assertReason(FailureReason.TYPE, "tv", items -> items.change("tv", Change.add("name", 1)));
    assertReason(FailureReason.TYPE, "tv", items -> items.change("tv", Change.append("name", 1)));
    assertReason(FailureReason.TYPE, "tv", items -> items.change("tv", Change.set("name.a", 1)));
    assertReason(FailureReason.TYPE, "note", items -> items.change("note", Change.set("a", 1)));
    assertReason(
        FailureReason.SIZE,
        "large",
        items -> items.change("large", Change.set("b", "x".repeat(100_000))));
  }

  private HttpResponse<String> transact(String fields) throws Exception {
    String item = "{\"table\":\"" + table + "\",";
    String items = item + "\"key\":\"other\",\"text\":\"x\"}," + item + fields + "}";
    return send("POST", root + "/transactions", "{\"items\":[" + items + "]}");
  }

  @Test
  void anHttpTransactionReportsItsItemAndFittingAdvice() throws Exception {
    HttpResponse<String> soldOut =
        transact(
            "\"key\":\"tv\",\"change\":{\"steps\":[{\"add\":\"count\",\"amount\":-1,"
                + "\"atLeast\":0}]}");
    assertEquals(table, field(soldOut, "table"));
    assertEquals("tv", field(soldOut, "key"));
    assertEquals("bound", field(soldOut, "cause"));
    assertFalse(field(soldOut, "advice").contains("version"), soldOut.body());

    HttpResponse<String> checked = transact("\"key\":\"a\",\"sort\":\"b\",\"ifPresent\":true");
    assertEquals("missing", field(checked, "cause"));
    assertEquals("b", field(checked, "sort"));
    String stale = "\"key\":\"tv\",\"ifVersion\":\"" + stock.get("note").version().token() + "\"";
    assertEquals("version", field(transact(stale), "cause"));
    assertEquals("version", field(transact(stale + ",\"delete\":true"), "cause"));
  }

  @Test
  void aValueThatIsTooLargeIsReportedWithItsItem() throws Exception {
    String small = "{\"name\":\"small\",\"partitions\":1,\"maxValueSize\":10}";
    assertEquals("done", field(send("POST", root + "/tables", small), "outcome"));
    for (int size : List.of(11, Limits.VALUE_SIZE_MAX + 1)) {
      String items =
          "{\"table\":\"small\",\"key\":\"a\",\"text\":\"x\"},"
              + "{\"table\":\"small\",\"key\":\"b\",\"text\":\""
              + "x".repeat(size)
              + "\"}";
      HttpResponse<String> error =
          send("POST", root + "/transactions", "{\"items\":[" + items + "]}");
      assertEquals(
          List.of("limit_exceeded", "size", "small", "b"),
          Stream.of("code", "cause", "table", "key").map(name -> field(error, name)).toList(),
          error.body());
    }
  }

  @Test
  void aSingleHttpWriteReportsItsCause() throws Exception {
    String items = root + "/tables/" + table + "/items/";
    assertEquals("exists", field(send("PUT", items + "tv", "x", "if-none-match", "*"), "cause"));
    assertEquals("missing", field(send("PUT", items + "no", "x", "if-match", "*"), "cause"));
    String swap = "{\"expected\":{\"text\":\"a\"},\"value\":{\"text\":\"b\"}}";
    assertEquals("value", field(send("POST", items + "note/compare-and-set", swap), "cause"));
  }

  private static Metadata trailers(Executable call) {
    return Objects.requireNonNull(assertThrows(StatusRuntimeException.class, call).getTrailers());
  }

  @Test
  void grpcReportsTheSameInTrailers() {
    Metadata.Key<String> cause = Metadata.Key.of("gamut-cause", Metadata.ASCII_STRING_MARSHALLER);
    PutRequest put = put("tv", "x").setCondition(Condition.newBuilder().setAbsent(true)).build();
    assertEquals("exists", trailers(() -> gamut.put(put)).get(cause));

    var part = TransactRequest.Part.newBuilder().setPut(put);
    Metadata failed =
        trailers(() -> gamut.transact(TransactRequest.newBuilder().addItems(part).build()));
    assertEquals("exists", failed.get(cause));
    byte[] key = failed.get(Metadata.Key.of("gamut-key-bin", Metadata.BINARY_BYTE_MARSHALLER));
    assertEquals("tv", new String(Objects.requireNonNull(key), StandardCharsets.UTF_8));
  }
}

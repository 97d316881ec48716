package dev.gamut.integration;

import static dev.gamut.integration.HttpCalls.assertError;
import static dev.gamut.integration.HttpCalls.field;
import static dev.gamut.integration.HttpCalls.send;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.api.v1.Addition;
import dev.gamut.api.v1.Step;
import dev.gamut.api.v1.TransactRequest;
import dev.gamut.api.v1.UpdateRequest;
import dev.gamut.api.v1.WriteItemRequest;
import dev.gamut.api.v1.WriteItemResponse;
import dev.gamut.client.AsyncTable;
import dev.gamut.client.ChangeResult;
import dev.gamut.client.CodecException;
import dev.gamut.client.Documents;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Returned;
import dev.gamut.client.ReturnedDocument;
import dev.gamut.client.Table;
import dev.gamut.client.WriteResult;
import dev.gamut.model.Change;
import dev.gamut.model.FailureReason;
import dev.gamut.model.FieldPath;
import dev.gamut.model.Filter;
import dev.gamut.model.Limits;
import dev.gamut.model.TableSpec;
import dev.gamut.testkit.GamutCluster;
import io.grpc.Status;
import java.math.BigDecimal;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Field conditions, returned values and paths of segments in Java, HTTP and gRPC.
@GamutCluster(http = true)
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class ExtendedWriteInterfacesTest extends GrpcTests {
  private static final String ORDER = "{\"status\":\"open\",\"lines\":[{\"count\":1}]}";
  private static final Filter OPEN = Filter.eq("status", "open");
  private static final FieldPath COUNT = FieldPath.of("lines", 0, "count");
  private static final String JSON = "application/json";

  private final Gamut client;
  private final Table orders;
  private final String root;

  ExtendedWriteInterfacesTest(EmbeddedCluster cluster, Gamut client, Table orders) {
    super(cluster, orders);
    this.client = client;
    this.orders = orders;
    root = "http://" + cluster.httpAddresses().getFirst() + "/v1";
  }

  @BeforeEach
  void putOrder() {
    assertTrue(orders.putJson("o1", ORDER).isApplied());
  }

  private String item(String query) {
    return root + "/tables/" + table + "/items/o1?" + query;
  }

  private static String ifFields(String filter) {
    return "if-fields=" + URLEncoder.encode(filter, UTF_8);
  }

  @Test
  void javaWritesCheckFieldsAndReturnItems() {
    Returned<ChangeResult> paid =
        orders
            .ifFields(OPEN)
            .returningNew()
            .change("o1", Change.set("status", "paid").add(COUNT, 2));
    assertEquals(BigDecimal.valueOf(3), paid.result().number(COUNT));
    assertEquals(orders.get("o1").item(), paid.item().item());
    assertInstanceOf(WriteResult.Rejected.class, orders.ifFields(OPEN).putJson("o1", "{}"));
    assertInstanceOf(WriteResult.Rejected.class, orders.ifFields(OPEN).delete("missing"));
    assertEquals(paid.item().item(), orders.returningOld().delete("o1").item().item());
    assertFalse(orders.returningOld().putJson("o1", "{}").item().isPresent());
  }

  @Test
  void asynchronousWritesCheckFieldsAndReturnItems() {
    AsyncTable async = orders.async();
    Returned<ChangeResult> paid =
        async.ifFields(OPEN).returningOld().change("o1", Change.set("status", "paid")).join();
    assertEquals(Optional.of(ORDER), paid.item().text());
    assertInstanceOf(WriteResult.Rejected.class, async.ifFields(OPEN).delete("o1").join());
    assertFalse(
        async.ifFields(OPEN).returningNew().putJson("o1", "{}").join().result().isApplied());
    assertEquals(Optional.of("{}"), async.returningNew().putJson("o1", "{}").join().item().text());
  }

  record Payment(String status) {}

  @Test
  void typedWritesCheckFieldsAndReturnDocuments() {
    Documents<Payment> payments = orders.as(Payment.class);
    assertFalse(payments.ifFields(OPEN).put("p", new Payment("open")));
    assertEquals(
        Optional.empty(), payments.returningOld().put("p", new Payment("open")).document());
    ReturnedDocument<ChangeResult, Payment> paid =
        payments.ifFields(OPEN).returningNew().change("p", Change.set("status", "paid"));
    assertEquals(new Payment("paid"), paid.document().orElseThrow().value());
    assertEquals(payments.find("p"), paid.document());
    assertFalse(payments.ifFields(OPEN).returningOld().delete("p").result());
    assertTrue(payments.ifFields(Filter.eq("status", "paid")).delete("p"));
  }

  @Test
  void anOldValueThatCannotBeDecodedDoesNotHideThatTheWriteWasApplied() {
    ReturnedDocument<Boolean, Integer> deleted =
        orders.as(Integer.class).returningOld().delete("o1");
    assertTrue(deleted.result());
    assertThrows(CodecException.class, deleted::document);
  }

  @Test
  void aValueThatIsTooLargeToReturnRejectsTheWrite() throws Exception {
    assertTrue(orders.put("o1", "x".repeat(Limits.RETURNED_VALUE_SIZE_MAX + 1)).isApplied());
    assertThrows(GamutException.LimitException.class, () -> orders.returningOld().delete("o1"));
    HttpResponse<String> rejected = send("DELETE", item("returning=old"), "");
    assertEquals("limit_exceeded", field(rejected, "code"));
    assertEquals("size", field(rejected, "cause"));
    assertTrue(orders.get("o1").isPresent());
  }

  @Test
  void aFieldConditionInATransactionSeesItsEarlierWrites() {
    Runnable payTwice =
        () ->
            client.transaction(
                tx -> {
                  tx.in(orders).ifFields(OPEN).change("o1", Change.set("status", "paid"));
                  tx.in(orders).ifFields(OPEN).delete("o1");
                });
    Runnable pay =
        () ->
            client.transaction(
                tx -> {
                  tx.in(orders).ifFields(OPEN).change("o1", Change.set("status", "paid"));
                  tx.in(orders).change("o1", Change.add(COUNT, 1));
                  tx.in(orders).change("payments", Change.add(1));
                });
    assertEquals(
        FailureReason.FIELDS,
        assertThrows(GamutException.TransactionRefusedException.class, payTwice::run).reason());
    pay.run();
    assertEquals(
        FailureReason.FIELDS,
        assertThrows(GamutException.TransactionRefusedException.class, pay::run).reason());
    assertEquals("1", orders.get("payments").text().orElseThrow());
  }

  @Test
  void aLeaderlessTableRejectsThemWithTheReason() {
    Table carts = client.openTable(TableSpec.leaderless("carts"));
    String message =
        assertThrows(
                GamutException.BadRequestException.class, () -> carts.returningOld().delete("k"))
            .toString();
    assertTrue(message.contains("does not totally order its writes"), message);
    assertThrows(
        GamutException.BadRequestException.class, () -> carts.ifFields(OPEN).putJson("k", "{}"));
  }

  @Test
  void httpWritesCheckFieldsAndIdentifySums() throws Exception {
    String steps =
        "{\"steps\":[{\"add\":[\"lines\",0,\"count\"],\"amount\":1},{\"add\":\"n\",\"amount\":5}]}";
    HttpResponse<String> changed =
        send("PATCH", item(ifFields("{\"status\":\"open\"}")), steps, "Content-Type", JSON);
    assertTrue(
        changed
            .body()
            .contains(
                "\"numbers\":{\"n\":5},\"sums\":[{\"field\":[\"lines\",0,\"count\"],\"number\":2},"
                    + "{\"field\":\"n\",\"number\":5}]"),
        changed.body());
    HttpResponse<String> unmet = send("DELETE", item(ifFields("{\"n\":6}")), "", "If-Match", "*");
    assertError(412, "condition_not_met", unmet);
    assertEquals("fields", field(unmet, "cause"));
    HttpResponse<String> mismatch =
        send("PATCH", item(""), "{\"steps\":[{\"remove\":[\"lines\",1]}]}", "Content-Type", JSON);
    assertEquals("type", field(mismatch, "cause"));
    assertError(400, "invalid_request", send("DELETE", item(ifFields("{")), ""));
    assertError(400, "invalid_request", send("DELETE", item("returning=both"), ""));

    String part = "{\"items\":[{\"table\":\"" + table + "\",\"key\":\"o1\",\"ifFields\":{\"n\":6}";
    assertEquals(
        "fields",
        field(send("POST", root + "/transactions", part + ",\"delete\":true}]}"), "cause"));
    assertError(400, "invalid_request", send("POST", root + "/transactions", part + "}]}"));
    assertTrue(send("DELETE", item("returning=new"), "").body().contains("\"item\":null"));
  }

  @Test
  void aRetryReturnsTheSameItemAfterAMigration() throws Exception {
    String id = field(send("POST", root + "/clients", ""), "client") + ".1";
    String[] headers = {"Content-Type", JSON, "Gamut-Operation-Id", id};
    HttpResponse<String> first = send("PUT", item("returning=old"), "{}", headers);
    assertTrue(first.body().contains("\"document\":" + ORDER), first.body());
    assertTrue(
        orders.convert(
            spec -> spec.withPartitions(spec.partitionCount() + 1), Duration.ofSeconds(45)));
    assertEquals(first.body(), send("PUT", item("returning=old"), "{}", headers).body());
  }

  @Test
  void onlyTheNewGrpcMethodsAcceptThem() {
    Step add =
        Step.newBuilder()
            .setPath(COUNT.toJson())
            .setAdd(Addition.newBuilder().setAmount("1"))
            .build();
    UpdateRequest update =
        UpdateRequest.newBuilder().setTable(table).setKey(key("o1")).addSteps(add).build();
    assertStatus(Status.Code.INVALID_ARGUMENT, () -> gamut.update(update));
    WriteItemRequest write =
        WriteItemRequest.newBuilder()
            .setUpdate(update)
            .setIfFields(Filter.eq(COUNT, 1).toString())
            .setReturning(WriteItemRequest.Returning.RETURNING_OLD)
            .build();
    WriteItemResponse response = gamut.writeItem(write);
    assertEquals(ORDER, response.getItem().getValue().getDocument());
    assertEquals(COUNT.toJson(), response.getSums(0).getPath());
    assertEquals("2", response.getSums(0).getNumber());
    assertStatus(Status.Code.FAILED_PRECONDITION, () -> gamut.writeItem(write));

    TransactRequest transaction =
        TransactRequest.newBuilder()
            .addItems(
                TransactRequest.Part.newBuilder()
                    .setUpdate(update)
                    .setIfFields(Filter.eq(COUNT, 2).toString()))
            .build();
    assertStatus(Status.Code.INVALID_ARGUMENT, () -> gamut.transact(transaction));
    assertFalse(gamut.transactItems(transaction).getVersion().isEmpty());
    assertStatus(Status.Code.FAILED_PRECONDITION, () -> gamut.transactItems(transaction));
  }
}

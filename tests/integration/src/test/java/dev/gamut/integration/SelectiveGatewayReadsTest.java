package dev.gamut.integration;

import static dev.gamut.integration.HttpCalls.assertError;
import static dev.gamut.integration.HttpCalls.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.gamut.api.v1.PageResponse;
import dev.gamut.api.v1.QueryPageRequest;
import dev.gamut.api.v1.ScanPageRequest;
import dev.gamut.api.v1.Selection;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Table;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.testkit.GamutCluster;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Sort key ranges, descending order, filters, projections and counts through the gateways.
@GamutCluster(http = true)
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class SelectiveGatewayReadsTest extends GrpcTests {
  private static final String ODD = "{\"odd\":1}";

  private final String url;

  SelectiveGatewayReadsTest(EmbeddedCluster cluster, Table orders) {
    super(cluster, orders);
    url = "http://" + cluster.httpAddresses().getFirst() + "/v1/tables/" + orders.name();
    orders.createIndex("n", "n");
    for (int n = 1; n <= 9; n++) {
      orders.put(Key.of("ann", "" + n), Value.document("{\"n\":" + n + ",\"odd\":" + n % 2 + "}"));
    }
  }

  private HttpResponse<String> get(String path, String where, String select) throws Exception {
    String fields = select.isEmpty() ? "" : "&select=" + encoded(select);
    return send("GET", url + path + "&where=" + encoded(where) + fields, "");
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  private static List<String> documents(HttpResponse<String> response) {
    return Pattern.compile("\"document\":(\\{.*?})")
        .matcher(response.body())
        .results()
        .map(match -> match.group(1))
        .toList();
  }

  @Test
  void httpReadsAreReversedFilteredProjectedAndCounted() throws Exception {
    for (String path :
        List.of("/items?within=ann&sort-from=3&sort-to=9", "/indexes/n/items?from=3&to=9")) {
      assertEquals(
          List.of("{\"n\":7}", "{\"n\":5}"),
          documents(get(path + "&descending=true&limit=2", ODD, "[\"n\"]")));
      assertEquals(
          "{\"count\":3,\"token\":null}", get(path + "&count=true", ODD, "").body().strip());
      assertError(400, "invalid_request", get(path + "&count=true", ODD, "[\"n\"]"));
      assertError(400, "invalid_request", get(path + "&descending=yes", ODD, ""));
      assertError(400, "invalid_request", get(path, "", ""));
      assertError(400, "invalid_request", get(path, ODD, "n"));
    }
    assertError(400, "invalid_request", get("/items?sort-to=9", ODD, ""));
    HttpResponse<String> unordered = get("/items?descending=true", ODD, "");
    assertEquals(400, unordered.statusCode());
    assertTrue(unordered.body().contains("partitioned by hash"), unordered::body);
  }

  @Test
  void aRepeatedParameterIsRejectedInsteadOfIgnored() throws Exception {
    for (String path : List.of("/items?within=ann", "/indexes/n/items?from=3")) {
      assertError(400, "invalid_request", get(path + "&where=" + encoded("{\"n\":2}"), ODD, ""));
      assertError(400, "invalid_request", get(path + "&count=true&count=false", ODD, ""));
    }
    assertEquals(200, get("/items?limit=1&limit=2", ODD, "").statusCode());
  }

  @Test
  void aFilterThatExceedsTheRequestLineIsRejectedWithItsLimit() throws Exception {
    HttpResponse<String> response = get("/items?within=ann", "x".repeat(40_000), "");
    assertError(414, "invalid_request", response);
    assertTrue(response.body().contains("filter to 8192"), response::body);
  }

  @Test
  void grpcPagesAreReversedFilteredProjectedAndCounted() {
    var selection = Selection.newBuilder().setDescending(true).setWhere(ODD).setSelect("[\"n\"]");
    var scan = ScanPageRequest.newBuilder().setSelection(selection);
    scan.getScanBuilder()
        .setTable(table)
        .setLimit(2)
        .getWithinBuilder()
        .setPartitionKey(bytes("ann"));
    scan.setSortFrom(bytes("3")).setSortTo(bytes("9"));
    PageResponse first = gamut.scanPage(scan.build());
    assertEquals(List.of("7", "5"), sortKeys(first));
    assertFalse(first.toString().contains("odd"));
    scan.getScanBuilder().setResumeToken(first.getResumeToken());
    assertEquals(List.of("3"), sortKeys(gamut.scanPage(scan.build())));

    var query = QueryPageRequest.newBuilder().setSelection(selection);
    query.getQueryBuilder().setTable(table).setIndex("n");
    assertEquals(List.of("9", "7", "5", "3", "1"), sortKeys(gamut.queryPage(query.build())));
    query.getSelectionBuilder().clearSelect().setCount(true);
    assertEquals(PageResponse.newBuilder().setCount(5).build(), gamut.queryPage(query.build()));

    scan.getScanBuilder().clearWithin().clearResumeToken();
    scan.clearSelection();
    var failure = assertThrows(StatusRuntimeException.class, () -> gamut.scanPage(scan.build()));
    assertEquals(Status.Code.INVALID_ARGUMENT, failure.getStatus().getCode());
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static List<String> sortKeys(PageResponse page) {
    return page.getRowsList().stream()
        .map(row -> row.getKey().getSortKey().toStringUtf8())
        .toList();
  }
}

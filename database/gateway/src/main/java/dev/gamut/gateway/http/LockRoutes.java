package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import dev.gamut.base.Bytes;
import dev.gamut.base.Utf8;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.GatewayLockClient;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.LockView;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;

/// The locks of the cluster.
final class LockRoutes {
  private static final String LOCKS = "/v1/locks";
  private static final String LOCK = LOCKS + "/{lock}";
  private static final String CLAIM = LOCK + "/{claim}";

  /// Where the name stands in the path.
  private static final int NAME_SEGMENT = 2;

  private static final long LIST_BYTES = 1 << 20;

  private final GatewayLockClient locks;

  LockRoutes(HttpRoutePipeline routes) {
    locks = new GatewayLockClient(routes.client());
  }

  List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.operation(HttpMethod.GET, LOCKS, this::list)
            .withQuery("after")
            .withAnswer(LIST_BYTES),
        HttpEndpoint.operation(HttpMethod.GET, LOCK, this::find).withQuery("encoding"),
        HttpEndpoint.operation(HttpMethod.POST, LOCK, this::acquire).withQuery("encoding"),
        HttpEndpoint.operation(HttpMethod.PUT, CLAIM, this::renew).withQuery("encoding"),
        HttpEndpoint.operation(HttpMethod.DELETE, CLAIM, this::release).withQuery("encoding"));
  }

  private static String name(ReceivedHttpRequest exchange) {
    String subject = "the name of the lock";
    Bytes name = exchange.bytes(subject, exchange.target().segment(subject, NAME_SEGMENT));
    if (Utf8.indexOfInvalid(name) >= 0) {
      throw ApiException.invalid(subject + " is not valid UTF-8");
    }
    return name.toUtf8();
  }

  private static String claim(ReceivedHttpRequest exchange) {
    return exchange.target().segment("the claim", NAME_SEGMENT + 1);
  }

  private CompletableFuture<HttpResponse> acquire(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    byte[] sent = exchange.body();
    JsonNode body = JsonRequests.object(sent.length == 0 ? new byte[] {'{', '}'} : sent, 0);
    JsonRequests.allow(body, List.of("owner", "leaseMillis", "waitMillis", "permits", "claim"));
    String address = exchange.context().remoteAddress().getAddress().getHostAddress();
    GatewayLockClient.Wanted wanted =
        new GatewayLockClient.Wanted(
            name(exchange),
            JsonRequests.textOr(body, "claim", ""),
            JsonRequests.textOr(body, "owner", Claim.unnamedOwner("HTTP", address)),
            JsonRequests.count(body, "leaseMillis"),
            JsonRequests.number(body, "waitMillis"),
            JsonRequests.count(body, "permits"));
    return HttpRoutePipeline.answer(
        exchange,
        locks.acquire(wanted, exchange.timeoutNanos()),
        granted ->
            JsonResponses.ok(
                json -> {
                  json.writeStringProperty("lock", granted.claim().lock());
                  json.writeStringProperty("claim", granted.claim().id().toString());
                  json.writeNumberProperty("fencingToken", granted.token());
                  json.writeNumberProperty("leaseMillis", granted.claim().leaseMillis());
                  json.writeNumberProperty("validMillis", granted.validMillis());
                }));
  }

  private CompletableFuture<HttpResponse> renew(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    String name = name(exchange);
    String claim = claim(exchange);
    return HttpRoutePipeline.answer(
        exchange,
        locks.renew(name, claim, exchange.timeoutNanos()),
        token ->
            JsonResponses.ok(
                json -> {
                  json.writeStringProperty("lock", name);
                  json.writeStringProperty("claim", claim);
                  json.writeNumberProperty("fencingToken", token);
                }));
  }

  private CompletableFuture<HttpResponse> release(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    return HttpRoutePipeline.answer(
        exchange,
        locks.release(name(exchange), claim(exchange), exchange.timeoutNanos()),
        _ -> JsonResponses.done());
  }

  private CompletableFuture<HttpResponse> list(ReceivedHttpRequest exchange) {
    return HttpRoutePipeline.answer(
        exchange,
        locks.list(exchange.query("after"), exchange.timeoutNanos()),
        page ->
            JsonResponses.ok(
                json -> {
                  JsonResponses.list(json, "locks", page.locks(), LockRoutes::write);
                  if (!page.isWhole()) {
                    json.writeStringProperty("after", page.locks().getLast().name());
                  }
                }));
  }

  private CompletableFuture<HttpResponse> find(ReceivedHttpRequest exchange) {
    return HttpRoutePipeline.answer(
        exchange,
        locks.find(name(exchange), exchange.timeoutNanos()),
        lock -> JsonResponses.ok(json -> write(json, lock)));
  }

  private static void write(JsonGenerator json, LockView lock) {
    json.writeStringProperty("lock", lock.name());
    json.writeNumberProperty("permits", lock.permits());
    JsonResponses.list(json, "holders", lock.holders(), LockRoutes::write);
    json.writeNumberProperty("waiting", lock.waiting());
    JsonResponses.list(json, "waiters", lock.waiters(), LockRoutes::write);
  }

  private static void write(JsonGenerator json, LockView.Member member) {
    json.writeStringProperty("owner", member.owner());
    json.writeStringProperty("claim", member.claim().toString());
    if (member.token() > 0) {
      json.writeNumberProperty("fencingToken", member.token());
    }
    json.writeStringProperty("since", Instant.ofEpochMilli(member.sinceMillis()).toString());
    json.writeNumberProperty("leaseMillis", member.leaseMillis());
    json.writeNumberProperty("leftMillis", member.leftMillis());
  }
}

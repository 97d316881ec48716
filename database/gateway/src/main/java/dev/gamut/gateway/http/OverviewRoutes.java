package dev.gamut.gateway.http;

import static java.util.Objects.requireNonNull;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import dev.gamut.admin.BackupScheduleView;
import dev.gamut.admin.ChangeConsumerReport;
import dev.gamut.admin.ClusterHealth;
import dev.gamut.admin.ClusterHealth.Cut;
import dev.gamut.admin.ClusterOverview;
import dev.gamut.admin.HotSpots;
import dev.gamut.admin.ObservedCluster;
import dev.gamut.admin.ObservedCluster.NodeReach;
import dev.gamut.admin.SlowRequests;
import dev.gamut.admin.SuggestedCommandSuffix;
import dev.gamut.admin.UnencryptedClusterWarning;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.ConsumerLagCache;
import dev.gamut.gateway.GatewayClient.Principal;
import dev.gamut.gateway.GatewayHost;
import dev.gamut.gateway.http.NodeStatuses.Told;
import dev.gamut.model.Catalog;
import dev.gamut.model.Refusal;
import dev.gamut.model.User;
import dev.gamut.node.request.RequestAuthorizer;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Serves the cluster overview: health, nodes, and the tables that the caller may read. The web
/// console requests it every two seconds.
final class OverviewRoutes {
  /// Nodes that are well answer in milliseconds; the others are not waited for.
  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(800);

  private static final long ANSWER_BYTES = 256 << 10;

  private static final int SLOW_LISTED_MAX = 100;

  private final HttpRoutePipeline routes;
  private final GatewayHost node;
  private final NodeStatuses statuses;
  private final ConsumerLagCache consumerLag;
  private final PeerHistory history;

  /// What commands need to find the cluster, as `gamut status` says it.
  private final String dataOption;

  OverviewRoutes(
      HttpRoutePipeline routes,
      GatewayHost node,
      ConsumerLagCache consumerLag,
      PeerHistory history) {
    this.history = history;
    this.routes = routes;
    this.consumerLag = consumerLag;
    this.node = node;
    dataOption =
        SuggestedCommandSuffix.ofNode(
            node.gatewayConfig().dataDirectory(), node.gatewayConfig().frameAddress());
    statuses =
        new NodeStatuses(() -> routes.client().askForNode(new Call.GetStatus(PATIENCE_NANOS)));
  }

  NodeStatuses statuses() {
    return statuses;
  }

  List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.of(HttpMethod.GET, "/v1/cluster", this::show)
            .withQuery("partitions")
            .withHeaders(ReceivedHttpRequest.PRIORITY)
            .withAnswer(ANSWER_BYTES),
        HttpEndpoint.of(HttpMethod.GET, "/v1/hot", this::hot)
            .withHeaders(ReceivedHttpRequest.PRIORITY)
            .withAnswer(ANSWER_BYTES),
        HttpEndpoint.of(HttpMethod.GET, "/v1/slow", this::slow)
            .withHeaders(ReceivedHttpRequest.PRIORITY)
            .withAnswer(ANSWER_BYTES));
  }

  private CompletableFuture<HttpResponse> show(ReceivedHttpRequest exchange) {
    String listed = exchange.query("partitions");
    CompletableFuture<ChangeConsumerReport> consumers = consumerLag.latest();
    return gather(
        exchange,
        (catalog, told) ->
            answer(new Asked(principal(exchange), listed), catalog, told, consumers.join()));
  }

  private CompletableFuture<HttpResponse> hot(ReceivedHttpRequest exchange) {
    return gather(exchange, (catalog, told) -> hot(principal(exchange), catalog, told));
  }

  private CompletableFuture<HttpResponse> slow(ReceivedHttpRequest exchange) {
    return gather(exchange, (catalog, told) -> slow(principal(exchange), catalog, told));
  }

  private CompletableFuture<HttpResponse> gather(
      ReceivedHttpRequest exchange, BiFunction<Reply, Told, HttpResponse> answer) {
    return routes
        .ask(exchange, new Call.GetCatalog(node.gateways().withRoundTrips(PATIENCE_NANOS, 4)))
        .thenCombineAsync(statuses.latest(), answer, exchange.context().blockingTaskExecutor());
  }

  private HttpResponse hot(String principal, Reply reply, Told told) {
    ApiError refusal = ApiError.of(reply);
    ApiError silence = ApiError.of(told.reply());
    if (refusal != null || silence != null) {
      return JsonResponses.error(refusal != null ? refusal : requireNonNull(silence));
    }
    Catalog catalog = reply instanceof Reply.CatalogIs(Catalog known) ? known : null;
    HotSpots hot =
        HotSpots.of(facts(principal, catalog, told, ChangeConsumerReport.NONE), "", dataOption);
    Map<String, Object> fields = hot == null ? Map.of() : hot.toMap();
    return JsonResponses.ok(json -> fields.forEach(json::writePOJOProperty));
  }

  private HttpResponse slow(String principal, Reply reply, Told told) {
    ApiError refusal = ApiError.of(reply);
    ApiError silence = ApiError.of(told.reply());
    if (refusal != null || silence != null) {
      return JsonResponses.error(refusal != null ? refusal : requireNonNull(silence));
    }
    RequestAuthorizer access = node.access();
    List<Map<String, Object>> requests =
        SlowRequests.of(node.catalog(), told.members()).stream()
            .filter(request -> access.mayRead(principal, request.table()))
            .limit(SLOW_LISTED_MAX)
            .map(SlowRequests.Entry::toMap)
            .toList();
    return JsonResponses.ok(json -> json.writePOJOProperty("requests", requests));
  }

  /// Returns when a node stopped responding, or null if that is unknown.
  private @Nullable Instant downSince(NodeId id, Told told) {
    Instant silent = told.silentSince().get(id);
    Instant disconnected = history.disconnectedSince(id);
    return silent == null || (disconnected != null && disconnected.isBefore(silent))
        ? disconnected
        : silent;
  }

  /// What a principal may know of the cluster.
  private ObservedCluster facts(
      String principal, @Nullable Catalog catalog, Told told, ChangeConsumerReport consumers) {
    RequestAuthorizer access = node.access();
    Set<String> cuts = node.links().cutSites();
    List<NodeReach> reached =
        told.members().stream()
            .map(each -> NodeReach.seen(each, cuts, downSince(each.member().id(), told)))
            .toList();
    ObservedCluster all =
        ObservedCluster.of(catalog, reached, told.members()).withConsumers(consumers);
    return access.mayRead(principal, User.ALL_TABLES)
        ? all
        : all.shownTo(table -> access.mayRead(principal, table));
  }

  /// @param principal who asks; empty for whoever may do everything in an open cluster
  /// @param listed see [ClusterOverview#toMap]
  private record Asked(String principal, String listed) {}

  static String principal(ReceivedHttpRequest exchange) {
    String principal = Principal.of(exchange.context());
    return principal == null ? Principal.NODE : principal;
  }

  private HttpResponse answer(
      Asked asked, Reply catalog, Told told, ChangeConsumerReport consumers) {
    ApiError refusal = ApiError.of(catalog);
    if (refusal != null && refusal.code() != Refusal.UNAVAILABLE) {
      return JsonResponses.error(refusal);
    }
    ApiError silence = ApiError.of(told.reply());
    if (silence != null) {
      return JsonResponses.error(silence);
    }
    Map<String, Object> fields =
        fields(
            asked,
            catalog instanceof Reply.CatalogIs(Catalog known) ? known : null,
            told,
            consumers);
    return JsonResponses.ok(json -> fields.forEach(json::writePOJOProperty));
  }

  private Map<String, Object> fields(
      Asked asked, @Nullable Catalog catalog, Told told, ChangeConsumerReport consumers) {
    Instant now = Instant.now();
    RequestAuthorizer access = node.access();
    String principal = asked.principal();
    Map<String, Object> fields = new LinkedHashMap<>();
    if (catalog != null) {
      fields.put("cluster", ObservedCluster.nameOf(catalog));
    }
    fields.put("node", node.gatewayConfig().nodeId().toString());
    fields.put("time", now.toString());
    fields.put("user", principal.equals(RequestAuthorizer.ADMINISTRATOR) ? "" : principal);
    fields.put("isAdministrator", access.mayAdministerCluster(principal));
    fields.put(
        "warnings",
        access.isOpen() && catalog != null
            ? UnencryptedClusterWarning.warnings(catalog.members())
            : List.of());
    ObservedCluster facts = facts(principal, catalog, told, consumers);
    Set<String> cuts = node.links().cutSites();
    String site = node.gatewayConfig().site();
    ClusterHealth health =
        ClusterHealth.of(facts, dataOption)
            .with(cuts.stream().map(other -> new Cut(site, other, dataOption)).toList());
    boolean isWhole = access.mayRead(principal, User.ALL_TABLES);
    fields.putAll(new ClusterOverview(facts, health, isWhole, now).toMap(asked.listed()));
    facts.consumers().put(fields);
    BackupScheduleView backups = BackupScheduleView.of(node.catalog().backups(), now);
    if (backups != null && access.mayBackUp(principal)) {
      fields.put(BackupScheduleView.FIELD, backups.toMap());
    }
    fields.put("events", history.toList());
    return fields;
  }
}

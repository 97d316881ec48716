package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.util.SafeCloseable;
import dev.gamut.admin.LostWrites;
import dev.gamut.admin.LostWrites.Overwrite;
import dev.gamut.backup.item.LostWrite;
import dev.gamut.backup.item.LostWrite.Ledger;
import dev.gamut.backup.item.LostWrite.Restoration;
import dev.gamut.backup.item.LostWrite.State;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.LossRanges;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.ApiFormats;
import dev.gamut.gateway.CallPayloadSizes;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.Outcome;
import dev.gamut.model.Refusal;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.LossRange;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;

/// Serves the routes that list and restore lost writes, through [LostWrites].
final class LostWriteRoutes {
  private static final long BODY_MAX = 4L * Limits.KEY_SIZE_MAX;

  /// Values of one answer. A value may be large, so the first question is for a few.
  private static final int COUNT_FIRST = 4;

  private static final int COUNT_MAX = Limits.BATCH_COUNT_MAX;

  private final HttpRoutePipeline routes;

  LostWriteRoutes(HttpRoutePipeline routes) {
    this.routes = routes;
  }

  List<HttpEndpoint> endpoints() {
    return List.of(
        list("/v1/tables/{table}/conflicts", Ledger.CONFLICTS),
        list("/v1/tables/{table}/losses", Ledger.LOSSES),
        restore("/v1/tables/{table}/conflicts/restore", Ledger.CONFLICTS),
        restore("/v1/tables/{table}/losses/restore", Ledger.LOSSES));
  }

  private HttpEndpoint list(String path, Ledger ledger) {
    return HttpEndpoint.of(
            HttpMethod.GET, path, exchange -> list(new LedgerRequest(exchange, ledger)))
        .withQuery("key", "sort", "encoding", "limit")
        .withHeaders(
            ReceivedHttpRequest.TIMEOUT, ReceivedHttpRequest.PRIORITY, ReceivedHttpRequest.SESSION)
        .withAnswer(Limits.PAGE_SIZE_MAX);
  }

  private HttpEndpoint restore(String path, Ledger ledger) {
    return HttpEndpoint.of(
            HttpMethod.POST, path, exchange -> restore(new LedgerRequest(exchange, ledger)))
        .withHeaders(
            ReceivedHttpRequest.TIMEOUT, ReceivedHttpRequest.PRIORITY, ReceivedHttpRequest.SESSION)
        .withBody(BODY_MAX);
  }

  /// A request about a ledger, whose calls share one deadline.
  private final class LedgerRequest implements LostWrites.Cluster {
    private final ReceivedHttpRequest exchange;
    private final Ledger ledger;
    private final long deadlineNanos;

    LedgerRequest(ReceivedHttpRequest exchange, Ledger ledger) {
      this.exchange = exchange;
      this.ledger = ledger;
      this.deadlineNanos = System.nanoTime() + exchange.timeoutNanos();
    }

    LostWrites lostWrites() {
      return new LostWrites(this, ledger, exchange.table(), COUNT_FIRST);
    }

    @Override
    public long timeoutNanos() {
      return Math.max(1, deadlineNanos - System.nanoTime());
    }

    @Override
    public CompletableFuture<Reply> send(Call call) {
      return routes.ask(exchange, call).thenApply(this::counted);
    }

    /// A list counts only its last page, in [LostWriteRoutes#withKeys]. A restore counts every
    /// page.
    private Reply counted(Reply reply) {
      if (reply instanceof Reply.Conflicts && exchange.endpoint().method() == HttpMethod.POST) {
        exchange.place().answers(reply);
      }
      return reply;
    }

    @Override
    public RuntimeException failure(Reply reply) {
      ApiError error = ApiError.of(reply);
      return error == null
          ? new IllegalStateException("unexpected reply: " + reply)
          : new ApiException(error);
    }
  }

  /// What there is to show of lost writes.
  ///
  /// @param hasMore whether there may be older ones
  /// @param now what reads of their keys have given
  private record Found(
      Reply.Conflicts told, boolean hasMore, Map<Key, Reply> now, List<LossRange> ranges) {
    long size() {
      return CallPayloadSizes.of(told);
    }
  }

  /// Returns the tables whose ledgers are read, newest first. If no predecessor has one, that is
  /// the table itself, for which the client explains why it has none.
  private static CompletableFuture<List<Table>> sources(LedgerRequest request) {
    return request
        .ask(
            new Call.GetTable(request.exchange.table(), request.timeoutNanos()),
            Reply.TableIs.class)
        .thenCompose(
            found ->
                request
                    .lostWrites()
                    .migratedSources(found.table())
                    .thenApply(
                        sources -> sources.isEmpty() ? own(request, found.table()) : sources));
  }

  private static List<Table> own(LedgerRequest request, Table table) {
    require(table.spec(), request.ledger);
    return List.of(table);
  }

  private static void require(TableSpec spec, Ledger ledger) {
    boolean isSingleLeader = spec.strategy() == StrategyKind.SINGLE_LEADER;
    if (isSingleLeader && ledger == Ledger.CONFLICTS) {
      throw ApiException.invalid(
          Text.format(
              "table '%s' is single-leader, so its writes do not conflict; writes lost in a"
                  + " failover are listed in /losses",
              spec.name()));
    }
    if (!isSingleLeader && ledger == Ledger.LOSSES) {
      throw ApiException.invalid(
          Text.format(
              "table '%s' is %s: only single-leader tables lose writes in a failover%s",
              spec.name(),
              spec.strategy().label(),
              spec.strategy().hasQuorums()
                  ? "; values replaced by concurrent writes are listed in /conflicts"
                  : ""));
    }
  }

  private CompletableFuture<HttpResponse> list(LedgerRequest request) {
    ReceivedHttpRequest exchange = request.exchange;
    Key key = key(exchange);
    int limit = ItemRoutes.limit(exchange, COUNT_MAX);
    CompletableFuture<List<Table>> sources = sources(request);
    CompletableFuture<Found> found =
        sources.thenCompose(
            tables ->
                request
                    .lostWrites()
                    .page(tables.getFirst().name(), key, limit)
                    .thenApply(
                        page -> new Found(page.listed(), page.hasMore(), Map.of(), List.of()))
                    .thenCompose(latest -> withDetails(request, tables, key, latest)));
    return routes.answer(
        exchange,
        found,
        Found::size,
        all ->
            JsonResponses.ok(
                json -> {
                  if (request.ledger == Ledger.LOSSES) {
                    writeLosses(json, all, sources.join().getFirst());
                  } else {
                    writeConflicts(json, all, sources.join().getFirst());
                  }
                  List<String> missing =
                      all.told().silent().stream()
                          .map(Reply.Silence::node)
                          .map(NodeId::toString)
                          .toList();
                  json.writePOJOProperty("missing", missing);
                  json.writeBooleanProperty("hasMore", all.hasMore());
                  json.writePOJOProperty(
                      "dropped",
                      all.told().shortages().stream()
                          .map(shortage -> shortage.node().toString())
                          .toList());
                }));
  }

  private static @Nullable Key key(ReceivedHttpRequest exchange) {
    if (exchange.hasQuery("key")) {
      return new Key(
          exchange.bytes("key", exchange.query("key")),
          exchange.bytes("sort", exchange.query("sort")));
    }
    if (exchange.hasQuery("sort")) {
      throw ApiException.invalid("the parameter sort requires the parameter key");
    }
    return null;
  }

  /// Reads what the keys have now.
  private CompletableFuture<Found> withKeys(LedgerRequest request, Found found) {
    request.exchange.place().answers(found.told());
    List<Key> keys =
        List.copyOf(
            new LinkedHashSet<>(
                found.told().conflicts().stream().map(Reply.Conflict::key).toList()));
    if (keys.isEmpty()) {
      return CompletableFuture.completedFuture(found);
    }
    Call.GetMany call =
        new Call.GetMany(request.exchange.table(), keys, ReadTerms.within(request.timeoutNanos()));
    try (SafeCloseable _ = request.exchange.context().push()) {
      return routes
          .client()
          .readMany(call, request.exchange.place())
          .thenApply(
              reply -> {
                Map<Key, Reply> now = new HashMap<>();
                if (reply instanceof Reply.Many(List<Reply> replies)) {
                  for (int i = 0; i < keys.size(); i++) {
                    now.put(keys.get(i), replies.get(i));
                  }
                }
                return new Found(found.told(), found.hasMore(), now, found.ranges());
              });
    }
  }

  /// Adds the keys' current states and the loss ranges. They are requested concurrently, because an
  /// unresponsive node can make either request use up the deadline.
  private CompletableFuture<Found> withDetails(
      LedgerRequest request, List<Table> tables, @Nullable Key key, Found listed) {
    CompletableFuture<Found> withKeys = withKeys(request, listed);
    if (request.ledger == Ledger.CONFLICTS) {
      return withKeys;
    }
    return withKeys.thenCombine(
        request.ask(new Call.GetStatus(request.timeoutNanos()), Reply.Statuses.class),
        (found, statuses) ->
            new Found(
                LossRanges.withUnresponsive(found.told(), tables, key, statuses.members()),
                found.hasMore(),
                found.now(),
                LossRanges.byNode(tables, statuses.members())));
  }

  private static void writeConflicts(JsonGenerator json, Found found, Table table) {
    long nowMillis = System.currentTimeMillis();
    JsonResponses.list(
        json,
        "values",
        found.told().conflicts(),
        (_, conflict) -> {
          write(json, conflict, conflict.winner().time().millis());
          json.writeStringProperty("wonBy", conflict.winner().token());
          Reply read = found.now().get(conflict.key());
          State state = LostWrite.of(Ledger.CONFLICTS, conflict, table).state(read, nowMillis);
          json.writeBooleanProperty("restored", state == State.SAME);
          if (read instanceof Reply.Read(Item item, _) && item != null) {
            writeWinner(json, item, conflict.winner());
          }
        });
  }

  /// After a migration to another conflict policy, the winner can be one of several siblings.
  private static void writeWinner(JsonGenerator json, Item current, Version winner) {
    for (Item.Sibling sibling : current.siblings()) {
      if (sibling.version().equals(winner)) {
        json.writeName("winner");
        json.writeStartObject();
        JsonResponses.write(json, sibling);
        json.writeEndObject();
      }
    }
  }

  private static void writeLosses(JsonGenerator json, Found found, Table table) {
    long now = System.currentTimeMillis();
    JsonResponses.list(
        json,
        "writes",
        found.told().conflicts(),
        (_, loss) -> {
          write(json, loss, loss.lost().version().time().millis());
          State state =
              LostWrite.of(Ledger.LOSSES, loss, table).state(found.now().get(loss.key()), now);
          json.writeBooleanProperty("restored", state == State.SAME);
          json.writeStringProperty("now", state.label());
        });
    JsonResponses.list(
        json,
        "mayBeLost",
        found.ranges(),
        (_, range) -> LossRanges.toMap(range).forEach(json::writePOJOProperty));
  }

  private static void write(JsonGenerator json, Reply.Conflict loss, long atMillis) {
    JsonResponses.write(json, loss.key());
    if (loss.lost().value().isTombstone()) {
      json.writeStringProperty("version", loss.lost().version().token());
      json.writeBooleanProperty("deleted", true);
    } else {
      JsonResponses.write(json, loss.lost());
    }
    json.writeStringProperty("at", Instant.ofEpochMilli(atMillis).toString());
  }

  /// A lost write that is to be done again.
  private record Wanted(Key key, Version version, Overwrite overwrite) {
    static Wanted read(ReceivedHttpRequest exchange) {
      JsonNode body = JsonRequests.object(exchange.body(), 0);
      JsonRequests.allow(
          body, List.of("key", "keyBase64", "sort", "sortBase64", "version", "overwrite"));
      return new Wanted(
          JsonRequests.key(body),
          ApiFormats.version(JsonRequests.text(body, "version")),
          JsonRequests.flag(body, "overwrite") ? Overwrite.ALWAYS : Overwrite.NEVER);
    }
  }

  private CompletableFuture<HttpResponse> restore(LedgerRequest request) {
    request.exchange.refuseOtherParameters();
    Wanted wanted = Wanted.read(request.exchange);
    return sources(request)
        .thenCompose(
            tables ->
                request
                    .lostWrites()
                    .restoreVersion(
                        tables.getFirst().name(),
                        wanted.key(),
                        wanted.version(),
                        wanted.overwrite(),
                        found -> notListed(found, wanted.version())))
        .thenCompose(result -> respond(request.exchange, result));
  }

  private static ApiException notListed(LostWrites.Search found, Version version) {
    if (found.silent().isEmpty()) {
      return ApiException.of(
          Refusal.NOT_FOUND, "no write of this key with version %s is listed", version.token());
    }
    return ApiException.of(
        Refusal.UNAVAILABLE,
        "%s did not respond and may have a record of the write with version %s",
        found.silent().getFirst().node(),
        version.token());
  }

  private CompletableFuture<HttpResponse> respond(
      ReceivedHttpRequest exchange, LostWrites.Result result) {
    return switch (result.decision()) {
      case Restoration.Write _ ->
          routes.answer(
              exchange,
              CompletableFuture.completedFuture(Objects.requireNonNull(result.reply())),
              Reply.Written.class,
              written ->
                  written.outcome() instanceof Outcome.Applied(Version version)
                      ? JsonResponses.written(version, "")
                      : HttpRoutePipeline.unexpected(written));
      case Restoration.Needless _ ->
          CompletableFuture.completedFuture(
              JsonResponses.ok(
                  json -> {
                    json.writeStringProperty("outcome", "done");
                    json.writeStringProperty("note", "the key already matches the lost write");
                  }));
      case Restoration.WrittenSince(Version current) ->
          throw refused(
              "the key was written again after the lost write, at "
                  + Instant.ofEpochMilli(current.time().millis()),
              current);
      case Restoration.DeletedSince _ ->
          throw refused("the key was deleted after the lost write", Version.NONE);
      case Restoration.PossiblyDeleted _ ->
          throw refused(
              "the key is absent, and may have been deleted after the lost write", Version.NONE);
      case Restoration.Expired(long deadline) ->
          throw ApiException.of(
              Refusal.NOT_FOUND, "the lost value expired at %s", Instant.ofEpochMilli(deadline));
    };
  }

  private static ApiException refused(String reason, Version current) {
    String wayOut = "; set 'overwrite' to restore the lost value anyway";
    return new ApiException(
        new ApiError(Refusal.CONDITION_NOT_MET, reason + wayOut, current, -1, null));
  }
}

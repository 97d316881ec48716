package dev.gamut.gateway.http;

import dev.gamut.gateway.ApiFormats;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.util.SafeCloseable;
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
import dev.gamut.client.core.WriteTerms;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.ValueSizes;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.Outcome;
import dev.gamut.model.Refusal;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.Intent;
import dev.gamut.wire.LossRange;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;

/// What a table has lost to concurrent writes and in failovers, and the way to put it back.
final class LedgerRoutes {
  private static final long BODY_MAX = 4L * Limits.KEY_SIZE_MAX;

  /// Values of one answer. A value may be large, so the first question is for a few.
  private static final int COUNT_FIRST = 4;

  private static final int COUNT_GROWTH = 4;
  private static final int COUNT_MAX = Limits.BATCH_COUNT_MAX;

  private final Routes routes;

  LedgerRoutes(Routes routes) {
    this.routes = routes;
  }

  List<Endpoint> endpoints() {
    return List.of(
        list("/v1/tables/{table}/conflicts", Ledger.CONFLICTS),
        list("/v1/tables/{table}/losses", Ledger.LOSSES),
        restore("/v1/tables/{table}/conflicts/restore", Ledger.CONFLICTS),
        restore("/v1/tables/{table}/losses/restore", Ledger.LOSSES));
  }

  private Endpoint list(String path, Ledger ledger) {
    return Endpoint.of(HttpMethod.GET, path, exchange -> list(new Search(exchange, ledger)))
        .withQuery("key", "sort", "encoding", "limit")
        .withHeaders(Exchange.TIMEOUT, Exchange.PRIORITY, Exchange.SESSION)
        .withAnswer(Limits.PAGE_SIZE_MAX);
  }

  private Endpoint restore(String path, Ledger ledger) {
    return Endpoint.of(HttpMethod.POST, path, exchange -> restore(new Search(exchange, ledger)))
        .withHeaders(Exchange.TIMEOUT, Exchange.PRIORITY, Exchange.SESSION)
        .withBody(BODY_MAX);
  }

  /// A request about a ledger, with the time that is left for the calls that it takes.
  private record Search(Exchange exchange, Ledger ledger, long deadlineNanos) {
    Search(Exchange exchange, Ledger ledger) {
      this(exchange, ledger, System.nanoTime() + exchange.timeoutNanos());
    }

    String table() {
      return exchange.table();
    }

    long leftNanos() {
      return Math.max(1, deadlineNanos - System.nanoTime());
    }
  }

  /// What there is to show of lost writes.
  ///
  /// @param hasMore whether there may be older ones
  /// @param now what reads of their keys have given
  private record Found(
      Reply.Conflicts told, boolean hasMore, Map<Key, Reply> now, List<LossRange> ranges) {
    long size() {
      return ValueSizes.of(told);
    }
  }

  private <R extends Reply> CompletableFuture<R> ask(Search search, Call call, Class<R> kind) {
    return routes.ask(search.exchange(), call).thenApply(reply -> require(reply, kind));
  }

  private static <R extends Reply> R require(Reply reply, Class<R> kind) {
    ApiError error = ApiError.of(reply);
    if (error != null) {
      throw new ApiException(error);
    }
    return kind.cast(reply);
  }

  /// The tables whose ledgers are read, newest first. Without any it is the table itself, for which
  /// the client explains why it has none.
  private CompletableFuture<List<Table>> sources(Search search) {
    return ask(search, new Call.GetTable(search.table(), search.leftNanos()), Reply.TableIs.class)
        .thenCompose(
            found ->
                TableCopy.replaced(found.table().spec()) == null
                    ? CompletableFuture.completedFuture(own(search, found.table()))
                    : withPredecessors(search, found.table()));
  }

  private CompletableFuture<List<Table>> withPredecessors(Search search, Table table) {
    return ask(search, new Call.GetCatalog(search.leftNanos()), Reply.CatalogIs.class)
        .thenApply(found -> search.ledger().sources(found.catalog(), table))
        .thenApply(sources -> sources.isEmpty() ? own(search, table) : sources);
  }

  private static List<Table> own(Search search, Table table) {
    require(table.spec(), search.ledger());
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

  private CompletableFuture<HttpResponse> list(Search search) {
    Exchange exchange = search.exchange();
    Key key = key(exchange);
    int limit = ItemRoutes.limit(exchange, COUNT_MAX);
    CompletableFuture<List<Table>> sources = sources(search);
    CompletableFuture<Found> found =
        sources.thenCompose(
            tables ->
                latest(search, tables.getFirst(), key, Math.min(limit, COUNT_FIRST), limit)
                    .thenCompose(latest -> withKeys(search, latest))
                    .thenCompose(latest -> withRanges(search, tables, latest)));
    return routes.answer(
        exchange,
        found,
        Found::size,
        all ->
            JsonResponses.ok(
                json -> {
                  if (search.ledger() == Ledger.LOSSES) {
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

  private static @Nullable Key key(Exchange exchange) {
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

  /// Asks for more as long as the values are small: a hundred large ones have no room in a node.
  private CompletableFuture<Found> latest(
      Search search, Table source, @Nullable Key key, int count, int limit) {
    Call call = new Call.GetConflicts(source.name(), key, count, search.leftNanos());
    return ask(search, call, Reply.Conflicts.class)
        .thenCompose(
            told -> {
              boolean hasMore = told.conflicts().size() >= count;
              return !hasMore
                      || count == limit
                      || ValueSizes.of(told) * COUNT_GROWTH > Limits.PAGE_SIZE_MAX
                  ? CompletableFuture.completedFuture(new Found(told, hasMore, Map.of(), List.of()))
                  : latest(search, source, key, Math.min(limit, count * COUNT_GROWTH), limit);
            });
  }

  /// Reads what the keys have now.
  private CompletableFuture<Found> withKeys(Search search, Found found) {
    search.exchange().place().answers(found.told());
    List<Key> keys =
        List.copyOf(
            new LinkedHashSet<>(
                found.told().conflicts().stream().map(Reply.Conflict::key).toList()));
    if (keys.isEmpty()) {
      return CompletableFuture.completedFuture(found);
    }
    Call.GetMany call =
        new Call.GetMany(search.table(), keys, ReadTerms.within(search.leftNanos()));
    try (SafeCloseable _ = search.exchange().context().push()) {
      return routes
          .client()
          .readMany(call, search.exchange().place())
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

  /// Adds what is not listed yet, or never will be.
  private CompletableFuture<Found> withRanges(Search search, List<Table> tables, Found found) {
    return search.ledger() == Ledger.CONFLICTS
        ? CompletableFuture.completedFuture(found)
        : ask(search, new Call.GetStatus(search.leftNanos()), Reply.Statuses.class)
            .thenApply(
                told ->
                    new Found(
                        found.told(),
                        found.hasMore(),
                        found.now(),
                        LossRanges.byNode(tables, told.members())));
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
  private record Wanted(Key key, Version version, boolean isOverwriting) {
    static Wanted read(Exchange exchange) {
      JsonNode body = JsonRequests.object(exchange.body(), 0);
      JsonRequests.allow(
          body, List.of("key", "keyBase64", "sort", "sortBase64", "version", "overwrite"));
      return new Wanted(
          JsonRequests.key(body),
          ApiFormats.version(JsonRequests.text(body, "version")),
          JsonRequests.flag(body, "overwrite"));
    }
  }

  private CompletableFuture<HttpResponse> restore(Search search) {
    search.exchange().refuseOtherParameters();
    Wanted wanted = Wanted.read(search.exchange());
    String table = search.table();
    return sources(search)
        .thenCompose(
            tables ->
                ask(search, new Call.RecallTable(table, search.leftNanos()), Reply.TableIs.class)
                    .thenApply(is -> LostWrite.readTerms(is.table().spec(), search.leftNanos()))
                    .thenCompose(
                        terms ->
                            ask(search, new Call.Get(table, wanted.key(), terms), Reply.Read.class))
                    .thenCompose(
                        read ->
                            find(search, tables.getFirst(), wanted, COUNT_FIRST)
                                .thenCompose(loss -> restore(search, wanted, loss, read))));
  }

  /// Looks through the latest first, since all of them may be more than a node has room for.
  private CompletableFuture<Reply.Conflict> find(
      Search search, Table source, Wanted wanted, int count) {
    Call call = new Call.GetConflicts(source.name(), wanted.key(), count, search.leftNanos());
    return ask(search, call, Reply.Conflicts.class)
        .thenCompose(
            told -> {
              search.exchange().place().answers(told);
              for (Reply.Conflict loss : told.conflicts()) {
                if (loss.lost().version().equals(wanted.version())) {
                  return CompletableFuture.completedFuture(loss);
                }
              }
              if (told.conflicts().size() >= count) {
                return find(search, source, wanted, count * COUNT_GROWTH);
              }
              throw notListed(told, wanted.version());
            });
  }

  private static ApiException notListed(Reply.Conflicts told, Version version) {
    if (told.silent().isEmpty()) {
      return ApiException.of(
          Refusal.NOT_FOUND, "no write of this key with version %s is listed", version.token());
    }
    return ApiException.of(
        Refusal.UNAVAILABLE,
        "%s did not respond and may have a record of the write with version %s",
        told.silent().getFirst().node(),
        version.token());
  }

  private CompletableFuture<HttpResponse> write(
      Search search, Restoration.Write write, TableSpec table) {
    WriteTerms terms = WriteTerms.within(search.leftNanos()).withIntent(Intent.INTERNAL);
    return routes.answer(
        search.exchange(),
        write.call(table, terms),
        Reply.Written.class,
        written ->
            written.outcome() instanceof Outcome.Applied(Version version)
                ? JsonResponses.written(version, "")
                : Routes.unexpected(written));
  }

  /// Looks up the table after the key was read, because a conversion may have ended meanwhile.
  private CompletableFuture<HttpResponse> restore(
      Search search, Wanted wanted, Reply.Conflict loss, Reply.Read found) {
    return ask(
            search, new Call.RecallTable(search.table(), search.leftNanos()), Reply.TableIs.class)
        .thenCompose(current -> restore(search, wanted, loss, found, current.table()));
  }

  private CompletableFuture<HttpResponse> restore(
      Search search, Wanted wanted, Reply.Conflict loss, Reply.Read found, Table table) {
    long now = System.currentTimeMillis();
    LostWrite lost = LostWrite.of(search.ledger(), loss, table);
    return switch (lost.restorationAfter(found, wanted.isOverwriting(), now)) {
      case Restoration.Write write -> write(search, write, table.spec());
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

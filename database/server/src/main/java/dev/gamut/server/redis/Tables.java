package dev.gamut.server.redis;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.TransactionTables;
import dev.gamut.redis.cluster.RedisService;
import dev.gamut.redis.command.CommandTable;
import dev.gamut.redis.data.Database;
import dev.gamut.redis.data.ItemSource;
import dev.gamut.redis.data.Keyspace;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.server.ServerNode;
import dev.gamut.server.gateway.ApiError;
import dev.gamut.server.gateway.GatewayClient;
import dev.gamut.wire.ClientApi;
import dev.gamut.wire.RequestRules;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The cluster as the Redis interface asks it. All is called, and answered, on one event loop, on
/// which the client runs too.
final class Tables implements AutoCloseable {

  private static final int PAUSE_NANOS = 300_000;

  private final ServerNode node;
  private final RedisShared shared;
  private final EventLoop loop;

  /// Opened for the first command: most nodes never get one.
  private @Nullable GatewayClient client;

  private boolean isClosed;

  Tables(ServerNode node, RedisShared shared, EventLoop loop) {
    this.shared = shared;
    this.node = node;
    this.loop = loop;
  }

  /// May be called from any thread.
  EventLoop loop() {
    return loop;
  }

  /// Returns the keyspace for one attempt on a table without an executor.
  Keyspace keyspace(String name, ItemSource source) {
    Table table = table(name);
    TableSpec spec = table == null ? Database.defaultTable(name, node.catalog()) : table.spec();
    Database database =
        new Database(
            spec, restriction(name), false, Database.Layout.DEFAULT, shared.tuning.commandBytes());
    return new Keyspace(
        database,
        shared.host.clock(spec),
        source,
        ThreadLocalRandom.current()::nextLong,
        shared.host);
  }

  /// Returns why a table has no executor, with the remedy.
  String restriction(String name) {
    return Objects.requireNonNullElse(shared.service.restriction(name), Database.CHANGING);
  }

  /// Returns whether a table exists and its options rule out an executor.
  boolean lacksExecutor(String name) {
    Table table = table(name);
    return table != null && RequestRules.onePartition(table.spec()) != null;
  }

  /// Returns the timeout of a command, which a Redis client cannot choose.
  long timeoutNanos() {
    return withRoundTrips(GatewayClient.TIMEOUT_NANOS_DEFAULT, 20);
  }

  Catalog catalog() {
    return shared.host.catalog();
  }

  long withRoundTrips(long nanos, int count) {
    return shared.host.withRoundTrips(nanos, count);
  }

  CommandTable commands() {
    return shared.commands;
  }

  /// See [RedisShared#holdRead].
  boolean holdRead(long bytes) {
    return shared.holdRead(bytes);
  }

  /// As this node knows it; null for none.
  @Nullable Table table(String name) {
    return node.catalog().table(name);
  }

  /// @throws RedisError for a table that cannot be a database
  void requireOrdered(String name) {
    require(name, RequestRules::redis);
  }

  /// @throws RedisError if the table exists and the rule rejects it
  void require(String name, Function<TableSpec, RequestRules.@Nullable Rejection> rule) {
    Table table = table(name);
    RequestRules.Rejection rejection = table == null ? null : rule.apply(table.spec());
    if (rejection != null) {
      throw RedisError.of(rejection.response().message());
    }
  }

  boolean hasTransactions(String name) {
    Table table = table(name);
    return table == null || TransactionTables.fault(table.spec()) == null;
  }

  void ask(String principal, Call call, Consumer<Reply> done) {
    if (isClosed) {
      return; // The connections are closed, so nothing waits for the reply.
    }
    if (client == null) {
      client = GatewayClient.open(node, ClientApi.REDIS, List.of(loop));
    }
    var _ =
        client
            .askInNameOf(principal, call)
            .exceptionally(failure -> new Reply.Broken(failure))
            .thenAcceptAsync(done, loop);
  }

  /// Asks for all at once, and answers in their order.
  void askAll(String principal, List<Call> calls, Consumer<List<Reply>> done) {
    askAll(principal, calls, reply -> reply, done);
  }

  /// @param kept what is kept of each reply until the last one has come
  void askAll(
      String principal, List<Call> calls, UnaryOperator<Reply> kept, Consumer<List<Reply>> done) {
    Reply[] replies = new Reply[calls.size()];
    int[] left = {calls.size()};
    if (calls.isEmpty()) {
      done.accept(List.of());
    }
    for (int i = 0; i < calls.size(); i++) {
      int place = i;
      ask(
          principal,
          calls.get(i),
          reply -> {
            replies[place] = kept.apply(reply);
            if (--left[0] == 0) {
              done.accept(List.of(replies));
            }
          });
    }
  }

  /// Creates a consensus table with the usual options, unless another caller was faster.
  ///
  /// @param done hears why it is not there; null when it is
  void create(String principal, String name, Consumer<@Nullable Resp> done) {
    TableSpec spec = Database.defaultTable(name, node.catalog());
    ask(
        principal,
        new Call.CreateTable(spec, withRoundTrips(GatewayClient.CHANGE_TIMEOUT_NANOS_DEFAULT, 20)),
        reply -> done.accept(RedisService.creationError(name, reply)));
  }

  /// Runs something after a random pause that grows with the attempts, so that nodes take turns.
  void afterPause(int attempts, Runnable again) {
    long most = (long) PAUSE_NANOS << Math.min(attempts, 4);
    var _ = loop.schedule(again, ThreadLocalRandom.current().nextLong(most), TimeUnit.NANOSECONDS);
  }

  static boolean isDone(Reply write) {
    return write instanceof Reply.Written(Outcome outcome, _) && outcome.written() != null;
  }

  static boolean isFailed(Reply reply, Failure.Reason reason) {
    return reply instanceof Reply.Failed(Failure failure) && failure.reason() == reason;
  }

  /// Of a call that was not done, or not certainly.
  static Resp fault(Reply reply) {
    if (reply instanceof Reply.Broken(Throwable defect)) {
      return new Resp.Fault("UNKNOWN " + ApiError.of("a Redis command", defect).reason());
    }
    ApiError error = Objects.requireNonNull(ApiError.of(reply));
    String word =
        switch (error.code()) {
          case UNKNOWN_OUTCOME -> "UNKNOWN";
          case UNAVAILABLE, OVERLOADED, TRANSACTION_CONFLICT -> "TRYAGAIN";
          case FORBIDDEN -> "NOPERM";
          default -> "ERR";
        };
    return new Resp.Fault(word + " " + error.reason());
  }

  /// Must be called from another thread, while the event loop still runs.
  @Override
  public void close() {
    loop.submit(() -> isClosed = true).awaitUninterruptibly();
    if (client != null) {
      client.close();
    }
  }
}

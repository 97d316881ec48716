package dev.gamut.gateway.redis;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.GatewayClient;
import dev.gamut.gateway.GatewayHost;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.cluster.RedisService;
import dev.gamut.redis.command.RedisCommandTable;
import dev.gamut.redis.data.RedisDatabaseInfo;
import dev.gamut.redis.data.RedisItemSource;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.optimistic.RedisTableClient;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.wire.ClientApi;
import dev.gamut.wire.RequestRules;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Gives the Redis commands of one event loop access to tables. Calls, callbacks and the client all
/// run on that loop.
final class RedisTableAccess implements RedisTableClient, AutoCloseable {

  private static final int PAUSE_NANOS = 300_000;

  private final GatewayHost node;
  private final RedisGatewayState shared;
  private final EventLoop loop;

  /// Opened for the first command: most nodes never get one.
  private @Nullable GatewayClient client;

  private boolean isClosed;

  RedisTableAccess(GatewayHost node, RedisGatewayState shared, EventLoop loop) {
    this.shared = shared;
    this.node = node;
    this.loop = loop;
  }

  /// May be called from any thread.
  EventLoop loop() {
    return loop;
  }

  @Override
  public RedisKeyspace keyspace(String name, RedisItemSource source) {
    Table table = table(name);
    TableSpec spec =
        table == null ? RedisDatabaseInfo.defaultTable(name, node.catalog()) : table.spec();
    RedisDatabaseInfo database =
        new RedisDatabaseInfo(
            spec,
            restriction(name),
            false,
            RedisDatabaseInfo.Layout.DEFAULT,
            shared.tuning.commandBytes());
    return new RedisKeyspace(
        database,
        shared.host.clock(spec),
        source,
        ThreadLocalRandom.current()::nextLong,
        shared.host);
  }

  @Override
  public String restriction(String name) {
    return Objects.requireNonNullElse(shared.service.restriction(name), RedisDatabaseInfo.CHANGING);
  }

  /// Returns whether a table exists and its options rule out an executor.
  boolean lacksExecutor(String name) {
    Table table = table(name);
    return table != null && RequestRules.onePartition(table.spec()) != null;
  }

  @Override
  public long timeoutNanos() {
    return withRoundTrips(GatewayClient.TIMEOUT_NANOS_DEFAULT, 20);
  }

  @Override
  public RedisHost host() {
    return shared.host;
  }

  Catalog catalog() {
    return shared.host.catalog();
  }

  long withRoundTrips(long nanos, int count) {
    return shared.host.withRoundTrips(nanos, count);
  }

  @Override
  public RedisCommandTable commands() {
    return shared.commands;
  }

  @Override
  public boolean holdRead(long bytes) {
    return shared.holdRead(bytes);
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

  @Override
  public void ask(String principal, Call call, Consumer<Reply> done) {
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

  @Override
  public void create(String principal, String name, Consumer<@Nullable Resp> done) {
    TableSpec spec = RedisDatabaseInfo.defaultTable(name, node.catalog());
    ask(
        principal,
        new Call.CreateTable(spec, withRoundTrips(GatewayClient.CHANGE_TIMEOUT_NANOS_DEFAULT, 20)),
        reply -> done.accept(RedisService.creationError(name, reply)));
  }

  @Override
  public void afterPause(int attempts, Runnable again) {
    long most = (long) PAUSE_NANOS << Math.min(attempts, 4);
    var _ = loop.schedule(again, ThreadLocalRandom.current().nextLong(most), TimeUnit.NANOSECONDS);
  }

  @Override
  public long random() {
    return ThreadLocalRandom.current().nextLong();
  }

  @Override
  public Resp errorOf(Reply reply) {
    return fault(reply);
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

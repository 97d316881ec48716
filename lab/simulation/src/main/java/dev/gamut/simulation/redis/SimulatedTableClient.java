package dev.gamut.simulation.redis;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableSpec;
import dev.gamut.redis.cluster.RedisService;
import dev.gamut.redis.command.RedisCommandTable;
import dev.gamut.redis.data.RedisDatabaseInfo;
import dev.gamut.redis.data.RedisItemSource;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.optimistic.RedisTableClient;
import dev.gamut.redis.protocol.Resp;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The access of a simulated node to the tables without an executor.
record SimulatedTableClient(
    SimulatedRedisHost host, RedisService service, RedisCommandTable commands)
    implements RedisTableClient {
  @Override
  public RedisKeyspace keyspace(String name, RedisItemSource source) {
    TableSpec spec = Objects.requireNonNull(table(name)).spec();
    RedisDatabaseInfo database =
        new RedisDatabaseInfo(
            spec,
            restriction(name),
            false,
            RedisDatabaseInfo.Layout.DEFAULT,
            RedisDatabaseInfo.COMMAND_BYTES_MAX);
    return new RedisKeyspace(database, host.clock(spec), source, host.entropy(), host);
  }

  @Override
  public String restriction(String name) {
    return Objects.requireNonNull(service.restriction(name));
  }

  @Override
  public long timeoutNanos() {
    return host.withRoundTrips(5 * RedisRun.SECOND, 20);
  }

  @Override
  public boolean holdRead(long bytes) {
    return true;
  }

  @Override
  public void ask(String principal, Call call, Consumer<Reply> done) {
    host.call(principal, call, done);
  }

  @Override
  public void create(String principal, String name, Consumer<@Nullable Resp> done) {
    Call call =
        new Call.CreateTable(RedisDatabaseInfo.defaultTable(name, host.catalog()), timeoutNanos());
    ask(principal, call, reply -> done.accept(RedisService.creationError(name, reply)));
  }

  @Override
  public void afterPause(int attempts, Runnable again) {
    host.loop().schedule(host.nanos() + host.entropy().below(attempts * 5_000_000L), again);
  }

  @Override
  public long random() {
    return host.entropy().nextLong();
  }

  @Override
  public Resp errorOf(Reply reply) {
    String code =
        switch (reply) {
          case Reply.Written(Outcome.Unknown _, _) -> "UNKNOWN";
          case Reply.Failed(Failure failure)
              when failure.reason() == Failure.Reason.UNAVAILABLE
                  || failure.reason() == Failure.Reason.OVERLOADED ->
              "TRYAGAIN";
          default -> "UNEXPECTED";
        };
    return new Resp.Fault(code + " " + reply);
  }
}

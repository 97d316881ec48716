package dev.gamut.redis.optimistic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.RedisCommandContext;
import dev.gamut.redis.command.RedisCommandTable;
import dev.gamut.redis.data.RedisAttemptClock;
import dev.gamut.redis.data.RedisDatabaseInfo;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.data.RedisResourceMeter;
import dev.gamut.redis.protocol.AttemptAborted;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A job that was routed before its table got an executor, and runs afterward.
final class ChangingDatabaseTest implements RedisResourceMeter {
  private static final String HEADER =
      "{\"@redis\":{\"format\":1,\"type\":\"hash\",\"id\":\"00000000000000aa\",\"count\":200,"
          + "\"next\":1}}";

  @Override
  public long nanos() {
    return 0;
  }

  @Override
  public long allocatedBytes() {
    return 0;
  }

  @ParameterizedTest
  @ValueSource(strings = {"lpush jobs a", "publish news a", "hget large field"})
  void aCommandThatNeedsTheExecutorCanBeRetried(String line) {
    RedisDatabaseInfo database =
        new RedisDatabaseInfo(
            TableSpec.consensus("redis").withPartitions(1),
            RedisDatabaseInfo.CHANGING,
            false,
            RedisDatabaseInfo.Layout.DEFAULT,
            RedisDatabaseInfo.COMMAND_BYTES_MAX);
    RedisReadSet items =
        new RedisReadSet(
            "redis",
            Map.of(
                new QualifiedRedisKey("redis", Bytes.utf8("large")),
                new Item.Sibling(
                    new Version(HybridTime.ZERO, new Dot(1, 1)), Value.document(HEADER))));
    RedisKeyspace keys =
        new RedisKeyspace(
            database, new RedisAttemptClock(0, 0, 0, ClusterVersion.LATEST), items, () -> 0, this);
    RedisCommandTable commands = new RedisCommandTable();
    Job job = commands.job(Stream.of(line.split(" ", -1)).map(Bytes::utf8).toList());
    RedisCommandContext execution =
        new RedisCommandContext(keys, commands, RedisCommandContext.Environment.NONE, null);
    assertEquals(
        "TRYAGAIN not executed: the table has just changed",
        assertThrows(AttemptAborted.class, () -> execution.run(job)).getMessage());
  }
}

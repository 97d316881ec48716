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
import dev.gamut.redis.command.CommandTable;
import dev.gamut.redis.command.Execution;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.data.Database;
import dev.gamut.redis.data.KeyClock;
import dev.gamut.redis.data.Keyspace;
import dev.gamut.redis.data.Meter;
import dev.gamut.redis.protocol.AttemptAborted;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A job that was routed before its table got an executor, and runs afterward.
final class ChangingDatabaseTest implements Meter {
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
    Database database =
        new Database(
            TableSpec.consensus("redis").withPartitions(1),
            Database.CHANGING,
            false,
            Database.Layout.DEFAULT,
            Database.COMMAND_BYTES_MAX);
    ReadItems items =
        new ReadItems(
            "redis",
            Map.of(
                new KeyName("redis", Bytes.utf8("large")),
                new Item.Sibling(
                    new Version(HybridTime.ZERO, new Dot(1, 1)), Value.document(HEADER))));
    Keyspace keys =
        new Keyspace(database, new KeyClock(0, 0, 0, ClusterVersion.LATEST), items, () -> 0, this);
    CommandTable commands = new CommandTable();
    Job job = commands.job(Stream.of(line.split(" ", -1)).map(Bytes::utf8).toList());
    Execution execution = new Execution(keys, commands, Execution.Environment.NONE, null);
    assertEquals(
        "TRYAGAIN not executed: the table has just changed",
        assertThrows(AttemptAborted.class, () -> execution.run(job)).getMessage());
  }
}

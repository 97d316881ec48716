package dev.gamut.simulation.redis;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.RedisCommandContext;
import dev.gamut.redis.command.RedisCommandTable;
import dev.gamut.redis.data.CollectionCopy;
import dev.gamut.redis.data.ItemWrite;
import dev.gamut.redis.data.RedisAttemptClock;
import dev.gamut.redis.data.RedisDatabaseInfo;
import dev.gamut.redis.data.RedisItemFormat;
import dev.gamut.redis.data.RedisItemSource;
import dev.gamut.redis.data.RedisKeyState;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.data.RedisResourceMeter;
import dev.gamut.redis.data.RedisWriteSet;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.simulation.redis.model.ModelDatabase;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Compares generated commands with the model on items in memory. This costs far less than a
/// cluster, so every run reaches many combinations of options and states.
final class InMemoryRedisModelCheck implements RedisItemSource, RedisResourceMeter {
  private static final long NOW_MILLIS = 1_800_000_000_000L;

  private final RandomSource random;
  private final RedisDatabaseInfo database;
  private final RedisCommandTable commands = new RedisCommandTable();

  /// By encoded key, and by sort key.
  private final NavigableMap<Bytes, Reply.Row> keys = new TreeMap<>();

  private final NavigableMap<Bytes, Reply.Row> internal = new TreeMap<>();
  private long position;

  InMemoryRedisModelCheck(RandomSource random, RedisDatabaseInfo.Layout layout) {
    this.random = random;
    this.database =
        new RedisDatabaseInfo(
            TableSpec.consensus(RedisRun.TABLE),
            null,
            false,
            layout,
            RedisDatabaseInfo.COMMAND_BYTES_MAX);
  }

  void check(int commandCount) {
    OwnKeys own = new OwnKeys("memory", true, true, "k:", random, NOW_MILLIS);
    for (int i = 0; i < commandCount; i++) {
      List<Job.Command> next = own.nextCommands(commands, 1, true);
      List<Bytes> words = next.getFirst().words();
      own.model.watch(
          own.generator.keys().stream().filter(it -> words.contains(Bytes.utf8(it))).toList());
      int before = keys.size();
      RedisKeyspace attempt = run(own, new Job.Transaction(List.of(), next));
      // A key can be deleted without being read. EXEC detects that by its version.
      boolean isTouched =
          keys.size() < before || attempt.slots().stream().anyMatch(RedisKeyState::isTouched);
      ModelDatabase.KeyChange change = own.model.endWatch();
      own.requireNone(
          isTouched == change.isWrite() ? null : "WATCH misjudges the change " + change);
      if (i % 100 == 99) {
        List.copyOf(keys.values()).forEach(this::reimport);
        var _ = run(own, own.dump(commands));
      }
    }
  }

  private RedisKeyspace run(OwnKeys own, Job job) {
    RedisKeyspace attempt =
        new RedisKeyspace(
            database,
            new RedisAttemptClock(NOW_MILLIS, 0, 0, ClusterVersion.LATEST),
            this,
            random,
            this);
    Resp reply =
        new RedisCommandContext(attempt, commands, RedisCommandContext.Environment.NONE, null)
            .run(job);
    own.compare(job, new RedisCaller.Answer(reply, true));
    Version version = new Version(HybridTime.ofMillis(NOW_MILLIS), new Dot(1, ++position));
    for (ItemWrite write : RedisWriteSet.of(attempt, 1).writes()) {
      Item.Sibling item = write.result(version);
      Key key = write.key();
      rowsOf(key)
          .compute(
              orderOf(key),
              (_, _) -> item == null ? null : new Reply.Row(key, Item.of(version, item.value())));
    }
    return attempt;
  }

  /// Replaces a large collection with the copy that an import would create.
  private void reimport(Reply.Row owner) {
    Item.Sibling header = owner.item().single();
    if (RedisItemFormat.collectionOf(header.value()) == null) {
      return;
    }
    CollectionCopy copy = new CollectionCopy(header.value(), random.nextLong());
    put(copy.registryKey(), Item.of(header.version(), CollectionCopy.registryValue(owner.key())));
    for (Reply.Row row : List.copyOf(internal.values())) {
      if (CollectionCopy.sourceOf(row.key()).equals(copy.source())) {
        Invariant.check(!copy.isComplete(), "a copy is incomplete before %s", row.key());
        internal.remove(orderOf(row.key()));
        Key key = copy.add(row.key());
        if (key != null) {
          put(key, row.item());
        }
      }
    }
    Invariant.check(copy.isComplete(), "the copy of %s is complete", owner.key());
    put(owner.key(), Item.of(header.version(), copy.header()));
  }

  private void put(Key key, Item item) {
    rowsOf(key).put(orderOf(key), new Reply.Row(key, item));
  }

  private NavigableMap<Bytes, Reply.Row> rowsOf(Key key) {
    return key.sortKey().isEmpty() ? keys : internal;
  }

  private Bytes orderOf(Key key) {
    return key.sortKey().isEmpty() ? key.encodedKey(database.table().partitionBy()) : key.sortKey();
  }

  @Override
  public Item.@Nullable Sibling get(Key key) {
    Reply.Row row = rowsOf(key).get(orderOf(key));
    return row == null ? null : row.item().single();
  }

  @Override
  public RedisItemSource.Page scanInternal(String prefix, Bytes from, int count) {
    Bytes start = Bytes.utf8(prefix);
    return page(
        internal.subMap(from.compareTo(start) > 0 ? from : start, start.prefixEnd()), count);
  }

  @Override
  public RedisItemSource.Page scanKeys(Bytes from, int count) {
    return page(keys.tailMap(from), count);
  }

  private RedisItemSource.Page page(Map<Bytes, Reply.Row> all, int count) {
    List<Reply.Row> rows = all.values().stream().limit(count).toList();
    return new RedisItemSource.Page(
        rows, rows.size() < count ? null : orderOf(rows.getLast().key()).successor());
  }

  @Override
  public void prefetch(List<Key> wanted) {}

  @Override
  public void beginScript() {}

  @Override
  public void reserveMemory() {}

  @Override
  public long nanos() {
    return 0;
  }

  @Override
  public long allocatedBytes() {
    return 0;
  }
}

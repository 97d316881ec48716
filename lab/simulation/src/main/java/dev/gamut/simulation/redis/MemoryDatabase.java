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
import dev.gamut.redis.command.CommandTable;
import dev.gamut.redis.command.Execution;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.data.CollectionCopy;
import dev.gamut.redis.data.Database;
import dev.gamut.redis.data.ItemFormat;
import dev.gamut.redis.data.ItemSource;
import dev.gamut.redis.data.ItemWrite;
import dev.gamut.redis.data.KeyClock;
import dev.gamut.redis.data.KeySlot;
import dev.gamut.redis.data.Keyspace;
import dev.gamut.redis.data.Meter;
import dev.gamut.redis.data.WriteSet;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.simulation.redis.model.ModelDatabase;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Compares generated commands with the model on items in memory. This costs far less than a
/// cluster, so every run reaches many combinations of options and states.
final class MemoryDatabase implements ItemSource, Meter {
  private static final long NOW_MILLIS = 1_800_000_000_000L;

  private final RandomSource random;
  private final Database database;
  private final CommandTable commands = new CommandTable();

  /// By encoded key, and by sort key.
  private final NavigableMap<Bytes, Reply.Row> keys = new TreeMap<>();

  private final NavigableMap<Bytes, Reply.Row> internal = new TreeMap<>();
  private long position;

  MemoryDatabase(RandomSource random, Database.Layout layout) {
    this.random = random;
    this.database =
        new Database(
            TableSpec.consensus(RedisRun.TABLE), null, false, layout, Database.COMMAND_BYTES_MAX);
  }

  void check(int commandCount) {
    OwnKeys own = new OwnKeys("memory", true, true, "k:", random, NOW_MILLIS);
    for (int i = 0; i < commandCount; i++) {
      List<Job.Command> next = own.nextCommands(commands, 1, true);
      List<Bytes> words = next.getFirst().words();
      own.model.watch(
          own.generator.keys().stream().filter(it -> words.contains(Bytes.utf8(it))).toList());
      int before = keys.size();
      Keyspace attempt = run(own, new Job.Transaction(List.of(), next));
      // A key can be deleted without being read. EXEC detects that by its version.
      boolean isTouched =
          keys.size() < before || attempt.slots().stream().anyMatch(KeySlot::isTouched);
      ModelDatabase.KeyChange change = own.model.endWatch();
      own.requireNone(
          isTouched == change.isWrite() ? null : "WATCH misjudges the change " + change);
      if (i % 100 == 99) {
        List.copyOf(keys.values()).forEach(this::reimport);
        var _ = run(own, own.dump(commands));
      }
    }
  }

  private Keyspace run(OwnKeys own, Job job) {
    Keyspace attempt =
        new Keyspace(
            database, new KeyClock(NOW_MILLIS, 0, 0, ClusterVersion.LATEST), this, random, this);
    Resp reply = new Execution(attempt, commands, Execution.Environment.NONE, null).run(job);
    own.compare(job, new RedisCaller.Answer(reply, true));
    Version version = new Version(HybridTime.ofMillis(NOW_MILLIS), new Dot(1, ++position));
    for (ItemWrite write : WriteSet.of(attempt, 1).writes()) {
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
    if (ItemFormat.collectionOf(header.value()) == null) {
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
  public ItemSource.Page scanInternal(String prefix, Bytes from, int count) {
    Bytes start = Bytes.utf8(prefix);
    return page(
        internal.subMap(from.compareTo(start) > 0 ? from : start, start.prefixEnd()), count);
  }

  @Override
  public ItemSource.Page scanKeys(Bytes from, int count) {
    return page(keys.tailMap(from), count);
  }

  private ItemSource.Page page(Map<Bytes, Reply.Row> all, int count) {
    List<Reply.Row> rows = all.values().stream().limit(count).toList();
    return new ItemSource.Page(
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

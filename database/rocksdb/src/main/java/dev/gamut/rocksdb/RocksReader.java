package dev.gamut.rocksdb;

import dev.gamut.base.Bytes;
import dev.gamut.storage.Store.Caller;
import dev.gamut.storage.Store.Page;
import dev.gamut.storage.Store.Range;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Holder;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// Reads the latest state: on the loop if the data is in memory, and otherwise through the
/// [RocksPointReadQueue] or the [RocksScanQueue].
///
/// The cheapest way to get a key depends on the share of recent lookups that missed memory:
///
///     rare        `get`, which is the fastest for a hit but throws an exception for a miss
///     frequent    `keyMayExist`, which reports a miss without an exception
///     dominant    no lookup on the loop, except for a sample that keeps the share up to date
///
/// The last applies only to a fast disk. Otherwise cached keys would wait behind slow reads.
final class RocksReader {
  private static final int READ_BUFFER_INITIAL = 4096;
  private static final double MISSES_FREQUENT = 0.05;
  private static final double MISSES_DOMINANT = 0.75;

  /// The weight of one lookup in the miss ratio.
  private static final double SMOOTHING = 1.0 / 64;

  /// While misses dominate, one in this many keys is looked up on the loop. A prime, so that the
  /// sample does not follow a caller's pattern of reads.
  private static final int SAMPLE_INTERVAL = 17;

  private final RocksDB database;
  private final StoreHealth health;
  private final ReadOptions inMemory;
  private final RocksPointReadQueue gets;
  private final RocksScanQueue scans;
  private final RocksCachedPageReader pagesInMemory;
  private final LongScanDetector longScans = new LongScanDetector();
  private final byte[] readBuffer = new byte[READ_BUFFER_INITIAL];
  private double missRatio;
  private long getCount;

  RocksReader(
      StoreContext context,
      RocksTuning tuning,
      DiskSpaceReclaimer reclaimer,
      RocksStore.Dependencies world) {
    database = context.database();
    health = context.health();
    inMemory = tuning.inMemory;
    gets = new RocksPointReadQueue(context, tuning.fromDisk, world);
    scans = new RocksScanQueue(context, reclaimer, world);
    pagesInMemory = new RocksCachedPageReader(database, world.clock());
  }

  RocksPointReadQueue gets() {
    return gets;
  }

  RocksScanQueue scans() {
    return scans;
  }

  void get(Bytes key, Caller caller, Consumer<@Nullable Bytes> answer) {
    if (missRatio >= MISSES_DOMINANT && gets.isFast() && ++getCount % SAMPLE_INTERVAL != 0) {
      gets.add(key, caller, answer);
    } else if (missRatio >= MISSES_FREQUENT) {
      getExpectingMiss(key, caller, answer);
    } else {
      getExpectingHit(key, caller, answer);
    }
  }

  /// Trusts `keyMayExist` only for a value that is not empty: it returns an empty value if an index
  /// block is not cached, and reports an error as a missing key.
  private void getExpectingMiss(Bytes key, Caller caller, Consumer<@Nullable Bytes> answer) {
    Holder<byte[]> holder = new Holder<>();
    if (!database.keyMayExist(inMemory, key.array(), key.offset(), key.length(), holder)) {
      getExpectingHit(key, caller, answer);
      return;
    }
    byte[] value = holder.getValue();
    if (value == null || value.length == 0) {
      missed(key, caller, answer);
    } else {
      hit(Bytes.wrap(value), answer);
    }
  }

  private void getExpectingHit(Bytes key, Caller caller, Consumer<@Nullable Bytes> answer) {
    Bytes value;
    try {
      value = getInMemory(key);
    } catch (RocksDBException e) {
      if (RocksErrors.isIncomplete(e)) {
        missed(key, caller, answer);
      } else {
        health.failed(e, "read");
      }
      return;
    }
    hit(value, answer);
  }

  private void hit(@Nullable Bytes value, Consumer<@Nullable Bytes> answer) {
    // The floor keeps the ratio from decaying to subnormal numbers, which are slow to compute with.
    missRatio = Math.max(Float.MIN_NORMAL, missRatio * (1 - SMOOTHING));
    answer.accept(value);
  }

  private void missed(Bytes key, Caller caller, Consumer<@Nullable Bytes> answer) {
    missRatio += (1 - missRatio) * SMOOTHING;
    gets.add(key, caller, answer);
  }

  private @Nullable Bytes getInMemory(Bytes key) throws RocksDBException {
    byte[] target = readBuffer;
    int size = getInto(target, key);
    while (size > target.length) {
      target = new byte[size];
      size = getInto(target, key);
    }
    if (size == RocksDB.NOT_FOUND) {
      return null;
    }
    boolean isOwn = target.length > readBuffer.length;
    return Bytes.wrap(isOwn && size == target.length ? target : Arrays.copyOf(target, size));
  }

  private int getInto(byte[] target, Bytes key) throws RocksDBException {
    return database.get(
        inMemory, key.array(), key.offset(), key.length(), target, 0, target.length);
  }

  /// A long scan stays off the loop and does not fill the block cache, where it would evict the
  /// blocks that are read often.
  void scan(Range range, Caller caller, Consumer<Page> answer) {
    long bytesBefore = longScans.begin(range);
    boolean isShort = bytesBefore < LongScanDetector.BYTES_MIN;
    Consumer<Page> tracked =
        page -> {
          longScans.end(range, bytesBefore, page);
          answer.accept(page);
        };
    Page page;
    try {
      page = isShort ? pagesInMemory.read(range) : null;
    } catch (RocksDBException e) {
      health.failed(e, "scan");
      return;
    }
    if (page == null) {
      scans.add(new RocksScanQueue.Request(range, null, isShort, caller, tracked));
    } else {
      tracked.accept(page);
    }
  }

  void close() {
    pagesInMemory.close();
    scans.close();
  }
}

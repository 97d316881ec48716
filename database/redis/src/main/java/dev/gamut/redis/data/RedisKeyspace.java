package dev.gamut.redis.data;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Text;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Value;
import dev.gamut.redis.protocol.AttemptAborted;
import dev.gamut.redis.protocol.RedisError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The keys of a database during one attempt: what was read, with the changes made since. Commands
/// have no other effects, so an attempt can be discarded and run again.
public final class RedisKeyspace {
  /// Beyond this, an attempt needs the node's reserve, see [RedisItemSource#reserveMemory].
  public static final Limit UNRESERVED_BYTES_MAX =
      new Limit("redis.unreserved-bytes", 4 << 20, 1_000, 20_000);

  private static final long JOB_NANOS_MAX = 5_000_000_000L;

  /// Without an executor, a job runs on an event loop that serves connections.
  private static final long SHARED_JOB_NANOS_MAX = 2_000_000_000L;

  /// What an item occupies in maps and objects, beside its key and value.
  static final int ITEM_OVERHEAD = 200;

  private final RedisDatabaseInfo database;
  private final RedisAttemptClock clock;
  private final RedisItemSource source;
  private final RandomSource random;
  private final RedisResourceMeter meter;

  private final Map<Bytes, RedisKeyState> slots = new LinkedHashMap<>();
  private final Map<Key, Item.@Nullable Sibling> read = new LinkedHashMap<>();
  private final Set<RedisKeyState> recentlyChanged = new LinkedHashSet<>();
  private long changeCount;
  private long chargedBytes;
  private long jobEndNanos;
  private boolean needsExecutor;

  public RedisKeyspace(
      RedisDatabaseInfo database,
      RedisAttemptClock clock,
      RedisItemSource source,
      RandomSource random,
      RedisResourceMeter meter) {
    this.database = database;
    this.clock = clock;
    this.source = source;
    this.random = random;
    this.meter = meter;
    beginJob();
  }

  public RedisDatabaseInfo database() {
    return database;
  }

  public RedisAttemptClock clock() {
    return clock;
  }

  public RedisItemSource source() {
    return source;
  }

  public RandomSource random() {
    return random;
  }

  public RedisResourceMeter meter() {
    return meter;
  }

  public long nowMillis() {
    return clock.nowMillis();
  }

  /// Restarts the time limit for the next command, transaction or script.
  public void beginJob() {
    jobEndNanos =
        meter.nanos() + (database.restriction() == null ? JOB_NANOS_MAX : SHARED_JOB_NANOS_MAX);
  }

  /// Accounts for memory that the attempt holds until it ends.
  ///
  /// @throws AttemptAborted if it holds too much, or the job has taken too long
  public void charge(long bytes) {
    chargedBytes += bytes;
    if (chargedBytes > database.commandBytes()) {
      throw new AttemptAborted(
          Text.format(
              "used more than %d MiB of memory: use fewer keys or elements",
              database.commandBytes() >> 20));
    }
    if (UNRESERVED_BYTES_MAX.isExceededBy(chargedBytes)) {
      reserveMemory();
      checkTime();
    }
  }

  /// Waits for the node's memory reserve. The wait does not count toward the time limit.
  public void reserveMemory() {
    long before = meter.nanos();
    source.reserveMemory();
    jobEndNanos += meter.nanos() - before;
  }

  /// Aborts the attempt if the current job has exceeded its time limit.
  public void checkTime() {
    if (meter.nanos() - jobEndNanos > 0) {
      throw new AttemptAborted(
          "ran for more than " + (database.restriction() == null ? "five" : "two") + " seconds");
    }
  }

  public long chargedBytes() {
    return chargedBytes;
  }

  /// Rejects a feature on a database without an ordered executor.
  public void requireExecutor(String feature) {
    if (RedisDatabaseInfo.CHANGING.equals(database.restriction())) {
      throw AttemptAborted.tryAgain("the table has just changed");
    }
    if (database.restriction() != null) {
      throw RedisError.of(feature + " is not available: " + database.restriction());
    }
    needsExecutor = true;
  }

  /// Returns whether a command has used a feature that needs an ordered executor.
  public boolean needsExecutor() {
    return needsExecutor;
  }

  void requireFits(long size) {
    if (size > database.valueSizeMax()) {
      String remedy =
          database.restriction() == null
              ? ""
              : "; for large collections, " + database.restriction();
      throw new AttemptAborted(
          Text.format(
              "would store an item of %,d bytes, and the limit is %,d%s",
              size, database.valueSizeMax(), remedy));
    }
  }

  /// Returns a value in the form in which it is stored: a collection that has outgrown a document
  /// becomes one item per element.
  RedisValue fit(Bytes key, RedisValue value) {
    if (value instanceof RedisValue.Scalar(Value held)) {
      requireFits(held.bytes().length());
      return value;
    }
    if (value.elements() != null || database.restriction() != null) {
      return value;
    }
    // Indexes see only documents, so a hash in an indexed table stays one for as long as possible.
    boolean isSmall =
        (value instanceof RedisValue.Hash && database.isIndexed())
            ? value.inlineBytes() <= database.valueSizeMax()
                && RedisItemFormat.sizeOf(value) <= database.valueSizeMax()
            : value.fitsInline(
                database.layout().inlineCount(),
                Math.min(database.layout().inlineBytes(), database.valueSizeMax() / 8));
    return isSmall || mustStayDocument(key, value) ? value : value.copyTo(newElements());
  }

  /// Returns whether a collection has values in a unique index, which a large one would release.
  ///
  /// @throws AttemptAborted if it does, but exceeds the size of a document
  private boolean mustStayDocument(Bytes key, RedisValue value) {
    for (SynchronousIndex index : database.uniqueIndexes()) {
      Value document = RedisItemFormat.write(value);
      if (IndexViolations.entriesOf(index, Key.of(key), document).isEmpty()) {
        continue;
      }
      if (document.bytes().length() > database.valueSizeMax()) {
        throw new AttemptAborted(
            Text.format(
                "would store a %s of %,d bytes, and the limit is %,d because it has values in the"
                    + " unique index '%s'",
                value.type(),
                document.bytes().length(),
                database.valueSizeMax(),
                index.index().name()));
      }
      return true;
    }
    return false;
  }

  CollectionElements newElements() {
    needsExecutor = true;
    return new CollectionElements(this, random.nextLong(), null, 0);
  }

  Item.@Nullable Sibling fetch(Key key) {
    Item.Sibling item = read.get(key);
    if (item == null && !read.containsKey(key)) {
      item = source.get(key);
      read.put(key, item);
      charge(ITEM_OVERHEAD + (item == null ? 0 : item.value().bytes().length()));
    }
    return item;
  }

  /// Returns the items that the replies depend on.
  public Map<Key, Item.@Nullable Sibling> itemsRead() {
    return read;
  }

  /// Fetches the items of several keys at once.
  public void prefetch(List<Bytes> keys) {
    List<Key> missing = new ArrayList<>();
    for (Bytes key : keys) {
      if (!slots.containsKey(key) && !key.isEmpty() && key.length() <= Limits.KEY_SIZE_MAX) {
        missing.add(Key.of(key));
      }
    }
    source.prefetch(missing);
  }

  void changed(RedisKeyState slot) {
    changeCount++;
    recentlyChanged.add(slot);
  }

  /// Returns a number that rises with every change.
  public long changeCount() {
    return changeCount;
  }

  /// Returns the keys that have changed since the last call, in the order of their first change.
  public List<RedisKeyState> takeChanged() {
    List<RedisKeyState> changed = List.copyOf(recentlyChanged);
    recentlyChanged.clear();
    return changed;
  }

  /// Returns the keys that commands have touched.
  public Collection<RedisKeyState> slots() {
    return slots.values();
  }

  /// Returns whether a command has written a key.
  public boolean isChanged(Bytes key) {
    RedisKeyState slot = slots.get(key);
    return slot != null && slot.isChanged();
  }

  public RedisKeyState slot(Bytes key) {
    RedisKeyState slot = slots.get(key);
    if (slot == null) {
      slot = new RedisKeyState(this, key);
      slots.put(key, slot);
      charge(ITEM_OVERHEAD + key.length());
    }
    return slot;
  }

  public @Nullable RedisValue get(Bytes key) {
    return slot(key).value();
  }

  private <T extends RedisValue> @Nullable T get(Bytes key, Class<T> type) {
    RedisValue value = get(key);
    if (value != null && !type.isInstance(value)) {
      throw RedisError.wrongType();
    }
    return type.cast(value);
  }

  /// Returns a string, or null if the key has no value.
  public @Nullable Bytes string(Bytes key) {
    RedisValue.Scalar value = get(key, RedisValue.Scalar.class);
    return value == null ? null : value.stored().bytes();
  }

  /// Returns a hash, which is empty if the key has no value.
  public RedisValue.Hash hash(Bytes key) {
    RedisValue.Hash value = get(key, RedisValue.Hash.class);
    return value == null ? new RedisValue.Hash(new InlineDictionary()) : value;
  }

  /// Returns a set, which is empty if the key has no value.
  public RedisValue.Members set(Bytes key) {
    RedisValue.Members value = get(key, RedisValue.Members.class);
    return value == null ? RedisValue.Members.of(List.of()) : value;
  }

  /// Returns a sorted set, which is empty if the key has no value.
  public SortedSetValue sortedSet(Bytes key) {
    SortedSetValue value = get(key, SortedSetValue.class);
    return value == null ? SortedSetValue.of(List.of()) : value;
  }

  /// Returns a list, which is empty if the key has no value.
  public ListValue list(Bytes key) {
    ListValue value = get(key, ListValue.class);
    return value == null ? ListValue.of(List.of()) : value;
  }

  /// Returns a stream, or null if the key has no value.
  public @Nullable StreamValue stream(Bytes key) {
    return get(key, StreamValue.class);
  }

  /// Returns a stream without entries, which belongs to no key yet.
  public StreamValue newStream() {
    return StreamValue.empty(newElements());
  }

  /// Returns a copy of a value that shares no items with it.
  public RedisValue copyOf(RedisValue value) {
    return value.elements() == null
        ? RedisItemFormat.read(RedisItemFormat.write(value), this, Bytes.EMPTY)
        : value.copyTo(newElements());
  }

  /// Stores a value, and keeps the key's expiration time. Call it after changing a collection, and
  /// do not change that object afterward: it may have been replaced by another form.
  public void update(Bytes key, RedisValue value) {
    slot(key).update(value);
  }

  /// Stores a string, and keeps the key's expiration time.
  public void update(Bytes key, Bytes string) {
    update(key, RedisValue.Scalar.of(string));
  }

  /// Stores a value, and resets the key's expiration time.
  public void replace(Bytes key, RedisValue value) {
    slot(key).replace(value, clock.usualDeadline());
  }

  /// Stores a value with an expiration time, or deletes the key if that has passed.
  public void replace(Bytes key, @Nullable RedisValue value, long deadlineMillis) {
    slot(key).replace(deadlineMillis <= nowMillis() ? null : value, deadlineMillis);
  }

  /// Deletes a key, and returns whether it existed.
  public boolean delete(Bytes key) {
    boolean isThere = slot(key).exists();
    if (isThere) {
      slot(key).replace(null, 0);
    }
    return isThere;
  }

  /// Removes a key's expiration time, and returns whether it had one.
  public boolean persist(Bytes key) {
    RedisValue value = get(key);
    boolean expires = value != null && slot(key).deadline() != 0;
    if (expires) {
      slot(key).replace(value, 0);
    }
    return expires;
  }
}

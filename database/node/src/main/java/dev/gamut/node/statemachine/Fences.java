package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.storage.Store;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The greatest fencing token that a partition has seen of each lock: what refuses the write of a
/// holder that was paused while its lock went to another. It is replicated state, changed by
/// applied entries only, kept in the store with them, and part of every snapshot.
///
/// Tokens rise over all locks of a cluster together. So when there are more locks than are kept
/// apart, the one with the lowest token goes, and its token becomes the partition's floor: a lock
/// that is not known here is refused below it. That is always safe, since whoever is refused may
/// have a successor; at worst a holder that is still the newest has to acquire its lock again. What
/// is refused once is refused ever after, because neither tokens nor the floor fall.
///
/// A record is `1 u8 · token LEB128`; the floor lies under the empty name, which no lock has.
public final class Fences {
  /// Locks of which a partition knows the token, unless a simulation says less.
  static final int COUNT_MAX = FencingTokens.COUNT_MAX;

  private static final int FORMAT = 1;
  private static final String FLOOR = "";

  private final PartitionDescriptor descriptor;
  private final Bytes prefix;
  private final int countMax;

  /// Only looked up, never iterated.
  private final Map<String, Seen> locks = new HashMap<>();

  private final TreeSet<Seen> lowestFirst =
      new TreeSet<>(Comparator.comparingLong(Seen::token).thenComparing(Seen::lock));

  private long floor;

  private record Seen(String lock, long token) {}

  /// Creates the tokens of a convergent replica, which only retains them for a later migration.
  public Fences(PartitionDescriptor descriptor) {
    this(descriptor, COUNT_MAX);
  }

  /// @param countMax locks that are known apart
  Fences(PartitionDescriptor descriptor, int countMax) {
    this.countMax = countMax;
    this.descriptor = descriptor;
    this.prefix = key("");
  }

  private Bytes key(String lock) {
    return StoreKeys.state(descriptor, "fence/" + lock);
  }

  boolean knows(String lock) {
    return locks.containsKey(lock);
  }

  /// Lets a write pass, and notes its token in the batch; or says why it may not.
  @Nullable String pass(String lock, long token, Store.Batch batch) {
    Seen seen = locks.get(lock);
    if (token < (seen == null ? floor : seen.token())) {
      DefensiveBranch.STALE_FENCING_TOKEN.taken();
      return fault(lock, token, seen);
    }
    if (seen == null || token > seen.token()) {
      note(new Seen(lock, token));
      batch.put(key(lock), encode(token));
      if (locks.size() > countMax) {
        forgetLowest(batch);
      }
    }
    return null;
  }

  /// For [#adopt] in another partition: `floor LEB128 · count LEB128 · (lock text · token
  /// LEB128)…`.
  void writeTo(ByteWriter out) {
    out.varint(floor).list(lowestFirst, each -> out.text(each.lock()).varint(each.token()));
  }

  /// Returns the output of [#writeTo], or no bytes if there are no tokens.
  public Bytes toBytes() {
    ByteWriter out = new ByteWriter();
    if (floor != 0 || !locks.isEmpty()) {
      writeTo(out);
    }
    return out.take();
  }

  /// Takes over what another partition has seen, as returned by [#toBytes].
  public void adopt(Bytes tokens, Store.Batch batch) {
    try {
      if (!tokens.isEmpty()) {
        adopt(new ByteReader(tokens), batch);
      }
    } catch (MalformedException e) {
      throw new IllegalStateException("the fencing tokens of another replica cannot be read", e);
    }
  }

  private void adopt(ByteReader in, Store.Batch batch) throws MalformedException {
    long other = in.varint();
    if (other > floor) {
      floor = other;
      batch.put(key(FLOOR), encode(floor));
    }
    for (int left = in.count(2); left > 0; left--) {
      String lock = in.text();
      long token = in.varint();
      Seen seen = locks.get(lock);
      if (seen == null || token > seen.token()) {
        note(new Seen(lock, token));
        batch.put(key(lock), encode(token));
      }
    }
    while (locks.size() > countMax) {
      forgetLowest(batch);
    }
  }

  private String fault(String lock, long token, @Nullable Seen seen) {
    String why =
        seen == null
            ? Text.format(
                "the lock '%s' is not known here any more, so that tokens below %d are refused, as"
                    + " %d",
                lock, floor, token)
            : Text.format(
                "the lock '%s' has a newer holder: its token is %d, this write has %d",
                lock, seen.token(), token);
    return why + ". Stop, and acquire the lock again";
  }

  private void note(Seen next) {
    Seen before = locks.put(next.lock(), next);
    if (before != null) {
      lowestFirst.remove(before);
    }
    lowestFirst.add(next);
  }

  private void forgetLowest(Store.Batch batch) {
    Seen lowest = lowestFirst.removeFirst();
    locks.remove(lowest.lock());
    floor = Math.max(floor, lowest.token());
    batch.delete(key(lowest.lock()));
    batch.put(key(FLOOR), encode(floor));
  }

  private static Bytes encode(long token) {
    return new ByteWriter(10).u8(FORMAT).varint(token).take();
  }

  /// Where all records lie.
  Store.Range range() {
    return new Store.Range(prefix, StoreKeys.behind(prefix), Integer.MAX_VALUE, 1 << 20);
  }

  /// Forgets what is in memory, and reads it back from the store.
  public void load(Store store, Runnable done) {
    locks.clear();
    lowestFirst.clear();
    floor = 0;
    StateLoader.page(store, range(), this::load, done);
  }

  /// Reads the tokens of a partition from the store.
  public static void read(
      Store store, PartitionDescriptor partition, Consumer<FencingTokens> done) {
    Fences stored = new Fences(partition);
    stored.load(
        store,
        () -> {
          SortedMap<String, Long> tokens = new TreeMap<>();
          stored.lowestFirst.forEach(each -> tokens.put(each.lock(), each.token()));
          done.accept(new FencingTokens(stored.floor, tokens));
        });
  }

  private void load(List<Store.Entry> records) throws MalformedException {
    for (Store.Entry record : records) {
      ByteReader in = new ByteReader(record.value());
      int format = in.u8();
      if (format != FORMAT) {
        throw new MalformedException("fence format " + format + " is not known here");
      }
      long token = in.varint();
      in.finish();
      Bytes name = record.key().slice(prefix.length(), record.key().length());
      if (name.isEmpty()) {
        floor = token;
      } else {
        note(new Seen(name.toUtf8(), token));
      }
    }
  }
}

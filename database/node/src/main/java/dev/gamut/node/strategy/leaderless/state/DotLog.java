package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;

/// Maps each applied dot to its key until every replica has seen the dot, so that a replica can
/// find the writes that a peer has missed. It is rebuilt after a restart from the corresponding log
/// entries, which are retained equally long.
///
/// While a replica is unreachable, every write has an entry, so entries are stored compactly in
/// [DotChunk]s.
///
/// The dot logs of a node share 32 MiB (about 700,000 writes with short keys), or one eighth of a
/// heap above 256 MiB. Each replica is guaranteed an equal share.
public final class DotLog {
  /// The maximum number of dots in one result of [#find], for keys that were written many times.
  private static final Limit FOUND_DOTS_MAX = new Limit("leaderless.fetched-dots", 4_096, 4, 16);

  private ArrayDeque<DotChunk> chunks = new ArrayDeque<>();
  private int count;
  private long sizeBytes;

  /// Appends an entry that maps an applied write's dot to its key.
  ///
  /// @param index the index of the log entry that applied the dot
  /// @param unsettled whether the item may have a tombstone or context to remove once the dot can
  ///   be garbage-collected
  void add(long index, Dot dot, Bytes encodedKey, boolean unsettled) {
    writableChunk(chunks).add(index, dot, encodedKey, unsettled);
    count++;
    sizeBytes += DotChunk.sizeOf(encodedKey.length());
  }

  private static DotChunk writableChunk(ArrayDeque<DotChunk> chunks) {
    DotChunk last = chunks.peekLast();
    if (last == null || last.isFull()) {
      last = new DotChunk();
      chunks.add(last);
    }
    return last;
  }

  /// Evicts the oldest entries until the dot log fits into `bytesMax`. A peer that is missing their
  /// writes then has to copy all items. Their tombstones can then be found only by a scan of the
  /// store, so an entry is evicted only once its write is in the store.
  ///
  /// @param evictUpTo the log index up to which entries are evicted regardless of the size
  /// @param written the log index up to which writes are in the store
  /// @param untracked receives each evicted dot that may be a tombstone
  public void evict(long bytesMax, long evictUpTo, long written, Consumer<Dot> untracked) {
    for (DotChunk first = chunks.peek();
        first != null
            && first.index(first.from()) <= written
            && (sizeBytes > bytesMax || first.index(first.from()) <= evictUpTo);
        first = chunks.peek()) {
      if (first.isUnsettled(first.from())) {
        untracked.accept(first.dot(first.from()));
      }
      count--;
      sizeBytes -= first.sizeBytes(first.from());
      first.removeFirst();
      if (first.isEmpty()) {
        chunks.remove();
      }
    }
  }

  public int count() {
    return count;
  }

  public long sizeBytes() {
    return sizeBytes;
  }

  /// Returns the log index of the oldest entry, or [Long#MAX_VALUE] if there is none.
  public long firstIndex() {
    DotChunk first = chunks.peek();
    return first == null ? Long.MAX_VALUE : first.index(first.from());
  }

  /// Removes the entries whose dots every replica has seen, unless their items still await garbage
  /// collection.
  public void forget(Frontier common) {
    ArrayDeque<DotChunk> kept = new ArrayDeque<>();
    boolean open = false;
    for (DotChunk chunk : chunks) {
      int removable = chunk.countRemovable(common);
      if (removable == 0) {
        kept.add(chunk);
        open = false;
      } else if (removable < chunk.count()) {
        if (!open) {
          kept.add(new DotChunk());
          open = true;
        }
        copyRemaining(chunk, common, kept);
      }
    }
    chunks = kept;
    count = 0;
    sizeBytes = 0;
    for (DotChunk chunk : kept) {
      count += chunk.count();
      sizeBytes += chunk.sizeBytes();
    }
  }

  /// Copies the entries of a chunk that cannot be removed yet to the end of `kept`.
  private static void copyRemaining(DotChunk chunk, Frontier common, ArrayDeque<DotChunk> kept) {
    for (int i = chunk.from(); i < chunk.to(); i++) {
      if (!chunk.isRemovable(i, common)) {
        writableChunk(kept).copy(chunk, i);
      }
    }
  }

  /// Returns the keys to garbage-collect: those whose items may have a tombstone or causal context
  /// for a dot in `collectable`. Each dot log entry is returned only once.
  ///
  /// @param countMax the maximum number of keys; the next call returns further ones
  public List<Bytes> collect(Frontier collectable, int countMax) {
    Set<Bytes> encodedKeys = new LinkedHashSet<>();
    for (DotChunk chunk : chunks) {
      if (!chunk.hasUnsettled() || !chunk.mayHaveAny(collectable)) {
        continue;
      }
      for (int i = chunk.from(); i < chunk.to(); i++) {
        if (chunk.isUncollected(i) && chunk.isIn(collectable, i)) {
          chunk.collecting(i);
          encodedKeys.add(chunk.encodedKey(i));
          if (encodedKeys.size() == countMax) {
            return List.copyOf(encodedKeys);
          }
        }
      }
    }
    return List.copyOf(encodedKeys);
  }

  /// Records that the given keys have been garbage-collected for the dots in `collected`, and
  /// removes their entries. Call it only once that is durable, because a restart checks only the
  /// entries that remain here.
  void collected(Set<Bytes> encodedKeys, Frontier collected) {
    for (DotChunk chunk : chunks) {
      for (int i = chunk.from(); i < chunk.to() && chunk.isCollecting(); i++) {
        if (chunk.isUnsettled(i)
            && chunk.isIn(collected, i)
            && encodedKeys.contains(chunk.encodedKey(i))) {
          chunk.settle(i);
        }
      }
    }
    forget(collected);
  }

  /// Finds the writes that a peer has missed. Returns the keys of the oldest dots in `wanted`, each
  /// with its wanted dots, in log order. No wanted dot is skipped, so that the peer's frontier
  /// grows without new gaps.
  ///
  /// @param countMax the maximum number of keys
  public SequencedMap<Bytes, Frontier> find(Frontier wanted, int countMax) {
    SequencedMap<Bytes, Frontier> found = new LinkedHashMap<>();
    int dotCount = 0;
    for (DotChunk chunk : chunks) {
      if (!chunk.mayHaveAny(wanted)) {
        continue;
      }
      for (int i = chunk.from(); i < chunk.to(); i++) {
        if (chunk.isIn(wanted, i)) {
          Bytes encodedKey = chunk.encodedKey(i);
          Frontier dots = found.getOrDefault(encodedKey, Frontier.EMPTY);
          if (FOUND_DOTS_MAX.isReachedBy(dotCount++)
              || (dots.isEmpty() && found.size() == countMax)) {
            return found;
          }
          found.put(encodedKey, dots.with(chunk.dot(i)));
        }
      }
    }
    return found;
  }

  Map<Dot, Bytes> all() {
    Map<Dot, Bytes> all = new LinkedHashMap<>();
    for (DotChunk chunk : chunks) {
      for (int i = chunk.from(); i < chunk.to(); i++) {
        all.put(chunk.dot(i), chunk.encodedKey(i));
      }
    }
    return all;
  }
}

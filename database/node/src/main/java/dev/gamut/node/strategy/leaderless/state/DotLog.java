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

/// Which key each dot wrote, from when it is applied until every replica has seen it: how a replica
/// finds what another has missed. It is as durable as the entries of the log that it stands for,
/// which are kept as long.
///
/// While a replica is away there is an entry for every write, so they lie in [DotChunk]s, packed.
public final class DotLog {
  /// The dots in one result of [#find], which matters if few keys were written many times.
  private static final Limit FOUND_DOTS_MAX = new Limit("leaderless.fetched-dots", 4_096, 4, 16);

  private ArrayDeque<DotChunk> chunks = new ArrayDeque<>();
  private int count;
  private long sizeBytes;

  /// @param index of the log entry that applied it
  /// @param unsettled whether its item is to be looked at again when the dot is collectable
  void add(long index, Dot dot, Bytes encodedKey, boolean unsettled) {
    room(chunks).add(index, dot, encodedKey, unsettled);
    count++;
    sizeBytes += DotChunk.sizeOf(encodedKey.length());
  }

  private static DotChunk room(ArrayDeque<DotChunk> chunks) {
    DotChunk last = chunks.peekLast();
    if (last == null || last.isFull()) {
      last = new DotChunk();
      chunks.add(last);
    }
    return last;
  }

  /// Forgets the oldest that is more than there is room for, though others may lack it: those walk
  /// through everything instead. A sweep must find the tombstones among it, so what is not in the
  /// store yet is not forgotten.
  ///
  /// @param needless entries of the log up to here must not be needed any more
  /// @param written entries of the log up to here are in the store
  /// @param untracked receives each forgotten dot that may be a tombstone
  public void bound(long bytesMax, long needless, long written, Consumer<Dot> untracked) {
    for (DotChunk first = chunks.peek();
        first != null
            && first.index(first.from()) <= written
            && (sizeBytes > bytesMax || first.index(first.from()) <= needless);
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

  /// The first entry of the log that stands for a dot in here; beyond every entry for none.
  public long firstIndex() {
    DotChunk first = chunks.peek();
    return first == null ? Long.MAX_VALUE : first.index(first.from());
  }

  /// Forgets the dots that every replica has seen.
  public void forget(Frontier common) {
    ArrayDeque<DotChunk> kept = new ArrayDeque<>();
    boolean open = false;
    for (DotChunk chunk : chunks) {
      int gone = chunk.countGone(common);
      if (gone == 0) {
        kept.add(chunk);
        open = false;
      } else if (gone < chunk.count()) {
        if (!open) {
          kept.add(new DotChunk());
          open = true;
        }
        keep(chunk, common, kept);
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

  /// Packs what is left of a chunk behind the last one.
  private static void keep(DotChunk chunk, Frontier common, ArrayDeque<DotChunk> kept) {
    for (int i = chunk.from(); i < chunk.to(); i++) {
      if (!chunk.isGone(i, common)) {
        room(kept).copy(chunk, i);
      }
    }
  }

  /// The keys of which something is to be collected now that these dots are collectable; none of
  /// them is given twice.
  ///
  /// @param countMax of keys; the next call returns further ones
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

  /// What was to be collected is: not before that is durable, because after a restart only what is
  /// in here is looked at again.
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

  /// Returns the keys of the oldest wanted dots, each with those of its dots, in the order of the
  /// log. No wanted dot is skipped, so that the receiver's frontier grows without new gaps.
  ///
  /// @param countMax of keys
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

package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;

/// Tracks the recent dots of this replica whose writes were rejected because their key had too many
/// siblings. These dots are in the frontier, although their writes were neither stored nor
/// superseded. They are saved in the same batch as the items.
public final class RejectedDots {
  /// For how many of this replica's latest dots it remembers whether their writes were rejected.
  public static final Limit RETAINED = new Limit("leaderless.refused-dots", 1_024, 4, 32);

  private final Store store;
  private final Bytes key;
  private Frontier dots = Frontier.EMPTY;
  private boolean changed;

  RejectedDots(Store store, PartitionDescriptor descriptor) {
    this.store = store;
    this.key = StoreKeys.state(descriptor, "refused");
  }

  void add(Dot dot) {
    dots = dots.with(dot);
    changed = true;
    if (RETAINED.isExceededBy(dot.sequence())) {
      dots = dots.minus(Frontier.ofRange(dot.origin(), 1, dot.sequence() - RETAINED.getInt()));
    }
  }

  public Frontier all() {
    return dots;
  }

  public boolean contains(Dot dot) {
    return dots.covers(dot);
  }

  void save(Store.Batch batch) {
    if (changed) {
      ByteWriter out = new ByteWriter(64);
      dots.write(out);
      batch.put(key, out.take());
      changed = false;
    }
  }

  void load(Runnable done) {
    store.get(
        key,
        found -> {
          dots = found == null ? Frontier.EMPTY : decode(found);
          done.run();
        });
  }

  private static Frontier decode(Bytes found) {
    try {
      return Frontier.read(new ByteReader(found));
    } catch (MalformedException e) {
      throw new IllegalStateException("the refused dots cannot be read", e);
    }
  }
}

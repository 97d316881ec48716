package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Tracks item reads in flight, to detect those whose item changes concurrently. Such a read may
/// return either the old or the new item.
public final class PendingItemReads {
  /// The maximum number of keys that are recorded as having changed during one scan. Above it,
  /// every key counts as changed.
  private static final int SCAN_CHANGES_MAX = 4_096;

  private static final RarePath OVERFLOW = new RarePath("leaderless.scan-changes");

  private final List<Read> all = new ArrayList<>();
  private final List<Scan> scans = new ArrayList<>();

  /// A read of one item, from its request until its response.
  public static final class Read {
    private final Bytes encodedKey;
    private boolean changed;

    private Read(Bytes encodedKey) {
      this.encodedKey = encodedKey;
    }
  }

  /// A read of a range of items, from its request until its response.
  public static final class Scan {
    private final Set<Bytes> changed = new HashSet<>();
    private boolean overflowed = OVERFLOW.isTaken();

    private Scan() {}

    /// Returns whether the item of a key may have changed during the scan.
    public boolean mayHaveChanged(Bytes encodedKey) {
      return overflowed || changed.contains(encodedKey);
    }
  }

  /// Starts to record which items change, for a scan that is about to be sent to the store.
  public Scan startScan() {
    Scan scan = new Scan();
    scans.add(scan);
    return scan;
  }

  /// Stops recording which items change during a scan, once its result has been checked.
  public void end(Scan scan) {
    scans.remove(scan);
  }

  /// Starts to track changes for an item that is about to be read from the store.
  public Read startRead(Bytes encodedKey) {
    Read read = new Read(encodedKey);
    all.add(read);
    return read;
  }

  /// Stops tracking a read, and returns whether its item changed concurrently.
  public boolean end(Read read) {
    all.remove(read);
    return read.changed;
  }

  /// Records that the items with these keys are being written to the store, so that the reads in
  /// flight for them count as concurrent with a change.
  void changing(Set<Bytes> encodedKeys) {
    for (Read read : all) {
      read.changed |= encodedKeys.contains(read.encodedKey);
    }
    for (Scan scan : scans) {
      scan.overflowed |= scan.changed.size() + encodedKeys.size() > SCAN_CHANGES_MAX;
      if (!scan.overflowed) {
        scan.changed.addAll(encodedKeys);
      }
    }
  }
}

package dev.gamut.rocksdb;

import dev.gamut.rocksdb.RepairLostKeys.Span;
import dev.gamut.rocksdb.RocksDeletedSpans.Region;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.rocksdb.RocksDBException;

/// Selects the spans that one round of the [DiskSpaceReclaimer] compacts.
///
/// A region is due when enough of it is garbage. Its compaction also rewrites live data, of the
/// region and of the upper levels, and must be worth that cost: see [Budget].
final class ReclaimRound {
  static final long GARBAGE_BYTES_MIN = 1 << 20;

  /// Due regions with fewer bytes between them are compacted together.
  private static final long GAP_BYTES_MAX = 1 << 20;

  /// What a round may spend.
  ///
  /// @param isIdle whether deletes have ceased, so that waiting would not make compaction cheaper
  /// @param extraBytes that it may rewrite in addition to what the garbage justifies
  /// @param freeBytes on the disk
  record Budget(boolean isIdle, long extraBytes, long freeBytes) {
    /// Returns the live bytes that may be rewritten to free `garbage`.
    long justifiedBy(long garbage) {
      return garbage * (isIdle ? 9 : 2);
    }
  }

  /// Due regions that are compacted together.
  record Target(Span span, long garbageBytes, List<Region> regions) {
    Target plus(Target other) {
      List<Region> all = new ArrayList<>(regions);
      all.addAll(other.regions);
      return new Target(span.hull(other.span), garbageBytes + other.garbageBytes, all);
    }
  }

  /// To be compacted now.
  final List<Target> targets = new ArrayList<>();

  /// Regions that may become due, or affordable, without further deletes.
  final List<Region> deferred = new ArrayList<>();

  /// Regions with too little garbage, which need no attention until they change.
  final List<Region> settled = new ArrayList<>();

  /// Whether a target depends on [Budget#extraBytes].
  boolean usesExtraBytes;

  private final CompactionGainEstimate garbage;
  private final Budget budget;

  ReclaimRound(
      List<Region> regions,
      Set<Region> settledBefore,
      CompactionGainEstimate garbage,
      Budget budget)
      throws RocksDBException {
    this.garbage = garbage;
    this.budget = budget;
    List<Target> due = new ArrayList<>();
    for (Region region : regions) {
      if (settledBefore.contains(region)) {
        settled.add(region);
      } else {
        examine(region, due);
      }
    }
    long dueBytes = due.stream().mapToLong(Target::garbageBytes).sum();
    coalesce(due).forEach(target -> select(target, dueBytes));
  }

  private void examine(Region region, List<Target> due) throws RocksDBException {
    long total = garbage.totalBytes(region.span());
    long bytes = garbage.estimate(region);
    if (budget.isIdle() && total >= GARBAGE_BYTES_MIN && bytes < total) {
      bytes = Math.max(bytes, garbage.measure(region.span()));
    }
    if (bytes > 0 && total - bytes <= budget.justifiedBy(bytes)) {
      due.add(new Target(region.span(), bytes, List.of(region)));
    } else if (total > 0) {
      keepCounting(region);
    }
  }

  private void keepCounting(Region region) {
    if (!region.isEmptied()) {
      (budget.isIdle() ? settled : deferred).add(region);
    }
  }

  private List<Target> coalesce(List<Target> due) {
    due.sort(Comparator.comparing(target -> target.span().from()));
    List<Target> merged = new ArrayList<>();
    for (Target next : due) {
      boolean joins = !merged.isEmpty() && isNear(merged.getLast().span(), next.span());
      merged.add(joins ? merged.removeLast().plus(next) : next);
    }
    return merged;
  }

  private boolean isNear(Span first, Span second) {
    return first.to().compareTo(second.from()) >= 0
        || garbage.totalBytes(new Span(first.to(), second.from())) <= GAP_BYTES_MAX;
  }

  private void select(Target target, long dueBytes) {
    long bytes = Math.min(target.garbageBytes(), garbage.totalBytes(target.span()));
    if (bytes < GARBAGE_BYTES_MIN) {
      target.regions().forEach(this::keepCounting);
      return;
    }
    long input = garbage.inputBytes(target.span());
    long excess = input - bytes - budget.justifiedBy(bytes);
    boolean fits = Math.min(input - dueBytes, garbage.stepBytes()) <= budget.freeBytes();
    if (fits && excess <= budget.extraBytes()) {
      targets.add(target);
      usesExtraBytes |= excess > 0;
    } else {
      deferred.addAll(target.regions());
    }
  }
}

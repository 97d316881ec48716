package dev.gamut.replication.leaderless;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.replication.leaderless.antientropy.AntiEntropy.ReplicaLag;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/// What a replica must hold when a schedule has healed.
final class EndChecks {
  private EndChecks() {}

  static boolean hasTombstone(HomeReplica replica) {
    return replica.items.values().stream()
        .anyMatch(item -> !item.withoutTombstones(item.seen()).equals(item));
  }

  /// An acknowledged increment counts exactly if no reset had seen it.
  static void sums(HomeReplica replica, Collection<Wanted> writes) {
    List<Wanted> resets = writes.stream().filter(Wanted::isDelete).toList();
    for (Wanted wanted : writes) {
      if (wanted.acknowledged && !wanted.isDelete()) {
        int count = isSuperseded(wanted, resets) ? 0 : 1;
        Amounts.check(replica.filled(wanted.encodedKey), Map.of(wanted, count));
      }
    }
  }

  /// Whether a replica has found lately that all others hold what it holds.
  static boolean isCompared(List<ReplicaLag> standings, int replicaSet) {
    long compared = standings.stream().filter(each -> each.compared().agoNanos() >= 0).count();
    return compared == replicaSet - 1
        && standings.stream().allMatch(each -> each.compared().found() == 0);
  }

  /// What is there is no earlier than anything that was acknowledged, deletes among it.
  static void latest(List<HomeReplica> all, Collection<Wanted> writes) {
    HomeReplica replica = all.getFirst();
    for (Wanted wanted : writes) {
      for (Item.Sibling sibling : replica.filled(wanted.encodedKey).siblings()) {
        assertTrue(
            !wanted.acknowledged || sibling.version().compareTo(wanted.version) >= 0,
            () -> sibling.version() + " won against " + wanted.version);
      }
    }
    ledgers(all, writes);
  }

  /// Every acknowledged value that is not there any more was in the item that a later write took
  /// the place of, or is in somebody's conflict ledger: under whichever dot, since a write that is
  /// sent again may get several.
  private static void ledgers(List<HomeReplica> all, Collection<Wanted> writes) {
    for (Wanted wanted : writes) {
      boolean isAccounted =
          all.getFirst().filled(wanted.encodedKey).siblings().stream()
                  .anyMatch(sibling -> sibling.name().equals(wanted.name))
              || isNoted(wanted, all);
      assertTrue(
          !wanted.acknowledged || wanted.isDelete() || isAccounted,
          () -> wanted.version + " is lost and in no ledger");
    }
  }

  private static boolean isNoted(Wanted write, List<HomeReplica> all) {
    return all.stream()
        .anyMatch(
            one ->
                write.dots.keySet().stream().anyMatch(one.ledger::contains)
                    || one.replaced.contains(write.name));
  }

  /// Every acknowledged write is there, unless somebody who knew of it wrote.
  static void siblings(HomeReplica replica, Collection<Wanted> writes) {
    for (Wanted wanted : writes) {
      if (!wanted.acknowledged) {
        continue;
      }
      Item item = replica.filled(wanted.encodedKey);
      boolean there = item.sibling(wanted.dot()) != null;
      assertTrue(
          there || isSuperseded(wanted, writes) || wanted.isDelete(),
          () -> wanted.dot() + " is lost from " + item);
    }
  }

  /// A key holds something if one that put it was told so, and no delete had seen that. A delete
  /// whose caller said what it had seen took away just that.
  static void adds(HomeReplica replica, Collection<Wanted> writes) {
    for (Wanted wanted : writes) {
      if (wanted.isDelete()) {
        Context seen = wanted.context;
        wanted.dots.forEach(
            (dot, superseded) ->
                assertTrue(
                    seen == null || superseded.equals(seen.seen()),
                    () -> dot + " deletes " + superseded + ", and was to delete " + seen));
        continue;
      }
      boolean isSeen =
          writes.stream()
              .filter(Wanted::isDelete)
              .filter(other -> other.encodedKey.equals(wanted.encodedKey))
              .anyMatch(delete -> delete.supersedesAny(wanted));
      assertTrue(
          !wanted.acknowledged
              || isSeen
              || !replica.filled(wanted.encodedKey).siblings().isEmpty()
              || (!replica.writesMarkers && isCompactedByDuplicate(wanted, writes)),
          () -> wanted.dots + " is gone, and no delete had seen it");
    }
  }

  /// In the log format of 0.5.0, an add replaces eight or more equal values even if it is a retry.
  /// A delete of its first attempt then removes them all. Cluster version 1 corrects this.
  private static boolean isCompactedByDuplicate(Wanted add, Collection<Wanted> writes) {
    List<Wanted> adds =
        writes.stream()
            .filter(each -> !each.isDelete() && each.encodedKey.equals(add.encodedKey))
            .toList();
    return adds.stream()
        .filter(each -> each.dots.size() > 1 && each.supersedesAny(add))
        .anyMatch(duplicate -> adds.stream().filter(duplicate::supersedesAny).count() >= 8);
  }

  private static boolean isSuperseded(Wanted wanted, Collection<Wanted> writes) {
    return writes.stream()
        .filter(other -> other != wanted && other.encodedKey.equals(wanted.encodedKey))
        .anyMatch(other -> other.supersedesAny(wanted));
  }

  /// A write that was superseded under one of its dots is not there under another.
  static void once(HomeReplica replica, Collection<Wanted> writes) {
    for (Wanted wanted : writes) {
      if (isSuperseded(wanted, writes)) {
        for (Item.Sibling sibling : replica.filled(wanted.encodedKey).siblings()) {
          assertTrue(
              !sibling.name().equals(wanted.name) || sibling.value().isTombstone(),
              () -> sibling.dot() + " of " + wanted.dots + " took effect once more");
        }
      }
    }
  }
}

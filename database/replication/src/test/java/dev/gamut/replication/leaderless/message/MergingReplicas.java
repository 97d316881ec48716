package dev.gamut.replication.leaderless.message;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Replicas that write one key, and get each other's writes in any order, some of them twice.
final class MergingReplicas {
  static final int COUNT = 4;
  private static final Bytes KEY = Bytes.utf8("post1");

  private final MergeRules rules;
  private final RandomSource entropy;
  private final List<Replica> replicas = new ArrayList<>();
  private long millis;

  /// A replica's items, frontier and log are one key's here.
  private static final class Replica {
    final List<Write> inbox = new ArrayList<>();
    Item item = Item.NOTHING;
    Frontier seen = Frontier.EMPTY;
    long sequence;
  }

  MergingReplicas(MergeRules rules, RandomSource entropy) {
    this.rules = rules;
    this.entropy = entropy;
    for (int i = 0; i < COUNT; i++) {
      replicas.add(new Replica());
    }
  }

  private LeaderlessApplyResult apply(Replica to, LeaderlessLogRecord record) {
    LeaderlessApplyResult applied = LeaderlessApplyResult.of(record, _ -> to.item, to.seen, rules);
    to.item = applied.items().getOrDefault(KEY, to.item);
    to.seen = applied.seen();
    return applied;
  }

  /// What a reader of a replica gets.
  Item read(int at) {
    Replica replica = replicas.get(at);
    return replica.item.fill(rules.known(replica.seen));
  }

  void write(int at, Value value, @Nullable Context context) {
    Replica replica = replicas.get(at);
    Version version =
        new Version(HybridTime.ofMillis(++millis), new Dot(at + 1, ++replica.sequence));
    Item.Sibling sibling = new Item.Sibling(version, value, new WriteName(millis, 1));
    LeaderlessApplyResult applied =
        apply(replica, new LeaderlessLogRecord.CoordinatedWrite(KEY, sibling, context));
    replicas.forEach(each -> each.inbox.add(requireNonNull(applied.coordinated())));
  }

  /// Lets some writes arrive, or all that are on their way.
  void deliver(int countMax) {
    for (int i = 0; i < countMax; i++) {
      if (replicas.stream().allMatch(each -> each.inbox.isEmpty())) {
        return;
      }
      Replica to = replicas.get(entropy.below(COUNT));
      if (!to.inbox.isEmpty()) {
        Write write = to.inbox.get(entropy.below(to.inbox.size()));
        apply(to, new LeaderlessLogRecord.ReplicatedWrite(write));
        if (entropy.chance(0.8)) {
          to.inbox.remove(write);
        }
      }
    }
  }

  /// What all hold once every write has come, to the byte.
  Item merged(long seed) {
    deliver(Integer.MAX_VALUE);
    Item first = replicas.getFirst().item;
    for (Replica replica : replicas) {
      assertEquals(first.encode(), replica.item.encode(), "seed " + seed);
    }
    return first;
  }
}

package dev.gamut.replication.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.model.Item;
import dev.gamut.model.WriteName;
import dev.gamut.replication.leaderless.antientropy.AntiEntropy.ReplicaLag;
import dev.gamut.replication.leaderless.merkle.ConsistencyCheckConfig;
import dev.gamut.replication.leaderless.merkle.MerkleKeyPage;
import dev.gamut.replication.leaderless.merkle.MerkleKeyPage.KeyHashes;
import dev.gamut.replication.leaderless.message.CatchUpState;
import dev.gamut.replication.leaderless.message.LeaderlessApplyResult;
import dev.gamut.replication.leaderless.message.LeaderlessContinuation;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.LeaderlessTimer;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.LeaderlessInitialState;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import dev.gamut.replication.leaderless.state.WritePermits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A replica or handoff node with a disk that forgets what was not synced, driven step by step.
final class HomeReplica {
  private static final ConsistencyCheckConfig OFTEN =
      new ConsistencyCheckConfig(1_000_000_000L, 250_000_000L, 1, 1, 1);

  final NodeId id;
  private final ReplicaSet replicaSet;
  private final MergeRules rules;
  private final LeaderlessConfig config;
  private final BiConsumer<HomeReplica, LeaderlessEffect> outside;

  /// What survives a crash.
  private final List<LeaderlessLogRecord> durable = new ArrayList<>();

  private final ArrayDeque<LeaderlessEffect.Log> unsynced = new ArrayDeque<>();
  private final ArrayDeque<LeaderlessEvent> waiting = new ArrayDeque<>();
  final Map<LeaderlessTimer, Long> timers = new TreeMap<>();
  private final List<Logged> dotLog = new ArrayList<>();
  final TreeMap<Bytes, Item> items = new TreeMap<>();

  /// Values that it dropped though nobody who wrote had seen them, and those that a write of its
  /// own took the place of.
  final Set<Dot> ledger = new HashSet<>();

  final Set<WriteName> replaced = new HashSet<>();

  /// Dots that it gave to writes for which a key had no room.
  private final Set<Dot> refused = new HashSet<>();

  Frontier seen = Frontier.EMPTY;
  private CatchUpState sync = CatchUpState.NONE;
  Leaderless core;
  private ReplicaTree hashes = new ReplicaTree();

  boolean up = true;

  /// Whether the cluster has item format 3.
  boolean writesMarkers;

  /// How often it dropped tombstones.
  int collected;

  /// Dots whose keys it remembers.
  int dotLogMax = Integer.MAX_VALUE;

  private long starts;

  /// The number of durable records that only the store retains.
  private int truncated;

  private record Logged(Dot dot, Bytes encodedKey) {}

  HomeReplica(
      NodeId id,
      ReplicaSet replicaSet,
      MergeRules rules,
      LeaderlessConfig config,
      BiConsumer<HomeReplica, LeaderlessEffect> outside) {
    this.id = id;
    this.replicaSet = replicaSet;
    this.rules = rules;
    this.config = config.with(config.fetchBytesMax(), LeaderlessConfig.NAMES_KEPT_NANOS, OFTEN);
    this.outside = outside;
    this.core = restored(Long.MIN_VALUE);
  }

  /// @param askedSinceNanos since when it may have promised something
  private Leaderless restored(long askedSinceNanos) {
    long last = 0;
    HybridTime time = HybridTime.ZERO;
    for (LeaderlessLogRecord record : durable) {
      last =
          record instanceof LeaderlessLogRecord.CoordinatedWrite mint
              ? Math.max(last, mint.dot().sequence())
              : last;
      time = record.time().compareTo(time) > 0 ? record.time() : time;
    }
    return new Leaderless(
        new LeaderlessInitialState(
            replicaSet,
            config,
            rules,
            DotSequences.after(id.value(), last),
            time,
            true,
            askedSinceNanos,
            1_000_000L * ++starts,
            hashes.tree));
  }

  /// Removes all durable records from the log. Their effects remain in the store.
  void truncateLog() {
    truncated = durable.size();
  }

  void crash() {
    up = false;
    unsynced.clear();
    timers.clear();
    items.clear();
    dotLog.clear();
    ledger.clear();
    replaced.clear();
    refused.clear();
    seen = Frontier.EMPTY;
    sync = CatchUpState.NONE;
    hashes = new ReplicaTree();
  }

  void restart(Now now) {
    up = true;
    durable.forEach(this::apply);
    core = restored(now.monotonicNanos());
    start(now);
  }

  void start(Now now) {
    List<LeaderlessEffect> effects = new ArrayList<>();
    core.setPermits(new WritePermits(() -> writesMarkers, () -> true));
    core.antiEntropy().restore(sync);
    core.start(seen, left(), now, effects);
    carryOut(effects, now);
  }

  private List<LeaderlessInitialState.Left> left() {
    List<LeaderlessInitialState.Left> left = new ArrayList<>();
    for (LeaderlessLogRecord record : durable.subList(truncated, durable.size())) {
      if (record instanceof LeaderlessLogRecord.CoordinatedWrite mint
          && !mint.sibling().name().isNone()
          && !refused.contains(mint.dot())) {
        left.add(new LeaderlessInitialState.Left(mint.encodedKey(), mint.sibling()));
      }
    }
    return left;
  }

  void step(LeaderlessEvent event, Now now) {
    if (!up) {
      return;
    }
    waiting.add(event);
    if (waiting.size() > 1) {
      return;
    }
    for (LeaderlessEvent next = event; next != null; next = waiting.peek()) {
      hashes.build(items);
      List<LeaderlessEffect> effects = new ArrayList<>();
      core.step(next, now, effects);
      carryOut(effects, now);
      waiting.remove();
    }
  }

  private LeaderlessEvent keys(LeaderlessEffect.ReadKeys read) {
    Bytes at = items.ceilingKey(read.query().from());
    List<KeyHashes> keys = new ArrayList<>();
    if (at != null && hashes.tree.buckets().isIn(at, read.query().bucketSet())) {
      KeyHashes hashes = KeyHashes.of(at, filled(at));
      keys.addAll(hashes == null ? List.of() : List.of(hashes));
    }
    Bytes next = at == null ? null : items.higherKey(at);
    Frontier after = seen.join(sync.unlisted().withoutGaps());
    return new LeaderlessEvent.KeysRead(read.purpose(), new MerkleKeyPage(seen, after, keys, next));
  }

  /// Whether it has seen something of a key, and holds it no more.
  boolean hasDropped(Bytes encodedKey, Frontier dots) {
    return up
        && seen.coversAll(dots)
        && items.getOrDefault(encodedKey, Item.NOTHING).siblings().stream()
            .noneMatch(sibling -> dots.covers(sibling.dot()));
  }

  /// See [Leaderless#mayBeForgotten].
  boolean mayBeForgotten(long sentNanos) {
    return core.mayBeForgotten(sentNanos);
  }

  /// How often it was started.
  long starts() {
    return starts;
  }

  List<ReplicaLag> standings(Now now) {
    return core.standings(now);
  }

  private void carryOut(List<LeaderlessEffect> effects, Now now) {
    for (LeaderlessEffect effect : effects) {
      switch (effect) {
        case LeaderlessEffect.Log log -> unsynced.add(log);
        case LeaderlessEffect.ReadItem(Bytes encodedKey, LeaderlessContinuation purpose) ->
            step(new LeaderlessEvent.ItemRead(purpose, filled(encodedKey)), now);
        case LeaderlessEffect.ReadMissed missed ->
            step(new LeaderlessEvent.MissedRead(missed.purpose(), missed(missed)), now);
        case LeaderlessEffect.ReadAll read -> step(walked(read), now);
        case LeaderlessEffect.ReadKeys read -> step(keys(read), now);
        case LeaderlessEffect.SetTimer(LeaderlessTimer timer, long atNanos) ->
            timers.put(timer, atNanos);
        case LeaderlessEffect.SeenByAll(Frontier common) ->
            dotLog.removeIf(
                logged ->
                    common.covers(logged.dot())
                        && filled(logged.encodedKey()).sibling(logged.dot()) == null);
        case LeaderlessEffect.TombstonesCollectable(Frontier collectable) -> collect(collectable);
        default -> outside.accept(this, effect);
      }
    }
  }

  private void collect(Frontier collectable) {
    List<Bytes> encodedKeys = new ArrayList<>();
    items.forEach(
        (encodedKey, item) -> {
          Item after =
              rules.replica()
                  ? item.withoutTombstones(collectable).strip(seen.bases())
                  : item.without(collectable);
          if (!after.equals(item)) {
            encodedKeys.add(encodedKey);
          }
        });
    if (!encodedKeys.isEmpty()) {
      unsynced.add(
          new LeaderlessEffect.Log(
              new LeaderlessLogRecord.Collect(encodedKeys, collectable),
              new LeaderlessContinuation.Housekeeping()));
    }
  }

  Item filled(Bytes encodedKey) {
    return items.getOrDefault(encodedKey, Item.NOTHING).fill(rules.known(seen));
  }

  private List<TransferredItem> missed(LeaderlessEffect.ReadMissed missed) {
    Map<Bytes, Frontier> dots = new LinkedHashMap<>();
    for (Logged logged : dotLog) {
      if (missed.wanted().covers(logged.dot()) && dots.size() < 3) {
        dots.merge(logged.encodedKey(), Frontier.of(logged.dot()), Frontier::join);
      }
    }
    List<TransferredItem> transferred = new ArrayList<>();
    dots.forEach(
        (encodedKey, of) ->
            transferred.add(new TransferredItem(encodedKey, filled(encodedKey), of)));
    return transferred;
  }

  private LeaderlessEvent walked(LeaderlessEffect.ReadAll read) {
    List<TransferredItem> transferred = new ArrayList<>();
    for (Bytes encodedKey : items.tailMap(read.from()).keySet()) {
      if (!read.filter().reaches(encodedKey)) {
        break;
      }
      if (!read.filter().selects(encodedKey, items.getOrDefault(encodedKey, Item.NOTHING))) {
        continue;
      }
      if (!transferred.isEmpty()) {
        return new LeaderlessEvent.WalkRead(read.purpose(), transferred, encodedKey);
      }
      Item item = filled(encodedKey);
      Frontier dots = new Item(item.siblings(), Frontier.EMPTY).seen();
      transferred.add(new TransferredItem(encodedKey, item, dots));
    }
    return new LeaderlessEvent.WalkRead(read.purpose(), transferred, read.filter().end());
  }

  int unsyncedCount() {
    return unsynced.size();
  }

  /// The oldest record becomes durable and is applied.
  void sync(Now now) {
    LeaderlessEffect.Log log = unsynced.remove();
    durable.add(log.record());
    @Nullable Write coordinated = apply(log.record());
    step(new LeaderlessEvent.Applied(log.purpose(), coordinated, seen, sync.unlisted()), now);
  }

  private @Nullable Write apply(LeaderlessLogRecord record) {
    Frontier before = seen;
    if (record instanceof LeaderlessLogRecord.CoordinatedWrite mint) {
      Item held = items.getOrDefault(mint.encodedKey(), Item.NOTHING);
      held.siblings().forEach(sibling -> replaced.add(sibling.name()));
    }
    LeaderlessApplyResult applied =
        LeaderlessApplyResult.of(
            record, encodedKey -> items.getOrDefault(encodedKey, Item.NOTHING), before, rules);
    applied
        .items()
        .forEach(
            (encodedKey, item) -> {
              hashes.tree.replace(encodedKey, items.getOrDefault(encodedKey, Item.NOTHING), item);
              if (item.isNothing()) {
                items.remove(encodedKey);
              } else {
                items.put(encodedKey, item);
              }
            });
    hashes.tree.written();
    CatchUpState.Step step = sync.apply(record, applied.seen());
    seen = step.seen();
    sync = step.sync();
    if (record instanceof LeaderlessLogRecord.CoordinatedWrite mint
        && applied.coordinated() == null) {
      refused.add(mint.dot());
    }
    applied.lost().forEach(value -> ledger.add(value.lost().dot()));
    log(record, before);
    while (rules.replica() && dotLog.size() > dotLogMax) {
      dotLog.removeFirst();
    }
    return applied.coordinated();
  }

  private void log(List<TransferredItem> transferred, Frontier listed) {
    for (TransferredItem each : transferred) {
      each.dots()
          .meet(listed)
          .forEach(
              (origin, first, last) -> {
                for (long i = first; i <= last; i++) {
                  dotLog.add(new Logged(new Dot(origin, i), each.encodedKey()));
                }
              });
    }
  }

  private void log(LeaderlessLogRecord record, Frontier before) {
    switch (record) {
      case LeaderlessLogRecord.CoordinatedWrite mint ->
          dotLog.add(new Logged(mint.dot(), mint.encodedKey()));
      case LeaderlessLogRecord.ReplicatedWrite(Write write) -> {
        if (!before.covers(write.dot())) {
          dotLog.add(new Logged(write.dot(), write.encodedKey()));
        }
      }
      case LeaderlessLogRecord.Merge(List<TransferredItem> transferred) ->
          log(transferred, seen.minus(before));
      case LeaderlessLogRecord.PartialMerge merge ->
          log(merge.items(), merge.listed().minus(before));
      case LeaderlessLogRecord.Collect(_, Frontier dropped) -> {
        collected++;
        if (!rules.replica()) {
          dotLog.removeIf(logged -> dropped.covers(logged.dot()));
        }
      }
      case LeaderlessLogRecord _ -> {}
    }
  }
}

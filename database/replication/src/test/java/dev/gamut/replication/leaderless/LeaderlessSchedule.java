package dev.gamut.replication.leaderless;

import static dev.gamut.model.ConflictPolicy.ADD_WINS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.base.RandomSource;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.replication.leaderless.antientropy.AntiEntropy.ReplicaLag;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessTimer;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import dev.gamut.testing.HeldBack;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/// Replicas of one partition under a random schedule: messages lost, repeated, reordered and cut
/// off, crashes that lose what was not synced, clocks apart. Callers read and write; what they are
/// told is held against what was promised, and at the end everything heals and must be equal.
final class LeaderlessSchedule {
  private static final int KEYS = 3;
  private static final Bytes DELETED = Bytes.utf8("k0");
  private static final long FAR = 1_000_000_000_000L;
  private static final long RARITIES_SALT = 0x5e1d03L;
  private static final double HELD_BACK = 0.05;
  private static final int REPEATED_ONE_IN = 60;
  private static final double HIDDEN = 0.1;

  /// Of a quarter of a second each.
  private static final int HEALING_ROUNDS_MAX = 200;

  /// For so long it must stay as it is: what comes back late comes within seconds.
  private static final int SETTLED_ROUNDS = 20;

  private final RandomSource entropy;

  /// Chooses what else happens that chance alone would seldom bring about.
  private final RandomSource rarities;

  private final HeldBack<Sent> heldBack = new HeldBack<>();

  /// Writes that no other replica hears of, however it asks, before it has dropped tombstones.
  private final Set<Dot> hidden = new HashSet<>();

  private final ConflictPolicy policy;
  private final boolean sloppy;
  private final List<HomeReplica> replicaSet = new ArrayList<>();

  /// With sloppy quorums: they stand in for replicas, and must be empty in the end.
  private final List<HomeReplica> handoffNodes = new ArrayList<>();

  /// Both, by id.
  private final List<HomeReplica> all = new ArrayList<>();

  private final List<Sent> network = new ArrayList<>();
  private final TreeMap<Long, Wanted> writes = new TreeMap<>();
  private final List<Shown> contexts = new ArrayList<>();
  private final Map<Long, Bytes> asked = new HashMap<>();
  private final TreeSet<NodeId> cutOff = new TreeSet<>();

  private final LateAttempts late;

  private final int quorum;
  final Retries retries;
  private final long[] skewMillis;
  private long nowNanos = 1;
  private long lastCall;
  private boolean healing;
  final ReadChecks reads;
  int acknowledged;

  /// What a read of a key gave.
  private record Shown(Bytes encodedKey, Context context) {
    boolean isOf(Bytes key) {
      return encodedKey.equals(key);
    }
  }

  private record Sent(NodeId from, NodeId to, Bytes message) {}

  LeaderlessSchedule(long seed, int count, ConflictPolicy policy) {
    this(seed, count, 0, policy);
  }

  /// @param fallbackCount more than none makes quorums sloppy
  LeaderlessSchedule(long seed, int count, int fallbackCount, ConflictPolicy policy) {
    this.entropy = RandomSource.seeded(seed);
    this.rarities = RandomSource.seeded(seed ^ RARITIES_SALT);
    this.policy = policy;
    this.late = new LateAttempts(rarities, this::now);
    this.sloppy = fallbackCount > 0;
    this.quorum = sloppy ? 1 + entropy.below(count) : count / 2 + 1;
    this.retries = new Retries(quorum, sloppy);
    this.reads = new ReadChecks(seed, policy, sloppy, replicaSet);
    this.skewMillis = new long[count + fallbackCount + 1];
    List<NodeId> ids = new ArrayList<>();
    for (int i = 1; i <= count + fallbackCount; i++) {
      ids.add(new NodeId(i));
      // Three times as much can be further ahead than replicas believe.
      skewMillis[i] = entropy.between(-150, 150) * (seed % 10 == 5 ? 3 : 1);
    }
    List<NodeId> homeIds = ids.subList(0, count);
    int siblingsMax = seed % 3 == 0 ? (int) (1 + seed / 3 % 3) : 64;
    for (NodeId id : ids) {
      boolean home = homeIds.contains(id);
      HomeReplica replica =
          new HomeReplica(
              id,
              new ReplicaSet(id, homeIds, ids.subList(count, ids.size())),
              new MergeRules(policy, siblingsMax, home),
              LeaderlessConfig.defaults(),
              this::outside);
      replica.writesMarkers = sloppy || policy == ConflictPolicy.COUNTER || seed % 7 > 1;
      replica.dotLogMax = seed % 5 == 0 ? 4 : Integer.MAX_VALUE;
      (home ? replicaSet : handoffNodes).add(replica);
      all.add(replica);
    }
  }

  /// How many messages came when their receiver no longer expected them.
  int late() {
    return heldBack.delivered();
  }

  void run(int steps) {
    all.forEach(home -> home.start(now(home)));
    for (int i = 0; i < steps; i++) {
      step();
    }
    heal();
    check();
  }

  private Now now(HomeReplica home) {
    return new Now(nowNanos, 10_000 + nowNanos / 1_000_000 + skewMillis[home.id.value()]);
  }

  private HomeReplica any() {
    return all.get(entropy.below(all.size()));
  }

  private void step() {
    heldBack.deliver(this::arrive);
    if (rarities.below(REPEATED_ONE_IN) == 0) {
      repeat(all.get(rarities.below(all.size())));
    }
    LateAttempts.Late gone = late.next(this::isAcknowledged);
    if (gone != null) {
      HomeReplica other = all.get(rarities.below(all.size()));
      retries.begin(++lastCall, requireNonNull(writes.get(gone.put().call())), other, now(other));
    }
    HomeReplica home = any();
    switch (entropy.below(40)) {
      case 0, 1, 2 -> write(home);
      case 3, 4, 5 -> read(home);
      case 15 -> retry(home);
      case 6 -> advance(entropy.below(700) * 1_000_000L);
      case 7 -> crashOrRestart(home);
      case 8 -> {
        if (entropy.chance(0.2)) {
          cutOff.clear();
        } else if (entropy.chance(0.2)) {
          cutOff.add(home.id);
        }
      }
      case 9, 10, 11, 12, 13, 14 -> sync(home);
      default -> deliver();
    }
  }

  private void crashOrRestart(HomeReplica home) {
    if (!home.up) {
      home.restart(now(home));
    } else if (entropy.chance(0.3)) {
      home.crash();
    }
  }

  private void sync(HomeReplica home) {
    if (home.up && home.unsyncedCount() > 0) {
      home.sync(now(home));
    }
  }

  private void advance(long nanos) {
    nowNanos += nanos;
    for (HomeReplica home : all) {
      for (Map.Entry<LeaderlessTimer, Long> timer : new TreeMap<>(home.timers).entrySet()) {
        if (home.up && timer.getValue() <= nowNanos) {
          home.timers.remove(timer.getKey());
          home.step(new LeaderlessEvent.TimerFired(timer.getKey()), now(home));
        }
      }
    }
  }

  private void deliver() {
    if (network.isEmpty()) {
      return;
    }
    Sent sent = network.get(entropy.below(network.size()));
    if (!entropy.chance(0.1)) {
      network.remove(sent);
    }
    boolean cut = cutOff.contains(sent.from()) || cutOff.contains(sent.to());
    if (!hidden.isEmpty() && isHidden(sent)) {
      heldBack.add(sent, collected(sent));
    } else if (rarities.chance(HELD_BACK)) {
      heldBack.add(sent, overtaken(sent));
    } else if (!cut && !entropy.chance(0.05)) {
      arrive(sent);
    }
  }

  private void arrive(Sent sent) {
    HomeReplica to = all.get(sent.to().value() - 1);
    to.step(new LeaderlessEvent.Received(sent.from(), read(sent)), now(to));
  }

  private static LeaderlessMessage read(Sent sent) {
    try {
      return LeaderlessCodec.read(new ByteReader(sent.message()));
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }

  /// The event that a message waits for: its receiver has got what it brings in another way, and
  /// has dropped that since, because it was superseded or deleted; or it has been restarted.
  private BooleanSupplier overtaken(Sent sent) {
    HomeReplica to = all.get(sent.to().value() - 1);
    return switch (read(sent)) {
      case LeaderlessMessage.WriteRequest(_, Write write) ->
          () -> to.hasDropped(write.encodedKey(), Frontier.of(write.dot()));
      case LeaderlessMessage.Repair(_, TransferredItem repaired) ->
          () -> to.hasDropped(repaired.encodedKey(), repaired.dots());
      case LeaderlessMessage.Fetched(_, List<TransferredItem> items) when !items.isEmpty() ->
          () -> to.hasDropped(items.getFirst().encodedKey(), items.getFirst().dots());
      default -> {
        long starts = to.starts();
        yield () -> to.up && to.starts() > starts;
      }
    };
  }

  private boolean isHidden(Sent sent) {
    return brought(read(sent)).stream()
        .flatMap(item -> item.item().siblings().stream())
        .anyMatch(sibling -> hidden.contains(sibling.dot()));
  }

  /// What a message tells of items.
  private static List<TransferredItem> brought(LeaderlessMessage message) {
    return switch (message) {
      case LeaderlessMessage.WriteRequest(_, Write write) ->
          List.of(
              TransferredItem.of(
                  write.encodedKey(), new Item(List.of(write.sibling()), write.context())));
      case LeaderlessMessage.ItemResponse(_, Item item) ->
          List.of(TransferredItem.of(Bytes.EMPTY, item));
      case LeaderlessMessage.Repair(_, TransferredItem repaired) -> List.of(repaired);
      case LeaderlessMessage.Fetched(_, List<TransferredItem> items) -> items;
      case LeaderlessMessage.FullSyncResponse(_, List<TransferredItem> items, _) -> items;
      default -> List.of();
    };
  }

  private BooleanSupplier collected(Sent sent) {
    HomeReplica to = all.get(sent.to().value() - 1);
    int before = to.collected;
    return () -> to.collected > before;
  }

  private void write(HomeReplica home) {
    if (!home.up) {
      return;
    }
    if (policy == ConflictPolicy.COUNTER) {
      count(home);
      return;
    }
    Bytes encodedKey = encodedKey();
    Shown shown =
        contexts.isEmpty() || entropy.chance(0.3)
            ? null
            : contexts.get(entropy.below(contexts.size()));
    boolean isOfAnother = policy == ADD_WINS && shown != null && !shown.isOf(encodedKey);
    Context context = shown == null || isOfAnother ? null : shown.context();
    long call = ++lastCall;
    boolean delete = entropy.chance(0.3);
    // Where adds win, all add the same element.
    Value added = Value.bytes(Bytes.utf8(policy == ADD_WINS ? "" : "v" + call));
    Value value = delete ? Value.TOMBSTONE : added;
    WriteName name = new WriteName(call, 1);
    writes.put(call, new Wanted(encodedKey, value, name, context, nowNanos));
    home.step(
        new LeaderlessEvent.Put(call, encodedKey, value, name, context, quorum, nowNanos + FAR),
        now(home));
  }

  /// Adds an amount to a counter, or occasionally resets one of them.
  private void count(HomeReplica home) {
    Bytes encodedKey = encodedKey();
    boolean delete = encodedKey.equals(DELETED) && entropy.chance(0.3);
    Value value = delete ? Value.TOMBSTONE : Amounts.next(encodedKey, writes.values());
    if (value == null) {
      return;
    }
    long call = ++lastCall;
    WriteName name = new WriteName(call, 1);
    writes.put(call, new Wanted(encodedKey, value, name, null, nowNanos));
    LeaderlessEvent.Put put =
        new LeaderlessEvent.Put(call, encodedKey, value, name, null, quorum, nowNanos + FAR);
    if (rarities.chance(0.2)) {
      late.add(home, put, now(home));
    } else {
      home.step(put, now(home));
    }
  }

  private boolean isAcknowledged(long call) {
    return requireNonNull(writes.get(call)).acknowledged;
  }

  private void retry(HomeReplica home) {
    List<Wanted> open = writes.values().stream().filter(write -> !write.acknowledged).toList();
    if (home.up && !open.isEmpty()) {
      retries.begin(++lastCall, open.get(entropy.below(open.size())), home, now(home));
    }
  }

  /// The caller of a write that was acknowledged has not heard of it.
  private void repeat(HomeReplica home) {
    List<Wanted> done = writes.values().stream().filter(write -> write.acknowledged).toList();
    if (home.up && !done.isEmpty()) {
      retries.begin(++lastCall, done.get(rarities.below(done.size())), home, now(home));
    }
  }

  private Bytes encodedKey() {
    return Bytes.utf8("k" + entropy.below(KEYS));
  }

  private void read(HomeReplica home) {
    if (!home.up) {
      return;
    }
    Bytes encodedKey = encodedKey();
    long call = ++lastCall;
    List<Wanted> before =
        writes.values().stream()
            .filter(w -> w.acknowledged && w.encodedKey.equals(encodedKey))
            .toList();
    asked.put(call, encodedKey);
    LeaderlessEvent.Get get = new LeaderlessEvent.Get(call, encodedKey, quorum, 0, nowNanos + FAR);
    home.step(reads.begin(get, before), now(home));
  }

  private void outside(HomeReplica home, LeaderlessEffect effect) {
    switch (effect) {
      case LeaderlessEffect.Send(NodeId to, LeaderlessMessage message) -> {
        ByteWriter out = new ByteWriter();
        LeaderlessCodec.write(out, message);
        if (message instanceof LeaderlessMessage.WriteRequest(_, Write write)
            && !write.sibling().name().isNone()) {
          sent(write);
        }
        network.add(new Sent(home.id, to, out.take()));
      }
      case LeaderlessEffect.Written written -> {
        Wanted again = retries.of(written.call());
        Wanted wanted = again == null ? requireNonNull(writes.get(written.call())) : again;
        wanted.version = written.version();
        wanted.acknowledged = true;
        acknowledged++;
      }
      case LeaderlessEffect.Read read -> {
        reads.answered(read);
        if (policy == ConflictPolicy.COUNTER) {
          Amounts.check(read.item(), Map.of());
        }
        Bytes encodedKey = requireNonNull(asked.get(read.call()));
        contexts.add(new Shown(encodedKey, Context.of(read.item())));
      }
      case LeaderlessEffect.NotFound(long call) -> retries.notFound(call, home, now(home));
      case LeaderlessEffect.NotFoundHere(long call, NodeId carriesOut) -> {
        HomeReplica to = all.get(carriesOut.value() - 1);
        Wanted wanted = retries.of(call);
        if (to.up && wanted != null) {
          retries.begin(++lastCall, wanted, to, now(to));
        }
      }
      case LeaderlessEffect.WriteRefused _,
          LeaderlessEffect.WriteForgotten _,
          LeaderlessEffect.WriteUnknown _,
          LeaderlessEffect.ReadFailed _,
          LeaderlessEffect.NotWrittenBack _,
          LeaderlessEffect.ComparisonEnded _ -> {}
      default -> throw new AssertionError("unexpected " + effect);
    }
  }

  /// A write that left its coordinator may show, whatever its caller was told.
  private void sent(Write write) {
    Wanted wanted = requireNonNull(writes.get(write.sibling().name().client()));
    if (wanted.dots.put(write.dot(), write.context()) == null
        && !sloppy
        && !healing
        && rarities.chance(HIDDEN)) {
      hidden.add(write.dot());
    }
  }

  private void heal() {
    healing = true;
    hidden.clear();
    cutOff.clear();
    network.addAll(heldBack.rest());
    for (HomeReplica home : all) {
      if (!home.up) {
        home.restart(now(home));
      }
    }
    late.arriveAll();
    int settled = 0;
    for (int round = 0; round < HEALING_ROUNDS_MAX && settled < SETTLED_ROUNDS; round++) {
      advance(250_000_000L);
      for (int i = 0; i < 10_000 && !network.isEmpty(); i++) {
        arrive(network.remove(0));
      }
      for (HomeReplica home : all) {
        while (home.unsyncedCount() > 0) {
          home.sync(now(home));
        }
      }
      settled = isSettled() ? settled + 1 : 0;
    }
    assertTrue(network.size() < 100, "the network is never quiet");
  }

  /// Whether all hold the same and have found that out.
  private boolean isSettled() {
    HomeReplica first = replicaSet.getFirst();
    return handoffNodes.stream().allMatch(node -> node.items.isEmpty())
        && first.seen.equals(first.seen.bases())
        && !EndChecks.hasTombstone(first)
        && replicaSet.stream()
            .allMatch(
                home ->
                    home.seen.equals(first.seen)
                        && home.items.equals(first.items)
                        && EndChecks.isCompared(home.standings(now(home)), replicaSet.size()));
  }

  private void check() {
    assertTrue(healing);
    for (HomeReplica fallback : handoffNodes) {
      assertEquals(Map.of(), fallback.items, "a fallback keeps what every home has");
    }
    HomeReplica first = replicaSet.getFirst();
    for (HomeReplica home : replicaSet) {
      assertEquals(first.seen, home.seen);
      assertEquals(first.seen, first.seen.bases(), "something is missing for ever");
      assertEquals(first.items, home.items);
    }
    assertFalse(EndChecks.hasTombstone(first), () -> "a tombstone stays: " + first.items);
    for (HomeReplica home : replicaSet) {
      List<ReplicaLag> standings = home.standings(now(home));
      assertTrue(
          EndChecks.isCompared(standings, replicaSet.size()),
          () -> "they differ, or were not compared: " + standings);
    }
    switch (policy) {
      case SIBLINGS -> {
        EndChecks.siblings(first, writes.values());
        EndChecks.once(first, writes.values());
      }
      case LAST_WRITER_WINS -> EndChecks.latest(all, writes.values());
      case COUNTER -> EndChecks.sums(first, writes.values());
      case ADD_WINS -> {
        EndChecks.siblings(first, writes.values());
        EndChecks.adds(first, writes.values());
        EndChecks.once(first, writes.values());
      }
    }
  }
}

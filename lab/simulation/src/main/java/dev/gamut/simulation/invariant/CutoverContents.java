package dev.gamut.simulation.invariant;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.internal.Markers;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares the stored items of the source and the target of a conversion at its cutover. A store
/// may lag behind its log, so only replicas that have reached the cutover are read.
record CutoverContents(ReplicaStoreInspector replicas) {
  private static final long SKEW_MILLIS = 1_000;
  private static final Comparator<Item.Sibling> BY_VERSION =
      Comparator.comparing(Item.Sibling::version);

  /// The final state of a source partition.
  ///
  /// @param index the entry that confirmed its lock, if it has a replicated log
  /// @param writes all of its writes, if it is leaderless
  record Position(long index, Frontier writes) {}

  /// The cutover attempts in the stored [ReplicaMigrationProgress] of a replica.
  private record Attempts(long lockedFor, long openedFor) {}

  void check(Table source, Table target, Map<PartitionId, Position> positions) {

    long attempt = TableState.of(target).completeFromAttempt();
    try {
      Map<Key, Item> expected = new LinkedHashMap<>();
      for (PartitionDescriptor partition : source.partitions()) {
        Position position = Objects.requireNonNull(positions.get(partition.id()));
        MemoryStore store = finalSource(partition, attempt, position);
        if (store == null) {
          return;
        }
        expected.putAll(items(source, partition, store));
      }
      ItemConversion conversion = new ItemConversion(source.spec(), target.spec());
      for (PartitionDescriptor partition : target.partitions()) {
        for (NodeId node : partition.replicas()) {
          MemoryStore store = intactStore(node, partition);
          if (store != null && attempts(store, partition).openedFor() == attempt) {
            compare(conversion, partition, expected, items(target, partition, store));
          }
        }
      }
    } catch (MalformedException e) {
      throw new IllegalStateException("a record of table " + source.name() + " is malformed", e);
    }
  }

  private @Nullable MemoryStore finalSource(
      PartitionDescriptor partition, long attempt, Position position) throws MalformedException {
    for (NodeId node : partition.replicas()) {
      MemoryStore store = intactStore(node, partition);
      Bytes applied =
          store == null
              ? null
              : ReplicaStoreInspector.get(store, StoreKeys.position(partition.id()));
      if (store != null
          && applied != null
          && attempts(store, partition).lockedFor() == attempt
          && AppliedPosition.decode(applied).index() >= position.index()
          && FrontierGrowthInvariant.frontier(store, partition).coversAll(position.writes())) {
        return store;
      }
    }
    return null;
  }

  /// Returns null while the node is down or installs a snapshot.
  private @Nullable MemoryStore intactStore(NodeId node, PartitionDescriptor partition) {
    MemoryStore store = replicas.running(node, partition.id());
    return store == null
            || ReplicaStoreInspector.get(store, StoreKeys.installing(partition.id())) != null
        ? null
        : store;
  }

  private static Attempts attempts(MemoryStore store, PartitionDescriptor partition)
      throws MalformedException {
    Bytes record = ReplicaStoreInspector.get(store, StoreKeys.state(partition, "copy"));
    if (record == null) {
      return new Attempts(0, 0);
    }
    ByteReader in = new ByteReader(record.slice(1, record.length()));
    long lockedFor = in.varint();
    long _ = in.varint();
    return new Attempts(lockedFor, in.varint());
  }

  private static Map<Key, Item> items(Table table, PartitionDescriptor partition, MemoryStore store)
      throws MalformedException {
    Map<Key, Item> items = new LinkedHashMap<>();
    Bytes from = StoreKeys.itemsFrom(partition);
    for (Store.Entry entry :
        ReplicaStoreInspector.entries(store, from, StoreKeys.itemsTo(partition))) {
      Key key = Key.fromEncodedKey(table.spec().partitionBy(), StoreKeys.encodedKeyOf(entry.key()));
      items.put(key, Item.decode(entry.value()));
    }
    return items;
  }

  private void compare(
      ItemConversion conversion,
      PartitionDescriptor partition,
      Map<Key, Item> expected,
      Map<Key, Item> found) {
    Set<Key> keys = new LinkedHashSet<>(expected.keySet());
    keys.removeIf(key -> !partition.holds(key.encodedKey(conversion.to().partitionBy())));
    keys.addAll(found.keySet());
    for (Key key : keys) {
      List<Item.Sibling> wanted = values(conversion.from(), expected.get(key));
      List<Item.Sibling> copied = values(conversion.to(), found.get(key));
      Invariant.check(
          isCopy(conversion, wanted, copied),
          "cutover precondition: key %s of table '%s' has %s in the source and %s in the target",
          key,
          conversion.to().name(),
          wanted,
          copied);
    }
  }

  /// A target that retains one value has the latest one, unless that may have expired.
  private boolean isCopy(
      ItemConversion conversion, List<Item.Sibling> wanted, List<Item.Sibling> copied) {
    if (ItemConversion.counts(conversion.to())) {
      return numbers(wanted.stream().max(BY_VERSION).stream()).equals(numbers(copied.stream()));
    }
    long expiredMillis = conversion.from().strategy().ordersWrites() ? 0 : latestClockMillis();
    List<Item.Sibling> required =
        wanted.stream().filter(each -> each.deadlineMillis() > expiredMillis).toList();
    boolean isComplete =
        conversion.keepsAllValues()
            ? required.stream().allMatch(each -> contains(copied, each))
            : required.stream().max(BY_VERSION).stream()
                .allMatch(
                    latest ->
                        contains(copied, latest)
                            || copied.stream()
                                .anyMatch(each -> BY_VERSION.compare(each, latest) > 0));
    return isComplete
        && copied.stream()
            .allMatch(each -> contains(wanted, each) || each.deadlineMillis() <= expiredMillis);
  }

  /// Convergent replicas and the worker each expire values by their own clock.
  private long latestClockMillis() {
    SimulatedWorld world = replicas.machines().getFirst().world();
    return SKEW_MILLIS
        + world.machines().stream()
            .mapToLong(SimulatedMachine::shownMillis)
            .reduce(world.wallMillis(), Math::max);
  }

  private static boolean contains(List<Item.Sibling> values, Item.Sibling wanted) {
    return values.stream()
        .anyMatch(
            each ->
                each.value().equals(wanted.value())
                    && each.deadlineMillis() == wanted.deadlineMillis());
  }

  /// Returns the values that can become counters. The others are left over.
  private static List<BigDecimal> numbers(Stream<Item.Sibling> values) {
    return values
        .map(Item.Sibling::value)
        .filter(value -> value.kind() == Value.Kind.DOCUMENT && !value.expires())
        .map(value -> value.asText().strip())
        .filter(text -> text.matches("-?\\d.*"))
        .map(BigDecimal::new)
        .map(BigDecimal::stripTrailingZeros)
        .toList();
  }

  private static List<Item.Sibling> values(TableSpec table, @Nullable Item item) {
    if (item == null) {
      return List.of();
    }
    return switch (table.quorums().conflict()) {
      case COUNTER -> ConflictPolicy.COUNTER.shown(item).live();
      case ADD_WINS -> Markers.withoutOutdated(item).shown().live();
      case SIBLINGS, LAST_WRITER_WINS -> item.shown().live();
    };
  }
}

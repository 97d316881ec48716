package dev.gamut.simulation.invariant;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.internal.ReplicaOrigins;
import dev.gamut.node.statemachine.ConflictLedger;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.leaderless.state.Acceptor;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import dev.gamut.wire.NodeStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The replicas of a leaderless partition come to hold the same: equal frontiers without gaps,
/// equal items and no tombstone. Its handoff nodes come to hold nothing.
///
/// @param lossy whether disks may lose what they had synced, and replicas are written off
public record ConvergenceInvariant(ReplicaStoreInspector replicas, boolean lossy) {

  private record Home(NodeId node, Frontier seen, SortedMap<Bytes, Item> items) {}

  /// What still differs; null when nothing does.
  @Nullable
  public String difference(Table table) {
    for (PartitionDescriptor partition : table.partitions()) {
      if (partition.peers().move() != null) {
        return Text.format(
            "convergence: %s in %s has not ended", partition.peers().move(), partition.id());
      }
      Home first = null;
      for (NodeId node : partition.replicas()) {
        Home home = home(node, partition);
        if (home == null) {
          return "convergence: " + node + " is down";
        }
        String wrong = first == null ? unsettled(home, partition) : between(first, home, partition);
        if (wrong != null) {
          return "convergence: " + wrong;
        }
        first = first == null ? home : first;
      }
      String kept = kept(partition);
      if (kept != null) {
        return "convergence: " + kept;
      }
    }
    return null;
  }

  /// Returns how the replicas differ apart from garbage collection, or null.
  public @Nullable String disagreement(Table table) {
    return ReplicaStoreInspector.first(
        table,
        (partition, node) -> {
          Home first = home(partition.replicas().getFirst(), partition);
          Home other = home(node, partition);
          return first == null || other == null
              ? "a replica of " + partition.id() + " is down"
              : between(permanentValues(first), permanentValues(other), partition);
        });
  }

  /// Returns whether all replicas have the same live values, and no handoff node has any item.
  public boolean hasEqualValues(Table table) {
    return table.partitions().stream()
        .allMatch(partition -> kept(partition) == null && hasEqualValues(partition));
  }

  private boolean hasEqualValues(PartitionDescriptor partition) {
    Set<Map<Bytes, List<Item.Sibling>>> contents = new HashSet<>();
    for (NodeId node : partition.replicas()) {
      Home home = home(node, partition);
      if (home == null) {
        return false;
      }
      Map<Bytes, List<Item.Sibling>> values = new TreeMap<>();
      home.items().forEach((key, item) -> values.put(key, item.live()));
      values.values().removeIf(List::isEmpty);
      contents.add(values);
    }
    return contents.size() == 1;
  }

  private static Home permanentValues(Home home) {
    SortedMap<Bytes, Item> items = new TreeMap<>(home.items());
    items.replaceAll((_, item) -> new Item(item.at(Long.MAX_VALUE - 1).live(), Frontier.EMPTY));
    items.values().removeIf(Item::isNothing);
    return new Home(home.node(), home.seen(), items);
  }

  /// What a handoff node still holds.
  private @Nullable String kept(PartitionDescriptor partition) {
    for (NodeId node : partition.peers().fallbacks()) {
      Home fallback = home(node, partition);
      if (fallback == null) {
        return node + " is down";
      }
      if (!fallback.items().isEmpty()) {
        return Text.format(
            "%s, a fallback, still holds %s of %s", node, fallback.items(), partition.id());
      }
    }
    return null;
  }

  /// Which replica still keeps what it promised and accepted of keys; null for none.
  @Nullable
  public String uncollected(Table table) {
    return ReplicaStoreInspector.first(
        table,
        (partition, node) -> {
          Bytes from = StoreKeys.acceptor(partition, Bytes.EMPTY);
          int kept = entries(node, partition, from, StoreKeys.acceptorsTo(partition)).size();
          return kept == 0
              ? null
              : Text.format(
                  "collecting: %s keeps what it promised of %d keys of %s",
                  node, kept, partition.id());
        });
  }

  /// Below which round of ballots replicas have dropped what they promised and accepted; 0 for
  /// none.
  public long collectedBelow(Table table) {
    long highest = 0;
    for (PartitionDescriptor partition : table.partitions()) {
      Bytes key = StoreKeys.floor(partition);
      for (NodeId node : partition.replicas()) {
        for (Store.Entry entry : entries(node, partition, key, key.prefixEnd())) {
          highest = Math.max(highest, settledBelow(entry.value()));
        }
      }
    }
    return highest;
  }

  private static long settledBelow(Bytes record) {
    try {
      return Acceptor.collectedBelow(record);
    } catch (MalformedException e) {
      throw new IllegalStateException("a floor cannot be read", e);
    }
  }

  /// What replicas that are equal hold, by place.
  public SortedMap<Bytes, Item> held(Table table) {
    TreeMap<Bytes, Item> items = new TreeMap<>();
    for (PartitionDescriptor partition : table.partitions()) {
      Home home = home(partition.replicas().getFirst(), partition);
      if (home != null) {
        items.putAll(home.items());
      }
    }
    return items;
  }

  /// What the conflict ledgers of all nodes have, handoff nodes too.
  public Set<Item.Sibling> noted(Table table) {
    Set<Item.Sibling> noted = new HashSet<>();
    for (PartitionDescriptor partition : table.partitions()) {
      Bytes from = StoreKeys.conflict(partition, Long.MAX_VALUE - 1);
      Bytes to = StoreKeys.conflict(partition, 0);
      for (NodeId node : partition.participants()) {
        entries(node, partition, from, to)
            .forEach(entry -> noted.add(ConflictLedger.decode(entry).value().lost()));
      }
    }
    return noted;
  }

  private static @Nullable String unsettled(Home home, PartitionDescriptor partition) {
    if (!home.seen().equals(home.seen().bases())) {
      return Text.format("%s misses something of %s: %s", home.node(), partition.id(), home.seen());
    }
    for (Map.Entry<Bytes, Item> entry : home.items().entrySet()) {
      Item item = entry.getValue();
      if (!item.withoutTombstones(item.seen()).equals(item)) {
        return Text.format("%s keeps a tombstone of %s: %s", home.node(), entry.getKey(), item);
      }
    }
    return null;
  }

  private static @Nullable String between(Home one, Home other, PartitionDescriptor partition) {
    if (!one.seen().equals(other.seen())) {
      return Text.format(
          "%s has seen %s of %s, %s %s",
          one.node(), one.seen(), partition.id(), other.node(), other.seen());
    }
    if (one.items().equals(other.items())) {
      return null;
    }
    TreeMap<Bytes, Item> all = new TreeMap<>(other.items());
    all.putAll(one.items());
    for (Bytes encodedKey : all.keySet()) {
      Item mine = one.items().getOrDefault(encodedKey, Item.NOTHING);
      Item others = other.items().getOrDefault(encodedKey, Item.NOTHING);
      if (!mine.equals(others)) {
        return Text.format(
            "%s holds %s of %s, %s %s, and both have seen %s",
            one.node(), mine, encodedKey, other.node(), others, one.seen());
      }
    }
    return null;
  }

  private @Nullable Home home(NodeId node, PartitionDescriptor partition) {
    MemoryStore store = replicas.running(node, partition.id());
    if (store == null) {
      return null;
    }
    try {
      return read(node, partition, store);
    } catch (MalformedException e) {
      throw new IllegalStateException("a record of " + partition.id() + " cannot be read", e);
    }
  }

  private Home read(NodeId node, PartitionDescriptor partition, MemoryStore store)
      throws MalformedException {
    Bytes known = ReplicaStoreInspector.get(store, LeaderlessStateMachine.seenKey(partition));
    Frontier seen = known == null ? Frontier.EMPTY : Frontier.read(new ByteReader(known));
    TreeMap<Bytes, Item> items = new TreeMap<>();
    Bytes from = StoreKeys.itemsFrom(partition);
    for (Store.Entry entry :
        ReplicaStoreInspector.entries(store, from, StoreKeys.itemsTo(partition))) {
      Item item = Item.decode(entry.value()).strip(seen.bases());
      item = item.strip(lost(item.context(), partition));
      if (!item.isNothing()) {
        items.put(StoreKeys.encodedKeyOf(entry.key()), item);
      }
    }
    return new Home(node, seen, items);
  }

  /// What a context may say and some replicas have never heard: that dots are superseded which were
  /// lost with a replica that was written off, and are in no item.
  private Frontier lost(Frontier context, PartitionDescriptor partition) {
    Frontier lost = Frontier.EMPTY;
    for (long origin :
        lossy ? ReplicaOrigins.ownedBy(partition.peers().former(), context) : List.<Long>of()) {
      lost = lost.join(Frontier.ofRange(origin, 1, context.last(origin)));
    }
    return lost;
  }

  private List<Store.Entry> entries(
      NodeId node, PartitionDescriptor partition, Bytes from, @Nullable Bytes to) {
    return replicas.entries(node, partition.id(), from, to);
  }

  /// Which replica has not compared with which other; null for none.
  ///
  /// @param told by each node of its replicas
  public static @Nullable String uncompared(
      Table table, Map<NodeId, List<NodeStatus.ReplicaStatus>> told, long withinMillis) {
    return ReplicaStoreInspector.first(
        table,
        (partition, home) -> {
          for (NodeId other : partition.replicas()) {
            long ago = ago(told.getOrDefault(home, List.of()), partition, other);
            if (!home.equals(other) && (ago < 0 || ago > withinMillis)) {
              return Text.format(
                  "anti-entropy: %s compared %s with %s %d ms ago",
                  home, partition.id(), other, ago);
            }
          }
          return null;
        });
  }

  private static long ago(
      List<NodeStatus.ReplicaStatus> replicas, PartitionDescriptor partition, NodeId other) {
    for (NodeStatus.ReplicaStatus replica : replicas) {
      if (replica.partition().equals(partition.id())) {
        for (NodeStatus.PeerStatus peer : replica.peers()) {
          if (peer.node().equals(other)) {
            return peer.compared().agoMillis();
          }
        }
      }
    }
    return -1;
  }
}

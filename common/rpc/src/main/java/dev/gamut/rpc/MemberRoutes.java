package dev.gamut.rpc;

import dev.gamut.base.NodeId;
import dev.gamut.io.Connection;
import dev.gamut.model.Catalog;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Tracks which member has each address, and which addresses can relay a connection to a member
/// whose own address does not work: the seeds, and the members that were reached directly.
final class MemberRoutes {
  private final Map<String, NodeId> members = new HashMap<>();

  /// The addresses that can relay a connection, with the most recently reached one first.
  private final SequencedSet<String> relays = new LinkedHashSet<>();

  private @Nullable UUID cluster;
  private long instance;

  void update(Catalog catalog, List<String> seeds) {
    cluster = catalog.cluster();
    instance = catalog.instance();
    members.clear();
    catalog.members().forEach(member -> members.put(member.address(), member.id()));
    relays.removeIf(address -> !members.containsKey(address) && !seeds.contains(address));
    relays.addAll(seeds);
  }

  void reachedDirectly(String address) {
    relays.addFirst(address);
  }

  /// Returns the member that has an address, or null if none is known.
  @Nullable NodeId memberAt(String address) {
    return members.get(address);
  }

  /// Returns the identity of the member that a connection to `address` must reach, directly or
  /// through `relay`. Returns null if no member is known to have that address.
  Connection.@Nullable Destination destination(String address, @Nullable String relay) {
    NodeId node = members.get(address);
    return node == null || cluster == null
        ? null
        : new Connection.Destination(cluster, instance, node, () -> relay);
  }

  /// Returns the relay for an attempt to reach a member, or null if there is none.
  ///
  /// @param turn the number of attempts through relays that have failed
  @Nullable String relay(String target, int turn) {
    List<String> others = relays.stream().filter(each -> !each.equals(target)).toList();
    return others.isEmpty() ? null : others.get(Math.floorMod(turn, others.size()));
  }
}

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

/// The member at each address, and the relays through which to reach a member whose own address
/// does not work: the seeds, and the members that were reached directly.
final class MemberRoutes {
  private final Map<String, NodeId> members = new HashMap<>();

  /// The latest success comes first.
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

  /// Returns null for an address that is not known to be a member's.
  @Nullable NodeId memberAt(String address) {
    return members.get(address);
  }

  /// Returns null for an address that is not known to be a member's.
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

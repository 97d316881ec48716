package dev.gamut.simulation.cluster;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.node.environment.ClusterBootstrapPolicy;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// What an operator chooses for the next start of each simulated node.
final class SimulatedStartupOptions {
  private final Set<NodeId> served = new TreeSet<>();
  private final Map<NodeId, ClusterVersion> installed = new TreeMap<>();

  void hasServed(NodeId node) {
    served.add(node);
  }

  /// An operator knows when a cluster is new. From then on an empty disk is a replaced one.
  ClusterBootstrapPolicy bootstrap(NodeId node) {
    return served.contains(node)
        ? ClusterBootstrapPolicy.NEW_DISK
        : ClusterBootstrapPolicy.NEW_CLUSTER;
  }

  /// Sets the cluster version that a node announces from its next start on.
  void install(NodeId node, ClusterVersion version) {
    installed.put(node, version);
  }

  ClusterVersion version(NodeId node) {
    return installed.getOrDefault(node, ClusterVersion.LATEST);
  }
}

package dev.gamut.client;

import dev.gamut.base.Invariant;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The configuration of an [EmbeddedCluster]. Immutable and thread-safe.
///
/// An in-memory node uses up to 192 MiB of heap for its journal (write-ahead log), in addition to
/// its data. A node on disk reuses its ports after a restart. A directory that contains other
/// files, or a cluster of another size, causes a [java.io.UncheckedIOException]. A node that
/// detects an internal error logs it and stops, without terminating the JVM.
///
/// @param nodeCount the number of nodes, 1 to 7; three nodes tolerate the failure of one
/// @param directory the data directory, with one subdirectory per node; null to store data in
///   memory until the cluster is closed
/// @param http whether the nodes also open their HTTP and gRPC port, which adds about a second to
///   startup
/// @param sites the sites among which the nodes are divided, in order; empty for a single site
public record EmbeddedConfig(
    int nodeCount, @Nullable Path directory, boolean http, List<String> sites) {
  private static final int NODES_MAX = 7;

  /// Creates a configuration.
  ///
  /// @throws IllegalArgumentException if the node count is out of range, there are more sites than
  ///   nodes, or a site name is repeated
  public EmbeddedConfig {
    Invariant.require(
        nodeCount >= 1 && nodeCount <= NODES_MAX,
        "an embedded cluster must have 1 to %d nodes, not %d",
        NODES_MAX,
        nodeCount);
    sites = Invariant.requireAllGiven(sites, "sites");
    Invariant.require(
        sites.size() <= nodeCount && Set.copyOf(sites).size() == sites.size(),
        "%d nodes cannot be divided among the sites %s",
        nodeCount,
        sites);
  }

  /// Creates a configuration without sites.
  public EmbeddedConfig(int nodeCount, @Nullable Path directory, boolean http) {
    this(nodeCount, directory, http, List.of());
  }

  /// Returns the configuration of a single node that stores its data in memory.
  public static EmbeddedConfig inMemory() {
    return new EmbeddedConfig(1, null, false);
  }

  /// Returns the configuration of a single node that stores its data in a directory, which is
  /// created if necessary. An existing cluster in that directory is reopened with its data if it
  /// has the same number of nodes.
  public static EmbeddedConfig onDisk(Path directory) {
    return new EmbeddedConfig(1, Invariant.requireGiven(directory, "directory"), false);
  }

  /// Returns a copy of this configuration with the given number of nodes, 1 to 7.
  public EmbeddedConfig withNodes(int count) {
    return new EmbeddedConfig(count, directory, http, sites);
  }

  /// Returns a copy of this configuration in which each node opens its HTTP and gRPC port.
  public EmbeddedConfig withHttp() {
    return new EmbeddedConfig(nodeCount, directory, true, sites);
  }

  /// Returns a copy of this configuration that divides the nodes among the given sites, in order.
  /// With six nodes and two sites, the first three nodes are in the first site. The node count is
  /// raised if necessary, so that each site has at least one node.
  public EmbeddedConfig withSites(String... names) {
    List<String> given =
        Invariant.requireAllGiven(Arrays.asList(Invariant.requireGiven(names, "names")), "names");
    return new EmbeddedConfig(Math.max(nodeCount, given.size()), directory, http, given);
  }
}

package dev.gamut.node.environment;

/// Tells a node with an empty disk whether it may create a new cluster. Three or more empty nodes
/// are a majority of the catalog's voters, so if they lost their disks, the catalog is lost anyway.
/// But one or two nodes may have founded a cluster that has grown since, and the other nodes may be
/// down. So they do not create a cluster merely because their disks are empty.
public enum ClusterBootstrapPolicy {
  /// The operator has specified that the cluster is new.
  NEW_CLUSTER,
  /// The node started without a data directory, as on a new host. It assumes that the cluster is
  /// new, unless it is contacted by a node that is not one of the cluster's initial nodes.
  NEW_HOST,
  /// The data directory existed but was empty, as after a disk replacement. The other nodes have
  /// the catalog.
  NEW_DISK
}

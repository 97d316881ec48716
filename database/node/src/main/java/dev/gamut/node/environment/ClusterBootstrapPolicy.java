package dev.gamut.node.environment;

/// Tells a node with an empty disk whether it may create a new cluster. Three or more empty nodes
/// are a majority of the catalog's voters, so if they lost their disks, the catalog is lost anyway.
/// But one or two nodes may have founded a cluster that has grown since, and the other nodes may be
/// down. So they do not create a cluster merely because their disks are empty.
public enum ClusterBootstrapPolicy {
  /// The operator has specified that the cluster is new.
  NEW_CLUSTER,
  /// There was no data directory, as on a new host. The cluster is new unless a node that joined
  /// later makes contact.
  NEW_HOST,
  /// The data directory existed but was empty, as after a disk replacement. The other nodes have
  /// the catalog.
  NEW_DISK
}

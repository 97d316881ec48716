package dev.gamut.node.request;

/// The operating mode of a node, which determines the requests that its `RequestChain` serves.
/// Degraded modes are states of the same chain, so that a mode change cannot lose one of its
/// checks. (etcd once rebuilt its chain for a full disk without the authorization stage.)
public enum NodeOperatingMode {
  /// All requests are served.
  NORMAL("serving"),
  /// All requests are served, some by other nodes, while local replicas recover lost data.
  CATCHING_UP("catching up"),
  /// The disk is full. Reads and deletes are served, but writes that need disk space are rejected.
  FULL("read-only, disk full"),
  /// Like [#FULL], but the journal cannot create or write a file for another reason.
  UNWRITABLE("read-only, journal I/O error"),
  /// Both [#CATCHING_UP] and either [#FULL] or [#UNWRITABLE].
  CATCHING_UP_READ_ONLY("catching up, read-only"),

  /// The only replica of the catalog is damaged, so no table can be served.
  CATALOG_QUARANTINED("catalog quarantined"),

  /// The cluster has declared the node lost. Its catalog and replicas are no longer updated, and
  /// what it stores is discarded, so it serves nothing.
  LOST("declared lost"),

  /// The node is loading its state and does not serve tables yet.
  RECOVERING("recovering"),
  /// The node is shutting down and rejects new requests, except those that read its own state.
  DRAINING("draining");

  private final String label;

  NodeOperatingMode(String label) {
    this.label = label;
  }

  public String label() {
    return label;
  }

  /// Returns whether the node rejects writes that need disk space.
  public boolean isReadOnly() {
    return this == FULL || this == UNWRITABLE || this == CATCHING_UP_READ_ONLY;
  }
}

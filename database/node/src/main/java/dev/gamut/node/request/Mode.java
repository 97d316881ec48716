package dev.gamut.node.request;

/// The state of a node's request chain. Degraded modes are states of the same chain, so that no
/// stage of it can be lost on the way (etcd once rebuilt its chain for a full disk without the
/// stage that checks who asks).
public enum Mode {
  /// Everything is served.
  NORMAL("serving"),
  /// Everything is served, for some of it by other nodes: replicas here recover what they lost.
  CATCHING_UP("catching up"),
  /// The disk is full: deletes and reads are served, writes that need room are not.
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

  /// The node reads its state back and serves nothing yet.
  RECOVERING("recovering"),
  /// The node is about to stop: nothing new is begun.
  DRAINING("draining");

  private final String label;

  Mode(String label) {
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

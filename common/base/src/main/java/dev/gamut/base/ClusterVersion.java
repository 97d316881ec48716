package dev.gamut.base;

/// The newest release whose formats all nodes of a cluster support. The catalog stores it, and it
/// never decreases.
///
/// A node writes or sends a format only once the cluster version includes it. It always accepts
/// every format that it knows, because nodes learn of a new version at different times. The
/// ordinals are stored and sent.
public enum ClusterVersion {
  /// The oldest release that can run in a cluster with this one.
  V0_5("0.5.0"),
  V0_6("0.6.0");

  /// The version of this release.
  public static final ClusterVersion LATEST = V0_6;

  private final String release;

  ClusterVersion(String release) {
    this.release = release;
  }

  /// Returns the first release that supports this version.
  public String release() {
    return release;
  }

  /// Returns the cause and remedy for a node that does not support this version.
  public String rejectionOf(NodeId node) {
    return Text.format(
        "%s runs a release before %s and is rejected: %s",
        node,
        release,
        this == V0_5
            ? "install 0.5.0 on every node first, or stop all nodes and upgrade them together"
            : "upgrade it");
  }

  /// Returns the name of the status figure by which the peers of such a node report it.
  public String rejectionFigure(NodeId node) {
    return "rejected_" + node + "_before_" + release.replace('.', '_');
  }

  /// Returns whether the formats of the given version may be used.
  public boolean isAtLeast(ClusterVersion other) {
    return compareTo(other) >= 0;
  }

  public void write(ByteWriter out) {
    out.u8(ordinal());
  }

  public static ClusterVersion read(ByteReader in) throws MalformedException {
    return in.constant("cluster version", values());
  }
}

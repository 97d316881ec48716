package dev.gamut.model;

import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;

/// The replication strategy of a table, with the properties that clients and tools depend on. The
/// implementations are in `dev.gamut.node.strategy`.
public enum StrategyKind {
  /// No replication. Data is durable on one node and is lost if that node is lost.
  LOCAL(0),
  /// Raft consensus. Operations are linearizable per key, and a write is durable on a majority
  /// before it is acknowledged.
  CONSENSUS(1),
  /// Single-leader replication. One replica orders the writes and the others follow. The table's
  /// [Acknowledgement] specifies how many must have a write before it is acknowledged.
  SINGLE_LEADER(2),
  /// Multi-leader replication. Each site accepts writes with a quorum of its own replicas and
  /// exchanges them with the other sites, so it remains writable during a network partition.
  MULTI_LEADER(3),
  /// Leaderless replication with quorums. Depending on its quorums, the table remains writable as
  /// long as one replica is reachable.
  LEADERLESS(4);

  private final int code;

  StrategyKind(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  /// Returns whether a partition can have more than one replica.
  public boolean isReplicated() {
    return this != LOCAL;
  }

  /// Returns whether the writes of a partition are totally ordered. If so, a key has a single
  /// value, and all dots have the same origin.
  public boolean ordersWrites() {
    return !hasQuorums();
  }

  /// Returns whether the number of replicas can be changed in place. It cannot where quorums depend
  /// on it, or for a local table, which has only one.
  public boolean canBeResized() {
    return this == CONSENSUS || this == SINGLE_LEADER;
  }

  /// Returns whether tables and requests specify how many replicas must respond.
  public boolean hasQuorums() {
    return this == LEADERLESS || this == MULTI_LEADER;
  }

  /// Returns whether each site has its own replicas, among which its quorums are counted.
  public boolean isOfSites() {
    return this == MULTI_LEADER;
  }

  /// Returns the name used on the command line and in JSON, such as `single-leader`.
  public String label() {
    return Text.label(this);
  }

  /// The strategy of that [#label].
  static StrategyKind labelled(String label) {
    return valueOf(Text.asciiUpperCase(label).replace('-', '_'));
  }

  public static StrategyKind of(int code) throws MalformedException {
    for (StrategyKind kind : values()) {
      if (kind.code == code) {
        return kind;
      }
    }
    throw new MalformedException("unknown strategy " + code);
  }
}

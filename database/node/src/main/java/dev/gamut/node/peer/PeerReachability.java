package dev.gamut.node.peer;

import dev.gamut.base.NodeId;
import dev.gamut.model.Member;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Tells one event loop which peers are reachable, and which its replicas may exchange messages
/// with. It is a copy of the verdicts of the [FailureDetector] and of
/// [dev.gamut.node.recovery.PeerAdmission].
public final class PeerReachability {
  /// For this long after startup, a peer that has not made contact yet counts as reachable, so that
  /// distant peers have time to connect.
  private static final long FIRST_CONTACT_NANOS = 5_000_000_000L;

  private final Map<NodeId, Boolean> alive = new HashMap<>();
  private final Set<NodeId> admitted = new HashSet<>();

  private List<Member> members = List.of();

  public void setMembers(List<Member> members) {
    this.members = members;
  }

  /// Returns the members of the cluster with their sites, as the catalog lists them.
  public List<Member> members() {
    return members;
  }

  public void set(NodeId peer, boolean isAlive) {
    alive.put(peer, isAlive);
  }

  /// Returns whether a peer has stopped, or has been unresponsive for an election timeout.
  public boolean isUnreachable(NodeId peer, long uptimeNanos) {
    return !alive.getOrDefault(peer, uptimeNanos < FIRST_CONTACT_NANOS);
  }

  public void setAdmitted(NodeId peer, boolean isAdmitted) {
    if (isAdmitted) {
      admitted.add(peer);
    } else {
      admitted.remove(peer);
    }
  }

  /// Returns whether replicas may exchange messages with a peer.
  public boolean isAdmitted(NodeId peer) {
    return admitted.contains(peer);
  }
}

package dev.gamut.server.discovery;

import dev.gamut.base.NodeId;
import dev.gamut.wire.frame.Hello;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/// The members whose place this process may take: those that the cluster has dialed here, and those
/// that it has added itself. Having a member's address in its settings is not enough, because they
/// may have been copied from a node that is only restarting. Nor is reaching itself at that
/// address, because a cloned host can resolve the name differently. Thread-safe.
final class AddressClaims {
  private record Claim(UUID cluster, long node) {}

  private final Set<Claim> claims = ConcurrentHashMap.newKeySet();

  /// Observes an authenticated handshake.
  void called(Hello hello) {
    if (hello.role() == Hello.ConnectionRole.PEER && hello.membership().hasServed()) {
      claims.add(new Claim(hello.cluster(), hello.target()));
    }
  }

  /// Records that this process asks to join under an id.
  void requested(UUID cluster, NodeId node) {
    claims.add(new Claim(cluster, node.value()));
  }

  boolean isEmpty() {
    return claims.isEmpty();
  }

  boolean contains(UUID cluster, NodeId node) {
    return claims.contains(new Claim(cluster, node.value()));
  }
}

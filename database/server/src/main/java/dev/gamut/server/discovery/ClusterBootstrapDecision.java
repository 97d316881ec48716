package dev.gamut.server.discovery;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.iosystem.network.UninitializedPort.Probe;
import dev.gamut.iosystem.network.UninitializedPort.State;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.wire.frame.ClusterMembership;
import dev.gamut.wire.frame.Hello;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Decides whether the seeds create a new cluster.
///
/// The first seed in sorted order chooses a cluster id once all seeds have reported, for
/// [#QUIET_NANOS], that they are empty and have the same seeds. It then starts as n1 and dials the
/// others, which adopt the id from its handshake. Any sign of an existing cluster rules this out
/// for the life of the process. Thread-safe.
///
/// A second cluster therefore requires that all of at least three seeds lose their disks while no
/// other member can reach them, which includes members with stale DNS answers. Its id then differs,
/// so the surviving members reject it.
final class ClusterBootstrapDecision {
  /// Long enough for surviving members that are not seeds to redial.
  static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(8);

  /// Fewer empty seeds are not a majority of a cluster that has grown since.
  private static final int SEEDS_MIN = 3;

  private static final int SEEDS_TEXT_LENGTH_MAX = 400;

  private final String self;
  private final int httpPort;
  private final List<String> seeds;
  private final boolean wasRemoved;
  private final boolean isAllowed;

  private final Map<String, Integer> httpPorts = new HashMap<>();
  private boolean hasSeenNode;
  private boolean wasCalledByMember;
  private @Nullable UUID invitation;
  private @Nullable Long quietSinceNanos;

  /// @param seeds sorted
  /// @param isNewCluster whether the operator has stated that the cluster is new
  /// @param wasRemoved whether this data directory shows that a cluster exists
  ClusterBootstrapDecision(
      String self, int httpPort, List<String> seeds, boolean isNewCluster, boolean wasRemoved) {
    this.self = self;
    this.httpPort = httpPort;
    httpPorts.put(self, httpPort);
    this.seeds = List.copyOf(seeds);
    this.wasRemoved = wasRemoved;
    isAllowed =
        seeds.contains(self) && (isNewCluster || (seeds.size() >= SEEDS_MIN && !wasRemoved));
  }

  /// Observes an authenticated handshake, and returns this node's status for the caller.
  synchronized String called(Hello hello) {
    if (hello.role() == Hello.ConnectionRole.PEER) {
      hasSeenNode = true;
      if (hello.membership().hasServed()) {
        wasCalledByMember = true;
      } else if (isInvitation(hello)) {
        invitation = hello.cluster();
      }
    }
    return isAllowed && !hasSeenNode
        ? readyStatus(self) + httpPort
        : self + " is waiting to join a cluster";
  }

  private boolean isInvitation(Hello hello) {
    ClusterMembership members = hello.membership();
    List<NodeId> ids = IntStream.rangeClosed(1, seeds.size()).mapToObj(NodeId::new).toList();
    return isAllowed && hello.target() == seeds.indexOf(self) + 1 && members.all().equals(ids);
  }

  /// Other releases parse this text, which is followed by the port, so it must not change.
  private String readyStatus(String seed) {
    String list = String.join(",", seeds);
    return seed
        + " is waiting to create a cluster with the seeds "
        + (list.length() <= SEEDS_TEXT_LENGTH_MAX ? list : Text.format("#%08x", list.hashCode()))
        + ", and has HTTP port ";
  }

  /// Returns this node's identity in a new cluster, or null if there is none yet.
  ///
  /// @param probes the state of every seed
  synchronized @Nullable DiscoveryResult decide(Map<String, Probe> probes, long nowNanos) {
    hasSeenNode |= probes.values().stream().anyMatch(probe -> probe.state() == State.MEMBER);
    seeds.stream()
        .filter(seed -> isReady(seed, probes))
        .forEach(seed -> httpPorts.put(seed, httpPortIfReady(seed, probes)));
    // An invitation from a reused IP address may be meant for a node of another cluster.
    UUID invited = invitation;
    if (invited != null
        && !wasCalledByMember
        && probes.values().stream().anyMatch(probe -> invited.equals(probe.cluster()))) {
      return identity(invited.getLeastSignificantBits());
    }
    if (!isAllowed || hasSeenNode || !seeds.stream().allMatch(seed -> isReady(seed, probes))) {
      quietSinceNanos = null;
      return null;
    }
    if (quietSinceNanos == null) {
      quietSinceNanos = nowNanos;
    }
    return self.equals(seeds.getFirst()) && nowNanos - quietSinceNanos >= QUIET_NANOS
        ? identity(DiscoveryResult.randomClusterId())
        : null;
  }

  /// A seed that has restarted since the others were ready must assume that their ports are laid
  /// out like its own.
  private DiscoveryResult identity(long cluster) {
    int offset = httpPort - DiscoveryResult.port(self);
    List<MemberAddress> members = new ArrayList<>();
    for (String seed : seeds) {
      int port =
          httpPorts.getOrDefault(
              seed, Math.clamp((long) DiscoveryResult.port(seed) + offset, 1, 0xffff));
      members.add(DiscoveryResult.member(new NodeId(members.size() + 1), seed, port));
    }
    return new DiscoveryResult(
        DiscoveryResult.Kind.CREATED, cluster, new NodeId(seeds.indexOf(self) + 1), members);
  }

  /// Returns whether a seed has agreed to create a cluster with this node's seeds.
  boolean isReady(String seed, Map<String, Probe> probes) {
    return httpPortIfReady(seed, probes) > 0;
  }

  private int httpPortIfReady(String seed, Map<String, Probe> probes) {
    Probe probe = probes.get(seed);
    State empty = seed.equals(self) ? State.SELF : State.UNINITIALIZED;
    String prefix = readyStatus(seed);
    if (probe == null || probe.state() != empty || !probe.text().startsWith(prefix)) {
      return 0;
    }
    String port = probe.text().substring(prefix.length());
    return port.matches("[0-9]{1,5}") ? Integer.parseInt(port) : 0;
  }

  /// Explains the conditions under which this node creates a cluster.
  synchronized String help() {
    if (hasSeenNode) {
      return "a cluster exists, so this node does not create one; start a majority of its nodes,"
          + " and make sure that --seeds includes one of them";
    }
    if (wasRemoved && !isAllowed) {
      return "this node was removed from a cluster, so it only joins one: correct --seeds";
    }
    if (!seeds.contains(self)) {
      return self + " is not one of the seeds, so it can only join a running cluster";
    }
    return isAllowed
        ? "a new cluster is created when all seeds are running with the same --seeds"
        : "to create a cluster with fewer than three seeds, start them once with --new-cluster";
  }
}

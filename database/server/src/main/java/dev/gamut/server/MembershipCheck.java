package dev.gamut.server;

import dev.gamut.base.LogLine;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.io.Clock;
import dev.gamut.io.Loop;
import dev.gamut.iosystem.RealNodeIo;
import dev.gamut.iosystem.loop.FatalHandler;
import dev.gamut.iosystem.network.PeerNetwork.PeerEvents;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.node.Node;
import dev.gamut.node.NodeRemovedException;
import dev.gamut.node.request.NodeOperatingMode;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.discovery.DiscoveryResult;
import dev.gamut.wire.frame.ClusterMembership;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps nodes from serving side by side whose configurations name different nodes: each side could
/// have a majority of those that it names. Such nodes make no connection to each other
/// ([dev.gamut.wire.frame.NodeIdentity]), and so never count in each other's majorities; a new
/// cluster needs all of its nodes, and so does not begin. Beyond that,
///
/// - once a node has served, its configuration does not say any more which nodes there are: the
///   catalog does, and the node keeps a copy of that ([MembershipFile]);
/// - a node ends when one that it does not name, and that has served, counts it in: all nodes took
///   part when that cluster began, this one too.
///
/// See [ClusterMembership]. On the node's first loop; one other thread at a time writes the copy.
final class MembershipCheck implements PeerEvents {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipCheck.class);
  private static final long LOOK_NANOS = 100_000_000L;

  private final NodeConfig config;
  private final Loop loop;
  private final Clock clock;
  private final FatalHandler fatal;
  private final @Nullable Path directory;
  private final @Nullable MembershipFile file;
  private final Set<String> told = new HashSet<>();

  /// Without founders until the node has served.
  private volatile MembershipFile.Content known;

  private volatile boolean hasReachedPeer;
  private volatile long instance;
  private long storedInstance;

  MembershipCheck(ServerNodeSetup setup, RealNodeIo world) throws IOException {
    config = setup.config();
    directory = setup.storage().directory();
    loop = world.loops().getFirst();
    clock = world.clock();
    fatal = setup.fatal();
    storedInstance = directory == null ? 0 : NodeIdentityFile.instance(directory);
    instance = storedInstance;
    file = directory == null ? null : new MembershipFile(directory);
    MembershipFile.Content kept = file == null ? null : file.read();
    known =
        kept != null
            ? kept
            : new MembershipFile.Content(
                List.of(),
                MembershipFile.of(config.members().stream().map(member -> member.id()).toList()),
                null);
  }

  /// The nodes with which this one began to serve, or those of its configuration.
  ///
  /// @param configured says where they are
  static List<Member> founders(@Nullable Path directory, List<Member> configured)
      throws IOException {
    MembershipFile.Content kept = directory == null ? null : new MembershipFile(directory).read();
    if (kept == null || kept.founders().isEmpty()) {
      return configured;
    }
    List<Member> founders = new ArrayList<>();
    for (NodeId node : kept.founders()) {
      founders.add(
          configured.stream()
              .filter(member -> member.id().equals(node))
              .findFirst()
              .orElseGet(() -> new Member(node, "", "")));
    }
    return founders;
  }

  /// Records that the members of a node that has joined come from the catalog. Otherwise the lists
  /// of nodes that join concurrently would look like conflicting configurations.
  ///
  /// The second node needs no record. It must not claim to have served, because the first would
  /// take that for a dispute if it had crashed before recording the join.
  static void recordJoin(Path directory, DiscoveryResult identity) throws IOException {
    List<NodeId> nodes = identity.members().stream().map(MemberAddress::id).toList();
    if (identity.kind() == DiscoveryResult.Kind.JOINED && nodes.size() > 2) {
      ClusterMembership now = MembershipFile.of(nodes).with(ClusterMembership.Standing.CHANGED);
      new MembershipFile(directory).write(new MembershipFile.Content(List.of(), now, null));
    }
  }

  /// Nodes have joined or left, or moved.
  void follow(Catalog catalog) {
    if (catalog.instance() != 0 && catalog.instance() != storedInstance) {
      instance = catalog.instance();
      storeInstance();
    }
    if (catalog.hasOtherMembers()) {
      ClusterMembership now = MembershipFile.of(ids(catalog)).changed(catalog.nextNode());
      if (!now.equals(known.now())) {
        known = known.with(now);
        keepSoon();
      }
    }
  }

  /// Blocks the loop once, so that the data format is raised before replicas use the new version.
  private void storeInstance() {
    try {
      if (directory != null) {
        NodeIdentityFile.write(config, config.loops(), instance);
      }
      storedInstance = instance;
    } catch (IOException e) {
      LOG.error(LogLine.of("members-not-written", "reason", e.getMessage()));
    }
  }

  /// Returns the instance id of the cluster, or 0 if it is not known yet; from any thread.
  long instance() {
    return instance;
  }

  private void keepSoon() {
    if (file != null) {
      Thread.ofVirtual().name("members").start(this::keep);
    }
  }

  /// Of several threads the last one writes what is known last.
  private synchronized boolean keep() {
    try {
      if (file != null) {
        file.write(known);
      }
      return true;
    } catch (IOException e) {
      LOG.error(LogLine.of("members-not-written", "reason", e.getMessage()));
      return false;
    }
  }

  private static List<NodeId> ids(Catalog catalog) {
    return catalog.members().stream().map(Member::id).toList();
  }

  /// Returns whether this process has had a connection to another node; from any thread.
  boolean hasReachedPeer() {
    return hasReachedPeer;
  }

  /// Which nodes there are for this one; from any thread.
  ClusterMembership ours() {
    return known.now();
  }

  /// Notes the members once the node serves as one of them. One that is stopped before has not, and
  /// its configuration may still be corrected.
  void awaitServing(Node node) {
    String mode = node.mode();
    if (mode.equals(NodeOperatingMode.DRAINING.label())) {
      return;
    }
    if (mode.equals(NodeOperatingMode.RECOVERING.label())) {
      loop.schedule(clock.monotonicNanos() + LOOK_NANOS, () -> awaitServing(node));
      return;
    }
    if (known.founders().isEmpty()) {
      ClusterMembership configured = known.now();
      List<NodeId> founders = ids(node.catalog());
      ClusterMembership founded =
          MembershipFile.of(founders).with(ClusterMembership.Standing.FOUNDED);
      boolean isChanged = configured.standing() == ClusterMembership.Standing.CHANGED;
      known = new MembershipFile.Content(founders, isChanged ? configured : founded, null);
      Thread.ofVirtual()
          .name("members")
          .start(() -> served(isChanged || configured.isOfSameNodes(founded) ? null : configured));
    }
  }

  /// @param wrong what the configuration names, if that is not what an earlier release had served
  ///   with
  private void served(@Nullable ClusterMembership wrong) {
    if (!keep()) {
      return;
    }
    try {
      if (directory != null) {
        BootstrapFile.delete(directory);
      }
    } catch (IOException e) {
      LOG.error(LogLine.of("begin-not-deleted", "reason", e.getMessage()));
    }
    if (wrong != null) {
      fatal.fatal(
          "members",
          new IllegalStateException(
              Text.format(
                  "'nodes' names %s, but this node has served in a cluster of %s: put them back"
                      + " (host and ports may change)",
                  wrong, ours())));
    }
  }

  @Override
  public void reachable(NodeId peer, boolean reachable) {
    hasReachedPeer = true;
    LOG.info(LogLine.of(reachable ? "peer-reachable" : "peer-unreachable", "peer", peer));
  }

  @Override
  public void membersDiffer(NodeId peer, ClusterMembership theirs, String text) {
    if (told.add(text)) {
      LOG.error(LogLine.of("members-differ", "peer", peer, "reason", text));
    }
    boolean mayKnowLess = ours().standing() == ClusterMembership.Standing.CHANGED;
    if (theirs.hasServed() && !mayKnowLess && !ours().names(peer)) {
      end(text);
    }
  }

  @Override
  public void removed(String text) {
    fatal.fatal("members", new NodeRemovedException(text));
  }

  @Override
  public void identityInUse(NodeId node, String text) {
    LOG.error(LogLine.of("identity-in-use", "node", node, "reason", text));
  }

  /// The node must not start again as it is.
  private void end(String dispute) {
    known = new MembershipFile.Content(known.founders(), known.now(), dispute);
    boolean _ = keep();
    fatal.fatal("members", new IllegalStateException(dispute));
  }
}

package dev.gamut.wire.frame;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.wire.frame.HandshakeResponse.Refused;
import dev.gamut.wire.frame.HandshakeResponse.Welcome;
import dev.gamut.wire.frame.Hello.ConnectionRole;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Identifies a node in handshakes, and validates the identity of the other end. Two clusters that
/// share a host name, or two nodes that share a number, must never exchange messages, because each
/// would accept the other's votes and entries.
///
/// @param incarnation chosen at random at each start of the process; never 0
/// @param payloadSizeMax the largest payload that this node accepts from a client
/// @param membership the node's current view of the members
/// @param instance the instance ID of its cluster; 0 until the node knows it
public record NodeIdentity(
    UUID cluster,
    NodeId node,
    long incarnation,
    ProtocolVersionRange versions,
    int payloadSizeMax,
    String software,
    Supplier<ClusterMembership> membership,
    LongSupplier instance) {
  /// The default payload limit of a frame, in bytes.
  public static final int DEFAULT_PAYLOAD_SIZE_MAX = 4 << 20;

  /// The largest payload that peers and clients accept from a node. Replicas limit siblings
  /// independently, so a merged item can be many times larger than any request.
  public static final int NODE_PAYLOAD_SIZE_MAX = 1 << 30;

  public NodeIdentity {
    Invariant.require(!cluster.equals(Hello.ANY_CLUSTER), "a node without a cluster");
    Invariant.require(incarnation != 0, "a node without an incarnation");
    Invariant.require(
        payloadSizeMax >= Hello.HANDSHAKE_SIZE_MAX, "payload limit too small: %d", payloadSizeMax);
  }

  /// Creates an identity that does not report the members.
  public NodeIdentity(
      UUID cluster,
      NodeId node,
      long incarnation,
      ProtocolVersionRange versions,
      int payloadSizeMax,
      String software) {
    this(
        cluster,
        node,
        incarnation,
        versions,
        payloadSizeMax,
        software,
        () -> ClusterMembership.UNKNOWN,
        () -> 0);
  }

  /// Returns the hello with which this node dials a peer.
  public Hello hello(NodeId target) {
    return new Hello(
        versions,
        ConnectionRole.PEER,
        cluster,
        node.value(),
        incarnation,
        target.value(),
        NODE_PAYLOAD_SIZE_MAX,
        software,
        membership.get(),
        "",
        instance.getAsLong());
  }

  /// Returns the response to a hello. The caller checks the connection limit, and whether another
  /// process uses the peer's node number.
  public HandshakeResponse answer(Hello hello) {
    int version = versions.newestCommon(hello.versions());
    if (version == 0) {
      return refuse(
          Refused.Reason.WRONG_VERSION,
          Text.format(
              "%s supports protocol %s, but the remote end supports %s: upgrade the older one",
              node, versions, hello.versions()));
    }
    if (!hello.cluster().equals(cluster)
        && !(hello.role() == ConnectionRole.CLIENT && hello.cluster().equals(Hello.ANY_CLUSTER))) {
      return refuse(
          Refused.Reason.WRONG_CLUSTER,
          Text.format(
              "%s belongs to cluster %s, not to %s: check the addresses and the data directory%s",
              node,
              cluster,
              hello.cluster(),
              hello.role() == ConnectionRole.CLIENT && hello.target() != 0
                  ? ", or restart the client if the cluster was recreated"
                  : ""));
    }
    Refused otherInstance = checkInstance(hello);
    if (otherInstance != null) {
      return otherInstance;
    }
    if (hello.target() != 0 && hello.target() != node.value() && !asksForRemovedNode(hello)) {
      return refuse(
          Refused.Reason.WRONG_NODE,
          Text.format("this is %s, not n%d: check the address", node, hello.target()));
    }
    if (hello.node() == node.value()) {
      return refuse(
          Refused.Reason.IDENTITY_IN_USE,
          Text.format("%s is this node's own id: its data directory was copied", node));
    }
    Refused otherMembers = checkMembers(hello);
    int sizeMax = hello.role() == ConnectionRole.PEER ? NODE_PAYLOAD_SIZE_MAX : payloadSizeMax;
    return otherMembers != null
        ? otherMembers
        : new Welcome(version, cluster, node.value(), incarnation, sizeMax, software);
  }

  /// Returns a rejection if the dialer expects another cluster with the same id, or else null.
  public @Nullable Refused checkInstance(Hello hello) {
    long own = instance.getAsLong();
    if (own == 0 || hello.instance() == 0 || hello.instance() == own) {
      return null;
    }
    return refuse(
        Refused.Reason.WRONG_CLUSTER,
        Text.format(
            "%s belongs to instance %016x of cluster %s, not to instance %016x: %s",
            node,
            own,
            cluster,
            hello.instance(),
            hello.role() == ConnectionRole.PEER
                ? "one of the data directories is from another cluster with the same id; replace it"
                : "restart the client if the cluster was recreated"));
  }

  private @Nullable Refused checkMembers(Hello hello) {
    ClusterMembership ours = membership.get();
    ClusterMembership theirs = hello.membership();
    if (theirs.isKnown() && ours.hasRemoved(new NodeId(hello.node()))) {
      return refuse(
          Refused.Reason.REMOVED,
          Text.format(
              "n%d was removed from the cluster: stop its service and delete its data directory",
              hello.node()));
    }
    if (theirs.isKnown() && !ours.fits(node, theirs, new NodeId(hello.node()))) {
      return refuse(
          Refused.Reason.OTHER_MEMBERS,
          Text.format(
              ours.standing() == ClusterMembership.Standing.CHANGED
                  ? "%s belongs to a cluster of the nodes %s, but n%d reports %s: add a"
                      + " new node with `gamut node add`; a removed node cannot rejoin"
                  : "the configuration of %s lists the nodes %s, but that of n%d lists"
                      + " %s, so each group could form its own majority: set 'nodes' to the"
                      + " same list everywhere and start the misconfigured nodes from"
                      + " scratch; add a new node with `gamut node add`",
              node,
              ours,
              hello.node(),
              theirs));
    }
    return null;
  }

  /// Such a client has a stale catalog, and needs any node to refresh it.
  private boolean asksForRemovedNode(Hello hello) {
    return hello.role() == ConnectionRole.CLIENT
        && membership.get().hasRemoved(new NodeId(hello.target()));
  }

  public Refused refuse(Refused.Reason reason, String text) {
    return new Refused(reason, versions, text);
  }

  /// Returns why a peer's response to [#hello] is unacceptable, or null if it is valid.
  public @Nullable String objection(NodeId target, Welcome welcome) {
    if (welcome.version() < versions.min() || welcome.version() > versions.max()) {
      return Text.format(
          "it chose protocol version %d, but this node supports %s", welcome.version(), versions);
    }
    if (!welcome.cluster().equals(cluster)) {
      return Text.format("it belongs to cluster %s, not to %s", welcome.cluster(), cluster);
    }
    if (welcome.node() != target.value()) {
      return Text.format("it is n%d, not %s", welcome.node(), target);
    }
    return null;
  }
}

package dev.gamut.wire.frame;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// A node's view of the members of its cluster. While a cluster has its initial nodes, two nodes
/// with different views would count different majorities, and could both have one. Once nodes have
/// joined or left, the logs define the quorums, and a node's view may lag.
///
/// @param voters the catalog's voters, sorted; empty if the node does not report them
/// @param others the remaining nodes, sorted
/// @param next the lowest node number never assigned; 0 if unknown. It is not sent to peers
public record ClusterMembership(
    List<NodeId> voters, List<NodeId> others, Standing standing, int next) {
  /// The source of a membership. The ordinals are part of the wire format.
  public enum Standing {
    /// The configuration: the node has not served yet.
    CONFIGURED,
    /// The node has served, and the cluster still has its initial nodes.
    FOUNDED,
    /// The catalog, after nodes have joined or left. Such changes wait until all nodes support this
    /// value.
    CHANGED
  }

  /// The membership of a node that does not report one.
  public static final ClusterMembership UNKNOWN =
      new ClusterMembership(List.of(), List.of(), Standing.CONFIGURED);

  private static final int SHOWN_MAX = 20;

  public ClusterMembership(List<NodeId> voters, List<NodeId> others, Standing standing) {
    this(voters, others, standing, 0);
  }

  public ClusterMembership {
    voters = voters.stream().sorted().toList();
    others = others.stream().sorted().toList();
  }

  /// Returns all nodes, the voters first.
  public List<NodeId> all() {
    List<NodeId> all = new ArrayList<>(voters);
    all.addAll(others);
    return all;
  }

  public boolean isKnown() {
    return !voters.isEmpty();
  }

  public boolean names(NodeId node) {
    return voters.contains(node) || others.contains(node);
  }

  public boolean isOfSameNodes(ClusterMembership other) {
    return voters.equals(other.voters) && others.equals(other.others);
  }

  public boolean hasServed() {
    return standing != Standing.CONFIGURED;
  }

  public ClusterMembership with(Standing other) {
    return new ClusterMembership(voters, others, other, next);
  }

  /// Returns this membership as that of a catalog in which nodes have joined or left.
  public ClusterMembership changed(NodeId nextNode) {
    return new ClusterMembership(voters, others, Standing.CHANGED, nextNode.value());
  }

  /// Returns whether a node is a former member.
  boolean hasRemoved(NodeId node) {
    return !names(node) && node.value() < next;
  }

  /// Returns whether two nodes are compatible: neither could form a majority unknown to the other.
  ///
  /// @param self the node that has this membership
  /// @param peer the node that has the other one
  boolean fits(NodeId self, ClusterMembership other, NodeId peer) {
    if (!isKnown() || !other.isKnown() || isOfSameNodes(other)) {
      return true;
    }
    if (isReborn() || other.isReborn()) {
      return false;
    }
    boolean isChanged = standing == Standing.CHANGED;
    boolean isOtherChanged = other.standing == Standing.CHANGED;
    if (isChanged && isOtherChanged) {
      // One of the two may be behind, and not know the other.
      return names(peer) || other.names(self);
    }
    return isChanged ? names(peer) : isOtherChanged && other.names(self);
  }

  /// Returns whether a node has bootstrapped a cluster alone. If other nodes list it as a member,
  /// it has lost its disk.
  private boolean isReborn() {
    return standing == Standing.FOUNDED && isAlone();
  }

  /// Returns whether there is only one member.
  public boolean isAlone() {
    return voters.size() == 1 && others.isEmpty();
  }

  void write(ByteWriter out) {
    out.u8(standing.ordinal());
    write(voters, out);
    write(others, out);
  }

  private static void write(List<NodeId> nodes, ByteWriter out) {
    out.varint(nodes.size());
    nodes.forEach(node -> out.varint(node.value()));
  }

  static ClusterMembership read(ByteReader in) throws MalformedException {
    Standing standing = in.constant("standing of a node's members", Standing.values());
    List<NodeId> voters = readNodes(in);
    if (voters.isEmpty()) {
      throw new MalformedException("membership has no voters");
    }
    return new ClusterMembership(voters, readNodes(in), standing);
  }

  private static List<NodeId> readNodes(ByteReader in) throws MalformedException {
    int count = in.count(1);
    List<NodeId> nodes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int number = in.natural();
      if (number == 0) {
        throw new MalformedException("a node without a number");
      }
      nodes.add(new NodeId(number));
    }
    return nodes;
  }

  /// Returns a description, which identifies the voters only if some members do not vote.
  @Override
  public String toString() {
    return others.isEmpty()
        ? text(voters)
        : text(voters) + " and the non-voting nodes " + text(others);
  }

  private static String text(List<NodeId> nodes) {
    String shown =
        nodes.stream().limit(SHOWN_MAX).map(NodeId::toString).collect(Collectors.joining(" "));
    return nodes.size() <= SHOWN_MAX
        ? shown
        : shown + " and " + (nodes.size() - SHOWN_MAX) + " more";
  }
}

package dev.gamut.wire.frame;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Which nodes a node takes for those of its cluster. While those are the ones that the cluster was
/// made with, two nodes that differ in this would count their majorities of different nodes, and so
/// might both have one. Once nodes have joined or left, the logs say who counts, and a node may be
/// behind.
///
/// @param voters those that vote on the catalog, sorted; none if the node does not say it
/// @param others sorted
/// @param next the first id that no node has had; 0 where that is not known. Peers are not told
public record ClusterMembership(
    List<NodeId> voters, List<NodeId> others, Standing standing, int next) {
  /// Where a node has this from.
  public enum Standing {
    /// Its configuration: it has not served yet.
    CONFIGURED,
    /// It has served as one of them, and the cluster has those that it was made with.
    FOUNDED,
    /// The catalog: nodes have joined or left. Releases that do not know this do not meet it, since
    /// such changes wait until all nodes do.
    CHANGED
  }

  /// Of a node of an earlier release.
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

  /// Those that vote on the catalog first.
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

  /// The same by a catalog in which nodes have joined or left.
  public ClusterMembership changed(NodeId nextNode) {
    return new ClusterMembership(voters, others, Standing.CHANGED, nextNode.value());
  }

  /// Whether a node was one of these and is none any more.
  boolean hasRemoved(NodeId node) {
    return !names(node) && node.value() < next;
  }

  /// Whether two nodes may count on each other: neither could have a majority without the other
  /// knowing.
  ///
  /// @param self whose membership this is
  /// @param peer whose the other one is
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

  /// Whether a node that is counted in by others has founded a cluster alone: it has lost its disk,
  /// and begun anew.
  private boolean isReborn() {
    return standing == Standing.FOUNDED && isAlone();
  }

  /// Whether it names one node only.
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

  /// As people read it; who votes matters only where not all do.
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

package dev.gamut.replication.raft.message;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The members of a group. Encoded as the voters and then the learners, each as a count (varint)
/// and that many nodes (varint). A joint configuration starts with a 0 and the outgoing voter
/// (varint).
///
/// @param voters the members that count in elections and commits
/// @param learners the members that receive the log, but count toward no quorum
/// @param outgoing in a joint configuration (Raft §4.3), the voter being replaced by the last of
///   `voters`; otherwise null. A quorum is then a majority without the outgoing voter and a
///   majority without the incoming one, so the group survives the failure of a site that has both
public record Membership(List<NodeId> voters, List<NodeId> learners, @Nullable NodeId outgoing) {
  public Membership {
    voters = List.copyOf(voters);
    learners = List.copyOf(learners);
    Invariant.require(!voters.isEmpty(), "a group needs a voter");
    Invariant.require(
        areDistinct(voters, learners),
        "a node is named twice: voters %s, learners %s",
        voters,
        learners);
  }

  public Membership(List<NodeId> voters, List<NodeId> learners) {
    this(voters, learners, null);
  }

  /// Returns whether these voters, with `outgoing` being replaced by the last one, are a valid
  /// joint configuration. The size before and after must be odd, or a joint quorum would exceed a
  /// majority.
  private static boolean canBeJoint(List<NodeId> voters, @Nullable NodeId outgoing) {
    return outgoing != null
        && voters.size() > 2
        && voters.size() % 2 == 0
        && voters.contains(outgoing)
        && !outgoing.equals(voters.getLast());
  }

  /// Returns whether a node is the outgoing or the incoming voter of a joint configuration.
  public boolean isSwapped(NodeId node) {
    return outgoing != null && (node.equals(outgoing) || node.equals(voters.getLast()));
  }

  /// Returns whether the voters with some property are a quorum.
  public boolean isQuorum(Predicate<NodeId> counts) {
    List<NodeId> counted = voters.stream().filter(counts).toList();
    boolean isHalfEnough = outgoing != null && counted.stream().noneMatch(this::isSwapped);
    return counted.size() + (isHalfEnough ? 1 : 0) > voters.size() / 2;
  }

  /// Returns the next membership on the way to giving `node` the role `role`. It can take two
  /// steps. While one voter replaces another (a joint configuration), a change to a third voter
  /// must wait, because the quorums would not intersect otherwise. The result then only ends the
  /// joint configuration.
  ///
  /// @param replaced the voter that `node` replaces if it is promoted, and that will be removed
  ///   afterward; null for none
  public Membership toward(NodeId node, MemberRole role, @Nullable NodeId replaced) {
    Membership next = with(node, role);
    if (role != MemberRole.VOTER && !isVoter(node)) {
      return new Membership(voters, next.learners, outgoing);
    }
    if (outgoing != null && !isSwapped(node)) {
      return new Membership(voters, learners);
    }
    return role == MemberRole.VOTER && canBeJoint(next.voters, replaced)
        ? new Membership(next.voters, next.learners, replaced)
        : next;
  }

  private static boolean areDistinct(List<NodeId> voters, List<NodeId> learners) {
    Set<NodeId> all = new HashSet<>(voters);
    all.addAll(learners);
    return all.size() == voters.size() + learners.size();
  }

  public static Membership ofVoters(NodeId... voters) {
    return new Membership(List.of(voters), List.of());
  }

  public int size() {
    return voters.size() + learners.size();
  }

  public boolean isVoter(NodeId node) {
    return voters.contains(node);
  }

  public boolean isMember(NodeId node) {
    return voters.contains(node) || learners.contains(node);
  }

  /// Returns this membership with a node in another role, at the end of that role's list. The only
  /// voter cannot be removed or demoted.
  public Membership with(NodeId node, MemberRole role) {
    List<NodeId> nextVoters = new ArrayList<>(voters);
    List<NodeId> nextLearners = new ArrayList<>(learners);
    nextVoters.remove(node);
    nextLearners.remove(node);
    switch (role) {
      case VOTER -> nextVoters.add(node);
      case LEARNER -> nextLearners.add(node);
      case NONE -> {}
    }
    return new Membership(nextVoters, nextLearners);
  }

  public MemberRole roleOf(NodeId node) {
    if (isVoter(node)) {
      return MemberRole.VOTER;
    }
    return isMember(node) ? MemberRole.LEARNER : MemberRole.NONE;
  }

  public Bytes encode() {
    ByteWriter out = new ByteWriter(2 + 2 * size());
    write(out);
    return out.take();
  }

  void write(ByteWriter out) {
    if (outgoing != null) {
      out.varint(0).varint(outgoing.value());
    }
    out.list(voters, node -> out.varint(node.value()));
    out.list(learners, node -> out.varint(node.value()));
  }

  public static Membership decode(Bytes bytes) throws MalformedException {
    ByteReader in = new ByteReader(bytes);
    Membership members = read(in);
    in.finish();
    return members;
  }

  static Membership read(ByteReader in) throws MalformedException {
    List<NodeId> voters = in.list(1, Membership::readNode);
    NodeId outgoing = null;
    if (voters.isEmpty()) {
      outgoing = readNode(in);
      voters = in.list(1, Membership::readNode);
    }
    List<NodeId> learners = in.list(1, Membership::readNode);
    if ((outgoing != null && !canBeJoint(voters, outgoing)) || !areDistinct(voters, learners)) {
      throw new MalformedException("members: voters " + voters + ", learners " + learners);
    }
    return new Membership(voters, learners, outgoing);
  }

  private static NodeId readNode(ByteReader in) throws MalformedException {
    int node = in.natural();
    if (node == 0) {
      throw new MalformedException("node 0 is a member");
    }
    return new NodeId(node);
  }

  /// The role of a node in the list of a group's members.
  public enum MemberRole {
    VOTER,
    LEARNER,
    /// The node is not a member.
    NONE
  }
}

package dev.gamut.replication.raft.message;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Determines whether a set of members is a majority, and which value a majority has reached. Each
/// member has a *slot*, which is its position in arrays and bit sets: first the voters of the
/// latest membership in order, then its learners, then any node that an uncommitted change removes.
///
/// Majorities are counted in the latest membership (Raft §4.1). Only one voter changes at a time,
/// so they intersect those of the previous membership. The previous one still matters to a replica
/// that has lost state, because the replica may have counted toward its majorities.
public final class Quorum {
  /// The maximum number of members, not counting one that is being removed. Slots fit in a `long`.
  public static final int MEMBERS_MAX = Long.SIZE - 2;

  private final NodeId[] nodes;
  private final int voters;
  private final int self;

  /// The voters of the committed membership, as one bit per slot. They differ from the latest
  /// voters only while a change is pending, which may still be truncated.
  private final long committedVoters;

  /// The voters other than the outgoing and the incoming one of a joint configuration, as one bit
  /// per slot; 0 unless the latest membership is joint.
  private final long stayingVoters;

  private final RaftMemberLists lists;
  private final boolean needsAll;
  private final boolean replacesAll;

  public Quorum(RaftMemberLists lists, NodeId self) {
    Membership latest = lists.latest().members();
    Membership committed = lists.committed().members();
    List<NodeId> all = new ArrayList<>(latest.voters());
    all.addAll(latest.learners());
    committed.voters().stream().filter(node -> !latest.isMember(node)).forEach(all::add);
    committed.learners().stream().filter(node -> !latest.isMember(node)).forEach(all::add);
    Invariant.require(all.size() < Long.SIZE, "%d members", all.size());
    nodes = all.toArray(NodeId[]::new);
    voters = latest.voters().size();
    this.self = slotOf(self);
    long bits = 0;
    for (NodeId voter : committed.voters()) {
      bits |= 1L << slotOf(voter);
    }
    committedVoters = bits;
    this.lists = lists;
    stayingVoters =
        latest.outgoing() == null
            ? 0
            : latestVoters() & ~(1L << slotOf(latest.outgoing()) | 1L << (voters - 1));
    needsAll = needsAll(latestVoters()) && needsAll(committedVoters);
    replacesAll = needsAll(committedVoters) && committedVoters != latestVoters();
  }

  /// Returns the number of members.
  public int size() {
    return nodes.length;
  }

  /// Returns this replica's slot, or -1 if it is not a member.
  public int self() {
    return self;
  }

  public NodeId node(int slot) {
    return nodes[slot];
  }

  public boolean isVoter(int slot) {
    return slot >= 0 && slot < voters;
  }

  /// Returns whether the member in a slot is a voter in the latest or the committed membership.
  public boolean mayCount(int slot) {
    return isVoter(slot) || isCommittedVoter(slot);
  }

  private boolean isCommittedVoter(int slot) {
    return slot >= 0 && (committedVoters & 1L << slot) != 0;
  }

  /// Returns whether this replica is the only voter, and so is a majority by itself.
  public boolean isSelfEnough() {
    return voters == 1 && isVoter(self);
  }

  /// Returns a node's slot, which is its position in the arrays and bit sets that have one element
  /// for each member of the Raft group. Returns -1 if it is not a member.
  public int slotOf(@Nullable NodeId node) {
    for (int i = 0; i < nodes.length; i++) {
      if (nodes[i].equals(node)) {
        return i;
      }
    }
    return -1;
  }

  /// Returns whether a predicate is true for every voter of the latest membership, other than this
  /// replica.
  public boolean areOtherVoters(Predicate<NodeId> what) {
    for (int slot = 0; slot < voters; slot++) {
      if (slot != self && !what.test(nodes[slot])) {
        return false;
      }
    }
    return true;
  }

  /// Runs a task for each voter other than this replica, in membership order.
  public void forOtherVoters(Consumer<NodeId> task) {
    for (int slot = 0; slot < voters; slot++) {
      if (slot != self) {
        task.accept(nodes[slot]);
      }
    }
  }

  /// Returns the highest value, such as a match index, that a majority of the voters has reached.
  ///
  /// @param reached returns the value that the member in a slot has reached
  public long agreed(IntToLongFunction reached) {
    long agreed = Long.MIN_VALUE;
    for (int slot = 0; slot < voters; slot++) {
      long value = reached.applyAsLong(slot);
      if (value > agreed && reached(votersAt(value, reached))) {
        agreed = value;
      }
    }
    return agreed;
  }

  private long votersAt(long value, IntToLongFunction reached) {
    long slots = 0;
    for (int slot = 0; slot < voters; slot++) {
      slots |= reached.applyAsLong(slot) >= value ? 1L << slot : 0;
    }
    return slots;
  }

  /// Returns whether a set of members, as one bit per slot, includes a majority of the voters.
  public boolean reached(long slots) {
    return Long.bitCount(slots & latestVoters()) >= majority(voters)
        || Long.bitCount(slots & stayingVoters) >= majority(voters - 1);
  }

  /// Returns whether a set of members, as one bit per slot, intersects every majority of both the
  /// latest and the committed membership.
  public boolean meetsEveryMajority(long slots) {
    return !reached(~slots)
        && !lists.committed().members().isQuorum(node -> (slots & 1L << slotOf(node)) == 0);
  }

  /// Returns whether a majority requires all voters, in both the latest and the committed
  /// membership. Every majority then includes any voter that has the complete log.
  public boolean needsAll() {
    return needsAll;
  }

  /// Returns whether an uncommitted membership change replaces a set of one or two voters. Such a
  /// set needs special handling, because a majority of it means all of its voters.
  public boolean replacesAll() {
    return replacesAll;
  }

  /// Returns the highest value, such as a log index, that every voter of the committed membership
  /// has reached. That is the membership that an uncommitted change replaces.
  ///
  /// @param reached returns the value that the member in a slot has reached
  public long reachedByReplaced(IntToLongFunction reached) {
    long least = Long.MAX_VALUE;
    for (int slot = 0; slot < nodes.length; slot++) {
      if (isCommittedVoter(slot)) {
        least = Math.min(least, reached.applyAsLong(slot));
      }
    }
    return least;
  }

  private static boolean needsAll(long voters) {
    return Long.bitCount(voters) <= 2;
  }

  private long latestVoters() {
    return (1L << voters) - 1;
  }

  private static int majority(int voters) {
    return voters / 2 + 1;
  }
}

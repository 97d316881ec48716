package dev.gamut.replication.raft.message;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds what a majority of the voters agrees on. Members have slots: voters first, in the order of
/// the latest list of members, then learners, then who is to leave with that list, while it is not
/// committed.
///
/// This is the one place that knows what a majority is. The latest list decides (Raft §4.1): since
/// only one voter changes at a time, its majorities meet those of the list before. That one matters
/// to replicas that lost what they had, which may have been counted by it.
public final class Quorum {
  /// Besides one that leaves.
  public static final int MEMBERS_MAX = Long.SIZE - 2;

  private final NodeId[] nodes;
  private final int voters;
  private final int self;

  /// The voters of the committed list, one bit a slot. They are those of the latest unless that is
  /// another, which may yet be truncated.
  private final long committedVoters;

  /// The voters of the latest list that a swap does not affect; 0 unless that list is joint.
  private final long stayingVoters;

  private final MemberLists lists;
  private final boolean needsAll;
  private final boolean replacesAll;

  public Quorum(MemberLists lists, NodeId self) {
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

  /// How many members there are.
  public int size() {
    return nodes.length;
  }

  /// -1 when this replica is no member.
  public int self() {
    return self;
  }

  public NodeId node(int slot) {
    return nodes[slot];
  }

  public boolean isVoter(int slot) {
    return slot >= 0 && slot < voters;
  }

  /// Whether it votes by the latest list or by the committed one.
  public boolean mayCount(int slot) {
    return isVoter(slot) || isCommittedVoter(slot);
  }

  private boolean isCommittedVoter(int slot) {
    return slot >= 0 && (committedVoters & 1L << slot) != 0;
  }

  /// Whether this replica needs nobody else.
  public boolean isSelfEnough() {
    return voters == 1 && isVoter(self);
  }

  /// -1 for a node that is no member.
  public int slotOf(@Nullable NodeId node) {
    for (int i = 0; i < nodes.length; i++) {
      if (nodes[i].equals(node)) {
        return i;
      }
    }
    return -1;
  }

  /// Whether something is true of every voter of the latest list but this replica.
  public boolean areOtherVoters(Predicate<NodeId> what) {
    for (int slot = 0; slot < voters; slot++) {
      if (slot != self && !what.test(nodes[slot])) {
        return false;
      }
    }
    return true;
  }

  /// Calls with each of them, in the order of the list.
  public void forOtherVoters(Consumer<NodeId> task) {
    for (int slot = 0; slot < voters; slot++) {
      if (slot != self) {
        task.accept(nodes[slot]);
      }
    }
  }

  /// The largest value that a majority of the voters has reached.
  ///
  /// @param reached by the member of a slot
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

  /// Whether these members, one bit a slot, hold a majority of the voters.
  public boolean reached(long slots) {
    return Long.bitCount(slots & latestVoters()) >= majority(voters)
        || Long.bitCount(slots & stayingVoters) >= majority(voters - 1);
  }

  /// Whether every majority has one of these members, by the latest list and by the committed one.
  public boolean meetsEveryMajority(long slots) {
    return !reached(~slots)
        && !lists.committed().members().isQuorum(node -> (slots & 1L << slotOf(node)) == 0);
  }

  /// Whether a majority is all voters, by either list: then whoever has everything is always part
  /// of it.
  public boolean needsAll() {
    return needsAll;
  }

  /// Whether the latest list replaces other voters, of whom a majority was all, and is not yet
  /// committed.
  public boolean replacesAll() {
    return replacesAll;
  }

  /// The least that a voter of the committed list has reached.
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

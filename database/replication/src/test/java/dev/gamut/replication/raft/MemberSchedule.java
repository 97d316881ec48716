package dev.gamut.replication.raft;

import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.Membership.MemberRole;
import dev.gamut.replication.raft.message.RaftEvent;
import dev.gamut.replication.raft.message.RaftMemberLists;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The changes of members in a [RaftSchedule]: whatever a leader may be asked for, at any time. As
/// a cluster does, it begins a replica before it is added, tells all nodes who is to become a
/// voter, and ends a replica only once its removal is committed and known to all.
final class MemberSchedule {
  private final RaftWorld world;
  private final RandomSource entropy;

  /// How many voters there are to be, more or less.
  private final int voters;

  /// Who was asked for as a learner, and is not known to be a member yet.
  private final Set<NodeId> joining = new HashSet<>();

  MemberSchedule(RaftWorld world, RandomSource entropy, int voters) {
    this.world = world;
    this.entropy = entropy;
    this.voters = voters;
  }

  /// Of all that were committed.
  int changes() {
    return world.invariants.memberChanges();
  }

  /// All nodes learn who the members are.
  void publish() {
    world.catalog = world.invariants.committedMembers().members();
    for (int node = 0; node < world.size(); node++) {
      NodeId id = world.replica(node).id;
      if (world.catalog.isMember(id)) {
        joining.remove(id);
      } else if (world.replica(node).membership != null
          && !joining.contains(id)
          && entropy.chance(0.5)) {
        world.end(node);
      }
    }
  }

  /// Asks for one, of a replica that may lead.
  void change(@Nullable TestReplica leader) {
    if (leader == null) {
      return;
    }
    int node = entropy.below(world.size());
    NodeId id = world.replica(node).id;
    Membership present = leader.raft().members().latest().members();
    MemberRole role = next(present.roleOf(id), present.voters().size());
    if (leavesTwo(present, id, role) && areSomeLost(present)) {
      return;
    }
    if (role == MemberRole.VOTER) {
      if (isLost(id) && areSomeLost(present)) {
        // The leader may not have heard of either loss, and no group survives both.
        return;
      }
      world.catalog = world.invariants.committedMembers().members();
      world.nextVoter = id;
    }
    if (role == MemberRole.LEARNER) {
      joining.add(id);
      world.place(node);
    }
    // Most promotions replace a voter, and so start a joint configuration.
    int replaced = (node + changes()) % (present.voters().size() + 1);
    leader.step(
        new RaftEvent.ChangeMember(
            id, role, replaced == 0 ? null : present.voters().get(replaced - 1)));
  }

  private boolean isLost(NodeId id) {
    TestReplica replica = world.replica(id.value() - 1);
    return replica.behind || replica.installing;
  }

  private static boolean leavesTwo(Membership present, NodeId id, MemberRole role) {
    return role != MemberRole.VOTER && present.isVoter(id) && present.voters().size() == 3;
  }

  private boolean areSomeLost(Membership present) {
    return present.voters().stream()
        .map(voter -> world.replica(voter.value() - 1))
        .anyMatch(replica -> replica.behind || replica.installing);
  }

  private MemberRole next(MemberRole present, int count) {
    return switch (present) {
      case NONE -> entropy.chance(0.9) ? MemberRole.LEARNER : MemberRole.VOTER;
      case LEARNER -> entropy.chance(0.8) ? MemberRole.VOTER : MemberRole.NONE;
      case VOTER -> {
        boolean stays = count < voters || entropy.chance(0.5);
        yield stays ? MemberRole.VOTER : entropy.chance(0.7) ? MemberRole.NONE : MemberRole.LEARNER;
      }
    };
  }

  /// Whether anybody may count on the vote of a node.
  boolean mayVote(int node) {
    NodeId id = world.replica(node).id;
    for (int other = 0; other < world.size(); other++) {
      RaftMemberLists lists = lists(other);
      if (lists.latest().members().isVoter(id) || lists.committed().members().isVoter(id)) {
        return true;
      }
    }
    return false;
  }

  /// Whether a group goes on if one voter loses what it has. Not while the members are about to be
  /// two: a candidate then needs the other one, and cannot tell whether a third had a part in what
  /// is committed.
  boolean mayOneLose() {
    for (int node = 0; node < world.size(); node++) {
      RaftMemberLists lists = lists(node);
      int latest = lists.latest().members().voters().size();
      int committed = lists.committed().members().voters().size();
      if (latest == 1 || committed == 1 || (latest == 2 && committed == 3)) {
        return false;
      }
    }
    return true;
  }

  private RaftMemberLists lists(int node) {
    TestReplica replica = world.replica(node);
    if (replica.isUp()) {
      return replica.raft().members();
    }
    RaftMemberLists lists = replica.hardState.members();
    return lists == null ? RaftMemberLists.first(world.catalog) : lists;
  }
}

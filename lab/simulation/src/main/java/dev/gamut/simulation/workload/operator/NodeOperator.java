package dev.gamut.simulation.workload.operator;

import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.simulation.workload.WorkloadRecorders;
import dev.gamut.wire.CatalogChange;
import java.util.List;

/// An operator who adds, drains, removes and replaces nodes, and sometimes cancels a drain. It
/// gives up the data only of nodes whose disks may lose data anyway.
public final class NodeOperator extends Operator {
  private static final int NODES_MORE_MAX = 2;
  private static final int JOINED_MAX = 6;

  private final WorkloadRecorders records;
  private final int nodes;
  private int joined;

  /// @param nodes that the cluster began with
  public NodeOperator(Seat seat, WorkloadRecorders records, int nodes, RandomSource entropy) {
    super(seat, entropy, SECOND / 10, SECOND);
    this.records = records;
    this.nodes = nodes;
  }

  @Override
  void act(Catalog catalog) {
    for (Member member : catalog.members()) {
      records.machines().run(member);
    }
    // A node can be lost only in the short periods in which the cluster has a spare one.
    List<Member> losable =
        catalog.members().stream().filter(each -> records.mayLose().test(each.id())).toList();
    boolean prefersLosable =
        catalog.members().size() > nodes && !losable.isEmpty() && entropy.chance(0.5);
    List<Member> candidates = prefersLosable ? losable : catalog.members();
    Member member = candidates.get(entropy.below(candidates.size()));
    NodeId node = member.id();
    switch (member.state()) {
      case ACTIVE, JOINING -> {
        boolean isFull = catalog.members().size() >= nodes + NODES_MORE_MAX;
        if (!isFull && joined < JOINED_MAX && entropy.chance(0.5)) {
          joined++;
          add();
        } else if (records.mayLose().test(node) && entropy.chance(0.7)) {
          lose(catalog, node);
        } else {
          set(node, Member.State.DRAINING);
        }
      }
      case DRAINING -> {
        if (isEmpty(catalog, node)) {
          remove(node);
        } else if (entropy.chance(0.2)) {
          set(node, Member.State.JOINING);
        }
      }
      case LOST -> {
        if (isEmpty(catalog, node)) {
          remove(node);
        }
      }
    }
  }

  private void add() {
    Member next = records.machines().free();
    if (change(new CatalogChange.AddMember(next.id(), next.address(), "", next.site()))
        instanceof Reply.Changed) {
      records.machines().run(next);
    }
  }

  private Reply set(NodeId node, Member.State state) {
    return change(new CatalogChange.SetMemberState(node, state));
  }

  /// Its machine goes first, since a node that is given up for lost must not come back. Not while
  /// another one is missing.
  private void lose(Catalog catalog, NodeId node) {
    List<Member> rest =
        catalog.members().stream().filter(member -> !member.id().equals(node)).toList();
    if (rest.size() < nodes || !rest.stream().allMatch(Member::takesReplicas)) {
      return;
    }
    records.machines().remove(node);
    // Those that run are not given up, and the others have to notice that it does not.
    sleep(3 * SECOND);
    Reply reply = set(node, Member.State.LOST);
    while (!(reply instanceof Reply.Changed)) {
      if (reply instanceof Reply.Failed(Failure failure)
          && failure.reason() == Failure.Reason.BAD_REQUEST) {
        // A change that was thought to have failed has taken effect: another node comes first.
        add();
      }
      sleep(SECOND);
      reply = set(node, Member.State.LOST);
    }
  }

  private void remove(NodeId node) {
    if (change(new CatalogChange.RemoveMember(node)) instanceof Reply.Changed) {
      records.machines().remove(node);
    }
  }

  private static boolean isEmpty(Catalog catalog, NodeId node) {
    for (PartitionDescriptor partition : catalog.partitions().values()) {
      if (partition.participants().contains(node)) {
        return false;
      }
    }
    return true;
  }
}

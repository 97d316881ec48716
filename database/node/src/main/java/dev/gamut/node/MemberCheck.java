package dev.gamut.node;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.node.shard.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Checks whether this node is still a member of its cluster when it knows no catalog leader. After
/// a cluster is reverted to a backup, a node that joined later is not a member, and must not serve
/// data from the discarded history. Any member with the newest catalog can respond.
///
/// A node that was declared lost receives no more catalogs, so it learns of that in the same way.
/// It counts as lost until it has a current catalog in which it is not. Runs on the first loop.
final class MemberCheck {
  /// The reserved partition id under which membership queries and responses are sent.
  static final PartitionId CHANNEL = new PartitionId(Long.MAX_VALUE - 4);

  private static final int QUERY = 1;
  private static final int NOT_A_MEMBER = 2;
  private static final int DECLARED_LOST = 3;

  private final NodeId self;
  private final Supplier<Catalog> catalog;
  private final CatalogProposals proposals;
  private final MemberLiveness liveness;
  private final Shard first;
  private final Consumer<Throwable> fatal;
  private final List<Consumer<Boolean>> listeners = new ArrayList<>();
  private boolean isLost;

  MemberCheck(
      NodeId self,
      Supplier<Catalog> catalog,
      CatalogProposals proposals,
      MemberLiveness liveness,
      Shard first,
      Consumer<Throwable> fatal) {
    this.self = self;
    this.catalog = catalog;
    this.proposals = proposals;
    this.liveness = liveness;
    this.first = first;
    this.fatal = fatal;
  }

  /// Notifies `listener` whether the cluster has declared this node lost, whenever that changes. It
  /// is called immediately if the node is already lost.
  void addLostListener(Consumer<Boolean> listener) {
    listeners.add(listener);
    if (isLost) {
      listener.accept(true);
    }
  }

  /// Asks the other members whether this node is still a member, if it knows no catalog leader.
  ///
  /// On the catalog leader, also notifies the running nodes that were declared lost. Such a node
  /// might not ask: if it does not vote and was paused, it still assumes that it has a leader.
  void runMaintenance() {
    if (membershipStatus(self) == DECLARED_LOST) {
      declaredLost();
    } else if (isLost && proposals.hasLeader()) {
      proposals.readVersion(this::resumeIfCanceled);
    }
    if (!proposals.hasLeader()) {
      for (Member member : catalog.get().members()) {
        if (!member.id().equals(self)) {
          first.send(member.id(), CHANNEL, 0, out -> out.u8(QUERY));
        }
      }
    } else if (proposals.isLeader()) {
      for (Member member : catalog.get().members()) {
        if (member.state() == Member.State.LOST && liveness.isAlive(member.id())) {
          notifyIfExcluded(member.id());
        }
      }
    }
  }

  void receive(NodeId from, Bytes body) {
    try {
      ByteReader in = new ByteReader(body);
      int kind = in.u8();
      switch (kind) {
        case QUERY -> notifyIfExcluded(from);
        case NOT_A_MEMBER -> stopIfRemoved();
        case DECLARED_LOST -> declaredLost();
        default -> throw new MalformedException("kind " + kind + " is not known here");
      }
    } catch (MalformedException e) {
      first.event(LogLine.of("member-check-dropped", "from", from, "reason", e.getMessage()));
    }
  }

  /// Notifies a node that it is lost or not a member, but only if this node's catalog is the
  /// newest.
  private void notifyIfExcluded(NodeId from) {
    if (membershipStatus(from) != 0) {
      proposals.checkNewest(
          isNewest -> {
            int status = membershipStatus(from);
            if (isNewest && status != 0) {
              first.send(from, CHANNEL, 0, out -> out.u8(status));
            }
          });
    }
  }

  /// Returns `NOT_A_MEMBER` or `DECLARED_LOST` for a node according to this node's catalog, or 0 if
  /// it is a member that is not lost.
  private int membershipStatus(NodeId node) {
    Member member = catalog.get().member(node);
    if (member == null) {
      return NOT_A_MEMBER;
    }
    return member.state() == Member.State.LOST ? DECLARED_LOST : 0;
  }

  /// Stops this node after a peer has reported that it is not a member. A node with catalog version
  /// 0 keeps running: it knows only its configuration, and may be about to join.
  private void stopIfRemoved() {
    Catalog known = catalog.get();
    if (known.version() > 0 && known.member(self) != null && !proposals.hasLeader()) {
      fatal.accept(
          new NodeRemovedException(
              self
                  + " is not a member of its cluster, which has removed it or was"
                  + " reverted to a snapshot taken before it joined: delete its data"
                  + " directory and add it again with `gamut node add`"));
    }
  }

  /// Makes a node that was declared lost serve again, if that declaration has been canceled. The
  /// node must have applied `newest`, the leader's catalog version, and not be lost in it. Just any
  /// later catalog is not enough, because it could still predate the declaration.
  private void resumeIfCanceled(OptionalLong newest) {
    if (isLost
        && newest.isPresent()
        && catalog.get().version() >= newest.getAsLong()
        && membershipStatus(self) == 0) {
      setLost(false);
    }
  }

  private void setLost(boolean next) {
    isLost = next;
    listeners.forEach(listener -> listener.accept(next));
  }

  /// Records that this node was declared lost: others replace its replicas, and it receives no
  /// catalogs.
  private void declaredLost() {
    if (!isLost) {
      setLost(true);
      first.event(
          LogLine.of(
              "given-up",
              "reason",
              self + " was declared lost, and rejects requests; other nodes replace its replicas",
              "help",
              "stop the node, then run: gamut node remove "
                  + self
                  + "; or, to keep it: gamut node drain "
                  + self
                  + " --cancel"));
    }
  }
}

package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Frontier;
import dev.gamut.base.LogLine;
import dev.gamut.base.NodeId;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.internal.ReplicaOrigins;
import dev.gamut.node.strategy.leaderless.state.PaxosRecord;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.Leaderless;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.paxos.AcceptorGarbageCollection.GarbageCollectionEvent;
import dev.gamut.replication.paxos.AcceptorState;
import java.util.List;

/// Closes the gaps in the dots of former replicas. A gap is a dot that such a replica assigned and
/// that no remaining replica has. It stops the frontier's base (the end of an origin's consecutive
/// dots) from advancing, and so blocks the collection of later tombstones.
///
/// Such a dot is in no item, and can enter one only if it is part of an accepted proposal that may
/// still be decided. The partition's first replica therefore collects the frontiers of all
/// participants in this epoch, scans the undecided proposals of all acceptors, and marks the dots
/// that appear nowhere as seen, without a value. The other replicas fetch these marks from it.
///
/// This runs only while no move or rebuild is in progress. Contexts may still contain such dots, so
/// the stored bytes can differ between replicas. Readers and the consistency check ignore that.
final class DotGapRepair {
  private final ReplicaHost host;
  private final Leaderless core;
  private final LeaderlessLog log;
  private final Runnable onFrontierAdvanced;
  private final ReplicaStatePager scan;
  private PartitionDescriptor descriptor;

  /// The missing dots of former replicas that the current scan will mark as seen. A dot is removed
  /// if the scan finds it in an undecided Paxos proposal.
  private Frontier candidates = Frontier.EMPTY;

  private Frontier closing = Frontier.EMPTY;

  /// Creates the component that closes the gaps in one replica's frontier.
  ///
  /// @param scan reads the states of all Paxos acceptors, including the local one
  DotGapRepair(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      ReplicaMoveTask.Shared replica,
      ReplicaStatePager scan) {
    this.host = host;
    this.descriptor = descriptor;
    this.core = replica.core();
    this.log = replica.log();
    this.onFrontierAdvanced = replica.onFrontierAdvanced();
    this.scan = scan;
  }

  /// Abandons the current scan, because a new epoch has started.
  void reconfigure(PartitionDescriptor next) {
    descriptor = next;
    candidates = Frontier.EMPTY;
  }

  /// Starts or advances the search for the missing dots of former replicas among undecided Paxos
  /// proposals. When it is complete, marks those that it has not found as seen.
  void runMaintenance() {
    Frontier all =
        isResponsible() && core.seen().coversAll(closing) ? core.antiEntropy().everybodys() : null;
    Frontier gaps = all == null ? Frontier.EMPTY : gaps(all);
    if (gaps.isEmpty()) {
      candidates = Frontier.EMPTY;
    } else if (candidates.isEmpty()) {
      candidates = gaps;
      scan.start(descriptor.replicas());
      scan.proceed();
    } else if (scan.isDone()) {
      closeGaps(candidates.meet(gaps).minus(scan.reportedFrontier()));
      candidates = Frontier.EMPTY;
    } else {
      scan.proceed();
    }
  }

  private boolean isResponsible() {
    PartitionDescriptor.Peers peers = descriptor.peers();
    return descriptor.replicas().getFirst().equals(host.self())
        && peers.move() == null
        && peers.rebuilding().isEmpty();
  }

  /// Returns the dots of former replicas that are missing from a frontier, although it has later
  /// dots of the same origins.
  private Frontier gaps(Frontier all) {
    Frontier gaps = Frontier.EMPTY;
    for (long origin : ReplicaOrigins.ownedBy(descriptor.peers().former(), all)) {
      if (all.last(origin) > all.base(origin)) {
        gaps = gaps.join(Frontier.ofRange(origin, 1, all.last(origin)).minus(all));
      }
    }
    return gaps;
  }

  /// Handles a page of a peer's acceptor states. The dots of its undecided proposals are not gaps
  /// to close, because those writes may still be decided.
  void handlePage(NodeId sender, AcceptorStateReader.Page page) {
    if (!scan.handlePage(sender, page)) {
      return;
    }
    for (GarbageCollectionEvent.Held entry : page.entries()) {
      if (entry.state().isInDoubt()) {
        candidates = candidates.minus(dots(entry.state()));
      }
    }
    scan.proceed();
  }

  /// Returns the dots of the writes in an acceptor's accepted proposal.
  static Frontier dots(AcceptorState state) {
    return switch (PaxosRecord.proposal(state.proposal())) {
      case LeaderlessLogRecord.ReplicatedWrite(Write write) -> Frontier.of(write.dot());
      case LeaderlessLogRecord.Merge(List<TransferredItem> items) ->
          items.stream().map(TransferredItem::dots).reduce(Frontier.EMPTY, Frontier::join);
      default -> throw new IllegalStateException("nothing that is proposed: " + state);
    };
  }

  /// Marks missing dots of former replicas as seen, so that they no longer leave gaps in the
  /// frontier. They are logged with an empty item under the partition's first key, because other
  /// replicas can fetch only dots that have a key.
  private void closeGaps(Frontier gaps) {
    if (gaps.isEmpty()) {
      return;
    }
    closing = gaps;
    host.event(LogLine.of("gaps-closed", "partition", descriptor.id(), "writes", gaps.dotCount()));
    TransferredItem nothing = new TransferredItem(descriptor.from(), Item.NOTHING, gaps);
    LeaderlessLogRecord record = new LeaderlessLogRecord.Merge(List.of(nothing));
    log.append(record, _ -> onFrontierAdvanced.run());
  }
}

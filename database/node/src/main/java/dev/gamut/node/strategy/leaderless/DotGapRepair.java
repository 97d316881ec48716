package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Frontier;
import dev.gamut.base.LogLine;
import dev.gamut.base.NodeId;
import dev.gamut.model.Item;
import dev.gamut.model.Origins;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.strategy.leaderless.state.PaxosRecord;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.Leaderless;
import dev.gamut.replication.leaderless.message.LogRecord;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.paxos.AcceptorGarbageCollection.GarbageCollectionEvent;
import dev.gamut.replication.paxos.AcceptorState;
import java.util.List;

/// Closes the gaps that a replica which is gone has left among its dots: writes that it began, and
/// that nobody has who is left. While there is one, no base gets beyond it, and no tombstone behind
/// it is collected.
///
/// Such a dot is void: it is in no item, and gets into none any more, unless it is part of a
/// proposal that somebody has accepted and that may be decided yet. So the first replica hears what
/// everybody has seen who takes part in this epoch, looks through all that acceptors are in doubt
/// of, and then sees the dots that are nowhere, without a value. The others fetch that from it.
final class DotGapRepair {
  private final ReplicaHost host;
  private final Leaderless core;
  private final LeaderlessLog log;
  private final Runnable seenMore;
  private final PeerScan scan;
  private PartitionDescriptor descriptor;

  /// What is looked for.
  private Frontier looked = Frontier.EMPTY;

  private Frontier closing = Frontier.EMPTY;

  /// @param scan of all acceptors, this replica's too
  DotGapRepair(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      ReplicaMoveTask.Shared replica,
      PeerScan scan) {
    this.host = host;
    this.descriptor = descriptor;
    this.core = replica.core();
    this.log = replica.log();
    this.seenMore = replica.seenMore();
    this.scan = scan;
  }

  /// The catalog's next epoch has begun.
  void reconfigure(PartitionDescriptor next) {
    descriptor = next;
    looked = Frontier.EMPTY;
  }

  /// Now and then.
  void runMaintenance() {
    Frontier all =
        isMine() && core.seen().coversAll(closing) ? core.antiEntropy().everybodys() : null;
    Frontier gaps = all == null ? Frontier.EMPTY : gaps(all);
    if (gaps.isEmpty()) {
      looked = Frontier.EMPTY;
    } else if (looked.isEmpty()) {
      looked = gaps;
      scan.begin(descriptor.replicas());
      scan.proceed();
    } else if (scan.isDone()) {
      close(looked.meet(gaps).minus(scan.told()));
      looked = Frontier.EMPTY;
    } else {
      scan.proceed();
    }
  }

  private boolean isMine() {
    PartitionDescriptor.Peers peers = descriptor.peers();
    return descriptor.replicas().getFirst().equals(host.self())
        && peers.move() == null
        && peers.rebuilding().isEmpty();
  }

  /// Of replicas that are gone.
  private Frontier gaps(Frontier all) {
    Frontier gaps = Frontier.EMPTY;
    for (long origin : Origins.ownedBy(descriptor.peers().former(), all)) {
      if (all.last(origin) > all.base(origin)) {
        gaps = gaps.join(Frontier.ofRange(origin, 1, all.last(origin)).minus(all));
      }
    }
    return gaps;
  }

  /// What an acceptor holds.
  void handlePage(NodeId sender, AcceptorStateReader.Page page) {
    if (!scan.handlePage(sender, page)) {
      return;
    }
    for (GarbageCollectionEvent.Held entry : page.entries()) {
      if (entry.state().isInDoubt()) {
        looked = looked.minus(dots(entry.state()));
      }
    }
    scan.proceed();
  }

  /// The writes in what an acceptor has accepted.
  static Frontier dots(AcceptorState state) {
    return switch (PaxosRecord.proposal(state.proposal())) {
      case LogRecord.ReplicatedWrite(Write write) -> Frontier.of(write.dot());
      case LogRecord.Merge(List<TransferredItem> items) ->
          items.stream().map(TransferredItem::dots).reduce(Frontier.EMPTY, Frontier::join);
      default -> throw new IllegalStateException("nothing that is proposed: " + state);
    };
  }

  /// Noted with a place, though nothing is there, so that the others can fetch it.
  private void close(Frontier gaps) {
    if (gaps.isEmpty()) {
      return;
    }
    closing = gaps;
    host.event(LogLine.of("gaps-closed", "partition", descriptor.id(), "writes", gaps.dotCount()));
    TransferredItem nothing = new TransferredItem(descriptor.from(), Item.NOTHING, gaps);
    LogRecord record = new LogRecord.Merge(List.of(nothing));
    log.append(record, _ -> seenMore.run());
  }
}

package dev.gamut.client.core.call;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.DelegatingSessionView;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionView;
import dev.gamut.client.core.SessionWriteReplicas;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.client.core.operation.PendingOperation;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.GuaranteedCopies;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Restores the mark of a leaderless partition that a session's token has dropped, before one
/// replica serves a scan or query. The new mark covers every acknowledged write: those of a read
/// quorum and the [SessionWriteReplicas], or of all nodes if quorums need not overlap. The session
/// records nothing unless they all respond.
final class UntrackedPartition implements DelegatingSessionView {
  private final SessionView session;
  private final TableView table;
  private final PartitionDescriptor partition;
  private final List<Receipt> receipts = new ArrayList<>();

  private UntrackedPartition(SessionView session, TableView table, PartitionDescriptor partition) {
    this.session = session;
    this.table = table;
    this.partition = partition;
  }

  /// Returns an instance for the partition of a key if the session's token has dropped that
  /// partition's mark and a read with these terms needs it; otherwise null.
  static @Nullable UntrackedPartition find(TableView table, Bytes key, ReadTerms terms) {
    SessionView session = terms.session();
    TableSpec spec = table.table().spec();
    Level.Kind level = terms.level().rungs().getFirst().kind();
    if (session == null || spec.strategy().ordersWrites() || level == Level.Kind.EVENTUAL) {
      return null;
    }
    PartitionDescriptor partition = table.table().locate(key);
    return session.markOf(partition.id()) == null
            && (needsAllNodes(spec)
                || level == Level.Kind.SESSION
                || !SessionWriteReplicas.of(session, partition).isEmpty())
        ? new UntrackedPartition(session, table, partition)
        : null;
  }

  private static boolean needsAllNodes(TableSpec table) {
    return table.strategy().isOfSites() || table.quorums().sloppy();
  }

  /// Rebuilds the session's mark from the receipts of a minimal read on each node of the partition.
  /// Then runs `tracked`, or `failed` if too few nodes respond.
  void track(
      OperationDispatcher dispatcher,
      long deadlineNanos,
      Runnable tracked,
      Consumer<Reply> failed) {
    new Round(new EpochCheck(dispatcher, partition), deadlineNanos, tracked, failed).start();
  }

  /// One round of reads from the partition's nodes. It is repeated if the epoch changes, because
  /// other nodes then form the quorum and store the writes that the session has seen.
  private final class Round {
    private final EpochCheck epoch;
    private final long deadlineNanos;
    private final Runnable tracked;
    private final Consumer<Reply> failed;
    private final List<PendingOperation> pending = new ArrayList<>();
    private final List<NodeId> responded = new ArrayList<>();

    /// The nodes that have not failed.
    private final List<NodeId> nodes;

    private final List<NodeId> holders;
    private final int quorum;

    /// The number of nodes that must respond: `quorum`, or all usable nodes if rebuilds leave
    /// fewer. A rebuilding replica has no write that all other nodes lack.
    private final int needed;

    Round(EpochCheck epoch, long deadlineNanos, Runnable tracked, Consumer<Reply> failed) {
      this.epoch = epoch;
      this.deadlineNanos = deadlineNanos;
      this.tracked = tracked;
      this.failed = failed;
      TableSpec spec = table.table().spec();
      PartitionDescriptor current = epoch.partition();
      nodes = new ArrayList<>(current.replicas());
      if (needsAllNodes(spec)) {
        nodes.addAll(current.peers().fallbacks());
      }
      quorum =
          nodes.size() - (needsAllNodes(spec) ? 0 : GuaranteedCopies.in(spec, current.id()) - 1);
      if (!nodes.stream().allMatch(current::isRebuilding)) {
        nodes.removeIf(current::isRebuilding);
      }
      needed = Math.min(quorum, nodes.size());
      holders = SessionWriteReplicas.of(session, current).stream().filter(nodes::contains).toList();
    }

    void start() {
      OperationDispatcher dispatcher = epoch.dispatcher();
      Bytes from = partition.from();
      Operation ofHints = new Operation.ScanReplica(from, 1, 1, false);
      Operation scan = new Operation.Scan(from, partition.to(), Bytes.EMPTY, 1, 1, true);
      ReadTerms terms =
          new ReadTerms(Level.eventual(), false, Math.max(1, deadlineNanos - dispatcher.now()))
              .in(UntrackedPartition.this);
      for (NodeId node : List.copyOf(nodes)) {
        if (isPossible()) {
          Operation read = epoch.partition().replicas().contains(node) ? scan : ofHints;
          pending.add(
              dispatcher.prepare(
                  table.spec(from, read, terms, deadlineNanos).at(node),
                  reply -> answered(node, reply)));
          dispatcher.submit(pending.getLast());
        }
      }
    }

    private boolean isPossible() {
      return nodes.size() >= needed && nodes.containsAll(holders);
    }

    private void answered(NodeId node, Reply reply) {
      if (reply instanceof Reply.Part(Result.Done unused)) {
        responded.add(node);
      } else {
        nodes.remove(node);
      }
      boolean hasQuorum = responded.size() >= needed && responded.containsAll(holders);
      if (!hasQuorum && isPossible() && !epoch.hasChanged()) {
        return;
      }
      pending.forEach(epoch.dispatcher()::cancel);
      nodes.clear();
      responded.remove(epoch.replaced());
      if (epoch.hasChanged()) {
        restart();
      } else if (!hasQuorum) {
        failed.accept(reply);
      } else if (responded.size() >= quorum) {
        finish();
      } else {
        epoch.confirm(needed < quorum, deadlineNanos, this::finish, this::restart, failed);
      }
    }

    private void restart() {
      receipts.clear();
      EpochCheck next = new EpochCheck(epoch.dispatcher(), epoch.latest());
      new Round(next, deadlineNanos, tracked, failed).start();
    }

    private void finish() {
      receipts.forEach(session::saw);
      session.track(partition.id());
      tracked.run();
    }
  }

  @Override
  public SessionView session() {
    return session;
  }

  @Override
  public Bytes needOf(PartitionId unused) {
    return new SessionNeed(HybridTime.ZERO, SessionMark.NONE).encode();
  }

  @Override
  public void saw(Receipt receipt) {
    receipts.add(receipt);
  }
}

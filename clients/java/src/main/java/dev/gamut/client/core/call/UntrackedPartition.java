package dev.gamut.client.core.call;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.DelegatingSessionView;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionHolders;
import dev.gamut.client.core.SessionView;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.GuaranteedCopies;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Restores the mark of a leaderless partition that a session's token has dropped, before one
/// replica serves a scan or query. The new mark covers every acknowledged write: those of a read
/// quorum and the [SessionHolders], or of all nodes if quorums need not overlap. The session
/// records nothing unless they all respond.
final class UntrackedPartition implements DelegatingSessionView {
  private final SessionView session;
  private final TableView table;
  private final PartitionDescriptor partition;
  private final List<Receipt> receipts = new ArrayList<>();
  private int failures;
  private boolean isDone;

  private UntrackedPartition(SessionView session, TableView table, PartitionDescriptor partition) {
    this.session = session;
    this.table = table;
    this.partition = partition;
  }

  /// Returns the partition of a key, or null if a read with these terms needs no new mark.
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
                || !SessionHolders.of(session, partition).isEmpty())
        ? new UntrackedPartition(session, table, partition)
        : null;
  }

  private static boolean needsAllNodes(TableSpec table) {
    return table.strategy().isOfSites() || table.quorums().sloppy();
  }

  /// Reads one key from each replica for its receipt, and then runs one of the actions.
  void track(
      OperationDispatcher dispatcher,
      long deadlineNanos,
      Runnable tracked,
      Consumer<Reply> failed) {
    TableSpec spec = table.table().spec();
    List<NodeId> nodes = new ArrayList<>(partition.replicas());
    if (needsAllNodes(spec)) {
      nodes.addAll(partition.peers().fallbacks());
      nodes.removeIf(partition::isRebuilding);
    }
    List<NodeId> holders = new ArrayList<>(SessionHolders.of(session, partition));
    holders.retainAll(nodes);
    int count = nodes.size();
    int quorum =
        needsAllNodes(spec) ? count : count + 1 - GuaranteedCopies.in(spec, partition.id());
    Operation ofHints = new Operation.ScanReplica(partition.from(), 1, 1, false);
    Operation scan = new Operation.Scan(partition.from(), partition.to(), Bytes.EMPTY, 1, 1, true);
    ReadTerms terms =
        new ReadTerms(Level.eventual(), false, Math.max(1, deadlineNanos - dispatcher.now()))
            .in(this);
    for (NodeId replica : nodes) {
      Operation read = partition.replicas().contains(replica) ? scan : ofHints;
      dispatcher.submit(
          table.spec(partition.from(), read, terms, deadlineNanos).at(replica),
          reply -> {
            if (isDone) {
              return;
            }
            receipts.forEach(each -> holders.remove(each.servedBy()));
            if (receipts.size() >= quorum && holders.isEmpty()) {
              isDone = true;
              receipts.forEach(session::saw);
              session.track(partition.id());
              tracked.run();
            } else if ((reply instanceof Reply.Failed
                    || OperationDispatcher.TABLE_GONE.equals(reply))
                && (++failures > count - quorum || holders.contains(replica))) {
              isDone = true;
              failed.accept(reply);
            }
          });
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

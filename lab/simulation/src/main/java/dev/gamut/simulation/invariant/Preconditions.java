package dev.gamut.simulation.invariant;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.Catalog;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.internal.TableState;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockRequest;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.Conclusion;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.strategy.replica.IrreversibleStepObserver;
import dev.gamut.node.strategy.replica.IrreversibleStepObserver.AcceptorKey;
import dev.gamut.node.strategy.replica.IrreversibleStepObserver.BallotNumber;
import dev.gamut.node.strategy.replica.IrreversibleStepObserver.LeaderlessProgress;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Checks the precondition of each irreversible protocol step when the step is taken, with a view
/// of all nodes. A step that is taken too early fails the run even if no fault follows that would
/// turn it into visible damage.
///
/// Steps in a replicated log are checked when the first replica applies them. Nodes report the
/// others to a [IrreversibleStepObserver].
///
/// A failure message starts with the name of the precondition:
///
/// - `commit`: every participant is prepared when a coordinator commits.
/// - `finish`: the coordinator has logged the same decision when a participant releases its locks.
/// - `range`: no prepared or applied put matches a range that another transaction has locked.
/// - `forget`: every participant has finished when a commit record, or its dropped table, is
///   deleted.
/// - `deduplication`: no earlier entry of the partition has applied a write's operation ID.
/// - `fencing`: the partition has applied no request with a later token.
/// - `expiry`: no single write has replaced the version that expiry deletes. If a linearizable read
///   omits an expired item, the log has reached its deadline or committed its deletion.
/// - `lease`: every confirmed lease has ended in true time, allowing for 10% clock drift, when a
///   claim expires.
/// - `apply`: a majority has stored an applied entry, or a later one, during its term.
/// - `acknowledgment`: as many voters as a single-leader table requires have stored an acknowledged
///   write, unless the table may continue with fewer.
/// - `read`: every later quorum includes a replica with the write that an atomic leaderless read
///   returns.
/// - `sync`: a job of the journal syncs every file that its thread has written.
/// - `reconfiguration`: the previous configuration and an entry of the leader's term are committed,
///   at most one voter changes, and a new voter has the previous configuration.
/// - `membership`: the group has committed the configuration when the catalog withdraws a replica
///   or completes a move.
/// - `compaction`: the store has flushed the effects of the entries that a log discards.
/// - `discard`: every replica has seen the write of a discarded tombstone or hint.
/// - `join`, `leave`: a leaderless replica has the earlier writes of its site, or its site has all
///   of its writes, when it reports its move or rebuild as complete.
/// - `quorum`: every replica has the writes from before a change of W when the partition is marked
///   as synchronized.
/// - `rebuild`: every write quorum retains an intact replica, unless the rebuild is forced.
/// - `promise`: an acceptor whose disk cannot lose data has promised or accepted no higher ballot,
///   and reports its last accepted ballot or a later one, unless that round is settled.
/// - `cutover`: the source is locked everywhere, has no prepared transaction and applies no later
///   write. The target is open everywhere and has the same items. If both have replicated logs, the
///   target's log time has passed that of the source's lock.
///
/// Of local tables, only the compaction and the items at a cutover are checked. Items are compared
/// only if each source partition has a running replica that has reached the lock. The removal of
/// acceptor state and of change feed entries is checked only by its effects.
public final class Preconditions {
  private final ReplicaStoreInspector replicas;
  private final Function<NodeId, @Nullable Catalog> nodeCatalogs;
  private final CommittedCatalog catalog;
  private final Map<PartitionId, MembershipPreconditions> groups = new HashMap<>();
  private final TransactionPreconditions transactions;
  private final WritePreconditions writes = new WritePreconditions();
  private final ExpiryPreconditions expiry = new ExpiryPreconditions();
  private final Map<NodeId, AcceptorPreconditions> nodeAcceptors = new HashMap<>();
  private final LeasePreconditions leases;
  private final LeaderlessPreconditions leaderless;
  private final CutoverPreconditions cutovers;
  private final InMemoryStates states = new InMemoryStates();

  /// @param first the catalog before any change
  /// @param nodeCatalogs returns the catalog that a node has applied, or null if it is not running
  public Preconditions(
      SimulatedWorld world,
      ReplicaStoreInspector replicas,
      Catalog first,
      Function<NodeId, @Nullable Catalog> nodeCatalogs) {
    this.replicas = replicas;
    this.nodeCatalogs = nodeCatalogs;
    this.catalog = new CommittedCatalog(first);
    this.transactions = new TransactionPreconditions(catalog, writes);

    this.leases = new LeasePreconditions(world);
    this.leaderless = new LeaderlessPreconditions(catalog);
    this.cutovers = new CutoverPreconditions(transactions, leaderless, replicas);
  }

  /// Returns the latest committed catalog.
  public Catalog catalog() {
    return catalog.get();
  }

  /// Stops checking that each write is applied at most once.
  public void allowDuplicateWrites() {
    writes.allowDuplicates();
  }

  /// Describes the operations that have started and not completed.
  public List<String> pendingOperations() {
    List<String> pending = new ArrayList<>(PendingCatalogOperations.in(catalog.get()));
    pending.addAll(transactions.unfinished());
    return pending;
  }

  MembershipPreconditions group(PartitionId partition) {
    return groups.computeIfAbsent(partition, MembershipPreconditions::new);
  }

  /// `node` is the first to apply an entry of a replicated log.
  void committed(NodeId node, PartitionId partition, LogEntry entry, Result result) {

    if (entry.payload().isEmpty()) {
      group(partition).applied(entry);
    } else if (partition.equals(PartitionId.CATALOG)) {
      Catalog next = nodeCatalogs.apply(node);
      if (next != null && next.version() > catalog.get().version()) {
        advance(next);
        if (result.equals(new Result.Changed(next.version()))
            && entry.isCommand()
            && Command.of(entry).operation() instanceof CatalogChange.RebuildReplica rebuild
            && !rebuild.forced()) {
          leaderless.rebuilding(rebuild.partition(), rebuild.node());
        }
      }
    } else if (entry.isCommand()) {
      committed(new CommittedCommand(partition, entry, Command.of(entry), result));
    }
  }

  private void committed(CommittedCommand step) {
    Operation operation = step.command().operation();
    Conclusion conclusion = step.command().conclusion();
    if (conclusion != null) {
      transactions.concluded(step, conclusion);
    }
    if (step.tookEffect()) {
      cutovers.written(step);
      transactions.checkUnlocked(step, writesOf(operation));
      // Only the conclusion of an attempt with votes is deduplicated.
      if (!(operation instanceof Operation.OfTransaction(TransactionRequest.Prepare prepare)
          && prepare.voting() != null)) {
        writes.tookEffect(step, writesOf(operation));
      }
      if (operation instanceof Operation.Write write) {
        expiry.tookEffect(step, write);
      }
    }
    if (operation instanceof Operation.Delete delete) {
      expiry.committed(step, delete);
    } else if (operation instanceof Operation.OfTransaction(TransactionRequest request)) {
      transactions.committed(step, request);
    } else if (operation instanceof Operation.MigrationOperation(MigrationRequest request)) {
      cutovers.committed(step, request);
    } else if (operation instanceof Operation.OfLocks(LockRequest request)) {
      leases.committed(step, request);
    }
  }

  private static List<Operation.Write> writesOf(Operation operation) {
    return switch (operation) {
      case Operation.Write write -> List.of(write);
      case Operation.OfTransaction(TransactionRequest.Prepare prepare) -> writesOf(prepare.steps());
      case Operation.OfTransaction(TransactionRequest.Decide decide) -> writesOf(decide.steps());
      default -> List.of();
    };
  }

  static List<Operation.Write> writesOf(List<TransactionRequest.Step> steps) {
    return steps.stream().map(TransactionRequest.Step::write).filter(Objects::nonNull).toList();
  }

  private void advance(Catalog next) {
    Catalog previous = catalog.get();
    catalog.advance(next);
    CatalogTransitions.check(previous, next);
    for (Table table : previous.tables().values()) {
      table.partitions().forEach(this::checkPlacement);
      Table copy = previous.copyOf(table);
      Table target = copy == null ? null : next.table(copy.id());
      if (target != null && table.id().equals(TableState.of(target).predecessor())) {
        cutovers.replaced(table, target);
      }
    }
    next.tables().values().forEach(leaderless::configured);
    for (Table table : previous.dropped()) {
      if (next.dropped().stream().noneMatch(each -> each.id().equals(table.id()))) {
        transactions.forgotten(table);
      }
    }
  }

  private void checkPlacement(PartitionDescriptor before) {
    PartitionDescriptor after = catalog.partition(before.id());
    if (after == null || after.equals(before)) {
      return;
    }
    if (after.isLeaderless()) {
      leaderless.described(before, after);
    } else {
      group(after.id()).described(before, after, catalog);
    }
  }

  /// The steps of one process of a node.
  final class NodeSteps implements IrreversibleStepObserver {
    private final NodeId node;
    private final boolean mayLose;
    private final AcceptorPreconditions acceptors;

    /// @param mayLose whether its disk may lose synced data
    NodeSteps(NodeId node, boolean mayLose) {
      this.node = node;
      this.mayLose = mayLose;
      this.acceptors = nodeAcceptors.computeIfAbsent(node, _ -> new AcceptorPreconditions());
    }

    /// A log may lose only entries whose effects the store would retain in a crash.
    @Override
    public void compacting(PartitionId partition, long firstIndex) {
      long flushed = replicas.flushedIndex(node, partition);
      Invariant.check(
          firstIndex - 1 <= flushed,
          "compaction precondition: %s discards the log of %s up to %d, but has flushed only %d",
          node,
          partition,
          firstIndex - 1,
          flushed);
    }

    /// A local table has no group, and reuses log positions if its only disk is replaced.
    @Override
    public void reached(PartitionId partition, long index, Map<String, Bytes> state) {
      if (groups.containsKey(partition)) {
        states.check(node, partition, index, state);
      }
    }

    @Override
    public void acknowledging(PartitionId partition, long index, long term, int copies) {
      group(partition).checkCopies(node, index, term, copies);
    }

    @Override
    public void returning(PartitionId partition, Dot write, int copies) {
      leaderless.returning(node, partition, write, copies);
    }

    @Override
    public void progressed(PartitionId partition, LeaderlessProgress progress) {
      leaderless.progressed(partition, node, progress, mayLose);
    }

    @Override
    public void discarding(PartitionDescriptor partition, Frontier dots) {
      leaderless.discarding(node, partition, dots);
    }

    @Override
    public void joining(PartitionDescriptor partition, Frontier seen) {
      leaderless.joining(node, partition, seen);
    }

    @Override
    public void leaving(PartitionDescriptor partition, Frontier seen) {
      leaderless.leaving(node, partition, seen);
    }

    @Override
    public void promising(
        AcceptorKey key, BallotNumber ballot, BallotNumber reported, long settledBelow) {
      if (!mayLose) {
        acceptors.promising(key, ballot, reported, settledBelow);
      }
    }

    @Override
    public void accepting(AcceptorKey key, BallotNumber ballot) {
      acceptors.accepting(key, ballot);
    }

    @Override
    public void expiring(PartitionId partition, Bytes key, Version version) {
      expiry.expiring(partition, key, version.time());
    }

    @Override
    public void omitting(PartitionId partition, Bytes key, Item expired, long logMillis) {
      if (groups.containsKey(partition)) {
        expiry.omitting(partition, key, expired, logMillis);
      }
    }

    @Override
    public void renewed(ClaimId claim, long ageNanos) {
      leases.renewed(claim, ageNanos);
    }

    /// A disk that loses synced data may lose the record of a cutover lock too.
    void coordinated(PartitionId partition, Item.Sibling sibling) {
      if (!mayLose) {
        cutovers.coordinated(node, partition, sibling.dot());
      }
    }
  }
}

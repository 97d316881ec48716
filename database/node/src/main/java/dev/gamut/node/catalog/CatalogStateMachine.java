package dev.gamut.node.catalog;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.Catalog;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Member;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.TransactionTables;
import dev.gamut.model.User;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.DeduplicationTable;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.statemachine.StateMachine;
import dev.gamut.node.statemachine.StateMachineLoader;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The state machine of the catalog, which holds the cluster's metadata. The catalog is replicated
/// by its own Raft group, and each committed change is applied in these steps:
///
///     deduplicate   return the recorded outcome if the change is a retry; no outcome is recorded
///                   for a change that is harmless to repeat
///     alter         compute the next [Catalog], or reject the change ([CatalogChangeResult])
///     track         record the new replicas that nodes must accept ([ReplicaAssignments]),
///                   and changed settings and names ([TableHistoryRecorder], [FormerWrites])
///     save          rewrite the whole catalog, which is small, as one record in the store
///     publish       pass the new catalog to the listener, once it is in the store
///
/// The next catalog depends only on the current one and the log entry, so all nodes compute the
/// same catalogs. Nodes apply an entry at different times, so a node's catalog may be out of date.
///
/// `CatalogCodec` describes the record format.
public final class CatalogStateMachine implements StateMachine {
  private static final String RECORD = "catalog";

  private static final long EPOCH = 0;
  private static final long ORIGIN = 1;

  private final Store store;
  private final PartitionDescriptor descriptor;
  private final DeduplicationTable outcomes;
  private final FormerWrites formerWrites;
  private final Consumer<Catalog> listener;
  private final Bytes key;
  private final Catalog first;
  private Catalog catalog;
  private boolean changed;

  /// Creates the state machine of this node's catalog replica.
  ///
  /// @param first the catalog before any log entry, which describes the cluster as it was created
  /// @param listener receives every catalog once it is in the store
  public CatalogStateMachine(
      Store store, PartitionDescriptor descriptor, Catalog first, Consumer<Catalog> listener) {
    this.store = store;
    this.descriptor = descriptor;
    this.outcomes = new DeduplicationTable(StoreKeys.protocol(descriptor));
    this.formerWrites = new FormerWrites(store, descriptor);
    this.listener = listener;
    this.key = StoreKeys.state(descriptor, RECORD);
    this.first = first;
    this.catalog = first;
  }

  /// Returns the descriptor of the catalog's own Raft group. The first few members vote, and the
  /// others only receive the log. Draining nodes come last, and lost nodes are omitted.
  public static PartitionDescriptor descriptor(List<Member> members) {
    List<NodeId> all = new ArrayList<>();
    members.stream().filter(Member::takesReplicas).forEach(member -> all.add(member.id()));
    members.stream()
        .filter(member -> member.state() == Member.State.DRAINING)
        .forEach(member -> all.add(member.id()));
    return new PartitionDescriptor(
        PartitionId.CATALOG, TableId.CATALOG, EPOCH, ORIGIN, Bytes.EMPTY, null, all);
  }

  public FormerWrites formerWrites() {
    return formerWrites;
  }

  @Override
  public void apply(LogEntry entry, Store.Batch batch, Done done) {
    outcomes.advanceTime(entry.time());
    if (entry.payload().isEmpty()) {
      done.result(new Result.Missing());
      return;
    }
    Command command = Command.of(entry);
    if (!(command.operation() instanceof CatalogChange change)) {
      throw Invariant.unreachable("not a change of the catalog: " + command);
    }
    Outcome known = outcomes.find(command.id(), entry.time());
    done.result(known == null ? applyChange(change, command, entry) : resultOf(change, known));
  }

  /// Applies a change and records its outcome, unless the change is harmless to repeat.
  private Result applyChange(CatalogChange change, Command command, LogEntry entry) {
    CatalogChangeResult alteration = CatalogChangeResult.of(catalog, entry, change);
    if (alteration.refused() != null) {
      return alteration.refused();
    }
    Catalog before = catalog;
    Table dropped = dropped(change, command);
    Catalog next = alteration.catalog();
    next = next == null || dropped == null ? next : next.keeping(dropped);
    next = next == null ? null : ReplicaAssignments.track(before, next, command.tracksPending());
    next =
        next == null
            ? null
            : TableHistoryRecorder.track(before, next, change, entry.time().millis());
    if (next != null) {
      formerWrites.track(before, next, change, entry.time().millis());
    }
    if (next != null && next != before) {
      catalog = next;
      changed = true;
    }
    if (change instanceof CatalogChange.GrantClient(long lifetimeMillis)) {
      return ClientIdAllocator.grant(
          ClientIdAllocator.clientId(
              before.instance(), before.counters().client(), entry.time().millis()),
          entry.time().millis(),
          lifetimeMillis);
    }
    if (!change.kind().isNamed()) {
      return new Result.Changed(catalog.version());
    }
    Outcome outcome =
        next == null
            ? new Outcome.Rejected(Version.NONE)
            : new Outcome.Applied(
                new Version(entry.time(), new Dot(descriptor.origin(), entry.index())));
    outcomes.remember(command.id(), outcome);
    return resultOf(change, outcome);
  }

  /// Returns the table that a change drops, if its replicas must keep running for now, or else
  /// null. They must if the table may store the commit decisions of transactions that other tables
  /// have yet to finish. A log entry of an earlier release removes even such a table immediately.
  private @Nullable Table dropped(CatalogChange change, Command command) {
    Table table = change instanceof CatalogChange.DropTable(var name) ? catalog.table(name) : null;
    return table != null
            && command.hasRevisedRules()
            && table.isCut()
            && TransactionTables.fault(table.spec()) == null
        ? table
        : null;
  }

  private static Result resultOf(CatalogChange change, Outcome outcome) {
    return switch (outcome) {
      case Outcome.Applied(Version version) -> new Result.Changed(version.dot().sequence());
      case Outcome.Unknown unknown -> new Result.Written(unknown);
      case Outcome.Changed _, Outcome.Impossible _, Outcome.Aborted _ ->
          throw Invariant.unreachable("the outcome of a document's change: " + outcome);
      case Outcome.Rejected _ ->
          switch (change) {
            case CatalogChange.CreateTable(TableSpec spec) ->
                Result.Refused.of(
                    Result.Reason.ALREADY_EXISTS, "table '" + spec.name() + "' already exists");
            case CatalogChange.CreateIndex(String table, IndexSpec index) ->
                Result.Refused.of(
                    Result.Reason.ALREADY_EXISTS,
                    "table '" + table + "' already has an index '" + index.name() + "'");
            case CatalogChange.DropIndex(String table, String index) ->
                Result.Refused.of(
                    Result.Reason.NOT_FOUND, "table '" + table + "' has no index '" + index + "'");
            case CatalogChange.SetUser(User user, _) ->
                Result.Refused.of(
                    Result.Reason.ALREADY_EXISTS, "there is a user '" + user.name() + "' already");
            case CatalogChange.RemoveUser(String user) ->
                Result.Refused.of(Result.Reason.NOT_FOUND, "user '" + user + "' does not exist");
            default -> Result.Refused.of(Result.Reason.NOT_FOUND, "the table does not exist");
          };
    };
  }

  @Override
  public void save(Store.Batch batch) {
    // A store that a full disk has stalled may need the space of a dropped table to continue.
    batch.markUrgent();
    outcomes.save(batch);
    formerWrites.save(batch);
    if (changed) {
      batch.put(key, catalog.encode());
    }
  }

  @Override
  public void written() {
    if (changed) {
      changed = false;
      listener.accept(catalog);
    }
  }

  @Override
  public void load(Runnable done) {
    outcomes.clear();
    StateMachineLoader.load(
        store, outcomes, descriptor, () -> formerWrites.load(() -> loadCatalog(done)));
  }

  private void loadCatalog(Runnable done) {
    store.get(
        key,
        found -> {
          try {
            catalog = found == null ? first : Catalog.decode(found);
          } catch (MalformedException e) {
            throw new IllegalStateException("the catalog in the store cannot be read", e);
          }
          listener.accept(catalog);
          done.run();
        });
  }

  @Override
  public List<Store.Range> snapshotRanges() {
    Bytes end = StoreKeys.protocol(descriptor).prefixEnd();
    return List.of(
        new Store.Range(StoreKeys.protocol(descriptor), end, Integer.MAX_VALUE, Integer.MAX_VALUE));
  }
}

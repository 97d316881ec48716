package dev.gamut.node.strategy;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.base.PartitionId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.StateMachine;
import dev.gamut.node.statemachine.StateMachineLoader;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.consensus.ConsensusStarter;
import dev.gamut.node.strategy.consensus.RaftTermReader;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.node.strategy.replica.ReplicaDataRemoval;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.ReplicaStrategy;
import dev.gamut.node.strategy.replica.StrategySettings;
import dev.gamut.node.strategy.replica.UnresponsiveReplicaStub;
import dev.gamut.storage.Store;
import dev.gamut.storage.journal.RecoveredGroup;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Starts a replica from its state in the journal and the store, which may be empty. It checks that
/// state for damage, loads it, and passes it to the table's strategy.
public final class ReplicaStarter {
  private final ReplicaHost host;
  private final PartitionDescriptor descriptor;
  private final StateMachine machine;
  private final @Nullable RecoveredGroup group;
  private final StrategySettings settings;

  /// Returns the term of an encoded log entry. The journal indexes these terms for [#start].
  public static long termOf(Bytes entry) {
    return RaftTermReader.termOf(entry);
  }

  /// Prepares to start one replica.
  ///
  /// @param group the partition's state in the journal; null if there is none
  public ReplicaStarter(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      StateMachine machine,
      @Nullable RecoveredGroup group,
      StrategySettings settings) {
    this.host = host;
    this.descriptor = descriptor;
    this.machine = machine;
    this.group = group;
    this.settings = settings;
  }

  /// Starts the replica with the replication strategy `kind`.
  ///
  /// @param done receives the replica, or null if this node cannot serve it
  public void start(StrategyKind kind, Consumer<@Nullable Replica> done) {
    ReplicaStrategy strategy = StrategyRegistry.of(kind);
    if (kind == StrategyKind.LOCAL && hasLeftoverData() && !descriptor.hasJoined(host.self())) {
      // An online migration has replaced the table, but this node's catalog does not show it yet.
      done.accept(null);
    } else if (hasLeftoverData()) {
      ReplicaDataRemoval.remove(host.store(), descriptor, () -> true, () -> load(strategy, done));
    } else if (isStoreIntact()) {
      repairIndexes(() -> load(strategy, done));
    } else if (group == null) {
      // The replica is new on this node, so the lost keys belonged to an earlier replica.
      ReplicaDataRemoval.remove(host.store(), descriptor, () -> true, () -> load(strategy, done));
    } else {
      strategy.startDamaged(
          recovered(AppliedPosition.START, null), "the store has lost keys of this replica", done);
    }
  }

  /// Returns whether the store may contain leftovers of a Raft replica that has left this node.
  /// They must be deleted before the next replica starts.
  private boolean hasLeftoverData() {
    return !descriptor.isLeaderless()
        && (group == null
            ? descriptor.hasJoined(host.self())
            : ConsensusStarter.hasLeft(group.state()));
  }

  /// Returns whether the store has lost none of this replica's keys.
  ///
  /// A repair of the store marks whole key ranges as lost, and a rebuild clears that mark only for
  /// the keys that it writes or deletes. Only those keys are checked, because the unused keys
  /// between them would cause a rebuilt replica to be discarded at every start.
  private boolean isStoreIntact() {
    PartitionId id = descriptor.id();
    return isDataIntact()
        && Stream.of(StoreKeys.position(id), StoreKeys.installing(id), StoreKeys.behind(id))
            .allMatch(key -> host.store().isWhole(key, key.successor()));
  }

  private boolean isDataIntact() {
    Store store = host.store();
    if (descriptor.isLeaderless()) {
      Bytes protocol = StoreKeys.protocol(descriptor);
      return store.isWhole(StoreKeys.itemsFrom(descriptor), StoreKeys.itemsTo(descriptor))
          && store.isWhole(protocol, StoreKeys.behind(protocol));
    }
    return machine.snapshotRanges().stream()
        .allMatch(range -> store.isWhole(range.from(), requireNonNull(range.to())));
  }

  /// Deletes the local indexes if any part of them was lost, so that they are rebuilt.
  private void repairIndexes(Runnable next) {
    Bytes derived = StoreKeys.derived(descriptor);
    if (host.store().isWhole(derived, StoreKeys.behind(derived))) {
      next.run();
      return;
    }
    if (machine.indexes() != null) {
      host.event(
          LogLine.of(
              "indexes-lost",
              "partition",
              descriptor.id(),
              "help",
              "the affected replicas are being rebuilt"));
    }
    Store.Batch batch = new Store.Batch();
    LocalIndexes.deleteAll(descriptor, batch);
    write(batch, next);
  }

  private void write(Store.Batch batch, Runnable next) {
    if (host.store().write(batch) == Store.STALLED) {
      host.store().onWritable(() -> write(batch, next));
    } else {
      next.run();
    }
  }

  private ReplicaStrategy.Recovered recovered(AppliedPosition applied, @Nullable Bytes installing) {
    return new ReplicaStrategy.Recovered(
        host, descriptor, machine, group, settings, applied, installing);
  }

  private void load(ReplicaStrategy strategy, Consumer<@Nullable Replica> done) {
    host.store()
        .get(
            StoreKeys.installing(descriptor.id()),
            mark ->
                machine.load(
                    () ->
                        StateMachineLoader.position(
                            host.store(),
                            descriptor,
                            position -> start(strategy, recovered(position, mark), done))));
  }

  private void start(
      ReplicaStrategy strategy,
      ReplicaStrategy.Recovered replica,
      Consumer<@Nullable Replica> done) {
    if (group != null && group.damaged() && descriptor.isOnlyReplica(host.self())) {
      String reason =
          group.isLost() ? UnresponsiveReplicaStub.LOST : UnresponsiveReplicaStub.UNREADABLE;
      strategy.startDamaged(replica, reason, done);
    } else {
      strategy.start(replica, done);
    }
  }
}

package dev.gamut.node.strategy;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.base.PartitionId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.StateLoader;
import dev.gamut.node.statemachine.StateMachine;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.consensus.ConsensusStarter;
import dev.gamut.node.strategy.consensus.TermReader;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.node.strategy.replica.ReplicaDataRemoval;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.SilentReplica;
import dev.gamut.node.strategy.replica.Strategy;
import dev.gamut.node.strategy.replica.StrategySettings;
import dev.gamut.storage.Store;
import dev.gamut.storage.journal.RecoveredGroup;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Brings a replica to life from what the journal and the store hold of it, which may be nothing:
/// finds out what that is, and hands it to the strategy.
public final class ReplicaStarter {
  private final ReplicaHost host;
  private final PartitionDescriptor descriptor;
  private final StateMachine machine;
  private final @Nullable RecoveredGroup group;
  private final StrategySettings tuning;

  /// The number that the journal notes of entries for [#start]: their terms.
  public static long termOf(Bytes entry) {
    return TermReader.termOf(entry);
  }

  /// @param group what the journal holds of the partition; null for nothing
  public ReplicaStarter(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      StateMachine machine,
      @Nullable RecoveredGroup group,
      StrategySettings tuning) {
    this.host = host;
    this.descriptor = descriptor;
    this.machine = machine;
    this.group = group;
    this.tuning = tuning;
  }

  /// @param done hears of nothing when the replica cannot be served here
  public void start(StrategyKind kind, Consumer<@Nullable Replica> done) {
    Strategy strategy = StrategyRegistry.of(kind);
    if (kind == StrategyKind.LOCAL && isOfEarlierStay() && !descriptor.hasJoined(host.self())) {
      // A copy has taken the place of its table, which this node's catalog does not say yet.
      done.accept(null);
    } else if (isOfEarlierStay()) {
      ReplicaDataRemoval.remove(host.store(), descriptor, () -> true, () -> load(strategy, done));
    } else if (isStoreWhole()) {
      mendDerived(() -> load(strategy, done));
    } else if (group == null) {
      // It is new here: what was lost in its place was another's.
      ReplicaDataRemoval.remove(host.store(), descriptor, () -> true, () -> load(strategy, done));
    } else {
      strategy.startDamaged(
          recovered(AppliedPosition.START, null), "the store has lost keys of this replica", done);
    }
  }

  /// Whether what the store has is of a replica under Raft that has left, and the next one is to
  /// begin before all of it is deleted.
  private boolean isOfEarlierStay() {
    return !descriptor.isLeaderless()
        && (group == null
            ? descriptor.hasJoined(host.self())
            : ConsensusStarter.hasLeft(group.state()));
  }

  /// Returns whether the store has all that it was given of this replica.
  ///
  /// Checks only keys that a rebuild writes or deletes. The unused keys between them remain lost
  /// forever, and would have a rebuilt replica discarded at every start.
  private boolean isStoreWhole() {
    PartitionId id = descriptor.id();
    return isDataWhole()
        && Stream.of(StoreKeys.position(id), StoreKeys.installing(id), StoreKeys.behind(id))
            .allMatch(key -> host.store().isWhole(key, key.successor()));
  }

  private boolean isDataWhole() {
    Store store = host.store();
    if (descriptor.isLeaderless()) {
      Bytes protocol = StoreKeys.protocol(descriptor);
      return store.isWhole(StoreKeys.itemsFrom(descriptor), StoreKeys.itemsTo(descriptor))
          && store.isWhole(protocol, StoreKeys.behind(protocol));
    }
    return machine.snapshotRanges().stream()
        .allMatch(range -> store.isWhole(range.from(), requireNonNull(range.to())));
  }

  /// What is derived from items is made again when a part of it was lost.
  private void mendDerived(Runnable next) {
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

  private Strategy.Recovered recovered(AppliedPosition applied, @Nullable Bytes installing) {
    return new Strategy.Recovered(host, descriptor, machine, group, tuning, applied, installing);
  }

  private void load(Strategy strategy, Consumer<@Nullable Replica> done) {
    host.store()
        .get(
            StoreKeys.installing(descriptor.id()),
            mark ->
                machine.load(
                    () ->
                        StateLoader.position(
                            host.store(),
                            descriptor,
                            position -> start(strategy, recovered(position, mark), done))));
  }

  private void start(
      Strategy strategy, Strategy.Recovered replica, Consumer<@Nullable Replica> done) {
    if (group != null && group.damaged() && descriptor.isOnlyReplica(host.self())) {
      String why = group.isLost() ? SilentReplica.LOST : SilentReplica.UNREADABLE;
      strategy.startDamaged(replica, why, done);
    } else {
      strategy.start(replica, done);
    }
  }
}

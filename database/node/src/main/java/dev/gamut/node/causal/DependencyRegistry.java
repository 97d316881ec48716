package dev.gamut.node.causal;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.NodeId;
import dev.gamut.model.SessionMark;
import dev.gamut.model.WriteName;
import dev.gamut.node.causal.CausalDependency.Scope;
import dev.gamut.node.causal.CausalDependency.State;
import dev.gamut.node.shard.NodeContext;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.strategy.replica.PendingDependencies;
import dev.gamut.storage.journal.RecoveredGroup;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// Maintains a node's causal [Dependencies]: stores them in the journal and sends them to its peers
/// until the writes that they refer to have reached a write quorum. There usually are none. Runs on
/// the node's first event loop.
///
/// No node may see a write without its dependencies. They therefore precede the write in the
/// journal and on every connection to a peer, and accompany a transaction's prepare requests and
/// responses. The worker that maintains a global index passes them on from the change feed to its
/// own updates. A migration's cutover waits until a majority of the catalog's voters have them.
///
/// Above 200,000 dependencies, the node forgets those of rejected writes. It also merges the
/// largest groups of per-key dependencies into one dependency each, which applies to all keys of
/// the table.
final class DependencyRegistry {
  /// The maximum number of dependencies, which bounds their memory. Simulations do not lower it,
  /// because exceeding it is overload.
  private static final int CAPACITY = 200_000;

  private static final Limit ATTEMPTS_MAX = new Limit("causal.withdrawn-attempts", 4_096, 0, 2);

  private final NodeContext node;
  private final DependencyNetwork network;
  private final Confirmations confirmations;
  private final Dependencies current = new Dependencies();
  private final DependencyPages pages = new DependencyPages();
  private final List<DependencyJournal> journals;
  private final DependencySender sender;
  private final Map<NodeId, DependencyReceiver> receivers = new TreeMap<>();

  /// The IDs of the latest write attempts that any node has rejected. A dependency that arrives
  /// later for one of them is withdrawn at once.
  private final SequencedSet<Long> withdrawn = new LinkedHashSet<>();

  private volatile boolean isEmpty = true;

  DependencyRegistry(NodeContext node, DependencyNetwork network, Confirmations confirmations) {
    this.node = node;
    this.network = network;
    this.confirmations = confirmations;
    this.sender = new DependencySender(node, network, current);
    // The loops may have recovered different versions of a page, so none is overwritten.
    DependencyJournal.groupsIn(node.world().recovered())
        .forEach(group -> pages.reserve(DependencyJournal.pageOf(group)));
    int unknownPage = pages.firstOpen();
    pages.reserve(unknownPage);
    this.journals =
        node.shards().all().stream().map(each -> new DependencyJournal(each, unknownPage)).toList();
  }

  void recover() {
    List<RecoveredGroup> groups = DependencyJournal.groupsIn(node.world().recovered());
    if (groups.isEmpty()) {
      return;
    }
    for (RecoveredGroup group : groups) {
      for (CausalDependency each : DependencyPages.decode(group.state())) {
        Dot dot = confirmations.dated(each.dot());
        current.add(CausalDependency.of(each.scope(), dot, each.attempt(), each.write()));
      }
    }
    publish(current.takeChanges(), (journal, all) -> journal.recover(groups, journals.size(), all));
  }

  /// Returns whether the node has no causal dependencies to track, which is the usual case.
  /// Thread-safe.
  boolean isEmpty() {
    return isEmpty;
  }

  /// Returns the dependencies, which the caller must not change.
  Dependencies current() {
    return current;
  }

  DependencySender sender() {
    return sender;
  }

  DependencyReceiver receiverOf(NodeId peer) {
    return receivers.computeIfAbsent(
        peer,
        _ ->
            new DependencyReceiver(
                peer, network, node.shards().first()::monotonicNanos, this::merge));
  }

  long newAttempt() {
    return 1 + (node.world().entropy().nextLong() >>> 23);
  }

  /// Records that a write to the keys in `scopes` causally depends on the writes in `remainder`,
  /// which may not have reached a write quorum. Call it before the write is passed to its event
  /// loop.
  ///
  /// @param attempt a random ID by which the dependencies can be canceled if the write is rejected;
  ///   0 if the write has already been applied
  void add(List<Scope> scopes, SessionMark remainder, long attempt, WriteName write) {
    for (Scope scope : scopes) {
      remainder.dots().forEach(dot -> add(CausalDependency.of(scope, dot, attempt, write)));
    }
    announce();
  }

  private void add(CausalDependency next) {
    current.add(withdrawn.contains(next.attempt()) ? next.withdrawn() : next);
    current.limitTo(CAPACITY, confirmations::wildcard);
  }

  /// Cancels the pending dependencies of a write attempt that was rejected, here and on the peers.
  void withdraw(WriteName write, long attempt) {
    recordWithdrawal(write, attempt);
    announce();
  }

  private void recordWithdrawal(WriteName write, long attempt) {
    current.withdraw(write, attempt);
    withdrawn.add(attempt);
    while (ATTEMPTS_MAX.isExceededBy(withdrawn.size())) {
      withdrawn.removeFirst();
    }
  }

  /// Returns the interface through which the replicas of one event loop activate the dependencies
  /// of the writes that they apply.
  PendingDependencies pendingOn(Shard shard) {
    DependencyJournal journal = journals.get(shard.index());
    return new PendingDependencies() {
      @Override
      public boolean exist() {
        return journal.hasPending();
      }

      @Override
      public boolean activate(List<WriteName> applied, Runnable done) {
        if (applied.stream().noneMatch(journal::isPending)) {
          return false;
        }
        node.shards()
            .first()
            .run(
                () -> {
                  applied.forEach(current::activate);
                  announce();
                  shard.loop().post(() -> shard.journal().onceDurable(done));
                });
        return true;
      }
    };
  }

  private void merge(List<CausalDependency> received) {
    for (CausalDependency each : received) {
      if (each.state() == State.WITHDRAWN) {
        // A withdrawal is forwarded only if it cancels something here, so it cannot circulate.
        recordWithdrawal(each.write(), each.attempt());
      } else if (!confirmations.isConfirmed(each.dot())) {
        add(each);
      }
    }
    commit();
  }

  void runMaintenance() {
    receivers.values().forEach(DependencyReceiver::runMaintenance);
    if (current.end() > 0) {
      current.removeConfirmed(confirmations::isConfirmed);
      commit();
      Map<Integer, Bytes> pruned = pages.prune();
      node.shards().forEach(shard -> journals.get(shard.index()).saveWhenPossible(pruned));
      confirmations.poll(current.sampleDots());
    }
  }

  private void announce() {
    if (commit()) {
      sender.announce();
    }
  }

  private boolean commit() {
    Dependencies.Changes changes = current.takeChanges();
    if (changes.isEmpty()) {
      return false;
    }
    publish(changes, DependencyJournal::save);
    return true;
  }

  private void publish(
      Dependencies.Changes changes, BiConsumer<DependencyJournal, Map<Integer, Bytes>> save) {
    isEmpty = current.isEmpty();
    Map<Integer, Bytes> changed = pages.apply(changes);
    // Publish first: once a loop sees a dependency as active, its frames must carry it.
    sender.publish();
    node.shards()
        .forEach(
            shard -> {
              DependencyJournal journal = journals.get(shard.index());
              save.accept(journal, changed);
              journal.trackPending(changes);
            });
  }
}

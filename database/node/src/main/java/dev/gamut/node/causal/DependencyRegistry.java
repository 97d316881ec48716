package dev.gamut.node.causal;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.CausalPast;
import dev.gamut.model.Member;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SiteTolerance;
import dev.gamut.model.WriteName;
import dev.gamut.node.shard.NodeContext;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.strategy.replica.PendingDependencies;
import dev.gamut.storage.journal.RecoveredGroup;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;

/// A node's [Dependencies], which it stores and sends to its peers until they are confirmed. There
/// usually are none. Runs on the first loop.
final class DependencyRegistry {
  private static final Limit ATTEMPTS_MAX = new Limit("causal.withdrawn-attempts", 4_096, 0, 2);

  private static final RarePath CACHE_MISS = new RarePath("causal.frame-cache-miss");

  private final NodeContext node;
  private final DependencyNetwork network;
  private final Confirmations confirmations;
  private final List<DependencyJournal> journals;

  /// Peers repeat their dependencies in every frame.
  private final Map<NodeId, Bytes> lastReceived = new HashMap<>();

  private final Map<NodeId, Dependencies> ofPeers = new HashMap<>();

  /// The latest withdrawn attempts of any node.
  private final SequencedSet<Long> withdrawn = new LinkedHashSet<>();

  private volatile Dependencies current = Dependencies.NONE;
  private boolean isRecovered;
  private boolean wasUsed;

  DependencyRegistry(NodeContext node, DependencyNetwork network, Confirmations confirmations) {
    this.node = node;
    this.network = network;
    this.confirmations = confirmations;
    this.journals = node.shards().all().stream().map(DependencyJournal::new).toList();
  }

  void recover() {
    isRecovered = true;
    List<RecoveredGroup> groups = DependencyJournal.groupsIn(node.world().recovered());
    if (groups.isEmpty()) {
      return;
    }
    Dependencies all =
        current.and(
            groups.stream()
                .flatMap(group -> DependencyJournal.decode(group.state()).entries().stream())
                .map(
                    each ->
                        new Dependencies.Entry(
                            each.scope(),
                            confirmations.dated(each.dot()),
                            each.attempt(),
                            each.write(),
                            each.isWithdrawn()))
                .toList(),
            confirmations.wildcard());
    node.shards()
        .forEach(shard -> journals.get(shard.index()).recover(groups, journals.size(), all));
    update(all);
  }

  /// Thread-safe.
  Dependencies current() {
    return current;
  }

  long newAttempt() {
    return 1 + (node.world().entropy().nextLong() >>> 23);
  }

  /// Records the dependencies of a write. Call it before the write is passed to its loop.
  ///
  /// @param attempt 0 if the write has already been applied
  void add(List<Dependencies.Scope> scopes, SessionMark remainder, long attempt, WriteName write) {
    List<Dot> dots =
        remainder.dots().size() > CausalPast.DOTS_MAX
            ? List.of(confirmations.wildcard())
            : remainder.dots();
    boolean fits = !Dependencies.ENTRIES_MAX.isExceededBy((scopes.size() - 1L) * dots.size());
    boolean isWithdrawn = withdrawn.contains(attempt);
    List<Dependencies.Entry> added =
        scopes.stream()
            .map(scope -> fits ? scope : scope.wholeTable())
            .distinct()
            .flatMap(
                scope ->
                    dots.stream()
                        .map(
                            dot -> new Dependencies.Entry(scope, dot, attempt, write, isWithdrawn)))
            .toList();
    announce(current.and(added, confirmations.wildcard()));
  }

  /// Releases the entries of a request that has written nothing.
  void withdraw(long attempt) {
    announce(current.withdraw(each -> each == attempt));
  }

  /// Returns the view of one loop's replicas.
  PendingDependencies pendingOn(Shard shard) {
    // A peer may have activated an entry that a crash would still recover as pending.
    DependencyJournal journal = journals.get(shard.index());
    return new PendingDependencies() {
      @Override
      public boolean exist() {
        return current.hasPending() || journal.durable().hasPending();
      }

      @Override
      public boolean activate(List<WriteName> applied, Runnable done) {
        if (current.pendingFor(applied).isEmpty()
            && journal.durable().pendingFor(applied).isEmpty()) {
          return false;
        }
        node.shards()
            .first()
            .run(
                () -> {
                  announce(current.activate(applied));
                  shard.loop().post(() -> shard.journal().onceDurable(done));
                });
        return true;
      }
    };
  }

  private void remember(Dependencies seen) {
    for (Dependencies.Entry each : seen.entries()) {
      if (each.isWithdrawn()) {
        withdrawn.add(each.attempt());
      }
    }
    while (ATTEMPTS_MAX.isExceededBy(withdrawn.size())) {
      withdrawn.removeFirst();
    }
  }

  private void announce(Dependencies next) {
    if (update(next)) {
      for (Member member : node.catalog().get().members()) {
        if (!member.id().equals(node.settings().self())) {
          network.send(member.id(), Bytes.EMPTY);
        }
      }
    }
  }

  void receive(NodeId from, Bytes encoded) throws MalformedException {
    if (isRecovered && (!encoded.equals(lastReceived.get(from)) || CACHE_MISS.isTaken())) {
      Dependencies received = Dependencies.read(new ByteReader(encoded));
      ofPeers.put(from, received);
      lastReceived.put(from, Bytes.wrap(encoded.toByteArray()));
      remember(received);
      Dependencies added =
          received.without(confirmations::isConfirmed).withdraw(withdrawn::contains);
      update(current.withdraw(withdrawn::contains).and(added.entries(), confirmations.wildcard()));
    }
  }

  /// Returns whether a majority of the catalog's voters has the unconfirmed ones of some entries.
  boolean isSharedWithCatalog(Dependencies awaited) {
    List<Dependencies.Entry> entries = awaited.without(confirmations::isConfirmed).entries();
    List<NodeId> voters = SiteTolerance.catalogVoters(node.catalog().get());
    long informed =
        voters.stream()
            .filter(
                voter ->
                    voter.equals(node.settings().self())
                        || entries.stream()
                            .allMatch(ofPeers.getOrDefault(voter, Dependencies.NONE)::includes))
            .count();
    return informed > voters.size() / 2;
  }

  void runMaintenance() {
    if (wasUsed) {
      update(current.without(confirmations::isConfirmed));
      save();
      confirmations.poll(current.dots());
    }
  }

  private boolean update(Dependencies next) {
    if (next.equals(current)) {
      return false;
    }
    // A loop that sees an entry active must also send it.
    network.publish(next);
    current = next;
    remember(next);
    wasUsed = true;
    save();
    return true;
  }

  private void save() {
    node.shards().forEach(shard -> journals.get(shard.index()).save(current));
  }
}

package dev.gamut.node.causal;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.Member;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SiteTolerance;
import dev.gamut.model.TentativeDots;
import dev.gamut.node.shard.NodeContext;
import dev.gamut.storage.journal.RecoveredGroup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.BiConsumer;
import java.util.function.LongUnaryOperator;

/// A node's [Dependencies], which it stores and sends to its peers until they are confirmed. There
/// usually are none. Runs on the first loop.
final class DependencyRegistry {
  private static final int ATTEMPTS_MAX = 4_096;

  private final NodeContext node;
  private final DependencyNetwork network;
  private final Confirmations confirmations;
  private final List<DependencyJournal> journals;

  /// Peers repeat their dependencies in every frame.
  private final Map<NodeId, Bytes> lastReceived = new HashMap<>();

  private final Map<NodeId, Dependencies> ofPeers = new HashMap<>();

  /// Whether each recent attempt of any node was withdrawn.
  private final SequencedMap<Long, Boolean> attempts = new LinkedHashMap<>();

  /// The attempts of executed writes, until the outcomes of their causes are known.
  private final List<Attempt> unsettled = new ArrayList<>();

  private volatile Dependencies current = Dependencies.NONE;
  private boolean isRecovered;
  private boolean wasUsed;

  /// The dependency of one request on one dot.
  ///
  /// @param cause the attempt from which its session has the dot; 0 if the dot is certain
  record Attempt(long number, Dot dot, long cause) {}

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

  /// Returns the inherited dots that have been neither confirmed nor withdrawn.
  SessionMark remainder(SessionMark inherited) {
    SessionMark rest = confirmations.remainder(TentativeDots.without(inherited));
    for (Map.Entry<Long, Dot> each : TentativeDots.in(inherited).entrySet()) {
      long attempt = each.getKey();
      SessionMark sent = SessionMark.NONE.and(each.getValue());
      SessionMark left = isWithdrawn(attempt) ? SessionMark.NONE : confirmations.remainder(sent);
      boolean isTentative = left.equals(sent) && !isSettled(attempt);
      rest = rest.and(isTentative ? TentativeDots.of(attempt, each.getValue()) : left);
    }
    return rest;
  }

  private boolean isWithdrawn(long attempt) {
    return attempts.getOrDefault(attempt, false);
  }

  private boolean isSettled(long attempt) {
    return attempt == 0 || (!attempts.getOrDefault(attempt, true) && !current.isPending(attempt));
  }

  /// Records the dependencies of a write. Call it before the write is passed to its loop.
  ///
  /// @return the argument for [#finish]
  List<Attempt> add(List<Dependencies.Scope> scopes, SessionMark remainder) {
    return add(scopes, remainder, _ -> 1 + (node.world().entropy().nextLong() >>> 23));
  }

  private List<Attempt> add(
      List<Dependencies.Scope> scopes, SessionMark remainder, LongUnaryOperator numberByCause) {
    SessionMark past =
        remainder.dots().size() > Dependencies.ENTRIES_MAX
            ? SessionMark.NONE.and(confirmations.wildcard())
            : remainder;
    List<Attempt> all = new ArrayList<>();
    BiConsumer<Long, Dot> include =
        (cause, dot) -> all.add(new Attempt(numberByCause.applyAsLong(cause), dot, cause));
    TentativeDots.without(past).dots().forEach(dot -> include.accept(0L, dot));
    TentativeDots.in(past).forEach(include);
    boolean fits = scopes.size() * all.size() <= Dependencies.ENTRIES_MAX;
    List<Dependencies.Entry> added =
        scopes.stream()
            .map(scope -> fits ? scope : scope.wholeTable())
            .distinct()
            .flatMap(
                scope ->
                    all.stream()
                        .map(
                            each ->
                                new Dependencies.Entry(scope, each.dot(), each.number(), false)))
            .toList();
    announce(current.and(added, confirmations.wildcard()));
    return all;
  }

  /// Records dependencies that another node has relayed, under that node's attempts.
  void adopt(List<Dependencies.Scope> scopes, SessionMark remainder) {
    var _ = add(scopes, remainder, LongUnaryOperator.identity());
  }

  /// Cancels the dependencies of a request that has written nothing, or else makes them final.
  void finish(List<Attempt> added, boolean isRejected) {
    if (isRejected) {
      added.forEach(each -> attempts.put(each.number(), true));
    } else {
      unsettled.addAll(added);
    }
    settle();
  }

  private void settle() {
    Dependencies next = current;
    for (Attempt each : unsettled) {
      if (isWithdrawn(each.cause())) {
        attempts.put(each.number(), true);
      } else if (isSettled(each.cause())) {
        next = next.settle(each.number());
      }
    }
    announce(next.withdraw(this::isWithdrawn));
    unsettled.removeIf(each -> !current.isPending(each.number()));
  }

  private void remember(Dependencies seen) {
    for (Dependencies.Entry each : seen.entries()) {
      if (each.attempt() != 0) {
        attempts.merge(each.attempt(), each.isWithdrawn(), Boolean::logicalOr);
      }
    }
    while (attempts.size() > ATTEMPTS_MAX) {
      attempts.pollFirstEntry();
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
    if (isRecovered && !encoded.equals(lastReceived.get(from))) {
      Dependencies received = Dependencies.read(new ByteReader(encoded));
      ofPeers.put(from, received);
      lastReceived.put(from, Bytes.wrap(encoded.toByteArray()));
      remember(received);
      Dependencies added = received.without(confirmations::isConfirmed).withdraw(this::isWithdrawn);
      update(current.and(added.entries(), confirmations.wildcard()));
      settle();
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
      settle();
      save();
      confirmations.poll(current.dots());
    }
  }

  private boolean update(Dependencies next) {
    if (next.equals(current)) {
      return false;
    }
    current = next;
    remember(next);
    wasUsed = true;
    network.publish(next);
    save();
    return true;
  }

  private void save() {
    node.shards().forEach(shard -> journals.get(shard.index()).save(current));
  }
}

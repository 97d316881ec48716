package dev.gamut.node.causal;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.SessionMark;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.CausalPast;
import dev.gamut.node.shard.NodeContext;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.strategy.leaderless.StoredDots;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Determines which writes have reached a write quorum, by asking replicas what they have stored. A
/// dot is *confirmed* once W replicas have it and all earlier dots of its origin, except those that
/// no replica has any more. Runs on the node's first event loop.
final class Confirmations {
  private static final Limit POLL_LIFETIME_NANOS =
      new Limit(
          "causal.poll-lifetime",
          Duration.ofSeconds(10),
          Duration.ofSeconds(2),
          Duration.ofSeconds(4));
  private static final int LOST_DOTS_MAX = 1024;

  /// How old a wildcard (a dot that stands for all writes up to a time) must be before it can be
  /// confirmed. Allows for clock skew, and for the rounding of its time to seconds.
  private static final long MARGIN_SECONDS = 2;

  private final NodeContext node;
  private final Shard first;
  private final Consumer<Consumer<Boolean>> checkCatalog;
  private final Runnable onProgress;

  /// For each origin, the sequence number up to which its writes are known to have reached a write
  /// quorum.
  private final Map<Long, Long> confirmed = new HashMap<>();

  /// The dots that will never reach a write quorum, but that nothing needs to wait for: each write
  /// of their origin up to that dot either has reached one, or is on no replica and so is lost.
  /// They count as confirmed. Unlike an entry of `confirmed`, such a dot implies nothing about the
  /// other dots of its origin, which may not even be assigned yet.
  private final SequencedSet<Dot> lost = new LinkedHashSet<>();

  /// For each origin, the responses to the last query that failed to show that one of its writes
  /// has reached a write quorum, although enough replicas responded. [#lacksOnly] uses them to find
  /// out whether the missing writes matter to a session.
  private final Map<Long, Poll> inconclusive = new HashMap<>();

  private final Map<Long, Poll> polls = new LinkedHashMap<>();
  private @Nullable CatalogIndex index;
  private @Nullable Sweep sweep;
  private boolean isCheckingCatalog;
  private long lastId;

  private record Poll(
      PartitionDescriptor partition,
      TableSpec table,
      List<Dot> dots,
      long startNanos,
      Map<NodeId, StoredDots> responses) {}

  /// A check that every write up to a time, in all partitions, has reached a write quorum. That
  /// confirms the wildcards, which are dots that stand for all writes up to a time. Once the time
  /// has passed, the check reads which writes each partition has stored, and then waits until those
  /// have reached a write quorum.
  ///
  /// @param seconds the time up to which writes are checked
  /// @param firstPoll the ID of the first query of replicas whose responses count for this check
  /// @param unread the partitions whose stored writes have yet to be read
  private record Sweep(long seconds, long firstPoll, Set<PartitionId> unread, List<Dot> dots) {}

  Confirmations(NodeContext node, Consumer<Consumer<Boolean>> checkCatalog, Runnable onProgress) {
    this.checkCatalog = checkCatalog;
    this.node = node;
    this.first = node.shards().first();
    this.onProgress = onProgress;
  }

  CatalogIndex index() {
    Catalog catalog = node.catalog().get();
    if (index == null || index.catalog != catalog) {
      index = new CatalogIndex(catalog);
    }
    return index;
  }

  /// Returns a wildcard: a dot that stands for all writes up to the current time.
  Dot wildcard() {
    return new Dot(CausalPast.WILDCARD, Math.max(1, first.time().wallMillis() / 1000));
  }

  /// Lowers a wildcard whose time is in the future, such as [CausalPast#UNKNOWN], to the current
  /// time. Returns any other dot unchanged.
  Dot dated(Dot dot) {
    return dot.origin() == CausalPast.WILDCARD && dot.sequence() > wildcard().sequence()
        ? wildcard()
        : dot;
  }

  boolean isConfirmed(Dot dot) {
    return confirmed.getOrDefault(dot.origin(), 0L) >= dot.sequence()
        || lost.contains(dot)
        || (dot.origin() != CausalPast.WILDCARD
            && index().knows(dot)
            && index().partitionOf(dot) == null);
  }

  /// Returns whether a write quorum of replicas is known to have `dot` and all earlier writes of
  /// its origin, except those in `gaps`. A session has not seen the writes in `gaps`, and so does
  /// not depend on them.
  boolean lacksOnly(Frontier gaps, Dot dot) {
    Poll poll = inconclusive.get(dot.origin());
    return poll != null && hasQuorum(poll, upTo(dot).minus(gaps));
  }

  /// Returns the dots of a session's mark that are not known to have reached a write quorum. This
  /// node might never learn that for a dot whose origin it does not know, so such a dot is replaced
  /// by a wildcard, which stands for all writes so far.
  SessionMark remainder(SessionMark sent) {
    SessionMark rest = sent.filter(dot -> !isConfirmed(dot));
    SessionMark exact = rest.filter(dot -> index().knows(dot) && dated(dot).equals(dot));
    return exact.equals(rest) ? rest : exact.and(wildcard());
  }

  /// Asks the replicas of the dots' partitions which writes they have stored, in order to confirm
  /// the dots. Lost requests are not repeated.
  void poll(List<Dot> dots) {
    Map<PartitionDescriptor, List<Dot>> byPartition = new LinkedHashMap<>();
    long seconds = wildcard().sequence() - MARGIN_SECONDS;
    for (Dot dot : dots) {
      PartitionDescriptor partition = index().partitionOf(dot);
      if (partition != null) {
        byPartition.computeIfAbsent(partition, _ -> new ArrayList<>()).add(dot);
      } else if (dot.origin() == CausalPast.WILDCARD && dot.sequence() <= seconds) {
        startSweep(seconds);
      }
    }
    byPartition.forEach(this::poll);
  }

  private void poll(PartitionDescriptor partition, List<Dot> dots) {
    // IDs start at a random value, because responses to the previous process can still arrive.
    long id = lastId == 0 ? 1 + (node.world().entropy().nextLong() >>> 16) : lastId + 1;
    lastId = id;
    NodeId self = node.settings().self();

    polls.put(
        id,
        new Poll(
            partition, index().specOf(partition), dots, first.monotonicNanos(), new TreeMap<>()));
    for (NodeId replica : partition.participants()) {
      if (replica.equals(self)) {
        read(partition.id(), stored -> responded(self, id, stored));
      } else {
        first.send(
            replica,
            DependencyNetwork.CHANNEL,
            0,
            out ->
                out.u8(DependencyNetwork.DOTS_REQUEST).varint(id).varint(partition.id().value()));
      }
    }
  }

  void requested(NodeId from, long id, PartitionId partition) {
    read(
        partition,
        stored ->
            first.send(
                from,
                DependencyNetwork.CHANNEL,
                0,
                out -> stored.write(out.u8(DependencyNetwork.DOTS_RESPONSE).varint(id))));
  }

  private void read(PartitionId partition, Consumer<StoredDots> done) {
    Shard shard = node.shards().of(partition);
    shard.run(
        () -> {
          StoredDots stored = StoredDots.of(shard.replicas().get(partition));
          if (stored != null) {
            first.loop().post(() -> done.accept(stored));
          }
        });
  }

  void responded(NodeId from, long id, StoredDots stored) {
    Poll poll = polls.get(id);
    if (poll == null || stored.epoch() != poll.partition().epoch()) {
      return;
    }
    poll.responses().put(from, stored);
    for (Dot dot : poll.dots()) {
      if (hasQuorum(poll, upTo(dot))) {
        confirmed.merge(dot.origin(), dot.sequence(), Math::max);
        inconclusive.remove(dot.origin());
      } else if (hasQuorum(poll, Frontier.EMPTY)) {
        inconclusive.put(dot.origin(), poll);
      }
    }
    if (poll.responses().keySet().containsAll(poll.partition().participants())) {
      polls.remove(id);
      if (poll.responses().values().stream().allMatch(StoredDots::isComplete)) {
        completed(id, poll);
      }
    }
    onProgress.run();
  }

  /// Evaluates a query for the stored writes of a partition once all its nodes have responded. A
  /// write that none of them has is lost, and will never reach a write quorum. A dot that was
  /// waiting only for lost writes therefore counts as confirmed. The responses also advance any
  /// running [Sweep].
  private void completed(long id, Poll poll) {
    Frontier all =
        poll.responses().values().stream()
            .map(StoredDots::dots)
            .reduce(Frontier.EMPTY, Frontier::join);
    for (Dot dot : poll.dots()) {
      if (!isConfirmed(dot) && hasQuorum(poll, all.meet(upTo(dot)))) {
        lost.add(dot);
      }
    }
    while (lost.size() > LOST_DOTS_MAX) {
      lost.removeFirst();
    }
    if (sweep != null && id >= sweep.firstPoll() && sweep.unread().remove(poll.partition().id())) {
      for (int i = 0; i < all.originCount(); i++) {
        if (poll.partition().isOrigin(all.origin(i))) {
          sweep.dots().add(new Dot(all.origin(i), all.last(all.origin(i))));
        }
      }
    }
  }

  private static Frontier upTo(Dot dot) {
    return Frontier.ofRange(dot.origin(), 1, dot.sequence());
  }

  private static boolean hasQuorum(Poll poll, Frontier writes) {
    return StoredDots.isQuorum(poll.responses(), writes, poll.table(), poll.partition());
  }

  void runMaintenance() {
    long oldestNanos = first.monotonicNanos() - POLL_LIFETIME_NANOS.get();
    polls.values().removeIf(poll -> poll.startNanos() < oldestNanos);
    if (sweep != null) {
      advance(sweep);
    }
  }

  /// Starts to check that all writes up to a time, in all partitions, have reached a write quorum.
  /// It does so only if this node has the latest catalog, because an outdated one could omit
  /// partitions.
  private void startSweep(long seconds) {
    if (sweep != null || isCheckingCatalog) {
      return;
    }
    isCheckingCatalog = true;
    checkCatalog.accept(
        isCurrent -> {
          isCheckingCatalog = false;
          if (isCurrent) {
            sweep =
                new Sweep(
                    seconds,
                    lastId + 1,
                    new TreeSet<>(index().partitions.keySet()),
                    new ArrayList<>());
          }
        });
  }

  private void advance(Sweep running) {
    running.unread().retainAll(index().partitions.keySet());
    running.dots().removeIf(this::isConfirmed);
    if (running.unread().isEmpty() && running.dots().isEmpty()) {
      confirmed.merge(CausalPast.WILDCARD, running.seconds(), Math::max);
      sweep = null;
      return;
    }
    poll(running.dots());
    for (PartitionDescriptor partition : index().partitions.values()) {
      if (running.unread().contains(partition.id())
          && partition.participants().stream().allMatch(this::isReachable)) {
        poll(partition, List.of());
      }
    }
  }

  private boolean isReachable(NodeId peer) {
    return peer.equals(node.settings().self())
        || !first.reachability().isUnreachable(peer, Long.MAX_VALUE);
  }
}

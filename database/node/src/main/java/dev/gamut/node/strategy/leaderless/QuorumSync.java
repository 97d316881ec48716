package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.io.Loop;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.GuaranteedCopies;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.wire.CatalogChange;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Determines when every write of a partition is on W replicas (the write quorum) again after the
/// table's quorums have changed. Until then the partition is *unsynchronized* ([GuaranteedCopies]).
///
/// Each node repeatedly reports to the others which change of W it knows. Once the requests that it
/// started before that change have finished, it also reports its frontier. Together, the first
/// frontiers that the nodes report contain every write that may have too few copies. A replica that
/// sees that all replicas have those writes notifies the catalog.
///
/// After W was lowered, a node with an older catalog reads too few replicas. Its reads are
/// therefore ignored, and writes keep the former W until such nodes cannot form a read quorum.
///
/// A report is `since varint · wants a report u8 · has frontier u8 · frontier`.
///
/// Drops, renames and restores assume the smallest former quorum, so raising that through R also
/// starts a synchronization. After a forced decrease, causal sessions use the former W until the
/// partition is synchronized.
final class QuorumSync {
  private static final long INTERVAL_NANOS_MIN = 50_000_000;
  private static final long INTERVAL_NANOS_MAX = 1_000_000_000;

  private final ReplicaHost host;
  private final LeaderlessStateMachine machine;
  private final QuorumRounds rounds;
  private final Collection<Long> openRequests;

  /// The nodes that are known to have learned of the last change of the write quorum.
  private final Set<NodeId> informed = new TreeSet<>();

  private final Map<NodeId, Frontier> frontiers = new TreeMap<>();
  private List<Long> earlierRequests = List.of();
  private Frontier target = Frontier.EMPTY;
  private PartitionDescriptor descriptor;
  private GuaranteedCopies state;
  private Loop.@Nullable Timer timer;

  /// The lowest number of replicas on which an acknowledged write was guaranteed to be, before that
  /// guarantee was last raised at `raisedNanos`. The search for an earlier attempt from before then
  /// must assume this few copies.
  private int formerCopies = Integer.MAX_VALUE;

  private long raisedNanos = Long.MIN_VALUE;
  private int copies = Integer.MAX_VALUE;
  private int tableWrite;
  private boolean isRunning;

  /// The catalog version of the latest quorum change that this process has seen, even if the
  /// partition has been synchronized since.
  private long knownSince;

  private long intervalNanos;
  private long nextSuggestionNanos = Long.MIN_VALUE;

  /// Creates the component that follows the changes of a table's quorums for one replica.
  ///
  /// @param openRequests a live view of the ids of the requests that wait for a quorum
  QuorumSync(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      LeaderlessStateMachine machine,
      QuorumRounds rounds,
      Collection<Long> openRequests) {
    this.host = host;
    this.descriptor = descriptor;
    this.machine = machine;
    this.rounds = rounds;
    this.openRequests = openRequests;
    this.state = GuaranteedCopies.of(machine.table());
  }

  /// Starts to report this replica's progress to the other nodes, if the table's quorums have
  /// changed and some writes may still have too few copies. Called once the replica has recovered.
  void start() {
    isRunning = true;
    update(state, descriptor);
  }

  /// Updates the state of the synchronization after a change of the catalog, and returns the
  /// quorums that the replica must now use.
  LeaderlessCapabilities follow(TableSpec table, PartitionDescriptor partition) {
    update(GuaranteedCopies.of(table), partition);
    int guaranteed = GuaranteedCopies.in(table, partition.id());
    if (guaranteed > copies) {
      formerCopies = Math.min(formerCopies, copies);
      raisedNanos = host.monotonicNanos();
    }
    copies = guaranteed;
    tableWrite = table.quorums().write();
    return new LeaderlessCapabilities(table, partition, host.self(), copies, this::heldWriteQuorum);
  }

  /// Returns the lowest write quorum with which an earlier attempt at a retried write may have been
  /// acknowledged, which determines how many replicas its lookup must ask. A raised quorum does not
  /// apply to that attempt: the replicas then copy each other's items, but not the operation IDs of
  /// writes that were already replaced.
  int earlierQuorum(NodeCall call, int quorum) {
    long now = host.monotonicNanos();
    int current = copies < tableWrite ? Math.min(copies, quorum) : quorum;
    return now - call.ageNanos(now) <= raisedNanos ? Math.min(formerCopies, current) : current;
  }

  private void update(GuaranteedCopies next, PartitionDescriptor partition) {
    boolean isNewChange = next.since() != state.since();
    boolean restarts = timer == null || isNewChange || partition.epoch() != descriptor.epoch();
    state = next;
    knownSince = Math.max(knownSince, next.since());
    descriptor = partition;
    if (isNewChange) {
      informed.clear();
    }
    if (state.isSynchronized(descriptor.id())) {
      stopPolling();
    } else if (restarts && isRunning) {
      stopPolling();
      informed.add(host.self());
      frontiers.clear();
      target = Frontier.EMPTY;
      earlierRequests = List.copyOf(openRequests);
      intervalNanos = INTERVAL_NANOS_MIN;
      poll();
    }
  }

  /// Returns the write quorum from before it was lowered, while nodes that have not learned of the
  /// change could still form a read quorum. Otherwise returns 0.
  private int heldWriteQuorum() {
    boolean isSafe =
        timer == null
            || informed.containsAll(descriptor.replicas())
            || rounds.isQuorum(informed, state.formerWrite());
    return isSafe || state.isForced() ? 0 : state.formerWrite();
  }

  /// Returns whether a node may not know yet that the table's write quorum was lowered, and so may
  /// read too few replicas.
  boolean isOutdated(NodeId node) {
    return timer != null && state.formerWrite() > 0 && !informed.contains(node);
  }

  /// Returns whether a message belongs to a read or lookup by a node that may not know that the
  /// write quorum was lowered. That node may query too few replicas to see every acknowledged
  /// write.
  boolean isOutdatedRead(NodeId from, LeaderlessMessage message) {
    return isOutdated(from) && message.isQuorumRead();
  }

  void receive(NodeId from, ByteReader in) throws MalformedException {
    long since = in.varint();
    boolean wantsReport = in.bool();
    Frontier frontier = in.bool() ? Frontier.read(in) : null;
    if (timer == null && wantsReport && since <= knownSince) {
      // The sender has restarted before it learned that the partition is synchronized.
      host.send(from, out -> out.u8(LeaderlessReplica.SYNC).varint(since).u8(0).u8(0));
    }
    if (timer == null || since < state.since()) {
      return;
    }
    informed.add(from);
    if (wantsReport && since == state.since()) {
      report(from);
    }
    record(from, frontier);
  }

  private void poll() {
    timer = host.loop().schedule(host.monotonicNanos() + intervalNanos, this::poll);
    intervalNanos = Math.min(INTERVAL_NANOS_MAX, intervalNanos * 5 / 4);
    descriptor.participants().stream()
        .filter(node -> !node.equals(host.self()))
        .forEach(this::report);
    record(host.self(), ownFrontier());
  }

  private @Nullable Frontier ownFrontier() {
    return machine.hasUnlistedDots() || earlierRequests.stream().anyMatch(openRequests::contains)
        ? null
        : machine.seen();
  }

  private void report(NodeId to) {
    Frontier frontier = ownFrontier();
    host.send(
        to,
        out -> {
          out.u8(LeaderlessReplica.SYNC).varint(state.since()).u8(informed.contains(to) ? 0 : 1);
          out.optional(frontier, present -> present.write(out));
        });
  }

  private void record(NodeId node, @Nullable Frontier frontier) {
    if (frontier != null && frontiers.put(node, frontier) == null) {
      target = target.join(frontier);
    }
    if (host.monotonicNanos() >= nextSuggestionNanos && isSynchronized()) {
      nextSuggestionNanos = host.monotonicNanos() + INTERVAL_NANOS_MAX;
      host.suggest(
          new CatalogChange.Synchronized(descriptor.id(), descriptor.epoch(), state.since()));
    }
  }

  private boolean isSynchronized() {
    return descriptor.replicas().contains(host.self())
        && !TableCopy.isChangingReplicas(descriptor)
        && frontiers.keySet().containsAll(descriptor.participants())
        && descriptor.replicas().stream()
            .allMatch(replica -> frontiers.getOrDefault(replica, Frontier.EMPTY).coversAll(target));
  }

  void close() {
    isRunning = false;
    stopPolling();
  }

  private void stopPolling() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }
}

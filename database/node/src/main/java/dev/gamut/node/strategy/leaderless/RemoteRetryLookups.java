package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.WriteName;
import dev.gamut.node.strategy.leaderless.state.ClientSequences;
import dev.gamut.node.strategy.leaderless.state.UsedWriteNumbers;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessMessage.RetryLookupRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Records which other nodes have asked this one about earlier attempts at a write (a lookup), for
/// writes with an application-assigned operation ID. Such a node may go on to execute a retry of
/// the write, so this one must check with it before it runs a delayed attempt
/// ([StaleAttemptFilter]).
///
/// A retry can state that all its attempts went to this site, which spares it a query of the other
/// sites. That statement is no longer trusted once another site has asked about the write. Counter
/// tables use [CounterRetryPromiseStore] instead.
record RemoteRetryLookups(ReplicaHost host, ReplicaMoveTask.Shared replica) {
  /// How long the response to a lookup waits for its log record, if the record need not be durable.
  private static final long LOG_WAIT_NANOS = 400_000_000;

  /// Records that the node `from` has asked about earlier attempts at a write, and so may execute a
  /// retry of it. Returns true if the answer must wait until that is logged; `redeliver` then
  /// passes the query to the replica again.
  ///
  /// If the disk hangs or is full, a query whose record [#mustBeDurable] receives no answer. Any
  /// other is recorded only in memory, and answered.
  boolean defers(NodeId from, RetryLookupRequest request, Runnable redeliver) {
    WriteName name = request.name();
    recordRetry(name);
    if (!isRecorded(name) || replica.core().known(request.encodedKey(), name) != null) {
      return false;
    }
    ClientSequences sequences = replica.machine().sequences();
    boolean isFromOtherSite = endsConfinement(from);
    var page = ClientSequences.lookup(name, List.of(from), isFromOtherSite, host.wallMillis());
    Bytes record = sequences.recordOf(page);
    if (record != null && host.mayAppend(record.length()) && !host.backpressure().isBacklogFull()) {
      replica.log().append(record, HybridTime.ZERO, _ -> redeliver.run());
      if (!mustBeDurable(from)) {
        long dueNanos = host.monotonicNanos() + LOG_WAIT_NANOS;
        var _ = host.loop().schedule(dueNanos, () -> stopWaiting(page, redeliver));
      }
      return true;
    }
    if (record != null && mustBeDurable(from)) {
      return true;
    }
    page.forEach(sequences::addRemote);
    if (sequences.wasLookedUp(name) && replica.paxos().terms().table().strategy().isOfSites()) {
      share(name, isFromOtherSite ? site() : List.of(from));
    }
    return false;
  }

  /// Returns whether this node must durably record that `from` has asked about a write's earlier
  /// attempts, before it answers. `from` may go on to execute a retry of that write. The record
  /// must be durable if this node could otherwise forget that, and then execute a delayed attempt
  /// with a write quorum of nodes that all missed the retry.
  private boolean mustBeDurable(NodeId from) {
    LeaderlessCapabilities terms = replica.paxos().terms();
    return endsConfinement(from)
        || !terms.descriptor().peers().fallbacks().isEmpty()
        || terms.table().quorums().write() < terms.majority();
  }

  /// Called when another node's query for a write's earlier attempts has waited too long for its
  /// log record. Unless that record has been applied meanwhile, records the query in memory
  /// instead, and runs `redeliver` so that it is answered.
  private void stopWaiting(Map<Long, UsedWriteNumbers> page, Runnable redeliver) {
    ClientSequences sequences = replica.machine().sequences();
    if (sequences.recordOf(page) != null) {
      page.forEach(sequences::addRemote);
      redeliver.run();
    }
  }

  /// Records that a write is being retried. Once it is applied here, other nodes learn its write
  /// number before any later message of this replica; see [RetryNotices].
  void recordRetry(WriteName name) {
    if (isRecorded(name)) {
      replica.machine().sequences().recordRetry(name, host.wallMillis());
    }
  }

  private boolean isRecorded(WriteName name) {
    return name.isOfCaller()
        && !replica.machine().rules().counts()
        && host.clusterVersion().isAtLeast(ClusterVersion.V0_6);
  }

  /// Returns the other nodes that may have executed a retry of a write, because they have sent this
  /// node a lookup for it. Returns all other nodes if such a lookup came from outside the site or
  /// replica that the write was confined to, and its sender has since left the partition.
  List<NodeId> requesters(WriteName name) {
    ClientSequences sequences = replica.machine().sequences();
    List<NodeId> others = new ArrayList<>(replica.paxos().terms().descriptor().participants());
    others.remove(host.self());
    List<NodeId> nodes = others.stream().filter(it -> sequences.wasLookedUpBy(it, name)).toList();
    return sequences.wasLookedUp(name) && nodes.stream().noneMatch(this::endsConfinement)
        ? others
        : nodes;
  }

  /// Sends `nodes` the list of nodes that have asked this one about earlier attempts at a write,
  /// and so may execute a retry of it. The recipients are in this site, and may have missed those
  /// queries. This message is sent before the query is answered.
  private void share(WriteName name, List<NodeId> nodes) {
    var page = ClientSequences.lookup(name, requesters(name), true, host.wallMillis());
    for (NodeId node : nodes) {
      if (!node.equals(host.self())) {
        host.send(
            node,
            out -> {
              out.u8(replica.channel())
                  .u8(WriteNumberExchange.PAGE)
                  .varint(WriteNumberExchange.URGENT);
              UsedWriteNumbers.write(page, out);
            });
      }
    }
  }

  private List<NodeId> site() {
    LeaderlessCapabilities terms = replica.paxos().terms();
    return terms.descriptor().siteOf(host.self(), terms.table());
  }

  private boolean endsConfinement(NodeId from) {
    TableSpec table = replica.paxos().terms().table();
    return !table.quorums().sloppy()
        && (table.strategy().isOfSites() ? !site().contains(from) : table.quorums().write() == 1);
  }
}

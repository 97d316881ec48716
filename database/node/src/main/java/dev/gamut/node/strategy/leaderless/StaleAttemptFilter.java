package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.WriteName;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessMessage.RetryLookupResponse;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.WriteRetryHistory;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/// Prevents a delayed attempt of a write from running after another node has executed its retry. It
/// applies to writes with application-assigned operation IDs whose other attempts would not be
/// searched for on all nodes: first attempts, and *confined* retries, which state that all attempts
/// went to this replica or site.
///
/// An attempt can be delayed between the application and the cluster, where nothing detects the
/// delay. So if another node has asked this one about the same write (a lookup), that node may have
/// executed a later attempt. It may also merely have rejected an earlier one. The write therefore
/// proceeds if all such nodes confirm that they have not applied it.
///
/// For a last-writer-wins delete, a majority of the replicas must confirm that too, if write
/// quorums overlap. Two other checks complement this one: the write number of a first attempt must
/// not be recorded as used ([FirstAttemptCheck#isLate]), and replicas send each other the numbers
/// of retried writes ahead of other messages ([RetryNotices]).
record StaleAttemptFilter(
    ReplicaHost host,
    ReplicaMoveTask.Shared replica,
    RemoteRetryLookups lookups,
    PartitionPolls polls) {
  /// The minimum time for which another node's answer stays valid, when a replica asks before the
  /// first attempt of a delete whether that node has executed a retry of it. For that long, the
  /// node reports the delete as in progress to anyone who searches for its attempts, so that no
  /// retry runs concurrently.
  private static final long VALID_NANOS_MIN = 1_000_000_000L;

  /// Starts to ask other nodes whether they have executed another attempt of a write, and then
  /// rejects the call or passes it to `proceed`. Returns false, and does neither, if no node needs
  /// to be asked.
  boolean check(NodeCall call, Consumer<NodeCall> proceed) {
    WriteName name = WriteName.of(call.request().envelope().operation());
    if (!name.isOfCaller()
        || !(call.request().operation() instanceof Operation.Write write)
        || !replacesLaterWrites(call, write)
        || !reliesOnItsClaim(call, name)) {
      return false;
    }
    List<NodeId> nodes = lookups.requesters(name);
    boolean needsQuorum = needsQuorum(call);
    return (!nodes.isEmpty() || needsQuorum)
        && replica.core().known(write.encodedKey(), name) == null
        && polls.start(
            call,
            replica.paxos().terms().descriptor(),
            false,
            new Check(call, write.encodedKey(), nodes, needsQuorum, proceed));
  }

  /// Returns whether a majority of the replicas must confirm that they have executed no other
  /// attempt at a write. That applies to a last-writer-wins delete, because a late one would also
  /// remove newer values that this replica has not received. It is not needed if no write quorum is
  /// reachable, because the delete is then rejected anyway.
  private boolean needsQuorum(NodeCall call) {
    int quorum = replica.paxos().terms().writeQuorum(call);
    return deletesByTime(call)
        && replica.core().quorumsOverlap(quorum)
        && replica.paxos().rounds().canWrite(quorum)
        && host.clusterVersion().isAtLeast(ClusterVersion.V0_6);
  }

  private boolean deletesByTime(NodeCall call) {
    return call.request().operation() instanceof Operation.Delete
        && !replica.machine().rules().keepsSiblings();
  }

  private boolean hasMajorityWithout(List<NodeId> missing) {
    LeaderlessCapabilities terms = replica.paxos().terms();
    List<NodeId> responded =
        terms.descriptor().participants().stream().filter(it -> !missing.contains(it)).toList();
    return replica.paxos().rounds().isWriteQuorum(responded, terms.majority());
  }

  private boolean replacesLaterWrites(NodeCall call, Operation.Write write) {
    MergeRules rules = replica.machine().rules();
    return write.deletes()
        ? FirstAttemptCheck.deletesLatest(call, rules)
        : write.carriedValue() != null && rules.conflict() != ConflictPolicy.SIBLINGS;
  }

  /// Returns whether an attempt at a write relies on its sender's statement that it is the first,
  /// or that all attempts went to this replica or site. Such an attempt is not checked for
  /// duplicates with all nodes, although a delay in transit can have made the statement false.
  private boolean reliesOnItsClaim(NodeCall call, WriteName name) {
    return !FirstAttemptCheck.mayBeRetry(call)
        || (call.request().envelope().attempts().isOfSite()
            && replica.machine().sequences().wasLookedUp(name));
  }

  private final class Check implements PartitionPolls.Poll {
    private final NodeCall call;
    private final Bytes key;
    private final List<NodeId> nodes;
    private final boolean needsQuorum;
    private final Consumer<NodeCall> proceed;
    private final long startNanos = host.monotonicNanos();
    private final long validNanos =
        Math.max(VALID_NANOS_MIN, host.withRoundTrips(Request.SENT_AGAIN_NANOS, 2));
    private boolean mayBeApplied;

    Check(
        NodeCall call,
        Bytes key,
        List<NodeId> nodes,
        boolean needsQuorum,
        Consumer<NodeCall> proceed) {
      this.call = call;
      this.key = key;
      this.nodes = nodes;
      this.needsQuorum = needsQuorum;
      this.proceed = proceed;
    }

    @Override
    public LeaderlessMessage request(long id) {
      WriteName name = WriteName.of(call.request().envelope().operation());
      return new LeaderlessMessage.RetryLookupRequest(
          id, key, name, isFirstDelete() ? validNanos : 1);
    }

    @Override
    public void accept(LeaderlessMessage response) {
      mayBeApplied |=
          response instanceof RetryLookupResponse lookup
              && lookup.kind() != RetryLookupResponse.Kind.NEVER_CAME;
    }

    @Override
    public boolean isCompleteWithout(List<NodeId> missing) {
      return mayBeApplied
          || (Collections.disjoint(nodes, missing)
              && (!needsQuorum || hasMajorityWithout(missing)));
    }

    /// Handles the end of the query that asks other nodes whether they have executed another
    /// attempt at this write. Lets the write proceed if their responses rule that out, and are
    /// still current. Otherwise rejects this attempt, which leaves the write's outcome to its other
    /// attempts.
    ///
    /// @param isComplete whether enough nodes have responded
    @Override
    public void finish(boolean isComplete) {
      if (!isComplete || mayBeApplied || mayHaveBeenResent() || (isFirstDelete() && isObsolete())) {
        call.answer(Result.Refused.LOOKUP_BLOCKED, null);
      } else {
        proceed.accept(call);
      }
    }

    /// Returns whether the write is the first attempt of a delete in a last-writer-wins table.
    /// Running it after a retry would be unsafe, because it removes every value that was written in
    /// between. And unlike a retry, it has not searched for other attempts, which would have kept
    /// other nodes from running one.
    private boolean isFirstDelete() {
      return deletesByTime(call) && !FirstAttemptCheck.mayBeRetry(call);
    }

    /// Returns whether the other nodes' responses may be outdated, because a node may have executed
    /// a retry of the write since they were sent.
    private boolean isObsolete() {
      WriteName name = WriteName.of(call.request().envelope().operation());
      return host.monotonicNanos() - startNanos >= validNanos
          || !nodes.containsAll(lookups.requesters(name))
          || !replica.core().grantCheck(host.self(), name, startNanos);
    }

    /// Returns whether this is a first attempt that has waited on this node so long that its sender
    /// may have sent a retry to another node. The attempt must then be rejected, because it could
    /// overwrite writes that follow that retry. The sender reacts to the rejection with a new
    /// attempt, which no retry can overtake.
    private boolean mayHaveBeenResent() {
      WriteRetryHistory attempts = call.request().envelope().attempts();
      return attempts.equals(WriteRetryHistory.FIRST)
          && host.monotonicNanos() - call.arrivedNanos() >= Request.SENT_AGAIN_NANOS;
    }
  }
}

package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.Condition;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.strategy.leaderless.state.ClientSequences;
import dev.gamut.node.strategy.leaderless.state.MigrationRecords;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.Leaderless;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessMessage.RetryLookupRequest;
import dev.gamut.replication.leaderless.message.LeaderlessMessage.RetryLookupResponse;
import dev.gamut.wire.Operation;
import java.util.List;
import java.util.function.Consumer;

/// Asks the reachable nodes whether an *undated* write is a retry. Such a write has an
/// application-assigned operation ID, but does not state the age of its first attempt. This replica
/// alone cannot tell if it lags, or if it received the key only after the write had been replaced.
///
/// For an unconditional put, all nodes are asked only if the replica has copied items from a peer
/// since it last checked a write of that client, because copied items omit the IDs of replaced
/// writes. Otherwise a majority suffices if write quorums overlap. If they do not, markers in the
/// item remove a duplicate.
///
/// A write is a retry if any reachable node knows its ID, or may have forgotten its number. If the
/// unreachable nodes form a write quorum, an undated delete proceeds only if it replaces nothing
/// but converged values. No attempt is executed if its number is used and its ID is forgotten.
///
/// @param migration has the outcomes from before a migration, which handoff nodes and new replicas
///   do not inherit
record UndatedWrites(
    ReplicaHost host,
    PartitionPolls polls,
    Leaderless core,
    ClientSequences sequences,
    MigrationRecords migration) {
  /// What the other nodes reported when asked whether a write, which does not state whether it is a
  /// retry, had been applied.
  ///
  /// @param isRetry whether a node has applied the write, or may have forgotten it
  /// @param missing the nodes that did not respond
  record Finding(boolean isRetry, List<NodeId> missing) {}

  /// Starts to ask the other nodes whether an undated write is a retry, and passes the finding to
  /// `done`. Returns false, and asks nothing, if the call is not undated or needs no other node.
  boolean check(NodeCall call, LeaderlessCapabilities terms, Consumer<Finding> done) {
    if (!(call.request().operation() instanceof Operation.Write write)
        || !FirstAttemptCheck.isUndated(call)) {
      return false;
    }
    WriteName name = WriteName.of(call.request().envelope().operation());
    boolean isPlainPut =
        write.carriedValue() != null
            && (write.condition() instanceof Condition.Always
                || write.condition() instanceof Condition.Seen);
    boolean needsAll =
        !isPlainPut || !sequences.followsCheckedWrite(name) || sequences.mayBeRemote(name);
    return (needsAll || core.quorumsOverlap(terms.writeQuorum(call)))
        && !mayBeApplied(write.encodedKey(), name)
        && polls.start(
            call,
            terms.descriptor(),
            false,
            new Check(write.encodedKey(), name, terms, needsAll, done));
  }

  /// Tells another node whether this one may have applied a write, and with which version. Answers
  /// the queries of this class, `StaleAttemptFilter` and [RetryCommitWait].
  void respond(NodeId to, RetryLookupRequest request) {
    RetryLookupResponse.Kind kind = RetryLookupResponse.Kind.NEVER_CAME;
    if (mayBeApplied(request.encodedKey(), request.name())) {
      kind = RetryLookupResponse.Kind.UNDER_WAY;
    } else if (request.ageNanos() > 1
        && !core.grantCheck(to, request.name(), host.monotonicNanos() + request.ageNanos())) {
      // A retry may be executed before the response arrives; see StaleAttemptFilter.
      kind = RetryLookupResponse.Kind.CONTESTED;
    }
    Version known = core.known(request.encodedKey(), request.name());
    polls.send(
        to, new RetryLookupResponse(request.id(), kind, known == null ? Version.NONE : known));
  }

  private boolean mayBeApplied(Bytes key, WriteName name) {
    return core.known(key, name) != null
        || core.isOfAnotherKey(key, name)
        || core.mayHaveForgotten(name)
        || migration.inherited().adopted(name) != null
        || sequences.mayHaveForgotten(name);
  }

  private final class Check implements PartitionPolls.Poll {
    private final Bytes key;
    private final WriteName name;
    private final LeaderlessCapabilities terms;
    private final boolean needsAll;
    private final Consumer<Finding> done;
    private boolean isRetry;
    private List<NodeId> unanswered = List.of();

    Check(
        Bytes key,
        WriteName name,
        LeaderlessCapabilities terms,
        boolean needsAll,
        Consumer<Finding> done) {
      this.terms = terms;
      this.needsAll = needsAll;
      this.key = key;
      this.name = name;
      this.done = done;
    }

    @Override
    public LeaderlessMessage request(long id) {
      return new RetryLookupRequest(id, key, name, 1);
    }

    /// Records that the write is a retry if another node responds that it may have applied it
    /// (`UNDER_WAY`). A node of release 0.5.0 treats this query like any other search for an
    /// earlier attempt, and can also respond with `STORED`, which counts too.
    @Override
    public void accept(LeaderlessMessage response) {
      isRetry |=
          response instanceof RetryLookupResponse(_, var kind, _, _)
              && (kind == RetryLookupResponse.Kind.STORED
                  || kind == RetryLookupResponse.Kind.UNDER_WAY);
    }

    @Override
    public boolean isCompleteWithout(List<NodeId> missing) {
      unanswered = List.copyOf(missing);
      return isRetry || (!needsAll && missing.size() < terms.majority());
    }

    @Override
    public void finish(boolean isComplete) {
      isRetry |= !isComplete && (sequences.mayBeRemote(name) || missesEarlierWrites());
      sequences.checked(name, isRetry);
      done.accept(new Finding(isRetry, isComplete ? List.of() : unanswered));
    }

    /// Returns whether this node is a handoff node that cannot tell whether a write is a retry: no
    /// replica has responded to its query, and none has ever sent it the write numbers that clients
    /// have used.
    ///
    /// This applies only after a migration, or once the partition's nodes have changed. The handoff
    /// node may then be newer than the first attempt, and the replicas may have discarded the
    /// markers that would remove a duplicate, so only they can recognize the write.
    private boolean missesEarlierWrites() {
      PartitionDescriptor partition = terms.descriptor();
      return partition.peers().fallbacks().contains(terms.self())
          && unanswered.containsAll(partition.replicas())
          && host.clusterVersion().isAtLeast(ClusterVersion.V0_6)
          && !sequences.hasNumbersOfReplica()
          && (partition.epoch() > 1 || TableState.of(terms.table()).cutoverMillis() != 0);
    }
  }
}

package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import dev.gamut.model.WriteName;
import dev.gamut.node.strategy.replica.DelegatingCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Delays the acknowledgment of a session's retried last-writer-wins write. An earlier attempt on
/// another node may have a timestamp from a fast clock, which would win against the session's next
/// write. The wait ends when a concurrent query of those nodes rules that out, or when the maximum
/// clock skew has passed.
final class RetryCommitWait implements DelegatingCall, PartitionPolls.Poll {
  private static final long MILLI = 1_000_000;
  private static final long SKEW_NANOS = LeaderlessConfig.defaults().aheadMillisMax() * MILLI;

  private final ReplicaHost host;
  private final NodeCall call;

  /// The nodes that may have executed an earlier attempt.
  private final List<NodeId> coordinators;

  private Version latest = Version.NONE;
  private Version written = Version.NONE;
  private boolean haveAllResponded;
  private boolean isAnswered;
  private @Nullable Runnable response;

  private RetryCommitWait(ReplicaHost host, NodeCall call, LeaderlessCapabilities terms) {
    this.host = host;
    this.call = call;
    this.coordinators =
        terms.table().strategy().isOfSites() && call.request().envelope().attempts().isOfSite()
            ? terms.descriptor().siteOf(host.self(), terms.table())
            : terms.descriptor().participants();
  }

  /// Starts to ask other nodes for the timestamps of a write's earlier attempts, and returns a
  /// wrapper that delays its acknowledgment. Returns the write itself if no node needs to be asked.
  static NodeCall start(
      ReplicaHost host, NodeCall write, LeaderlessCapabilities terms, PartitionPolls polls) {
    RetryCommitWait wait = new RetryCommitWait(host, write, terms);
    return polls.start(write, terms.descriptor(), true, wait) ? wait : write;
  }

  @Override
  public NodeCall call() {
    return call;
  }

  @Override
  public void answer(Result result, @Nullable Receipt receipt) {
    response = () -> call.answer(result, receipt);
    long waitNanos = 0;
    if (result instanceof Result.Written(Outcome.Applied(Version version))) {
      written = version;
      waitNanos = isLatest() ? 0 : remainingNanos();
    }
    if (waitNanos > 0) {
      var _ = host.loop().schedule(host.monotonicNanos() + waitNanos, this::respond);
    } else {
      respond();
    }
  }

  /// Returns how much longer the acknowledgment must wait until the maximum clock skew has passed.
  /// The age of a copy that the retry has found does not count, because an unreachable node may
  /// have executed a more recent attempt.
  private long remainingNanos() {
    return host.withRoundTrips(SKEW_NANOS, 1) - (host.monotonicNanos() - arrivedNanos());
  }

  private boolean isLatest() {
    return haveAllResponded && latest.compareTo(written) <= 0;
  }

  private void respond() {
    if (response != null && !isAnswered) {
      isAnswered = true;
      response.run();
    }
  }

  @Override
  public LeaderlessMessage request(long id) {
    Operation.Write write = (Operation.Write) request().operation();
    WriteName name = WriteName.of(request().envelope().operation());
    return new LeaderlessMessage.RetryLookupRequest(id, write.encodedKey(), name, 1);
  }

  @Override
  public void accept(LeaderlessMessage message) {
    if (message instanceof LeaderlessMessage.RetryLookupResponse(_, _, Version version, _)
        && version.compareTo(latest) > 0) {
      latest = version;
    }
  }

  @Override
  public boolean isCompleteWithout(List<NodeId> missing) {
    return isAnswered || Collections.disjoint(coordinators, missing);
  }

  @Override
  public void finish(boolean isComplete) {
    haveAllResponded = isComplete;
    if (isLatest()) {
      respond();
    }
  }

  @Override
  public boolean defersCall() {
    return false;
  }
}

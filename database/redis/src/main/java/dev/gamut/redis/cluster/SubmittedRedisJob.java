package dev.gamut.redis.cluster;

import dev.gamut.io.Loop;
import dev.gamut.redis.command.BlockingCommands;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.RedisCommand;
import dev.gamut.redis.protocol.Resp;
import org.jspecify.annotations.Nullable;

/// A job that a connection has submitted to the [RedisService]. Its fields are confined to the
/// service's loop.
public final class SubmittedRedisJob {
  final String table;
  final long connection;
  final String principal;
  final long weight;
  final Listener listener;

  Job job;
  long number;

  /// Whether the current attachment has it, and whether it waits there for another client.
  boolean isSent;

  boolean isBlocked;
  boolean isCancelled;

  /// Whether an executor may have committed it without the gateway's knowledge.
  boolean isInDoubt;

  /// Whether its client has an error already, so that it only remains to restore what it has
  /// popped.
  boolean isAbandoned;

  /// Whether its elements are being pushed back. It stays unfinished until then, so that its stored
  /// reply restores them if this node fails.
  boolean isRequeued;

  /// Since when it has been without an executor.
  long waitingNanos;

  long submittedNanos;

  /// When [DelayedReads] or [DetachedReads] may next try it.
  long nextReadNanos;

  /// Until when [DetachedReads] keeps it from timing out.
  long graceNanos;

  /// Whether [DetachedReads] has found that it writes or publishes.
  boolean hasEffects;

  boolean isFinished;

  Loop.@Nullable Timer timer;

  /// The reply, while the connection has not released it.
  @Nullable Resp held;

  /// What becomes of a job. Called on the service's loop.
  public interface Listener {
    /// Receives the reply. Unless the hold is [Hold#NONE], call [RedisService#release] afterward.
    void replied(Resp reply, Hold hold);

    /// The job waits for another client.
    void blocked();

    /// The job has not run, because its database has no ordered executor.
    void rerouted();
  }

  /// Why a reply must be released.
  public enum Hold {
    NONE,
    /// It is large: release it once it is written, to let the connection's later jobs run.
    FLOW,
    /// It has popped elements: release it once its client has them, or is gone.
    DELIVERY,
    /// The job has failed: the connection's jobs fail too until it is released.
    FAILURE
  }

  /// @param connection identifies the jobs that must run in order
  /// @param weight about the bytes of the job
  public SubmittedRedisJob(
      String table, long connection, String principal, Job job, long weight, Listener listener) {
    this.table = table;
    this.connection = connection;
    this.principal = principal;
    this.job = job;
    this.weight = weight;
    this.listener = listener;
  }

  boolean mayWrite() {
    return job.commands().stream().anyMatch(each -> each.command().writes());
  }

  boolean awaitsReply() {
    return !isFinished && held == null && !isAbandoned && !isRequeued;
  }

  /// Returns whether the job needs no executor, and has no effect if one runs it too.
  boolean isRepeatableRead() {
    return switch (job) {
      case Job.Command only -> isRepeatableRead(only);
      case Job.Transaction all ->
          all.watched().isEmpty()
              && all.foreign().isEmpty()
              && all.commands().stream().allMatch(this::isRepeatableRead);
      case Job.Watch _ -> false;
    };
  }

  /// Even a read-only script can publish.
  private boolean isRepeatableRead(Job.Command each) {
    RedisCommand command = each.command();
    return !command.writes()
        && !command.name().equals("script")
        && !(command.isScript() && (isSent || isInDoubt))
        && !(command.mayBlock()
            && each.words().stream().anyMatch(word -> word.toUtf8().equalsIgnoreCase("block")));
  }

  /// Returns whether the job may turn out to only read, and has had no effect so far.
  boolean mayOnlyRead() {
    return !hasEffects
        && job.foreign().isEmpty()
        && job.commands().stream()
            .map(Job.Command::command)
            .allMatch(
                each ->
                    each.isScript()
                        ? !isSent && !isInDoubt
                        : !each.writes() && !each.name().equals("script"));
  }

  boolean mayPop() {
    return BlockingCommands.Taken.by(job, Resp.array()) != BlockingCommands.Taken.NOTHING;
  }

  void stopTimer() {
    if (timer != null) {
      timer.cancel();
    }
  }
}

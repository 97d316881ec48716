package dev.gamut.redis.executor;

import dev.gamut.base.MalformedException;
import dev.gamut.model.Table;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.RedisSizeLimits;
import dev.gamut.redis.command.PubSubMessage;
import dev.gamut.redis.data.IndexViolations;
import dev.gamut.redis.data.RedisDatabaseInfo;
import dev.gamut.redis.data.RedisInternalKeys;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Executes the groups of one Redis database, one after the other. Its methods are work of several
/// steps ([dev.gamut.world.Steps]): they run beside the event loop, and wait for reads and commits.
///
///     start     fence off earlier executors, finish their staged commit, load their replies
///     group     run the waiting jobs in order on one keyspace, and wake blocked commands
///     settle    commit the writes and the replies as one log entry, or confirm the reads
///     maintain  restore undelivered pops, delete acknowledged replies, sweep dropped collections
///
/// Invariants:
///
/// - No reply, message or wake-up leaves before its group has taken effect.
/// - Safety does not depend on leadership. The fencing token excludes other executors, and version
///   conditions exclude other interfaces.
/// - A gateway sends jobs only after [#start], so an executor that takes them over is newer.
///
/// One linearizable read of the log position validates the whole cache. Gateways number their
/// commands, and the replies to forwarded writes are committed with their effects, so a command
/// that is resent after a failover receives its reply instead of running again. One commit is in
/// flight at a time.
///
/// See `docs/internals/decisions/0053-redis-commands.md`.
public final class RedisExecutionEngine {
  private final RedisEngineState state;
  private final String table;

  /// A change of a session, which applies before the tasks of its group.
  public sealed interface Control {
    /// @param outstanding the jobs that the gateway has not finished
    record Attach(ExecutorSessionId session, Set<Long> outstanding) implements Control {}

    record Detach(ExecutorSessionId session) implements Control {}

    /// The gateway has finished these jobs.
    record Acknowledge(ExecutorSessionId session, List<Long> numbers) implements Control {}

    /// A task must stop waiting.
    record Cancel(RedisExecutorTask task) implements Control {}
  }

  /// The input of one step.
  ///
  /// @param maintains whether background work may run; then there are no tasks
  /// @param reserve waits for the node's memory reserve
  public record Group(
      Table table,
      List<Control> controls,
      List<RedisExecutorTask> tasks,
      boolean maintains,
      long cacheBytes,
      Runnable reserve) {}

  /// The result of one step.
  ///
  /// @param count how many tasks have run; the others remain waiting
  /// @param hasBacklog whether more background work is due
  /// @param resignation why the executor cannot continue; null if it can
  /// @param isInDoubt whether tasks without an output may have been committed
  public record Result(
      int count,
      List<RedisTaskOutput> outputs,
      List<PubSubMessage> published,
      boolean hasBacklog,
      @Nullable String resignation,
      boolean isInDoubt) {}

  /// Must be called on the loop.
  public RedisExecutionEngine(
      RedisHost host, SharedExecutorState shared, RedisSizeLimits tuning, Table table) {
    this.state = new RedisEngineState(host, shared, tuning, table);
    this.table = table.name();
  }

  /// Takes the database over from earlier executors.
  public Result start(Runnable reserve) {
    try {
      // Each attempt would use up more of the space that is reserved for deletes.
      if (state.access.isDiskFull() && state.staged.isPending()) {
        throw new Resignation(
            "table "
                + table
                + " has an unfinished large command, and the disk is full: free disk space",
            false);
      }
      state.access.fence();
      try {
        state.staged.recover(reserve);
      } catch (MalformedException e) {
        state.access.requireFence();
        String problem =
            "a large commit cannot be finished: "
                + e.getMessage()
                + ". Restore the table, or delete its item "
                + RedisInternalKeys.PENDING;
        state.host.report(table, problem, null);
        throw new Resignation(problem, false);
      }
      state.sessions.load(
          state.access,
          state.host.nanos(),
          e -> state.host.report(table, "stored replies are ignored: " + e.getMessage(), null));
      state.access.endTakeover();
      return new Result(0, List.of(), List.of(), false, null, false);
    } catch (Resignation e) {
      return new Result(0, List.of(), List.of(), false, e.getMessage(), false);
    }
  }

  /// Executes one group.
  public Result execute(Group group) {
    state.access.cache.resize(group.cacheBytes());
    List<RedisTaskOutput> outputs = new ArrayList<>();
    group.controls().forEach(control -> apply(control, outputs));
    state.waiters.commit();
    List<RedisExecutorTask> tasks =
        group.maintains() && !state.access.isDiskFull()
            ? state.sessions.expire(state.host.nanos(), state.shared)
            : group.tasks();
    RedisDatabaseInfo database =
        new RedisDatabaseInfo(
            group.table().spec(),
            null,
            !group.table().indexes().isEmpty(),
            state.tuning.layout(),
            state.tuning.commandBytes(),
            IndexViolations.uniqueIndexes(state.host.catalog(), group.table()));
    RedisGroupRun run = new RedisGroupRun(state, database, tasks, group.reserve());
    List<PubSubMessage> published = List.of();
    int count = 0;
    try {
      if (!tasks.isEmpty() || (group.maintains() && hasStaleRecords())) {
        RedisGroupAttempt attempt = run.run();
        outputs.addAll(attempt.outputs);
        published = attempt.published;
        count = group.maintains() ? 0 : attempt.count;
      }
      if (group.maintains() && state.sweeper.isDue(state.host.nanos())) {
        state.sweeper.step(state.host.nanos(), state.host.clock(database.table()).stampMillis());
      }
      return new Result(count, outputs, published, state.sweeper.hasBacklog(), null, false);
    } catch (Resignation e) {
      return resigned(String.valueOf(e.getMessage()), e.isInDoubt ? run.committing : null, outputs);
    } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
      state.host.report(table, "the executor failed", e);
      return resigned(e.toString(), run.committing, outputs);
    }
  }

  /// Returns the log entries of a successful [#start]. They do not change afterwards.
  public ExecutorTakeover takeover() {
    return state.access.fenceEntries();
  }

  /// Returns what the next executor needs for open transactions. No group may run during or after
  /// the call.
  public WatchHandover handover() {
    return state.watched.handover(state.access.origin(), state.access.lastCommit());
  }

  /// @param inDoubt the attempt that may have been committed
  private static Result resigned(
      String reason, @Nullable RedisGroupAttempt inDoubt, List<RedisTaskOutput> outputs) {
    Resp unknown = new Resp.Fault("UNKNOWN the command may have been executed: " + reason);
    (inDoubt == null ? List.<RedisExecutorTask>of() : inDoubt.unrecorded)
        .forEach(task -> outputs.add(new RedisTaskOutput.Replied(task, unknown, true)));
    return new Result(0, outputs, List.of(), false, reason, inDoubt != null);
  }

  private boolean hasStaleRecords() {
    return !state.access.isDiskFull() && state.sessions.all().stream().anyMatch(Session::isStale);
  }

  private void apply(Control control, List<RedisTaskOutput> outputs) {
    switch (control) {
      case Control.Attach(ExecutorSessionId id, Set<Long> outstanding) ->
          state.sessions.attach(id, outstanding, state.host.nanos());
      case Control.Detach(ExecutorSessionId id) -> {
        state.sessions.of(id).isAttached = false;
        state.sessions.of(id).detachedNanos = state.host.nanos();
        state.waiters.removeAll(id);
      }
      case Control.Acknowledge(ExecutorSessionId id, List<Long> numbers) ->
          state.sessions.of(id).forget(numbers);
      case Control.Cancel(RedisExecutorTask task) -> {
        if (state.waiters.remove(task)) {
          outputs.add(new RedisTaskOutput.Replied(task, Resp.NIL_ARRAY, false));
        }
      }
    }
  }
}

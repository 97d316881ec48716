package dev.gamut.redis.executor;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Defect;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.redis.command.BlockingCommands;
import dev.gamut.redis.command.ForeignWatch;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.data.CollectionElements;
import dev.gamut.redis.data.ItemWrite;
import dev.gamut.redis.data.RedisDatabaseInfo;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.data.RedisTableSnapshot;
import dev.gamut.redis.data.RedisWriteSet;
import dev.gamut.redis.protocol.AttemptAborted;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.wire.RequestIntent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Executes a prefix of the waiting tasks as one group: runs an [RedisGroupAttempt], and commits
/// its writes or confirms its reads. It tries again after a conflict with another interface, and
/// with fewer tasks when one of them spoils the group.
final class RedisGroupRun {
  private static final RarePath CONFLICT = new RarePath("redis.conflict");

  /// Trial runs discover the items to fetch together. They continue while each finds this many.
  private static final int TRIAL_MISSES_MIN = 4;

  private static final Limit TRIALS_MAX = new Limit("redis.trial-count", 6, 1, 2);
  private static final long CONTENDED_NANOS_MAX = 2_000_000_000L;
  private static final long UNCHECKED_NANOS_MAX = 5_000_000_000L;
  private static final Resp CONTENDED =
      new Resp.Fault("TRYAGAIN not executed: another interface keeps changing the same keys");
  private static final Resp UNCHECKED =
      new Resp.Fault(
          "TRYAGAIN not executed: the keys are contended, or a watched database is unavailable");

  private final RedisEngineState state;
  private final RedisDatabaseInfo database;
  private final Runnable reserve;
  private final long startNanos;
  private final Map<RedisExecutorTask, Resp> errors = new HashMap<>();
  private List<RedisExecutorTask> tasks;
  private int conflicts;
  private boolean hasTriedSnapshot;
  private RedisGroupItemSource source;

  /// The attempt that is being committed.
  @Nullable RedisGroupAttempt committing;

  /// @param reserve waits for the node's memory reserve
  RedisGroupRun(
      RedisEngineState state,
      RedisDatabaseInfo database,
      List<RedisExecutorTask> tasks,
      Runnable reserve) {
    this.state = state;
    this.database = database;
    this.tasks = tasks;
    this.reserve = reserve;
    this.startNanos = state.host.nanos();
    this.source = newSource();
  }

  private RedisGroupItemSource newSource() {
    return new RedisGroupItemSource(
        state.access,
        reserve,
        database.commandBytes(),
        state.host.clock(database.table()).stampMillis(),
        conflicts > 0);
  }

  /// Returns the attempt that has taken effect.
  RedisGroupAttempt run() {
    while (true) {
      RedisGroupAttempt attempt = attempt();
      if (attempt != null && settle(attempt)) {
        state.waiters.commit();
        state.watched.committed(attempt.keys.slots());
        attempt.replies.forEach(
            (id, added) ->
                added.forEach(each -> state.sessions.of(id).replies.put(each.number(), each)));
        endUndos(attempt);
        attempt.outputs.replaceAll(
            each ->
                each instanceof RedisTaskOutput.Replied(RedisExecutorTask task, Resp reply, _)
                        && mustRetry(task, reply)
                    ? new RedisTaskOutput.Replied(task, reply, true)
                    : each);
        return attempt;
      }
      state.waiters.rollBack();
    }
  }

  /// The later commands of a pipeline must not overtake one that its client has to send again.
  private boolean mustRetry(RedisExecutorTask task, Resp reply) {
    return reply.equals(CONTENDED)
        || (reply instanceof Resp.Fault(String error)
            && error.startsWith("TRYAGAIN ")
            && reply.equals(errors.get(task)));
  }

  private void endUndos(RedisGroupAttempt attempt) {
    String table = database.table().name();
    attempt.undone.forEach(
        (id, numbers) -> state.sessions.of(id).replies.keySet().removeAll(numbers));
    if (attempt.dropsElements) {
      state.host.report(table, BlockingCommands.Taken.DROPPED, null);
    }
    attempt.failedUndos.forEach(
        (task, error) -> {
          state.sessions.of(task.session).failedUndoNanos.put(task.number, state.host.nanos());
          state.host.warn(table, BlockingCommands.Taken.DELAYED + error);
        });
  }

  /// Returns a complete attempt, or null if one was aborted.
  private @Nullable RedisGroupAttempt attempt() {
    boolean isTrial =
        tasks.size() > 1 || (!tasks.isEmpty() && tasks.getFirst().job instanceof Job.Transaction);
    for (int trials = 1; ; trials++) {
      RedisKeyspace keys =
          new RedisKeyspace(
              database,
              state.host.clock(database.table()),
              source,
              state.random,
              state.host.meter());
      RedisGroupAttempt attempt = new RedisGroupAttempt(state, keys, errors);
      RedisGroupItemSource used = source;
      if (isTrial) {
        used.beginTrial();
      }
      boolean isAborted = !runAborting(attempt);
      isTrial = isTrial && used.endTrial() >= TRIAL_MISSES_MIN && !TRIALS_MAX.isReachedBy(trials);
      if (isAborted || !attempt.isIncomplete) {
        return isAborted ? null : attempt;
      }
      state.waiters.rollBack();
    }
  }

  /// Returns false if a task was aborted. The next attempt then ends with that task's error.
  private boolean runAborting(RedisGroupAttempt attempt) {
    Resp error;
    try {
      attempt.run(tasks);
      return true;
    } catch (AttemptAborted aborted) {
      error = aborted.answer();
    } catch (CollectionElements.Inconsistent e) {
      if (conflicts == 0) {
        return conflict(attempt);
      }
      state.access.requireFence();
      state.host.report(
          database.table().name(), "a collection is damaged: " + e.getMessage(), null);
      error =
          new Resp.Fault(
              "ERR the collection is damaged, because "
                  + e.getMessage()
                  + ": delete the key, or restore the table");
    } catch (RuntimeException e) {
      state.host.report(database.table().name(), "a command failed", e);
      error = new Resp.Fault("ERR the node failed: " + e);
    }
    errors.put(requireNonNull(attempt.current), error);
    tasks = tasks.subList(0, attempt.count + 1);
    return false;
  }

  /// Returns whether the attempt has taken effect.
  private boolean settle(RedisGroupAttempt attempt) {
    RedisWriteSet set;
    try {
      set = RedisWriteSet.of(attempt.keys, state.access.origin());
    } catch (AttemptAborted aborted) {
      return reject(attempt, aborted.answer());
    }
    if (Defect.REPLY_BEFORE_REDIS_COMMIT.isPlanted() && state.random.below(20) == 0) {
      return true;
    }
    if (attempt.count > 1 && CONFLICT.isTaken()) {
      return conflict(attempt);
    }
    if (attempt.keys.changeCount() == 0 && !attempt.needsFence && !tasks.isEmpty()) {
      return confirm(attempt, set) || readAgain(attempt);
    }
    boolean isDiskFull = state.access.isDiskFull();
    if (isDiskFull && set.writes().stream().anyMatch(write -> write.value() != null)) {
      return reject(attempt, notExecuted(ExecutorTableAccess.DISK_FULL));
    }
    List<Session.Update> updates = updates(attempt, !isDiskFull);
    List<ItemWrite> replies = updates.stream().flatMap(each -> each.writes().stream()).toList();
    return switch (commit(attempt, set, replies)) {
      case ExecutorTableAccess.Commit.Applied _ -> {
        updates.forEach(Session.Update::committed);
        state.sweeper.add(set.dropped());
        yield true;
      }
      case ExecutorTableAccess.Commit.Conflict _ -> conflict(attempt);
      case ExecutorTableAccess.Commit.WatchChanged _ -> reject(attempt, Resp.NIL_ARRAY);
      case ExecutorTableAccess.Commit.Rejected rejected -> reject(attempt, notExecuted(rejected));
      case ExecutorTableAccess.Commit.IndexUnavailable _ ->
          reject(
              attempt,
              AttemptAborted.tryAgain(
                      "a synchronous index of the table is unavailable; see `gamut status`")
                  .answer());
    };
  }

  /// Returns whether the reads of an attempt were current. Missing keys may need the log for this.
  private boolean confirm(RedisGroupAttempt attempt, RedisWriteSet set) {
    return source.confirm(attempt.keys.itemsRead())
        && (!source.hasUnprovenAbsence()
            || (set.size() + ItemWrite.OVERHEAD * 2 <= state.tuning.entryBytes()
                && state.access.commit(List.of(), set.conditions())
                    instanceof ExecutorTableAccess.Commit.Applied));
  }

  /// Handles a conflict of an attempt without writes. A task that keeps failing reads a snapshot.
  private boolean readAgain(RedisGroupAttempt attempt) {
    Map<Key, Item.@Nullable Sibling> items =
        attempt.count == 1 && !hasTriedSnapshot && RedisTableSnapshot.isDue(state.host, startNanos)
            ? new RedisSnapshotRead(state, database, reserve)
                .read(attempt.keys.itemsRead().keySet())
            : null;
    if (items == null) {
      return conflict(attempt);
    }
    hasTriedSnapshot = true;
    tasks = tasks.subList(0, 1);
    conflicts++;
    source = newSource();
    source.preload(items);
    return false;
  }

  private static Resp notExecuted(ExecutorTableAccess.Commit.Rejected rejected) {
    return new Resp.Fault("ERR not executed: " + rejected.reason());
  }

  /// @param cleans whether records are rewritten only to remove acknowledged replies
  private List<Session.Update> updates(RedisGroupAttempt attempt, boolean cleans) {
    List<Session.Update> updates = new ArrayList<>();
    int chunkBytes = Math.min(database.valueSizeMax(), state.tuning.entryBytes() / 2);
    for (Session session : state.sessions.all()) {
      List<StoredReply> added = attempt.replies.getOrDefault(session.id, List.of());
      Set<Long> undone = attempt.undone.getOrDefault(session.id, Set.of());
      if ((cleans && session.isStale())
          || !undone.isEmpty()
          || added.stream().anyMatch(StoredReply::wrote)) {
        updates.add(session.update(added, undone, chunkBytes, state.tuning.largeReplyBytes()));
      }
    }
    return updates;
  }

  /// Only a single task is staged, so that small commands stay isolated from other interfaces.
  private ExecutorTableAccess.Commit commit(
      RedisGroupAttempt attempt, RedisWriteSet set, List<ItemWrite> replies) {
    RedisWriteSet all = set.with(replies);
    state.access.intent =
        attempt.keys.needsExecutor() ? RequestIntent.ONE_PARTITION : RequestIntent.BATCH;
    committing = attempt;
    state.watched.committing(attempt.keys.slots());
    long size = all.size() + attempt.foreign.stream().mapToLong(ForeignWatch::size).sum();
    ExecutorTableAccess.Commit outcome =
        size + ItemWrite.OVERHEAD * 2 > state.tuning.entryBytes()
            ? new ExecutorTableAccess.Commit.Rejected("the commit is too large", true)
            : state.access.commit(all.writes(), all.conditions(), attempt.foreign);
    if (attempt.count <= 1
        && outcome instanceof ExecutorTableAccess.Commit.Rejected(_, boolean needsStaging)
        && needsStaging) {
      state.access.intent = RequestIntent.ONE_PARTITION;
      outcome =
          state.staged.commit(
              set,
              attempt.foreign,
              replies,
              attempt.keys.clock().stampMillis(),
              database.valueSizeMax());
    }
    committing = null;
    return outcome;
  }

  private boolean conflict(RedisGroupAttempt attempt) {
    state.access.cache.reset(0);
    conflicts++;
    source = newSource();
    boolean isOwn = attempt.foreign.isEmpty();
    long nanosMax =
        state.host.withRoundTrips(isOwn ? CONTENDED_NANOS_MAX : UNCHECKED_NANOS_MAX, 10);
    boolean isLate = state.host.nanos() - startNanos > nanosMax;
    return (attempt.count > 1 ? conflicts > 1 : isLate)
        && reject(attempt, isOwn ? CONTENDED : UNCHECKED);
  }

  /// Halves the group, or gives its only task an error. Returns false.
  private boolean reject(RedisGroupAttempt attempt, Resp error) {
    if (attempt.count > 1) {
      tasks = tasks.subList(0, attempt.count / 2);
    } else if (attempt.count == 0 || errors.put(tasks.getFirst(), error) != null) {
      throw new Resignation(
          error instanceof Resp.Fault(String text) ? text : error.toString(), false);
    } else {
      tasks = tasks.subList(0, 1);
    }
    return false;
  }
}

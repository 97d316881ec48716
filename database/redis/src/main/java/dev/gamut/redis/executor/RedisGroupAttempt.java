package dev.gamut.redis.executor;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.model.Right;
import dev.gamut.redis.RedisPrivilegeErrors;
import dev.gamut.redis.command.BlockingCommands;
import dev.gamut.redis.command.ForeignWatch;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.PubSubMessage;
import dev.gamut.redis.command.RedisCommandContext;
import dev.gamut.redis.command.WouldBlock;
import dev.gamut.redis.data.CollectionElements;
import dev.gamut.redis.data.RedisItemSource;
import dev.gamut.redis.data.RedisKeyState;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.data.RedisValue;
import dev.gamut.redis.protocol.AttemptAborted;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.redis.protocol.RespCodec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One run of a group's tasks, and of the blocked commands that they wake. Nothing is committed,
/// and the caller rolls the waiters back if it discards the attempt.
final class RedisGroupAttempt {
  /// A group ends once it has this much, so that it commits soon and fits one log entry.
  private static final Limit REPLY_BYTES_MAX =
      new Limit("redis.group-reply-bytes", 1 << 20, 1, 300);

  private static final Limit CHARGED_BYTES_MAX =
      new Limit("redis.group-memory-bytes", 2 << 20, 1, 4_000);
  private static final long NANOS_MAX = 20_000_000;

  private static final Resp STREAM_GONE =
      new Resp.Fault("UNBLOCKED the stream key no longer exists");

  final RedisKeyspace keys;
  final List<RedisTaskOutput> outputs = new ArrayList<>();
  final List<PubSubMessage> published = new ArrayList<>();

  /// The new replies of each session, and the pops whose elements were restored.
  final Map<ExecutorSessionId, List<StoredReply>> replies = new LinkedHashMap<>();

  final Map<ExecutorSessionId, Set<Long>> undone = new LinkedHashMap<>();

  /// The errors of the tasks that could not restore their elements.
  final Map<RedisExecutorTask, String> failedUndos = new LinkedHashMap<>();

  /// Whether it gives up the elements of a pop, because their key has another type.
  boolean dropsElements;

  /// The tasks that have changed a key, and whose replies are not stored.
  final List<RedisExecutorTask> unrecorded = new ArrayList<>();

  /// The watched keys of other databases. A task that has any runs alone.
  List<ForeignWatch> foreign = List.of();

  /// How many tasks have run.
  int count;

  /// The task that is running.
  @Nullable RedisExecutorTask current;

  /// Whether the group must pass the fence even if it changes nothing.
  boolean needsFence;

  /// Whether a trial run has missed items, so that its results are void.
  boolean isIncomplete;

  private final RedisEngineState state;
  private final Map<RedisExecutorTask, Resp> errors;
  private final String table;
  private long replyBytes;

  /// @param errors the replies of the tasks that an earlier attempt has aborted
  RedisGroupAttempt(
      RedisEngineState state, RedisKeyspace keys, Map<RedisExecutorTask, Resp> errors) {
    this.state = state;
    this.keys = keys;
    this.errors = errors;
    this.table = keys.database().table().name();
  }

  /// Runs a prefix of the tasks: at least the first.
  void run(List<RedisExecutorTask> tasks) {
    long endNanos = state.host.nanos() + NANOS_MAX;
    for (RedisExecutorTask task : tasks) {
      boolean isFull =
          REPLY_BYTES_MAX.isExceededBy(replyBytes)
              || CHARGED_BYTES_MAX.isExceededBy(keys.chargedBytes())
              || state.host.nanos() - endNanos > 0;
      if (count > 0
          && (isFull
              || !foreign.isEmpty()
              || !task.job.foreign().isEmpty()
              || (task.job instanceof Job.Watch(List<Bytes> watched)
                  && watched.stream().anyMatch(keys::isChanged)))) {
        return;
      }
      try {
        run(task);
        wake();
      } catch (RedisItemSource.NotRead _) {
        isIncomplete = true;
      } catch (RuntimeException | CollectionElements.Inconsistent | AttemptAborted e) {
        // A command that missed an item may have left a collection half changed.
        if (isIncomplete) {
          return;
        }
        throw e;
      }
      count++;
    }
  }

  private void run(RedisExecutorTask task) {
    Session session = state.sessions.of(task.session);
    StoredReply stored = task.isResent ? session.replies.get(task.number) : null;
    // An executor that is already fenced off has outdated replies, and must not answer without one.
    needsFence |= task.isResent || task.isUndo;
    if (stored != null) {
      outputs.add(new RedisTaskOutput.Replied(task, stored.reply(), false));
      return;
    }
    try {
      execute(task, task.job, null);
    } catch (WouldBlock blocked) {
      if (task.isCancelled) {
        finish(task, Resp.NIL_ARRAY, false);
      } else {
        state.waiters.add(
            task, blocked.details(), state.shared.commands().job(blocked.details().words()));
        outputs.add(new RedisTaskOutput.Blocked(task, blocked.details()));
      }
    }
  }

  private void execute(RedisExecutorTask task, Job job, @Nullable Bytes readyKey) {
    current = task;
    Resp error = errors.isEmpty() ? null : errors.get(task);
    if (error != null || !state.host.may(task.principal, Right.READ, table)) {
      finish(
          task,
          error == null
              ? RedisPrivilegeErrors.denial(task.principal, Right.READ, table).answer()
              : error,
          false);
      return;
    }
    boolean mayWrite = state.host.may(task.principal, Right.WRITE, table);
    RedisCommandContext execution =
        new RedisCommandContext(
            keys,
            state.shared.commands(),
            state,
            mayWrite ? null : RedisPrivilegeErrors.denial(task.principal, Right.WRITE, table));
    if (readyKey != null) {
      execution.wakeBy(readyKey);
    }
    long before = keys.changeCount();
    keys.beginJob();
    Resp reply = execution.run(job);
    if (!job.foreign().isEmpty() && reply instanceof Resp.Aggregate) {
      foreign = job.foreign();
      needsFence = true;
    }
    published.addAll(execution.published());
    finish(task, reply, keys.changeCount() != before);
  }

  private void finish(RedisExecutorTask task, Resp given, boolean wrote) {
    if (task.isUndo) {
      finishUndo(task, given);
      return;
    }
    long weight = given.weight();
    replyBytes += weight;
    Resp reply =
        weight > RespCodec.REPLY_SIZE_MAX && RespCodec.isTooLarge(given)
            ? RespCodec.TOO_LARGE
            : given;
    outputs.add(new RedisTaskOutput.Replied(task, reply, false));
    BlockingCommands.Taken taken =
        wrote ? BlockingCommands.Taken.by(task.job, reply) : BlockingCommands.Taken.NOTHING;
    if (taken != BlockingCommands.Taken.NOTHING || !task.session.node().equals(state.host.self())) {
      replies
          .computeIfAbsent(task.session, _ -> new ArrayList<>())
          .add(new StoredReply(task.number, task.connection, reply, wrote, taken));
    } else if (wrote) {
      unrecorded.add(task);
    }
  }

  /// A pop keeps its stored reply until its elements are back, or have no place to go.
  private void finishUndo(RedisExecutorTask task, Resp reply) {
    if (BlockingCommands.Taken.isUnrestorable(reply)) {
      dropsElements = true;
    } else if (reply instanceof Resp.Fault(String error)) {
      failedUndos.put(task, error);
      return;
    }
    undone.computeIfAbsent(task.session, _ -> new HashSet<>()).add(task.number);
  }

  /// Serves the blocked commands whose keys have changed, and those that they wake in turn.
  private void wake() {
    for (List<RedisKeyState> changed = keys.takeChanged();
        !changed.isEmpty() && !state.waiters.isEmpty();
        changed = keys.takeChanged()) {
      for (RedisKeyState slot : changed) {
        wake(new BlockedRedisCommands.Line(slot.key(), false), slot);
        wake(new BlockedRedisCommands.Line(slot.key(), true), slot);
      }
    }
  }

  private void wake(BlockedRedisCommands.Line line, RedisKeyState slot) {
    BlockedRedisCommands.Waiter waiter =
        Defect.SKIP_REDIS_WAKE_UP.isPlanted() ? null : state.waiters.next(line, 0);
    for (; waiter != null; waiter = state.waiters.next(line, waiter.order())) {
      RedisValue value = slot.value();
      String wanted = waiter.details().type();
      // A reader of a consumer group gets an error when its stream is gone.
      boolean isOfGroup = waiter.job().commands().getFirst().command().name().equals("xreadgroup");
      boolean isReady = value != null && value.type().equals(wanted);
      if (isOfGroup && !isReady) {
        finish(waiter.task(), STREAM_GONE, false);
        state.waiters.remove(waiter.task());
      } else if (isReady && REPLY_BYTES_MAX.isExceededBy(replyBytes)) {
        // One write can serve any number of waiters, so the remaining replies need flow control.
        outputs.add(new RedisTaskOutput.Woken(waiter.task(), waiter.job()));
        state.waiters.remove(waiter.task());
      } else if (isReady) {
        try {
          execute(waiter.task(), waiter.job(), slot.key());
          state.waiters.remove(waiter.task());
        } catch (WouldBlock _) {
          // It keeps its place.
        }
      } else if (value == null && !line.isOfStream()) {
        return;
      }
    }
  }
}

package dev.gamut.redis.executor;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.MalformedException;
import dev.gamut.client.core.Reply;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.data.RedisInternalKeys;
import dev.gamut.redis.data.RedisItemSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// The sessions of an executor, including those whose gateway is gone.
final class ExecutorSessions {
  /// After this time without its gateway, the elements of unacknowledged pops are restored. A
  /// failed attempt is repeated after the same time.
  private static final long UNDO_NANOS = 5_000_000_000L;

  /// After this time, the other replies are deleted. A gateway stops resending much earlier.
  private static final long EXPIRY_NANOS = 30_000_000_000L;

  private final Map<ExecutorSessionId, Session> sessions = new LinkedHashMap<>();

  Collection<Session> all() {
    return sessions.values();
  }

  Session of(ExecutorSessionId id) {
    return requireNonNull(sessions.get(id));
  }

  /// Reads the records of earlier executors.
  void load(ExecutorTableAccess access, long nowNanos, Consumer<MalformedException> damaged) {
    Map<Session.RecordId, List<Bytes>> stored = new LinkedHashMap<>();
    for (Bytes from = Bytes.EMPTY; from != null; ) {
      RedisItemSource.Page page = access.scanInternal(RedisInternalKeys.RECEIPTS, from, 100, false);
      for (Reply.Row row : page.rows()) {
        try {
          stored
              .computeIfAbsent(Session.idOf(row.key()), _ -> new ArrayList<>())
              .add(row.item().single().value().bytes());
        } catch (MalformedException e) {
          damaged.accept(e);
        }
      }
      from = page.next();
    }
    stored.forEach(
        (id, chunks) -> {
          try {
            sessions
                .computeIfAbsent(id.session(), session -> new Session(session, nowNanos))
                .load(id.number(), chunks);
          } catch (MalformedException e) {
            damaged.accept(e);
          }
        });
    sessions.values().forEach(Session::sortReplies);
  }

  /// @param outstanding the jobs that the gateway has not finished
  void attach(ExecutorSessionId id, Set<Long> outstanding, long nowNanos) {
    Session session = sessions.computeIfAbsent(id, _ -> new Session(id, nowNanos));
    session.isAttached = true;
    session.forget(number -> !outstanding.contains(number));
  }

  /// Forgets what absent gateways no longer need, and returns the tasks that restore the elements
  /// of the pops that no client is known to have received.
  List<RedisExecutorTask> expire(long nowNanos, SharedExecutorState shared) {
    List<RedisExecutorTask> undos = new ArrayList<>();
    for (Session session : sessions.values()) {
      session.failedUndoNanos.values().removeIf(failed -> nowNanos - failed >= UNDO_NANOS);
      long absentNanos = session.isAttached ? 0 : nowNanos - session.detachedNanos;
      if (absentNanos < UNDO_NANOS) {
        continue;
      }
      session.forget(
          number ->
              requireNonNull(session.replies.get(number)).isPop()
                  ? shared.wasDelivered(session.id, number)
                      || Defect.LOSE_UNDELIVERED_POP.isPlanted()
                  : absentNanos >= EXPIRY_NANOS);
      for (StoredReply each : session.replies.sequencedValues().reversed()) {
        if (each.isPop() && !session.failedUndoNanos.containsKey(each.number())) {
          RedisExecutorTask undo =
              new RedisExecutorTask(
                  session.id,
                  0,
                  each.number(),
                  0,
                  RedisHost.NODE,
                  each.taken().undo(each.reply(), shared.commands()),
                  false);
          undo.isUndo = true;
          undos.add(undo);
        }
      }
    }
    sessions
        .values()
        .removeIf(each -> !each.isAttached && each.replies.isEmpty() && !each.isStored());
    return undos;
  }
}

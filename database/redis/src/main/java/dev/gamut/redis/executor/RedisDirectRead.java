package dev.gamut.redis.executor;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.RandomSource;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Table;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.RedisSizeLimits;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.RedisCommandContext;
import dev.gamut.redis.command.RedisCommandTable;
import dev.gamut.redis.command.WouldBlock;
import dev.gamut.redis.data.CollectionElements;
import dev.gamut.redis.data.RedisDatabaseInfo;
import dev.gamut.redis.data.RedisInternalKeys;
import dev.gamut.redis.data.RedisItemSource;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.protocol.AttemptAborted;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.redis.protocol.RespCodec;
import dev.gamut.wire.RedisItems;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs read-only jobs on any node, by linearizable reads. Unlike an executor, it writes no fence,
/// so it needs only the table's read quorum. It is work of several steps ([dev.gamut.world.Steps]).
public final class RedisDirectRead {
  private static final Limit REPLY_BYTES_MAX =
      new Limit("redis.direct-reply-bytes", 1 << 20, 1, 300);
  private static final int SINGLE_ATTEMPTS = 2;

  private final RedisHost host;
  private final RedisCommandTable commands;
  private final RedisDatabaseInfo database;
  private final ExecutorTableAccess access;
  private final RandomSource random;

  /// The log position at the end of the previous attempt; -1 if it is unknown.
  private long position = -1;

  /// What the last attempt has found instead of a reply.
  private WouldBlock.@Nullable Wait wait;

  private boolean hasEffects;

  /// The outcome of a job that may block or write.
  public sealed interface Result {
    record Replied(Resp reply) implements Result {}

    record Blocked(WouldBlock.Wait details) implements Result {}

    /// The job writes or publishes.
    record NeedsExecutor() implements Result {}

    /// Another attempt may succeed.
    record Failed() implements Result {}
  }

  /// Must be called on the loop.
  public RedisDirectRead(
      RedisHost host, RedisCommandTable commands, RedisSizeLimits tuning, Table table) {
    this.host = host;
    this.commands = commands;
    this.database =
        new RedisDatabaseInfo(
            table.spec(), null, !table.indexes().isEmpty(), tuning.layout(), tuning.commandBytes());
    this.access = new ExecutorTableAccess(host, table);
    this.random = RandomSource.seeded(host.entropy().nextLong());
  }

  /// Returns the replies to a prefix of the jobs, as of one moment during the call. It is empty if
  /// the table is unavailable, or if the first job must be left to the executor.
  ///
  /// @param reserve waits for the node's memory reserve
  public List<Resp> run(List<Job> jobs, Runnable reserve) {
    return attempts(jobs, null, reserve);
  }

  /// Runs one job of any kind, without committing its effects.
  ///
  /// @param writeDenial the error for commands that write; null if the user may write
  public Result runOne(Job job, @Nullable RedisError writeDenial, Runnable reserve) {
    List<Resp> replies = attempts(List.of(job), writeDenial, reserve);
    if (replies.isEmpty()) {
      return hasEffects ? new Result.NeedsExecutor() : new Result.Failed();
    }
    return wait == null ? new Result.Replied(replies.getFirst()) : new Result.Blocked(wait);
  }

  private List<Resp> attempts(List<Job> jobs, @Nullable RedisError writeDenial, Runnable reserve) {
    try {
      List<Resp> replies = jobs.size() > 1 ? attempt(jobs, writeDenial, reserve) : List.of();
      for (int i = 0; i < SINGLE_ATTEMPTS && replies.isEmpty(); i++) {
        replies = attempt(jobs.subList(0, 1), writeDenial, reserve);
      }
      return replies;
    } catch (Resignation _) {
      return List.of();
    }
  }

  private List<Resp> attempt(List<Job> jobs, @Nullable RedisError writeDenial, Runnable reserve) {
    wait = null;
    RedisGroupItemSource source =
        new RedisGroupItemSource(access, reserve, database.commandBytes(), 0, true);
    RedisKeyspace keys =
        new RedisKeyspace(database, host.clock(database.table()), source, random, host.meter());
    List<Resp> replies = new ArrayList<>();
    try {
      prefetch(jobs, keys, source);
      for (long bytes = 0;
          replies.size() < jobs.size()
              && !REPLY_BYTES_MAX.isReachedBy(bytes)
              && keys.chargedBytes() < RedisKeyspace.UNRESERVED_BYTES_MAX.get();
          bytes += replies.getLast().weight()) {
        RedisCommandContext execution =
            new RedisCommandContext(
                keys, commands, RedisCommandContext.Environment.NONE, writeDenial);
        keys.beginJob();
        Resp reply = execution.run(jobs.get(replies.size()));
        if (keys.changeCount() > 0 || !execution.published().isEmpty()) {
          hasEffects = true;
          return List.of();
        }
        replies.add(
            RespCodec.mayBeTooLarge(reply) && RespCodec.isTooLarge(reply)
                ? RespCodec.TOO_LARGE
                : reply);
      }
    } catch (WouldBlock blocked) {
      wait = blocked.details();
      replies.add(Resp.NIL_ARRAY);
    } catch (AttemptAborted
        | CollectionElements.Inconsistent
        | RuntimeException
        | OutOfMemoryError
        | StackOverflowError _) {
      // A concurrent commit can be the cause. The executor reports any other.
      return List.of();
    }
    boolean isValid = isConsistent(keys.itemsRead(), source) && !source.hasUnprovenAbsence();
    return isValid ? replies : List.of();
  }

  private static void prefetch(List<Job> jobs, RedisKeyspace keys, RedisGroupItemSource source) {
    source.beginTrial();
    try {
      keys.prefetch(jobs.stream().flatMap(job -> job.keys().stream()).toList());
    } catch (RedisItemSource.NotRead _) {
      // The end of the trial fetches as many of them as fit without the memory reserve.
    }
    var _ = source.endTrial();
  }

  /// Returns whether the items were current together, and no [StagedRedisCommit] had yet to write
  /// them.
  private boolean isConsistent(Map<Key, Item.@Nullable Sibling> used, RedisGroupItemSource source) {
    ExecutorTableAccess.Read pending = read(List.of(RedisInternalKeys.PENDING)).getFirst();
    boolean isSamePosition = pending.position() == position;
    position = pending.position();
    Item.Sibling marker = pending.item();
    if (marker == null || marker.value().bytes().equals(StagedRedisCommit.UNDECIDED)) {
      return isSamePosition || (!source.hasListedKeys() && source.isSnapshot(used));
    }
    List<Key> keys =
        used.keySet().stream().filter(key -> !RedisInternalKeys.isInternal(key)).toList();
    return !source.hasListedKeys()
        && !marker.value().bytes().isEmpty()
        && marker.value().bytes().get(0) == StagedRedisWrites.FORMAT_WITH_LOCKS
        && areUnlocked(keys)
        && source.isSnapshot(used);
  }

  private boolean areUnlocked(List<Key> keys) {
    List<Key> buckets = keys.stream().map(RedisItems::lockOf).distinct().toList();
    List<ExecutorTableAccess.Read> locks = read(buckets);
    return keys.stream()
        .noneMatch(
            key ->
                RedisItems.locks(locks.get(buckets.indexOf(RedisItems.lockOf(key))).item(), key));
  }

  private List<ExecutorTableAccess.Read> read(List<Key> keys) {
    return keys.isEmpty() ? List.of() : access.read(keys, Level.linearizable(), Long.MAX_VALUE);
  }
}

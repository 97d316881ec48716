package dev.gamut.redis.executor;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.model.Table;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.RedisSizeLimits;
import dev.gamut.redis.command.PubSubMessage;
import dev.gamut.redis.command.RedisCommandContext;
import dev.gamut.redis.command.WatchState;

/// What an executor keeps in memory between groups. Only the running group accesses it.
final class RedisEngineState implements RedisCommandContext.Environment {
  final RedisHost host;
  final SharedExecutorState shared;
  final RedisSizeLimits tuning;
  final RandomSource random;
  final ExecutorTableAccess access;
  final StagedRedisCommit staged;
  final Sweeper sweeper;
  final WatchedKeys watched;
  final ExecutorSessions sessions = new ExecutorSessions();
  final BlockedRedisCommands waiters = new BlockedRedisCommands();
  private final String table;

  /// Must be called on the loop.
  RedisEngineState(
      RedisHost host, SharedExecutorState shared, RedisSizeLimits tuning, Table table) {
    this.host = host;
    this.table = table.name();
    this.shared = shared;
    this.tuning = tuning;
    this.random = RandomSource.seeded(host.entropy().nextLong());
    this.access = new ExecutorTableAccess(host, table);
    this.staged = new StagedRedisCommit(host, access, tuning.entryBytes());
    this.sweeper = new Sweeper(access, tuning.entryBytes(), host.nanos());
    this.watched = new WatchedKeys(random);
  }

  @Override
  public long receivers(PubSubMessage message) {
    return shared.receivers(message);
  }

  @Override
  public long mark(Bytes key) {
    return watched.mark(key);
  }

  @Override
  public WatchState stateSince(Bytes key, long mark) {
    WatchHandover last = shared.lastHandover(table);
    return watched.stateSince(
        key, mark, last != null && access.fenceEntries().directlyFollows(last) ? last : null);
  }
}

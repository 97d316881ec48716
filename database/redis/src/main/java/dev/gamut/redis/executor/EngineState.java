package dev.gamut.redis.executor;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.model.Table;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.Tuning;
import dev.gamut.redis.command.Execution;
import dev.gamut.redis.command.Publication;
import dev.gamut.redis.command.WatchState;

/// What an executor keeps in memory between groups. Only the running group accesses it.
final class EngineState implements Execution.Environment {
  final RedisHost host;
  final Shared shared;
  final Tuning tuning;
  final RandomSource random;
  final TableAccess access;
  final StagedCommit staged;
  final Sweeper sweeper;
  final WatchedKeys watched;
  final Sessions sessions = new Sessions();
  final Waiters waiters = new Waiters();
  private final String table;

  /// Must be called on the loop.
  EngineState(RedisHost host, Shared shared, Tuning tuning, Table table) {
    this.host = host;
    this.table = table.name();
    this.shared = shared;
    this.tuning = tuning;
    this.random = RandomSource.seeded(host.entropy().nextLong());
    this.access = new TableAccess(host, table);
    this.staged = new StagedCommit(host, access, tuning.entryBytes());
    this.sweeper = new Sweeper(access, tuning.entryBytes(), host.nanos());
    this.watched = new WatchedKeys(random);
  }

  @Override
  public long receivers(Publication message) {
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

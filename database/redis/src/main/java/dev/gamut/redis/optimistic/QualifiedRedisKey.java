package dev.gamut.redis.optimistic;

import dev.gamut.base.Bytes;
import dev.gamut.model.Key;
import dev.gamut.redis.command.ForeignWatch;

/// A key of a database, which is a table.
public record QualifiedRedisKey(String table, Bytes bytes) {
  static QualifiedRedisKey of(ForeignWatch watch) {
    return new QualifiedRedisKey(watch.table(), watch.key());
  }

  public Key key() {
    return Key.of(bytes);
  }
}

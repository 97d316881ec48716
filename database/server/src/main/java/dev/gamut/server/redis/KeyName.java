package dev.gamut.server.redis;

import dev.gamut.base.Bytes;
import dev.gamut.model.Key;
import dev.gamut.redis.command.ForeignWatch;

/// A key of a database, which is a table.
record KeyName(String table, Bytes bytes) {
  static KeyName of(ForeignWatch watch) {
    return new KeyName(watch.table(), watch.key());
  }

  Key key() {
    return Key.of(bytes);
  }
}

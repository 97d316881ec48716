package dev.gamut.server.redis;

import dev.gamut.base.Bytes;
import dev.gamut.model.Key;

/// A key of a database, which is a table.
record KeyName(String table, Bytes bytes) {
  Key key() {
    return Key.of(bytes);
  }
}

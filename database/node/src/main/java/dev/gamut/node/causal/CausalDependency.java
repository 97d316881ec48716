package dev.gamut.node.causal;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Token;
import dev.gamut.model.WriteName;
import java.util.List;

/// Records that a write to `scope` causally depends on the write `dot`, which may not have reached
/// a write quorum yet. Once the dependency is active, readers of the scope come to depend on that
/// dot, and on the earlier dots of its origin.
///
/// A list of dependencies is encoded in varints:
///
///     count · (table · key bytes · origin · sequence · attempt · WriteName · withdrawn u8)…
///
/// Table 0 stands for any table, and an empty key for any key. Keys are hash-encoded, and a hash
/// (i64) replaces everything beyond 72 bytes.
///
/// @param attempt a random ID of the request that sent the dependent write; 0 once the dependency
///   is active
record CausalDependency(Scope scope, Dot dot, State state, long attempt, WriteName write) {
  enum State {
    /// Some replica has applied the write that has this dependency, so its readers inherit the
    /// dependency.
    ACTIVE,
    PENDING,
    /// The write that has this dependency was rejected. The record remains only to cancel the
    /// copies of the dependency on other nodes.
    WITHDRAWN
  }

  /// The keys that a dependency applies to: one key, all keys of a table, or all tables.
  ///
  /// @param key encoded as in a hash-partitioned table, with a hash in place of the end of a long
  ///   key; empty for all keys
  record Scope(int table, Bytes key) {
    static final int ANY = 0;
    static final Scope EVERYTHING = new Scope(ANY, Bytes.EMPTY);
    static final int TOKEN_BYTES = Long.BYTES;
    static final int PREFIX_BYTES = 64;

    static Scope of(int table, Key key) {
      Bytes encoded = key.encodedKey(PartitionBy.HASH);
      int length = TOKEN_BYTES + PREFIX_BYTES;
      if (encoded.length() > length) {
        encoded =
            new ByteWriter(length + Long.BYTES)
                .raw(encoded.slice(0, length))
                .i64(Token.of(encoded))
                .take();
      }
      return new Scope(table, encoded);
    }

    Scope wholeTable() {
      return new Scope(table, Bytes.EMPTY);
    }

    Bytes keyIn(PartitionBy order) {
      return order == PartitionBy.HASH
          ? key
          : key.slice(Math.min(TOKEN_BYTES, key.length()), key.length());
    }
  }

  /// Creates an active dependency.
  CausalDependency(Scope scope, Dot dot) {
    this(scope, dot, State.ACTIVE, 0, WriteName.NONE);
  }

  /// Creates a dependency of a write. It is pending, and so not yet passed on to readers, until the
  /// write is applied. An `attempt` of 0 means that the write is already applied, and creates an
  /// active dependency.
  static CausalDependency of(Scope scope, Dot dot, long attempt, WriteName write) {
    return new CausalDependency(
        scope, dot, attempt == 0 ? State.ACTIVE : State.PENDING, attempt, write);
  }

  CausalDependency withdrawn() {
    return new CausalDependency(scope, dot, State.WITHDRAWN, attempt, write);
  }

  static void writeAll(ByteWriter out, List<CausalDependency> all) {
    out.list(
        all,
        each -> {
          out.varint(each.scope.table()).bytes(each.scope.key());
          out.varint(each.dot.origin()).varint(each.dot.sequence()).varint(each.attempt);
          each.write.write(out);
          out.bool(each.state == State.WITHDRAWN);
        });
  }

  static List<CausalDependency> readAll(ByteReader in) throws MalformedException {
    return in.list(4, CausalDependency::read);
  }

  private static CausalDependency read(ByteReader in) throws MalformedException {
    Scope scope = new Scope(in.natural(), in.bytes().copy());
    CausalDependency read =
        of(scope, new Dot(in.varint(), in.varint()), in.varint(), WriteName.read(in));
    return in.bool() ? read.withdrawn() : read;
  }
}

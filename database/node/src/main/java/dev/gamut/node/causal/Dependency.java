package dev.gamut.node.causal;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Dot;
import dev.gamut.base.MalformedException;
import dev.gamut.model.WriteName;
import java.util.List;

/// An unconfirmed write on which a write in `scope` depends. Once it is active, readers of the
/// scope inherit the dot, and the earlier dots of its origin.
///
/// @param attempt a random number for the request that sent the write; 0 if it is active
record Dependency(Scope scope, Dot dot, State state, long attempt, WriteName write) {
  enum State {
    /// Some replica has applied the write.
    ACTIVE,
    PENDING,
    /// The attempt was rejected. The dependency only cancels its pending copies.
    WITHDRAWN
  }

  /// One key, all keys of a table, or everything.
  record Scope(int table, long keyHash) {
    static final int ANY = 0;
    static final Scope EVERYTHING = new Scope(ANY, ANY);

    Scope wholeTable() {
      return new Scope(table, ANY);
    }
  }

  /// Creates an active dependency.
  Dependency(Scope scope, Dot dot) {
    this(scope, dot, State.ACTIVE, 0, WriteName.NONE);
  }

  /// Returns a pending dependency, or an active one if `attempt` is 0.
  static Dependency of(Scope scope, Dot dot, long attempt, WriteName write) {
    return new Dependency(scope, dot, attempt == 0 ? State.ACTIVE : State.PENDING, attempt, write);
  }

  Dependency withdrawn() {
    return new Dependency(scope, dot, State.WITHDRAWN, attempt, write);
  }

  static void writeAll(ByteWriter out, List<Dependency> all) {
    out.list(
        all,
        each -> {
          out.varint(each.scope.table()).varint(each.scope.keyHash());
          out.varint(each.dot.origin()).varint(each.dot.sequence()).varint(each.attempt);
          each.write.write(out);
          out.bool(each.state == State.WITHDRAWN);
        });
  }

  static List<Dependency> readAll(ByteReader in) throws MalformedException {
    return in.list(4, Dependency::read);
  }

  private static Dependency read(ByteReader in) throws MalformedException {
    Scope scope = new Scope(in.natural(), in.varint());
    Dependency read = of(scope, new Dot(in.varint(), in.varint()), in.varint(), WriteName.read(in));
    return in.bool() ? read.withdrawn() : read;
  }
}

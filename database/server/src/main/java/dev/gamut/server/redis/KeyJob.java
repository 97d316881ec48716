package dev.gamut.server.redis;

import dev.gamut.server.redis.command.KeyName;
import dev.gamut.server.redis.command.Keyspace;
import dev.gamut.server.redis.command.Resp;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/// A command, or those between `MULTI` and `EXEC`, with the keys that it works on.
///
/// @param table of the connection's database
/// @param names each once
/// @param reads whether its keys are read before it is tried; otherwise only if it asks for them
/// @param body may run several times, and on any event loop
/// @param done hears the answer once
record KeyJob(
    String principal,
    String table,
    Set<KeyName> names,
    Kind kind,
    boolean reads,
    Function<Keyspace, Resp> body,
    Consumer<Resp> done) {
  enum Kind {
    ATOMIC,
    /// See [RedisCommand#isDivisible].
    DIVISIBLE,
    /// Notes the versions of its keys. A write has none until it is done, so this one does not run
    /// together with those before it.
    WATCH
  }

  boolean isDivisible() {
    return kind != Kind.ATOMIC;
  }

  /// Returns a copy that another thread can run, and that passes its result to `loop`.
  KeyJob completingOn(Executor loop) {
    Consumer<Resp> forward = result -> loop.execute(() -> done.accept(result));
    return new KeyJob(principal, table, names, kind, reads, body, forward);
  }
}

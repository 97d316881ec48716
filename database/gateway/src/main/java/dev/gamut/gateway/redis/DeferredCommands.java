package dev.gamut.gateway.redis;

import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.redis.protocol.RespCodec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// The commands of a transaction that the client's node runs after the commit, because they concern
/// the server and not the keys. Confined to the connection's event loop.
final class DeferredCommands {
  private final ArrayDeque<Deferred> waiting = new ArrayDeque<>(0);
  private long replyBytes;

  /// A command that passes its reply to `done`, or throws a [RedisError].
  interface Command {
    void run(Consumer<Resp> done);
  }

  private record Deferred(int position, Command command) {}

  /// @param position of the reply that the command replaces
  void add(int position, Command command) {
    waiting.add(new Deferred(position, command));
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /// Runs the commands in order if the transaction has committed, and passes on its complete reply.
  void complete(Resp reply, Executor loop, Consumer<Resp> done) {
    if (!isEmpty() && reply instanceof Resp.Aggregate(_, List<Resp> replies)) {
      runNext(new ArrayList<>(replies), loop, done);
    } else {
      done.accept(reply);
    }
  }

  private void runNext(List<Resp> replies, Executor loop, Consumer<Resp> done) {
    Deferred next = waiting.poll();
    if (next == null) {
      done.accept(Resp.array(replies));
      return;
    }
    Consumer<Resp> replied =
        reply -> {
          replyBytes += reply.weight();
          replies.set(
              next.position(), replyBytes > RespCodec.REPLY_SIZE_MAX ? RespCodec.TOO_LARGE : reply);
          loop.execute(() -> runNext(replies, loop, done));
        };
    try {
      next.command().run(replied);
    } catch (RedisError rejected) {
      replied.accept(rejected.answer());
    }
  }
}

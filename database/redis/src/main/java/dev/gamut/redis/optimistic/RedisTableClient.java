package dev.gamut.redis.optimistic;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import dev.gamut.model.TransactionTables;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.command.RedisCommandTable;
import dev.gamut.redis.data.RedisItemSource;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.protocol.Resp;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Gives a [OptimisticRedisTransaction] access to the cluster. All calls and callbacks run on one
/// event loop.
public interface RedisTableClient {
  RedisHost host();

  RedisCommandTable commands();

  /// Returns the keyspace for one attempt.
  RedisKeyspace keyspace(String name, RedisItemSource source);

  /// Returns why a table has no executor, with the remedy.
  String restriction(String name);

  /// Returns the timeout of a command, which a Redis client cannot choose.
  long timeoutNanos();

  /// Reserves memory for values that were read, or releases it if `bytes` is negative. Returns
  /// false if too little is left.
  boolean holdRead(long bytes);

  void ask(String principal, Call call, Consumer<Reply> done);

  /// Creates a consensus table with the default options, unless it exists.
  ///
  /// @param done receives the error, or null
  void create(String principal, String name, Consumer<@Nullable Resp> done);

  /// Runs a task after a random pause that grows with the attempts, so that nodes take turns.
  void afterPause(int attempts, Runnable again);

  /// Returns a random number.
  long random();

  /// Returns the error for a call that has failed, or whose outcome is unknown.
  Resp errorOf(Reply reply);

  /// Returns a table of the local catalog, or null.
  default @Nullable Table table(String name) {
    return host().catalog().table(name);
  }

  default boolean hasTransactions(String name) {
    Table table = table(name);
    return table == null || TransactionTables.fault(table.spec()) == null;
  }

  /// Sends calls concurrently, and returns their replies in order.
  default void askAll(String principal, List<Call> calls, Consumer<List<Reply>> done) {
    sendAll(calls, (call, replied) -> ask(principal, call, replied), done);
  }

  /// Sends requests of any kind concurrently, and returns their replies in order.
  static <T> void sendAll(
      List<T> requests, BiConsumer<T, Consumer<Reply>> send, Consumer<List<Reply>> done) {
    Reply[] replies = new Reply[requests.size()];
    int[] left = {requests.size()};
    if (requests.isEmpty()) {
      done.accept(List.of());
    }
    for (int i = 0; i < requests.size(); i++) {
      int index = i;
      send.accept(
          requests.get(i),
          reply -> {
            replies[index] = reply;
            if (--left[0] == 0) {
              done.accept(List.of(replies));
            }
          });
    }
  }

  static boolean isDone(Reply write) {
    return write instanceof Reply.Written(Outcome outcome, _) && outcome.written() != null;
  }

  static boolean isFailed(Reply reply, Failure.Reason reason) {
    return reply instanceof Reply.Failed(Failure failure) && failure.reason() == reason;
  }
}

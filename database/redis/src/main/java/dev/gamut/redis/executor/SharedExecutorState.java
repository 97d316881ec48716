package dev.gamut.redis.executor;

import dev.gamut.redis.command.PubSubMessage;
import dev.gamut.redis.command.RedisCommandTable;
import org.jspecify.annotations.Nullable;

/// What the executors of a node share. Called from the threads on which groups run.
public interface SharedExecutorState {
  RedisCommandTable commands();

  /// Returns how many subscribers in the cluster would receive a message.
  long receivers(PubSubMessage message);

  /// Returns whether a gateway has announced that it wrote a pop's reply to its client.
  boolean wasDelivered(ExecutorSessionId session, long number);

  /// Returns the handover of the table's executor that has stopped most recently, or null.
  @Nullable WatchHandover lastHandover(String table);
}

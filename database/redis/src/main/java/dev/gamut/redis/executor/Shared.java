package dev.gamut.redis.executor;

import dev.gamut.redis.command.CommandTable;
import dev.gamut.redis.command.Publication;
import org.jspecify.annotations.Nullable;

/// What the executors of a node share. Called from the threads on which groups run.
public interface Shared {
  CommandTable commands();

  /// Returns how many subscribers in the cluster would receive a message.
  long receivers(Publication message);

  /// Returns whether a gateway has announced that it wrote a pop's reply to its client.
  boolean wasDelivered(SessionId session, long number);

  /// Returns the handover of the table's executor that has stopped most recently, or null.
  @Nullable WatchHandover lastHandover(String table);
}

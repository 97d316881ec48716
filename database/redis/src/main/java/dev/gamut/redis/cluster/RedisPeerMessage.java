package dev.gamut.redis.cluster;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.PubSubMessage;
import dev.gamut.redis.executor.ExecutorTakeover;
import dev.gamut.redis.executor.WatchHandover;
import dev.gamut.redis.protocol.Resp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the Redis services of two nodes send each other over a [Link]. An *attachment* is one
/// connection of a gateway's [Forwarder] to an [Executor]; the gateway numbers them.
sealed interface RedisPeerMessage {
  /// Returns about the bytes that the message retains while it is queued.
  default long weight() {
    return switch (this) {
      case Run run -> run.weight;
      case Replied replied -> replied.reply.weight();
      case Publish(PubSubMessage it) -> 100L + it.channel().length() + it.payload().length();
      default -> 100;
    };
  }

  /// From a gateway to an executor.
  sealed interface ToExecutor extends RedisPeerMessage {
    long attachment();
  }

  /// From an executor to a gateway.
  sealed interface ToGateway extends RedisPeerMessage {
    long attachment();
  }

  /// @param outstanding the jobs that the gateway has not finished
  record Open(long attachment, String table, long incarnation, List<Long> outstanding)
      implements ToExecutor {}

  /// @param weight what the job counts toward the gateway's window; not transmitted
  record Run(
      long attachment,
      long number,
      long connection,
      String principal,
      boolean isResent,
      boolean isCancelled,
      Job job,
      long weight)
      implements ToExecutor {
    Run withJob(Job other) {
      return new Run(
          attachment, number, connection, principal, isResent, isCancelled, other, weight);
    }
  }

  /// Ends the wait of a blocking command.
  record Cancel(long attachment, long number) implements ToExecutor {}

  /// The gateway has finished these jobs, and will not send them again.
  record Done(long attachment, List<Long> numbers) implements ToExecutor {}

  record Close(long attachment) implements ToExecutor {}

  /// The executor has fenced off its predecessors, and accepts jobs.
  record Opened(long attachment) implements ToGateway {}

  /// The node does not execute the database, or no longer.
  ///
  /// @param leader where to try next, if known
  /// @param isInDoubt whether jobs without a reply may have been committed
  /// @param unstarted the numbers of jobs that this executor has certainly not committed
  record Moved(
      long attachment,
      @Nullable NodeId leader,
      String reason,
      boolean isInDoubt,
      List<Long> unstarted)
      implements ToGateway {}

  /// See [dev.gamut.redis.executor.RedisTaskOutput.Replied].
  record Replied(long attachment, long number, Resp reply, boolean isFailure)
      implements ToGateway {}

  /// @param words the command to send if the job is resent
  record Blocked(long attachment, long number, long timeoutMillis, List<Bytes> words)
      implements ToGateway {}

  /// The first message of a link.
  ///
  /// @param port the sender's Redis port; 0 if it has none
  record Hello(int port) implements RedisPeerMessage {}

  /// Changes the number of a user's subscribers to a topic on the sender.
  record Subscribed(PubSubTopic topic, String principal, boolean isAdded)
      implements RedisPeerMessage {}

  record Publish(PubSubMessage message) implements RedisPeerMessage {}

  /// Adds a script to the receiver's cache.
  record LoadScript(Bytes text) implements RedisPeerMessage {}

  record FlushScripts() implements RedisPeerMessage {}

  /// An entry of the sender's script cache, at the start of a link.
  record CachedScript(Bytes text, long loadedMicros) implements RedisPeerMessage {}

  /// Follows the last [CachedScript].
  record LastScriptFlush(long micros) implements RedisPeerMessage {}

  /// The sender executes a database. Precedes the executor's messages on every link.
  record Started(String table, ExecutorTakeover takeover) implements RedisPeerMessage {}

  /// The sender has stopped executing a database.
  ///
  /// @param isInDoubt whether it may have committed a group without publishing its messages
  record Handover(String table, boolean isInDoubt, WatchHandover watches)
      implements RedisPeerMessage {}

  /// A script that the sender's next jobs can call, until [ReleaseScripts] or the end of the link.
  record PinScript(Bytes text) implements RedisPeerMessage {}

  record ReleaseScripts() implements RedisPeerMessage {}

  /// The sender has written the reply of a blocking pop to its client.
  record Delivered(long incarnation, long number) implements RedisPeerMessage {}

  /// Asks for a [Synced] once the earlier messages are applied.
  record Sync() implements RedisPeerMessage {}

  /// @param quietNanos how long ago the sender last published a message
  record Synced(long quietNanos) implements RedisPeerMessage {}
}

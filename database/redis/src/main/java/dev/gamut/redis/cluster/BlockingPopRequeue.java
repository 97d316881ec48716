package dev.gamut.redis.cluster;

import static java.util.Objects.requireNonNull;

import dev.gamut.redis.RedisHost;
import dev.gamut.redis.command.BlockingCommands;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.protocol.Resp;
import org.jspecify.annotations.Nullable;

/// Pushes back the elements of a blocking pop whose client is gone. It tries until the push has
/// run, also after an unknown outcome: delivering an element twice is better than losing it.
final class BlockingPopRequeue implements SubmittedRedisJob.Listener {
  /// The reply to a push whose table is confirmed missing. A push never creates its table.
  static final Resp TABLE_GONE = new Resp.Fault("ERR the table no longer exists");

  private static final long RETRY_NANOS = 1_000_000_000L;

  private final RedisHost host;
  private final Forwarder forwarder;
  private final SubmittedRedisJob pop;
  private final Job push;
  private final long weight;
  private final Runnable done;
  private @Nullable SubmittedRedisJob current;

  BlockingPopRequeue(
      RedisHost host,
      Forwarder forwarder,
      SubmittedRedisJob pop,
      Job push,
      long weight,
      Runnable done) {
    this.host = host;
    this.forwarder = forwarder;
    this.pop = pop;
    this.push = push;
    this.weight = weight;
    this.done = done;
  }

  void submit() {
    // No client's connection has such a high number.
    current =
        new SubmittedRedisJob(
            pop.table, Long.MAX_VALUE - pop.number, RedisHost.NODE, push, weight, this);
    forwarder.submit(current);
  }

  @Override
  public void replied(Resp reply, SubmittedRedisJob.Hold hold) {
    forwarder.release(requireNonNull(current), true);
    if (hold == SubmittedRedisJob.Hold.FAILURE) {
      submit();
    } else if (!(reply instanceof Resp.Fault(String error))) {
      done.run();
    } else if (BlockingCommands.Taken.isUnrestorable(reply)) {
      drop(BlockingCommands.Taken.DROPPED);
    } else if (reply.equals(TABLE_GONE)) {
      drop("undelivered elements are dropped, because their table no longer exists");
    } else {
      retryLater(error);
    }
  }

  @Override
  public void blocked() {}

  @Override
  public void rerouted() {
    retryLater("the table has no executor");
  }

  private void drop(String problem) {
    host.report(pop.table, problem, null);
    done.run();
  }

  private void retryLater(String reason) {
    host.warn(pop.table, BlockingCommands.Taken.DELAYED + reason);
    host.loop().schedule(host.nanos() + RETRY_NANOS, this::submit);
  }
}

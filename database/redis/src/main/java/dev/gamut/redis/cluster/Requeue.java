package dev.gamut.redis.cluster;

import static java.util.Objects.requireNonNull;

import dev.gamut.redis.RedisHost;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.protocol.Resp;
import org.jspecify.annotations.Nullable;

/// Pushes back the elements of a blocking pop whose client is gone. It tries until the push has
/// run, also after an unknown outcome: delivering an element twice is better than losing it.
final class Requeue implements Ticket.Listener {
  private final Forwarder forwarder;
  private final String table;
  private final long number;
  private final Job push;
  private final long weight;
  private @Nullable Ticket current;

  /// @param number unique in the gateway
  Requeue(Forwarder forwarder, String table, long number, Job push, long weight) {
    this.forwarder = forwarder;
    this.table = table;
    this.number = number;
    this.push = push;
    this.weight = weight;
  }

  void submit() {
    // No client's connection has such a high number.
    current = new Ticket(table, Long.MAX_VALUE - number, RedisHost.NODE, push, weight, this);
    forwarder.submit(current);
  }

  @Override
  public void replied(Resp reply, Ticket.Hold hold) {
    forwarder.release(requireNonNull(current), true);
    if (hold == Ticket.Hold.FAILURE) {
      submit();
    }
  }

  @Override
  public void blocked() {}

  @Override
  public void rerouted() {}
}

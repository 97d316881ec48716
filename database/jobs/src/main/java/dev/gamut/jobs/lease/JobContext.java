package dev.gamut.jobs.lease;

import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.io.Clock;
import dev.gamut.io.Loop;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The client, event loop and settings with which a node runs its background jobs.
///
/// @param client submits a call, and passes its reply to the callback on the loop
/// @param owner the name under which operators see this node's locks
/// @param leaseMillis how long a lock holder may be unresponsive before another node takes over
/// @param entryBytes the size of the items and outcomes that one log entry carries to a partition
public record JobContext(
    BiConsumer<Call, Consumer<Reply>> client,
    Loop loop,
    Clock clock,
    RandomSource entropy,
    String owner,
    long leaseMillis,
    int entryBytes) {
  /// A log takes it beside other writes, and the work for an entry is little beside that.
  public static final int ENTRY_BYTES = 256 << 10;

  public void later(long nanos, Runnable task) {
    Loop.Timer _ = loop.schedule(clock.monotonicNanos() + nanos, task);
  }

  public long nowNanos() {
    return clock.monotonicNanos();
  }

  /// The earliest that the time of day may be.
  public long nowMillis() {
    return clock.wall().earliestMillis();
  }
}

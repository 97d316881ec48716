package dev.gamut.jobs.lease;

import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.io.Clock;
import dev.gamut.io.Loop;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The interfaces that [LeasedJob] needs.
///
/// @param client takes calls of the core
/// @param owner who holds the locks, for people
/// @param leaseMillis for how long whoever works may be silent before another node takes over
/// @param entryBytes of items and outcomes that are brought to a partition with one entry of its
///   log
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

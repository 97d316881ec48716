package dev.gamut.iosystem.network;

import dev.gamut.base.Invariant;
import java.util.concurrent.TimeUnit;

/// Limits of a node for its clients' connections.
///
/// @param connectionsMax over all clients; each costs about 2 KiB of heap, and what the kernel
///   keeps
/// @param perAddressMax from one remote address, so that one client that leaks connections does not
///   take the places of all others
/// @param outputBytesMax of answers that a client has not read: beyond it the connection is closed,
///   because the alternative is to run out of memory
/// @param outputBytesTotalMax of such answers to all clients together, each of which is counted
///   from 1.5 MiB on: beyond it the one that is to get more is closed
/// @param idleNanos after which a connection on which nothing moved is closed
public record ClientLimits(
    int connectionsMax,
    int perAddressMax,
    long outputBytesMax,
    long outputBytesTotalMax,
    long idleNanos) {
  public static final ClientLimits DEFAULT =
      new ClientLimits(10_000, 256, 8 << 20, 64 << 20, TimeUnit.MINUTES.toNanos(5));

  public ClientLimits {
    Invariant.require(connectionsMax > 0, "connection bound not positive: %d", connectionsMax);
    Invariant.require(
        perAddressMax > 0 && perAddressMax <= connectionsMax,
        "bound per address not in [1, %d]: %d",
        connectionsMax,
        perAddressMax);
    Invariant.require(outputBytesMax > 0, "output bound not positive: %d", outputBytesMax);
    Invariant.require(
        outputBytesTotalMax >= outputBytesMax,
        "all outputs together bound to %d, less than one",
        outputBytesTotalMax);
    Invariant.require(idleNanos > 0, "idle time not positive: %d", idleNanos);
  }

  /// Returns a copy with another limit for the number of connections, of which one address gets at
  /// most three quarters.
  public ClientLimits withConnections(int max) {
    return new ClientLimits(
        max,
        Math.min(perAddressMax, max - max / 4),
        outputBytesMax,
        outputBytesTotalMax,
        idleNanos);
  }

  /// The same with another bound for all clients together, if it has room for one.
  public ClientLimits withOutputTotal(long bytesMax) {
    return new ClientLimits(
        connectionsMax,
        perAddressMax,
        outputBytesMax,
        Math.max(outputBytesMax, bytesMax),
        idleNanos);
  }
}

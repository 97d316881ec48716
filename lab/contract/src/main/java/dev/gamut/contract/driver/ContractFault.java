package dev.gamut.contract.driver;

import java.util.List;

/// An injected fault, timed on the clock of the [ContractTarget].
///
/// @param cuts for `NETWORK`, the pairs of nodes that cannot communicate
/// @param nodes the nodes that are down, or whose disks were lost
public record ContractFault(
    Kind kind, long fromNanos, long toNanos, List<String> nodes, List<List<String>> cuts) {
  /// An element of `cuts` that means that clients reach only the side of their entry node.
  public static final List<String> CLIENTS = List.of("clients", "other side");

  /// What the checker can assume during a fault.
  public enum Kind {
    /// The `nodes` are down and the `cuts` are in effect. Everything else works.
    NETWORK,
    /// The disks of the `nodes` were emptied or reverted.
    DISK_LOSS,
    /// The `nodes` join or leave, which excuses nothing. Without any, the cluster is being
    /// upgraded.
    MAINTENANCE,
    /// Any request can fail, but disks keep their contents.
    OTHER
  }

  /// Returns a fault during which availability is not checked.
  public static ContractFault other(long fromNanos, long toNanos) {
    return new ContractFault(Kind.OTHER, fromNanos, toNanos, List.of(), List.of());
  }

  /// Returns whether the fault was in effect at some time in an interval.
  public boolean overlaps(long startNanos, long endNanos) {
    return fromNanos <= endNanos && startNanos <= toNanos;
  }
}

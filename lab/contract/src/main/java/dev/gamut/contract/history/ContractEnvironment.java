package dev.gamut.contract.history;

import dev.gamut.contract.driver.ContractFault;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;

/// What the checker knows besides the calls: the sites of the nodes, the faults and the clock skew.
///
/// @param roundTripNanos the longest round trip, if the durations of calls are to be checked
public record ContractEnvironment(
    SortedMap<String, String> sites,
    List<ContractFault> faults,
    long skewNanos,
    OptionalLong roundTripNanos) {
  /// A time after every call, to which durations can be added without overflow.
  public static final long NEVER = Long.MAX_VALUE / 4;

  /// The time without faults after which every read sees a write.
  public static final long CONVERGENCE_NANOS = 30_000_000_000L;

  /// The time that nodes may take to recover from a fault.
  public static final long RECOVERY_NANOS = 10_000_000_000L;

  public ContractEnvironment {
    faults = faults.stream().sorted(Comparator.comparingLong(ContractFault::fromNanos)).toList();
  }

  /// Returns the end of the first period without faults that starts at `from` or later.
  public long afterQuiet(long from, long periodNanos) {
    long start = from;
    for (ContractFault fault : faults) {
      if (fault.kind() != ContractFault.Kind.MAINTENANCE
          && fault.overlaps(start, start + periodNanos)) {
        start = fault.toNanos();
      }
    }
    return start + periodNanos;
  }

  /// Returns the faults from which the cluster may not have recovered during a call.
  public List<ContractFault> affecting(ContractExchange call) {
    return faults.stream()
        .filter(fault -> fault.kind() != ContractFault.Kind.MAINTENANCE)
        .filter(fault -> fault.overlaps(call.start() - RECOVERY_NANOS, call.end()))
        .toList();
  }

  /// Returns whether a fault was in effect at some time in an interval.
  public boolean hasFault(long start, long end) {
    return faults.stream()
        .anyMatch(
            fault -> fault.kind() != ContractFault.Kind.MAINTENANCE && fault.overlaps(start, end));
  }

  /// Returns the largest number of nodes that lost a disk without time to recover in between.
  public long lostDisks() {
    List<ContractFault> losses = faults(ContractFault.Kind.DISK_LOSS);
    long most = 0;
    for (ContractFault first : losses) {
      long healthy = afterQuiet(first.toNanos(), CONVERGENCE_NANOS);
      most =
          Math.max(
              most,
              losses.stream()
                  .filter(loss -> loss.overlaps(first.fromNanos(), healthy))
                  .flatMap(loss -> loss.nodes().stream())
                  .distinct()
                  .count());
    }
    return most;
  }

  /// Returns whether nodes may use the formats of 0.5.0 during a call.
  public boolean isUpgrading(ContractExchange call) {
    return faults(ContractFault.Kind.MAINTENANCE).stream()
        .anyMatch(each -> each.nodes().isEmpty() && each.overlaps(call.start(), call.end()));
  }

  /// Returns the faults of one kind.
  public List<ContractFault> faults(ContractFault.Kind kind) {
    return faults.stream().filter(fault -> fault.kind() == kind).toList();
  }

  /// Returns the site of a node.
  public String siteOf(String node) {
    return sites.getOrDefault(node, node);
  }
}

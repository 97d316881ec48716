package dev.gamut.contract.driver;

import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;

/// The cluster under test, with the clock and threads of its clients.
public interface ContractTarget {
  /// Returns the drivers. Their deadlines must be at least five seconds plus 20 round trips.
  List<Driver> drivers();

  /// Returns drivers with names such as `user@n1`, which act as [Request#USER]. That user exists,
  /// and initially has no privileges.
  default List<Driver> userDrivers() {
    return List.of();
  }

  /// Returns the commands that run on every table, in addition to those that are drawn.
  default Set<Request.Verb> requiredVerbs() {
    return Set.of();
  }

  /// Returns whether all drivers support every variant of a [Request], such as sort keys, ranges,
  /// field changes, witnesses, semaphores and forced commands.
  default boolean hasAllVariants() {
    return false;
  }

  /// Returns whether some node still runs the previous release, so that the cluster rejects the
  /// newest table options.
  default boolean isUpgrading() {
    return false;
  }

  /// Returns the site of every node. It is empty in a cluster without sites.
  SortedMap<String, String> sites();

  /// Returns the time on a monotonic clock.
  long nanoTime();

  /// Suspends the calling task.
  void sleep(long nanos);

  /// Runs tasks concurrently, and returns when all have ended.
  void runAll(List<Runnable> tasks);

  /// Returns the largest difference between the clocks of two nodes.
  default long skewNanos() {
    return 1_000_000_000L;
  }

  /// Returns the longest round trip, if only the cluster and the network can delay a call.
  default OptionalLong roundTripNanos() {
    return OptionalLong.empty();
  }

  /// Returns whether the load should end before its planned duration.
  default boolean isStopping() {
    return false;
  }

  /// Starts to inject faults, after the tables have been created. Does not block.
  default void startFaults() {}

  /// Ends all faults, after the load, and returns those that were injected.
  default List<ContractFault> endFaults() {
    return List.of();
  }

  /// Blocks until the next call may start. The wait is not part of the call.
  default void beforeCall() {}

  /// Runs after the last request of a complete run, while its tables still exist.
  default void beforeDrop() {}

  /// Announces a phase of the run.
  default void progress(String phase) {}
}

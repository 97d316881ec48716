package dev.gamut.simulation.cluster;

import dev.gamut.base.Invariant;
import dev.gamut.io.Connection;
import dev.gamut.io.Loop;
import dev.gamut.simulation.invariant.ResponseCheck;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.storage.disk.DiskFault;
import java.util.EnumSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Checks the responses and the log of a node, in any run that has internal checks.
final class NodeChecks {
  private static final long SECOND = 1_000_000_000L;

  /// The events that report a malformed message. No fault corrupts messages.
  private static final Pattern MALFORMED =
      Pattern.compile(
          "((frame|message|clock|suggestion|member-check|journal-position)-dropped"
              + "|client-refused|snapshot-refused) ");

  /// The events that report a loss of synced data. Recovery would hide a false report.
  private static final Pattern DATA_LOSS =
      Pattern.compile(
          "(older-copy|cluster-rolled-back|replica-damaged|indexes-lost) "
              + "|replica-behind .*(damaged records|cannot be read|lost records)");

  private static final Set<DiskFault> CRASH_EFFECTS =
      EnumSet.of(DiskFault.SECTOR_LOST, DiskFault.WRITE_TORN, DiskFault.NAME_CHANGE_LOST);

  private NodeChecks() {}

  /// Adds a [ResponseCheck] to the handler of an event loop.
  static Connection.Handler clients(SimulatedProcess process, Connection.Handler node) {
    SimulatedWorld world = process.machine().world();
    if (!world.hasInternalChecks()) {
      return node;
    }
    ResponseCheck responses = new ResponseCheck(world, node);
    everySecond(process, responses::checkDeadlines);
    return responses;
  }

  /// Repeats a check while a process is alive and not paused.
  private static void everySecond(SimulatedProcess process, Runnable check) {
    Loop loop = process.loops().getFirst();
    loop.post(
        () ->
            loop.schedule(
                process.clock().monotonicNanos() + SECOND,
                () -> {
                  check.run();
                  everySecond(process, check);
                }));
  }

  static void logged(SimulatedWorld world, String line) {
    Invariant.check(
        !world.hasInternalChecks() || !MALFORMED.matcher(line).lookingAt(),
        "encoding: a node received a malformed message: %s",
        line);
    Invariant.check(
        !world.hasInternalChecks()
            || !DATA_LOSS.matcher(line).lookingAt()
            || !world.machines().stream().allMatch(NodeChecks::hasIntactDisk),
        "recovery: a node reports data loss, but no disk has failed: %s",
        line);
  }

  /// Returns whether a machine has its original disk, and only crashes have affected it.
  static boolean hasIntactDisk(SimulatedMachine machine) {
    return machine.diskReplacements() == 0
        && Stream.of(DiskFault.values())
            .allMatch(
                fault -> CRASH_EFFECTS.contains(fault) || machine.hardware().count(fault) == 0);
  }
}

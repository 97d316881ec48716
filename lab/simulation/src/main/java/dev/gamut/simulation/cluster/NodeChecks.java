package dev.gamut.simulation.cluster;

import dev.gamut.base.Invariant;
import dev.gamut.simulation.invariant.ResponseCheck;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.world.Connection;
import dev.gamut.world.Loop;
import java.util.regex.Pattern;

/// Checks the responses and the log of a node, in any run that has internal checks.
final class NodeChecks {
  private static final long SECOND = 1_000_000_000L;

  /// The events that report a malformed message. No fault corrupts messages.
  private static final Pattern MALFORMED =
      Pattern.compile(
          "((frame|message|clock|suggestion|member-check|journal-position)-dropped"
              + "|client-refused) ");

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
  }
}

package dev.gamut.contract.check;

import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Result;
import dev.gamut.contract.history.Environment;
import dev.gamut.contract.history.Exchange;
import dev.gamut.contract.history.Settings;
import dev.gamut.contract.history.TableHistory;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// The settings and commands of one table over time.
final class Timeline {
  final TableHistory table;
  final Environment environment;
  final List<Exchange> commands;

  /// The initial settings. No command changes the policy, or whether the table is ordered.
  final Settings initial;

  Timeline(TableHistory table, Environment environment) {
    this.table = table;
    this.environment = environment;
    initial = table.settings();
    commands =
        table.calls().stream().filter(call -> call.request() instanceof Request.Command).toList();
  }

  /// Returns the settings that may govern a call in this interval.
  List<Settings> settings(long start, long end) {
    Set<Settings> possible = new LinkedHashSet<>(List.of(initial));
    for (Exchange call : commands) {
      if (call.start() < end
          && (call.mayHaveRun(Request.Verb.ALTER) || call.mayHaveRun(Request.Verb.MIGRATE))) {
        Map<String, String> options = ((Request.Command) call.request()).options();
        List<Settings> changed = possible.stream().map(each -> each.with(options)).toList();
        if (inForce(call) < start) {
          possible.clear();
        }
        possible.addAll(changed);
      }
    }
    return List.copyOf(possible);
  }

  List<Settings> settings(Exchange call) {
    return settings(call.start(), call.end());
  }

  /// Returns when a command governs every node, including those that it could not reach.
  long inForce(Exchange command) {
    if (!command.result().isOk()) {
      return Environment.NEVER;
    }
    return command.result().token().equals(Result.ALL_NODES)
            || environment.affecting(command).isEmpty()
        ? command.end()
        : environment.afterQuiet(command.end(), Environment.RECOVERY_NANOS);
  }

  /// Returns whether one of these commands may have run before a time.
  boolean ranBefore(long time, Request.Verb... verbs) {
    return commands.stream()
        .anyMatch(call -> call.start() < time && Arrays.stream(verbs).anyMatch(call::mayHaveRun));
  }

  /// Returns whether a move, rebuild, migration or quorum change was requested in an interval.
  boolean hadMaintenance(long start, long end) {
    return commands.stream()
        .filter(call -> start < call.end() && call.start() < end)
        .anyMatch(
            call ->
                Stream.of(Request.Verb.MOVE, Request.Verb.REBUILD, Request.Verb.MIGRATE)
                        .anyMatch(call::mayHaveRun)
                    || (call.mayHaveRun(Request.Verb.ALTER)
                        && ((Request.Command) call.request())
                            .options()
                            .containsKey("writeQuorum")));
  }

  /// Returns whether a write may have requested less than the table's quorum.
  boolean isBelowQuorum(Exchange call) {
    return call.request() instanceof Request.Write write
        && write.quorum() > 0
        && !initial.isOrdered()
        && settings(call).stream().anyMatch(each -> write.quorum() < each.writeQuorum());
  }

  /// Returns whether the run lost as many disks as a write required copies (trade-off 5).
  boolean exceedsDurability(Exchange call) {
    int copies = settings(call).stream().mapToInt(Settings::writeQuorum).min().orElseThrow();
    if (call.request() instanceof Request.Write write && write.quorum() > 0) {
      copies = Math.min(copies, write.quorum());
    }
    long lost = environment.lostDisks();
    if (lost > 0) {
      // A rebuild that was safe by itself can discard a copy just before a disk is lost.
      lost += commands.stream().filter(each -> each.mayHaveRun(Request.Verb.REBUILD)).count();
    }
    return lost >= (initial.isAsync() ? 1 : copies);
  }

  /// Returns the levels at which a read may be served.
  List<String> levels(Exchange call) {
    Request.Read read = (Request.Read) call.request();
    return settings(call).stream()
        .flatMap(each -> Arrays.stream(level(read, each).split("\\|")))
        .map(rung -> rung.replaceAll("<.*", "").strip())
        .distinct()
        .toList();
  }

  private static String level(Request.Read read, Settings settings) {
    if (!read.level().isEmpty()) {
      return read.level();
    }
    if (read.session() != null) {
      return "session";
    }
    if (read.quorum() > 0 && !settings.isOrdered()) {
      return "eventual";
    }
    return switch (read.path()) {
      case GET, BATCH -> settings.defaultLevel();
      case SCAN, COUNT, QUERY ->
          settings.isOrdered() && !read.argument().equals(TableHistory.GLOBAL_INDEX)
              ? settings.defaultLevel()
              : "eventual";
      case FEED -> settings.strategyLevel();
      case EXPORT, SNAPSHOT, LOST_VALUES -> "regular";
    };
  }
}

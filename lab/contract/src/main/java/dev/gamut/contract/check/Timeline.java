package dev.gamut.contract.check;

import dev.gamut.contract.driver.Fault;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Result;
import dev.gamut.contract.driver.Status;
import dev.gamut.contract.history.Auxiliary;
import dev.gamut.contract.history.Environment;
import dev.gamut.contract.history.Exchange;
import dev.gamut.contract.history.Settings;
import dev.gamut.contract.history.TableHistory;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings and commands of one table over time.
final class Timeline {
  final TableHistory table;
  final Environment environment;
  final List<Exchange> commands;

  final Settings initial;

  private final List<Exchange> alterations;
  private final List<Exchange> forced;
  private final Map<Auxiliary, List<Exchange>> auxiliary = new HashMap<>();
  private final Map<Long, List<Settings>> settingsByCall = new HashMap<>();
  private final Map<Long, List<String>> levelsByCall = new HashMap<>();

  Timeline(TableHistory history, Environment environment) {
    table = history.withoutAuxiliary();
    for (Auxiliary each : Auxiliary.values()) {
      auxiliary.put(each, history.calls().stream().filter(each::receives).toList());
    }
    this.environment = environment;
    initial = table.settings();
    commands =
        table.calls().stream().filter(call -> call.request() instanceof Request.Command).toList();
    forced = commands.stream().filter(Exchange::mayHaveUsedForce).toList();
    alterations =
        commands.stream()
            .filter(call -> call.mayHaveRun(Request.Verb.ALTER, Request.Verb.MIGRATE))
            .toList();
  }

  List<Exchange> callsOn(Auxiliary other) {
    return auxiliary.getOrDefault(other, List.of());
  }

  /// Returns the forced commands whose exempt nodes may have formed the quorum of a call (24).
  Stream<Exchange> forcedWithout(Exchange call, Request.Verb... verbs) {
    return forced.stream()
        .filter(each -> each.requests(verbs) && each.start() < call.end() && !governs(each, call));
  }

  /// Returns whether a call may have used a table that was dropped or replaced by force.
  boolean mayUseFormerTable(Exchange call) {
    return forcedWithout(call, Request.Verb.DROP, Request.Verb.RESTORE).findAny().isPresent();
  }

  /// Returns the settings that may govern a call in this interval.
  List<Settings> settings(long start, long end) {
    return settings(command -> inForce(command) < start, end);
  }

  List<Settings> settings(Exchange call) {
    return settingsByCall.computeIfAbsent(
        call.start(), _ -> settings(command -> governs(command, call), call.end()));
  }

  List<Settings> settings(Access access) {
    return access.lastAttempt == access.call.end() && access.attempts.size() == 1
        ? settings(access.call)
        : settings(access.start, access.lastAttempt);
  }

  private List<Settings> settings(Predicate<Exchange> isInForce, long end) {
    List<Settings> possible = List.of(initial);
    for (Exchange call : alterations) {
      if (call.start() < end) {
        Map<String, String> options = ((Request.Command) call.request()).options();
        Stream<Settings> changed = possible.stream().map(each -> each.with(options));
        possible =
            (isInForce.test(call) ? changed : Stream.concat(possible.stream(), changed))
                .distinct()
                .toList();
      }
    }
    return possible;
  }

  /// Returns whether any of the settings that may govern a call has a property.
  boolean mayBe(Exchange call, Predicate<Settings> property) {
    return settings(call).stream().anyMatch(property);
  }

  /// Returns whether all settings that may govern a call have a property.
  boolean mustBe(Exchange call, Predicate<Settings> property) {
    return settings(call).stream().allMatch(property);
  }

  /// Returns whether a command applies to a call. Only the nodes that it listed are exempt (23).
  boolean governs(Exchange command, Exchange call) {
    return inForce(command) < call.start()
        || (command.end() < call.start()
            && !command.result().items().isEmpty()
            && command.item(call.node()).status() == Status.OK
            && isServedByEntryNode(call));
  }

  static boolean isServedByEntryNode(Exchange call) {
    return !call.keys().isEmpty()
        && call.keys().stream()
            .allMatch(
                key ->
                    call.item(key).receipt() instanceof Result.Receipt(_, String node, _)
                        && node.equals(call.node()));
  }

  /// As [#governs], for a drop, rename or restore, whose exempt nodes cannot form a quorum (24).
  boolean governsName(Exchange command, Exchange call) {
    boolean needsQuorum =
        call.request() instanceof Request.Read
            ? !mayBe(call, Settings::isSloppy) && levels(call).stream().allMatch(Demand::isStrong)
            : !isBelowQuorum(call);
    return governs(command, call)
        || (needsQuorum
            && command.result().isOk()
            && command.end() < call.start()
            && !mayHaveExemptQuorum(command, call));
  }

  /// Returns whether a node that is still exempt from a command (24) may reach a quorum.
  boolean mayHaveExemptQuorum(Exchange command, Exchange call) {
    if (forcedWithout(call, Request.Verb.DROP, Request.Verb.RENAME, Request.Verb.RESTORE)
        .anyMatch(each -> each.start() <= command.start())) {
      return true;
    }
    return !command.result().items().isEmpty()
        && environment.affecting(command).stream()
            .anyMatch(
                fault ->
                    fault.kind() == Fault.Kind.OTHER
                        || (command.start() < fault.toNanos() && fault.toNanos() < call.end()));
  }

  /// Returns whether a state holds throughout a call: a command that starts it governs the call,
  /// and no command that ends it may have run since.
  boolean holds(
      Exchange call, boolean initially, Predicate<Exchange> starts, Predicate<Exchange> ends) {
    boolean holds = initially;
    for (Exchange command : commands) {
      if (command.start() < call.end() && command.start() != call.start()) {
        holds = !ends.test(command) && (holds || (starts.test(command) && governs(command, call)));
      }
    }
    return holds;
  }

  /// Returns whether the table has the name that a call uses, throughout the call.
  boolean exists(Exchange call) {
    String name = call.table();
    return holds(
        call,
        name.equals(table.name()),
        command ->
            command.requests(Request.Verb.CREATE)
                ? command.table().equals(name)
                : command.option("to").equals(name),
        command ->
            command.mayHaveRun(Request.Verb.DROP, Request.Verb.RENAME)
                && command.table().equals(name));
  }

  /// Returns whether an earlier call had the same operation ID.
  boolean isRetry(Exchange call) {
    return earlierAttempt(call) != null;
  }

  /// Returns the first of the earlier calls with the same operation ID, or null.
  @Nullable Exchange earlierAttempt(Exchange call) {
    if (!(call.request() instanceof Request.Write write
        && write.attempt() instanceof Request.Attempt(String ownClient, long ownSequence, _))) {
      return null;
    }
    return table.calls().stream()
        .filter(
            other ->
                other.start() < call.start()
                    && other.request() instanceof Request.Write earlier
                    && earlier.attempt() instanceof Request.Attempt(String client, long sequence, _)
                    && sequence == ownSequence
                    && client.equals(ownClient))
        .findFirst()
        .orElse(null);
  }

  /// Returns whether the view of an attempt contains an earlier one that was acknowledged.
  boolean mustRecognize(Exchange later, Exchange first) {
    boolean hasFault =
        environment.hasFault(first.start() - Environment.RECOVERY_NANOS, later.end());
    return (mustBe(later, Settings::isOrdered) || (!hasFault && isLookedUp(later, first)))
        && !(hasFault && mayBe(first, Settings::isAsync))
        && later.end() <= durability().protectedUntil(first)
        && !mayUseFormerTable(first)
        && !mayUseFormerTable(later);
  }

  /// Returns whether an attempt declares itself a retry, so that a convergent table must query a
  /// replica that acknowledged the first one. A rebuilt or new replica need not know its value.
  private boolean isLookedUp(Exchange later, Exchange first) {
    return later.request() instanceof Request.Write write
        && write.attempt() instanceof Request.Attempt(_, _, long age)
        && age > 0
        && !mayBe(later, Settings::isSloppy)
        && !environment.isUpgrading(first)
        && commands.stream()
            .filter(each -> each.start() < later.end())
            .noneMatch(
                each ->
                    Stream.of(Request.Verb.MOVE, Request.Verb.REBUILD, Request.Verb.MIGRATE)
                        .anyMatch(each::mayHaveRun));
  }

  /// Returns whether the token of a call's session has overflowed.
  boolean hasOverflowed(Exchange call) {
    return commands.stream()
        .anyMatch(
            each ->
                each.mayHaveRun(Request.Verb.OVERFLOW_SESSION)
                    && each.session() == call.session()
                    && each.end() < call.start());
  }

  /// Returns when a command governs every node, even an isolated one (23, trade-off 8).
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
    return ranDuring(-Environment.NEVER, time, verbs);
  }

  /// Returns whether one of these commands may have taken effect on some node in an interval.
  boolean ranDuring(long start, long end, Request.Verb... verbs) {
    return commands.stream()
        .anyMatch(call -> call.start() < end && call.mayHaveRun(verbs) && start < inForce(call));
  }

  /// Returns whether any maintenance that guarantee 25 lists took place in an interval.
  boolean hadMaintenance(long start, long end) {
    return environment.faults(Fault.Kind.MAINTENANCE).stream()
            .anyMatch(each -> each.overlaps(start, end))
        || ranDuring(start, end, Request.Verb.MOVE, Request.Verb.REBUILD, Request.Verb.MIGRATE)
        || alterations.stream()
            .anyMatch(
                call ->
                    start < call.end()
                        && call.start() < end
                        && !call.option("writeQuorum").isEmpty());
  }

  /// Returns whether a write may have requested less than the table's quorum.
  boolean isBelowQuorum(Exchange call) {
    return call.request() instanceof Request.Write write
        && write.quorum() > 0
        && mayBe(call, each -> !each.isOrdered() && write.quorum() < each.writeQuorum());
  }

  /// Returns whether a call's session has used only reachable nodes, and only since the faults
  /// began. Trade-off 3 does not apply to it then.
  boolean reachesPast(Exchange call, List<Fault> faults) {
    return reaches(call, sessionBefore(call), faults);
  }

  /// Returns whether nodes that a call reaches served all of `past`, since the faults began.
  static boolean reaches(Exchange call, Stream<Exchange> past, List<Fault> faults) {
    Links links = new Links(faults);
    return past.allMatch(
        earlier ->
            faults.stream()
                .allMatch(
                    fault ->
                        fault.kind() != Fault.Kind.OTHER
                            && fault.fromNanos() < earlier.start()
                            && isServedByEntryNode(earlier)
                            && links.connects(earlier.node(), call.node())));
  }

  /// Returns the earlier calls of a call's session.
  Stream<Exchange> sessionBefore(Exchange call) {
    return call.session() == 0
        ? Stream.empty()
        : table.calls().stream()
            .filter(
                earlier -> earlier.session() == call.session() && earlier.start() < call.start());
  }

  /// Returns the levels at which a read may be served.
  List<String> levels(Exchange call) {
    Request.Read read = (Request.Read) call.request();
    return levelsByCall.computeIfAbsent(
        call.start(),
        _ ->
            settings(call).stream()
                .flatMap(each -> levels(read, each).stream())
                .distinct()
                .toList());
  }

  /// Returns the level of a read and its fallbacks.
  static List<String> levels(Request.Read read, Settings settings) {
    return Arrays.stream(level(read, settings).split("\\|"))
        .map(rung -> rung.replaceAll("<.*", "").strip())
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

  Durability durability() {
    return new Durability(this, environment);
  }
}

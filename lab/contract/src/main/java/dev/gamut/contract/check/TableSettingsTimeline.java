package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.AuxiliaryTable;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.ContractTableSettings;
import dev.gamut.contract.history.TableCallHistory;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings and commands of one table over time.
final class TableSettingsTimeline {
  final TableCallHistory table;
  final ContractEnvironment environment;
  final List<ContractExchange> commands;

  final ContractTableSettings initial;

  private final List<ContractExchange> alterations;
  private final List<ContractExchange> forced;
  private final Map<AuxiliaryTable, List<ContractExchange>> auxiliary = new HashMap<>();
  private final Map<Long, List<ContractTableSettings>> settingsByCall = new HashMap<>();
  private final Map<Long, List<String>> levelsByCall = new HashMap<>();

  TableSettingsTimeline(TableCallHistory history, ContractEnvironment environment) {
    table = history.withoutAuxiliary();
    for (AuxiliaryTable each : AuxiliaryTable.values()) {
      auxiliary.put(each, history.calls().stream().filter(each::receives).toList());
    }
    this.environment = environment;
    initial = table.settings();
    commands =
        table.calls().stream().filter(call -> call.request() instanceof Request.Command).toList();
    forced = commands.stream().filter(ContractExchange::mayHaveUsedForce).toList();
    alterations =
        commands.stream()
            .filter(call -> call.mayHaveRun(Request.Verb.ALTER, Request.Verb.MIGRATE))
            .toList();
  }

  List<ContractExchange> callsOn(AuxiliaryTable other) {
    return auxiliary.getOrDefault(other, List.of());
  }

  /// Returns the forced commands whose exempt nodes may have formed the quorum of a call (24).
  Stream<ContractExchange> forcedWithout(ContractExchange call, Request.Verb... verbs) {
    return forced.stream()
        .filter(each -> each.requests(verbs) && each.start() < call.end() && !governs(each, call));
  }

  /// Returns whether a call may have used a table that was dropped or replaced by force.
  boolean mayUseFormerTable(ContractExchange call) {
    return forcedWithout(call, Request.Verb.DROP, Request.Verb.RESTORE).findAny().isPresent();
  }

  /// Returns the settings that may govern a call in this interval.
  List<ContractTableSettings> settings(long start, long end) {
    return settings(command -> inForce(command) < start, end);
  }

  List<ContractTableSettings> settings(ContractExchange call) {
    return settingsByCall.computeIfAbsent(
        call.start(), _ -> settings(command -> governs(command, call), call.end()));
  }

  List<ContractTableSettings> settings(ContractAccess access) {
    return access.lastAttempt == access.call.end() && access.attempts.size() == 1
        ? settings(access.call)
        : settings(access.start, access.lastAttempt);
  }

  private List<ContractTableSettings> settings(Predicate<ContractExchange> isInForce, long end) {
    List<ContractTableSettings> possible = List.of(initial);
    for (ContractExchange call : alterations) {
      if (call.start() < end) {
        Map<String, String> options = ((Request.Command) call.request()).options();
        Stream<ContractTableSettings> changed = possible.stream().map(each -> each.with(options));
        possible =
            (isInForce.test(call) ? changed : Stream.concat(possible.stream(), changed))
                .distinct()
                .toList();
      }
    }
    return possible;
  }

  /// Returns whether any of the settings that may govern a call has a property.
  boolean mayBe(ContractExchange call, Predicate<ContractTableSettings> property) {
    return settings(call).stream().anyMatch(property);
  }

  /// Returns whether all settings that may govern a call have a property.
  boolean mustBe(ContractExchange call, Predicate<ContractTableSettings> property) {
    return settings(call).stream().allMatch(property);
  }

  /// Returns whether a command applies to a call. Only the nodes that it listed are exempt (23).
  boolean governs(ContractExchange command, ContractExchange call) {
    return inForce(command) < call.start()
        || (command.end() < call.start()
            && !command.result().items().isEmpty()
            && command.item(call.node()).status() == ContractStatus.OK
            && isServedByEntryNode(call));
  }

  static boolean isServedByEntryNode(ContractExchange call) {
    return !call.keys().isEmpty()
        && call.keys().stream()
            .allMatch(
                key ->
                    call.item(key).receipt() instanceof ContractResult.Receipt(_, String node, _)
                        && node.equals(call.node()));
  }

  /// As [#governs], for a drop, rename or restore, whose exempt nodes cannot form a quorum (24).
  boolean governsName(ContractExchange command, ContractExchange call) {
    boolean needsQuorum =
        call.request() instanceof Request.Read
            ? !mayBe(call, ContractTableSettings::isSloppy)
                && levels(call).stream().allMatch(VisibilityRequirement::isStrong)
            : !isBelowQuorum(call);
    return governs(command, call)
        || (needsQuorum
            && command.result().isOk()
            && command.end() < call.start()
            && !mayHaveExemptQuorum(command, call));
  }

  /// Returns whether a node that is still exempt from a command (24) may reach a quorum.
  boolean mayHaveExemptQuorum(ContractExchange command, ContractExchange call) {
    if (forcedWithout(call, Request.Verb.DROP, Request.Verb.RENAME, Request.Verb.RESTORE)
        .anyMatch(each -> each.start() <= command.start())) {
      return true;
    }
    return !command.result().items().isEmpty()
        && environment.affecting(command).stream()
            .anyMatch(
                fault ->
                    fault.kind() == ContractFault.Kind.OTHER
                        || (command.start() < fault.toNanos() && fault.toNanos() < call.end()));
  }

  /// Returns whether a state holds throughout a call: a command that starts it governs the call,
  /// and no command that ends it may have run since.
  boolean holds(
      ContractExchange call,
      boolean initially,
      Predicate<ContractExchange> starts,
      Predicate<ContractExchange> ends) {
    boolean holds = initially;
    for (ContractExchange command : commands) {
      if (command.start() < call.end() && command.start() != call.start()) {
        holds = !ends.test(command) && (holds || (starts.test(command) && governs(command, call)));
      }
    }
    return holds;
  }

  /// Returns whether the table has the name that a call uses, throughout the call.
  boolean exists(ContractExchange call) {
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
  boolean isRetry(ContractExchange call) {
    return earlierAttempt(call) != null;
  }

  /// Returns the first of the earlier calls with the same operation ID, or null.
  @Nullable ContractExchange earlierAttempt(ContractExchange call) {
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
  boolean mustRecognize(ContractExchange later, ContractExchange first) {
    boolean hasFault =
        environment.hasFault(first.start() - ContractEnvironment.RECOVERY_NANOS, later.end());
    return (mustBe(later, ContractTableSettings::isOrdered)
            || (!hasFault && isLookedUp(later, first)))
        && !(hasFault && mayBe(first, ContractTableSettings::isAsync))
        && later.end() <= durability().protectedUntil(first)
        && !mayUseFormerTable(first)
        && !mayUseFormerTable(later);
  }

  /// Returns whether an attempt declares itself a retry, so that a convergent table must query a
  /// replica that acknowledged the first one. A rebuilt or new replica need not know its value.
  private boolean isLookedUp(ContractExchange later, ContractExchange first) {
    return later.request() instanceof Request.Write write
        && write.attempt() instanceof Request.Attempt(_, _, long age)
        && age > 0
        && !mayBe(later, ContractTableSettings::isSloppy)
        && !environment.isUpgrading(first)
        && commands.stream()
            .filter(each -> each.start() < later.end())
            .noneMatch(
                each ->
                    Stream.of(Request.Verb.MOVE, Request.Verb.REBUILD, Request.Verb.MIGRATE)
                        .anyMatch(each::mayHaveRun));
  }

  /// Returns whether the token of a call's session has overflowed.
  boolean hasOverflowed(ContractExchange call) {
    return commands.stream()
        .anyMatch(
            each ->
                each.mayHaveRun(Request.Verb.OVERFLOW_SESSION)
                    && each.session() == call.session()
                    && each.end() < call.start());
  }

  /// Returns when a command governs every node, even an isolated one (23, trade-off 8).
  long inForce(ContractExchange command) {
    if (!command.result().isOk()) {
      return ContractEnvironment.NEVER;
    }
    return command.result().token().equals(ContractResult.ALL_NODES)
            || environment.affecting(command).isEmpty()
        ? command.end()
        : environment.afterQuiet(command.end(), ContractEnvironment.RECOVERY_NANOS);
  }

  /// Returns whether one of these commands may have run before a time.
  boolean ranBefore(long time, Request.Verb... verbs) {
    return ranDuring(-ContractEnvironment.NEVER, time, verbs);
  }

  /// Returns whether one of these commands may have taken effect on some node in an interval.
  boolean ranDuring(long start, long end, Request.Verb... verbs) {
    return commands.stream()
        .anyMatch(call -> call.start() < end && call.mayHaveRun(verbs) && start < inForce(call));
  }

  /// Returns whether any maintenance that guarantee 25 lists took place in an interval.
  boolean hadMaintenance(long start, long end) {
    return environment.faults(ContractFault.Kind.MAINTENANCE).stream()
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
  boolean isBelowQuorum(ContractExchange call) {
    return call.request() instanceof Request.Write write
        && write.quorum() > 0
        && mayBe(call, each -> !each.isOrdered() && write.quorum() < each.writeQuorum());
  }

  /// Returns whether a call's session has used only reachable nodes, and only since the faults
  /// began. Trade-off 3 does not apply to it then.
  boolean reachesPast(ContractExchange call, List<ContractFault> faults) {
    return reaches(call, sessionBefore(call), faults);
  }

  /// Returns whether nodes that a call reaches served all of `past`, since the faults began.
  static boolean reaches(
      ContractExchange call, Stream<ContractExchange> past, List<ContractFault> faults) {
    UninterruptedLinks links = new UninterruptedLinks(faults);
    return past.allMatch(
        earlier ->
            faults.stream()
                .allMatch(
                    fault ->
                        fault.kind() != ContractFault.Kind.OTHER
                            && fault.fromNanos() < earlier.start()
                            && isServedByEntryNode(earlier)
                            && links.connects(earlier.node(), call.node())));
  }

  /// Returns the earlier calls of a call's session.
  Stream<ContractExchange> sessionBefore(ContractExchange call) {
    return call.session() == 0
        ? Stream.empty()
        : table.calls().stream()
            .filter(
                earlier -> earlier.session() == call.session() && earlier.start() < call.start());
  }

  /// Returns the levels at which a read may be served.
  List<String> levels(ContractExchange call) {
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
  static List<String> levels(Request.Read read, ContractTableSettings settings) {
    return Arrays.stream(level(read, settings).split("\\|"))
        .map(rung -> rung.replaceAll("<.*", "").strip())
        .toList();
  }

  private static String level(Request.Read read, ContractTableSettings settings) {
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
      case GET, BATCH, READ_ALL -> settings.defaultLevel();
      case SCAN, COUNT, QUERY ->
          settings.isOrdered() && !read.argument().equals(TableCallHistory.GLOBAL_INDEX)
              ? settings.defaultLevel()
              : "eventual";
      case FEED -> settings.strategyLevel();
      case EXPORT, SNAPSHOT, LOST_VALUES -> "regular";
    };
  }

  PermittedDataLoss durability() {
    return new PermittedDataLoss(this, environment);
  }
}

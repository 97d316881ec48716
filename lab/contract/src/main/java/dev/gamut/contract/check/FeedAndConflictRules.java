package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.ContractTableSettings;
import dev.gamut.contract.history.TableCallHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the contents of change feeds (guarantee 21) and of the conflict log (14 and 17).
final class FeedAndConflictRules {
  private static final long CONFLICT_LOG_NANOS = Duration.ofHours(24).toNanos();

  /// The time after which a client that connects to all nodes can send a write to a second one.
  private static final long RESEND_NANOS = Duration.ofMillis(150).toNanos();

  private final TableSettingsTimeline timeline;
  private final ContractAccessIndex accesses;
  private final ContractFindings findings;

  FeedAndConflictRules(
      TableSettingsTimeline timeline, ContractAccessIndex accesses, ContractFindings findings) {
    this.timeline = timeline;
    this.accesses = accesses;
    this.findings = findings;
  }

  void check(ContractExchange call) {
    if (timeline.durability().isExceeded(call)) {
      return;
    }
    if (call.reads(Request.Path.FEED) && call.result().isOk()) {
      if (!checkPosition(call)
          || !timeline.settings(-ContractEnvironment.NEVER, call.end()).stream()
              .allMatch(ContractTableSettings::isOrdered)) {
        return;
      }
      accesses.byKey.keySet().stream()
          .filter(key -> !key.startsWith(TableCallHistory.COUNTER_PREFIX))
          .forEach(key -> checkFeed(call, key));
    } else if (call.lists(Request.CONFLICTS) && call.result().isOk()) {
      accesses.byKey.keySet().forEach(key -> checkConflictLog(call, key));
    } else if (call.request() instanceof Request.Write write
        && write.mutations().getFirst().action() == Request.Action.RESTORE) {
      accesses.of(call).forEach(this::checkRestore);
    }
  }

  /// Checks that a position does not outlive its table. Returns whether the table is the same.
  private boolean checkPosition(ContractExchange poll) {
    ContractExchange previous = poll.basis();
    for (ContractExchange command : timeline.commands) {
      if (command.requests(Request.Verb.DROP, Request.Verb.RESTORE)
          && timeline.governsName(command, poll)
          && previous != null
          && previous.end() < command.start()) {
        findings.violated(
            List.of(Guarantee.CHANGE_FEEDS, Guarantee.NAMES),
            "a feed continued from the position of a former table",
            "",
            poll,
            List.of(previous));
      }
    }
    return !timeline.ranDuring(
        first(poll).start(), poll.end(), Request.Verb.DROP, Request.Verb.RESTORE);
  }

  private static ContractExchange first(ContractExchange poll) {
    return poll.basis() == null ? poll : first(poll.basis());
  }

  /// Returns whether a write was applied after the position at which a feed started.
  private boolean isInFeed(ContractAccess write, ContractExchange poll) {
    return write.mutation != null
        && first(poll).feedStart() < write.start
        && write.isOk()
        && write.mayHaveWritten()
        && isDurableAt(write, poll)
        && !timeline.ranDuring(
            write.start, first(poll).end(), Request.Verb.DROP, Request.Verb.RESTORE);
  }

  /// A lost disk can have held the only copy of a write, even if the table has more by now.
  private boolean isDurableAt(ContractAccess write, ContractExchange poll) {
    return poll.end() < timeline.durability().protectedUntil(write.call);
  }

  /// Checks that a delete between two consecutive values is delivered.
  private void checkDeletes(ContractExchange poll, String key) {
    ContractAccess previous = null;
    for (ContractResult.Item change :
        poll.result().items().stream().filter(item -> item.key().equals(key)).toList()) {
      ContractAccess put =
          change.values().isEmpty()
              ? null
              : accesses.writeOf(key, change.values().getFirst().text()).orElse(null);
      for (ContractAccess delete : accesses.of(key)) {
        if (delete.kind == ContractAccess.Kind.DELETE
            && delete.isOk()
            && isDurableAt(delete, poll)
            && previous != null
            && put != null
            && previous.end < delete.start
            && delete.end < Math.min(put.start, previous.earliestExpiry)) {
          findings.violated(
              List.of(Guarantee.CHANGE_FEEDS),
              "a delete was skipped",
              key,
              poll,
              List.of(previous.call, delete.call, put.call));
        }
      }
      checkReplaced(poll, change, previous);
      previous = put;
    }
  }

  /// Checks that a change reports the previous one's value as replaced, unless that can expire.
  private void checkReplaced(
      ContractExchange poll, ContractResult.Item change, @Nullable ContractAccess previous) {
    List<ContractResult.Value> before = change.before();
    if (before != null && previous != null && poll.end() < previous.earliestExpiry) {
      findings.covered(ContractCoverageCase.BEFORE_IMAGE);
      findings.require(
          before.size() == 1
              && accesses
                  .writeOf(change.key(), before.getFirst().text())
                  .equals(Optional.of(previous)),
          Guarantee.CHANGE_FEEDS,
          "a change does not replace the previous value",
          change.key(),
          poll,
          previous.call);
    }
  }

  /// Returns the writes whose values a call, and the polls that it continues, listed.
  private List<ContractAccess> listed(@Nullable ContractExchange call, String key) {
    if (call == null) {
      return new ArrayList<>();
    }
    List<ContractAccess> listed = listed(call.basis(), key);
    for (ContractResult.Item item : call.result().items()) {
      if (item.key().equals(key)) {
        item.values().forEach(value -> accesses.writeOf(key, value.text()).ifPresent(listed::add));
      }
    }
    return listed;
  }

  private void checkFeed(ContractExchange poll, String key) {
    checkDeletes(poll, key);
    List<ContractAccess> delivered = listed(poll, key);
    for (int i = 0; i < delivered.size(); i++) {
      ContractAccess put = delivered.get(i);
      findings.require(
          put.mayHaveWritten() && delivered.indexOf(put) == i,
          Guarantee.CHANGE_FEEDS,
          "a write was delivered more often than it was applied",
          key,
          poll,
          put.call);
      for (ContractAccess earlier : accesses.of(key)) {
        if (earlier.hasValue() && earlier.end < put.start && isInFeed(earlier, poll)) {
          findings.require(
              delivered.subList(0, i).contains(earlier),
              Guarantee.CHANGE_FEEDS,
              "a write was skipped or reordered",
              key,
              poll,
              put.call,
              earlier.call);
        }
      }
    }
  }

  private void checkConflictLog(ContractExchange log, String key) {
    List<ContractAccess> all =
        accesses.of(key).stream().filter(each -> each.start < log.start()).toList();
    Optional<ContractAccess> last =
        all.reversed().stream().filter(each -> each.call.reads(Request.Path.EXPORT)).findFirst();
    if (last.isEmpty() || last.get().returned.size() != 1) {
      return;
    }
    ContractAccess winner = last.get().returned.iterator().next();
    for (ContractAccess put : all) {
      if (put != winner
          && put.hasValue()
          && put.isOk()
          && put.end < last.get().start
          && log.end() < Math.min(put.earliestExpiry, put.start + CONFLICT_LOG_NANOS)
          && log.end() < timeline.durability().protectedUntil(put.call)
          && hasLostTo(put, winner, all)
          && !timeline.ranDuring(put.start, log.end(), Request.Verb.DROP, Request.Verb.RESTORE)
          && timeline.settings(put.start, log.end()).stream()
              .allMatch(ContractTableSettings::hasConflictLog)) {
        findings.require(
            listed(log, key).contains(put),
            Guarantee.LAST_WRITER_WINS,
            "a value lost to an earlier write or across a network partition, but is not logged",
            key,
            log,
            put.call,
            winner.call,
            last.get().call);
      }
    }
  }

  /// Returns whether no write can have seen a put, and thereby replaced it without a conflict.
  private boolean hasLostTo(ContractAccess put, ContractAccess winner, List<ContractAccess> all) {
    boolean isPartitioned =
        winner.call.session() == 0
            && winner.guard() == Request.Guard.NONE
            && timeline.environment.faults().stream()
                .anyMatch(
                    fault ->
                        fault.fromNanos() < put.start
                            && winner.end < fault.toNanos()
                            && staysOnItsSide(put, fault)
                            && staysOnItsSide(winner, fault)
                            && new UninterruptedLinks(List.of(fault))
                                .separates(
                                    put.call.node(),
                                    winner.call.node(),
                                    timeline.environment.sites().keySet()));
    return all.stream()
        .noneMatch(
            other ->
                other != put
                    && other.mayHaveWritten()
                    && other.lastAttempt > put.start
                    && !(other == winner && isPartitioned));
  }

  /// Returns whether every attempt of a write ran on its entry node's side of a network partition.
  /// Otherwise the two writes can have met on one side, where the later one replaces the other (2).
  private static boolean staysOnItsSide(ContractAccess write, ContractFault fault) {
    boolean mayHaveResent =
        write.end - write.start >= RESEND_NANOS
            && Stream.of("java@", "cli@", Request.USER + "@")
                .anyMatch(write.call.driver()::startsWith);
    return write.attempts.size() == 1
        && TableSettingsTimeline.isServedByEntryNode(write.call)
        && (!mayHaveResent || fault.cuts().contains(ContractFault.CLIENTS));
  }

  /// The view of a restore is that of a read at the strategy's default level (12).
  private void checkRestore(ContractAccess restore) {
    ContractExchange call = restore.call;
    ContractExchange log = call.basis();
    String key = restore.item.key();
    if (log == null
        || !timeline.mustBe(call, each -> VisibilityRequirement.isStrong(each.strategyLevel()))) {
      return;
    }
    List<ContractAccess> later =
        accesses.of(key).stream()
            .filter(
                write ->
                    write.isOk()
                        && write.mayHaveWritten()
                        && log.end() < write.start
                        && write.end < call.start())
            .filter(
                write ->
                    !timeline.mayBe(call, ContractTableSettings::isMultiLeader)
                        || write.call.node().equals(call.node()))
            .toList();
    if (later.isEmpty()) {
      return;
    }
    boolean isDeleted = !later.getLast().hasValue();
    // Restoring a delete or an expired value to an absent key writes nothing.
    if (isDeleted
        && accesses
            .writeOf(key, restore.value())
            .filter(lost -> lost.start < log.start() && lost.earliestExpiry > call.end())
            .isEmpty()) {
      return;
    }
    findings.covered(
        isDeleted
            ? ContractCoverageCase.LOST_VALUE_AFTER_DELETE
            : ContractCoverageCase.LOST_VALUE_AFTER_PUT);
    if (restore.isOk()) {
      findings.violated(
          List.of(Guarantee.CONDITIONS),
          "a restore overwrote a later " + (isDeleted ? "delete" : "put"),
          key,
          call,
          accesses.related(restore));
    }
  }
}

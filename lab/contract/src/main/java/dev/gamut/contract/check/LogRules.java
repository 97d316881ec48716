package dev.gamut.contract.check;

import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Result;
import dev.gamut.contract.driver.Status;
import dev.gamut.contract.history.Exchange;
import dev.gamut.contract.history.TableHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Checks the contents of change feeds (guarantee 21) and of the conflict log (14 and 17).
final class LogRules {
  private final Timeline timeline;
  private final Accesses accesses;
  private final Findings findings;

  LogRules(Timeline timeline, Accesses accesses, Findings findings) {
    this.timeline = timeline;
    this.accesses = accesses;
    this.findings = findings;
  }

  void check(Exchange call) {
    if (timeline.ranBefore(call.end(), Request.Verb.DROP, Request.Verb.MIGRATE)
        || timeline.exceedsDurability(call)) {
      return;
    }
    if (call.reads(Request.Path.FEED) && call.result().isOk() && timeline.initial.isOrdered()) {
      accesses.byKey.keySet().stream()
          .filter(key -> !key.startsWith(TableHistory.COUNTER_PREFIX))
          .forEach(key -> checkFeed(call, key));
    } else if (call.reads(Request.Path.LOST_VALUES)
        && call.result().isOk()
        && timeline.initial.policy().equals("last-writer-wins")) {
      accesses.byKey.keySet().forEach(key -> checkConflictLog(call, key));
    } else if (call.request() instanceof Request.Write write
        && write.mutations().getFirst().action() == Request.Action.RESTORE) {
      checkRestore(call, call.keys().getFirst());
    }
  }

  /// Returns the writes whose values a call, and the polls that it continues, listed.
  private List<Access> listed(@Nullable Exchange call, String key) {
    if (call == null) {
      return new ArrayList<>();
    }
    List<Access> listed = listed(call.basis(), key);
    for (Result.Item item : call.result().items()) {
      if (item.key().equals(key)) {
        item.values().forEach(value -> accesses.writeOf(key, value.text()).ifPresent(listed::add));
      }
    }
    return listed;
  }

  private void checkFeed(Exchange poll, String key) {
    List<Access> delivered = listed(poll, key);
    for (int i = 0; i < delivered.size(); i++) {
      Access put = delivered.get(i);
      findings.require(
          put.mayHaveWritten() && delivered.indexOf(put) == i,
          Guarantee.CHANGE_FEEDS,
          "a write was delivered more often than it was applied",
          key,
          poll,
          put.call);
      for (Access earlier : accesses.of(key)) {
        if (earlier.hasValue() && earlier.isOk() && earlier.end < put.start) {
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

  private void checkConflictLog(Exchange log, String key) {
    List<Access> all = accesses.of(key).stream().filter(each -> each.start < log.start()).toList();
    Optional<Access> last =
        all.reversed().stream().filter(each -> each.call.reads(Request.Path.EXPORT)).findFirst();
    if (last.isEmpty() || last.get().returned.size() != 1 || timeline.environment.lostDisks() > 0) {
      return;
    }
    Access winner = last.get().returned.iterator().next();
    for (Access put : all) {
      boolean isLastWrite =
          all.stream()
              .noneMatch(
                  other -> other != put && other.mayHaveWritten() && other.lastAttempt > put.start);
      if (put != winner
          && put.hasValue()
          && put.isOk()
          && isLastWrite
          && put.end < last.get().start
          && put.earliestExpiry > log.end()) {
        findings.require(
            listed(log, key).contains(put),
            Guarantee.LAST_WRITER_WINS,
            "a value lost to an earlier write, but is not in the conflict log",
            key,
            log,
            put.call,
            winner.call,
            last.get().call);
      }
    }
  }

  private void checkRestore(Exchange restore, String key) {
    Exchange log = restore.basis();
    if (log == null
        || !timeline.settings(restore).stream()
            .allMatch(each -> Demand.isStrong(each.strategyLevel()))) {
      return;
    }
    for (Access put : accesses.of(key)) {
      boolean isVisible =
          !timeline.initial.isMultiLeader() || put.call.node().equals(restore.node());
      if (put.hasValue()
          && put.isOk()
          && isVisible
          && log.end() < put.start
          && put.end < restore.start()) {
        findings.require(
            restore.item(key).status() != Status.OK,
            Guarantee.CONDITIONS,
            "a restore overwrote a later write",
            key,
            restore,
            put.call,
            log);
      }
    }
  }
}

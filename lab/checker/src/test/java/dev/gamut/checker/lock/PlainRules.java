package dev.gamut.checker.lock;

import dev.gamut.checker.history.History;
import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// The rules of leased locks as they are said, each pair of operations and each event looked at.
final class PlainRules {
  private final List<Operation> all;
  private final int events;

  private PlainRules(History history) {
    all = history.operations();
    events = history.events();
  }

  static Set<String> broken(History history, int permits) {
    PlainRules rules = new PlainRules(history);
    Set<String> broken = new TreeSet<>();
    List<Operation> grants =
        rules.ok("acquire").stream().filter(each -> !rules.told(each)).toList();
    for (Operation a : grants) {
      for (Operation b : grants) {
        if (a.index() != b.index() && sameLock(a, b) && token(a) == token(b)) {
          broken.add("repeated-token");
        }
        if (sameLock(a, b) && before(a, b) && token(a) > token(b)) {
          broken.add("falling-token");
        }
      }
      if (rules.mostHolders(grants, a) > permits) {
        broken.add("concurrent-holders");
      }
    }
    for (Operation a : rules.ok("write")) {
      for (Operation b : rules.ok("write")) {
        if (permits == 1 && sameLock(a, b) && before(a, b) && token(a) > token(b)) {
          broken.add("stale-write");
        }
      }
    }
    return broken;
  }

  private List<Operation> ok(String function) {
    return all.stream()
        .filter(each -> each.function().equals(function) && each.outcome() == RecordedOutcome.OK)
        .toList();
  }

  /// Most that held the lock of a grant at any event.
  private int mostHolders(List<Operation> grants, Operation of) {
    int most = 0;
    for (int event = 0; event < events; event++) {
      int holders = 0;
      for (Operation each : grants) {
        boolean holds = each.completion().event() <= event && event < end(each);
        holders += holds && sameLock(each, of) ? 1 : 0;
      }
      most = Math.max(most, holders);
    }
    return most;
  }

  private int end(Operation grant) {
    for (Operation each : later(grant)) {
      boolean unknown = each.outcome() == RecordedOutcome.INFO;
      if (unknown || (sameLock(each, grant) && (gives(each, grant) || replaces(each, grant)))) {
        return each.invocation().event();
      }
    }
    return Integer.MAX_VALUE;
  }

  private List<Operation> later(Operation than) {
    return all.stream()
        .filter(each -> each.process() == than.process() && each.index() > than.index())
        .toList();
  }

  private static boolean gives(Operation operation, Operation grant) {
    boolean ends = operation.function().equals("release") || operation.function().equals("lost");
    return ends && (operation.argument() == null || token(operation) == token(grant));
  }

  private static boolean replaces(Operation operation, Operation grant) {
    return operation.function().equals("acquire")
        && operation.outcome() == RecordedOutcome.OK
        && token(operation) != token(grant);
  }

  /// Whether an acquire only returned the token that its session had.
  private boolean told(Operation acquire) {
    List<Operation> own = new ArrayList<>();
    for (Operation each : ok("acquire")) {
      if (each.process() == acquire.process() && sameLock(each, acquire)) {
        own.add(each);
      }
    }
    int place = own.indexOf(acquire);
    Operation before = place == 0 ? null : own.get(place - 1);
    return before != null
        && token(before) == token(acquire)
        && later(before).stream()
            .filter(each -> each.index() < acquire.index() && sameLock(each, acquire))
            .noneMatch(each -> gives(each, before));
  }

  private static boolean sameLock(Operation a, Operation b) {
    return Objects.equals(a.key(), b.key());
  }

  private static boolean before(Operation a, Operation b) {
    return a.completion().event() < b.invocation().event();
  }

  private static long token(Operation operation) {
    Object value =
        operation.function().equals("acquire")
            ? operation.completion().value()
            : operation.argument();
    return (Long) Objects.requireNonNull(value);
  }
}

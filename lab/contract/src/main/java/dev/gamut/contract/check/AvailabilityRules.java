package dev.gamut.contract.check;

import dev.gamut.base.Text;
import dev.gamut.contract.driver.Fault;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Result;
import dev.gamut.contract.driver.Status;
import dev.gamut.contract.history.Environment;
import dev.gamut.contract.history.Exchange;
import dev.gamut.contract.history.Settings;
import dev.gamut.contract.history.TableHistory;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Checks that a request succeeds if its quorum is connected (guarantee 30).
final class AvailabilityRules {
  private final Timeline timeline;
  private final Environment environment;
  private final Findings findings;
  private final List<String> nodes;

  AvailabilityRules(Timeline timeline, Findings findings) {
    this.timeline = timeline;
    this.findings = findings;
    environment = timeline.environment;
    nodes = List.copyOf(environment.sites().keySet());
  }

  void check(Exchange call) {
    String key =
        call.keys().stream()
            .filter(each -> isFailure(call.item(each).status()))
            .findFirst()
            .orElse("");
    Status status = call.item(key).status();
    String kind =
        switch (call.request()) {
          case Request.Read read -> Text.label(read.path());
          case Request.Write _ -> "write";
          case Request.NewClient _ -> "client ID request";
          default -> "";
        };
    if (kind.isEmpty() || status == Status.REJECTED || status == Status.NO_TABLE) {
      return;
    }
    List<Fault> faults = environment.affecting(call);
    if (faults.stream()
        .anyMatch(fault -> !fault.cuts().isEmpty() && fault.overlaps(call.start(), call.start()))) {
      findings.count(
          "partitioned."
              + timeline.initial.strategy()
              + (isFailure(status) ? ".failed" : ".served"));
    }
    if (!isResent(call)
        && !isContended(call)
        && !timeline.exceedsDurability(call)
        && (faults.isEmpty() || hasQuorum(call, faults))) {
      findings.require(
          !isFailure(status),
          Guarantee.AVAILABILITY,
          "the "
              + kind
              + " failed "
              + (faults.isEmpty() ? "without a fault" : "although its quorum was connected"),
          key,
          call);
    }
  }

  private static boolean isFailure(Status status) {
    return status == Status.UNAVAILABLE || status == Status.UNKNOWN;
  }

  /// Guarantee 2 permits an error for a retry. A request without an age may be one.
  private static boolean isResent(Exchange call) {
    return call.request() instanceof Request.Write write
        && write.attempt() instanceof Request.Attempt(_, _, long age)
        && age != 0;
  }

  private boolean isContended(Exchange call) {
    boolean contends = contends(call);
    return timeline.table.calls().stream()
        .filter(
            other ->
                other.start() != call.start()
                    && other.start() < call.end()
                    && call.start() < other.end())
        .anyMatch(
            other ->
                other.mayHaveRun(Request.Verb.DROP)
                    || other.mayHaveRun(Request.Verb.RENAME)
                    || (contends
                        && contends(other)
                        && !Collections.disjoint(call.keys(), other.keys())));
  }

  /// Transactions, and the Paxos rounds of a key, can abort each other.
  private boolean contends(Exchange call) {
    return switch (call.request()) {
      case Request.Write write ->
          write.form() == Request.Form.TRANSACTION
              || (!timeline.initial.isOrdered() && isConditional(write));
      case Request.Read read ->
          timeline.initial.isConditionalOnly()
              || (!timeline.initial.isOrdered() && read.level().contains("linearizable"));
      default -> false;
    };
  }

  private static boolean isConditional(Request.Write write) {
    return write.mutations().stream()
        .anyMatch(
            each -> each.guard() != Request.Guard.NONE && each.guard() != Request.Guard.CONTEXT);
  }

  private boolean hasQuorum(Exchange call, List<Fault> faults) {
    boolean isStable =
        faults.stream()
            .allMatch(
                fault ->
                    fault.kind() == Fault.Kind.NETWORK
                        && fault.fromNanos() < call.start() - Environment.RECOVERY_NANOS);
    boolean isPlacementKnown =
        !timeline.ranBefore(
            call.end(),
            Request.Verb.MOVE,
            Request.Verb.REBUILD,
            Request.Verb.MIGRATE,
            Request.Verb.DROP,
            Request.Verb.RENAME);
    Optional<Exchange> placement =
        timeline.commands.stream()
            .filter(each -> each.mayHaveRun(Request.Verb.DESCRIBE) && each.result().isOk())
            .findFirst();
    if (!isStable || !isPlacementKnown || placement.isEmpty() || environment.lostDisks() > 0) {
      return false;
    }
    Settings table = timeline.initial;
    boolean needsCatalog =
        (table.isOrdered() && !table.isLocal()) || call.reads(Request.Path.SNAPSHOT);
    if (needsCatalog && !reaches(call.node(), nodes, nodes.size() / 2 + 1, faults)) {
      return false;
    }
    int needed =
        timeline.settings(-Environment.NEVER, call.end()).stream()
            .mapToInt(each -> needed(call, each))
            .max()
            .orElseThrow();
    return placement.get().result().items().stream()
        .allMatch(
            partition -> {
              List<String> replicas =
                  partition.values().stream()
                      .map(Result.Value::text)
                      .filter(
                          node ->
                              !table.isMultiLeader()
                                  || environment
                                      .siteOf(node)
                                      .equals(environment.siteOf(call.node())))
                      .toList();
              return reaches(call.node(), replicas, needed, faults);
            });
  }

  /// Returns how many replicas a request needs, or the largest integer if it can need any node.
  private int needed(Exchange call, Settings table) {
    boolean needsPast = call.session() != 0 && !table.isOrdered();
    if (call.request() instanceof Request.Write write) {
      boolean isReset =
          table.policy().equals("counter")
              && write.mutations().getFirst().action() == Request.Action.DELETE;
      if (needsPast && (isReset || isConditional(write))) {
        return Integer.MAX_VALUE;
      }
      return Math.max(
          write.quorum() > 0 && !table.isOrdered() ? write.quorum() : table.writeQuorum(),
          isConditional(write) ? table.majority() : 1);
    }
    if (!(call.request() instanceof Request.Read read)) {
      return table.writeQuorum();
    }
    boolean needsAllSites =
        (read.path() == Request.Path.EXPORT || read.path() == Request.Path.SNAPSHOT)
            && (table.isSloppy() || table.isMultiLeader());
    if (needsPast
        || needsAllSites
        || read.path() == Request.Path.LOST_VALUES
        || read.argument().equals(TableHistory.GLOBAL_INDEX)) {
      return Integer.MAX_VALUE;
    }
    int requested = read.level().isEmpty() ? Math.max(read.quorum(), table.readQuorum()) : 1;
    return Math.max(
        requested,
        timeline.levels(call).stream().mapToInt(level -> needed(level, table)).max().orElseThrow());
  }

  private static int needed(String level, Settings table) {
    if (level.equals("eventual")) {
      return 1;
    }
    int overlapping = Math.max(table.readQuorum(), table.replicas() - table.writeQuorum() + 1);
    return switch (level) {
      case "atomic" -> Math.max(overlapping, table.writeQuorum());
      case "linearizable" ->
          Math.max(
              overlapping, table.isOrdered() ? 1 : Math.max(table.majority(), table.writeQuorum()));
      default -> overlapping;
    };
  }

  /// Returns whether the entry node reaches one of `size` members that all reach each other.
  private static boolean reaches(String entry, List<String> members, int size, List<Fault> faults) {
    return members.stream()
        .anyMatch(
            first -> isLinked(entry, first, faults) && hasClique(first, members, size, faults));
  }

  private static boolean hasClique(
      String first, List<String> members, int size, List<Fault> faults) {
    List<String> rest =
        members.stream()
            .filter(other -> !other.equals(first) && isLinked(first, other, faults))
            .toList();
    return size == 1
        || (size <= members.size()
            && rest.stream().anyMatch(next -> hasClique(next, rest, size - 1, faults)));
  }

  private static boolean isLinked(String one, String other, List<Fault> faults) {
    return faults.stream()
        .noneMatch(
            fault ->
                fault.nodes().contains(one)
                    || fault.nodes().contains(other)
                    || fault.cuts().contains(List.of(one, other))
                    || fault.cuts().contains(List.of(other, one)));
  }
}

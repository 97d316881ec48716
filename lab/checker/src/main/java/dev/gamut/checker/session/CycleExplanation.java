package dev.gamut.checker.session;

import static dev.gamut.checker.session.SessionAccesses.NONE;

import dev.gamut.base.Text;
import dev.gamut.checker.anomaly.Anomaly;
import dev.gamut.checker.anomaly.OperationDescriptions;
import dev.gamut.checker.graph.ShortestCycle.Link;
import dev.gamut.checker.history.Operation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Tells a cycle of [AccessOrderConstraints] in a sentence: *session 3 read x = 1 after it had read
/// x = 2, and session 1 wrote x = 2 after it had written x = 1*.
final class CycleExplanation {
  private static final int STUCK_MAX = 5;

  private final SessionAccesses all;
  private final Set<Operation> told = new LinkedHashSet<>();

  private CycleExplanation(SessionAccesses all) {
    this.all = all;
  }

  static Anomaly of(SessionAccesses all, String name, List<Link> cycle) {
    CycleExplanation story = new CycleExplanation(all);
    List<String> clauses = new ArrayList<>();
    for (Link link : beginningWithTheFault(cycle)) {
      String clause = story.clause(link);
      if (clause != null) {
        clauses.add(clause);
      }
    }
    return new Anomaly(name, String.join(", and ", clauses), List.copyOf(story.told), List.of());
  }

  /// When no cycle says why there is no order.
  ///
  /// @param fit how many accesses an order can have at most
  /// @param stuck those that would have to come next
  static Anomaly deadEnd(SessionAccesses all, int fit, int[] stuck) {
    CycleExplanation story = new CycleExplanation(all);
    List<String> next = new ArrayList<>();
    for (int access : stuck) {
      if (!all.write[access] && next.size() < STUCK_MAX) {
        next.add(story.session(access) + story.did(access));
      }
    }
    return new Anomaly(
        "no one order",
        Text.format(
            "no order explains every read: the longest has %,d of %,d operations, and then none of"
                + " these can follow: %s",
            fit, all.count() - all.keys.size(), String.join(", ", next)),
        List.copyOf(story.told),
        List.of());
  }

  /// The read that returned something old is what went wrong; the rest says why it was old.
  private static List<Link> beginningWithTheFault(List<Link> cycle) {
    List<Link> turned = new ArrayList<>(cycle);
    for (int i = 0; i < cycle.size(); i++) {
      int kind = cycle.get(i).kind();
      if (kind == AccessOrderConstraints.OUTDATED || kind == AccessOrderConstraints.REPLACED) {
        Collections.rotate(turned, -i);
        return turned;
      }
    }
    return turned;
  }

  private @Nullable String clause(Link link) {
    return switch (link.kind()) {
      case AccessOrderConstraints.OUTDATED -> {
        int read = link.reason();
        String past = past(link.source(), read);
        yield session(read) + did(read) + (past == null ? early(link) : " after it had " + past);
      }
      case AccessOrderConstraints.REPLACED ->
          session(link.source())
              + did(link.source())
              + " before "
              + session(link.target())
              + did(link.target());
      case AccessOrderConstraints.SESSION ->
          session(link.target()) + did(link.target()) + " after it had " + done(link.source());
      default -> null;
    };
  }

  private String early(Link link) {
    return ", although " + what(link.source()) + " comes before that in any order";
  }

  /// How the session of a read knew of an earlier access: *read y = 5, which session 2 had written
  /// after it had read x = 2*. Null when it did not, and only one order of all makes it earlier.
  private @Nullable String past(int from, int read) {
    for (int at = all.previous[read]; at != NONE; at = all.previous[at]) {
      if (at == from || all.source[at] == from) {
        return done(at);
      }
    }
    StringBuilder text = new StringBuilder();
    List<Integer> reads = all.previous[read] == NONE ? null : readsBetween(from, read);
    if (reads == null) {
      return null;
    }
    for (int each : reads) {
      int source = all.source[each];
      text.append(done(each));
      if (source == from) {
        return text.toString();
      }
      text.append(", which ").append(session(source)).append("had written after it had ");
      note(source);
    }
    return text.append(done(from)).toString();
  }

  /// The reads through which it was known, the latest first: as few as possible.
  private @Nullable List<Integer> readsBetween(int from, int read) {
    int[] after = new int[all.count()];
    Arrays.fill(after, NONE);
    boolean[] done = new boolean[all.count()];
    Deque<Integer> open = new ArrayDeque<>();
    int first = all.previous[read];
    open.add(first);
    while (!open.isEmpty() && !done[from]) {
      int at = open.removeFirst();
      if (done[at]) {
        continue;
      }
      done[at] = true;
      int previous = all.previous[at];
      if (previous != NONE && !done[previous]) {
        after[previous] = at;
        open.addFirst(previous);
      }
      int source = all.source[at];
      if (source != NONE && after[source] == NONE && source != first) {
        after[source] = at;
        open.addLast(source);
      }
    }
    if (!done[from]) {
      return null;
    }
    List<Integer> reads = new ArrayList<>();
    for (int at = from; at != first; at = after[at]) {
      if (all.source[after[at]] == at && all.previous[after[at]] != at) {
        reads.addFirst(after[at]);
      }
    }
    return reads;
  }

  private String session(int access) {
    Operation operation = all.operationOf(access);
    return operation == null ? "" : "session " + operation.process() + " ";
  }

  private String did(int access) {
    return (all.write[access] ? "wrote " : "read ") + what(access);
  }

  private String done(int access) {
    return (all.write[access] ? "written " : "read ") + what(access);
  }

  private String what(int access) {
    int write = all.write[access] ? access : all.source[access];
    String held = OperationDescriptions.held(all.keys.get(all.key[access]).key, all.written(write));
    return held + note(access);
  }

  /// Where an operation stands in the history, when it is told for the first time.
  private String note(int access) {
    Operation operation = all.operationOf(access);
    return operation != null && told.add(operation) ? OperationDescriptions.where(operation) : "";
  }
}

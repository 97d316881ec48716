package dev.gamut.checker.session;

import dev.gamut.checker.history.History;
import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Judges small histories of reads and writes by trying every order, from the definitions of
/// [SessionLevel] alone.
final class BruteForce {
  private final List<Operation> all = new ArrayList<>();
  private final int[] source;
  private final boolean[][] session;
  private final boolean[][] causal;

  private BruteForce(History history) {
    for (Operation each : history.operations()) {
      boolean seen =
          history.operations().stream()
              .anyMatch(
                  read ->
                      isRead(read)
                          && Objects.equals(read.key(), each.key())
                          && Objects.equals(read.completion().value(), each.argument()));
      if (each.outcome() == RecordedOutcome.OK || (!isRead(each) && seen)) {
        all.add(each);
      }
    }
    int size = all.size();
    source = new int[size];
    session = new boolean[size][size];
    causal = new boolean[size][size];
    for (int a = 0; a < size; a++) {
      source[a] = isRead(all.get(a)) ? sourceOf(all.get(a)) : -1;
      for (int b = a + 1; b < size; b++) {
        session[a][b] =
            all.get(a).process() == all.get(b).process()
                && all.get(a).outcome() == RecordedOutcome.OK;
        causal[a][b] = session[a][b];
      }
    }
    for (int read = 0; read < size; read++) {
      if (source[read] >= 0) {
        causal[source[read]][read] = true;
      }
    }
    for (int via = 0; via < size; via++) {
      for (int a = 0; a < size; a++) {
        for (int b = 0; b < size; b++) {
          causal[a][b] |= causal[a][via] && causal[via][b];
        }
      }
    }
  }

  static boolean keeps(History history, SessionLevel level) {
    BruteForce judge = new BruteForce(history);
    if (level == SessionLevel.SEQUENTIAL) {
      return judge.interleaves(new boolean[judge.all.size()], new HashMap<>(), 0);
    }
    if (level == SessionLevel.CAUSAL || level == SessionLevel.SESSION) {
      return judge.ordered(level, judge.writes(null), new ArrayList<>());
    }
    return history.operations().stream()
        .map(Operation::key)
        .distinct()
        .allMatch(key -> judge.ordered(level, judge.writes(key), new ArrayList<>()));
  }

  private static boolean isRead(Operation operation) {
    return operation.function().equals("read");
  }

  private int sourceOf(Operation read) {
    for (int i = 0; i < all.size(); i++) {
      Operation write = all.get(i);
      if (!isRead(write)
          && Objects.equals(write.key(), read.key())
          && Objects.equals(write.argument(), read.completion().value())) {
        return i;
      }
    }
    return -1;
  }

  private List<Integer> writes(@Nullable Object key) {
    List<Integer> writes = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      if (!isRead(all.get(i)) && (key == null || key.equals(all.get(i).key()))) {
        writes.add(i);
      }
    }
    return writes;
  }

  private boolean ordered(SessionLevel level, List<Integer> left, List<Integer> order) {
    if (left.isEmpty()) {
      return explains(level, order);
    }
    for (Integer next : left) {
      if (left.stream().noneMatch(other -> before(level, other, next))) {
        List<Integer> rest = new ArrayList<>(left);
        rest.remove(/* element */ next);
        order.add(next);
        boolean found = ordered(level, rest, order);
        order.removeLast();
        if (found) {
          return true;
        }
      }
    }
    return false;
  }

  /// Whether a write must come before another one however reads see them.
  private boolean before(SessionLevel level, int a, int b) {
    if (level == SessionLevel.CAUSAL || level == SessionLevel.SESSION) {
      return causal[a][b];
    }
    if (a == b || !Objects.equals(all.get(a).key(), all.get(b).key())) {
      return false;
    }
    boolean read = false;
    for (int r = 0; r < all.size(); r++) {
      read |= source[r] == a && session[r][b];
    }
    return read || session[a][b];
  }

  private boolean explains(SessionLevel level, List<Integer> order) {
    for (int read = 0; read < all.size(); read++) {
      for (int write : order) {
        if (isRead(all.get(read))
            && Objects.equals(all.get(write).key(), all.get(read).key())
            && counts(level, write, read)
            && order.indexOf(write) > order.indexOf(source[read])) {
          return false;
        }
      }
    }
    return true;
  }

  private boolean counts(SessionLevel level, int write, int read) {
    switch (level) {
      case CAUSAL, SESSION, SEQUENTIAL:
        return causal[write][read];
      case READ_YOUR_WRITES:
        return session[write][read];
      default:
        break;
    }
    for (int earlier = 0; earlier < all.size(); earlier++) {
      int seen = source[earlier];
      if (session[earlier][read] && seen >= 0) {
        if (level == SessionLevel.MONOTONIC_READS && seen == write) {
          return true;
        }
        if (level == SessionLevel.MONOTONIC_WRITES && session[write][seen]) {
          return true;
        }
        for (int r = 0; r < all.size(); r++) {
          if (level == SessionLevel.WRITES_FOLLOW_READS && session[r][seen] && source[r] == write) {
            return true;
          }
        }
      }
    }
    return false;
  }

  private boolean interleaves(
      boolean[] done, Map<@Nullable Object, @Nullable Object> state, int count) {
    if (count == all.size()) {
      return true;
    }
    for (int next = 0; next < all.size(); next++) {
      if (!done[next] && ready(done, next)) {
        Operation operation = all.get(next);
        Object held = state.get(operation.key());
        if (isRead(operation) && !Objects.equals(held, operation.completion().value())) {
          continue;
        }
        done[next] = true;
        Map<@Nullable Object, @Nullable Object> after = new HashMap<>(state);
        if (!isRead(operation)) {
          after.put(operation.key(), operation.argument());
        }
        boolean found = interleaves(done, after, count + 1);
        done[next] = false;
        if (found) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean ready(boolean[] done, int next) {
    for (int before = 0; before < next; before++) {
      if (session[before][next] && !done[before]) {
        return false;
      }
    }
    return true;
  }
}

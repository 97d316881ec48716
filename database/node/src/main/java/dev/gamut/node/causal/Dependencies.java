package dev.gamut.node.causal;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Dot;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.SessionMark;
import dev.gamut.model.WriteName;
import dev.gamut.node.causal.CausalDependency.Scope;
import dev.gamut.node.causal.CausalDependency.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The causal dependencies that a node knows, indexed by key, dot and write. Each has a *position*,
/// which increases with every addition, so that peers can fetch those that they lack. Not
/// thread-safe.
final class Dependencies {
  private static final Limit SAMPLES_PER_ORIGIN = new Limit("causal.sampled-dots", 96, 2, 8);

  /// Orders dependencies by state, scope, origin and attempt. Two that differ only in the dot's
  /// sequence number compare as equal, because a dependency on a later dot of the same origin
  /// replaces the earlier one.
  private static final Comparator<CausalDependency> BY_SCOPE =
      Comparator.comparing(CausalDependency::state)
          .thenComparingInt(each -> each.scope().table())
          .thenComparing(each -> each.scope().key())
          .thenComparingLong(each -> each.dot().origin())
          .thenComparingLong(CausalDependency::attempt);

  private static final Comparator<CausalDependency> IN_RANGE_ORDER =
      Comparator.comparing(CausalDependency::state)
          .thenComparingInt(each -> each.scope().table())
          .thenComparing(each -> each.scope().keyIn(PartitionBy.RANGE))
          .thenComparing(BY_SCOPE);

  private static final Comparator<CausalDependency> BY_DOT =
      Comparator.comparing(CausalDependency::dot).thenComparing(BY_SCOPE);

  private final NavigableMap<Long, CausalDependency> byPosition = new TreeMap<>();
  private final NavigableMap<CausalDependency, Long> byScope = new TreeMap<>(BY_SCOPE);
  private final NavigableSet<CausalDependency> inRangeOrder = new TreeSet<>(IN_RANGE_ORDER);
  private final NavigableSet<CausalDependency> byDot = new TreeSet<>(BY_DOT);
  private final Map<Integer, NavigableSet<CausalDependency>> activeByTable = new TreeMap<>();
  private final Map<WriteName, Set<CausalDependency>> pendingByWrite = new HashMap<>();
  private Changes changes = new Changes();
  private long end;

  /// The causal dependencies that were added and removed between two points in time, without those
  /// that were both.
  record Changes(Set<CausalDependency> added, Set<CausalDependency> removed) {
    Changes() {
      this(new LinkedHashSet<>(), new LinkedHashSet<>());
    }

    boolean isEmpty() {
      return added.isEmpty() && removed.isEmpty();
    }
  }

  /// Identifies the dependencies of one table's keys on the writes of one origin. To save memory,
  /// they can be merged into a single dependency of the whole table on the last of those writes.
  private record Group(Scope table, long origin) {}

  boolean isEmpty() {
    return byPosition.isEmpty();
  }

  /// Returns the position of the latest dependency that was added. Positions increase with every
  /// addition, so that a peer can fetch those that it lacks.
  long end() {
    return end;
  }

  NavigableMap<Long, CausalDependency> byPosition() {
    return Collections.unmodifiableNavigableMap(byPosition);
  }

  /// Returns the dependencies that were added and removed since the previous call.
  Changes takeChanges() {
    Changes taken = changes;
    changes = new Changes();
    return taken;
  }

  /// Adds a causal dependency, unless an existing one already implies it. Removes the dependencies
  /// of the same keys that the new one implies.
  void add(CausalDependency next) {
    Dot dot = next.dot();
    if (has(next)
        || has(next.withdrawn())
        || enclosing(next.scope()).anyMatch(scope -> has(new CausalDependency(scope, dot)))) {
      return;
    }
    removeUpTo(dot, byScope.subMap(next, true, next, true).keySet());
    if (next.state() == State.ACTIVE) {
      removeUpTo(dot, range(State.PENDING, next.scope(), dot.origin(), dot.origin()));
      removeUpTo(dot, range(State.WITHDRAWN, next.scope(), dot.origin(), dot.origin()));
      activeByTable.computeIfAbsent(next.scope().table(), _ -> new TreeSet<>(BY_DOT)).add(next);
    } else if (next.state() == State.PENDING) {
      pendingByWrite.computeIfAbsent(next.write(), _ -> new LinkedHashSet<>()).add(next);
    }
    byPosition.put(++end, next);
    byScope.put(next, end);
    byDot.add(next);
    inRangeOrder.add(next);
    if (!changes.removed().remove(next)) {
      changes.added().add(next);
    }
  }

  private boolean has(CausalDependency wanted) {
    CausalDependency found = byScope.ceilingKey(wanted);
    return found != null
        && BY_SCOPE.compare(found, wanted) == 0
        && found.dot().compareTo(wanted.dot()) >= 0;
  }

  private static Stream<Scope> enclosing(Scope scope) {
    return Stream.of(scope, scope.wholeTable(), Scope.EVERYTHING);
  }

  private Set<CausalDependency> range(State state, Scope scope, long firstOrigin, long lastOrigin) {
    CausalDependency from =
        new CausalDependency(scope, new Dot(firstOrigin, 0), state, 0, WriteName.NONE);
    CausalDependency to =
        new CausalDependency(scope, new Dot(lastOrigin, 0), state, Long.MAX_VALUE, WriteName.NONE);
    return byScope.subMap(from, true, to, true).keySet();
  }

  /// Returns a search key that sorts, in the order [#BY_DOT], before all dependencies on a dot.
  private static CausalDependency bound(long origin, long sequence) {
    return new CausalDependency(Scope.EVERYTHING, new Dot(origin, sequence));
  }

  private void removeUpTo(Dot last, Set<CausalDependency> candidates) {
    removeIf(candidates, each -> each.dot().compareTo(last) <= 0);
  }

  private void removeIf(Set<CausalDependency> candidates, Predicate<CausalDependency> condition) {
    candidates.stream().filter(condition).toList().forEach(this::remove);
  }

  private void remove(CausalDependency old) {
    byPosition.remove(requireNonNull(byScope.remove(old)));
    byDot.remove(old);
    inRangeOrder.remove(old);
    activeByTable.computeIfPresent(
        old.scope().table(), (_, all) -> all.remove(old) && all.isEmpty() ? null : all);
    pendingByWrite.computeIfPresent(
        old.write(), (_, all) -> all.remove(old) && all.isEmpty() ? null : all);
    if (!changes.added().remove(old)) {
      changes.removed().add(old);
    }
  }

  List<CausalDependency> pendingFor(WriteName write) {
    return List.copyOf(pendingByWrite.getOrDefault(write, Set.of()));
  }

  void activate(WriteName write) {
    List<CausalDependency> pending = pendingFor(write);
    pending.forEach(this::remove);
    pending.forEach(each -> add(new CausalDependency(each.scope(), each.dot())));
  }

  void withdraw(WriteName write, long attempt) {
    for (CausalDependency each : pendingFor(write)) {
      if (each.attempt() == attempt) {
        remove(each);
        add(each.withdrawn());
      }
    }
  }

  /// Shrinks the set to half of `capacity` if it exceeds `capacity`. It first forgets the
  /// dependencies of rejected writes, and then merges per-key dependencies into ones for a whole
  /// table. It merges as few as possible, because readers of the table's other keys then wait for
  /// writes that they do not depend on.
  ///
  /// @param wildcard stands for all writes so far
  void limitTo(int capacity, Supplier<Dot> wildcard) {
    if (byDot.size() <= capacity) {
      return;
    }
    removeIf(byDot, each -> each.state() == State.WITHDRAWN);
    Map<Group, List<CausalDependency>> groups = new LinkedHashMap<>();
    for (CausalDependency each : byDot) {
      Group group = new Group(each.scope().wholeTable(), each.dot().origin());
      groups.computeIfAbsent(group, _ -> new ArrayList<>()).add(each);
    }
    if (groups.size() > capacity / 2) {
      removeIf(byDot, _ -> true);
      add(new CausalDependency(Scope.EVERYTHING, wildcard.get()));
      return;
    }
    List<List<CausalDependency>> bySize = new ArrayList<>(groups.values());
    bySize.sort(Comparator.comparingInt(List::size));
    while (byDot.size() > capacity / 2) {
      List<CausalDependency> largest = bySize.removeLast();
      largest.forEach(this::remove);
      add(new CausalDependency(largest.getLast().scope().wholeTable(), largest.getLast().dot()));
    }
  }

  /// Returns the writes that a session comes to depend on by reading a key or a table, and that may
  /// not have reached a write quorum. For each origin, this is the last dot among the active
  /// dependencies of those keys.
  SessionMark of(Scope read) {
    List<CausalDependency> inherited = activeAround(read);
    if (read.key().isEmpty()) {
      activeByTable.forEach(
          (table, active) -> {
            if (read.table() == Scope.ANY || read.table() == table) {
              inherited.addAll(lastOfEachOrigin(active));
            }
          });
    }
    return markOf(inherited);
  }

  /// Returns the writes that a session comes to depend on by scanning a range of keys, and that may
  /// not have reached a write quorum. For each origin, this is the last dot among the active
  /// dependencies of those keys.
  SessionMark of(ScannedRange read) {
    List<CausalDependency> inherited = activeAround(read.first().wholeTable());
    NavigableSet<CausalDependency> sorted =
        read.order() == PartitionBy.HASH ? byScope.navigableKeySet() : inRangeOrder;
    for (CausalDependency each :
        sorted.tailSet(new CausalDependency(read.first(), new Dot(0, 0)))) {
      if (each.state() != State.ACTIVE || !read.endsAfter(each.scope())) {
        break;
      }
      if (read.matchesPrefix(each.scope())) {
        inherited.add(each);
      }
    }
    return markOf(inherited);
  }

  private List<CausalDependency> activeAround(Scope inner) {
    List<CausalDependency> found = new ArrayList<>();
    enclosing(inner).forEach(scope -> found.addAll(range(State.ACTIVE, scope, 0, Long.MAX_VALUE)));
    return found;
  }

  private static SessionMark markOf(List<CausalDependency> all) {
    Map<Long, Dot> last = new TreeMap<>();
    for (CausalDependency each : all) {
      last.merge(each.dot().origin(), each.dot(), BinaryOperator.maxBy(Dot::compareTo));
    }
    return new SessionMark(List.copyOf(last.values()));
  }

  private static List<CausalDependency> lastOfEachOrigin(NavigableSet<CausalDependency> all) {
    List<CausalDependency> found = new ArrayList<>();
    CausalDependency last = all.isEmpty() ? null : all.last();
    for (; last != null; last = all.lower(bound(last.dot().origin(), 0))) {
      found.add(last);
    }
    return found;
  }

  /// Returns whether an active or pending dependency applies to some key of a table.
  boolean affects(Scope table) {
    return !of(table).isEmpty()
        || pendingByWrite.values().stream()
            .flatMap(Set::stream)
            .mapToInt(each -> each.scope().table())
            .anyMatch(id -> id == table.table() || id == Scope.ANY || table.table() == Scope.ANY);
  }

  boolean contains(Dot dot) {
    CausalDependency found = byDot.ceiling(bound(dot.origin(), dot.sequence()));
    return found != null && found.dot().equals(dot);
  }

  /// Returns a sample of the dots that the dependencies refer to, for checking whether they have
  /// reached a write quorum: the first and last of each origin, and a bounded number between them.
  List<Dot> sampleDots() {
    List<Dot> dots = new ArrayList<>();
    for (CausalDependency each : lastOfEachOrigin(byDot)) {
      Dot last = each.dot();
      Dot dot = requireNonNull(byDot.ceiling(bound(last.origin(), 0))).dot();
      long step = (last.sequence() - dot.sequence()) / SAMPLES_PER_ORIGIN.get() + 1;
      while (!dot.equals(last)) {
        dots.add(dot);
        long next = dot.sequence() + Math.min(step, last.sequence() - dot.sequence());
        dot = requireNonNull(byDot.ceiling(bound(last.origin(), next))).dot();
      }
      dots.add(last);
    }
    return dots;
  }

  /// Removes the dependencies on writes that have reached a write quorum (`isConfirmed`). To bound
  /// the work, it does not test all of them. It starts at a bounded number of them ([#sampleDots]),
  /// and removes dependencies in dot order until it reaches an unconfirmed one.
  void removeConfirmed(Predicate<Dot> isConfirmed) {
    for (Dot dot : sampleDots()) {
      CausalDependency each = byDot.ceiling(bound(dot.origin(), dot.sequence()));
      for (; each != null && isConfirmed.test(each.dot()); each = byDot.higher(each)) {
        remove(each);
      }
    }
  }
}

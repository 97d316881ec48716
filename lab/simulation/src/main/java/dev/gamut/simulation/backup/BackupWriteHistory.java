package dev.gamut.simulation.backup;

import dev.gamut.backup.item.ValueWithExpiry;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The writes of a run and the names of its tables. Determines the contents that guarantees 20 and
/// 24 permit for a snapshot.
final class BackupWriteHistory {
  /// Exceeds the error of the simulated clocks.
  private static final long SKEW_MILLIS = 200;

  private static final long EXPIRATION_SKEW_MILLIS = 1_000;

  final List<RecordedWrite> writes = new ArrayList<>();
  private final List<Binding> bindings = new ArrayList<>();

  /// A snapshot has the writes that were acknowledged before this period, and none that started
  /// after it.
  record Period(long fromMillis, long toMillis) {}

  /// The time during which a table may have had a name, and that during which it certainly did.
  static final class Binding {
    final String name;
    final BackupTableModel table;
    long possibleFrom = Long.MAX_VALUE;
    long certainFrom = Long.MAX_VALUE;
    long certainUntil = Long.MAX_VALUE;
    long possibleUntil = Long.MAX_VALUE;

    /// The nodes that the removal of the name listed as unreachable. Guarantee 24 lets them use the
    /// name until `exemptUntil`.
    List<NodeId> exempt = List.of();

    long exemptUntil;

    private Binding(String name, BackupTableModel table) {
      this.name = name;
      this.table = table;
    }

    private boolean isExemptFor(RecordedWrite write) {
      return name.equals(write.table)
          && possibleFrom <= write.returnedMillis
          && write.startMillis <= exemptUntil
          && (write.servedBy == null ? !exempt.isEmpty() : exempt.contains(write.servedBy));
    }
  }

  /// A write or a restored value that a snapshot may reflect, or must reflect if `isRequired`.
  private record Effect(
      @Nullable Value value,
      List<Value> replaced,
      boolean isRequired,
      Period applied,
      Period expires) {
    boolean wrote(ValueWithExpiry found) {
      return found.value().equals(value)
          && expires.fromMillis() <= found.deadlineMillis()
          && found.deadlineMillis() <= expires.toMillis();
    }
  }

  Binding newBinding(String name, BackupTableModel table) {
    bindings.add(new Binding(name, table));
    return bindings.getLast();
  }

  Binding lastBinding(String name) {
    return bindings.reversed().stream()
        .filter(each -> each.name.equals(name))
        .findFirst()
        .orElseThrow();
  }

  /// Returns every name that a table has had.
  Set<String> names() {
    return new TreeSet<>(bindings.stream().map(each -> each.name).toList());
  }

  List<String> namesThroughout(Period period) {
    return bindings.stream()
        .filter(
            each -> each.certainFrom < period.fromMillis() && period.toMillis() < each.certainUntil)
        .map(each -> each.name)
        .toList();
  }

  private List<BackupTableModel> tablesNamed(String name, Period period) {
    return bindings.stream()
        .filter(
            each ->
                each.name.equals(name)
                    && each.possibleFrom <= period.toMillis()
                    && period.fromMillis() <= each.possibleUntil)
        .map(each -> each.table)
        .distinct()
        .toList();
  }

  private List<BackupTableModel> targets(RecordedWrite write) {
    return Stream.concat(
            tablesNamed(write.table, new Period(write.startMillis, write.returnedMillis)).stream(),
            bindings.stream().filter(each -> each.isExemptFor(write)).map(each -> each.table))
        .distinct()
        .toList();
  }

  /// Returns a fencing token that the table with a name had accepted or inherited before a period,
  /// or 0.
  long fencingToken(String name, Period period) {
    return tablesNamed(name, period).stream()
        .mapToLong(table -> fencingToken(table, period.fromMillis()))
        .min()
        .orElse(0);
  }

  private long fencingToken(BackupTableModel table, long millis) {
    return writes.stream()
        .filter(
            each ->
                each.fencingToken > 0
                    && each.acknowledgedMillis < millis
                    && targets(each).equals(List.of(table)))
        .map(each -> each.fencingToken)
        .reduce(
            table.inheritedTokens.headMap(millis, true).values().stream().reduce(0L, Math::max),
            Math::max);
  }

  /// Returns when the latest write of these values started.
  long latestStart(Map<Key, List<ValueWithExpiry>> items) {
    return writes.stream()
        .filter(
            write ->
                items.getOrDefault(write.key, List.of()).stream()
                    .anyMatch(each -> each.value().equals(write.value)))
        .mapToLong(write -> write.startMillis)
        .max()
        .orElse(0);
  }

  /// Returns why no table with this name can have had these items, or null if one can.
  @Nullable String violation(String name, Map<Key, List<ValueWithExpiry>> items, Period period) {
    List<String> violations = new ArrayList<>();
    for (BackupTableModel table : tablesNamed(name, period)) {
      Map<Key, List<Effect>> effects = effects(table, period);
      Optional<Key> wrong =
          Stream.concat(effects.keySet().stream(), items.keySet().stream())
              .distinct()
              .filter(
                  key ->
                      !permits(
                          table.data.kind,
                          effects.getOrDefault(key, List.of()),
                          items.getOrDefault(key, List.of()),
                          period))
              .findFirst();
      if (wrong.isEmpty()) {
        return null;
      }
      violations.add("key " + wrong.get() + " has " + items.get(wrong.get()) + " after");
      effects.getOrDefault(wrong.get(), List.of()).forEach(each -> violations.add("  " + each));
    }
    return Text.format(
        "table %s in %s\n%s",
        name, period, violations.isEmpty() ? "did not exist" : String.join("\n", violations));
  }

  private Map<Key, List<Effect>> effects(BackupTableModel table, Period period) {
    Map<Key, List<Effect>> effects = new LinkedHashMap<>();
    addRestored(table.restored, true, new Period(0, table.restoredMillis), effects);
    // A hidden value precedes everything else, so it excuses the absence of no other value.
    addRestored(table.hidden, false, new Period(Long.MIN_VALUE, Long.MIN_VALUE), effects);
    for (RecordedWrite write : writes) {
      List<BackupTableModel> targets =
          write.startMillis <= period.toMillis() ? targets(write) : List.of();
      if (targets.contains(table)) {
        Period expires =
            write.ttlMillis == 0
                ? new Period(Long.MAX_VALUE, Long.MAX_VALUE)
                : new Period(
                    write.startMillis + write.ttlMillis - EXPIRATION_SKEW_MILLIS,
                    period.toMillis() + write.ttlMillis + EXPIRATION_SKEW_MILLIS);
        boolean isRequired = targets.size() == 1 && write.acknowledgedMillis < period.fromMillis();
        effects
            .computeIfAbsent(write.key, _ -> new ArrayList<>())
            .add(
                new Effect(
                    write.value,
                    write.replaced,
                    isRequired,
                    new Period(write.startMillis, write.acknowledgedMillis),
                    expires));
      }
    }
    return effects;
  }

  private static void addRestored(
      Map<Key, List<ValueWithExpiry>> items,
      boolean isRequired,
      Period applied,
      Map<Key, List<Effect>> effects) {
    items.forEach(
        (key, values) -> {
          for (ValueWithExpiry each : values) {
            Period expires = new Period(each.deadlineMillis(), each.deadlineMillis());
            effects
                .computeIfAbsent(key, _ -> new ArrayList<>())
                .add(new Effect(each.value(), List.of(), isRequired, applied, expires));
          }
        });
  }

  /// Every value was written and not replaced, and every required value that is absent may have
  /// expired or been replaced.
  private static boolean permits(
      BackupSimulationData.Kind kind,
      List<Effect> effects,
      List<ValueWithExpiry> found,
      Period period) {
    for (ValueWithExpiry value : found) {
      if (effects.stream().noneMatch(each -> each.wrote(value))
          || effects.stream()
              .anyMatch(each -> each.isRequired() && each.replaced().contains(value.value()))) {
        return false;
      }
    }
    Predicate<Effect> explainsResult =
        each ->
            each.value() == null
                || each.expires().fromMillis() <= period.toMillis() + EXPIRATION_SKEW_MILLIS
                || found.stream().anyMatch(each::wrote);
    for (Effect absent : effects) {
      Predicate<Effect> replaces =
          kind == BackupSimulationData.Kind.ONE_VALUE
              ? each ->
                  each.applied().toMillis() >= absent.applied().fromMillis() - SKEW_MILLIS
                      && explainsResult.test(each)
              : each -> each.replaced().contains(absent.value());
      if (absent.isRequired()
          && !explainsResult.test(absent)
          && effects.stream().noneMatch(replaces)) {
        return false;
      }
    }
    return true;
  }
}

package dev.gamut.node.causal;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Dot;
import dev.gamut.base.MalformedException;
import dev.gamut.model.CausalPast;
import dev.gamut.model.SessionMark;
import dev.gamut.model.WriteName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// The unconfirmed writes on which the writes of some keys depend. Immutable.
///
///     count · (table · key hash · origin · sequence · attempt · write · is withdrawn u8)…
record Dependencies(List<Entry> entries) {
  static final Dependencies NONE = new Dependencies(List.of());

  /// Limits the entries beyond the first of each [Group]. Every peer frame repeats all entries.
  static final Limit ENTRIES_MAX = new Limit("causal.dependencies", 96, 1, 6);

  /// One key, all keys of a table, or everything.
  record Scope(int table, int keyHash) {
    static final int ANY = 0;
    static final Scope EVERYTHING = new Scope(ANY, ANY);

    boolean contains(Scope other) {
      return table == ANY || (table == other.table && (keyHash == ANY || keyHash == other.keyHash));
    }

    Scope wholeTable() {
      return new Scope(table, ANY);
    }
  }

  /// Readers of the scope inherit the dot, and the earlier dots of its origin, once the entry is
  /// *active*. It is *pending* until some replica applies its write.
  ///
  /// @param attempt a random number for the request that sent the write; 0 if the entry is active
  /// @param isWithdrawn whether that request was rejected. The entry then only cancels its copies,
  ///   so that they do not count toward the limit
  record Entry(Scope scope, Dot dot, long attempt, WriteName write, boolean isWithdrawn) {
    Entry(Scope scope, Dot dot) {
      this(scope, dot, 0, WriteName.NONE, false);
    }

    boolean isPending() {
      return attempt != 0 && !isWithdrawn;
    }

    boolean implies(Entry other) {
      return dot.origin() == other.dot.origin()
          && dot.sequence() >= other.dot.sequence()
          && scope.contains(other.scope)
          && (attempt == 0 || (attempt == other.attempt && (isWithdrawn || !other.isWithdrawn)));
    }
  }

  /// Identifies the entries that one entry can replace without a wildcard.
  private record Group(int table, long origin) {
    static Group of(Entry entry) {
      return new Group(entry.scope().table(), entry.dot().origin());
    }
  }

  /// Adds entries. While there are too many, it forgets the withdrawn ones, and then widens as few
  /// others as possible, because readers then wait for writes that are not in their past.
  ///
  /// @param wildcard stands for all writes so far
  Dependencies and(List<Entry> added, Dot wildcard) {
    List<Entry> all = new ArrayList<>(entries);
    all.addAll(added);
    all = distinct(all, entry -> entry);
    if (hasTooManyKeys(all) || hasTooManyGroups(all)) {
      all.removeIf(Entry::isWithdrawn);
    }
    if (hasTooManyGroups(all)) {
      all = distinct(all, entry -> new Entry(entry.scope().wholeTable(), wildcard));
    }
    if (hasTooManyGroups(all)) {
      all = List.of(new Entry(Scope.EVERYTHING, wildcard));
    }
    while (hasTooManyKeys(all)) {
      Group largest = Collections.max(sizes(all).entrySet(), Map.Entry.comparingByValue()).getKey();
      List<Entry> active = widen(all, largest, scope -> scope);
      all = active.size() < all.size() ? active : widen(all, largest, Scope::wholeTable);
    }
    return new Dependencies(all);
  }

  private static boolean hasTooManyKeys(List<Entry> entries) {
    return ENTRIES_MAX.isExceededBy(entries.size() - sizes(entries).size());
  }

  private static boolean hasTooManyGroups(List<Entry> entries) {
    return sizes(entries).size() > CausalPast.DOTS_MAX;
  }

  private static Map<Group, Integer> sizes(List<Entry> entries) {
    Map<Group, Integer> sizes = new LinkedHashMap<>();
    entries.forEach(each -> sizes.merge(Group.of(each), 1, Integer::sum));
    return sizes;
  }

  /// Activates the entries of a group, and replaces their scopes.
  private static List<Entry> widen(List<Entry> entries, Group group, UnaryOperator<Scope> scope) {
    return distinct(
        entries,
        each ->
            Group.of(each).equals(group) ? new Entry(scope.apply(each.scope()), each.dot()) : each);
  }

  private static List<Entry> distinct(List<Entry> entries, UnaryOperator<Entry> precision) {
    Map<Long, List<Entry>> byOrigin = new LinkedHashMap<>();
    for (Entry entry : entries) {
      Entry next = precision.apply(entry);
      List<Entry> kept = byOrigin.computeIfAbsent(next.dot().origin(), _ -> new ArrayList<>());
      if (kept.stream().noneMatch(each -> each.implies(next))) {
        kept.removeIf(next::implies);
        kept.add(next);
      }
    }
    List<Entry> all = new ArrayList<>();
    byOrigin.values().forEach(all::addAll);
    return all;
  }

  Dependencies withdraw(LongPredicate attempts) {
    return new Dependencies(
        entries.stream()
            .map(
                each ->
                    attempts.test(each.attempt())
                        ? new Entry(each.scope(), each.dot(), each.attempt(), each.write(), true)
                        : each)
            .toList());
  }

  Dependencies activate(List<WriteName> applied) {
    List<Entry> pending = pendingFor(applied);
    return new Dependencies(
        distinct(
            entries, each -> pending.contains(each) ? new Entry(each.scope(), each.dot()) : each));
  }

  List<Entry> pendingFor(List<WriteName> writes) {
    return entries.stream()
        .filter(each -> each.isPending() && writes.contains(each.write()))
        .toList();
  }

  boolean hasPending() {
    return !entries.isEmpty() && entries.stream().anyMatch(Entry::isPending);
  }

  Dependencies without(Predicate<Dot> isConfirmed) {
    return new Dependencies(
        entries.stream().filter(each -> !isConfirmed.test(each.dot())).toList());
  }

  /// Returns the dots that a reader of a scope inherits.
  SessionMark of(Scope read) {
    Map<Long, Dot> inherited = new TreeMap<>();
    for (Entry entry : entries) {
      if (entry.attempt() == 0 && (entry.scope().contains(read) || read.contains(entry.scope()))) {
        inherited.merge(entry.dot().origin(), entry.dot(), BinaryOperator.maxBy(Dot::compareTo));
      }
    }
    return new SessionMark(List.copyOf(inherited.values()));
  }

  /// Returns the entries that apply to some key of a table.
  Dependencies within(Scope table) {
    return new Dependencies(
        entries.stream()
            .filter(
                each ->
                    !each.isWithdrawn()
                        && (table.contains(each.scope()) || each.scope().contains(table)))
            .toList());
  }

  /// Returns whether an entry is present, possibly widened.
  boolean includes(Entry entry) {
    return entries.stream()
        .anyMatch(
            each ->
                each.implies(entry)
                    || (each.dot().origin() == CausalPast.WILDCARD
                        && each.scope().contains(entry.scope())));
  }

  List<Dot> dots() {
    return entries.stream().map(Entry::dot).distinct().toList();
  }

  void write(ByteWriter out) {
    out.list(
        entries,
        each -> {
          out.varint(each.scope().table())
              .varint(each.scope().keyHash())
              .varint(each.dot().origin())
              .varint(each.dot().sequence())
              .varint(each.attempt());
          each.write().write(out);
          out.bool(each.isWithdrawn());
        });
  }

  static Dependencies read(ByteReader in) throws MalformedException {
    return new Dependencies(
        in.list(
            4,
            each ->
                new Entry(
                    new Scope(each.natural(), each.natural()),
                    new Dot(each.varint(), each.varint()),
                    each.varint(),
                    WriteName.read(each),
                    each.bool())));
  }
}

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
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// The unconfirmed writes on which the writes of some keys depend. Immutable.
///
///     count · (table · key hash · origin · sequence · attempt · write · is withdrawn u8)…
record Dependencies(List<Entry> entries) {
  static final Dependencies NONE = new Dependencies(List.of());

  /// Limits what is added to each peer frame, and to the journal, to about 3 kB.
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

  /// Adds entries. While there are too many, it forgets the withdrawn ones, and then the attempts,
  /// keys, dots and tables of the others.
  ///
  /// @param wildcard stands for all writes so far
  Dependencies and(List<Entry> added, Dot wildcard) {
    List<Entry> all = new ArrayList<>(entries);
    all.addAll(added);
    all = distinct(all, entry -> entry);
    if (ENTRIES_MAX.isExceededBy(all.size())) {
      all.removeIf(Entry::isWithdrawn);
    }
    List<UnaryOperator<Entry>> precisions =
        List.of(
            entry -> new Entry(entry.scope(), entry.dot()),
            entry -> new Entry(entry.scope().wholeTable(), entry.dot()),
            entry -> new Entry(entry.scope().wholeTable(), wildcard),
            _ -> new Entry(Scope.EVERYTHING, wildcard));
    for (int i = 0; ENTRIES_MAX.isExceededBy(all.size()); i++) {
      all = distinct(all, precisions.get(i));
    }
    return new Dependencies(all);
  }

  private static List<Entry> distinct(List<Entry> entries, UnaryOperator<Entry> precision) {
    List<Entry> kept = new ArrayList<>();
    for (Entry entry : entries) {
      Entry next = precision.apply(entry);
      if (kept.stream().noneMatch(each -> each.implies(next))) {
        kept.removeIf(next::implies);
        kept.add(next);
      }
    }
    return kept;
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
    SessionMark inherited = SessionMark.NONE;
    for (Entry entry : entries) {
      if (entry.attempt() == 0 && (entry.scope().contains(read) || read.contains(entry.scope()))) {
        inherited = inherited.and(entry.dot());
      }
    }
    return inherited;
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

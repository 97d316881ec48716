package dev.gamut.node.causal;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Dot;
import dev.gamut.base.MalformedException;
import dev.gamut.model.SessionMark;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// The unconfirmed writes on which the writes of some keys depend. Immutable.
///
///     count varint · (table varint · key hash varint · origin varint · sequence varint)…
record Dependencies(List<Entry> entries) {
  static final Dependencies NONE = new Dependencies(List.of());

  /// Limits what is added to each peer frame, and to the journal, to about 1 kB.
  static final int ENTRIES_MAX = 96;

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

  /// Readers of the scope inherit the dot, and the earlier dots of its origin.
  record Entry(Scope scope, Dot dot) {
    boolean implies(Entry other) {
      return dot.origin() == other.dot.origin()
          && dot.sequence() >= other.dot.sequence()
          && scope.contains(other.scope);
    }
  }

  /// Adds entries. If there are too many, it first forgets their keys, then their dots, and then
  /// their tables.
  ///
  /// @param wildcard stands for all writes so far
  Dependencies and(List<Entry> added, Dot wildcard) {
    List<Entry> all = new ArrayList<>(entries);
    all.addAll(added);
    List<UnaryOperator<Entry>> precisions =
        List.of(
            entry -> entry,
            entry -> new Entry(entry.scope().wholeTable(), entry.dot()),
            entry -> new Entry(entry.scope().wholeTable(), wildcard));
    for (UnaryOperator<Entry> precision : precisions) {
      List<Entry> kept = new ArrayList<>();
      for (int i = 0; i < all.size() && kept.size() <= ENTRIES_MAX; i++) {
        Entry next = precision.apply(all.get(i));
        if (kept.stream().noneMatch(each -> each.implies(next))) {
          kept.removeIf(next::implies);
          kept.add(next);
        }
      }
      if (kept.size() <= ENTRIES_MAX) {
        return new Dependencies(kept);
      }
    }
    return new Dependencies(List.of(new Entry(Scope.EVERYTHING, wildcard)));
  }

  Dependencies without(Predicate<Dot> isConfirmed) {
    return new Dependencies(
        entries.stream().filter(each -> !isConfirmed.test(each.dot())).toList());
  }

  /// Returns the dots that a reader of a scope inherits.
  SessionMark of(Scope read) {
    SessionMark inherited = SessionMark.NONE;
    for (Entry entry : entries) {
      if (entry.scope().contains(read) || read.contains(entry.scope())) {
        inherited = inherited.and(entry.dot());
      }
    }
    return inherited;
  }

  List<Dot> dots() {
    return entries.stream().map(Entry::dot).distinct().toList();
  }

  void write(ByteWriter out) {
    out.list(
        entries,
        each ->
            out.varint(each.scope().table())
                .varint(each.scope().keyHash())
                .varint(each.dot().origin())
                .varint(each.dot().sequence()));
  }

  static Dependencies read(ByteReader in) throws MalformedException {
    return new Dependencies(
        in.list(
            4,
            each ->
                new Entry(
                    new Scope(each.natural(), each.natural()),
                    new Dot(each.varint(), each.varint()))));
  }
}

package dev.gamut.checker.transaction;

import static dev.gamut.checker.transaction.Dependencies.PASS;
import static dev.gamut.checker.transaction.Dependencies.PREDICATE_RW;
import static dev.gamut.checker.transaction.Dependencies.RW;
import static dev.gamut.checker.transaction.Dependencies.WR;
import static dev.gamut.checker.transaction.Dependencies.WW;

import java.util.List;

/// What can be wrong with transactions, the worst first, by the names that Adya and Elle use. The
/// levels of [Isolation] are ranges of these.
enum IsolationPhenomenon {
  /// A read returned what nobody wrote.
  GARBAGE_READ("garbage-read", 0),
  /// A list has an element twice that was appended once.
  DUPLICATE_ELEMENTS("duplicate-elements", 0),
  /// The result of a query violates its own range, filter, order or limit.
  INVALID_RESULT("invalid-result", 0),
  /// Dirty write: transactions wrote over each other in a circle.
  G0("G0", bit(WW) | bit(PASS)),
  /// Two reads of a list cannot both have been right.
  INCOMPATIBLE_ORDER("incompatible-order", 0),
  /// Aborted read.
  G1A("G1a", 0),
  /// Intermediate read: of a value that its own transaction replaced.
  G1B("G1b", 0),
  /// Circular information flow.
  G1C("G1c", bit(WW) | bit(WR) | bit(PASS)),
  /// A transaction does not see its own reads and writes.
  INTERNAL("internal", 0),
  /// Two transactions read the same version and both replaced it.
  LOST_UPDATE("lost-update", 0),
  /// Read skew: a circle with one transaction that missed a write.
  G_SINGLE("G-single", bit(WW) | bit(WR) | bit(RW) | bit(PASS)),
  /// Phantom read: a cycle whose only anti-dependency is a query that missed a write.
  G_SINGLE_PHANTOM("G-single-phantom", bit(WW) | bit(WR) | bit(PREDICATE_RW) | bit(PASS)),
  /// A circle with several, but no two in a row.
  G_NONADJACENT("G-nonadjacent", bit(WW) | bit(WR) | bit(RW) | bit(PASS)),
  /// Write skew, and any other circle of transactions that missed writes.
  G2_ITEM("G2-item", bit(WW) | bit(WR) | bit(RW) | bit(PASS)),
  /// Adya's G2: a cycle of several anti-dependencies, of which at least one is a query's.
  G2_PHANTOM("G2-phantom", bit(WW) | bit(WR) | bit(RW) | bit(PREDICATE_RW) | bit(PASS));

  /// The cycles in which a query missed a write, the worst first.
  static final List<IsolationPhenomenon> PHANTOMS = List.of(G_SINGLE_PHANTOM, G2_PHANTOM);

  /// The other cycles of dependencies, the worst first.
  static final List<IsolationPhenomenon> CYCLES =
      List.of(G0, G1C, G_SINGLE, G_NONADJACENT, G2_ITEM);

  final String word;

  /// The kinds of dependencies that its cycles are made of, a bit each.
  final int kindSet;

  IsolationPhenomenon(String word, int kindSet) {
    this.word = word;
    this.kindSet = kindSet;
  }

  private static int bit(int kind) {
    return 1 << kind;
  }
}

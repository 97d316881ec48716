package dev.gamut.simulation.workload;

import dev.gamut.base.Invariant;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Row;
import dev.gamut.client.Scan;
import dev.gamut.client.Table;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionBy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes numbered items, and reads them slowly with [Scan] and [Query]. A read that completes
/// returns only matching items, in strict order, and all that were acknowledged before it started.
///
/// An item is never deleted and always gets the same value. Neither a late write nor the winner of
/// a conflict can therefore remove it or move it in the index.
final class TypedScans extends TypedUser {
  static final String TABLE = "listings";

  private static final IndexSpec INDEX = IndexSpec.local("by-number", "n");
  private static final int ITEMS = 24;
  private static final List<String> NAMES =
      IntStream.range(0, ITEMS).mapToObj(i -> "k" + (i % 8) + "-listing-" + i).toList();

  private final SortedSet<Integer> acknowledged;
  private final boolean isOrdered;
  private final Table table;

  /// By default, a deposed leader or a single leaderless replica may serve a page.
  private final ReadOptions current;

  private boolean hasIndex;

  /// @param acknowledged the items that exist for certain, shared by all users
  /// @param isOrdered whether the table has totally ordered writes; otherwise it is leaderless and
  ///   has no index
  TypedScans(Setup setup, SortedSet<Integer> acknowledged, boolean isOrdered) {
    super(setup);
    this.acknowledged = acknowledged;
    this.isOrdered = isOrdered;
    table = gamut.table(TABLE);
    current = ReadOptions.DEFAULT.at(isOrdered ? Level.linearizable() : Level.regular());
  }

  @Override
  void takeTurn() {
    int dice = entropy.below(10);
    if (dice < 7) {
      put(entropy.below(ITEMS));
    } else if (dice < 8 || !isOrdered) {
      Status _ = perform(() -> scan(entropy.chance(0.8) ? "k" : "k" + entropy.below(8)));
    } else if (hasIndex) {
      Status _ = perform(this::query);
    } else {
      hasIndex = perform(() -> table.openIndex(INDEX)) == Status.APPLIED;
    }
  }

  private void put(int number) {
    String json = "{\"n\":" + number + "}";
    if (attempt(() -> table.putJson(NAMES.get(number), json).isApplied()) == Status.APPLIED) {
      acknowledged.add(number);
    }
  }

  private static Key key(int number) {
    return Key.of(NAMES.get(number));
  }

  private void scan(String prefix) {
    List<Integer> due = List.copyOf(acknowledged);
    Scan<Row> scan = table.scanPrefix(prefix).with(current);
    List<Integer> found = entropy.chance(0.7) ? readSlowly(scan) : readPages(scan);
    // A scan fails if a conversion changes the order of the table.
    Invariant.check(
        Stream.of(PartitionBy.values())
            .anyMatch(by -> isAscending(found, Comparator.comparing(n -> key(n).place(by)))),
        "a typed scan returns items once and in order: %s",
        found);
    requireMatches("scan", found, due, number -> NAMES.get(number).startsWith(prefix));
  }

  private void query() {
    List<Integer> due = List.copyOf(acknowledged);
    int from = entropy.below(ITEMS / 2);
    int to = (int) entropy.between(ITEMS / 2, ITEMS);
    int limit = (int) entropy.between(1, ITEMS);
    List<Integer> found =
        readSlowly(table.query(INDEX.name()).from(from).to(to).limit(limit).with(current));
    Invariant.check(
        found.size() <= limit && isAscending(found, Comparator.naturalOrder()),
        "a typed query returns up to %d items, once and in order: %s",
        limit,
        found);
    int end = found.size() == limit ? Math.min(to, found.getLast() + 1) : to;
    requireMatches("query", found, due, number -> from <= number && number < end);
  }

  private List<Integer> readSlowly(Iterable<Row> rows) {
    List<Integer> found = new ArrayList<>();
    for (Row row : rows) {
      found.add(NAMES.indexOf(row.keyText()));
      Invariant.check(found.size() <= ITEMS, "a typed read returns items once: %s", found);
      think();
    }
    return found;
  }

  private List<Integer> readPages(Scan<Row> scan) {
    int count = (int) entropy.between(2, 8);
    Scan.Page<Row> page = scan.page(count);
    List<Integer> found = readSlowly(page.items());
    while (page.next().isPresent() && found.size() <= ITEMS) {
      page = scan.page(count, page.next().get());
      found.addAll(readSlowly(page.items()));
    }
    return found;
  }

  private static boolean isAscending(List<Integer> found, Comparator<Integer> order) {
    SortedSet<Integer> sorted = new TreeSet<>(order);
    sorted.addAll(found);
    return found.equals(List.copyOf(sorted));
  }

  private static void requireMatches(
      String read, List<Integer> found, List<Integer> due, Predicate<Integer> matches) {
    Invariant.check(
        found.stream().allMatch(matches), "a typed %s returns only matches: %s", read, found);
    List<Integer> missing = due.stream().filter(matches).filter(n -> !found.contains(n)).toList();
    Invariant.check(
        missing.isEmpty(), "a typed %s returns every item: %s lacks %s", read, found, missing);
  }

  /// Fails with a [GamutException] until the reads complete.
  @Override
  @Nullable String finalFault() {
    scan("k");
    if (hasIndex) {
      query();
    }
    return null;
  }
}

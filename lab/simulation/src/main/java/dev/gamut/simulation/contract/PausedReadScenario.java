package dev.gamut.simulation.contract;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.client.Gamut;
import dev.gamut.client.Row;
import dev.gamut.client.SnapshotSplit;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Level;
import dev.gamut.model.Limits;
import dev.gamut.model.Table;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Scans, queries and snapshot reads that pause during migrations. Each must return the same
/// settled items as a read before the migrations, exactly once (guarantees 10 and 25).
final class PausedReadScenario {
  private static final int PAGES_MAX = 1_000;

  private final Gamut gamut;
  private final RandomSource random;
  private final Predicate<String> isSettled;
  private final ReadTerms terms =
      new ReadTerms(Level.OF_TABLE, false, 0, PostRunScenarios.DEADLINE.toNanos());
  private final List<Cursor> cursors = new ArrayList<>();

  PausedReadScenario(Gamut gamut, RandomSource random, Predicate<String> isSettled) {
    this.gamut = gamut;
    this.random = random;
    this.isSettled = isSettled;
  }

  void addScansAndQueries(Table table) {
    String letter = table.spec().quorums().conflict() == ConflictPolicy.COUNTER ? "c" : "k";
    Bytes prefix = Bytes.utf8(letter + random.between(1, 3));
    for (ScanRange range :
        List.of(
            new ScanRange.All(),
            new ScanRange.Prefix(prefix),
            new ScanRange.Within(prefix, Bytes.EMPTY))) {
      add(() -> new Pages(range, page -> new Call.Scan(table.name(), range, page, terms)));
    }
    for (IndexSpec index : table.indexes()) {
      IndexRange range = IndexRange.between(index.name(), List.of(1), null, null);
      add(() -> new Pages(index, page -> new Call.Query(table.name(), range, page, terms)));
    }
  }

  void addSplit(SnapshotSplit split) {
    add(() -> new Split(split));
  }

  private void add(Supplier<Cursor> start) {
    Cursor paused = start.get();
    paused.expected = start.get().finish(Limits.PAGE_COUNT_MAX);
    cursors.add(paused);
  }

  /// Reads a few items with each cursor.
  void advance() {
    cursors.stream().filter(each -> !each.isAtEnd).forEach(each -> each.read(1 + random.below(4)));
  }

  /// Completes the reads. A migration can reduce siblings to one of them.
  void check() {
    for (Cursor cursor : cursors) {
      Map<String, List<String>> found = cursor.finish(4 + random.below(30));
      Invariant.check(
          found.keySet().equals(cursor.expected.keySet())
              && found.keySet().stream()
                  .allMatch(
                      key ->
                          cursor.expected.getOrDefault(key, List.of()).containsAll(found.get(key))),
          "a migration does not change the result of a read: %s returned %s instead of %s",
          cursor.subject,
          found,
          cursor.expected);
    }
  }

  private abstract class Cursor {
    final Object subject;
    final Map<String, List<String>> found = new TreeMap<>();
    Map<String, List<String>> expected = Map.of();
    boolean isAtEnd;

    Cursor(Object subject) {
      this.subject = subject;
    }

    abstract void read(int countMax);

    void accept(ContractResult.Item row) {
      List<String> values = row.values().stream().map(ContractResult.Value::text).toList();
      boolean isRepeated = isSettled.test(row.key()) && found.put(row.key(), values) != null;
      Invariant.check(!isRepeated, "a read returns an item once: %s repeated %s", subject, row);
    }

    Map<String, List<String>> finish(int pageCount) {
      for (int pages = 0; !isAtEnd; pages++) {
        Invariant.check(pages < PAGES_MAX, "a read makes progress: %s", subject);
        read(pageCount);
      }
      return found;
    }
  }

  private final class Pages extends Cursor {
    private final Function<PageRequest, Call> call;
    private @Nullable Bytes resume;

    Pages(Object subject, Function<PageRequest, Call> call) {
      super(subject);
      this.call = call;
    }

    @Override
    void read(int countMax) {
      int sizeMax = random.chance(0.3) ? 1 + random.below(400) : Limits.PAGE_SIZE_MAX;
      Reply reply = gamut.call(call.apply(new PageRequest(countMax, sizeMax, resume)));
      Reply.Page page =
          reply instanceof Reply.Queried queried
              ? new Reply.Page(queried.rows(), queried.resume())
              : ContractReplyConverter.require(Reply.Page.class, reply);
      Invariant.check(page.rows().size() <= countMax, "a page obeys its limit: %s", subject);
      page.rows()
          .forEach(row -> accept(ContractReplyConverter.row(row.key(), row.item().siblings())));
      resume = page.resume();
      isAtEnd = resume == null;
    }
  }

  private final class Split extends Cursor {
    private SnapshotSplit rest;
    private Iterator<Row> rows;

    Split(SnapshotSplit split) {
      super("split " + split.partition());
      rest = split;
      rows = gamut.read(split).iterator();
    }

    @Override
    void read(int countMax) {
      if (random.chance(0.5)) {
        rows = gamut.read(SnapshotSplit.parse(rest.toString())).iterator();
      }
      for (int i = 0; i < countMax && rows.hasNext(); i++) {
        Row row = rows.next();
        Invariant.check(rest.contains(row.key()), "a split is read in order: %s", row);
        rest = rest.after(row.key());
        accept(ContractReplyConverter.row(row.key(), row.siblings()));
      }
      isAtEnd = !rows.hasNext();
    }
  }
}

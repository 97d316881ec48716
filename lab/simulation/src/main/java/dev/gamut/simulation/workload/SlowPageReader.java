package dev.gamut.simulation.workload;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.simulation.workload.ItemLog.Content;
import dev.gamut.simulation.workload.ItemLog.Interval;
import dev.gamut.simulation.workload.ItemLog.ItemId;
import dev.gamut.simulation.workload.ItemLog.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/// Scans and queries [MixedItems] in small pages, and reads single items in the writers' session.
/// Every row must have been current during the read. An item that matches and does not change
/// during the read must be returned exactly once.
final class SlowPageReader extends SlowReader {
  private static final ReadTerms LINEARIZABLE =
      new ReadTerms(Level.linearizable(), false, Load.TIMEOUT_NANOS);

  /// @param group that the items must have; -1 for any
  /// @param prefix of their partition keys
  private record Read(
      String name, String table, int group, String prefix, Function<PageRequest, Call> call) {}

  SlowPageReader(Seat seat, MixedItems items, List<String> addresses, RandomSource entropy) {
    super(seat, items, addresses, entropy);
  }

  void start() {
    load.finalChecks.start(
        this,
        () -> {
          items.awaitTables(this);
          takeTurns(300 * MILLI, this::takeTurn);
        },
        () ->
            MixedItems.TABLES.stream().allMatch(table -> read(scan(table, "k")))
                ? null
                : "liveness: a scan does not complete after healing");
  }

  private void takeTurn() {
    String table = MixedItems.TABLES.get(entropy.chance(0.75) ? 0 : 1);
    int group = entropy.below(ItemLog.GROUPS);
    switch (entropy.below(items.hasGlobalIndex ? 7 : 5)) {
      case 0 -> read(scan(table, entropy.chance(0.7) ? "k" : "k" + entropy.below(8)));
      case 1 -> read(query(MixedItems.LOCAL_INDEX, -1, LINEARIZABLE));
      case 2 -> read(query(MixedItems.LOCAL_INDEX, group, LINEARIZABLE));
      case 3, 4 -> getInSession(table);
      default -> read(query(MixedItems.GLOBAL_INDEX, group, inSession()));
    }
  }

  private ReadTerms inSession() {
    return ReadTerms.within(Load.TIMEOUT_NANOS).in(items.session);
  }

  private void getInSession(String table) {
    List<ItemId> all = log.items(table);
    long from = log.now();
    List<Key> keys = all.stream().filter(_ -> entropy.chance(0.3)).map(ItemId::key).toList();
    if (!keys.isEmpty()
        && await(client(), new Call.GetMany(table, keys, inSession())) instanceof Reply.Many many) {
      for (int i = 0; i < keys.size(); i++) {
        if (many.replies().get(i) instanceof Reply.Read(Item item, _)) {
          log.requireCurrent(new ItemId(table, keys.get(i)), item, log.since(from), "a session");
        }
      }
    }
  }

  private static Read scan(String table, String prefix) {
    ScanRange range = new ScanRange.Prefix(Bytes.utf8(prefix));
    return new Read(
        "a scan", table, -1, prefix, page -> new Call.Scan(table, range, page, LINEARIZABLE));
  }

  private static Read query(IndexSpec index, int group, ReadTerms terms) {
    String table = MixedItems.ORDERS;
    IndexRange range =
        group < 0 ? IndexRange.all(index.name()) : IndexRange.equalTo(index.name(), List.of(group));
    String name = "a " + index.name() + " index";
    return new Read(name, table, group, "", page -> new Call.Query(table, range, page, terms));
  }

  /// Returns whether it reached the end. A conversion may invalidate the page token.
  private boolean read(Read read) {
    long from = log.now();
    List<Key> found = new ArrayList<>();
    Bytes resume = null;
    do {
      long pageFrom = log.now();
      PageRequest page = new PageRequest((int) entropy.between(1, 12), drawPageSize(), resume);
      Reply reply = readPage(read.call().apply(page));
      if (reply instanceof Reply.Queried queried) {
        reply = new Reply.Page(queried.rows(), queried.resume());
      }
      if (!(reply instanceof Reply.Page(List<Reply.Row> rows, Bytes next))) {
        return false;
      }
      for (Reply.Row row : rows) {
        ItemId item = new ItemId(read.table(), row.key());
        State state = log.requireCurrent(item, row.item(), log.since(pageFrom), read.name());
        Invariant.check(matches(read, state), "%s returns only matches: %s", read.name(), state);
        found.add(row.key());
      }
      resume = next;
    } while (resume != null);
    requireComplete(read, found, log.since(from));
    return true;
  }

  private void requireComplete(Read read, List<Key> found, Interval during) {
    for (ItemId item : log.items(read.table())) {
      List<State> possible = log.possible(item, during);
      // The position of an item in an index, unlike that in a scan, depends on its value.
      boolean isScan = !read.prefix().isEmpty();
      if (!isScan && possible.size() > 1) {
        continue;
      }
      boolean isDue = possible.stream().allMatch(s -> !s.mayBeAbsent() && matches(read, s));
      int count = Collections.frequency(found, item.key());
      Invariant.check(
          count == 1 || (count == 0 && !isDue),
          "%s returns each item once: %s, which is %s, was returned %d times",
          read.name(),
          item,
          possible,
          count);
    }
  }

  private static boolean matches(Read read, State state) {
    Content content = state.content;
    return content != null
        && (read.group() < 0 || content.group() == read.group())
        && state.item.key().partitionKey().startsWith(Bytes.utf8(read.prefix()));
  }
}

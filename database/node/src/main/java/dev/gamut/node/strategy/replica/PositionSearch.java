package dev.gamut.node.strategy.replica;

import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.model.ChangeRecord;
import dev.gamut.node.statemachine.ChangeFeed;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds where a consumer of another replica's change feed resumes in this replica's feed: as late
/// as possible without skipping a change. That is the last change before which this replica had
/// seen nothing that the consumer has not. Some changes may be delivered again.
final class PositionSearch {
  private final Store store;
  private final ChangeFeed feed;
  private final Frontier known;
  private final Consumer<@Nullable Long> found;

  /// The best result so far.
  private @Nullable Long best;

  /// @param known the writes that the consumer has seen
  /// @param found receives the index before the change, or null if there is none
  PositionSearch(Store store, ChangeFeed feed, Frontier known, Consumer<@Nullable Long> found) {
    this.store = store;
    this.feed = feed;
    this.known = known;
    this.found = found;
  }

  /// @param from the index after which the feed is searched
  static void run(
      Store store, ChangeFeed feed, long from, Frontier known, Consumer<@Nullable Long> found) {
    new PositionSearch(store, feed, known, found).search(from + 1, feed.last());
  }

  /// Runs a binary search, which is valid because the frontier only grows along the log.
  private void search(long first, long last) {
    if (first > last) {
      found.accept(best);
      return;
    }
    long middle = (first + last) >>> 1;
    store.scan(
        feed.firstFrom(middle),
        page -> {
          Store.Entry entry = page.entries().isEmpty() ? null : page.entries().getFirst();
          long index = entry == null ? Long.MAX_VALUE : StoreKeys.changeIndex(entry.key());
          if (entry == null || index > last) {
            search(first, middle - 1);
            return;
          }
          if (known.reaches(seen(entry))) {
            best = index - 1;
            search(index + 1, last);
          } else {
            search(first, middle - 1);
          }
        });
  }

  /// Returns what the replica had seen before a change; empty if the partition has a single log.
  static Frontier seen(Store.Entry entry) {
    try {
      Frontier seen = ChangeRecord.seen(entry.value());
      return seen == null ? Frontier.EMPTY : seen;
    } catch (MalformedException e) {
      throw new IllegalStateException("a change in the store cannot be read", e);
    }
  }
}

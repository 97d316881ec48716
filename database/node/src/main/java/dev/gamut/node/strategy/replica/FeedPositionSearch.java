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
/// as possible without skipping a change. The consumer can skip a prefix of the feed if it has seen
/// every write that this replica had seen at the end of that prefix. Some changes may be delivered
/// again.
///
/// A replica also records the deletes of items that it never had, because the consumer may have
/// seen them elsewhere.
final class FeedPositionSearch {
  private final Store store;
  private final ChangeFeed feed;
  private final Frontier known;
  private final Consumer<@Nullable Long> found;

  /// The latest log index found so far after which the consumer can resume without missing a
  /// change; null if none has been found.
  private @Nullable Long best;

  /// Prepares a search for the position at which a consumer resumes in this replica's feed.
  ///
  /// @param known the writes that the consumer has seen
  /// @param found receives the log index after which the consumer can resume, or null if there is
  ///   none
  FeedPositionSearch(Store store, ChangeFeed feed, Frontier known, Consumer<@Nullable Long> found) {
    this.store = store;
    this.feed = feed;
    this.known = known;
    this.found = found;
  }

  /// Finds the latest log index after which a consumer that has seen the writes `known` can resume
  /// without missing a change. Passes it to `found`, or null if there is none.
  ///
  /// @param from the index after which the feed is searched
  static void run(
      Store store, ChangeFeed feed, long from, Frontier known, Consumer<@Nullable Long> found) {
    new FeedPositionSearch(store, feed, known, found).search(from + 1, feed.last());
  }

  /// Searches the changes at log indexes `first` to `last` for the latest point at which the
  /// consumer can resume: the last change before which the replica had seen only writes that the
  /// consumer has seen too. A binary search works because the replica's set of seen writes only
  /// grows along the log.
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

  /// Returns the writes that the replica had seen before the change in a feed record. The result is
  /// empty for an ordered partition, whose records do not store that set.
  static Frontier seen(Store.Entry entry) {
    try {
      Frontier seen = ChangeRecord.seen(entry.value());
      return seen == null ? Frontier.EMPTY : seen;
    } catch (MalformedException e) {
      throw new IllegalStateException("a change in the store cannot be read", e);
    }
  }
}

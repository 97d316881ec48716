package dev.gamut.client;

import dev.gamut.client.core.Reply;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// An iterator that fetches its items on demand, one page at a time.
abstract class PagedItems<T> implements Iterator<T> {
  private final Gamut gamut;
  private final Function<Reply.Row, T> item;
  private final ArrayDeque<Reply.Row> rows = new ArrayDeque<>();
  private boolean isMore = true;

  PagedItems(Gamut gamut, Function<Reply.Row, T> item) {
    this.gamut = gamut;
    this.item = item;
  }

  /// Returns the next page, which may be empty, or null after the last page.
  abstract @Nullable List<Reply.Row> nextPage();

  @Override
  public final boolean hasNext() {
    while (rows.isEmpty() && isMore) {
      List<Reply.Row> page = nextPage();
      isMore = page != null;
      if (page != null) {
        rows.addAll(page);
      }
    }
    return !rows.isEmpty();
  }

  @Override
  public final T next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    if (gamut.isClosed()) {
      throw ClientReplyConverter.failure(ClientCallQueue.CLOSED);
    }
    if (Thread.currentThread().isInterrupted()) {
      throw new GamutException.InterruptedCallException("interrupted while iterating over items");
    }
    return item.apply(rows.remove());
  }
}

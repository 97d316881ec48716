package dev.gamut.client;

import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableChange;
import dev.gamut.model.ChangePosition;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/// A blocking reader of a table's change feed. See [Table#changes]. The changes of a key are
/// delivered in the order in which they were made. Not thread-safe, except for [#close].
///
/// The reader waits while nodes are unreachable. If it cannot continue, its methods throw a
/// [GamutException], such as a [GamutException.ChangesGoneException] or a
/// [GamutException.ClusterReplacedException].
public final class Changes implements Iterable<ChangeEvent>, AutoCloseable {
  private static final Duration LOOK = Duration.ofSeconds(10);

  private final Gamut gamut;
  private final ChangePages pages;
  private final ArrayDeque<TableChange> page = new ArrayDeque<>();
  private ChangePosition position;
  private boolean isCaughtUp;
  private boolean isPositionExact = true;

  Changes(Gamut gamut, ChangePages pages, ChangePosition from) {
    this.gamut = gamut;
    this.pages = pages;
    this.position = from;
  }

  /// Finds out where now is. What is written from then on comes, whenever the first change is asked
  /// for.
  Changes begun() {
    try {
      findPosition();
      return this;
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private void findPosition() {
    long untilNanos = gamut.scheduler().nanoTime() + gamut.deadline().toNanos();
    while (position.kind() == ChangePosition.Kind.NOW) {
      Reply.Changes read = fetch(Duration.ZERO);
      page.addAll(read.changes());
      position = page.isEmpty() ? read.position() : page.element().read();
      if (position.kind() == ChangePosition.Kind.NOW && gamut.scheduler().nanoTime() > untilNanos) {
        throw new GamutException.UnavailableException(
            "cannot determine the current position of the change feed: " + read.trouble());
      }
    }
  }

  /// Returns the next change, waiting until one is available.
  public ChangeEvent next() {
    while (true) {
      Optional<ChangeEvent> next = poll(LOOK);
      if (next.isPresent()) {
        return next.get();
      }
    }
  }

  /// Returns the next change, or empty if none arrives within `wait`. Confirming that there is none
  /// takes another round trip, or about five seconds at the start of an outage. After an interrupt,
  /// the reader can be used again, and no change is lost.
  public Optional<ChangeEvent> poll(Duration wait) {
    gamut.requireCanBlock();
    return take(wait);
  }

  /// Polls for a change, but also returns a buffered one to an interrupted thread.
  Optional<ChangeEvent> take(Duration wait) {
    if (pages.isClosed()) {
      throw ClientReplyConverter.failure(ChangePages.CLOSED);
    }
    if (page.isEmpty()) {
      Reply.Changes read = fetch(wait);
      page.addAll(read.changes());
      isCaughtUp = read.isCaughtUp();
      if (page.isEmpty()) {
        position = read.position();
      }
    }
    TableChange next = page.poll();
    if (next == null) {
      return Optional.empty();
    }
    position = next.position();
    isPositionExact = next.endsRecord();
    return Optional.of(new ChangeEvent(next));
  }

  /// Returns whether the last [#poll] returned empty because every partition confirmed, during that
  /// call, that it has no more changes. The delivered changes then include every write that a
  /// default read would have seen. If false, an unreachable partition may still have changes.
  public boolean isCaughtUp() {
    return isCaughtUp;
  }

  /// Returns the position after the last delivered change, from which another reader can resume.
  public ChangePosition position() {
    return position;
  }

  /// Returns false between changes that were committed together and are already buffered, so that
  /// [#poll] returns the next one without waiting. From such a [#position], only readers of release
  /// 0.5.0 or of a convergent table receive the earlier ones again.
  public boolean isPositionExact() {
    return isPositionExact;
  }

  private Reply.Changes fetch(Duration wait) {
    gamut.requireCanBlock();
    CompletableFuture<Reply> read = pages.next(wait);
    try {
      return ClientReplyConverter.as(Reply.Changes.class, gamut.scheduler().get(read));
    } catch (ExecutionException e) {
      throw new GamutException.BrokenException(e, false);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      if (!read.cancel(false) && read.join() instanceof Reply.Changes arrived) {
        page.addAll(arrived.changes());
        isCaughtUp = false;
      }
      throw new GamutException.InterruptedCallException("interrupted while waiting for a change");
    }
  }

  /// Returns an endless iterator that waits for each change. Iteration ends only with an exception.
  @Override
  public Iterator<ChangeEvent> iterator() {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return true;
      }

      @Override
      public ChangeEvent next() {
        return Changes.this.next();
      }
    };
  }

  /// Closes the reader. Waiting and later reads throw a [GamutException.ClosedException].
  @Override
  public void close() {
    pages.close();
  }
}

package dev.gamut.client;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableChange;
import dev.gamut.model.ChangePosition;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// A blocking reader of a table's change feed. See [Table#changes]. The changes of a key are
/// delivered in the order in which they were made. Not thread-safe.
///
/// The reader waits while nodes are unreachable. If it cannot continue, its methods throw a
/// [GamutException], such as a [GamutException.ChangesGoneException] or a
/// [GamutException.ClusterReplacedException].
public final class Changes implements Iterable<ChangeEvent>, AutoCloseable {
  private static final Duration LOOK = Duration.ofSeconds(1);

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
    long untilNanos = gamut.scheduler().nanoTime() + gamut.deadline().toNanos();
    while (position.kind() == ChangePosition.Kind.NOW) {
      Reply.Changes read = await(pages.next(Duration.ZERO));
      page.addAll(read.changes());
      position = page.isEmpty() ? read.position() : page.element().read();
      if (position.kind() == ChangePosition.Kind.NOW && gamut.scheduler().nanoTime() > untilNanos) {
        close();
        throw new GamutException.UnavailableException(
            "cannot determine the current position of the change feed: " + read.trouble());
      }
    }
    return this;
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

  /// Returns the next change, or empty if none arrives within `wait`.
  public Optional<ChangeEvent> poll(Duration wait) {
    if (page.isEmpty()) {
      Reply.Changes read = await(pages.next(wait));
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
    isPositionExact =
        !next.next().equals(next.read().partitions().getOrDefault(next.partition(), Bytes.EMPTY));
    return Optional.of(new ChangeEvent(next));
  }

  /// Returns whether the last [#poll] returned empty because every partition confirmed, during that
  /// call, that it has no more changes. If false, an unreachable partition may still have changes.
  public boolean isCaughtUp() {
    return isCaughtUp;
  }

  /// Returns the position after the last delivered change, from which another reader can resume.
  /// See [#isPositionExact].
  public ChangePosition position() {
    return position;
  }

  /// Returns whether a reader can resume from [#position] without receiving an already delivered
  /// change again.
  ///
  /// Changes that were committed together, by a transaction or in one batch, have no positions
  /// between them. This method returns false until the last of them has been delivered. They are
  /// already buffered, so [#poll] returns them without waiting. To stop without redelivery,
  /// continue polling until this method returns true.
  public boolean isPositionExact() {
    return isPositionExact;
  }

  private Reply.Changes await(CompletableFuture<Reply> read) {
    while (true) {
      try {
        return Results.as(Reply.Changes.class, gamut.scheduler().get(read, LOOK.toNanos()));
      } catch (TimeoutException e) {
        if (gamut.isClosed()) {
          throw new GamutException.ClosedException("the client is closed");
        }
      } catch (ExecutionException e) {
        throw new GamutException.BrokenException(e, false);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new GamutException.InterruptedCallException("interrupted while waiting for a change");
      }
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

  /// Closes the reader and stops fetching changes.
  @Override
  public void close() {
    pages.close();
  }
}

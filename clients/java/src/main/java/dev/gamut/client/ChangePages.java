package dev.gamut.client;

import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ChangeReader;
import dev.gamut.client.core.call.FeedConfirmationPolicy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A non-blocking, paged reader of a table's change feed, used by gateways and by the client's
/// other readers. Any thread can call it, but only one page may be requested at a time.
public final class ChangePages implements AutoCloseable {
  private static final long WAIT_NANOS_MAX = TimeUnit.DAYS.toNanos(1);
  static final Reply CLOSED = Reply.Failed.of(Failure.Reason.CLOSED, "the change reader is closed");

  private final Gamut gamut;
  private final ChangeReader reader;
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private volatile @Nullable CompletableFuture<Reply> requested;

  /// Changes that arrived after their request was canceled. Used only on the client's loop.
  private @Nullable Reply undelivered;

  private interface Asking {
    void ask(long waitNanos, Consumer<Reply> done);
  }

  ChangePages(Gamut gamut, ChangeReader reader) {
    this.gamut = gamut;
    this.reader = reader;
  }

  /// Requests the next page of changes. The future completes on the client's own thread, with a
  /// [Reply.Changes] as soon as changes are available, or with an empty page after `wait`. After a
  /// failure, all later requests fail too. Canceling the future loses no changes.
  public CompletableFuture<Reply> next(Duration wait) {
    return next(wait, reader::next);
  }

  /// Requests the next page like [#next(Duration)], but returns an empty page only if every
  /// partition has confirmed that it has no more changes. The page covers all partitions that
  /// respond, so a caller may open a new reader for each page. See [ChangeReader#nextOrNone].
  public CompletableFuture<Reply> nextOrNone(Duration wait) {
    return next(wait, reader::nextOrNone);
  }

  /// Like [#nextOrNone(Duration)], but gives the partitions `extension` longer to respond.
  public CompletableFuture<Reply> nextOrNone(Duration wait, Duration extension) {
    return next(
        wait,
        (waitNanos, done) -> {
          reader.extendTimeout(extension.toNanos());
          reader.nextOrNone(waitNanos, done);
        });
  }

  private CompletableFuture<Reply> next(Duration wait, Asking asking) {
    CompletableFuture<Reply> page = new CompletableFuture<>();
    requested = page;
    if (isClosed()) {
      page.complete(CLOSED);
      return page;
    }
    long waitNanos = Math.min(TimeUnit.NANOSECONDS.convert(wait), WAIT_NANOS_MAX);
    gamut.resources.add(page, ending -> page.complete(ending.reply()));
    gamut
        .world()
        .loop()
        .post(
            () -> {
              if (undelivered != null) {
                deliver(page, undelivered);
              } else if (!page.isDone()) {
                asking.ask(waitNanos, reply -> deliver(page, reply));
              }
            });
    return page;
  }

  private void deliver(CompletableFuture<Reply> page, Reply reply) {
    boolean hasChanges = reply instanceof Reply.Changes read && !read.changes().isEmpty();
    undelivered = !page.complete(reply) && hasChanges ? reply : null;
  }

  /// Skips the confirmation of each empty page, for a reader that ignores whether it has caught up.
  /// Call it before the first request.
  ChangePages unconfirmed() {
    reader.setConfirmation(FeedConfirmationPolicy.PERIODIC);
    return this;
  }

  boolean isClosed() {
    return isClosed.get() || gamut.isClosed();
  }

  /// Closes the reader and stops fetching changes. A waiting request fails.
  @Override
  public void close() {
    if (!isClosed.getAndSet(true) && !gamut.isClosed()) {
      gamut.world().loop().post(reader::close);
    }
    CompletableFuture<Reply> page = requested;
    if (page != null) {
      page.complete(CLOSED);
    }
  }
}

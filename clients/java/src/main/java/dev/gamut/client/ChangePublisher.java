package dev.gamut.client;

import dev.gamut.base.Invariant;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableChange;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Supplier;

/// Gives each subscriber the changes of a table from a position on, as many as it asks for. They
/// come on the client's own thread.
final class ChangePublisher implements Flow.Publisher<ChangeEvent> {
  private static final Duration WAIT = Duration.ofSeconds(10);

  private final Gamut gamut;
  private final Supplier<ChangePages> pages;

  ChangePublisher(Gamut gamut, Supplier<ChangePages> pages) {
    this.gamut = gamut;
    this.pages = pages;
  }

  @Override
  public void subscribe(Flow.Subscriber<? super ChangeEvent> subscriber) {
    Subscription subscription =
        new Subscription(Invariant.requireGiven(subscriber, "subscriber"), pages.get());
    subscription.signal(() -> subscriber.onSubscribe(subscription));
    subscription.start();
  }

  /// Follows the Reactive Streams rules. The page and the demand are used only on the loop.
  private final class Subscription implements Flow.Subscription {
    private final Flow.Subscriber<? super ChangeEvent> subscriber;
    private final ChangePages source;
    private final ArrayDeque<TableChange> page = new ArrayDeque<>();
    private long wanted;
    private boolean isAsking;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /// Delays requests until `onSubscribe` has returned, because signals must not overlap.
    private final CompletableFuture<Void> subscribed = new CompletableFuture<>();

    Subscription(Flow.Subscriber<? super ChangeEvent> subscriber, ChangePages source) {
      this.subscriber = subscriber;
      this.source = source;
    }

    void start() {
      gamut.resources.add(ended, ending -> end(ClientReplyConverter.failure(ending.reply())));
      subscribed.complete(null);
    }

    @Override
    public void request(long count) {
      var unused = subscribed.thenRun(() -> gamut.world().loop().post(() -> addDemand(count)));
    }

    private void addDemand(long count) {
      if (count <= 0) {
        end(
            new IllegalArgumentException(
                "invalid request for " + count + " changes; the count must be positive"));
        return;
      }
      wanted = wanted + count < 0 ? Long.MAX_VALUE : wanted + count;
      give();
    }

    @Override
    public void cancel() {
      ended.complete(null);
      source.close();
    }

    private void give() {
      while (!ended.isDone() && wanted > 0 && !page.isEmpty()) {
        wanted--;
        signal(() -> subscriber.onNext(new ChangeEvent(page.remove())));
      }
      if (!ended.isDone() && wanted > 0 && !isAsking) {
        isAsking = true;
        var unused = source.next(WAIT).thenAccept(this::arrived);
      }
    }

    /// Calls the subscriber. If it throws, its subscription ends, and the client is not affected.
    void signal(Runnable call) {
      try {
        call.run();
      } catch (Throwable e) {
        gamut
            .scheduler()
            .logger()
            .log(
                System.Logger.Level.WARNING,
                "a change feed subscriber threw an exception; its subscription has ended",
                e);
        end(e);
      }
    }

    private void arrived(Reply reply) {
      if (ended.isDone()) {
        return;
      }
      isAsking = false;
      if (reply instanceof Reply.Changes changes) {
        page.addAll(changes.changes());
        give();
      } else {
        end(ClientReplyConverter.failure(reply));
      }
    }

    private void end(Throwable why) {
      if (ended.complete(null)) {
        source.close();
        signal(() -> subscriber.onError(why));
      }
    }
  }
}

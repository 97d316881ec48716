package dev.gamut.client;

import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableChange;
import java.time.Duration;
import java.util.ArrayDeque;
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
    subscriber.onSubscribe(new Subscription(subscriber, pages.get()));
  }

  /// Its state is for the client's loop alone.
  private final class Subscription implements Flow.Subscription {
    private final Flow.Subscriber<? super ChangeEvent> subscriber;
    private final ChangePages source;
    private final ArrayDeque<TableChange> page = new ArrayDeque<>();
    private long wanted;
    private boolean isAsking;
    private boolean isEnded;

    Subscription(Flow.Subscriber<? super ChangeEvent> subscriber, ChangePages source) {
      this.subscriber = subscriber;
      this.source = source;
    }

    @Override
    public void request(long count) {
      gamut
          .world()
          .loop()
          .post(
              () -> {
                if (count <= 0) {
                  end(
                      new IllegalArgumentException(
                          "invalid request for " + count + " changes; the count must be positive"));
                  return;
                }
                wanted = wanted + count < 0 ? Long.MAX_VALUE : wanted + count;
                give();
              });
    }

    @Override
    public void cancel() {
      source.close();
      gamut.world().loop().post(() -> isEnded = true);
    }

    private void give() {
      while (!isEnded && wanted > 0 && !page.isEmpty()) {
        wanted--;
        subscriber.onNext(new ChangeEvent(page.remove()));
      }
      if (!isEnded && wanted > 0 && !isAsking) {
        isAsking = true;
        var unused = source.next(WAIT).thenAccept(this::arrived);
      }
    }

    private void arrived(Reply reply) {
      isAsking = false;
      if (reply instanceof Reply.Changes changes) {
        page.addAll(changes.changes());
        give();
      } else {
        end(Results.failure(reply));
      }
    }

    private void end(Throwable why) {
      if (!isEnded) {
        isEnded = true;
        source.close();
        subscriber.onError(why);
      }
    }
  }
}

package dev.gamut.spring;

import dev.gamut.client.CallListener;
import dev.gamut.client.CallObserver;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Receipt;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Passes the events of each call to several listeners, such as metrics and tracing. A listener
/// that throws an exception does not affect the others.
final class CallListeners implements CallListener {
  private static final System.Logger LOG = System.getLogger(CallListeners.class.getName());

  private final List<CallListener> listeners;
  private final AtomicBoolean hasFailed = new AtomicBoolean();

  CallListeners(List<CallListener> listeners) {
    this.listeners = List.copyOf(listeners);
  }

  @Override
  public CallObserver begin(Call call) {
    return observe(each -> each.begin(call));
  }

  @Override
  public CallObserver beginTransaction() {
    return observe(CallListener::beginTransaction);
  }

  private CallObserver observe(Function<CallListener, @Nullable CallObserver> begin) {
    List<CallObserver> observers = new ArrayList<>();
    notifyEach(
        listeners,
        each -> {
          CallObserver observer = begin.apply(each);
          if (observer != null) {
            observers.add(observer);
          }
        });
    return new Observers(observers);
  }

  @Override
  public Runnable carry(Runnable work) {
    Runnable[] carried = {work};
    notifyEach(listeners, each -> carried[0] = each.carry(carried[0]));
    return carried[0];
  }

  private <T> void notifyEach(List<T> targets, Consumer<T> event) {
    for (T target : targets) {
      try {
        event.accept(target);
      } catch (RuntimeException | AssertionError | LinkageError e) {
        if (!hasFailed.getAndSet(true)) {
          LOG.log(
              System.Logger.Level.WARNING,
              "a call listener threw an exception; calls and other listeners are not affected,"
                  + " and further listener failures are not logged",
              e);
        }
      }
    }
  }

  private final class Observers implements CallObserver {
    private final List<CallObserver> all;

    Observers(List<CallObserver> all) {
      this.all = all;
    }

    @Override
    public void sent(String address) {
      notifyEach(all, each -> each.sent(address));
    }

    @Override
    public void retried(String address, String reason, long pauseMillis) {
      notifyEach(all, each -> each.retried(address, reason, pauseMillis));
    }

    @Override
    public void served(Receipt receipt) {
      notifyEach(all, each -> each.served(receipt));
    }

    @Override
    public void ended(@Nullable Reply reply, @Nullable Throwable failure) {
      notifyEach(all.reversed(), each -> each.ended(reply, failure));
    }
  }
}

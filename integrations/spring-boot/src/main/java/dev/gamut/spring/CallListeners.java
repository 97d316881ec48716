package dev.gamut.spring;

import dev.gamut.client.CallListener;
import dev.gamut.client.CallObserver;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Receipt;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Passes the events of each call to several listeners, such as metrics and tracing.
record CallListeners(List<CallListener> listeners) implements CallListener {
  @Override
  public CallObserver begin(Call call) {
    return new Observers(
        listeners.stream().map(each -> each.begin(call)).filter(Objects::nonNull).toList());
  }

  @Override
  public CallObserver beginTransaction() {
    return new Observers(
        listeners.stream().map(CallListener::beginTransaction).filter(Objects::nonNull).toList());
  }

  @Override
  public Runnable carry(Runnable work) {
    Runnable carried = work;
    for (CallListener listener : listeners) {
      carried = listener.carry(carried);
    }
    return carried;
  }

  private record Observers(List<CallObserver> all) implements CallObserver {
    @Override
    public void sent(String address) {
      all.forEach(each -> each.sent(address));
    }

    @Override
    public void retried(String address, String reason, long pauseMillis) {
      all.forEach(each -> each.retried(address, reason, pauseMillis));
    }

    @Override
    public void served(Receipt receipt) {
      all.forEach(each -> each.served(receipt));
    }

    @Override
    public void ended(@Nullable Reply reply, @Nullable Throwable failure) {
      all.reversed().forEach(each -> each.ended(reply, failure));
    }
  }
}

package dev.gamut.client;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.DelegatingSessionView;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.client.core.SessionView;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Receipt;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reports a client's calls to a [CallListener], and shields them from the listener's exceptions.
final class ObservedCalls {
  private static final System.Logger LOG = System.getLogger(Gamut.class.getName());

  private final CallListener listener;
  private final AtomicBoolean hasFailed = new AtomicBoolean();

  ObservedCalls(CallListener listener) {
    this.listener = listener;
  }

  /// Reports a new call on the caller's thread. Returns null if the listener ignores the call.
  @Nullable Observed begin(Call submitted) {
    Call call = TableBoundCall.unbound(submitted);
    CallObserver observer = queryListener(() -> listener.begin(call));
    return observer == null ? null : new Observed(observer, sessionOf(call));
  }

  @Nullable Observed beginTransaction() {
    CallObserver observer = queryListener(listener::beginTransaction);
    return observer == null ? null : new Observed(observer, null);
  }

  /// Wraps a task so that it runs on another thread with this thread's context.
  Runnable carry(Runnable work) {
    Runnable carried = queryListener(() -> listener.carry(work));
    return carried == null ? work : carried;
  }

  private <T> @Nullable T queryListener(Supplier<@Nullable T> query) {
    try {
      return query.get();
    } catch (RuntimeException | AssertionError | LinkageError e) {
      failed(e);
      return null;
    }
  }

  private void notifyListener(Runnable notification) {
    try {
      notification.run();
    } catch (RuntimeException | AssertionError | LinkageError e) {
      failed(e);
    }
  }

  /// Logs an exception from the listener. Only the first is logged, because a faulty listener
  /// usually fails for every call.
  private void failed(Throwable thrown) {
    if (!hasFailed.getAndSet(true)) {
      LOG.log(
          System.Logger.Level.WARNING,
          "the call listener threw an exception; calls are not affected, and"
              + " further listener failures are not logged",
          thrown);
    }
  }

  private static @Nullable SessionView sessionOf(Call call) {
    return switch (call) {
      case Call.ItemRead read -> read.terms().session();
      case Call.ItemWrite write -> write.terms().session();
      default -> null;
    };
  }

  /// Connects a call or transaction to its observer. It replaces the session in the call's terms,
  /// because a session sees every request and receipt, and delegates to the real session.
  final class Observed implements DelegatingSessionView {
    private final CallObserver observer;
    private final @Nullable SessionView session;
    private final AtomicBoolean isEnded = new AtomicBoolean();

    private Observed(CallObserver observer, @Nullable SessionView session) {
      this.observer = observer;
      this.session = session;
    }

    /// Returns a copy of the call with this as its session. A call without terms is unchanged.
    Call follow(Call call) {
      return switch (call) {
        case Call.Get(var table, var key, var terms) -> new Call.Get(table, key, with(terms));
        case Call.GetMany(var table, var keys, var terms) ->
            new Call.GetMany(table, keys, with(terms));
        case Call.Scan(var table, var range, var page, var terms) ->
            new Call.Scan(table, range, page, with(terms));
        case Call.Query(var table, var range, var page, var terms) ->
            new Call.Query(table, range, page, with(terms));
        case SelectiveRead(var read, var selection) ->
            new SelectiveRead((Call.ItemRead) follow(read), selection);
        case Call.ItemWrite write -> write.withTerms(with(write.terms()));
        case TableBoundCall(var id, var bound) ->
            new TableBoundCall(id, (Call.OfTable) follow(bound));
        default -> call;
      };
    }

    private ReadTerms with(ReadTerms terms) {
      return new ReadTerms(
              terms.level(), terms.receiptWanted(), terms.quorum(), terms.timeoutNanos(), this)
          .withIntent(terms.intent());
    }

    private WriteTerms with(WriteTerms terms) {
      return terms.in(this);
    }

    /// Notifies the observer that the call has ended. Later invocations do nothing.
    void ended(@Nullable Reply reply, @Nullable Throwable failure) {
      if (!isEnded.getAndSet(true)) {
        notifyListener(() -> observer.ended(reply, failure));
      }
    }

    /// Reports that a transaction is retried.
    ///
    /// @param cause the failure, or null for a conflict with other transactions
    void reportRetry(@Nullable GamutException cause) {
      String reason = cause == null ? "transaction_conflict" : cause.refusal().label();
      notifyListener(() -> observer.retried("", reason, 0));
    }

    @Override
    public void sent(String address) {
      notifyListener(() -> observer.sent(address));
    }

    @Override
    public void retried(String address, Enum<?> reason, long pauseMillis) {
      String label = reason.name().toLowerCase(Locale.ROOT);
      notifyListener(() -> observer.retried(address, label, pauseMillis));
    }

    @Override
    public void saw(Receipt receipt) {
      DelegatingSessionView.super.saw(receipt);
      notifyListener(() -> observer.served(receipt));
    }

    /// The observer needs receipts even if the call has no session.
    @Override
    public boolean wantsReceipts() {
      return true;
    }

    @Override
    public @Nullable SessionView session() {
      return session;
    }
  }
}

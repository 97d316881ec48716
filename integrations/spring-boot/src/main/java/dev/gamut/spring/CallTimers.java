package dev.gamut.spring;

import dev.gamut.client.CallListener;
import dev.gamut.client.CallObserver;
import dev.gamut.client.GamutException;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.model.Outcome;
import dev.gamut.model.Refusal;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Records the timer `gamut.client.calls`, with the tags `operation`, `table` and `outcome`.
final class CallTimers implements CallListener, MeterBinder {
  private static final String NONE = "none";
  private static final String BATCH_SUFFIX = "_many";

  private final CompositeMeterRegistry registries = new CompositeMeterRegistry();
  private final Map<Labels, Timer> timers = new ConcurrentHashMap<>();

  private record Labels(String operation, String table, String outcome) {}

  @Override
  public void bindTo(MeterRegistry registry) {
    registries.add(registry);
  }

  @Override
  public @Nullable CallObserver begin(Call call) {
    String operation = call.operationName();
    if (operation == null) {
      return null;
    }
    return switch (call) {
      case Call.Named named -> begin(named.write());
      case TableBoundCall bound -> begin(bound.call());
      case Call.GetMany many -> start(operation + BATCH_SUFFIX, many.table());
      case Call.ItemRead read -> start(operation, read.table());
      case Call.ItemWrite write -> beginWrite(operation, write);
      case LockCall.Acquire unused -> start(operation, NONE);
      default -> null;
    };
  }

  private @Nullable CallObserver beginWrite(String operation, Call.ItemWrite write) {
    return switch (write) {
      case Call.SingleWrite one -> start(operation, one.table());
      case Call.PutMany many -> start(operation + BATCH_SUFFIX, many.table());
      // A commit is included in the timer of its transaction.
      case Call.Transact unused -> null;
    };
  }

  @Override
  public CallObserver beginTransaction() {
    return start("transaction", NONE);
  }

  private CallObserver start(String operation, String table) {
    long start = System.nanoTime();
    return (reply, failure) -> {
      String outcome =
          failure == null
              ? outcome(reply)
              : failure instanceof GamutException known ? known.refusal().label() : "exception";
      // Unknown names could create any number of time series.
      Labels labels =
          new Labels(
              operation, outcome.equals(Refusal.NO_SUCH_TABLE.label()) ? NONE : table, outcome);
      timers
          .computeIfAbsent(labels, this::register)
          .record(System.nanoTime() - start, TimeUnit.NANOSECONDS);
    };
  }

  private Timer register(Labels labels) {
    return Timer.builder("gamut.client.calls")
        .description("Calls of the Gamut client, including their retries")
        .tags("operation", labels.operation(), "table", labels.table(), "outcome", labels.outcome())
        .register(registries);
  }

  /// Returns `success` or an error code. A batch has the code of its first failed item.
  private static String outcome(@Nullable Reply reply) {
    return switch (reply) {
      case Reply.Failed failed -> failed.failure().reason().refusal().label();
      case Reply.Written written when written.outcome() instanceof Outcome.Unknown ->
          Refusal.UNKNOWN_OUTCOME.label();
      case Reply.Written written
          when written.outcome() instanceof Outcome.Rejected
              || written.outcome() instanceof Outcome.Impossible ->
          Refusal.CONDITION_NOT_MET.label();
      case Reply.Many many ->
          many.replies().stream()
              .map(CallTimers::outcome)
              .filter(each -> !each.equals("success"))
              .findFirst()
              .orElse("success");
      case null, default -> "success";
    };
  }
}

package dev.gamut.opentelemetry;

import dev.gamut.base.Invariant;
import dev.gamut.client.CallListener;
import dev.gamut.client.CallObserver;
import dev.gamut.client.core.Call;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import org.jspecify.annotations.Nullable;

/// A call listener that records an OpenTelemetry span for each client call, as a child of the
/// caller's current span. Immutable and thread-safe.
///
/// Span names and attributes follow OpenTelemetry's semantic conventions for database clients.
/// Additional attributes start with `gamut.` and show what the call waited for.
///
/// Each read, write, lock acquisition and lock release is a span, such as `get carts`, `BATCH put
/// carts`, or `scan carts` for each page. A `transaction` span contains its reads and each `commit`
/// attempt. Nodes record no spans and ignore `traceparent`. A span has these attributes, among
/// others:
///
/// - `error.type`: the error code or exception class; for a batch, that of the first failed item
/// - `db.response.status_code`: reports an unsatisfied condition, which is not an error
/// - `gamut.attempts`: the requests sent; without retries, one for each call, batch item or scanned
///   partition. Absent for locks and global index queries
/// - `gamut.level.asked`, `gamut.level.given`: the requested consistency level (`table` for the
///   default) and the delivered one
/// - `gamut.node`, `gamut.partition`: the node and partition that served a single-item call
///
/// Each failed attempt adds a `gamut.retry` event when the client learns of the failure:
///
/// - `gamut.retry.reason`: for example `not_leader`, `stale_epoch`, `overloaded`, `timed_out`,
///   `disconnected` or `not_reached`; for a transaction, `transaction_conflict` or `unavailable`
/// - `gamut.retry.address`: the node's address
/// - `gamut.retry.pause_millis`: the retry delay that the node requested
///
/// ```java
/// ClientOptions options =
///     ClientOptions.of("db1:7400").withCallListener(GamutTracing.of(openTelemetry));
/// Gamut gamut = Gamut.connect(options);
/// ```
public final class GamutTracing implements CallListener {
  private final Tracer tracer;
  private final boolean hasKeys;

  private GamutTracing(Tracer tracer, boolean hasKeys) {
    this.tracer = tracer;
    this.hasKeys = hasKeys;
  }

  /// Returns a listener that omits keys from its spans. If the application runs with the
  /// OpenTelemetry agent, pass `GlobalOpenTelemetry.get()`.
  public static GamutTracing of(OpenTelemetry telemetry) {
    Invariant.requireGiven(telemetry, "telemetry");
    return new GamutTracing(telemetry.getTracer("dev.gamut.opentelemetry"), false);
  }

  /// Returns a copy of this listener that also records the keys of single-item calls, lock names,
  /// and error messages, which can contain keys. Anyone with access to the traces can then see
  /// them.
  public GamutTracing withKeys() {
    return new GamutTracing(tracer, true);
  }

  @Override
  public @Nullable CallObserver begin(Call call) {
    TracedCall traced = TracedCall.of(call);
    if (traced == null) {
      return null;
    }
    SpanBuilder builder = span(traced.spanName(), traced.operationName());
    traced.describe(builder, hasKeys);
    Span span = builder.startSpan();
    return span.isRecording() ? new CallSpan(span, traced, hasKeys, null) : null;
  }

  private SpanBuilder span(String name, String operation) {
    return tracer
        .spanBuilder(name)
        .setSpanKind(SpanKind.CLIENT)
        .setAttribute(SpanAttributes.SYSTEM, "gamut")
        .setAttribute(SpanAttributes.OPERATION, operation);
  }

  /// Starts a span for a transaction. The span is current until the transaction ends, even if it is
  /// not recorded, so that the transaction's calls share its sampling decision.
  @Override
  @SuppressWarnings(
      "MustBeClosedChecker") // Its observer closes the scope when the transaction ends.
  public CallObserver beginTransaction() {
    Span span = span("transaction", "transaction").startSpan();
    return new CallSpan(span, TracedCall.TRANSACTION, hasKeys, span.makeCurrent());
  }

  @Override
  public Runnable carry(Runnable work) {
    return Context.current().wrap(work);
  }
}

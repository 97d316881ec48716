package dev.gamut.opentelemetry;

import dev.gamut.client.CallObserver;
import dev.gamut.client.GamutException;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import dev.gamut.model.Refusal;
import dev.gamut.model.lock.LockAnswer;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Scope;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The span of a call while that is under way. Its own fields belong to the client's thread; spans
/// may be written by any.
final class CallSpan implements CallObserver {
  private final Span span;
  private final TracedCall call;
  private final boolean hasKeys;

  /// Within which it is current, for a transaction; null for a call.
  private final @Nullable Scope scope;

  private long attempts;
  private String lastAddress = "";

  CallSpan(Span span, TracedCall call, boolean hasKeys, @Nullable Scope scope) {
    this.span = span;
    this.call = call;
    this.hasKeys = hasKeys;
    this.scope = scope;
  }

  @Override
  public void sent(String address) {
    attempts++;
    span.setAttribute(SpanAttributes.ATTEMPTS, attempts);
    if (!address.equals(lastAddress)) {
      lastAddress = address;
      int colon = address.lastIndexOf(':');
      span.setAttribute(SpanAttributes.SERVER, address.substring(0, colon));
      span.setAttribute(SpanAttributes.PORT, Long.parseLong(address.substring(colon + 1)));
    }
  }

  @Override
  public void retried(String address, String reason, long pauseMillis) {
    AttributesBuilder attributes = Attributes.builder().put(SpanAttributes.REASON, reason);
    if (!address.isEmpty()) {
      attributes.put(SpanAttributes.ADDRESS, address);
    }
    if (pauseMillis > 0) {
      attributes.put(SpanAttributes.PAUSE, pauseMillis);
    }
    span.addEvent("gamut.retry", attributes.build());
  }

  @Override
  public void served(Receipt receipt) {
    if (call.level() != null) {
      String level = receipt.level().name().toLowerCase(Locale.ROOT);
      span.setAttribute(SpanAttributes.LEVEL_GIVEN, level);
    }
    if (call.isOfOneItem()) {
      span.setAttribute(SpanAttributes.NODE, receipt.servedBy().toString());
      span.setAttribute(SpanAttributes.PARTITION, receipt.partition().toString());
    }
  }

  @Override
  public void ended(@Nullable Reply reply, @Nullable Throwable failure) {
    if (scope != null) {
      scope.close();
    }
    if (failure != null) {
      fail(nameOf(failure), failure.getMessage());
    } else if (reply != null) {
      answered(reply);
    }
    span.end();
  }

  private void answered(Reply reply) {
    Refusal refusal = refusalIn(reply);
    if (refusal == null) {
      return;
    }
    span.setAttribute(SpanAttributes.STATUS, refusal.label());
    if (!isExpected(refusal)) {
      fail(
          refusal.label(), reply instanceof Reply.Failed(Failure failure) ? failure.message() : "");
    }
  }

  private void fail(String type, @Nullable String message) {
    span.setAttribute(SpanAttributes.ERROR, type);
    span.setStatus(StatusCode.ERROR, hasKeys && message != null ? message : "");
  }

  private static String nameOf(Throwable failure) {
    return failure instanceof GamutException known
            && !(failure instanceof GamutException.InterruptedCallException)
        ? known.refusal().label()
        : failure.getClass().getName();
  }

  /// Whether it is an answer that programs ask for, and no error.
  private static boolean isExpected(Refusal refusal) {
    return switch (refusal) {
      case CONDITION_NOT_MET, TRANSACTION_CONFLICT, LOCK_HELD, CLAIM_GONE -> true;
      default -> false;
    };
  }

  /// Why a call was not carried out, or of a batch the first item that was not; null when it was.
  private static @Nullable Refusal refusalIn(Reply reply) {
    return switch (reply) {
      case Reply.Failed(Failure failure) -> failure.reason().refusal();
      case Reply.Written(Outcome outcome, var unused) -> refusalIn(outcome);
      case Reply.Many(List<Reply> all) ->
          all.stream().map(CallSpan::refusalIn).filter(Objects::nonNull).findFirst().orElse(null);
      case Reply.LockIs(LockAnswer answer, var unused) ->
          switch (answer.state()) {
            case HELD, RELEASED -> null;
            case WAITING, BUSY -> Refusal.LOCK_HELD;
            case GONE -> Refusal.CLAIM_GONE;
          };
      default -> null;
    };
  }

  private static @Nullable Refusal refusalIn(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Applied unused -> null;
      case Outcome.Changed unused -> null;
      case Outcome.Rejected unused -> Refusal.CONDITION_NOT_MET;
      case Outcome.Impossible unused -> Refusal.CONDITION_NOT_MET;
      case Outcome.Aborted aborted ->
          aborted.isCollision() ? Refusal.TRANSACTION_CONFLICT : Refusal.CONDITION_NOT_MET;
      case Outcome.Unknown unused -> Refusal.UNKNOWN_OUTCOME;
    };
  }
}

package dev.gamut.resilience.guard;

import java.net.http.HttpResponse;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// How an attempt ended.
sealed interface GuardAttemptOutcome<T extends @Nullable Object> {
  record Returned<T extends @Nullable Object>(T result) implements GuardAttemptOutcome<T> {}

  record Thrown<T extends @Nullable Object>(Throwable failure) implements GuardAttemptOutcome<T> {}

  /// What an ending says of the health of the service.
  enum Health {
    WELL,
    FAILED,
    /// Nothing: the caller gave up before there was an answer.
    UNKNOWN
  }

  /// As a future tells it.
  static <T extends @Nullable Object> GuardAttemptOutcome<T> of(
      T result, @Nullable Throwable failure) {
    if (failure == null) {
      return new Returned<>(result);
    }
    Throwable cause = failure.getCause();
    return new Thrown<>(failure instanceof CompletionException && cause != null ? cause : failure);
  }

  /// How long the service wants to be left alone, when it said so.
  ///
  /// @param nowMillis since 1970
  default long retryAfterNanos(long nowMillis) {
    return this instanceof Returned<T>(HttpResponse<?> response)
        ? RetryAfter.nanos(response.headers(), nowMillis)
        : 0;
  }

  /// For messages. A result is not written out: it may be long, or nobody else's business.
  default String inWords(long tookNanos) {
    return switch (this) {
      case Returned<T>(HttpResponse<?> response) -> "HTTP status " + response.statusCode();
      case Returned<T> unused -> "a response after " + GuardException.text(tookNanos);
      case Thrown<T>(var thrown) -> thrown.toString();
    };
  }
}

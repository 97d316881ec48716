package dev.gamut.gateway;

import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.util.AttributeKey;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Detects that the token or certificate of an HTTP or gRPC request was revoked after the request
/// had been authenticated.
///
/// The gateway authenticates a request when its headers arrive, and from then on the nodes
/// authorize it by user name. That covers changed privileges, but not a replaced token or a user
/// that was deleted and created again. So everything that outlasts the headers checks here: a
/// request whose body has arrived, each page of a stream, and a call that waits.
public final class CredentialRevocationCheck {
  private static final AttributeKey<CredentialRevocationCheck> KEY =
      AttributeKey.valueOf(CredentialRevocationCheck.class, "KEY");

  /// How often a waiting call is checked. Results are checked regardless of this interval.
  private static final long CHECK_MILLIS = 500;

  private final Supplier<@Nullable ApiError> reason;
  private final CompletableFuture<Void> detected = new CompletableFuture<>();

  private CredentialRevocationCheck(Supplier<@Nullable ApiError> reason) {
    this.reason = reason;
  }

  /// Attaches the check of a request's credential.
  ///
  /// @param reason returns the error if the credential is no longer valid or cannot be verified,
  ///   and otherwise null; called from any thread
  public static void attach(ServiceRequestContext context, Supplier<@Nullable ApiError> reason) {
    context.setAttr(KEY, new CredentialRevocationCheck(reason));
  }

  /// Returns a completed future, which has failed with an [ApiException] if the request's
  /// credential was revoked. Must not be called after a write was sent, because the error reports
  /// that nothing changed.
  public static CompletableFuture<Void> verify(ServiceRequestContext context) {
    CredentialRevocationCheck revocation = context.attr(KEY);
    ApiException revoked = revocation == null ? null : revocation.find();
    return revoked == null
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.failedFuture(revoked);
  }

  /// Returns a future with the result of `pending`, which fails with an [ApiException] instead if
  /// the request's credential is revoked before that result is available.
  public static <T> CompletableFuture<T> guard(
      ServiceRequestContext context, CompletableFuture<T> pending) {
    CredentialRevocationCheck revocation = context.attr(KEY);
    if (revocation == null) {
      return pending;
    }
    CompletableFuture<T> guarded =
        pending.thenCompose(result -> verify(context).thenApply(_ -> result));
    revocation.checkLater(context, guarded);
    return guarded;
  }

  /// Like [#guard], for a result that may never come. See [LongPollRequests#untilShutdown].
  public static <T> CompletableFuture<T> guardWait(
      ServiceRequestContext context, CompletableFuture<T> pending) {
    return guard(context, LongPollRequests.untilShutdown(context, pending));
  }

  /// Runs an action when a check finds that the request's credential was revoked.
  static void whenDetected(ServiceRequestContext context, Runnable action) {
    CredentialRevocationCheck revocation = context.attr(KEY);
    if (revocation != null) {
      var _ = revocation.detected.thenRun(action);
    }
  }

  /// Checks the request's credential periodically, and fails `guarded` if it was revoked. The
  /// checks also stop when the request ends, because a closed stream may never complete `guarded`.
  private void checkLater(ServiceRequestContext context, CompletableFuture<?> guarded) {
    Runnable check =
        () -> {
          ApiException revoked = find();
          if (revoked != null) {
            guarded.completeExceptionally(revoked);
          } else if (!guarded.isDone() && !context.log().isComplete()) {
            checkLater(context, guarded);
          }
        };
    Future<?> timer =
        context.eventLoop().withoutContext().schedule(check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    var _ = guarded.whenComplete((_, _) -> timer.cancel(false));
  }

  private @Nullable ApiException find() {
    ApiError why = reason.get();
    if (why == null) {
      return null;
    }
    detected.complete(null);
    return new ApiException(why);
  }
}

package dev.gamut.gateway;

import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Limits;
import dev.gamut.model.Refusal;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.model.lock.LockPage;
import dev.gamut.model.lock.LockView;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The locks, as callers of the interfaces ask for them. They keep their claims alive themselves.
public final class GatewayLockClient {
  private static final long LEASE_MILLIS_DEFAULT = 10_000;

  /// Clocks may run so much apart, as a part of a lease.
  private static final int DRIFT_PARTS = 8;

  private final GatewayClient client;

  public GatewayLockClient(GatewayClient client) {
    this.client = client;
  }

  /// The lock that a caller wants, and its terms.
  ///
  /// @param claim the caller's own id for it; empty for a new one
  /// @param leaseMillis 0 for ten seconds
  /// @param waitMillis 0 not to wait
  /// @param permits 0 for one
  public record Wanted(
      String lock, String claim, String owner, long leaseMillis, long waitMillis, long permits) {
    private Claim asClaim() {
      UUID random = UUID.randomUUID();
      return ApiException.reading(
          () ->
              new Claim(
                  claim.isEmpty()
                      ? new ClaimId(
                          random.getMostSignificantBits(), random.getLeastSignificantBits())
                      : ClaimId.parse(claim),
                  lock,
                  owner,
                  permits == 0 ? 1 : Math.clamp(permits, -1, Integer.MAX_VALUE),
                  leaseMillis == 0 ? LEASE_MILLIS_DEFAULT : leaseMillis));
    }
  }

  /// A lock that a caller has got.
  ///
  /// @param validMillis for how long it has the lock for certain from now on, unless it keeps its
  ///   claim alive
  public record Granted(Claim claim, long token, long validMillis) {}

  /// Fails with an [ApiException] that says who holds the lock when it is not free in time. A claim
  /// whose id the caller did not choose is given up when it goes away meanwhile, or gets no answer:
  /// nobody else knows of the claim.
  ///
  /// @param timeoutNanos for an answer of the nodes, however long the caller waits for the lock
  public CompletableFuture<Granted> acquire(Wanted wanted, long timeoutNanos) {
    Claim claim = wanted.asClaim();
    long wait = TimeUnit.MILLISECONDS.toNanos(wanted.waitMillis());
    if (wait < 0 || wait > GatewayClient.TIMEOUT_NANOS_MAX) {
      throw ApiException.invalid(
          Text.format(
              "the wait is %d ms, but must be from 0 to 300000 ms; to wait longer, repeat the"
                  + " request with the same claim before its wait ends",
              wanted.waitMillis()));
    }
    ServiceRequestContext context = ServiceRequestContext.current();
    boolean isRepeatable = !wanted.claim().isEmpty();
    if (!isRepeatable) {
      var _ = context.whenRequestCancelled().thenRun(() -> giveUp(claim, context));
    }
    CompletableFuture<Reply> asked = client.ask(new LockCall.Acquire(claim, wait, timeoutNanos));
    return (wait == 0
            ? CredentialRevocationCheck.guard(context, asked)
            : CredentialRevocationCheck.guardWait(context, asked))
        .whenComplete(
            (reply, _) -> {
              boolean isAnswered = reply instanceof Reply.LockIs;
              if (!isRepeatable && (!isAnswered || context.isCancelled())) {
                giveUp(claim, context);
              }
            })
        .thenApply(
            reply -> {
              Reply.LockIs found = require(Reply.LockIs.class, reply);
              requireHeld(found.answer(), claim.lock());
              long lease = claim.leaseMillis() - claim.leaseMillis() / DRIFT_PARTS;
              long passed =
                  TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - found.askedNanos()) + 1;
              return new Granted(claim, found.answer().token(), Math.max(0, lease - passed));
            });
  }

  /// Outlasts the outage that failed the request, because a failover restarts the claim's lease.
  private void giveUp(Claim claim, ServiceRequestContext context) {
    var release = new LockCall.Release(claim.id(), GatewayClient.TIMEOUT_NANOS_MAX);
    var _ = client.askAnyway(release, context);
  }

  private static void requireHeld(LockAnswer answer, String name) {
    LockView lock = answer.lock();
    // Nodes of earlier releases do not say to which lock a claim is.
    if (lock != null && !name.isEmpty() && !lock.name().equals(name)) {
      throw ApiException.of(
          Refusal.CLAIM_GONE, "the claim is not for '%s' but for '%s'", name, lock.name());
    }
    switch (answer.state()) {
      case HELD -> {}
      case BUSY, WAITING ->
          throw ApiException.of(
              Refusal.LOCK_HELD,
              "'%s' is %s",
              name,
              lock == null ? "held by others" : lock.heldBy(System.currentTimeMillis()));
      case GONE, RELEASED ->
          throw ApiException.of(
              Refusal.CLAIM_GONE,
              "the claim to '%s' does not exist: it was released, or its lease expired",
              name);
    }
  }

  /// Begins the lease of a claim anew. Fails with an [ApiException] when the claim does not hold
  /// its lock any more.
  ///
  /// @param lock its name; empty when the caller does not say it
  /// @return its fencing token
  public CompletableFuture<Long> renew(String lock, String claim, long timeoutNanos) {
    return ask(new LockCall.Renew(id(claim), timeoutNanos))
        .thenApply(
            answer -> {
              requireHeld(answer, lock);
              return answer.token();
            });
  }

  /// Gives up a claim to a lock, whether it holds that or waits. One to another lock stays.
  ///
  /// A claim that is not found is released too: its acquisition may be in the log but not yet
  /// committed, where a read misses it and the release is ordered after it.
  ///
  /// @return whether there was such a claim
  public CompletableFuture<Boolean> release(String lock, String claim, long timeoutNanos) {
    return ask(new LockCall.Renew(id(claim), timeoutNanos))
        .thenCompose(
            ServiceRequestContext.current()
                .makeContextAware(
                    (LockAnswer answer) -> {
                      LockView found = answer.lock();
                      boolean isOther = found != null && !found.name().equals(lock);
                      return isOther
                          ? CompletableFuture.completedFuture(false)
                          : release(claim, timeoutNanos);
                    }));
  }

  /// Gives up a claim, whether it holds its lock or waits.
  ///
  /// @return whether there was such a claim
  public CompletableFuture<Boolean> release(String claim, long timeoutNanos) {
    return ask(new LockCall.Release(id(claim), timeoutNanos))
        .thenApply(answer -> answer.state() == LockAnswer.State.RELEASED);
  }

  private static ClaimId id(String claim) {
    return ApiException.reading(() -> ClaimId.parse(claim));
  }

  /// The locks that are held, in the order of their names.
  ///
  /// @param after the name before the first; empty for the beginning
  public CompletableFuture<LockPage> list(String after, long timeoutNanos) {
    return page(after.isEmpty() ? "" : after + '\0', Limits.LOCK_PAGE_COUNT_MAX, timeoutNanos);
  }

  /// The claims of those who hold a lock or wait for it; one without holders when nobody does.
  public CompletableFuture<LockView> find(String name, long timeoutNanos) {
    ApiException.reading(
        () -> {
          Claim.requireName(name);
          return name;
        });
    return page(name, 1, timeoutNanos)
        .thenApply(
            page -> {
              @Nullable LockView first = page.locks().isEmpty() ? null : page.locks().getFirst();
              return first != null && first.name().equals(name)
                  ? first
                  : new LockView(name, 1, List.of(), List.of(), 0);
            });
  }

  private CompletableFuture<LockPage> page(String from, int countMax, long timeoutNanos) {
    return client
        .ask(new LockCall.ListLocks(from, countMax, timeoutNanos))
        .thenApply(reply -> require(Reply.Locks.class, reply).page());
  }

  private CompletableFuture<LockAnswer> ask(Call call) {
    return client.ask(call).thenApply(reply -> require(Reply.LockIs.class, reply).answer());
  }

  /// No answer came in time, and what was asked may be repeated.
  private static <R extends Reply> R require(Class<R> kind, Reply reply) {
    if (kind.isInstance(reply)) {
      return kind.cast(reply);
    }
    ApiError error = ApiError.of(reply);
    if (reply instanceof Reply.Written || error == null) {
      error =
          ApiError.of(
              Refusal.UNAVAILABLE, "the replicas of the lock table did not respond in time");
    }
    throw new ApiException(error);
  }
}

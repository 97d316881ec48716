package dev.gamut.client.core.call;

import dev.gamut.base.DefensiveBranch;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.Reply;
import dev.gamut.io.Clock;
import dev.gamut.io.Loop;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.LockAnswer;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Renews the lease on a lock that this client holds, and tracks until when the lock is certainly
/// held. Used only on the client's event loop.
///
/// A lease lasts at least its full duration from the sending of a request that the leader
/// confirmed. The leader starts counting later, but its clock may run faster, so the client ends
/// the lease slightly early.
public final class LockLeaseRenewer {
  /// The clocks of the leader and the holder may drift apart by a lease divided by this.
  private static final int DRIFT_PARTS = 8;

  /// The number of renewals per lease period.
  private static final int RENEWALS = 3;

  private final BiConsumer<Call, Consumer<Reply>> client;
  private final Loop loop;
  private final Clock clock;
  private final Claim claim;
  private final Listener listener;
  private long endsNanos;
  private long responseNanos;
  private boolean isEnded;
  private boolean isAsking;
  private Loop.@Nullable Timer renewal;
  private Loop.@Nullable Timer end;

  /// Receives the changes of the lease.
  public interface Listener {
    /// Called when the lock is certainly held until the given monotonic time.
    void lasts(long untilNanos);

    /// Called when the lock may no longer be held.
    void lost(String why);
  }

  /// @param client submits calls to the core
  public LockLeaseRenewer(
      BiConsumer<Call, Consumer<Reply>> client,
      Loop loop,
      Clock clock,
      Claim claim,
      Listener listener) {
    this.client = client;
    this.loop = loop;
    this.clock = clock;
    this.claim = claim;
    this.listener = listener;
  }

  /// Starts renewing a lock that was just granted.
  ///
  /// @param askedNanos when the request that was granted was sent
  public void start(long askedNanos) {
    extend(askedNanos);
  }

  /// Stops renewing because the claim is released. The listener receives no further calls.
  public void stop() {
    isEnded = true;
    cancel(renewal);
    cancel(end);
  }

  private static void cancel(Loop.@Nullable Timer timer) {
    if (timer != null) {
      timer.cancel();
    }
  }

  private long leaseNanos() {
    return claim.leaseMillis() * 1_000_000;
  }

  private void extend(long askedNanos) {
    responseNanos = clock.monotonicNanos() - askedNanos;
    endsNanos = askedNanos + leaseNanos() - leaseNanos() / DRIFT_PARTS;
    if (clock.monotonicNanos() >= endsNanos) {
      lose("the lease expired before the response arrived");
      return;
    }
    listener.lasts(endsNanos);
    cancel(end);
    end =
        loop.schedule(endsNanos, () -> lose("the cluster was unreachable until the lease expired"));
    renewAt(askedNanos + leaseNanos() / RENEWALS);
  }

  private void renewAt(long nanos) {
    cancel(renewal);
    renewal = loop.schedule(nanos, this::renew);
  }

  private void renew() {
    long left = endsNanos - clock.monotonicNanos();
    if (isEnded || isAsking || left <= 0) {
      return;
    }
    isAsking = true;
    // A lost request must leave time for a retry.
    long timeout = Math.clamp(Math.max(leaseNanos() / RENEWALS, 2 * responseNanos), 1, left);
    client.accept(new LockCall.Renew(claim.id(), timeout), this::answered);
  }

  private void answered(Reply reply) {
    isAsking = false;
    if (isEnded) {
      return;
    }
    if (reply instanceof Reply.LockIs(LockAnswer answer, long askedNanos)) {
      if (answer.state() == LockAnswer.State.HELD) {
        extend(askedNanos);
      } else {
        lose("the lock was released, or its lease expired");
      }
    } else {
      renewAt(clock.monotonicNanos() + leaseNanos() / (4 * RENEWALS));
    }
  }

  private void lose(String why) {
    if (!isEnded) {
      stop();
      DefensiveBranch.HOLDER_LEASE_EXPIRED.taken();
      listener.lost(why);
    }
  }
}

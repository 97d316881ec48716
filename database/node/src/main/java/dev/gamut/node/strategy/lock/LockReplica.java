package dev.gamut.node.strategy.lock;

import static java.time.Duration.ofMillis;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.io.Loop;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.model.lock.LockRequest;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.node.strategy.replica.ReplicaErrorResponses;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.ReplicaObserver;
import dev.gamut.node.strategy.replica.WrappedReplica;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A replica of the partition that stores the distributed locks. It wraps a consensus replica,
/// which orders the requests. On the leader, this class also counts down the leases.
///
///     acquire   a log entry grants the lock or queues the claim; the fencing token derives from
///               the index of the granting entry ([LockTable])
///     renew     the leader confirms its leadership, as for a linearizable read, and restarts the
///               lease; this needs a log entry only if the log has recorded a shortened lease
///     expire    the leader logs the remaining time whenever half of it has passed, so that a new
///               leader can continue, and finally ends the claim ([LeaseCountdown])
///     release   a log entry ends the claim, and grants the lock to the longest waiter
///
/// The holder counts its lease from when it sent its request, which is before the leader starts to
/// count. Only the clocks of the holder and the leader matter, and only their rates. A deposed
/// leader cannot confirm its leadership, and so renews no lease.
///
/// [LockClaimState] describes the stored records.
public final class LockReplica extends WrappedReplica {
  /// The minimum interval between lease checks, regardless of the number of leases.
  private static final Limit TICK_NANOS_MIN =
      new Limit("lock.tick", ofMillis(5), ofMillis(10), ofMillis(100));

  private final ReplicaHost host;
  private final LongSupplier leadingTerm;
  private final LockTable locks;
  private final LeaseCountdown leases = new LeaseCountdown();
  private final ParkedCalls parked = new ParkedCalls();
  private final LockViews views;

  /// The lock claims whose release reached this leader before their acquire request. The late
  /// acquire request is then not granted.
  private final WithdrawnClaims withdrawn = new WithdrawnClaims();

  /// The lock claims that were recently released or expired, under any leader. An acquire request
  /// that was sent before its claim ended is rejected; one that is sent later may reuse the ID.
  private final WithdrawnClaims ended = new WithdrawnClaims();

  /// The current term if this replica is the leader, and otherwise 0.
  private long term;

  /// Whether this leader has applied all entries of earlier leaders, and so knows every lock.
  private boolean isReady;

  private Loop.@Nullable Timer timer;
  private long timerNanos = Long.MAX_VALUE;
  private boolean isClosed;

  /// Wraps a consensus replica so that it serves distributed locks.
  ///
  /// @param log the consensus replica that orders changes and confirms reads
  /// @param leadingTerm returns its term while it is the leader, and otherwise 0
  public LockReplica(
      ReplicaHost host, Replica log, LongSupplier leadingTerm, LockStateMachine machine) {
    super(log);
    this.host = host;
    this.leadingTerm = leadingTerm;
    this.locks = machine.locks();
    this.views = new LockViews(locks, leases);
    machine.onChange(this::changed);
  }

  @Override
  public void handle(NodeCall call) {
    followLeadership();
    if (!(call.request().operation() instanceof Operation.OfLocks(LockRequest request))) {
      call.refuse(
          Result.Reason.BAD_REQUEST,
          "this table stores the locks: use `gamut lock`, `gamut elect` or `gamut lock list`");
      return;
    }
    switch (request) {
      case LockRequest.NoteLease _ ->
          call.refuse(
              Result.Reason.FORBIDDEN, "only the leader of the lock table can expire a lease");
      case LockRequest.Acquire(var claim, _) -> acquire(call, claim);
      case LockRequest.Release(ClaimId claim) -> release(call, claim);
      case LockRequest.Renew renew when Defect.RENEW_UNCONFIRMED.isPlanted() -> renew(call, renew);
      case LockRequest.Renew renew -> afterConfirmation(call, () -> renew(call, renew));
      case LockRequest.List list ->
          afterConfirmation(
              call, () -> call.answer(new Result.LocksResult(views.page(list, now())), null));
    }
  }

  private void acquire(NodeCall call, Claim claim) {
    long transitNanos = call.request().envelope().attempts().transitNanos();
    if (isWithdrawn(claim.id())) {
      call.answer(new Result.LockResult(LockAnswer.of(LockAnswer.State.GONE)), null);
    } else if (ended.wasAddedAfter(claim.id(), call.arrivedNanos() - transitNanos)) {
      // A client that still wants the lock retries.
      call.refuseForNow(Result.Reason.RECOVERING, "the claim ended after this request was sent");
    } else if (transitNanos > 0 && term != 0 && !isReady) {
      // This new leader may have yet to apply an entry that releases the claim, so catch up first.
      afterConfirmation(call, () -> acquire(call, claim));
    } else {
      log.handle(
          InternalCall.of(
              call, (result, _) -> call.answer(views.explain(result, claim, now()), null)));
    }
  }

  private boolean isWithdrawn(ClaimId claim) {
    return term != 0 && locks.find(claim) == null && withdrawn.contains(claim, now());
  }

  private void release(NodeCall call, ClaimId claim) {
    if (term != 0) {
      (locks.find(claim) == null ? withdrawn : ended).add(claim, now());
    }
    log.handle(call);
  }

  private long now() {
    return host.monotonicNanos();
  }

  /// Runs `next` once a majority has confirmed that this replica leads, and it has applied all
  /// earlier entries. A lease must not be renewed before then.
  private void afterConfirmation(NodeCall call, Runnable next) {
    long requestTerm = term;
    Operation read = new Operation.Get(Bytes.EMPTY);
    log.handle(
        InternalCall.instead(
            call,
            read,
            (result, _) -> {
              if (result instanceof Result.Refused) {
                call.answer(result, null);
              } else if (requestTerm != leadingTerm.getAsLong()) {
                call.answer(ReplicaErrorResponses.notLeader(null), null);
              } else {
                isReady = true;
                next.run();
              }
            }));
  }

  private void renew(NodeCall call, LockRequest.Renew renew) {
    LockClaimState claim = locks.find(renew.claim());
    long now = now();
    if (claim == null) {
      DefensiveBranch.RENEWAL_OF_ENDED_CLAIM.taken();
      call.answer(new Result.LockResult(LockAnswer.of(LockAnswer.State.GONE)), null);
    } else if (leases.isEnding(claim, now)) {
      call.answer(LockViews.ENDING, null);
    } else if (leases.isShortened(claim, now)) {
      DefensiveBranch.RENEWAL_AWAITS_LOG.taken();
      logFullLease(call, renew, claim);
    } else {
      keepAlive(call, renew, claim);
    }
    schedule();
  }

  /// Renews a claim whose logged lease has been shortened: logs the full lease time first, so that
  /// a new leader would honor the renewal. The renewal can still fail, because the claim may end,
  /// its expiration or a shorter time may be proposed, or the leader may change before that entry
  /// is applied.
  private void logFullLease(NodeCall call, LockRequest.Renew renew, LockClaimState claim) {
    long requestTerm = term;
    long loggedMillis = leases.loggedMillis(claim, now());
    logLease(
        new LockRequest.NoteLease(renew.claim(), claim.claim.leaseMillis()),
        result -> {
          long now = now();
          if (!(result instanceof Result.LockResult) || requestTerm != leadingTerm.getAsLong()) {
            call.answer(ReplicaErrorResponses.notLeader(null), null);
          } else if (locks.find(renew.claim()) != claim) {
            call.answer(new Result.LockResult(LockAnswer.of(LockAnswer.State.GONE)), null);
          } else if (leases.isEnding(claim, now)
              || leases.loggedMillis(claim, now) < loggedMillis) {
            call.answer(LockViews.ENDING, null);
          } else {
            keepAlive(call, renew, claim);
          }
        });
  }

  private void keepAlive(NodeCall call, LockRequest.Renew renew, LockClaimState claim) {
    long now = now();
    leases.renewed(claim, now);
    ReplicaObserver probe = host.probe();
    if (probe != null) {
      probe.steps().renewed(renew.claim(), now - call.arrivedNanos());
    }

    if (claim.isHolding() || renew.waitMillis() == 0) {
      Result currentState = new Result.LockResult(claim.answer());
      call.answer(views.explain(currentState, claim.claim, now), null);
    } else {
      NodeCall displaced = parked.park(renew.claim(), call, now + renew.waitMillis() * 1_000_000L);
      if (displaced != null) {
        // A newer renewal has replaced the claim's waiting one. Unlike the response to a timed-out
        // wait, this response describes the lock: see LockRequest.Renew.
        displaced.answer(views.explain(ParkedCalls.stillWaiting(), claim.claim, now), null);
      }
      schedule();
    }
  }

  private void logLease(LockRequest.NoteLease update, Consumer<Result> done) {
    log.handle(InternalCall.of(host, log.descriptor(), new Operation.OfLocks(update), done));
  }

  /// Updates the lease countdowns and responds to waiting requests, after changes to these claims
  /// have been written to the store.
  private void changed(List<LockClaimState> claims) {
    long now = now();
    for (LockClaimState claim : claims) {
      ClaimId id = claim.claim.id();
      LockClaimState current = locks.find(id);
      if (current != claim) {
        leases.remove(claim);
        ended.add(id, now);
      } else if (term != 0) {
        leases.applied(claim, now);
      }
      parked.changed(id, current);
    }
    schedule();
  }

  /// Discards the lease countdowns and rejects the waiting requests if this replica has gained or
  /// lost leadership. Noticing that late is safe, because it only lengthens leases.
  private void followLeadership() {
    long currentTerm = leadingTerm.getAsLong();
    if (currentTerm == term || isClosed) {
      return;
    }
    term = currentTerm;
    isReady = false;
    leases.clear();
    parked.endAll(call -> call.answer(ReplicaErrorResponses.notLeader(null), null));
    if (term != 0) {
      catchUp();
    }
  }

  /// Issues a linearizable read, to learn when all entries of earlier leaders are applied.
  private void catchUp() {
    long requestTerm = term;
    Operation read = new Operation.Get(Bytes.EMPTY);
    log.handle(
        InternalCall.of(
            host,
            log.descriptor(),
            read,
            result -> {
              if (requestTerm == term && !(result instanceof Result.Refused)) {
                isReady = true;
                schedule();
              }
            }));
  }

  private void schedule() {
    if (isClosed || term == 0 || !isReady) {
      return;
    }
    long now = now();
    long next = Math.min(parked.nextNanos(), leases.nextNanos(locks.claims(), now));
    if (next == Long.MAX_VALUE || next >= timerNanos) {
      return;
    }
    if (timer != null) {
      timer.cancel();
    }
    timerNanos = Math.max(next, now + TICK_NANOS_MIN.get());
    timer = host.loop().schedule(timerNanos, this::tick);
  }

  private void tick() {
    timer = null;
    timerNanos = Long.MAX_VALUE;
    followLeadership();
    if (isClosed || term == 0 || !isReady) {
      return;
    }
    long now = now();
    parked.tick(now);
    for (LockRequest.NoteLease update : leases.due(locks.claims(), now)) {
      logLease(update, result -> leaseLogged(update, result));
    }
    schedule();
  }

  private void leaseLogged(LockRequest.NoteLease update, Result result) {
    LockClaimState claim = locks.find(update.claim());
    if (claim != null && !(result instanceof Result.LockResult)) {
      leases.updateFailed(claim);
      schedule();
    }
  }

  @Override
  public boolean holdsLocks() {
    return true;
  }

  @Override
  public void receive(NodeId from, ByteReader message) throws MalformedException {
    log.receive(from, message);
    followLeadership();
  }

  @Override
  public void endTurn() {
    followLeadership();
    log.endTurn();
  }

  @Override
  public void runMaintenance() {
    log.runMaintenance();
    followLeadership();
    if (term != 0 && !isReady) {
      catchUp();
    }
  }

  @Override
  public void close() {
    isClosed = true;
    if (timer != null) {
      timer.cancel();
    }
    parked.endAll(call -> call.refuse(Result.Reason.DRAINING, "the replica is stopping"));
    log.close();
  }

  /// The long-polling requests of waiting claims, at most one for each. A request completes when
  /// its claim is granted or ends, or when it times out. A grant wakes only the next waiter.
  private static final class ParkedCalls {
    private final Map<ClaimId, Parked> calls = new HashMap<>();

    private record Parked(NodeCall call, long untilNanos) {}

    /// Holds a claim's request until the lock is granted or `untilNanos` passes. Returns the
    /// claim's previous waiting request, which the caller must answer, or null if there is none.
    @Nullable NodeCall park(ClaimId claim, NodeCall call, long untilNanos) {
      Parked before = calls.put(claim, new Parked(call, untilNanos));
      return before == null ? null : before.call;
    }

    /// Responds to a claim's request if the claim was granted or has ended.
    ///
    /// @param now the state of the claim; null if it has ended
    void changed(ClaimId claim, @Nullable LockClaimState now) {
      if (now != null && !now.isHolding()) {
        return;
      }
      Parked parked = calls.remove(claim);
      if (parked != null) {
        LockAnswer answer = now == null ? LockAnswer.of(LockAnswer.State.GONE) : now.answer();
        parked.call.answer(new Result.LockResult(answer), null);
      }
    }

    /// Responds to the waiting acquire requests whose timeout has passed.
    void tick(long nowNanos) {
      List<NodeCall> late = new ArrayList<>();
      calls.values().removeIf(parked -> parked.untilNanos <= nowNanos && late.add(parked.call));
      late.forEach(call -> call.answer(stillWaiting(), null));
    }

    /// Returns the earliest timeout, or [Long#MAX_VALUE] if there is none.
    long nextNanos() {
      long next = Long.MAX_VALUE;
      for (Parked parked : calls.values()) {
        next = Math.min(next, parked.untilNanos);
      }
      return next;
    }

    void endAll(Consumer<NodeCall> answer) {
      List<NodeCall> all = new ArrayList<>();
      calls.values().forEach(parked -> all.add(parked.call));
      calls.clear();
      all.forEach(answer);
    }

    private static Result stillWaiting() {
      return new Result.LockResult(LockAnswer.of(LockAnswer.State.WAITING));
    }
  }
}

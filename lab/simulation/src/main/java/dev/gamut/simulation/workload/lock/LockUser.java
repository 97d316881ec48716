package dev.gamut.simulation.workload.lock;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.checker.history.History;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.client.core.call.LockLeaseRenewer;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.workload.KillableClient;
import dev.gamut.simulation.workload.LogicalProcess;
import java.util.function.Supplier;

/// A logical process that takes locks, holds them for a while and releases them. Now and then it is
/// paused while it holds one, or forgets it as if it had died. What it writes under a lock is
/// fenced. After the load has ended it takes each lock once more, and must get it.
public final class LockUser extends LogicalProcess {
  private static final int LOCKS = 2;
  private static final String GUARDED = "guarded";
  private static final long LAST_WAIT_NANOS = 8_000 * MILLI;
  private static final long STEP_NANOS = 500 * MILLI;

  private final LockUsers users;
  private final int process;
  private final Supplier<ClientCore> client;
  private boolean isLast;

  public LockUser(Seat seat, RandomSource entropy, LockUsers users) {
    super(seat, entropy);
    this.users = users;
    this.process = users.newProcess();
    this.client = KillableClient.of(seat, "lock user");
  }

  public void begin(TableSpec like) {
    TableSpec guarded = TableSpec.consensus(GUARDED).withPartitions(1);
    script(
        () -> {
          createLocks();
          create(guarded.withReplicas(like.replicaCount()));
          while (!isLast) {
            isLast = !load.isRunning();
            sleepUpTo(300 * MILLI);
            use();
          }
        });
  }

  private void use() {
    String lock = "lock" + entropy.below(LOCKS);
    ClaimId id = new ClaimId(entropy.nextLong(), entropy.nextLong());
    Claim claim = new Claim(id, lock, "c", 1, entropy.between(500, 2_500));
    long wait = isLast ? LAST_WAIT_NANOS : entropy.between(1, 4_000) * MILLI;
    boolean waits = isLast || entropy.chance(0.9);
    // If this instance is killed, the claim is neither renewed nor released.
    ClientCore core = client.get();
    Reply reply =
        await(core, new LockCall.Acquire(claim, waits ? wait : 0, BasicWorkload.TIMEOUT_NANOS));
    LockAnswer.State state =
        reply instanceof Reply.LockIs(LockAnswer answer, _) ? answer.state() : null;
    if (state == LockAnswer.State.GONE) {
      // The answer that it was held took longer than the lease: it is asked for anew.
      sleep(MILLI);
      use();
      return;
    }
    boolean isHeld = state == LockAnswer.State.HELD;
    Invariant.check(
        isHeld || !isLast, "nobody else wants %s, and it is not to be had: %s", lock, reply);
    if (isHeld && reply instanceof Reply.LockIs(LockAnswer answer, long askedNanos)) {
      new Holding(core, claim, answer.token()).use(askedNanos);
    } else if (state == null) {
      await(core, new LockCall.Release(id, BasicWorkload.TIMEOUT_NANOS));
    }
  }

  /// A lock that was got.
  private final class Holding implements LockLeaseRenewer.Listener, LockUsers.Holder {
    private final ClientCore core;
    private final Claim claim;
    private final long token;
    private long untilNanos;

    Holding(ClientCore core, Claim claim, long token) {
      this.core = core;
      this.claim = claim;
      this.token = token;
    }

    void use(long askedNanos) {
      LockLeaseRenewer keeper =
          new LockLeaseRenewer(
              core::submit, seat.process().loops().getFirst(), seat.process().clock(), claim, this);
      keeper.start(askedNanos);
      if (!isHolding()) {
        return;
      }
      users.holds(process, claim.lock(), token, this, load.nowNanos());
      if (!isLast && entropy.chance(0.15)) {
        seat.process().machine().pause(entropy.between(1, 5_000) * MILLI);
      }
      script(this::write);
      script(this::writeUnderNewLock);
      later(entropy.between(1, 1_500) * MILLI, () -> script(this::write));
      // For many renewals now and then.
      int steps = isLast ? 0 : entropy.below(entropy.chance(0.2) ? 20 : 3);
      while (steps-- > 0 && load.isRunning()) {
        sleep(STEP_NANOS);
      }
      boolean dies = !isLast && entropy.chance(0.1);
      sleep(entropy.between(1, isLast ? 20 : 500) * MILLI);
      if (!dies) {
        users.released(process, claim.lock(), load.nowNanos());
      }
      keeper.stop();
      untilNanos = 0;
      if (!dies) {
        await(core, new LockCall.Release(claim.id(), BasicWorkload.TIMEOUT_NANOS));
      }
      if (isLast) {
        users.judge();
      }
    }

    @Override
    public boolean isHolding() {
      return seat.process().clock().monotonicNanos() < untilNanos;
    }

    @Override
    public void lasts(long until) {
      untilNanos = until;
    }

    @Override
    public void lost(String why) {
      untilNanos = 0;
    }

    /// Uses the lock, whether it is held still or not, as one does who was paused. Uses a lock name
    /// only once, so that the partition's tokens outgrow its memory.
    private void writeUnderNewLock() {
      String lock = claim.lock() + "/" + token;
      var _ = put(lock, Key.of("once"));
    }

    private Reply put(String lock, Key key) {
      Condition fenced = new Condition.Fenced(lock, token, new Condition.Always());
      Value value = Value.text("by " + token);
      Reply reply =
          await(core, new Call.Put(GUARDED, key, value, fenced, BasicWorkload.TIMEOUT_NANOS));
      if (reply instanceof Reply.Failed(Failure why) && why.reason() == Failure.Reason.FENCED) {
        users.fenced(lock, token);
      }
      return reply;
    }

    private void write() {
      History.Pending pending = users.writes(claim.lock(), token, load.nowNanos());
      switch (put(claim.lock(), Key.of(claim.lock()))) {
        case Reply.Written(Outcome.Applied _, _) -> pending.ok(token, load.nowNanos());
        case Reply.Written _ -> pending.info(load.nowNanos());
        default -> pending.fail(load.nowNanos());
      }
    }
  }
}

package dev.gamut.simulation.workload.lock;

import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.Reply;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.workload.LogicalProcess;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.List;
import java.util.Objects;

/// A logical process that keeps its locks alive by itself, as a script does over HTTP: for long,
/// and often in the last moment. It repeats requests whose answers were lost, and others too, and
/// uses a claim for another lock. Now and then another node leads the locks just after a lease was
/// renewed, and the holder cannot reach it.
public final class LockScript extends LogicalProcess {
  private static final int LOCKS = 2;
  private static final long ANSWER_NANOS = 1_000 * MILLI;

  /// Clocks may run so much apart, as a part of a lease.
  private static final int DRIFT_PARTS = 8;

  private final LockUsers users;
  private final int process;

  public LockScript(Seat seat, RandomSource entropy, LockUsers users) {
    super(seat, entropy);
    this.users = users;
    this.process = users.newProcess();
  }

  public void begin() {
    script(
        () -> {
          createLocks();
          takeTurns(500 * MILLI, () -> use(claim()));
        });
  }

  private Claim claim() {
    ClaimId id = new ClaimId(entropy.nextLong(), entropy.nextLong());
    return new Claim(id, "lock" + entropy.below(LOCKS), "s", 1, entropy.between(500, 2_000));
  }

  private void use(Claim claim) {
    Reply reply = acquire(claim);
    while (!(reply instanceof Reply.LockIs) && load.isRunning()) {
      sleepUpTo(100 * MILLI);
      reply = acquire(claim);
    }
    if (!(reply instanceof Reply.LockIs(LockAnswer answer, long askedNanos))) {
      release(claim);
    } else if (answer.state() == LockAnswer.State.HELD) {
      new Holding(claim, answer.token()).keep(askedNanos);
    }
  }

  private Reply acquire(Claim claim) {
    long wait = entropy.chance(0.3) ? 0 : entropy.between(1, 2_000) * MILLI;
    return await(new LockCall.Acquire(claim, wait, ANSWER_NANOS));
  }

  private void release(Claim claim) {
    await(new LockCall.Release(claim.id(), BasicWorkload.TIMEOUT_NANOS));
  }

  /// A lock that was got.
  private final class Holding implements LockUsers.Holder {
    private final Claim claim;
    private final long token;
    private final long leaseNanos;
    private int renewals = entropy.below(20);
    private long untilNanos;

    Holding(Claim claim, long token) {
      this.claim = claim;
      this.token = token;
      this.leaseNanos = claim.leaseMillis() * MILLI;
    }

    private long now() {
      return seat.process().clock().monotonicNanos();
    }

    @Override
    public boolean isHolding() {
      return now() < untilNanos;
    }

    /// It was said that the claim holds its lock.
    void keep(long askedNanos) {
      untilNanos = Math.max(untilNanos, askedNanos + leaseNanos - leaseNanos / DRIFT_PARTS);
      if (isHolding()) {
        users.holds(process, claim.lock(), token, this, load.nowNanos());
      }
      if (renewals-- > 0 && load.isRunning()) {
        sleep(Math.max(1, askedNanos + untilRenewal() - now()));
        renew();
      } else {
        users.released(process, claim.lock(), load.nowNanos());
        untilNanos = 0;
        release(claim);
      }
    }

    private long untilRenewal() {
      int dice = entropy.below(10);
      if (dice < 4) {
        return leaseNanos / 3;
      }
      return dice < 6
          ? entropy.between(leaseNanos / 2, leaseNanos)
          : leaseNanos + entropy.between(0, 30 * MILLI) - 20 * MILLI;
    }

    private void renew() {
      int dice = entropy.below(20);
      if (dice == 0) {
        useForAnotherLock();
        return;
      }
      if (dice > 17) {
        later(entropy.between(1, 50 * MILLI), this::changeLeader);
      }
      Reply reply =
          await(
              dice < 4
                  ? new LockCall.Acquire(claim, 0, ANSWER_NANOS)
                  : new LockCall.Renew(claim.id(), leaseNanos / 2));
      if (!(reply instanceof Reply.LockIs(LockAnswer answer, long askedNanos))) {
        sleepUpTo(50 * MILLI);
        renew();
      } else if (answer.state() == LockAnswer.State.HELD && answer.token() == token) {
        keep(askedNanos);
      } else {
        release(claim);
      }
    }

    /// Refused as long as the claim is to this lock.
    private void useForAnotherLock() {
      String other = "lock" + (1 - Integer.parseInt(claim.lock().substring("lock".length())));
      Claim reused = new Claim(claim.id(), other, claim.owner(), 1, claim.leaseMillis());
      if (await(new LockCall.Acquire(reused, 0, ANSWER_NANOS))
              instanceof Reply.LockIs(LockAnswer answer, long askedNanos)
          && answer.state() == LockAnswer.State.HELD) {
        new Holding(reused, answer.token()).keep(askedNanos);
      } else {
        renew();
      }
    }

    private void changeLeader() {
      SimulatedMachine here = seat.process().machine();
      SimulatedWorld world = here.world();
      if (world.mix().rates().isEmpty() || !load.isRunning()) {
        return;
      }
      List<SimulatedMachine> nodes =
          world.machines().stream().filter(machine -> machine.id() != null).toList();
      NodeId next = Objects.requireNonNull(nodes.get(entropy.below(nodes.size())).id());
      submit(new Call.ChooseLeader(LocksTable.NAME, next, ANSWER_NANOS), _ -> {});
      world.after(
          entropy.between(10, 100) * MILLI,
          () -> {
            NetworkPartition cut = world.network().newCut(FaultKind.CLIENT_CUT_OFF);
            nodes.forEach(node -> cut.bothWays(here, node));
            world.network().cut(cut);
            world.after(leaseNanos, () -> world.network().mend(cut));
          });
    }
  }
}

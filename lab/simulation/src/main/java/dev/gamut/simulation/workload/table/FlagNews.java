package dev.gamut.simulation.workload.table;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Flag;
import dev.gamut.simulation.workload.LogicalProcess;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import org.jspecify.annotations.Nullable;

/// Checks the propagation of a flag that one client increases while all clients watch it. The value
/// that a client sees never decreases, and without faults a change arrives within a second.
public final class FlagNews {
  private static final String NAME = "rising";
  private static final long SECOND = 1_000_000_000L;
  private static final long LOOK_NANOS = SECOND / 10;

  /// By then all have noticed which of their connections the faults have cut.
  private static final long NOTICED_NANOS = 2 * SECOND;

  private long value;

  /// The value that was set after the end of the load, and when that was acknowledged.
  private long lastValue;

  private long lastNanos;

  /// Who sets it.
  public final class Setter extends LogicalProcess {
    /// When the load was still running last.
    private long stoppedNanos;

    public Setter(Seat seat, RandomSource entropy) {
      super(seat, entropy);
    }

    public void begin() {
      script(this::set);
    }

    /// Until one was set after the end of the load.
    private void set() {
      while (lastValue == 0) {
        long now = load.nowNanos();
        stoppedNanos = load.isRunning() ? now : stoppedNanos;
        boolean isLast = now - stoppedNanos >= NOTICED_NANOS;
        long next = ++value;
        Flag flag = Flag.on(NAME).withValue(Long.toString(next));
        if (change(new CatalogChange.SetFlag(flag)) instanceof Reply.Changed && isLast) {
          lastValue = next;
          lastNanos = load.nowNanos();
        } else {
          sleepUpTo(SECOND);
        }
      }
    }
  }

  /// The latest catalog that any of them has heard of.
  private @Nullable Catalog newest;

  /// One of those who watch it.
  public final class Watcher extends LogicalProcess {
    private long known;
    private @Nullable Catalog last;
    private long lookedNanos;

    /// When its machine went on after a pause, as users of locks have them.
    private long awakeNanos;

    /// When its machine was last seen partitioned. A partition that
    /// [dev.gamut.simulation.workload.lock.LockScript] starts can outlast the load.
    private long partitionedNanos;

    public Watcher(Seat seat) {
      super(seat, seat.entropy());
    }

    public void begin() {
      seat.core().watchCatalog(this::hear);
      look();
    }

    private void hear(Catalog catalog) {
      last = catalog;
      newest = newest == null || newest.version() < catalog.version() ? catalog : newest;
      Flag flag = catalog.flags().get(NAME);
      long heard = flag == null ? 0 : Long.parseLong(flag.value());
      Invariant.check(heard >= known, "a flag goes back from %d to %d", known, heard);
      known = heard;
    }

    /// Whether all nodes have left the cluster that it knows.
    private boolean isStranded() {
      Catalog now = newest;
      return last != null
          && now != null
          && last.members().stream().noneMatch(member -> now.member(member.id()) != null);
    }

    private boolean isPartitioned() {
      SimulatedMachine here = seat.process().machine();
      SimulatedWorld world = here.world();
      return world.machines().stream().anyMatch(other -> world.network().cutNanos(here, other) > 0);
    }

    private void look() {
      long now = load.nowNanos();
      awakeNanos = now - lookedNanos > 2 * LOOK_NANOS ? now : awakeNanos;
      lookedNanos = now;
      partitionedNanos = isPartitioned() ? now : partitionedNanos;
      boolean isDue = lastValue > 0 && now - Math.max(lastNanos, awakeNanos) >= SECOND;
      if (isDue && (known == lastValue || isStranded())) {
        return;
      }
      boolean mayBeReconnecting = now - partitionedNanos < NOTICED_NANOS + SECOND;
      Invariant.check(
          !isDue || mayBeReconnecting,
          "a second after flag %d was set, a client has %d",
          lastValue,
          known);
      later(LOOK_NANOS, this::look);
    }
  }
}

package dev.gamut.simulation.workload;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Item;
import dev.gamut.model.Level;
import dev.gamut.model.Receipt;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import java.time.Duration;
import java.util.List;

/// Somebody writes rising numbers all the time, and a program that reaches only one node reads them
/// there as often, with a bound that is mostly shorter than a message from that node to the others
/// takes. Whatever the node makes of what it once heard, an answer shows all that was acknowledged
/// so long before the read began.
final class BoundedReads extends LogicalProcess {
  private static final int READERS = 2;
  private static final long PAUSE_NANOS_MAX = 20 * MILLI;

  /// A node measures a bound by its own clock, which may run too slowly by a tenth.
  private static final double CLOCK_RATE_MIN = 0.9;

  private final SimulatedWorld world;
  private final TableSpec table;
  private final long boundNanos;
  private final RisingNumbers numbers;

  BoundedReads(Seat writer, RunParameters shape, RandomSource entropy) {
    super(writer, entropy);
    this.world = writer.process().machine().world();
    TableSpec ordered =
        shape.strategy() == StrategyKind.SINGLE_LEADER
            ? TableSpec.singleLeader("fresh").with(Acknowledgement.NONE)
            : TableSpec.consensus("fresh");
    this.table = ordered.withPartitions(1).withReplicas(shape.replicas());
    this.numbers = new RisingNumbers(this, table.name());
    boolean isLong = entropy.chance(0.3);
    this.boundNanos = (isLong ? entropy.between(500, 5_000) : entropy.between(5, 150)) * MILLI;
  }

  void begin() {
    List<SimulatedMachine> nodes =
        world.machines().stream().filter(machine -> machine.id() != null).toList();
    SimulatedMachine near = nodes.get(entropy.below(nodes.size()));
    List<SimulatedMachine> others = nodes.stream().filter(node -> node != near).toList();
    LinkProfile distant = LinkProfile.remote(entropy.between(10, 120) * MILLI);
    others.forEach(other -> world.network().between(near, other, distant));
    SimulatedMachine reader = world.addClient("beside " + near, 1);
    world.network().partition(List.of(reader), others);
    reader.start(process -> boot(process, near));
    script(
        () -> {
          create(table);
          takeTurns(PAUSE_NANOS_MAX, numbers::write);
        });
  }

  private void boot(SimulatedProcess process, SimulatedMachine near) {
    ClientConfig config = ClientConfig.of(List.of(near.name() + ":1"));
    ClientCore core = client(process, config.withAttemptTimeoutNanos(Load.TIMEOUT_NANOS));
    Reader reader = new Reader(new Seat(load, process, core, entropy));
    for (int i = 0; i < READERS; i++) {
      process.loops().getFirst().post(() -> reader.script(reader::read));
    }
  }

  private final class Reader extends LogicalProcess {
    Reader(Seat seat) {
      super(seat, seat.entropy());
    }

    void read() {
      Level bounded = Level.bounded(Duration.ofNanos(boundNanos));
      ReadTerms terms = new ReadTerms(bounded, true, Load.TIMEOUT_NANOS);
      double clockRate = world.mix().rate(FaultKind.CLOCK_DRIFTED) > 0 ? CLOCK_RATE_MIN : 1;
      while (true) {
        long least = numbers.acknowledgedBy(world.nowNanos() - (long) (boundNanos / clockRate));
        if (await(new Call.Get(table.name(), numbers.key(), terms))
                instanceof Reply.Read(Item item, Receipt receipt)
            && receipt != null) {
          judge(least, RisingNumbers.of(item), receipt);
        }
        if (!load.isRunning()) {
          return;
        }
        sleepUpTo(PAUSE_NANOS_MAX);
      }
    }

    private void judge(long least, long found, Receipt receipt) {
      Invariant.check(
          found >= least,
          "reads with a bound show what is older: %d had been acknowledged %d ms before, and %s"
              + " has %d",
          least,
          boundNanos / MILLI,
          receipt,
          found);
    }
  }
}

package dev.gamut.tutorial.fallacies;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.cluster.ClientMessageCounters;
import dev.gamut.simulation.cluster.SimulatedApplicationClient;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedNetwork;
import java.util.List;
import java.util.function.Consumer;

/// Messages between nodes are lost, doubled and late, and now and then a node's answers do not
/// reach the program for a while. The program counts: it reads a number and writes the next one,
/// and begins anew when it does not know what became of that. If it leaves it to the client to try
/// again, each write takes effect once. If it gives up early and does that by itself, some count
/// twice.
final class MessageLossExperiment extends Trial {
  private static final int COUNTERS = 20;
  private static final int STEPS = 500;
  private static final int ALL = COUNTERS * STEPS;
  private static final long BETWEEN_CUTS_NANOS = 200 * MILLI;
  private static final long CUT_NANOS = 700 * MILLI;

  /// Twenty times what an answer usually takes.
  private static final long IMPATIENT_NANOS = 50 * MILLI;

  private static final FaultMix FAULTS =
      FaultMix.quiet()
          .with(FaultKind.FRAME_LOST, 0.05)
          .with(FaultKind.FRAME_DUPLICATED, 0.1)
          .with(FaultKind.FRAME_REORDERED, 0.1);

  private final SimulatedApplicationClient client;
  private final SeededRandom draws;
  private final long timeoutNanos;
  private long begun;
  private long counted;
  private long requests;
  private long cuts;

  private MessageLossExperiment(long seed, long timeoutNanos) {
    this.timeoutNanos = timeoutNanos;
    super(seed, 3, FAULTS);
    draws = new SeededRandom(seed).purpose("cuts");
    open(TableSpec.consensus(TABLE).forNodes(3));
    client =
        new SimulatedApplicationClient(
            world,
            "counting",
            ClientConfig.of(cluster.addresses()),
            frame -> requests += ClientMessageCounters.count(frame));
  }

  static List<ExperimentMetric> measure(long seed) {
    MessageLossExperiment bare = new MessageLossExperiment(seed, IMPATIENT_NANOS);
    long wrong = bare.wrong();
    MessageLossExperiment run = new MessageLossExperiment(seed, PATIENT_NANOS);
    return List.of(
        ExperimentMetric.count("increments lost or counted twice, of 10,000", run.wrong())
            .beside(ExperimentMetric.count("", wrong))
            .atMost(0),
        ExperimentMetric.count("requests retried", run.requests - run.begun),
        ExperimentMetric.count("times that a node's responses were lost", run.cuts));
  }

  /// By how much the counters differ from what was counted.
  private long wrong() {
    for (int i = 0; i < COUNTERS; i++) {
      client.await(put("c" + i, "0"));
    }
    requests = 0;
    world.takeChances(true);
    loseAnswers();
    for (int i = 0; i < COUNTERS; i++) {
      count("c" + i, STEPS);
    }
    world.runUntil(() -> counted == ALL, world.nowNanos() + 10 * PATIENT_NANOS);
    world.takeChances(false);
    long wrong = ALL - counted;
    for (int i = 0; i < COUNTERS; i++) {
      wrong += Math.abs(STEPS - number(program.await(get("c" + i))));
    }
    return wrong;
  }

  private void loseAnswers() {
    if (counted == ALL) {
      return;
    }
    SimulatedNetwork network = world.network();
    SimulatedMachine node = cluster.machines().get(draws.below(3));
    NetworkPartition cut = network.cutOneWay(node, client.machine());
    cuts++;
    world.after(CUT_NANOS, () -> network.mend(cut));
    world.after(draws.exponential(BETWEEN_CUTS_NANOS), this::loseAnswers);
  }

  private void count(String key, int left) {
    if (left == 0) {
      return;
    }
    submit(
        get(key, timeoutNanos),
        read -> {
          if (!isDone(read)) {
            count(key, left);
            return;
          }
          submit(
              put(key, next(read), timeoutNanos),
              written -> {
                boolean isDone = isDone(written);
                counted += isDone ? 1 : 0;
                count(key, isDone ? left - 1 : left);
              });
        });
  }

  private void submit(Call call, Consumer<Reply> done) {
    begun++;
    client.submit(call, done);
  }

  private static Value next(Reply read) {
    return Value.text(String.valueOf(number(read) + 1));
  }

  private static long number(Reply read) {
    return Long.parseLong(text(read));
  }
}

package dev.gamut.tutorial.overload;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.admission.AdmissionConfig;
import dev.gamut.resilience.RetryBudget;
import dev.gamut.simulation.cluster.ClientMessageCounters;
import dev.gamut.simulation.cluster.SimulatedApplicationClient;
import dev.gamut.simulation.cluster.SimulatedServerCluster;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;

/// Three nodes and some clients, which ask for more than the nodes can serve for a while.
/// Operations begin at their times, whatever becomes of those before them: people do not come less
/// often because others wait.
public final class OverloadRun {
  private static final int NODES = 3;

  private static final int CAPACITY = OverloadPlan.CAPACITY;

  /// Refusing costs a hundredth of serving.
  private static final RequestCost COST =
      new RequestCost(NODES * 1_000_000_000L / CAPACITY, NODES * 10_000_000L / CAPACITY);

  /// Here a request is sixty times the work that it is for a server.
  private static final int UNDER_WAY_MIN = 2;

  private static final String TABLE = "items";
  private static final int PARTITIONS = 6;
  private static final int CLIENTS = 6;
  private static final int KEYS = 10_000;
  private static final long SECOND = 1_000_000_000L;
  private static final long SETUP_NANOS = 60 * SECOND;

  /// At normal load, before anything is counted: connections are made and leaders find their nodes.
  private static final int WARM_UP_SECONDS = 5;

  /// For so long a caller waits.
  private static final long DEADLINE_NANOS = SECOND;

  private static final long ATTEMPT_NANOS = 2 * SECOND / 5;

  private final OverloadPlan plan;
  private final OverloadProtections protections;
  private final SimulatedWorld world;
  private final SimulatedServerCluster cluster;
  private final SeededRandom draws;
  private final List<SimulatedApplicationClient> clients = new ArrayList<>();
  private final List<OverloadReport.Second> seconds = new ArrayList<>();
  private final Bytes payload = Bytes.copyOf(new byte[100]);
  private long begunNanos;

  public OverloadRun(OverloadPlan plan, OverloadProtections protections) {
    this.plan = plan;
    this.protections = protections;
    world = new SimulatedWorld(plan.seed(), FaultMix.quiet());
    draws = new SeededRandom(plan.seed()).purpose("overload");
    AdmissionConfig admission =
        protections.admission()
            ? AdmissionConfig.defaults().withUnderWayMin(UNDER_WAY_MIN)
            : AdmissionConfig.off();
    OverloadedNodeModel busy =
        new OverloadedNodeModel(world, COST, admission, count -> now().refused += count);
    cluster = new SimulatedServerCluster(world, NODES, busy);
    for (int i = 0; i < WARM_UP_SECONDS + plan.allSeconds(); i++) {
      seconds.add(new OverloadReport.Second());
    }
  }

  private OverloadReport.Second now() {
    return seconds.get(second());
  }

  private int second() {
    long since = world.nowNanos() - begunNanos;
    return (int) Math.min(since / SECOND, seconds.size() - 1);
  }

  public OverloadReport run() {
    begin();
    begunNanos = world.nowNanos();
    arrive();
    world.runFor(seconds.size() * SECOND + DEADLINE_NANOS);
    return new OverloadReport(plan, seconds.subList(WARM_UP_SECONDS, seconds.size()));
  }

  private void begin() {
    cluster.start();
    ClientConfig config =
        ClientConfig.of(cluster.addresses())
            .withAttemptTimeoutNanos(ATTEMPT_NANOS)
            .withRetries(
                protections.budget()
                    ? RetryBudget.Config.defaults()
                    : RetryBudget.Config.unlimited());
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(
          new SimulatedApplicationClient(
              world, "c" + i, config, frame -> now().sent += ClientMessageCounters.count(frame)));
    }
    TableSpec table = TableSpec.consensus(TABLE).withPartitions(PARTITIONS).withReplicas(NODES);
    Reply made = clients.getFirst().await(new Call.CreateTable(table, SETUP_NANOS));
    Invariant.check(made instanceof Reply.Changed, "no table was made: %s", made);
  }

  private void arrive() {
    if (world.nowNanos() - begunNanos >= seconds.size() * SECOND) {
      return;
    }
    call();
    double perSecond = CAPACITY * plan.shareAt(second() - WARM_UP_SECONDS);
    world.after(draws.exponential((long) (SECOND / perSecond)), this::arrive);
  }

  private void call() {
    OverloadReport.Second second = now();
    long from = world.nowNanos();
    second.offered++;
    clients
        .get(draws.below(CLIENTS))
        .submit(
            next(),
            reply -> {
              if (isSuccess(reply)) {
                second.latencies.add(world.nowNanos() - from);
              }
            });
  }

  private Call next() {
    Key key = Key.of("k" + draws.below(KEYS));
    return draws.below(2) == 0
        ? new Call.Get(TABLE, key, new ReadTerms(Level.OF_TABLE, false, 0, DEADLINE_NANOS))
        : new Call.Put(
            TABLE,
            key,
            Value.bytes(payload),
            new Condition.Always(),
            new WriteTerms(false, 0, DEADLINE_NANOS));
  }

  private static boolean isSuccess(Reply reply) {
    return reply instanceof Reply.Read || reply instanceof Reply.Written(Outcome.Applied _, _);
  }
}

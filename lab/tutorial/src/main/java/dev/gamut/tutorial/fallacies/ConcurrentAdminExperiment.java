package dev.gamut.tutorial.fallacies;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.cluster.SimulatedApplicationClient;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.SimulatedMachine;
import java.util.List;
import java.util.function.IntFunction;

/// Two administrators, who know nothing of each other, create a table of the same name at the same
/// time, each in another way, and then both drop it. Beside that they write the same setting to a
/// table whose last writer wins, as to a file that both copy to the servers.
final class ConcurrentAdminExperiment extends Trial {
  private static final int ROUNDS = 50;
  private static final String CHANGED = "changed";

  private final List<SimulatedApplicationClient> administrators;

  private ConcurrentAdminExperiment(long seed) {
    super(seed, 3, FaultMix.quiet());
    open(TableSpec.leaderless(TABLE).lastWriterWins().forNodes(3));
    ClientConfig config = ClientConfig.of(cluster.addresses());
    administrators = List.of(client("first", config), client("second", config));
    administrators.forEach(each -> time(each, put("known", "")));
  }

  static List<ExperimentMetric> measure(long seed) {
    ConcurrentAdminExperiment run = new ConcurrentAdminExperiment(seed);
    long overwritten = 0;
    long different = 0;
    long droppedTwice = 0;
    long settings = 0;
    for (int round = 0; round < ROUNDS; round++) {
      Reply[] created = run.both(ConcurrentAdminExperiment::create);
      overwritten += run.deceived(created);
      different += run.areEqual() ? 0 : 1;
      Reply[] dropped = run.both(_ -> new Call.DropTable(CHANGED, PATIENT_NANOS));
      droppedTwice += isChanged(dropped[0]) == isChanged(dropped[1]) ? 1 : 0;
      settings += run.overwrittenSetting(round);
    }
    return List.of(
        ExperimentMetric.count("changes confirmed but not applied, of 100", overwritten)
            .beside(ExperimentMetric.count("", settings))
            .atMost(0),
        ExperimentMetric.count("tables on which nodes disagreed, of 50", different).atMost(0),
        ExperimentMetric.count("tables dropped by both or by neither, of 50", droppedTwice)
            .atMost(0));
  }

  private static Call create(int who) {
    TableSpec spec = TableSpec.consensus(CHANGED).withPartitions(1 + who).forNodes(3);
    return new Call.CreateTable(spec, PATIENT_NANOS);
  }

  private static boolean isChanged(Reply reply) {
    return reply instanceof Reply.Changed;
  }

  private Reply[] both(IntFunction<Call> call) {
    Reply[] replies = new Reply[2];
    for (int i = 0; i < 2; i++) {
      int who = i;
      administrators.get(i).submit(call.apply(i), reply -> replies[who] = reply);
    }
    world.runUntil(
        () -> replies[0] != null && replies[1] != null, world.nowNanos() + 2 * PATIENT_NANOS);
    return replies;
  }

  /// How many were told that their table was created, and have another one.
  private long deceived(Reply[] created) {
    long deceived = 0;
    for (int i = 0; i < 2; i++) {
      Reply found = administrators.get(i).await(new Call.GetTable(CHANGED, PATIENT_NANOS));
      boolean isOwn =
          found instanceof Reply.TableIs(Table table) && table.partitions().size() == 1 + i;
      deceived += isChanged(created[i]) && !isOwn ? 1 : 0;
    }
    return deceived;
  }

  private boolean areEqual() {
    world.runFor(SECOND);
    List<SimulatedMachine> nodes = cluster.machines();
    Table first = tableAt(nodes.getFirst(), CHANGED);
    return first != null && nodes.stream().allMatch(node -> first.equals(tableAt(node, CHANGED)));
  }

  private long overwrittenSetting(int round) {
    String key = "setting " + round;
    Reply[] replies = both(who -> put(key, "of " + who));
    Reply found = program.await(get(key));
    long deceived = 0;
    for (int i = 0; i < 2; i++) {
      boolean isOwn = text(found).equals("of " + i);
      deceived += isDone(replies[i]) && !isOwn ? 1 : 0;
    }
    return deceived;
  }
}

package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static java.util.Objects.requireNonNull;

import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Quorums;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.StorageImage;
import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Sloppy puts succeed although their polls time out on a damaged replica of a reachable node.
final class SilentReplicaPollTest {
  private static final OperationId ID = new OperationId(9, 1, 1, HybridTime.ofMillis(1L << 44));
  private static final WriteTerms PLAIN = WriteTerms.within(5 * SECOND);

  private final ThreeSites sites = new ThreeSites(5);

  @ParameterizedTest
  @CsvSource({
    "ADD_WINS, true, true",
    "ADD_WINS, false, true",
    "ADD_WINS, false, false",
    "LAST_WRITER_WINS, true, true",
    "LAST_WRITER_WINS, false, true",
    "LAST_WRITER_WINS, false, false"
  })
  void aPolledPutSucceeds(ConflictPolicy policy, boolean isPinned, boolean isCut) {
    Quorums quorums = new Quorums(3, 1, true, policy);
    sites.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(quorums));
    List<NodeId> nodes = sites.table("t").partitions().getFirst().participants();
    sites.world.runFor(2 * SECOND);
    SimulatedMachine damaged = sites.machine(nodes.getFirst());
    StorageImage older = requireNonNull(StorageImage.of(damaged));
    SimulatedApplicationClient pinned =
        sites.warmClientsOf(nodes.subList(0, 3), put("x", PLAIN)).getLast();
    SimulatedApplicationClient client = isPinned ? pinned : sites.clientNear(nodes.get(2));
    write(client, put("x", PLAIN));
    damaged.kill();
    sites.cluster.replaceDisk(damaged, older);
    damaged.restart();
    if (isCut) {
      NetworkPartition _ = sites.isolate(nodes.getLast());
    }
    sites.world.runFor(20 * SECOND);

    SessionToken overflowed = new SessionToken(HybridTime.ZERO, new LinkedHashMap<>(), true, false);
    write(client, put("a", PLAIN.in(new SessionMarks(overflowed))));
    Call undated = put("b", PLAIN.in(new SessionMarks(overflowed)));
    write(client, new Call.Named(undated, ID, AttemptAge.UNKNOWN));
  }

  private static Call put(String text, WriteTerms terms) {
    return new Call.Put("t", Key.of("k"), Value.text(text), new Condition.Always(), terms);
  }
}

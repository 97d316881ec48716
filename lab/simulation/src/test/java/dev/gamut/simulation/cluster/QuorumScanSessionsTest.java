package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedNetwork;
import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A session scans replicas on both sides of a network partition. The first node is isolated, the
/// second is distant, and each side has writes that the other lacks.
final class QuorumScanSessionsTest {
  private static final Condition ALWAYS = new Condition.Always();

  private final MigratingCluster cluster = new MigratingCluster(3);
  private final SimulatedNetwork network = cluster.world.network();
  private final List<SimulatedMachine> nodes = cluster.cluster.machines();
  private final SimulatedMachine client = cluster.client.machine();
  private SessionMarks session = new SessionMarks(SessionToken.EMPTY);

  private void diverge(int partitions) {
    cluster.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(partitions));
    cluster.world.runFor(2 * SECOND);
    network.partition(nodes.subList(0, 1), nodes.subList(1, 3));
    deleteWithout(nodes.subList(1, 3));
    deleteWithout(nodes.subList(0, 1));
    write(new Call.Put("t", firstKey(), Value.text("v"), ALWAYS, WriteTerms.within(TIMEOUT_NANOS)));
    LinkProfile slow = new LinkProfile(SECOND / 10, 0, 1L << 30, 1L << 26);
    network.between(nodes.get(1), nodes.get(2), slow);
    network.between(nodes.get(1), client, slow);
    cluster.world.runFor(20 * SECOND);
    assertScanSucceeds("regular", new SessionMarks(SessionToken.EMPTY));
  }

  /// Returns a key of the first partition, so that the replicas agree on the pages of the others.
  private Key firstKey() {
    var table = cluster.table("t");
    for (int i = 0; ; i++) {
      Key key = Key.of("k" + i);
      if (table.locate(key.encodedKey(table.spec().partitionBy())).from().isEmpty()) {
        return key;
      }
    }
  }

  private void deleteWithout(List<SimulatedMachine> unreachable) {
    NetworkPartition cut = network.partition(List.of(client), unreachable);
    cluster.world.runFor(10 * SECOND);
    for (int i = 0; i < 8; i++) {
      // The read finds a reachable node, so that the outcome of the delete is known.
      cluster.call(
          new Call.Get(
              "t", Key.of("d" + i), new ReadTerms(Level.eventual(), false, TIMEOUT_NANOS)));
      write(new Call.Delete("t", Key.of("d" + i), ALWAYS, new WriteTerms(true, 1, TIMEOUT_NANOS)));
    }
    network.mend(cut);
  }

  private void write(Call call) {
    Outcome outcome = assertInstanceOf(Reply.Written.class, cluster.call(call)).outcome();
    assertInstanceOf(Outcome.Applied.class, outcome);
  }

  private Reply scan(String level, SessionMarks in) {
    ReadTerms terms = new ReadTerms(Level.parse(level), false, TIMEOUT_NANOS).in(in);
    ScanRange range = new ScanRange.Prefix(Bytes.utf8("k"));
    return cluster.call(new Call.Scan("t", range, PageRequest.first(9), terms));
  }

  private Reply.Page assertScanSucceeds(String level, SessionMarks in) {
    Reply reply = scan(level, in);
    Reply.Page page = assertInstanceOf(Reply.Page.class, reply, reply::toString);
    assertEquals(null, page.resume());
    return page;
  }

  @ParameterizedTest
  @CsvSource({"1, regular<50ms | session", "2, regular<50ms | session", "2, atomic<50ms | regular"})
  void aFallbackDoesNotDependOnDiscardedResponses(int partitions, String level) {
    diverge(partitions);
    assertScanSucceeds(level, session);
  }

  @Test
  void aFailedScanLeavesTheSessionUsable() {
    diverge(2);
    assertInstanceOf(Reply.Failed.class, scan("regular<50ms", session));
    assertEquals(1, assertScanSucceeds("regular", session).rows().size());
  }

  @Test
  void aKeyIsResolvedByAnotherQuorumThanThatOfThePage() {
    diverge(1);
    assertEquals(1, assertScanSucceeds("regular<390ms", session).rows().size());
  }

  @Test
  void anOverflowedSessionResolvesAKeyWithoutTheIsolatedReplica() {
    diverge(1);
    session =
        new SessionMarks(new SessionToken(HybridTime.ZERO, new LinkedHashMap<>(), true, false));
    assertEquals(1, assertScanSucceeds("regular", session).rows().size());
  }
}

package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.Quorums;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What the retry of an add-wins put replaces.
final class RetriedAddTest {
  private static final Condition ALWAYS = new Condition.Always();

  private final ThreeSites sites = new ThreeSites();

  /// The restarted nodes do not know that every replica has the value.
  @ParameterizedTest
  @CsvSource({"true, 2", "false, 2", "false, 1"})
  void aConvergedValueDoesNotReturnWhenItsReplacementExpires(boolean hasAge, int copies) {
    putOldValue(copies);
    sites.world.runFor(31 * SECOND);
    restartWithoutThirdNode();
    sites.world.runFor(15 * SECOND);

    assertReplacedByRetry(WriteTerms.within(10 * SECOND), hasAge);
  }

  /// The session's mark omits the value, because every replica has it.
  @ParameterizedTest
  @ValueSource(strings = {"get", "session", "regular"})
  void anObservedValueDoesNotReturnWhenItsReplacementExpires(String read) {
    putOldValue(2);
    sites.world.runFor(SECOND / 2);
    SessionMarks session = new SessionMarks(SessionToken.EMPTY);
    Level level = read.equals("get") ? Level.session() : Level.parse(read);
    ReadTerms terms = new ReadTerms(level, false, SECOND).in(session);
    sites.call(
        read.equals("get")
            ? new Call.Get("t", Key.of("k"), terms)
            : new Call.Scan("t", new ScanRange.All(), new PageRequest(9, 1_000, null), terms));
    restartWithoutThirdNode();
    sites.world.runFor(24 * SECOND / 10);

    assertReplacedByRetry(WriteTerms.within(10 * SECOND).in(session), true);
  }

  /// The reader's node learns before the writer's that every replica has the value.
  @Test
  void aPutWithoutAnAgeReplacesWhatItsSessionReadOnAnotherNode() {
    putOldValue(1);
    Call old = MigratingCluster.put("t", "k", "old", ALWAYS);
    List<SimulatedApplicationClient> clients =
        sites.warmClientsOf(sites.nodes().subList(0, 2), old);
    ThreeSites.write(clients.get(1), withoutAge(MigratingCluster.put("t", "x", "", ALWAYS), 1));
    LinkProfile distant = new LinkProfile(2 * SECOND / 5, 0, 1L << 30, 1L << 26);
    sites
        .world
        .network()
        .between(sites.machine(new NodeId(2)), sites.machine(new NodeId(3)), distant);
    for (int tenths = 2; tenths < 8; tenths++) {
      ThreeSites.write(clients.get(0), old);
      sites.world.runFor(tenths * SECOND / 10);
      SessionMarks session = new SessionMarks(SessionToken.EMPTY);
      ReadTerms read = new ReadTerms(Level.session(), false, SECOND).in(session);
      ThreeSites.expect(Reply.Read.class, clients.get(0), new Call.Get("t", Key.of("k"), read));

      Call put = expiringPut(WriteTerms.within(10 * SECOND).in(session));
      ThreeSites.write(clients.get(1), withoutAge(put, tenths));
      sites.world.runFor(5 * SECOND);

      assertNull(sites.read("t", "k"));
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPutWithoutAnAgeReplacesWhatItsSessionReadBeforeAFault(boolean restarts) {
    putOldValue(1);
    Call old = MigratingCluster.put("t", "k", "old", ALWAYS);
    SimulatedApplicationClient reader = sites.warmClientsOf(List.of(new NodeId(1)), old).getFirst();
    LinkProfile distant = new LinkProfile(2 * SECOND / 5, 0, 1L << 30, 1L << 26);
    sites
        .world
        .network()
        .between(sites.machine(new NodeId(2)), sites.machine(new NodeId(3)), distant);
    for (int tenths = 2; tenths < 60; tenths += 1 + tenths / 4) {
      ThreeSites.write(reader, old);
      sites.world.runFor(tenths * SECOND / 10);
      var cut = sites.cutFromPeers(new NodeId(3));
      SessionMarks session = new SessionMarks(SessionToken.EMPTY);
      ReadTerms read = new ReadTerms(Level.session(), false, SECOND).in(session);
      ThreeSites.expect(Reply.Read.class, reader, new Call.Get("t", Key.of("k"), read));
      if (restarts) {
        sites.restart(new NodeId(2));
      }
      sites.world.runFor(12 * SECOND);
      Call other = MigratingCluster.put("t", "x", "", ALWAYS);
      SimulatedApplicationClient writer =
          sites.warmClientsOf(List.of(new NodeId(2)), other).getFirst();
      Call put = expiringPut(WriteTerms.within(10 * SECOND).in(session));
      ThreeSites.write(writer, withoutAge(put, tenths));
      sites.heal(cut);
      sites.world.runFor(15 * SECOND);
      assertNull(sites.read("t", "k"));
    }
  }

  @Test
  void marksOmitAnAddSoonAfterItConverges() {
    putOldValue(1);
    sites.world.runFor(3 * SECOND);
    SessionMarks session = new SessionMarks(SessionToken.EMPTY);
    ReadTerms read = new ReadTerms(Level.session(), false, SECOND).in(session);

    ThreeSites.expect(Reply.Read.class, sites.client, new Call.Get("t", Key.of("k"), read));

    assertEquals(SessionMark.NONE, session.markOf(session.latest()));
  }

  private static Call withoutAge(Call put, int number) {
    return new Call.Named(put, new OperationId(9, number, 1, HybridTime.ofMillis(1L << 44)));
  }

  private static Call expiringPut(WriteTerms terms) {
    return new Call.Put("t", Key.of("k"), Value.text("new").withTtl(1_000), ALWAYS, terms);
  }

  private void putOldValue(int copies) {
    sites.create(
        TableSpec.leaderless("t")
            .withReplicas(3)
            .withPartitions(1)
            .with(new Quorums(2, copies, false, ConflictPolicy.ADD_WINS)));
    sites.world.runFor(5 * SECOND);
    ThreeSites.write(sites.client, MigratingCluster.put("t", "k", "old", ALWAYS));
  }

  private void restartWithoutThirdNode() {
    sites.stop(new NodeId(3));
    sites.restart(new NodeId(1));
    sites.restart(new NodeId(2));
  }

  private void assertReplacedByRetry(WriteTerms terms, boolean hasAge) {
    Reply.Granted id =
        ThreeSites.expect(
            Reply.Granted.class, sites.client, new Call.GrantClient(600_000, 10 * SECOND));
    Call put = expiringPut(terms);

    OperationId operation = new OperationId(id.client(), 1, 1, id.expires());
    ThreeSites.write(
        sites.client,
        hasAge
            ? new Call.Named(put, operation, AttemptAge.repeated(SECOND / 10))
            : new Call.Named(put, operation));
    sites.machine(new NodeId(3)).restart();
    sites.world.runFor(60 * SECOND);

    assertNull(sites.read("t", "k"));
  }
}

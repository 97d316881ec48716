package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.Member;
import dev.gamut.model.Quorums;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The changes from before a migration outlast the nodes that stored them.
final class ReplacedTableDrainTest {
  private static final Duration RETENTION = Duration.ofHours(1);
  private static final TableSpec LOCAL = TableSpec.local("t");
  private static final TableSpec ONE_REPLICA = TableSpec.consensus("t").withReplicas(1);
  private static final TableSpec TWO_REPLICAS = TableSpec.leaderless("t").withReplicas(2);

  private ThreeSites sites = new ThreeSites();
  private final Set<String> keys = new TreeSet<>();
  private ChangePosition saved = ChangePosition.START;

  static Stream<TableSpec> replicated() {
    return Stream.of(
        TableSpec.singleLeader("t").withReplicas(3).with(Acknowledgement.semiSync(2)),
        TableSpec.leaderless("t").withReplicas(3).with(Quorums.majorities(3).with(1, 3)),
        TableSpec.leaderless("t").withReplicas(2).with(Quorums.majorities(2).orSloppy()),
        TableSpec.multiLeader("t").withReplicas(1));
  }

  static Stream<TableSpec> all() {
    return Stream.concat(Stream.of(LOCAL), replicated());
  }

  private void migrate(TableSpec source, TableSpec target) {
    sites.create(source.withPartitions(3).withChanges(RETENTION));
    put("read");
    saved = new FeedMirror(sites.world).catchUp(sites.client, ChangePosition.START);
    for (int i = 0; i < 12; i++) {
      keys.add("k" + i);
      put("k" + i);
    }
    sites.convert(target.withPartitions(1).withChanges(RETENTION));
  }

  private void put(String key) {
    ThreeSites.write(sites.client, MigratingCluster.put("t", key, "v", new Condition.Always()));
  }

  private void setState(int node, Member.State state) {
    sites.change(new CatalogChange.SetMemberState(new NodeId(node), state));
  }

  private void evacuate(int node, Member.State state) {
    setState(node, state);
    assertTrue(
        sites.holdsWithin(
            () ->
                sites.catalog().partitions().values().stream()
                    .noneMatch(each -> each.participants().contains(new NodeId(node))),
            60),
        () -> sites.catalog().partitions().toString());
  }

  private void lose(int node) {
    sites.stop(new NodeId(node));
    sites.world.runFor(20 * SECOND);
    evacuate(node, Member.State.LOST);
  }

  private void assertFeedIsComplete() {
    for (ChangePosition from : new ChangePosition[] {ChangePosition.START, saved}) {
      FeedMirror mirror = new FeedMirror(sites.world);
      var _ = mirror.catchUp(sites.client, from);
      mirror.items.remove("read");
      assertEquals(keys, mirror.items.keySet());
    }
  }

  @ParameterizedTest
  @MethodSource("all")
  @Tag("slow")
  void theFeedSurvivesShrinkingToOneNodeAndMovingBack(TableSpec source) {
    migrate(source, ONE_REPLICA);
    evacuate(3, Member.State.DRAINING);
    assertFeedIsComplete();
    if (source.strategy().hasQuorums()) {
      // A convergent feed resumes only at a replica that is older than the position.
      saved = ChangePosition.START;
    }
    evacuate(2, Member.State.DRAINING);
    sites.nodes().forEach(sites::restart);
    sites.world.runFor(5 * SECOND);
    assertFeedIsComplete();
    setState(3, Member.State.ACTIVE);
    evacuate(1, Member.State.DRAINING);
    assertFeedIsComplete();
  }

  @Test
  void theFeedSurvivesSitesOfUnequalSize() {
    sites = new ThreeSites(6);
    migrate(TableSpec.multiLeader("t").withReplicas(2), TWO_REPLICAS);
    evacuate(6, Member.State.DRAINING);
    assertFeedIsComplete();
  }

  @Test
  void aLocalPartitionMovesDespiteCrashes() {
    migrate(LOCAL, TWO_REPLICAS);
    setState(3, Member.State.DRAINING);
    for (int i = 1; i <= 16; i++) {
      sites.world.runFor(i * SECOND / 10);
      sites.restart(new NodeId(i % 4 == 0 ? 1 + i / 4 % 2 : 3));
    }
    evacuate(3, Member.State.DRAINING);
    assertFeedIsComplete();
  }

  @ParameterizedTest
  @MethodSource("replicated")
  @Tag("slow")
  void theFeedSurvivesALostReplica(TableSpec source) {
    migrate(source, TWO_REPLICAS);
    lose(3);
    assertFeedIsComplete();
  }

  @Test
  void consumersLearnOfALostOnlyReplica() {
    migrate(LOCAL, TWO_REPLICAS);
    Table replaced = requireNonNull(sites.catalog().replacedBy(sites.table("t").id()));
    lose(replaced.partitions().getFirst().replicas().getFirst().value());
    assertInstanceOf(
        Reply.ChangesGone.class, new FeedMirror(sites.world).poll(sites.client, saved));
  }
}

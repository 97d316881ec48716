package dev.gamut.node.recovery;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.node.strategy.consensus.ConsensusStarter;
import dev.gamut.node.strategy.leaderless.state.ReplicaIdentity.ReplicaMarker;
import dev.gamut.storage.journal.RecoveredGroup;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What is left in a journal of replicas that the catalog gives to others.
final class RecoveredReplicasTest {
  private static final PartitionId PARTITION = new PartitionId(1);
  private static final long EPOCH = 1;
  private static final NodeId SELF = new NodeId(1);

  private final Catalog catalog = catalog();

  private static Catalog catalog() {
    Catalog first = Catalog.first(new UUID(1, 2), List.of(new Member(new NodeId(1), "n1:1", "")));
    Quorums quorums = new Quorums(1, 1, false, ConflictPolicy.SIBLINGS);
    TableSpec spec =
        new TableSpec("t", StrategyKind.LEADERLESS, PartitionBy.HASH, 1, 1, List.of(), quorums);
    PartitionDescriptor partition =
        new PartitionDescriptor(
            PARTITION,
            new TableId(1),
            EPOCH,
            2,
            Bytes.EMPTY,
            null,
            List.of(new NodeId(1)),
            new PartitionDescriptor.Peers(List.of(), List.of(2L)));
    Table table = new Table(new TableId(1), spec, List.of(partition));
    return first.with(1, table, new Catalog.Counters(2, 2, 3, 1));
  }

  private List<PartitionId> left(RecoveredGroup group, Set<PartitionId> wanted) {
    Map<PartitionId, RecoveredGroup> groups = new TreeMap<>();
    groups.put(group.id(), group);
    return new RecoveredReplicas(groups, false).departed(catalog, wanted, false);
  }

  private static RecoveredGroup group(PartitionId id, Bytes state, boolean damaged) {
    return new RecoveredGroup(id, state, 1, 0, damaged, false, List.of());
  }

  private static Bytes mark(long epoch) {
    return new ReplicaMarker(2, epoch).encode();
  }

  @Test
  void onlyAReplicaThatIsMissingFromADamagedJournalHasAnUnrecordedLoss() {
    PartitionDescriptor partition = catalog.tablesWithReplicas().getFirst().partitions().getFirst();
    Map<PartitionId, RecoveredGroup> damaged =
        Map.of(PARTITION, group(PARTITION, mark(EPOCH), true));
    assertEquals(
        List.of(true, false, false),
        List.of(
            new RecoveredReplicas(Map.of(), true).hasUnrecordedLoss(partition, SELF),
            new RecoveredReplicas(Map.of(), false).hasUnrecordedLoss(partition, SELF),
            new RecoveredReplicas(damaged, true).hasUnrecordedLoss(partition, SELF)));
  }

  @Test
  void aReplicaThatTheCatalogGivesToOthersHasLeft() {
    RecoveredGroup gone = group(PARTITION, mark(EPOCH), false);
    assertEquals(List.of(PARTITION), left(gone, Set.of()));
    assertEquals(List.of(), left(gone, Set.of(PARTITION)));
  }

  @Test
  void oneOfALaterEpochOrADamagedOneMayBeHere() {
    assertEquals(List.of(), left(group(PARTITION, mark(EPOCH + 1), false), Set.of()));
    assertEquals(List.of(), left(group(PARTITION, mark(EPOCH), true), Set.of()));
  }

  /// The first catalog of a start comes from the store, and may be older than the replica.
  @Test
  void oneUnderRaftIsForgottenOnlyByACatalogThatIsNoOlder() {
    PartitionDescriptor elsewhere =
        new PartitionDescriptor(
            PARTITION, new TableId(1), EPOCH, 2, Bytes.EMPTY, null, List.of(new NodeId(2)));
    Table table = new Table(new TableId(1), TableSpec.consensus("t"), List.of(elsewhere));
    Catalog moved = catalog.with(2, table, catalog.counters());
    Map<PartitionId, RecoveredGroup> held = Map.of(PARTITION, group(PARTITION, Bytes.EMPTY, false));
    assertEquals(List.of(), new RecoveredReplicas(held, false).departed(moved, Set.of(), false));
    assertEquals(
        List.of(PARTITION), new RecoveredReplicas(held, false).departed(moved, Set.of(), true));
    Bytes mark = ConsensusStarter.markOfLeft();
    Map<PartitionId, RecoveredGroup> left = Map.of(PARTITION, group(PARTITION, mark, false));
    assertEquals(
        List.of(PARTITION), new RecoveredReplicas(left, false).departed(moved, Set.of(), false));
  }

  @Test
  void oneOfADroppedTableHasLeftAndOneOfALaterTableHasNot() {
    assertEquals(List.of(), left(group(new PartitionId(2), mark(EPOCH), false), Set.of()));
    Catalog without = catalog.without(2, "t");
    Map<PartitionId, RecoveredGroup> groups =
        Map.of(PARTITION, group(PARTITION, mark(EPOCH), false));
    assertEquals(
        List.of(PARTITION),
        new RecoveredReplicas(groups, false).departed(without, Set.of(), false));
  }

  @Test
  void whatLiesBesideALogOfAnotherStrategyIsNotRead() {
    assertEquals(List.of(), left(group(PARTITION, Bytes.utf8("x"), false), Set.of(PARTITION)));
  }

  private static @Nullable RecoveredGroup newcomer(
      RecoveredReplicas recovered, long partition, long origin) {
    List<NodeId> replicas = List.of(SELF, new NodeId(2), new NodeId(3));
    PartitionDescriptor descriptor =
        new PartitionDescriptor(
            new PartitionId(partition), new TableId(2), EPOCH, origin, Bytes.EMPTY, null, replicas);
    return recovered.of(descriptor, StrategyKind.CONSENSUS, SELF);
  }

  @Test
  void afterRecordsOfUnknownReplicasWereLostOnlyTablesFromBeforeAreDoubted() {
    RecoveredReplicas recovered = new RecoveredReplicas(Map.of(), true);
    recovered.markCatalogCurrent(catalog);
    long next = catalog.counters().origin();
    assertTrue(requireNonNull(newcomer(recovered, 5, next - 1)).damaged());
    assertNull(newcomer(recovered, 6, next));
  }

  @Test
  void untilTheCatalogIsKnownEveryTableIsDoubtedThen() {
    assertTrue(requireNonNull(newcomer(new RecoveredReplicas(Map.of(), true), 5, 1_000)).damaged());
    assertNull(newcomer(new RecoveredReplicas(Map.of(), false), 5, 1));
  }

  private static @Nullable RecoveredGroup ofOlderCopy(
      StrategyKind kind, boolean isOnDisk, int replicas) {
    RecoveredGroup whole = group(PARTITION, Bytes.utf8("x"), false);
    RecoveredReplicas recovered =
        new RecoveredReplicas(isOnDisk ? Map.of(PARTITION, whole) : Map.of(), false);
    recovered.markOlderCopy();
    List<NodeId> all = List.of(SELF, new NodeId(2), new NodeId(3)).subList(0, replicas);
    return recovered.of(
        new PartitionDescriptor(PARTITION, new TableId(2), EPOCH, 2, Bytes.EMPTY, null, all),
        kind,
        SELF);
  }

  @Test
  void anOlderCopyKeepsItsLogUnderRaftButDoesNotVoteByIt() {
    RecoveredGroup log = requireNonNull(ofOlderCopy(StrategyKind.CONSENSUS, true, 3));
    assertTrue(log.suspect() && !log.damaged());
    assertTrue(requireNonNull(ofOlderCopy(StrategyKind.CONSENSUS, false, 3)).damaged());
    assertTrue(requireNonNull(ofOlderCopy(StrategyKind.CONSENSUS, false, 2)).isLost());
  }

  @Test
  void aHomeOfAnOlderCopyIsRebuiltUnlessItIsTheOnlyOne() {
    assertTrue(requireNonNull(ofOlderCopy(StrategyKind.LEADERLESS, true, 3)).damaged());
    assertTrue(requireNonNull(ofOlderCopy(StrategyKind.LEADERLESS, false, 3)).damaged());
    RecoveredGroup only = requireNonNull(ofOlderCopy(StrategyKind.LEADERLESS, true, 1));
    assertTrue(!only.damaged() && !only.suspect());
  }
}

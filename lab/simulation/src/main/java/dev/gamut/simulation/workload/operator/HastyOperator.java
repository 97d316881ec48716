package dev.gamut.simulation.workload.operator;

import static dev.gamut.simulation.workload.operator.OperatorTables.DOOMED;
import static dev.gamut.simulation.workload.operator.OperatorTables.KEPT;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.model.Catalog;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Member;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableRestore;
import dev.gamut.model.internal.PlannedSplit;
import dev.gamut.model.internal.TableState;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.workload.TableSpecGenerator;
import dev.gamut.simulation.workload.WorkloadRecorders;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.RestoreStep;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An operator who sends random administrative commands with random arguments, preferably for
/// nodes, partitions and tables that are in transition. Other operators send only valid commands,
/// so a missing validation would go unnoticed.
///
/// The cluster may accept or reject each command.
/// [dev.gamut.simulation.invariant.CatalogInvariants] checks every resulting catalog, and
/// [OperatorTables] and the other workloads check the data. Commands that are meant to discard data
/// go only to the operator's own tables, or to internal tables for which they must be rejected.
public final class HastyOperator extends Operator {
  /// No node has this address.
  public static final String NOWHERE = "elsewhere:1";

  /// No conversion or restore starts while the operator has this many tables, internal ones
  /// included.
  private static final int TABLES_MAX = 10;

  private final RunParameters shape;
  private final Predicate<NodeId> mayLose;
  private final OperatorTables own;

  /// False if [NodeOperator] does so: it must not see a lost node return.
  private final boolean drainsNodes;

  public HastyOperator(
      Seat seat,
      RunParameters shape,
      WorkloadRecorders records,
      boolean drainsNodes,
      RandomSource entropy) {
    super(seat, entropy, SECOND / 50, SECOND / 2);
    this.shape = shape;
    this.mayLose = records.mayLose();
    this.drainsNodes = drainsNodes;
    boolean mayBeLocal =
        drainsNodes
            && IntStream.rangeClosed(1, shape.nodes()).mapToObj(NodeId::new).noneMatch(mayLose);
    own = new OperatorTables(seat, new TableSpecGenerator(shape, entropy), mayBeLocal);
  }

  public void start() {
    script(() -> MigrationLoop.startJobs(this, "operator"));
    own.start();
    begin();
  }

  /// The later commands rest on a catalog that the earlier ones have made stale.
  @Override
  void act(Catalog catalog) {
    for (long left = entropy.between(1, 3); left > 0 && load.isRunning(); left--) {
      int dice = entropy.below(10);
      CatalogChange command =
          dice < 1 ? forNode(catalog) : dice < 4 ? forPartition(catalog) : forTable(catalog);
      if (command != null) {
        change(command);
      }
    }
  }

  private <T> T any(List<T> all) {
    return all.get(entropy.below(all.size()));
  }

  private <T> T any(Collection<T> all, Predicate<T> isPreferred) {
    List<T> preferred = all.stream().filter(isPreferred).toList();
    return any(!preferred.isEmpty() && entropy.chance(0.6) ? preferred : List.copyOf(all));
  }

  private Member anyMember(Catalog catalog) {
    return any(catalog.members(), member -> member.state() != Member.State.ACTIVE);
  }

  private PartitionDescriptor anyPartition(Catalog catalog) {
    Set<PartitionId> live = catalog.partitions().keySet();
    return any(
        catalog.partitionsWithReplicas().values(),
        partition ->
            TableCopy.isChangingReplicas(partition)
                || !live.contains(partition.id())
                || isInTransition(catalog, catalog.table(partition.table())));
  }

  private static boolean isInTransition(Catalog catalog, @Nullable Table table) {
    return table != null && (!catalog.isInPlace(table) || catalog.copyOf(table) != null);
  }

  private @Nullable CatalogChange forNode(Catalog catalog) {
    Member member = anyMember(catalog);
    int dice = entropy.below(4);
    if (dice == 0) {
      return new CatalogChange.AddMember(member.id(), NOWHERE, "", member.site());
    }
    if (dice == 1 || !drainsNodes) {
      // Only the other operator can stop the machine of a node that has left.
      Member holder = catalog.member(any(anyPartition(catalog).participants()));
      return holder == null || (drainsNodes && !holder.takesReplicas())
          ? null
          : new CatalogChange.RemoveMember(holder.id());
    }
    boolean drains = member.takesReplicas() || entropy.chance(0.5);
    return new CatalogChange.SetMemberState(
        member.id(), drains ? Member.State.DRAINING : Member.State.JOINING);
  }

  private @Nullable CatalogChange forPartition(Catalog catalog) {
    PartitionDescriptor partition = anyPartition(catalog);
    NodeId from = entropy.chance(0.8) ? any(partition.participants()) : anyMember(catalog).id();
    // The node after the next has not joined yet.
    NodeId to =
        entropy.chance(0.9) ? anyMember(catalog).id() : new NodeId(catalog.nextNode().value() + 1);
    Move move = partition.peers().move();
    Table table = catalog.table(partition.table());
    return switch (entropy.below(8)) {
      // Canceling a withdrawal stops waiting for the node, which may discard its writes.
      case 0 ->
          move != null && move.stage() == Move.Stage.WITHDRAWING
              ? null
              : new CatalogChange.AdvanceMove(partition.id(), partition.stage(), true);
      case 1 -> {
        boolean isReal = mayLose.test(from) && partition.participants().contains(from);
        long origin =
            isReal && partition.isLeaderless() ? partition.originOf(from) : Long.MAX_VALUE;
        yield new CatalogChange.RebuildReplica(partition.id(), from, origin, false);
      }
      case 2 -> {
        if (table != null) {
          await(new Call.ChooseLeader(table.name(), to, SECOND / 2));
        }
        yield null;
      }
      default -> {
        boolean isLost = mayLose.test(from) && entropy.chance(0.2);
        yield new CatalogChange.MoveReplica(partition.id(), from, to, isLost);
      }
    };
  }

  private @Nullable CatalogChange forTable(Catalog catalog) {
    List<Table> tables = List.copyOf(catalog.tables().values());
    List<Table> owned = tables.stream().filter(t -> OperatorTables.isOwn(catalog, t)).toList();
    if (owned.isEmpty() || entropy.chance(0.1)) {
      String name = entropy.chance(0.2) ? load.table() : own.drawName(any(List.of(KEPT, DOOMED)));
      return new CatalogChange.CreateTable(own.drawSpec(name));
    }
    if (entropy.chance(0.15)) {
      return forOtherTable(catalog, any(tables, table -> isInTransition(catalog, table)));
    }
    Table table = any(owned, each -> isInTransition(catalog, each) || entropy.chance(0.3));
    boolean isKept = catalog.ownerOf(table).startsWith(KEPT);
    String name = table.name();
    String sibling = own.drawName(isKept ? KEPT : DOOMED);
    boolean hasRoom = owned.size() < TABLES_MAX;
    return switch (entropy.below(12)) {
      case 0 ->
          isKept && catalog.userTables().contains(table) ? null : new CatalogChange.DropTable(name);
      case 1 -> new CatalogChange.RenameTable(name, entropy.chance(0.9) ? sibling : load.table());
      case 2, 3 -> new CatalogChange.CreateIndex(name, drawIndex());
      case 4 -> new CatalogChange.DropIndex(name, drawIndex().name());
      case 5, 6 -> new CatalogChange.AlterTable(name, drawAlteration(catalog));
      case 7, 8 -> hasRoom || !catalog.isInPlace(table) ? convert(table) : null;
      case 9 -> drawCopyStep(table);
      default -> restore(catalog, sibling, hasRoom);
    };
  }

  /// Returns a command that harms another workload's table only if it is wrongly accepted.
  private @Nullable CatalogChange forOtherTable(Catalog catalog, Table table) {
    if (catalog.userTables().contains(table)) {
      return entropy.chance(0.3)
          ? new CatalogChange.AdvanceMigration(table.id(), CatalogChange.MigrationStep.CANCEL, 0)
          : new CatalogChange.DropIndex(table.name(), drawIndex().name());
    }
    boolean isCopy = TableState.of(table).isTarget();
    return switch (entropy.below(isCopy ? 5 : 3)) {
      case 0 ->
          TableState.of(table).isReplaced() ? null : new CatalogChange.DropTable(table.name());
      case 1 -> new CatalogChange.RenameTable(table.name(), own.drawName(DOOMED));
      case 2 -> convert(table);
      case 3 -> new CatalogChange.CreateIndex(table.name(), drawIndex());
      default -> new CatalogChange.AlterTable(table.name(), drawAlteration(catalog));
    };
  }

  /// Only a consensus table can have the name of an index or of the lock table.
  private CatalogChange convert(Table table) {
    if (PlannedSplit.partitions(table.spec()) > 1) {
      return new CatalogChange.PreSplitTable(table.id(), List.of(Bytes.utf8("k4")));
    }
    return new CatalogChange.MigrateTable(
        table.name().contains(".") ? table.spec() : own.drawSpec(table.name()));
  }

  private IndexSpec drawIndex() {
    String name = any(List.of("hasty-1", "hasty-2"));
    return entropy.chance(0.5) ? IndexSpec.local(name, "field") : IndexSpec.global(name, "field");
  }

  private TableAlteration drawAlteration(Catalog catalog) {
    int replicasMax = Math.max(shape.replicas(), Math.min(6, catalog.members().size() + 1));
    return TableAlteration.parse(
        switch (entropy.below(4)) {
          case 0 -> Map.of("replicas", (int) entropy.between(shape.replicas(), replicasMax));
          case 1 -> Map.of("ttl", any(List.of("never", "3000d")));
          case 2 -> Map.of("maxValueSize", any(List.of("200", "1MiB")));
          default -> Map.of("changes", any(List.of("never", "10s")));
        });
  }

  private CatalogChange drawCopyStep(Table table) {
    CatalogChange.MigrationStep step =
        any(
            Stream.of(CatalogChange.MigrationStep.values())
                .filter(CatalogChange.MigrationStep::isOfOperator)
                .toList());
    boolean hasArgument = step == CatalogChange.MigrationStep.LIMIT_BUDGET;
    return new CatalogChange.AdvanceMigration(
        table.id(), step, hasArgument ? entropy.between(8_000, 20_000) : 0);
  }

  /// Returns the next step of a restore, of which other commands meet every stage.
  private @Nullable CatalogChange restore(Catalog catalog, String name, boolean hasRoom) {
    Table staged = TableRestore.stagedFor(catalog, name);
    if (staged == null) {
      var stage = new RestoreStep.Stage(own.drawSpec(name), null, "backup " + entropy.below(2));
      return hasRoom ? new CatalogChange.OfRestore(stage) : null;
    }
    if (entropy.chance(0.5)) {
      own.publish(staged);
      return null;
    }
    return new CatalogChange.OfRestore(
        entropy.chance(0.6)
            ? new RestoreStep.AddIndex(staged.id(), drawIndex())
            : new RestoreStep.End(List.of(staged.id())));
  }
}

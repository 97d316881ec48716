package dev.gamut.simulation.workload.operator;

import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.workload.LogicalProcess;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// The base class of simulated administrators, who read the catalog at random intervals while the
/// load runs and may then send a command.
public abstract class Operator extends LogicalProcess {
  private static final int FOCUSED_SPEEDUP = 3;

  private final long fromNanos;
  private final long toNanos;

  /// @param fromNanos how long it rests at least, and at most: drawn each time
  Operator(Seat seat, RandomSource entropy, long fromNanos, long toNanos) {
    super(seat, entropy);
    int speedup = load.isFocused() ? FOCUSED_SPEEDUP : 1;
    this.fromNanos = fromNanos / speedup;
    this.toNanos = toNanos / speedup;
  }

  abstract void act(Catalog catalog);

  /// The load has ended.
  void end() {}

  public final void begin() {
    script(this::look);
  }

  private void look() {
    sleep(entropy.between(fromNanos, toNanos));
    while (load.isRunning()) {
      if (await(new Call.GetCatalog(BasicWorkload.TIMEOUT_NANOS))
              instanceof Reply.CatalogIs(Catalog catalog)
          && load.created()
          && !load.areOperatorsPaused()
          && !catalog.partitions().isEmpty()) {
        act(catalog);
      }
      sleep(entropy.between(fromNanos, toNanos));
    }
    end();
  }

  /// An operator who has other replicas lead all the time: so leadership is handed over in the
  /// midst of whatever goes on, by leaders that are well.
  public static final class LeaderChooser extends Operator {
    public LeaderChooser(Seat seat, RandomSource entropy) {
      super(seat, entropy, 20 * MILLI, 1_500 * MILLI);
    }

    @Override
    void act(Catalog catalog) {
      List<Table> ordered =
          catalog.tables().values().stream()
              .filter(table -> table.spec().strategy().ordersWrites() && table.isCut())
              .toList();
      // A node that lags may not know any of them yet.
      if (ordered.isEmpty()) {
        return;
      }
      Table table = ordered.get(entropy.below(ordered.size()));
      PartitionDescriptor partition = table.partitions().getFirst();
      NodeId leader = partition.replicas().get(entropy.below(partition.replicas().size()));
      await(new Call.ChooseLeader(table.name(), leader, BasicWorkload.TIMEOUT_NANOS));
    }
  }

  /// An operator who moves replicas about while clients work, one after the other, and now and then
  /// thinks better of it, or gives up the node that one comes from for lost: whether it lives or
  /// not, but only one whose disk may lose what it has anyhow, so that not too many lose it at a
  /// time.
  public static final class Mover extends Operator {
    private static final int CANCEL_PERCENT = 10;
    private static final int LOST_PERCENT = 40;

    private final Predicate<NodeId> mayLose;

    public Mover(Seat seat, Predicate<NodeId> mayLose, RandomSource entropy) {
      super(seat, entropy, SECOND / 20, SECOND);
      this.mayLose = mayLose;
    }

    @Override
    void act(Catalog catalog) {
      List<PartitionDescriptor> all = new ArrayList<>(catalog.partitions().values());
      PartitionDescriptor partition = all.get(entropy.below(all.size()));
      Move under = partition.peers().move();
      List<NodeId> free = new ArrayList<>();
      for (Member member : catalog.members()) {
        if (!partition.replicas().contains(member.id()) && !isEndangered(partition, member.id())) {
          free.add(member.id());
        }
      }
      boolean mayCancel = under != null && under.stage() != Move.Stage.WITHDRAWING;
      if (mayCancel && entropy.below(100) < CANCEL_PERCENT) {
        await(new Call.CancelMove(partition.id(), partition.stage(), BasicWorkload.TIMEOUT_NANOS));
      } else if (under == null && !free.isEmpty()) {
        // Of a multi-leader table it is refused unless both are in one site.
        NodeId from = partition.replicas().get(entropy.below(partition.replicas().size()));
        move(partition, from, free.get(entropy.below(free.size())), isLost(from));
      } else if (under != null && !under.lost() && isLost(under.from())) {
        move(partition, under.from(), under.to(), true);
      }
    }

    /// Whether a node may lose the only copy of something.
    private boolean isEndangered(PartitionDescriptor partition, NodeId to) {
      return !partition.isLeaderless()
          && partition.replicas().size() == 1
          && (mayLose.test(to) || mayLose.test(partition.replicas().getFirst()));
    }

    private boolean isLost(NodeId node) {
      return mayLose.test(node) && entropy.below(100) < LOST_PERCENT;
    }

    private void move(PartitionDescriptor partition, NodeId from, NodeId to, boolean lost) {
      await(new Call.MoveReplica(partition.id(), from, to, lost, BasicWorkload.TIMEOUT_NANOS));
    }
  }

  /// An operator who now and then writes off what a replica of a leaderless table has, whole as it
  /// may be, and has it rebuilt: on nodes alone whose disks may lose what they have anyhow, so that
  /// not too many lose it at a time.
  public static final class Rebuilder extends Operator {
    private final Predicate<NodeId> mayLose;

    public Rebuilder(Seat seat, Predicate<NodeId> mayLose, RandomSource entropy) {
      super(seat, entropy, SECOND / 2, 4 * SECOND);
      this.mayLose = mayLose;
    }

    @Override
    void act(Catalog catalog) {
      List<PartitionDescriptor> all = new ArrayList<>(catalog.partitions().values());
      PartitionDescriptor partition = all.get(entropy.below(all.size()));
      List<NodeId> keepers = partition.participants();
      NodeId node = keepers.get(entropy.below(keepers.size()));
      if (mayLose.test(node)) {
        long origin = partition.originOf(node);
        await(
            new Call.RebuildReplica(
                partition.id(), node, origin, false, BasicWorkload.TIMEOUT_NANOS));
      }
    }
  }

  /// An operator who changes again and again how many replicas answer for the load's table, while
  /// some nodes know of it and others do not yet. Its promises hold all the while: the quorums
  /// overlap, and W exceeds the number of disks that may be damaged.
  public static final class TableAlterer extends Operator {
    private final TableSpec created;

    /// @param created the table as it was at first
    public TableAlterer(Seat seat, TableSpec created, RandomSource entropy) {
      super(seat, entropy, 50 * MILLI, 3_000 * MILLI);
      this.created = created;
    }

    /// Whether such a table has something to alter.
    public static boolean isFor(TableSpec table) {
      return table.strategy() == StrategyKind.SINGLE_LEADER
          ? !table.acknowledgement().canLose()
          : table.strategy().hasQuorums()
              && table.quorums().isRegular(table.quorums().read(), table.replicaCount());
    }

    @Override
    void act(Catalog catalog) {
      Table table = catalog.table(created.name());
      // While the table is converted to another strategy, it does not have these options.
      if (table == null || table.spec().strategy() != created.strategy()) {
        return;
      }
      TableSpec changed =
          created.strategy() == StrategyKind.SINGLE_LEADER
              ? table.spec().with(acknowledgement(table.spec().replicaCount()))
              : table.spec().with(quorums());
      TableAlteration alteration = TableAlteration.between(table.spec(), changed);
      change(new CatalogChange.AlterTable(table.name(), alteration));
    }

    /// With the leader a majority has each write, or a failover could lose some.
    private Acknowledgement acknowledgement(int replicas) {
      int others = replicas - 1;
      int least = replicas / 2;
      Acknowledgement drawn =
          others == 0 || entropy.chance(0.5)
              ? Acknowledgement.SYNC
              : Acknowledgement.semiSync(least + entropy.below(others + 1 - least));
      return entropy.chance(0.5) ? drawn.orContinue() : drawn;
    }

    private Quorums quorums() {
      int replicas = created.replicaCount();
      int least = Math.min(created.quorums().write(), (replicas + 1) / 2);
      int write = least + entropy.below(replicas + 1 - least);
      return new Quorums(
          replicas - entropy.below(write), write, false, created.quorums().conflict());
    }
  }
}

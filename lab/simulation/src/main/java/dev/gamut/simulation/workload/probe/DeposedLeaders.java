package dev.gamut.simulation.workload.probe;

import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.nemesis.DirectedFaults;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.workload.LogicalProcess;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.workload.SimulationFocus;
import dev.gamut.simulation.workload.WorkloadRecorders;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.LossRange;
import dev.gamut.wire.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Leaves deposed leaders with long uncommitted logs. The basic load cannot: it has too few writes
/// in flight before an isolated leader steps down.
///
/// In each round, the leader of a separate table is isolated and receives a burst of writes. Its
/// successors commit fewer or more entries than that, and may compact their logs. The former leader
/// then returns, possibly with an empty disk.
///
/// In the end, an acknowledged write must be present. If the table replicates asynchronously, the
/// write may instead be reported as lost, or fall into a loss range of the cluster's status.
public final class DeposedLeaders extends LogicalProcess {
  private static final String TABLE = "deposed";

  private static final long ISOLATION_NANOS_MAX = 6 * SECOND;

  /// Ends before a successor is elected, so that the burst is not retried there.
  private static final long BURST_TIMEOUT_NANOS = 250 * MILLI;

  /// Logs are cut at intervals of 64 entries, so a successor needs more than that to compact.
  private static final int SUCCESSOR_ENTRIES_MAX = 180;

  private static final int BURST_MAX = 300;
  private static final int CHECKED_PER_BURST = 4;
  private static final long CLOCK_TOLERANCE_MILLIS = 1_000;

  private final SimulatedWorld world;
  private final WorkloadRecorders records;
  private final TableSpec table;

  /// Its own, so that its timeouts open no circuit breaker of other workloads.
  private final ClientCore client;

  private final List<Acknowledged> unchecked = new ArrayList<>();
  private int keys;

  private record Acknowledged(Key key, Version version) {}

  public DeposedLeaders(
      Seat seat, SimulatedWorld world, WorkloadRecorders records, List<String> addresses) {
    super(seat, world.entropy("deposed leaders"));
    this.world = world;
    this.records = records;
    this.client = client(seat.process(), ClientConfig.of(addresses));
    this.table = drawTable().withReplicas(load.replicas()).withPartitions(1);
  }

  /// Returns whether a run has this workload.
  public static boolean isIn(SimulatedWorld world, RunParameters shape) {
    return (shape.focus() == SimulationFocus.FAILOVER || shape.focus() == SimulationFocus.SNAPSHOTS)
        && world.entropy("has deposed leaders").chance(0.6);
  }

  private TableSpec drawTable() {
    if (!mayCorruptDisks() && entropy.chance(0.6)) {
      return TableSpec.singleLeader(TABLE).with(Acknowledgement.ASYNC);
    }
    return entropy.chance(0.6) ? TableSpec.consensus(TABLE) : TableSpec.singleLeader(TABLE);
  }

  /// A node may not notice that it has lost the end of its journal, and then cannot report it.
  private boolean mayCorruptDisks() {
    return Stream.of(
            FaultKind.WRITE_LOST,
            FaultKind.WRITE_MISDIRECTED,
            FaultKind.BITS_ROTTED,
            FaultKind.BIT_FLIPPED,
            FaultKind.SECTOR_UNREADABLE,
            FaultKind.DISK_ROLLED_BACK)
        .anyMatch(kind -> world.mix().rate(kind) > 0);
  }

  public void begin() {
    load.finalChecks.start(this, this::run, this::check);
  }

  private void run() {
    if (create(table)) {
      takeTurns(2 * SECOND, this::depose);
    }
  }

  private void depose() {
    DirectedFaults faults = load.faults;
    PartitionDescriptor partition = partition();
    if (faults == null || !faults.areAllowed() || partition == null) {
      return;
    }
    List<NodeId> others = new ArrayList<>(partition.replicas());
    List<NodeId> fragile = others.stream().filter(records.mayLose()).toList();
    boolean losesDisk = !fragile.isEmpty() && entropy.chance(0.4);
    if (losesDisk) {
      transferLeadership(anyOf(fragile));
    }
    NodeId leader = overwrite(1) ? leader() : null;
    if (leader == null || !others.remove(leader) || others.size() < 2) {
      return;
    }
    Runnable heal = faults.isolate(leader, ISOLATION_NANOS_MAX);
    burst();
    if (losesDisk) {
      faults.replaceDisk(leader);
    }
    sleep(entropy.between(300 * MILLI, SECOND));
    int entries = (int) entropy.between(1, entropy.chance(0.3) ? 10 : SUCCESSOR_ENTRIES_MAX);
    if (overwrite(entries) && entropy.chance(0.8)) {
      // A leader retains the entries that a follower is missing, but other replicas do not.
      sleepUpTo(SECOND / 2);
      others.remove(leader());
      transferLeadership(anyOf(others));
    }
    heal.run();
  }

  private NodeId anyOf(List<NodeId> nodes) {
    return nodes.get(entropy.below(nodes.size()));
  }

  private @Nullable PartitionDescriptor partition() {
    Table found = records.machines().latest().table(TABLE);
    return found == null || !found.isCut() ? null : found.partitions().getFirst();
  }

  private void transferLeadership(NodeId to) {
    await(client, new Call.ChooseLeader(TABLE, to, SECOND));
    for (int i = 0; i < 8 && !to.equals(leader()); i++) {
      sleep(100 * MILLI);
    }
  }

  /// Returns the node that claims to lead the table in the highest term, or null if none does.
  private @Nullable NodeId leader() {
    PartitionDescriptor partition = partition();
    NodeId leader = null;
    long term = 0;
    for (NodeStatus status : statuses(100 * MILLI)) {
      for (NodeStatus.ReplicaStatus replica : status.replicas()) {
        boolean isOfTable = partition != null && replica.partition().equals(partition.id());
        if (isOfTable && replica.role().equals("leader") && replica.term() > term) {
          leader = status.node();
          term = replica.term();
        }
      }
    }
    return leader;
  }

  private List<NodeStatus> statuses(long timeoutNanos) {
    return await(client, new Call.GetStatus(timeoutNanos)) instanceof Reply.Statuses(var members)
        ? members.stream().map(Reply.MemberStatus::status).filter(Objects::nonNull).toList()
        : List.of();
  }

  private void burst() {
    int count = (int) entropy.between(BURST_MAX / 4, BURST_MAX);
    for (int i = 0; i < count; i++) {
      boolean isChecked = i % (count / CHECKED_PER_BURST) == 0;
      Key key = Key.of(isChecked ? "checked-" + ++keys : "burst");
      client.submit(
          put(key, BURST_TIMEOUT_NANOS),
          reply -> {
            if (isChecked && reply instanceof Reply.Written(Outcome.Applied(Version version), _)) {
              unchecked.add(new Acknowledged(key, version));
            }
          });
    }
    sleep(BURST_TIMEOUT_NANOS);
  }

  /// Appends `count` entries to the log, and returns whether the last write succeeded.
  private boolean overwrite(int count) {
    for (int i = 1; i < count; i++) {
      client.submit(put(Key.of("filler"), BasicWorkload.TIMEOUT_NANOS), _ -> {});
    }
    Reply last = await(client, put(Key.of("filler"), BasicWorkload.TIMEOUT_NANOS));
    return last instanceof Reply.Written(Outcome.Applied _, _);
  }

  private static Call put(Key key, long timeoutNanos) {
    return new Call.Put(TABLE, key, Value.text(TABLE), new Condition.Always(), timeoutNanos);
  }

  private @Nullable String check() {
    List<LossRange> ranges = unchecked.isEmpty() ? List.of() : lossRanges();
    for (Acknowledged write : List.copyOf(unchecked)) {
      if (!isReported(write.version(), ranges)
          && !(get(TABLE, write.key()) instanceof Reply.Read(Item item, _) && item != null)) {
        return "silent loss: " + write + " is neither readable nor reported, in " + ranges;
      }
      unchecked.remove(write);
    }
    return null;
  }

  private boolean isReported(Version write, List<LossRange> ranges) {
    boolean areClocksRight =
        !world.mix().hasWrongClocks() && world.mix().rate(FaultKind.CLOCK_DRIFTED) == 0;
    long latest = areClocksRight ? write.time().millis() + CLOCK_TOLERANCE_MILLIS : Long.MAX_VALUE;
    return table.acknowledgement().canLose()
        && (records.machines().isReportedLost(write)
            || ranges.stream().anyMatch(range -> range.afterMillis() <= latest));
  }

  private List<LossRange> lossRanges() {
    PartitionDescriptor partition = partition();
    return statuses(BasicWorkload.TIMEOUT_NANOS).stream()
        .flatMap(status -> LossRange.of(status).stream())
        .filter(range -> partition != null && range.partition().equals(partition.id()))
        .toList();
  }
}

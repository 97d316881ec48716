package dev.gamut.simulation.invariant;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.replica.IrreversibleStepObserver;
import dev.gamut.node.strategy.replica.ReplicaObserver;
import dev.gamut.node.strategy.replica.ReplicaObserver.Voters;
import dev.gamut.simulation.invariant.GroupLogs.Applied;
import dev.gamut.simulation.invariant.GroupLogs.Written;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.disk.DiskFault;
import dev.gamut.storage.disk.MemoryDisk;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What must hold of every group after every event, checked as it happens and not by looking at
/// everything again (Raft dissertation, figure 3.2):
///
/// - log matching: two entries with the same index and term are the same, and so are those before;
/// - leader completeness: what was applied anywhere is in the log of every later leader;
/// - state-machine safety: no two nodes apply different entries at an index, or come to different
///   results;
/// - monotonic commit: no node replaces an entry that it has applied;
/// - each node applies entries in order, each once;
/// - replicas only go forward: none on a sound disk takes a snapshot that is older than what it has
///   applied, unless it then knows that it lacks something;
/// - quorum durability: when an entry is applied first, a majority of the voters has it durable;
/// - voters keep what they counted for: see [ObservedReplicaLogs];
/// - own durability: a node applies what its own journal holds;
/// - journals keep what they said was durable, or know that they are damaged;
///
/// and those of [ElectionSafety], [ReadFreshness] and [NoDisruptiveServers]. Maps are never
/// iterated.
public final class RaftInvariants {
  private final SimulatedWorld world;
  private final CoordinatedWriteListener writes;
  private final NoDisruptiveServers disruptions;
  private final Preconditions preconditions;
  private final ElectionSafety ballots = new ElectionSafety();
  private final Map<PartitionId, GroupLogs> groups = new HashMap<>();
  private final Set<Version> losses = new HashSet<>();
  private final Set<Version> unexpected = new HashSet<>();
  private final Map<NodeId, Watch> watches = new HashMap<>();
  private AppliedListener states = (_, _, _) -> {};
  private Consumer<SimulatedMachine> groupChanges = _ -> {};
  private long checks;

  /// Hears of each entry whose changes are in a replica's store.
  @FunctionalInterface
  public interface AppliedListener {
    void applied(NodeId node, PartitionId partition, long index);
  }

  public RaftInvariants(
      SimulatedWorld world, CoordinatedWriteListener writes, Preconditions preconditions) {
    this.preconditions = preconditions;
    this.writes = writes;
    this.world = world;
    this.disruptions = new NoDisruptiveServers(world);
  }

  public long checks() {
    return checks;
  }

  public void onApplied(AppliedListener listener) {
    states = listener;
  }

  /// @param listener hears of each leader that logs another list of its group's members
  public void onGroupChange(Consumer<SimulatedMachine> listener) {
    groupChanges = listener;
  }

  /// What a replica believes of its group that the catalog does not say; null for nothing, and for
  /// one that has learned its group from a snapshot.
  public @Nullable String misbelief(PartitionDescriptor partition) {
    for (NodeId node : partition.replicas()) {
      Watch watch = watches.get(node);
      List<NodeId> voters = watch == null ? null : watch.votersOf(partition.id());
      if (voters != null && !Set.copyOf(voters).equals(Set.copyOf(partition.replicas()))) {
        return Text.format(
            "members: by the log of %s, %s vote in %s, and it has its replicas on %s",
            node, voters, partition.id(), partition.replicas());
      }
    }
    return null;
  }

  /// All writes of single-leader tables that were noted as lost.
  public Set<Version> losses() {
    return losses;
  }

  /// Writes of single-leader tables that were noted as lost, though no status had said that they
  /// might be.
  public Set<Version> unexpectedLosses() {
    return unexpected;
  }

  /// Watches one process of a node.
  ///
  /// @param mayLose whether the disk of this machine may lose what it had synced
  public Watch watch(SimulatedMachine machine, boolean mayLose) {
    Watch watch = new Watch(machine, mayLose);
    watches.put(watch.node, watch);
    return watch;
  }

  /// One process of a node.
  final class Watch implements ReplicaObserver {
    private final SimulatedMachine machine;
    private final NodeId node;
    private final boolean mayLose;
    private final Preconditions.NodeSteps steps;
    private final Map<PartitionId, RunningReplica> seats = new HashMap<>();

    private Watch(SimulatedMachine machine, boolean mayLose) {
      this.machine = machine;
      this.node = Objects.requireNonNull(machine.id(), "not a node");
      this.mayLose = mayLose;
      this.steps = preconditions.new NodeSteps(node, mayLose);
    }

    @Override
    public IrreversibleStepObserver steps() {
      return steps;
    }

    @Nullable List<NodeId> votersOf(PartitionId partition) {
      RunningReplica seat = seats.get(partition);
      return seat == null || !machine.isRunning() || seat.lists.isEmpty()
          ? null
          : seat.lists.lastEntry().getValue();
    }

    private RunningReplica seat(PartitionId partition) {
      return seats.computeIfAbsent(
          partition,
          _ -> new RunningReplica(groups.computeIfAbsent(partition, _ -> new GroupLogs()), node));
    }

    @Override
    public void started(PartitionId partition, RecoveredState start) {
      checks++;
      RunningReplica seat = seat(partition);
      seat.lastApplied = start.appliedIndex();
      Invariant.check(
          mayLose
              || !start.behind()
              || seat.logs.durable().last() == 0
              || seat.logs.mayBeBehind(start),
          "sound disks lose nothing: %s takes its replica of %s for incomplete",
          node,
          partition);
      if (mayLose) {
        // Its last vote may be on the disk without anybody having heard that.
        boolean _ = ballots.holds(partition, node, start.ballot(), true);
      }
      if (!start.installing() && !(mayLose && start.behind())) {
        checkKept(partition, seat.logs, start);
        seat.logs.lostUnnoticed(start.lastIndex());
      }
      seat.logs.starts(start);
      seat.appliedAtLoss = start.behind() ? seat.group.appliedAnywhere() : Long.MAX_VALUE;
      MembershipPreconditions membership = preconditions.group(partition);
      membership.enteredTerm(node, start.ballot().term());
      membership.durable(node, start.lastIndex(), start.runs().getLast().term());
    }

    /// A damaged disk may lose its tail as in a crash: a bad record there looks like a torn one.
    /// What had been durable for a while must be missed, unless writes were lost that claimed
    /// success. What was being replaced may be there, or what replaces it, or a part of that.
    private void checkKept(PartitionId partition, ObservedReplicaLogs logs, RecoveredState start) {
      MirroredLog log = logs.durable();
      if (mayLose && hasLostWrites()) {
        return;
      }
      if (!mayLose) {
        ballots.starts(partition, node, start.ballot());
      }
      long durable = log.sharedWith(logs.appended, mayLose ? log.settled() : log.last());
      Invariant.check(
          start.lastIndex() >= durable,
          "journals keep what they said was durable: %s starts with %d entries of %s, not %d",
          node,
          start.lastIndex(),
          partition,
          durable);
    }

    private boolean hasLostWrites() {
      MemoryDisk disk = machine.hardware();
      long lost = disk.count(DiskFault.WRITE_LOST) + disk.count(DiskFault.WRITE_MISDIRECTED);
      return lost + machine.diskReplacements() > 0;
    }

    @Override
    public void appended(PartitionId partition, LogEntry entry) {
      checks++;
      RunningReplica seat = seat(partition);
      Invariant.check(
          entry.index() > seat.lastApplied,
          "monotonic commit: %s replaces entry %d of %s, which it has applied",
          node,
          entry.index(),
          partition);
      seat.lists.tailMap(entry.index(), true).clear();
      MirroredLog log = seat.logs.appended;
      long previousTerm = log.term(entry.index() - 1);
      log.append(entry);
      Written mine = new Written(entry.payload().hashCode(), previousTerm);
      Written first = seat.group.written(entry, mine);
      if (first != null) {
        checkMatches(partition, entry, mine, first);
      }
    }

    private void checkMatches(PartitionId partition, LogEntry entry, Written mine, Written first) {
      Invariant.check(
          first.payloadHash() == mine.payloadHash(),
          "log matching: %s has another entry %d of term %d in %s than somebody else",
          node,
          entry.index(),
          entry.term(),
          partition);
      long previousTerm = mine.previousTerm();
      Invariant.check(
          first.previousTerm() == previousTerm || previousTerm < 0 || first.previousTerm() < 0,
          "log matching: %s has entry %d of term %d in %s behind one of term %d, not %d",
          node,
          entry.index(),
          entry.term(),
          partition,
          previousTerm,
          first.previousTerm());
    }

    @Override
    public void durable(PartitionId partition, List<LogEntry> entries, @Nullable Ballot ballot) {
      checks++;
      RunningReplica seat = seat(partition);
      seat.logs.hold(entries);
      MembershipPreconditions membership = preconditions.group(partition);
      if (ballot != null) {
        membership.enteredTerm(node, ballot.term());
      }
      entries.forEach(entry -> membership.durable(node, entry.index(), entry.term()));
      seat.logs.durable().look(world.nowNanos());
      if (ballot != null) {
        // One that was cast before may be written again, by a replica that has lost its log since.
        if (ballots.holds(partition, node, ballot, mayLose)) {
          checkVoter(partition, seat, ballot);
        }
      }
    }

    /// Of what it was counted for, the last that was applied anywhere stands for all. A vote is
    /// cast upon what was written before it: what is durable with it, whatever came or went since.
    private void checkVoter(PartitionId partition, RunningReplica seat, Ballot ballot) {
      long index = Math.min(seat.logs.highestCounted(), seat.group.appliedAnywhere());
      Applied there = seat.group.appliedAt(index);
      if (there != null
          && index > seat.appliedAtLoss
          && preconditions.group(partition).hasMajorityWithout(node, index, there.term())) {
        // The others committed this entry after the replica had lost it.
        index = seat.appliedAtLoss;
        there = seat.group.appliedAt(index);
      }
      Invariant.check(
          there == null
              || !seat.logs.counted(index, there.term())
              || seat.logs.votesWith(index, there.term()),
          "voters have what they were counted for: %s votes in term %d of %s without entry %d",
          node,
          ballot.term(),
          partition,
          index);
    }

    @Override
    public void restarted(PartitionId partition, long index, long term) {
      RunningReplica seat = seat(partition);
      seat.logs.restarted(index, term);
      seat.lists.clear();
      Invariant.check(
          index == 0 || mayLose || index >= seat.highestApplied || isIncomplete(partition),
          "replicas only go forward: %s goes on with %s at %d, and had applied %d",
          node,
          partition,
          index,
          seat.highestApplied);
      seat.lastApplied = index;
      if (index > 0) {
        // An installed snapshot must equal the state of its sender.
        states.applied(node, partition, index);
      }
    }

    private boolean isIncomplete(PartitionId partition) {
      MemoryStore store = machine.storeOf(partition);
      return store != null && ReplicaStoreInspector.get(store, StoreKeys.behind(partition)) != null;
    }

    @Override
    public void restartedDurably(PartitionId partition, long index, long term) {
      seat(partition).logs.restartedDurably(index, term);
      preconditions.group(partition).durable(node, index, term);
    }

    @Override
    public void applied(PartitionId partition, LogEntry entry, Result result) {
      checks++;
      RunningReplica seat = seat(partition);
      long last = seat.lastApplied;
      seat.lastApplied = entry.index();
      seat.highestApplied = Math.max(seat.highestApplied, entry.index());
      states.applied(node, partition, entry.index());
      Invariant.check(
          last == RunningReplica.UNKNOWN || entry.index() == last + 1,
          "%s applies entry %d of %s after %d",
          node,
          entry.index(),
          partition,
          last);
      Invariant.check(
          seat.logs.holdDurably(entry),
          "own durability: %s applies entry %d of %s, which its journal does not hold yet",
          node,
          entry.index(),
          partition);
      Applied mine =
          new Applied(entry.index(), entry.term(), entry.payload().hashCode(), hash(entry, result));
      Applied first = seat.group.appliedAt(entry.index());
      if (first == null) {
        seat.group.applies(mine);
        seat.group.checkQuorum(partition, node, entry);
        preconditions.group(partition).checkCommitted(entry);
        preconditions.committed(node, partition, entry, result);
        return;
      }
      Invariant.check(
          first.equals(mine),
          "state-machine safety: %s applies %s in %s where %s was applied",
          node,
          mine,
          partition,
          first);
    }

    @Override
    public void members(PartitionId partition, long index, Voters voters) {
      RunningReplica seat = seat(partition);
      seat.lists.put(index, voters.nodes());
      preconditions.group(partition).appended(node, index, voters, seat.logs.appended);
      if (seat.group.listed(index, seat.logs.appended.term(index), voters)) {
        groupChanges.accept(machine);
      }
    }

    @Override
    public void removed(PartitionId partition, boolean exists) {
      GroupLogs group = seat(partition).group;
      Invariant.check(
          !exists || !group.isVoter(node),
          "a replica that votes stays: %s drops that of %s",
          node,
          partition);
      group.removed(node, exists);
      seats.remove(partition);
      ballots.removed(partition, node);
    }

    @Override
    public void campaigns(PartitionId partition, long term, Voters electors) {
      checks++;
      disruptions.campaigns(partition, node, term, electors);
    }

    @Override
    public void leads(PartitionId partition, long term, Voters electors) {
      checks++;
      RunningReplica seat = seat(partition);
      seat.group.leads(seat.logs.appended.last(), term, electors);
      ballots.leads(partition, term, node, electors);
      preconditions.group(partition).elected(electors);
      seat.group.checkComplete(partition, node, term, seat.logs.appended);
    }

    @Override
    public void readRequested(PartitionId partition, long id) {
      RunningReplica seat = seat(partition);
      seat.reads.asked(id, seat.group.appliedAnywhere());
    }

    @Override
    public void readConfirmed(PartitionId partition, long id, long index) {
      checks++;
      seat(partition).reads.confirmed(partition, id, index);
    }

    @Override
    public void coordinated(
        PartitionId partition, Bytes encodedKey, Item.Sibling sibling, Frontier superseded) {
      steps.coordinated(partition, sibling);
      writes.made(encodedKey, sibling, superseded);
    }

    @Override
    public void lost(PartitionId partition, Version version, boolean wasExpected) {
      losses.add(version);
      if (!wasExpected) {
        unexpected.add(version);
      }
    }

    @Override
    public void differs(PartitionId partition, String what) {
      Invariant.check(false, "anti-entropy: %s of %s: %s", partition, node, what);
    }
  }

  /// A replica of the present process of a node.
  static final class RunningReplica {
    static final long UNKNOWN = -1;

    final GroupLogs group;
    final ObservedReplicaLogs logs;
    final ReadFreshness reads = new ReadFreshness();

    /// Who votes, by the lists that this process has appended, from their indexes on.
    final TreeMap<Long, List<NodeId>> lists = new TreeMap<>();

    long lastApplied = UNKNOWN;

    /// Whatever snapshots it has begun to install since.
    long highestApplied;

    /// If it started with lost data, the highest index that any node had applied then.
    long appliedAtLoss = Long.MAX_VALUE;

    RunningReplica(GroupLogs group, NodeId node) {
      this.group = group;
      this.logs = group.logs(node);
    }
  }

  /// Reads are fresh (Raft dissertation, 6.4): the index that a linearizable read is served at is
  /// not below what any node had applied when the read began, since that may have been
  /// acknowledged. One for each replica of a process, because read ids begin anew with it.
  static final class ReadFreshness {
    private final Map<Long, Long> floors = new HashMap<>();

    void asked(long id, long appliedAnywhere) {
      floors.put(id, appliedAnywhere);
    }

    void confirmed(PartitionId partition, long id, long index) {
      Long floor = floors.remove(id);
      Invariant.check(
          floor == null || index >= floor,
          "reads are fresh: a read of %s is served at %d, though %d was applied before it began",
          partition,
          index,
          floor == null ? 0 : floor);
    }
  }

  /// Returns the hash of the part of a result on which replicas must agree. Where a page of fencing
  /// tokens ends depends on the replica's cache, and reading one changes no state.
  private static int hash(LogEntry entry, Result result) {
    return result instanceof Result.MigrationState page
            && Command.of(entry).operation()
                instanceof Operation.MigrationOperation(MigrationRequest.ReadFences _)
        ? page.at().hashCode()
        : result.hashCode();
  }
}

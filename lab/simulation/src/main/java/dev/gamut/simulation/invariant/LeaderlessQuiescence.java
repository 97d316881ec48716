package dev.gamut.simulation.invariant;

import static dev.gamut.simulation.invariant.NodeMemoryInspector.at;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.internal.GuaranteedCopies;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.Node;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.shard.Shards;
import dev.gamut.node.statemachine.MigratedWriteOutcomes;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.leaderless.LeaderlessReplica;
import dev.gamut.node.strategy.leaderless.state.ClientSequences;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.storage.Store;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the memory of leaderless replicas and of causal tracking, once the faults and the load
/// have ended. Timeouts, retries and repair hide leaked or outdated state from clients.
///
/// Background workers still send requests, so a finding counts only while every poll repeats it.
///
/// The memory is read by reflection, so list each new queue in this class.
public final class LeaderlessQuiescence {
  private static final String NODE = "node.strategy.leaderless.";
  private static final String PROTOCOL = "replication.leaderless.";
  private static final String CAUSAL = "node.causal.";

  /// The fields that hold unfinished work.
  private static final List<String> PENDING =
      Stream.of(
              names(
                  NODE,
                  """
                  CutoverGate.held DecisionWriteBack.proposals DependencyGate.writes
                  LeaderlessCalls.asked LeaderlessCalls.early LeaderlessLog.backlogBytes
                  LeaderlessLog.rejections LeaderlessLog.waiting PartitionPolls.running
                  PaxosCoordinator.attempts PaxosCoordinator.completing QuorumRounds.rounds
                  QuorumSync.timer ReplicaMoveTask.adopting
                  ConflictHandover.pageId FeedTransfer.unappliedPages Incarnation.isReleased
                  state.Acceptor.answers state.Acceptor.unwritten state.ItemStore.unwritten
                  state.LeaderlessStateMachine.coordinated state.LogRecordCache.expected
                  state.PendingItemReads.all state.PendingItemReads.scans state.ProposedDots.given
                  """),
              names(
                  PROTOCOL,
                  """
                  DuplicateWrites.doubts ReadCoordinator.pending ReadRepair.pending
                  RetryLookup.pending RetryLookup.rivals WriteCoordinator.pending
                  antientropy.FloorHolds.holds
                  antientropy.AntiEntropyRequests.requests
                  """),
              names(
                  CAUSAL,
                  """
                  CausalRequests.timer CausalRequests.waiting Confirmations.isCheckingCatalog
                  Confirmations.polls Confirmations.sweep Dependencies.activeByTable
                  Dependencies.byDot Dependencies.byPosition Dependencies.byScope
                  Dependencies.pendingByWrite DependencyJournal.isUnknown DependencyJournal.pending
                  DependencyJournal.unwritten DependencyPages.obsolete DependencyPages.pageOf
                  DependencyReceiver.held DependencyReceiver.heldBytes
                  """))
          .flatMap(List::stream)
          .toList();

  /// The parts of a replica that must follow the epoch of its partition.
  private static final List<String> EPOCHS =
      names(
          "",
          """
          descriptor.epoch calls.descriptor.epoch calls.sync.descriptor.epoch
          changes.descriptor.epoch copying.partition.epoch incarnation.loggedEpoch
          incarnation.cutover.runningEpoch moveTask.gapRepair.descriptor.epoch
          """);

  /// The frontiers that must reach all writes of a replica.
  private static final List<String> FRONTIERS =
      names("core.antiEntropy.", "seen common convergedWrites.implicit");

  private final ReplicaStoreInspector replicas;
  private final Function<NodeId, @Nullable Node> nodes;
  private final SortedSet<String> findings = new TreeSet<>();

  public LeaderlessQuiescence(
      ReplicaStoreInspector replicas, Function<NodeId, @Nullable Node> nodes) {
    this.replicas = replicas;
    this.nodes = nodes;
  }

  private static List<String> names(String prefix, String words) {
    return Stream.of(words.strip().split("\\s+")).map(prefix::concat).toList();
  }

  /// Returns a finding that all polls so far have had, or null.
  public @Nullable String poll() {
    List<Node> running =
        replicas.machines().stream()
            .filter(SimulatedMachine::isRunning)
            .map(machine -> nodes.apply(Objects.requireNonNull(machine.id())))
            .filter(Objects::nonNull)
            .toList();
    Catalog catalog =
        running.stream()
            .map(Node::catalog)
            .max(Comparator.comparingLong(Catalog::version))
            .orElseThrow();
    Set<String> earlier = new TreeSet<>(findings);
    findings.clear();
    Map<PartitionId, Map<Long, SequenceWindow>> numbers = new HashMap<>();
    for (Node node : running) {
      Member member = catalog.member(node.self());
      if (member != null && member.state() != Member.State.LOST) {
        checkNode(catalog, node, numbers);
      }
    }
    if (!earlier.isEmpty()) {
      findings.retainAll(earlier);
    }
    return findings.isEmpty() ? null : "quiescence: " + findings.first();
  }

  private void checkNode(
      Catalog catalog, Node node, Map<PartitionId, Map<Long, SequenceWindow>> numbers) {
    checkPending(node.self().toString(), new NodeMemoryInspector(at(node, "causal"), CAUSAL));
    for (Table table : catalog.tables().values()) {
      // The tables of an unfinished migration are not idle, and its target exchanges nothing.
      if (TableState.of(table).isTarget()
          || TableState.of(table).isReplaced()
          || catalog.copyOf(table) != null) {
        continue;
      }
      for (PartitionDescriptor partition : table.partitions()) {
        Shard shard = ((Shards) at(node, "shards")).of(partition.id());
        if (shard.replicas().get(partition.id()) instanceof LeaderlessReplica replica) {
          String name = partition.id() + " on " + node.self();
          checkReplica(name, table, partition, replica);
          if (catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
            checkNumbers(name, node.self(), replica, numbers);
          }
        }
      }
    }
  }

  private void checkPending(String name, NodeMemoryInspector memory) {
    for (String field : PENDING) {
      expect(memory.retained(List.of(field)) == null, name, "retains " + field);
    }
  }

  private void checkReplica(
      String name, Table table, PartitionDescriptor partition, LeaderlessReplica replica) {
    checkPending(name, new NodeMemoryInspector(replica, NODE, PROTOCOL));
    for (String path : EPOCHS) {
      expect(at(replica, path).equals(partition.epoch()), name, "has an outdated " + path);
    }
    for (String path : List.of("calls.terms.table", "gate.table")) {
      expect(at(replica, path).equals(table.spec()), name, "has an outdated " + path);
    }
    var machine = (LeaderlessStateMachine) at(replica, "machine");
    for (String path : machine.identity().isHandoffNode() ? List.<String>of() : FRONTIERS) {
      expect(at(replica, path).equals(machine.seen()), name, "has an outdated " + path);
    }
    expect(!machine.hasUnlistedDots(), name, "has unlisted dots");
    expect(!machine.identity().cutover().isOpen(), name, "expects a joining node");
    expect(
        GuaranteedCopies.of(table.spec()).isSynchronized(partition.id()),
        name,
        "is not synchronized");
  }

  /// Checks that the write numbers of clients are complete, stored and the same on all nodes.
  ///
  /// @param firsts the numbers of the first node of each partition
  private void checkNumbers(
      String name,
      NodeId node,
      LeaderlessReplica replica,
      Map<PartitionId, Map<Long, SequenceWindow>> firsts) {
    PartitionDescriptor partition = replica.descriptor();
    var machine = (LeaderlessStateMachine) at(replica, "machine");
    ClientSequences sequences = machine.sequences();
    for (Object peer : ((Map<?, ?>) at(replica, "moveTask.sequences.peers")).values()) {
      expect(
          at(peer, "acknowledged").equals(sequences.lastChange()),
          name,
          "has not delivered its write numbers");
    }
    if (machine.identity().isHandoffNode()) {
      expect(sequences.hasNumbersOfReplica(), name, "lacks the write numbers of a replica");
      expect(
          at(replica, "moveTask.conflicts.end").equals(machine.ledger().nextNumber()),
          name,
          "has not handed over its conflict log");
    }
    Map<Long, SequenceWindow> held = new TreeMap<>();
    ((Map<?, ?>) at(sequences, "clients"))
        .forEach((client, each) -> held.put((Long) client, (SequenceWindow) at(each, "all")));
    Map<Long, SequenceWindow> stored = storedNumbers(node, partition);
    // These changes are saved with the next log entry.
    for (Object part : (Set<?>) at(sequences, "parts.unsaved")) {
      stored.compute((Long) at(part, "client"), (id, _) -> held.get(id));
    }
    expect(stored.equals(held), name, "has not stored its write numbers");
    // Each node evicts expired clients by itself.
    if (!held.containsKey(MigratedWriteOutcomes.EVICTED_IDS)) {
      Map<Long, SequenceWindow> shared = new TreeMap<>();
      machine.listSequences((client, used) -> shared.merge(client, used, SequenceWindow::union));
      expect(
          firsts.computeIfAbsent(partition.id(), _ -> shared).equals(shared),
          name,
          "has other write numbers than its peers");
    }
  }

  private Map<Long, SequenceWindow> storedNumbers(NodeId node, PartitionDescriptor partition) {
    Map<Long, SequenceWindow> stored = new TreeMap<>();
    Bytes from = StoreKeys.state(partition, "client/");
    for (Store.Entry entry : replicas.entries(node, partition.id(), from, StoreKeys.behind(from))) {
      try {
        SequenceWindow.read(new ByteReader(entry.value()))
            .forEach((client, part) -> stored.merge(client, part, SequenceWindow::union));
      } catch (MalformedException e) {
        throw new IllegalStateException("stored write numbers cannot be read", e);
      }
    }
    return stored;
  }

  private void expect(boolean condition, String subject, String finding) {
    if (!condition) {
      findings.add(subject + " " + finding);
    }
  }
}

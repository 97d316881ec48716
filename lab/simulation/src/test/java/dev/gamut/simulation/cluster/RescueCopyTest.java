package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.io.Disk;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Member;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.storage.disk.MemoryDisk;
import dev.gamut.storage.journal.segment.SegmentFiles;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Starts one of three nodes from a rescue copy, which has zeros in place of a write.
final class RescueCopyTest {
  private static final int SECTOR = 512;

  /// Only two nodes have acknowledged the write. While the other one is down, the rescued node must
  /// not elect a leader with the third.
  ///
  /// @param isNew whether the zeros also cover the first records of the replica
  @ParameterizedTest
  @CsvSource({"false, 1", "true, 3", "true, 5"})
  void anAcknowledgedWriteSurvives(boolean isNew, long seed) throws IOException {
    // The negligible rate of the fault permits the damage, and the node's exit because of it.
    MigratingCluster servers =
        new MigratingCluster(3, seed, FaultMix.quiet().with(FaultKind.SECTOR_UNREADABLE, 1e-9));
    List<NodeId> nodes = servers.catalog().members().stream().map(Member::id).toList();
    NodeId rescued = nodes.stream().filter(servers.cluster::mayLose).findFirst().orElseThrow();
    List<NodeId> others = nodes.stream().filter(node -> !node.equals(rescued)).toList();
    NodeId witness = others.getFirst();
    NodeId absent = others.getLast();
    SimulatedMachine machine = servers.machine(rescued);

    servers.world.runFor(5 * SECOND);
    Map<String, byte[]> before = segments(machine.hardware());
    servers.create(TableSpec.consensus("t").withReplicas(3).withPartitions(1));
    servers.world.runFor(isNew ? SECOND / 200 : 5 * SECOND);
    servers.stop(absent);
    if (!isNew) {
      servers.world.runFor(10 * SECOND);
      before = segments(machine.hardware());
    }
    assertTrue(putIfAbsent(servers, "first"));
    servers.world.runFor(SECOND / 50);
    servers.stop(witness);
    machine.crash();
    makeChangesUnreadable(machine.hardware(), before, segments(machine.hardware()));

    start(servers, rescued);
    start(servers, absent);
    servers.world.runFor(20 * SECOND);
    assertFalse(putIfAbsent(servers, "second"));

    start(servers, witness);
    servers.world.runFor(40 * SECOND);
    assertEquals(List.of("first"), values(get(servers)));
  }

  /// Corruption also quarantines the leaderless replica, which then waits for an operator.
  ///
  /// @param isAtEnd whether the zeros are at the end of the journal, or before later records
  @ParameterizedTest
  @CsvSource({"true, 1", "false, 1", "true, 2", "false, 2"})
  void aRepairedNodeFormsAMajorityAfterARestart(boolean isAtEnd, long seed) throws IOException {
    MigratingCluster servers =
        new MigratingCluster(3, seed, FaultMix.quiet().with(FaultKind.SECTOR_UNREADABLE, 1e-9));
    List<NodeId> nodes = servers.catalog().members().stream().map(Member::id).toList();
    NodeId rescued = nodes.stream().filter(servers.cluster::mayLose).findFirst().orElseThrow();
    NodeId other = nodes.stream().filter(node -> !node.equals(rescued)).findFirst().orElseThrow();
    SimulatedMachine machine = servers.machine(rescued);
    servers.create(TableSpec.consensus("t").withReplicas(3).withPartitions(1));
    Quorums oneCopy = new Quorums(3, 1, false, ConflictPolicy.LAST_WRITER_WINS);
    servers.create(TableSpec.leaderless("u").withReplicas(3).withPartitions(1).with(oneCopy));
    servers.world.runFor(5 * SECOND);

    Map<String, byte[]> before = segments(machine.hardware());
    assertTrue(put(servers, "t", "x".repeat(2 * SECTOR)));
    assertTrue(put(servers, "u", "x"));
    servers.world.runFor(SECOND / 50);
    Map<String, byte[]> after = segments(machine.hardware());
    if (!isAtEnd) {
      assertTrue(put(servers, "t", "y".repeat(2 * SECTOR)));
      servers.world.runFor(SECOND);
    }
    machine.crash();
    makeChangesUnreadable(machine.hardware(), before, after);
    start(servers, rescued);
    servers.world.runFor(20 * SECOND);

    servers.stop(other);
    servers.stop(rescued);
    start(servers, rescued);
    servers.world.runFor(15 * SECOND);
    assertTrue(put(servers, "t", "z"));
  }

  /// The rescued node and the third must not form a quorum that misses the write.
  ///
  /// @param isConditional whether the writes use Paxos
  @ParameterizedTest
  @CsvSource({"false, 1", "true, 2"})
  void aLeaderlessQuorumIncludesAnAcknowledgedWrite(boolean isConditional, long seed)
      throws IOException {
    MigratingCluster servers =
        new MigratingCluster(3, seed, FaultMix.quiet().with(FaultKind.SECTOR_UNREADABLE, 1e-9));
    List<NodeId> nodes = servers.catalog().members().stream().map(Member::id).toList();
    NodeId rescued = nodes.stream().filter(servers.cluster::mayLose).findFirst().orElseThrow();
    List<NodeId> others = nodes.stream().filter(node -> !node.equals(rescued)).toList();
    NodeId witness = others.getFirst();
    NodeId absent = others.getLast();
    SimulatedMachine machine = servers.machine(rescued);
    Quorums majority = new Quorums(2, 2, false, ConflictPolicy.LAST_WRITER_WINS);
    servers.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(majority));
    servers.world.runFor(5 * SECOND);
    servers.stop(absent);
    servers.world.runFor(10 * SECOND);

    Map<String, byte[]> before = segments(machine.hardware());
    assertTrue(isConditional ? putIfAbsent(servers, "first") : put(servers, "t", "first"));
    servers.world.runFor(SECOND / 50);
    servers.stop(witness);
    machine.crash();
    makeChangesUnreadable(machine.hardware(), before, segments(machine.hardware()));
    start(servers, rescued);
    start(servers, absent);
    servers.world.runFor(20 * SECOND);
    assertInstanceOf(Reply.Failed.class, get(servers));
    assertEquals("suspect", role(servers, rescued));

    servers.stop(rescued);
    start(servers, rescued);
    servers.world.runFor(20 * SECOND);
    assertInstanceOf(Reply.Failed.class, get(servers));
    assertFalse(putIfAbsent(servers, "second"));

    start(servers, witness);
    servers.world.runFor(40 * SECOND);
    servers.stop(witness);
    servers.world.runFor(10 * SECOND);
    assertEquals(List.of("first"), values(get(servers)));
    assertEquals("home", role(servers, rescued));
  }

  private static String role(MigratingCluster servers, NodeId node) {
    TableId table = servers.table("t").id();
    Reply reply = servers.call(new Call.GetStatus(SECOND));
    return assertInstanceOf(Reply.Statuses.class, reply).members().stream()
        .filter(each -> each.member().id().equals(node))
        .flatMap(each -> requireNonNull(each.status()).replicas().stream())
        .filter(replica -> replica.table().equals(table))
        .findFirst()
        .orElseThrow()
        .role();
  }

  private static Reply get(MigratingCluster servers) {
    return servers.call(new Call.Get("t", Key.of("k"), ReadTerms.within(5 * SECOND)));
  }

  private static List<String> values(Reply reply) {
    Item item = requireNonNull(assertInstanceOf(Reply.Read.class, reply).item());
    return item.siblings().stream().map(each -> each.value().asText()).toList();
  }

  private static boolean put(MigratingCluster servers, String table, String text) {
    return SimulatedColocatedClient.isApplied(
        servers.call(MigratingCluster.put(table, "k", text, new Condition.Always())));
  }

  private static boolean putIfAbsent(MigratingCluster servers, String text) {
    return SimulatedColocatedClient.isApplied(
        servers.call(MigratingCluster.put("t", "k", text, new Condition.Absent())));
  }

  private static void start(MigratingCluster servers, NodeId node) {
    servers.machine(node).supervise(true);
    servers.machine(node).restart();
  }

  private static Map<String, byte[]> segments(MemoryDisk disk) throws IOException {
    Map<String, byte[]> contents = new TreeMap<>();
    for (String name : disk.list()) {
      if (SegmentFiles.slot(name).isPresent()) {
        try (Disk.File file = disk.open(name)) {
          byte[] bytes = new byte[(int) file.size()];
          int _ = file.read(0, bytes, 0, bytes.length);
          contents.put(name, bytes);
        }
      }
    }
    return contents;
  }

  private static void makeChangesUnreadable(
      MemoryDisk disk, Map<String, byte[]> before, Map<String, byte[]> after) {
    after.forEach(
        (name, now) -> {
          byte[] old = before.getOrDefault(name, new byte[now.length]);
          for (int at = 0; at < now.length; at += SECTOR) {
            if (!Arrays.equals(old, at, at + SECTOR, now, at, at + SECTOR)) {
              disk.makeUnreadable(name, at / SECTOR);
            }
          }
        });
  }
}

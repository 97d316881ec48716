package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.Node;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.storage.journal.segment.JournalConfig;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.frame.NodeIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Five isolated replicas each accept 2 MiB of siblings for one key. With production limits, the
/// merged item exceeds both a request frame and a journal record.
@Tag("large")
final class OversizedItemTest {
  private static final int REPLICAS = 5;
  private static final int SIBLINGS = 2 * REPLICAS;
  private static final Key KEY = Key.of("large");
  private static final Key OTHER = Key.of("other");
  private static final Condition ALWAYS = new Condition.Always();
  private static final WriteTerms ONE_COPY = new WriteTerms(false, 1, TIMEOUT_NANOS);

  private final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
  private final SimulatedServerCluster cluster =
      new SimulatedServerCluster(world, REPLICAS + 1, new Production());
  private final SimulatedApplicationClient client = newClient(cluster.addresses());
  private int starts;

  private final class Production implements SimulatedServerCluster.Setup {
    @Override
    public JournalConfig journal() {
      return JournalConfig.production(16 << 20);
    }

    @Override
    public void started(SimulatedProcess process, Node node) {
      starts++;
    }
  }

  @Test
  void theItemIsReplicatedReadAndResolved() {
    cluster.start();
    world.network().dropFrames(frame -> frame.length() > NodeIdentity.NODE_PAYLOAD_SIZE_MAX);
    world.runFor(5 * SECOND);
    TableSpec spec =
        TableSpec.leaderless("t")
            .withReplicas(REPLICAS)
            .withPartitions(1)
            .with(Quorums.majorities(REPLICAS))
            .withChanges(Duration.ofHours(1));
    call(Reply.Changed.class, new Call.CreateTable(spec, TIMEOUT_NANOS));
    writeInIsolation();

    assertOnEveryReplica(KEY, SIBLINGS);
    assertOnEveryReplica(OTHER, REPLICAS);
    assertEquals(SIBLINGS, get(Level.linearizable()).siblings().size());
    scan();
    readFeed();
    backUp();
    rebuild();
    cluster.machines().forEach(SimulatedMachine::crash);
    cluster.machines().forEach(SimulatedMachine::restart);
    world.runFor(10 * SECOND);
    move();
    resolve();
    delete();
    assertEquals(2 * cluster.machines().size(), starts, "process starts");
  }

  private void writeInIsolation() {
    List<SimulatedApplicationClient> writers =
        partition().replicas().stream().map(this::clientOf).toList();
    List<NetworkPartition> cuts =
        cluster.machines().stream()
            .map(node -> world.network().partition(List.of(node), except(node)))
            .toList();
    world.runFor(6 * SECOND);
    for (SimulatedApplicationClient writer : writers) {
      for (String letter : List.of("a", "b")) {
        Value value = Value.text(letter.repeat(Item.SIBLING_BYTES_MAX / 2));
        write(writer, new Call.Put("t", KEY, value, ALWAYS, ONE_COPY));
      }
      write(writer, new Call.Put("t", OTHER, Value.text("v"), ALWAYS, ONE_COPY));
    }
    cuts.forEach(world.network()::mend);
    world.runFor(30 * SECOND);
  }

  private void scan() {
    Call scan =
        new Call.Scan(
            "t", new ScanRange.All(), new PageRequest(10, 1 << 20, null), at(Level.regular()));
    assertHasItem(call(Reply.Page.class, scan));
  }

  private void backUp() {
    // The first page has only the other key.
    assertHasItem(backupPage(requireNonNull(backupPage(Bytes.EMPTY).resume())));
  }

  private Reply.Page backupPage(Bytes from) {
    Call scan =
        new BackupCall.ScanReplicas(
            table().id(), from, List.of(), List.of(), 10, 1 << 20, TIMEOUT_NANOS);
    return call(Reply.MergedPage.class, scan).page();
  }

  private static void assertHasItem(Reply.Page page) {
    assertEquals(
        SIBLINGS,
        page.rows().stream()
            .filter(row -> row.key().equals(KEY))
            .findFirst()
            .orElseThrow()
            .item()
            .siblings()
            .size(),
        "siblings in a page");
  }

  private void readFeed() {
    FeedMirror mirror = new FeedMirror(world);
    var _ = mirror.catchUp(client, ChangePosition.START);
    assertEquals(
        SIBLINGS, requireNonNull(mirror.items.get("large")).size(), "siblings in the feed");
  }

  private void rebuild() {
    PartitionDescriptor before = partition();
    NodeId node = before.replicas().getFirst();
    change(new CatalogChange.RebuildReplica(before.id(), node, before.originOf(node), false));
    assertFalse(partition().isRebuilding(node), "rebuilding");
    assertOnEveryReplica(KEY, SIBLINGS);
  }

  private void move() {
    List<NodeId> before = partition().replicas();
    NodeId spare =
        cluster.machines().stream()
            .map(SimulatedMachine::id)
            .filter(node -> !before.contains(node))
            .findFirst()
            .orElseThrow();
    change(new CatalogChange.MoveReplica(partition().id(), before.getLast(), spare, false));
    assertNull(partition().peers().move());
    assertOnEveryReplica(KEY, SIBLINGS);
  }

  private void resolve() {
    Condition seen = new Condition.Seen(Context.of(get(Level.regular())));
    write(client, new Call.Put("t", KEY, Value.text("resolved"), seen, TIMEOUT_NANOS));
    world.runFor(5 * SECOND);
    assertOnEveryReplica(KEY, 1);
  }

  private void delete() {
    write(client, new Call.Delete("t", KEY, ALWAYS, WriteTerms.within(TIMEOUT_NANOS)));
    world.runFor(5 * SECOND);
    assertOnEveryReplica(KEY, 0);
  }

  private void assertOnEveryReplica(Key key, int siblings) {
    Call get = new Call.Get("t", key, new ReadTerms(Level.eventual(), false, 1, TIMEOUT_NANOS));
    List<Integer> counts = new ArrayList<>();
    for (NodeId node : partition().replicas()) {
      Item item = assertInstanceOf(Reply.Read.class, clientOf(node).await(get)).item();
      counts.add(item == null ? 0 : item.siblings().size());
    }
    assertEquals(Collections.nCopies(REPLICAS, siblings), counts, key::toString);
  }

  private Item get(Level level) {
    return requireNonNull(call(Reply.Read.class, new Call.Get("t", KEY, at(level))).item());
  }

  private static ReadTerms at(Level level) {
    return new ReadTerms(level, false, TIMEOUT_NANOS);
  }

  private static void write(SimulatedApplicationClient writer, Call call) {
    Reply reply = writer.await(call);
    assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
  }

  private void change(CatalogChange change) {
    call(Reply.Changed.class, new Call.Change(change, TIMEOUT_NANOS));
    world.runFor(30 * SECOND);
  }

  private <R extends Reply> R call(Class<R> expected, Call call) {
    Reply reply = client.await(call);
    return assertInstanceOf(expected, reply, reply::toString);
  }

  private Table table() {
    return requireNonNull(
        call(Reply.CatalogIs.class, new Call.GetCatalog(TIMEOUT_NANOS)).catalog().table("t"));
  }

  private PartitionDescriptor partition() {
    return table().partitions().getFirst();
  }

  private SimulatedApplicationClient clientOf(NodeId node) {
    SimulatedApplicationClient pinned = newClient(List.of(node + ":1"));
    world.network().partition(List.of(pinned.machine()), except(requireNonNull(world.node(node))));
    return pinned;
  }

  private SimulatedApplicationClient newClient(List<String> addresses) {
    return new SimulatedApplicationClient(
        world, "c" + world.machines().size(), ClientConfig.of(addresses), _ -> {});
  }

  private List<SimulatedMachine> except(SimulatedMachine node) {
    return cluster.machines().stream().filter(other -> other != node).toList();
  }
}

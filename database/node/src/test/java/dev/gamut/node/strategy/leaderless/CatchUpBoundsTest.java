package dev.gamut.node.strategy.leaderless;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessMessage.Fetch;
import dev.gamut.replication.leaderless.message.LeaderlessMessage.FullSyncRequest;
import dev.gamut.replication.leaderless.message.TransferredItem;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A replica that is far behind catches up in bounded memory, and resumes after interruptions. The
/// test plays its peers, whose dot logs have dropped the writes.
final class CatchUpBoundsTest {
  private static final NodeId B = new NodeId(2);
  private static final NodeId C = new NodeId(3);
  private static final int ITEMS = 1_009;
  private static final int PAGE = 50;
  private static final int PAGES = Math.ceilDiv(ITEMS, PAGE);
  private static final Frontier ALL = Frontier.ofRange(2, 1, ITEMS);
  private static final TableSpec TABLE = LoneHome.table(3, 2);
  private static final int ASK_ACCEPTOR = 0;

  private LoneHome home = new LoneHome(TABLE);

  /// The frontiers of the peers that respond.
  private final Map<NodeId, Frontier> peers = new TreeMap<>(Map.of(B, ALL, C, ALL));

  private final ArrayDeque<Response> responses = new ArrayDeque<>();
  private final List<Fetch> fetches = new ArrayList<>();
  private final List<NodeId> pageSources = new ArrayList<>();
  private final List<Integer> requestedBytes = new ArrayList<>();
  private int ticks;
  private int latencyTicks;
  private int gapCountMax;
  private int acceptorPages;

  private record Response(int tick, NodeId from, LeaderlessMessage message) {}

  /// Keys were not written in key order, as in any hash-partitioned table.
  private static TransferredItem item(int key) {
    Version version = new Version(new HybridTime(1), new Dot(2, 1 + key * 389L % ITEMS));
    return TransferredItem.of(key(key), Item.of(version, Value.bytes(Bytes.utf8("v"))));
  }

  private static Bytes key(int key) {
    return Bytes.utf8(Integer.toString(10_000 + key));
  }

  private void receive(NodeId from, LeaderlessMessage message) {
    try {
      home.receive(from, out -> LeaderlessCodec.write(out.u8(LoneHome.PLAIN), message));
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }

  /// Runs for 100 ms.
  private void tick() {
    ticks++;
    peers.forEach(
        (peer, seen) -> receive(peer, new LeaderlessMessage.FrontierUpdate(seen, HybridTime.ZERO)));
    while (!responses.isEmpty() && responses.getFirst().tick() <= ticks) {
      Response response = responses.removeFirst();
      receive(response.from(), response.message());
    }
    home.pass();
    home.host.sent.stream().filter(sent -> peers.containsKey(sent.to())).forEach(this::serve);
    home.host.sent.clear();
    gapCountMax = Math.max(gapCountMax, home.machine.seen().gapCount());
  }

  private void serve(LoneReplicaHost.Sent sent) {
    try {
      ByteReader in = new ByteReader(sent.body());
      if (in.u8() == LoneHome.MOVING) {
        acceptorPages++;
        return;
      }
      switch (LeaderlessCodec.read(in)) {
        case Fetch fetch -> {
          fetches.add(fetch);
          respond(sent.to(), new LeaderlessMessage.Fetched(fetch.id(), List.of()));
        }
        case FullSyncRequest request -> servePage(sent.to(), request);
        default -> {}
      }
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }

  private void servePage(NodeId peer, FullSyncRequest request) {
    int from =
        (int) IntStream.range(0, ITEMS).filter(i -> key(i).compareTo(request.from()) < 0).count();
    int to = Math.min(ITEMS, from + PAGE);
    Frontier seen = peers.getOrDefault(peer, Frontier.EMPTY);
    List<TransferredItem> items =
        IntStream.range(from, to)
            .mapToObj(CatchUpBoundsTest::item)
            .filter(item -> seen.coversAll(item.dots()))
            .toList();
    pageSources.add(peer);
    requestedBytes.add(request.bytesMax());
    respond(
        peer,
        new LeaderlessMessage.FullSyncResponse(request.id(), items, to < ITEMS ? key(to) : null));
  }

  private void respond(NodeId from, LeaderlessMessage message) {
    responses.add(new Response(ticks + latencyTicks, from, message));
  }

  private void runSeconds(int seconds) {
    IntStream.range(0, 10 * seconds).forEach(_ -> tick());
  }

  private void runUntil(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      assertTrue(ticks < 3_000, "the replica makes no progress");
      tick();
    }
  }

  private void runHalfway() {
    runUntil(() -> pageSources.size() == PAGES / 2);
  }

  private void assertCompletesWithoutStartingOver() {
    runUntil(() -> home.machine.seen().coversAll(ALL));
    assertTrue(pageSources.size() <= PAGES + 3, pageSources.size() + " pages were sent");
    assertFalse(home.machine.hasUnlistedDots());
  }

  private void assertSyncKeepsFrontierSmall() {
    assertCompletesWithoutStartingOver();
    assertEquals(0, gapCountMax, "the frontier grows with the table");
    assertEquals(0, home.machine.dotLog().count());
  }

  @Test
  void aFullSyncGrowsNeitherTheFrontierNorTheDotLog() {
    assertSyncKeepsFrontierSmall();
  }

  @Test
  void aFullSyncIsReportedAsATransfer() {
    latencyTicks = 5;
    runUntil(
        () -> {
          home.replica().runMaintenance();
          return home.machine.seen().coversAll(ALL);
        });
    List<String> events =
        home.host.events.stream().filter(event -> event.startsWith("transfer-")).toList();
    assertTrue(events.getFirst().matches("transfer-start .*kind=catch-up"), events.toString());
    assertTrue(events.get(1).startsWith("transfer-progress"), events.toString());
    assertTrue(events.getLast().matches("transfer-end .*outcome=complete"), events.toString());
  }

  @Test
  void noPageIsRequestedWhileThePreviousOneIsNotApplied() {
    runHalfway();
    home.host.stallDisk();
    runSeconds(20);
    assertEquals(PAGES / 2, pageSources.size(), "pages pile up in memory");
    home.host.resumeDisk();
    assertCompletesWithoutStartingOver();
  }

  @Test
  void aPageWaitsForALogThatIsBrieflySaturated() {
    runHalfway();
    home.host.room = false;
    tick();
    tick();
    home.host.room = true;
    tick();
    tick();
    assertTrue(pageSources.size() > PAGES / 2, "the replica waits for a timeout");
    assertCompletesWithoutStartingOver();
  }

  @Test
  void theReplicasOfALoopShareTheMemoryForPages() {
    int budget = home.host.backpressure().pageBytesMax();
    home.host.backpressure().addPageReceivers(63);
    assertEquals(budget / 64, home.host.backpressure().pageBytesMax());
    home.replica().close();
    assertEquals(budget / 63, home.host.backpressure().pageBytesMax());
  }

  @Test
  void aPeerThatIsSlowerThanTheTimeoutIsStillUsed() {
    runHalfway();
    latencyTicks = 30;
    assertCompletesWithoutStartingOver();
  }

  @Test
  void aDistantPeerIsAskedForSeveralPagesUntilARequestTimesOut() {
    latencyTicks = 4;
    runHalfway();
    assertEquals(1 << 20, requestedBytes.getLast());
    responses.clear();
    runUntil(() -> !responses.isEmpty());
    assertEquals(requestedBytes.getFirst(), requestedBytes.getLast());
    assertCompletesWithoutStartingOver();
  }

  @Test
  void aFullSyncResumesAfterALongOutage() {
    runHalfway();
    peers.clear();
    responses.clear();
    runSeconds(150);
    peers.putAll(Map.of(B, ALL, C, ALL));
    assertCompletesWithoutStartingOver();
  }

  @Test
  void anotherReplicaContinuesWhenTheSourceFails() {
    runHalfway();
    peers.remove(pageSources.getLast());
    assertCompletesWithoutStartingOver();
  }

  @Test
  void aSyncFromTwoSourcesCoversOnlyWhatBothHadSeen() {
    Frontier older = Frontier.ofRange(2, 1, ITEMS - 100);
    peers.put(C, older);
    runHalfway();
    peers.remove(B);
    runUntil(() -> home.machine.seen().coversAll(older));
    assertEquals(older, home.machine.seen(), "claims writes that it has not received");
  }

  @Test
  void aFullSyncResumesAfterARestart() {
    runHalfway();
    home = new LoneHome(LoneHome.partition(TABLE), TABLE, home);
    responses.clear();
    assertCompletesWithoutStartingOver();
  }

  private void enterNextEpoch() {
    PartitionDescriptor old = LoneHome.partition(TABLE);
    home.replica()
        .reconfigure(
            new PartitionDescriptor(
                old.id(),
                old.table(),
                old.epoch() + 1,
                1,
                old.from(),
                null,
                old.replicas(),
                old.peers()));
    home.pass();
    responses.clear();
  }

  @Test
  void aFullSyncResumesInTheNextEpoch() {
    runHalfway();
    enterNextEpoch();
    assertCompletesWithoutStartingOver();
  }

  @Test
  void newWritesAreFetchedDuringAFullSync() {
    runUntil(() -> !pageSources.isEmpty());
    Frontier missed = Frontier.of(new Dot(3, 1));
    peers.put(C, ALL.join(missed));
    runUntil(() -> fetches.getLast().wanted().equals(missed));
    assertTrue(pageSources.size() < PAGES, "the dot logs may drop it before the sync ends");
  }

  @Test
  void readRepairsDoNotFragmentTheFrontier() {
    peers.clear();
    for (int key = 0; key < ITEMS / 4; key++) {
      receive(B, new LeaderlessMessage.Repair(0, item(key)));
      tick();
    }
    assertTrue(gapCountMax <= 3, gapCountMax + " gaps");
    assertTrue(home.machine.applied().last(2) > ITEMS - 10, "sessions and feeds see the repairs");
  }

  private void askForAcceptorStates() throws MalformedException {
    home.receive(C, out -> out.u8(LoneHome.MOVING).u8(ASK_ACCEPTOR).varint(1).bytes(Bytes.EMPTY));
    tick();
  }

  @Test
  void writesThatOnlyALostSourceHadSeenAreListedByALocalScan() throws MalformedException {
    peers.put(C, Frontier.EMPTY);
    runHalfway();
    tick();
    peers.put(B, Frontier.EMPTY);
    enterNextEpoch();
    askForAcceptorStates();
    assertEquals(0, acceptorPages, "a joining replica would miss the unlisted writes");
    runUntil(() -> !home.machine.hasUnlistedDots());
    List<TransferredItem> copied =
        IntStream.range(0, PAGES / 2 * PAGE).mapToObj(CatchUpBoundsTest::item).toList();
    assertEquals(TransferredItem.dotsOf(copied), home.machine.seen(), "stored writes are unlisted");
    askForAcceptorStates();
    assertEquals(1, acceptorPages);
  }

  @Test
  void injectedBugsAreDetected() {
    assertDetected(
        Defect.LIST_DOTS_OF_FULL_SYNC,
        "the frontier grows with the table",
        () -> new CatchUpBoundsTest().assertSyncKeepsFrontierSmall());
  }
}

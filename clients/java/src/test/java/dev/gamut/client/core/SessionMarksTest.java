package dev.gamut.client.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.SessionToken;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.OperationIdDots;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class SessionMarksTest {
  private static final PartitionId CARTS = new PartitionId(1);
  private static final PartitionId HOME = new PartitionId(2);
  private static final PartitionId OTHER = new PartitionId(3);

  private final SessionMarks session = new SessionMarks(SessionToken.EMPTY);

  private void saw(PartitionId partition, SessionMark mark) {
    NodeId node = new NodeId(1);
    Version version = new Version(HybridTime.ofMillis(1), new Dot(1, 1));
    session.saw(
        new Receipt(
                Level.Kind.LINEARIZABLE,
                0,
                node,
                partition,
                List.of(node),
                List.of(node),
                List.of(),
                1,
                version)
            .seeing(mark));
  }

  private @Nullable SessionMark known(PartitionId partition) throws MalformedException {
    return SessionNeed.decode(session.needOf(partition)).mark();
  }

  @Test
  void aTransactionLeavesWhatWasSeenElsewhere() throws MalformedException {
    saw(CARTS, SessionMark.of(10, 4));
    saw(OTHER, SessionMark.of(30, 5));
    saw(HOME, SessionMark.of(20, 7).and(new Dot(30, 9)));
    session.sawTransaction(HOME, new Dot(20, 7), Map.of(HOME, 20L, OTHER, 30L));
    assertEquals(SessionMark.of(10, 4), known(CARTS));
    assertEquals(SessionMark.of(20, 7), known(HOME));
    assertEquals(SessionMark.of(30, 9), known(OTHER));
    assertEquals(SessionMark.NONE, known(new PartitionId(4)), "nothing was seen there");
  }

  @Test
  void whereATransactionStandsMayBeUnknown() throws MalformedException {
    saw(CARTS, SessionMark.of(10, 4));
    saw(OTHER, SessionMark.of(30, 5));
    saw(HOME, SessionMark.of(20, 7));
    session.sawTransaction(HOME, new Dot(20, 7), Map.of(HOME, 20L, OTHER, 30L));
    assertEquals(SessionMark.of(10, 4), known(CARTS));
    assertNull(known(OTHER), "its leader has to answer");
  }

  /// As when the answer to a repetition has no receipt.
  @Test
  void aTransactionMayBeLaterThanWhatWasTold() throws MalformedException {
    saw(HOME, SessionMark.of(20, 7).and(new Dot(30, 9)));
    session.sawTransaction(HOME, new Dot(20, 8), Map.of(HOME, 20L, OTHER, 30L));
    assertEquals(SessionMark.of(20, 8), known(HOME));
    assertNull(known(OTHER), "its leader has to answer");
  }

  @Test
  void theLatestPartitionIsKnownWithoutAMarkAndFromATokenThatIsCut() {
    PartitionId ofCopy = new PartitionId(5_000);
    saw(ofCopy, SessionMark.NONE);
    for (int i = 1; i <= 1_000; i++) {
      saw(new PartitionId(i), SessionMark.of(i + 1, 7));
    }
    SessionToken token = SessionToken.parse(session.token().text());
    assertTrue(token.isCut());
    assertEquals(ofCopy, new SessionMarks(token).latest(), "the newest partition that responded");
  }

  @Test
  void whatAllReplicasHaveDoesNotFillTheToken() {
    for (int i = 1; i <= 1_000; i++) {
      saw(new PartitionId(i), SessionMark.NONE);
    }
    SessionToken token = SessionToken.parse(session.token().text());
    assertFalse(token.isCut());
    assertEquals(new PartitionId(1_000), new SessionMarks(token).latest());
  }

  @Test
  void marksApplyOnlyInTheirOwnCluster() {
    PartitionId partition = new PartitionId(5);
    LinkedHashMap<PartitionId, SessionMark> marks = new LinkedHashMap<>();
    marks.put(partition, SessionMark.of(6, 100));
    SessionMarks released =
        new SessionMarks(new SessionToken(HybridTime.ZERO, marks, false, false));
    released.enter(-1);
    SessionMarks resumed = new SessionMarks(SessionToken.parse(released.token().text()));
    resumed.enter(0);
    resumed.enter(-1);
    assertEquals(marks.get(partition), resumed.token().mark(partition));
    SessionMarks elsewhere = new SessionMarks(SessionToken.parse(resumed.token().text()));
    elsewhere.enter(Long.MAX_VALUE);
    assertNull(elsewhere.token().mark(partition));
  }

  @Test
  void theReplicaFilterMatchesItsGoldenSample() {
    String golden = "IfxVHQEAAAAAAAAAAAABAAUCBQMB-_9_gAH8_3-AAf7_f4CAgICAgICAQA";
    List<Long> origins = List.of(7L, 251L, 322L);
    session.enter(5L << 22);
    origins.forEach(session::dependOn);
    assertEquals(golden, session.token().text());
    SessionMarks resumed = new SessionMarks(SessionToken.parse(golden));
    assertEquals(
        List.of(7L, 70L, 251L, 259L, 322L),
        LongStream.rangeClosed(1, 322).filter(resumed::dependsOn).boxed().toList());
  }

  @Test
  void theHoldersInARequestMatchTheirGoldenSample() throws MalformedException {
    Bytes golden = Bytes.wrap(HexFormat.of().parseHex("0900000000000000020203ac02"));
    List<NodeId> holders = List.of(new NodeId(3), new NodeId(300));
    assertEquals(golden, SessionNeed.encodeUntracked(new HybridTime(9), holders));
    assertEquals(new SessionNeed(new HybridTime(9), null), SessionNeed.decode(golden));
    assertEquals(holders, SessionNeed.holders(golden));
  }

  @Test
  void aTokenListsTheLatestTablesAndBoundsTheOthers() {
    session.enter(-1);
    for (int id = 1; id <= 10; id++) {
      TableId table = new TableId(id);
      var partition =
          new PartitionDescriptor(CARTS, table, 1, 2, Bytes.EMPTY, null, List.of(new NodeId(1)));
      session.sawTable(
          new Table(table, TableSpec.local("t" + id).withPartitions(1), List.of(partition)));
    }
    SessionTables resumed = new SessionMarks(SessionToken.parse(session.token().text())).tables();
    assertEquals(List.of(new Dot(3, 5), new Dot(3_651, 3)), resumed.encode().dots().subList(0, 2));
    assertEquals(10, resumed.generationOf("t10"));
    assertEquals(0, resumed.generationOf("t2"));
    assertEquals(2, resumed.unlisted());
  }

  @Test
  void aRecentPutMatchesItsGoldenSample() {
    TableId table = new TableId(2);
    Bytes key = Bytes.utf8("k");
    WriteName name = new WriteName(9, 3);
    session.enter(-1);
    session.sawPut(table, key, name);

    SessionToken token = SessionToken.parse(session.token().text());
    SessionMarks resumed = new SessionMarks(token);

    assertEquals(
        new Dot(0x6000_0000_0000_0009L, 0xcb8),
        token.marks().lastEntry().getValue().dots().getLast());
    assertEquals(OperationIdDots.of(name), resumed.putsOf(table, key));
    assertTrue(resumed.putsOf(table, Bytes.utf8("other")).isEmpty());
    assertTrue(resumed.causalPast().isEmpty());
  }

  @Test
  void recentPutsDoNotMakeATokenOverflow() {
    session.enter(-1);
    for (int i = 1; i <= 110; i++) {
      saw(new PartitionId(i), SessionMark.of(i + 1, 70_000));
      session.sawPut(new TableId(2), Bytes.utf8("k"), new WriteName(9, (1L << 52) + i));
      assertFalse(SessionToken.parse(session.token().text()).isCut());
    }
  }
}

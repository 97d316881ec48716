package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.model.Catalog;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.SessionToken;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A session has used a partition that no catalog within the client's reach contains. That
/// partition may belong to a table that has replaced the consensus table that the session reads.
final class SessionAheadOfCatalogTest {
  private static final PartitionId KNOWN = new PartitionId(30);
  private static final PartitionId OTHER = new PartitionId(40);
  private static final PartitionId UNKNOWN = new PartitionId(1_000_000);

  private final ToyCluster cluster = new ToyCluster(1);

  @Test
  void theReadIsSentAsUntrackedSoThatNoFollowerServesIt() throws MalformedException {
    var read = read(sessionOf(UNKNOWN), Level.session());
    assertNull(markOf(read), "the mark of the request");
  }

  @Test
  void aSessionThatIsNotAheadSendsItsMark() throws MalformedException {
    assertEquals(SessionMark.of(7, 1), markOf(read(sessionOf(KNOWN), Level.session())));
  }

  @Test
  void anEventualReadSendsItsMark() throws MalformedException {
    assertEquals(SessionMark.NONE, markOf(read(sessionOf(UNKNOWN), Level.eventual())));
  }

  @Test
  void theStagedTableOfARestoreMayHaveReplacedTheTable() throws MalformedException {
    TableSpec spec = ToyCluster.spec("likes", PartitionBy.HASH, 1, List.of());
    var assigned = new TableRestore.Assigned("staged", new TableId(39), 50, 1);
    cluster.add(TableRestore.staged(spec, null, "backup", assigned), OTHER.value());
    assertNull(markOf(read(sessionOf(OTHER), Level.session())));
  }

  @Test
  void aGlobalQueryAsksTheLeaderOfTheTableBeforeItReadsTheIndex() throws MalformedException {
    addTable();
    Table table = requireNonNull(cluster.catalog.table("likes"));
    cluster.add(GlobalIndex.tableFor(table, IndexSpec.global("i", "field"), 3), OTHER.value());
    ReadTerms terms = ReadTerms.within(ToyCluster.SECOND).in(sessionOf(UNKNOWN));
    IndexRange range = IndexRange.equalTo("i", List.of("v"));
    ToyNode.Received first = firstGet(new Call.Query("likes", range, PageRequest.first(1), terms));
    assertEquals(KNOWN, first.request.envelope().partition());
    assertNull(markOf(first));
    first.answer(new Result.Missing());
    cluster.world.runMillis(10);
    assertNotEquals(KNOWN, unansweredRead().request.envelope().partition());
  }

  @Test
  void aFallbackToEventualStillAdvancesTheSession() throws MalformedException {
    SessionMarks session = sessionOf(UNKNOWN);
    ToyNode.Received read = read(session, Level.session().orElse(Level.eventual()));
    List<NodeId> nodes = List.of(new NodeId(1));
    read.answer(
        new Result.Missing(),
        new Receipt(
            Level.Kind.EVENTUAL,
            0,
            nodes.getFirst(),
            KNOWN,
            nodes,
            nodes,
            List.of(),
            5,
            Version.NONE));
    cluster.world.runMillis(10);
    long origin = requireNonNull(cluster.catalog.table("likes")).partitions().getFirst().origin();
    assertEquals(SessionMark.of(origin, 5), SessionNeed.decode(session.needOf(KNOWN)).mark());
  }

  private static SessionMarks sessionOf(PartitionId partition) {
    var marks = new LinkedHashMap<>(Map.of(partition, SessionMark.of(7, 1)));
    return new SessionMarks(new SessionToken(HybridTime.ZERO, marks, false, false));
  }

  private void addTable() {
    TableSpec spec = ToyCluster.spec("likes", PartitionBy.HASH, 1, List.of());
    cluster.add(spec.withChanges(Duration.ofHours(1)), KNOWN.value());
    Catalog added = cluster.catalog;
    Catalog.Counters counters = new Catalog.Counters(100, 100, 100, 1);
    cluster.catalog =
        added.with(added.version() + 1, requireNonNull(added.table("likes")), counters);
  }

  private ToyNode.Received read(SessionMarks session, Level level) {
    addTable();
    ReadTerms terms = new ReadTerms(level, false, ToyCluster.SECOND).in(session);
    return firstGet(new Call.Get("likes", Key.of("k"), terms));
  }

  private ToyNode.Received firstGet(Call call) {
    cluster.submit(call);
    cluster.world.runMillis(10);
    return unansweredRead();
  }

  private ToyNode.Received unansweredRead() {
    return Stream.of(1, 2, 3)
        .flatMap(node -> cluster.node(node).unanswered.stream())
        .filter(received -> received.operation() instanceof Operation.Read)
        .findFirst()
        .orElseThrow();
  }

  private static @Nullable SessionMark markOf(ToyNode.Received read) throws MalformedException {
    return SessionNeed.decode(read.request.envelope().session()).mark();
  }
}

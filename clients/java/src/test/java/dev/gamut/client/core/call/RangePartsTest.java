package dev.gamut.client.core.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.RangePart;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteFailure;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.FailureReason;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RangeRead;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// How the client core validates, routes and reports the ranges of a transaction.
final class RangePartsTest {
  private static final Outcome.Aborted PHANTOM = new Outcome.Aborted(0, "");

  private final ToyCluster cluster = new ToyCluster(1);

  private static RangePart range(String table, ScanRange keys, boolean deletes) {
    return new RangePart(
        table, new RangeRead(RangePart.spanOf(keys), null, false, 0, List.of()), deletes);
  }

  private static RangePart words(String from, String to, boolean deletes) {
    return range("words", new ScanRange.Between(Bytes.utf8(from), Bytes.utf8(to)), deletes);
  }

  private static Call.Part read(String key) {
    return new Call.Part("words", Key.of(key), new Condition.Absent(), null);
  }

  private static Call.Transact transact(List<Call.Part> parts) {
    return new Call.Transact(parts, WriteTerms.within(5 * ToyCluster.SECOND));
  }

  private void upgrade() {
    cluster.catalog =
        cluster.catalog.withClusterVersion(cluster.catalog.version() + 1, ClusterVersion.V0_6);
  }

  private ToyNode.Received send(Call.Part... parts) {
    cluster.submit(transact(List.of(parts)));
    cluster.world.runMillis(100);
    return cluster.node(1).next();
  }

  private List<Long> partitions(RangePart range) {
    return range.partitions(Objects.requireNonNull(cluster.catalog.table(range.table()))).stream()
        .map(partition -> partition.id().value())
        .toList();
  }

  @Test
  void rangesAreLimitedSeparatelyFromKeys() {
    ClientConfig config = ClientConfig.of(List.of("localhost:7400"));
    List<Call.Part> parts =
        new ArrayList<>(Collections.nCopies(100, words("a", "b", false).part()));
    for (int i = 0; i < 500; i++) {
      parts.add(read("k" + i));
    }
    assertNull(CallLimits.check(transact(parts), config));
    for (Call.Part extra : List.of(read("more"), parts.getFirst())) {
      parts.add(extra);
      assertNotNull(CallLimits.check(transact(parts), config));
      parts.removeLast();
    }
  }

  @Test
  void aRangeCoversThePartitionsThatItOverlaps() {
    assertEquals(List.of(20L), partitions(words("a", "h", false)));
    assertEquals(List.of(21L, 22L), partitions(words("h", "q", false)));
    assertEquals(List.of(22L), partitions(words("z", "a", false)));
    Bytes key = Bytes.utf8("a");
    assertEquals(4, partitions(range("carts", new ScanRange.Prefix(key), false)).size());
    assertEquals(1, partitions(range("carts", new ScanRange.Within(key, key), false)).size());
  }

  @Test
  void aRangeIsSentOnceTheCatalogShowsTheUpgrade() {
    cluster.warm();
    RangePart range = words("a", "b", false);
    cluster.submit(transact(List.of(range.part())));
    cluster.world.runMillis(100);
    Reply.Failed rejected = assertInstanceOf(Reply.Failed.class, cluster.onlyReply());
    assertTrue(rejected.failure().message().endsWith(RangeRead.UPGRADE_REQUIRED));

    upgrade();
    ToyNode.Received received = send(range.part(), read("z"));
    var operation = assertInstanceOf(Operation.OfTransaction.class, received.operation());
    var commit = assertInstanceOf(TransactionRequest.Commit.class, operation.request());
    assertEquals(range.range(), commit.steps().getFirst().range());
    assertEquals(22, received.request.envelope().partition().value());
  }

  @Test
  void aRangeDeleteCoordinatesAndIsRetriedAfterAConflict() {
    upgrade();
    cluster.warm();
    Call.Part delete = words("i", "j", true).part();
    assertEquals(delete, transact(List.of(read("z"), delete)).home());
    send(delete).answer(new Result.Written(PHANTOM));
    cluster.world.runMillis(300);
    cluster.node(1).next().answer(ToyCluster.applied());
    cluster.world.runMillis(10);
    Reply.Written written = assertInstanceOf(Reply.Written.class, cluster.onlyReply());
    assertInstanceOf(Outcome.Applied.class, written.outcome());
  }

  @Test
  void aPhantomIsAConflictWithoutAKey() {
    Call.Transact transact = transact(List.of(words("a", "b", false).part()));
    assertEquals(
        new WriteFailure(FailureReason.CONFLICT, "words", null),
        WriteFailure.of(transact, PHANTOM));
    assertEquals("a range of table words: the condition is not satisfied", transact.why(PHANTOM));
  }
}

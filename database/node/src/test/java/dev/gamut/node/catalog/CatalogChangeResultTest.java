package dev.gamut.node.catalog;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Catalog;
import dev.gamut.model.Degradation;
import dev.gamut.model.Flag;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Limits;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Right;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.CatalogChange.SetUser;
import dev.gamut.wire.Result;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Flags, users, and what tables give up, in the catalog.
final class CatalogChangeResultTest {
  private Catalog catalog =
      Catalog.first(new UUID(1, 2), List.of(new Member(new NodeId(1), "a:1", "")));
  private long index;

  /// Why it is refused; null when it is done.
  private Result.@Nullable Reason apply(CatalogChange operation) {
    return apply(operation, Command.FORMAT_PENDING_REPLICAS);
  }

  private Result.@Nullable Reason apply(CatalogChange operation, int format) {
    index++;
    Bytes payload = Bytes.wrap(new byte[] {(byte) format});
    LogEntry entry = new LogEntry(index, 1, HybridTime.ofMillis(1_000 + index), payload);
    CatalogChangeResult change = CatalogChangeResult.of(catalog, entry, operation);
    Result.Refused refused = change.refused();
    if (refused != null) {
      return refused.reason();
    }
    catalog = requireNonNull(change.catalog());
    return null;
  }

  /// It has the time of its entry, so that all replicas have the same.
  @Test
  void aFlagIsWhatWasSetLast() {
    apply(new CatalogChange.SetFlag(Flag.on("f", 10)));
    apply(new CatalogChange.SetFlag(Flag.off("f").changedAt(7)));
    assertEquals(Map.of("f", Flag.off("f").changedAt(1_002)), catalog.flags());
    apply(new CatalogChange.RemoveFlag("f"));
    assertNull(apply(new CatalogChange.RemoveFlag("f")));
    assertEquals(Map.of(), catalog.flags());
  }

  /// Whoever changes one of the two need not know the other, which may change at the same time.
  @Test
  void tokenAndRightsOfAUserChangeApart() {
    Map<String, Right> read = Map.of("t", Right.READ);
    Map<String, Right> write = Map.of("t", Right.WRITE);
    Bytes first = User.digest("first");
    Bytes second = User.digest("second");
    assertNull(apply(new SetUser(new User("u", first, read), SetUser.Part.NEW)));
    assertNull(apply(new SetUser(new User("u", Bytes.EMPTY, write), SetUser.Part.RIGHTS)));
    assertNull(apply(new SetUser(new User("u", second, read), SetUser.Part.TOKEN)));
    assertEquals(new User("u", second, write).changedAt(1_003), catalog.users().get("u"));
    assertNull(apply(new SetUser(new User("u", first, read), SetUser.Part.TOKEN_AND_RIGHTS)));
    assertEquals(new User("u", first, read).changedAt(1_004), catalog.users().get("u"));
    SetUser ofNobody = new SetUser(new User("v", first, read), SetUser.Part.TOKEN);
    assertEquals(Result.Reason.NOT_FOUND, apply(ofNobody));
  }

  @Test
  void aMemberMovesButNoneIsAdded() {
    Member moved = new Member(new NodeId(1), "b:1", "", "eu");
    assertNull(apply(new CatalogChange.AnnounceMember(moved)));
    assertEquals(List.of(moved), catalog.members());
    Member stranger = new Member(new NodeId(2), "c:1", "");
    assertEquals(Result.Reason.NOT_FOUND, apply(new CatalogChange.AnnounceMember(stranger)));
    assertEquals(List.of(moved), catalog.members());
  }

  @Test
  void thereAreOnlySoManyFlags() {
    for (int i = 0; i < Limits.FLAG_COUNT_MAX; i++) {
      assertNull(apply(new CatalogChange.SetFlag(Flag.on("f" + i))));
    }
    assertEquals(Result.Reason.BAD_REQUEST, apply(new CatalogChange.SetFlag(Flag.on("more"))));
    assertNull(apply(new CatalogChange.SetFlag(Flag.off("f0"))));
  }

  @Test
  void onlyWhatMovesNoItemIsAltered() {
    TableSpec spec = new TableSpec("t", StrategyKind.LEADERLESS, PartitionBy.HASH, 2, 1, List.of());
    catalog = TableFactory.add(catalog, 50, spec);
    TableAlteration day = TableAlteration.parse(Map.of("ttl", "1d", "readQuorum", 1));
    assertNull(apply(new CatalogChange.AlterTable("t", day)));
    assertEquals(86_400_000L, requireNonNull(catalog.table("t")).spec().ttlMillis());
    TableAlteration tooMany = TableAlteration.parse(Map.of("ttl", "1s", "readQuorum", 2));
    assertEquals(Result.Reason.BAD_REQUEST, apply(new CatalogChange.AlterTable("t", tooMany)));
    TableAlteration ofLeader = TableAlteration.parse(Map.of("acknowledge", "sync"));
    assertEquals(Result.Reason.BAD_REQUEST, apply(new CatalogChange.AlterTable("t", ofLeader)));
    assertEquals(86_400_000L, requireNonNull(catalog.table("t")).spec().ttlMillis());
    assertEquals(Result.Reason.NOT_FOUND, apply(new CatalogChange.AlterTable("u", day)));
  }

  @Test
  void countersHaveNoIndexes() {
    catalog = TableFactory.add(catalog, 50, TableSpec.leaderless("likes").counters().forNodes(1));
    CatalogChange index =
        new CatalogChange.CreateIndex("likes", new IndexSpec("by_n", List.of("n")));
    assertEquals(Result.Reason.BAD_REQUEST, apply(index));
    assertEquals(List.of(), requireNonNull(catalog.table("likes")).indexes());
  }

  @Test
  void theIndexesOfAConversionTargetCannotBeDropped() {
    String copy = convertIndexedTable(Command.FORMAT_IDENTITY);
    assertEquals(Result.Reason.BAD_REQUEST, apply(new CatalogChange.DropIndex(copy, "local")));
    assertEquals(Result.Reason.BAD_REQUEST, apply(new CatalogChange.DropIndex(copy, "global")));
    assertEquals(Result.Reason.BAD_REQUEST, apply(new CatalogChange.DropTable(copy + ".global")));
  }

  /// Nodes of release 0.4.0 may apply the same entries.
  @Test
  void aConversionOfAnEarlierReleaseKeepsItsRulesForDroppingAnIndex() {
    String copy = convertIndexedTable(1);
    assertNull(apply(new CatalogChange.DropIndex(copy, "global")));
  }

  /// Starts a conversion with a command of the given format, and returns the name of its target.
  private String convertIndexedTable(int format) {
    TableSpec spec = TableSpec.consensus("t").withChanges(Duration.ofDays(1)).forNodes(1);
    assertNull(apply(new CatalogChange.CreateTable(spec.withPartitions(1))));
    assertNull(apply(new CatalogChange.CreateIndex("t", IndexSpec.local("local", "x"))));
    assertNull(apply(new CatalogChange.CreateIndex("t", IndexSpec.global("global", "x"))));
    assertNull(apply(new CatalogChange.MigrateTable(spec.withPartitions(2)), format));
    return requireNonNull(catalog.copyOf(requireNonNull(catalog.table("t")))).name();
  }

  @Test
  void aSingleLeaderTableStaysAsyncOrNot() {
    TableSpec spec = TableSpec.singleLeader("s").withPartitions(1).withReplicas(1);
    catalog = TableFactory.add(catalog, 50, spec);
    TableAlteration sync =
        TableAlteration.parse(Map.of("acknowledge", "sync", "whenTooFew", "go-on"));
    assertNull(apply(new CatalogChange.AlterTable("s", sync)));
    assertEquals(
        Acknowledgement.SYNC.orContinue(),
        requireNonNull(catalog.table("s")).spec().acknowledgement());
    TableAlteration async = TableAlteration.parse(Map.of("acknowledge", "async"));
    assertEquals(Result.Reason.BAD_REQUEST, apply(new CatalogChange.AlterTable("s", async)));
  }

  @Test
  void whatATableGivesUpStaysWhenItIsCut() {
    TableAlteration given = TableAlteration.parse(Map.of("whenOverloaded", "scans=off"));
    assertEquals(Result.Reason.NOT_FOUND, apply(new CatalogChange.AlterTable("r", given)));
    TableSpec spec = new TableSpec("r", StrategyKind.CONSENSUS, PartitionBy.RANGE, 3, 1, List.of());
    catalog = TableFactory.add(catalog, 50, spec);
    assertNull(apply(new CatalogChange.AlterTable("r", given)));
    Table uncut = requireNonNull(catalog.table("r"));
    TableSpec cut = uncut.spec().cutAt(List.of(Bytes.utf8("f")));
    catalog = TableFactory.place(catalog, 60, uncut.id(), cut, uncut);
    Table placed = requireNonNull(catalog.table("r"));
    assertEquals(2, placed.partitions().size());
    assertEquals(Degradation.NONE.withoutScans(), placed.whenOverloaded());
  }
}

package dev.gamut.node.catalog;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.Catalog;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.Degradation;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Member;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Priority;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSettings;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.internal.RestoreUndoMark;
import dev.gamut.model.internal.RestoredTableSwap;
import dev.gamut.node.peer.PeerReleases;
import dev.gamut.node.request.RestoredTableRequestCheck;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.RestoreStep;
import dev.gamut.wire.Result;
import dev.gamut.wire.Result.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Restores and renames in the catalog, and the requests that nodes accept around them.
final class TableRestoresTest {
  private static final Bytes KEY = Key.of("k").encodedKey(PartitionBy.HASH);
  private static final Operation PUT =
      new Operation.Put(KEY, new Condition.Always(), Value.text("v"));

  private Catalog catalog =
      Catalog.first(
          new UUID(1, 2),
          IntStream.rangeClosed(1, 3)
              .mapToObj(i -> new Member(new NodeId(i), "n" + i + ":1", ""))
              .toList());
  private long index;

  private @Nullable Reason apply(CatalogChange change) {
    index++;
    LogEntry entry = new LogEntry(index, 1, HybridTime.ofMillis(1_000 + index), Bytes.EMPTY);
    CatalogChangeResult result = CatalogChangeResult.of(catalog, entry, change);
    Result.Refused refused = result.refused();
    if (refused != null) {
      return refused.reason();
    }
    catalog = requireNonNull(result.catalog());
    return null;
  }

  private @Nullable Reason apply(RestoreStep step) {
    return apply(new CatalogChange.OfRestore(step));
  }

  private static TableSpec spec(String name) {
    return TableSpec.consensus(name).withPartitions(1).withChanges(Duration.ofDays(1)).forNodes(3);
  }

  private TableId stage(TableSpec spec) {
    assertNull(apply(new RestoreStep.Stage(spec, null, "backup")));
    return requireNonNull(TableRestore.stagedFor(catalog, spec.name())).id();
  }

  private List<String> visible() {
    return catalog.tables().values().stream().filter(catalog::isInPlace).map(Table::name).toList();
  }

  /// @param known the catalog by which the client has routed the request
  private @Nullable Reason check(Catalog known, TableId id, Operation operation) {
    PartitionDescriptor routed =
        requireNonNull(NameGeneration.forClients(known).table(id)).partitions().getFirst();
    Envelope envelope = Envelope.own(Priority.INTERACTIVE, 1, routed.id(), routed.epoch());
    Result.Refused refused =
        RestoredTableRequestCheck.check(
            new Request(envelope, operation),
            routed,
            table -> requireNonNull(catalog.table(table)).spec());
    return refused == null ? null : refused.reason();
  }

  @Test
  void allTablesArePublishedOrNone() {
    List<TableId> staged = List.of(stage(spec("a")), stage(spec("b")));
    apply(new RestoreStep.AddIndex(staged.getFirst(), IndexSpec.global("x", "x")));
    apply(new CatalogChange.CreateTable(spec("b")));
    assertEquals(Reason.ALREADY_EXISTS, apply(new RestoreStep.Publish(staged, false)));
    assertEquals(List.of("b"), visible());

    assertNull(apply(new RestoreStep.Publish(staged, true)));
    assertNull(apply(new RestoreStep.Publish(staged, true)));
    assertEquals(index, catalog.version(), "the caller waits for this version");
    assertNull(apply(new RestoreStep.End(staged)));
    assertEquals(List.of("a", "a.x", "b", "b-before-restore"), visible());
    assertEquals(List.of(), TableRestore.unfinished(catalog));
  }

  @Test
  void aSwapIsUndoneOnceForAllTablesOrNone() {
    apply(new CatalogChange.CreateTable(spec("b")));
    assertNull(apply(new RestoreStep.Swap(List.of(stage(spec("a")), stage(spec("b"))))));
    var undo = new RestoreStep.Undo(index, List.of("a", "b"));
    assertEquals(Reason.BAD_REQUEST, apply(new RestoreStep.Undo(undo.number(), List.of("a"))));
    apply(new CatalogChange.RenameTable("b-before-restore", "c"));
    assertEquals(Reason.BAD_REQUEST, apply(undo));
    assertEquals(List.of("a", "b", "c"), visible());
    apply(new CatalogChange.RenameTable("c", "b-before-restore"));
    assertNull(apply(undo));
    assertNull(apply(undo));
    assertEquals(List.of("a-before-undo", "b", "b-before-undo"), visible());
  }

  @Test
  void theOptionsOfSwapsAndRevertsMatchTheirSamples() {
    apply(new CatalogChange.CreateTable(spec("a")));
    apply(new RestoreStep.Stage(spec("a"), null, "id/a"));
    apply(new RestoreStep.Swap(List.of(TableRestore.unfinished(catalog).getFirst().id())));
    assertNull(apply(new RestoreStep.Undo(3, List.of("a"))));
    Table restored = requireNonNull(catalog.table("a-before-undo"));
    var previous = requireNonNull(catalog.table("a")).spec().settings().more();
    String sample = "3,1003,a,a-before-restore,id/a";
    assertEquals(sample, restored.spec().settings().more().get("swappedIn"));
    assertEquals(sample, previous.get("swappedOut"));
    assertEquals("1004", previous.get("undoneAt"));
    assertEquals(
        new RestoredTableSwap(3, 1003, "a", "a-before-restore", "id/a"),
        RestoredTableSwap.thatPublished(restored));
    TableSpec reverting = TableCopy.reverting(spec("a"), new TableId(300));
    assertEquals("300", reverting.settings().more().get("reverts"));
    assertTrue(TableCopy.reverts(reverting, new TableId(300)));
  }

  @Test
  void aPositionFromAfterAnUndoMatchesItsSample() {
    PartitionId partition = new PartitionId(7);
    ChangePosition plain = ChangePosition.of(new TableId(3)).with(partition, Bytes.utf8("p"));
    String sample = "1OZ4RAEDAgAIAewHAAAAAAAHAXA";
    assertEquals(sample, RestoreUndoMark.marked(plain, 1004).toString());
    ChangePosition parsed = ChangePosition.parse(sample).of(partition);
    assertFalse(RestoreUndoMark.invalidates(parsed, 1004));
    assertTrue(RestoreUndoMark.invalidates(parsed, 1005));
    assertTrue(RestoreUndoMark.invalidates(plain, 1004));
  }

  @Test
  void aSwapIsNotRecordedWhileANodeRunsRelease050() {
    PeerReleases releases = new PeerReleases();
    assertNotNull(releases.check(new CatalogChange.OfRestore(new RestoreStep.Swap(List.of()))));
    assertNull(
        releases.check(new CatalogChange.OfRestore(new RestoreStep.Publish(List.of(), true))));
  }

  @Test
  void aGlobalIndexOfAStagedTableCannotBeDropped() {
    TableId staged = stage(spec("a"));
    assertNull(apply(new RestoreStep.AddIndex(staged, IndexSpec.global("x", "x"))));
    String name = requireNonNull(catalog.table(staged)).name();
    assertEquals(Reason.BAD_REQUEST, apply(new CatalogChange.DropIndex(name, "x")));
  }

  private @Nullable Reason setUniqueIndexes(TableId staged, String... names) {
    List<SynchronousIndex> indexes =
        Stream.of(names)
            .map(name -> IndexSpec.global(name, "x"))
            .map(each -> new SynchronousIndex(each, true, SynchronousIndex.State.BUILDING))
            .toList();
    return apply(new RestoreStep.SetSynchronousIndexes(staged, indexes));
  }

  @Test
  void aTableIsNotPublishedWhileItsSynchronousIndexIsBuilt() {
    TableId staged = stage(spec("a"));
    assertNull(setUniqueIndexes(staged, "x"));
    Set<String> names = catalog.tables().keySet();
    int nextId = catalog.counters().table();
    assertNull(setUniqueIndexes(staged, "x"));
    assertEquals(names, catalog.tables().keySet());
    assertEquals(nextId, catalog.counters().table(), "a repeat does not restart the build");
    assertEquals(Reason.BAD_REQUEST, apply(new RestoreStep.Publish(List.of(staged), false)));

    assertNull(setUniqueIndexes(staged));
    assertNull(apply(new RestoreStep.Publish(List.of(staged), false)));
    assertNull(setUniqueIndexes(staged, "x"));
    assertEquals(List.of("a"), visible());
  }

  @Test
  void aSynchronousIndexNeedsTransactionsAndAnUnusedName() {
    assertEquals(
        Reason.BAD_REQUEST, setUniqueIndexes(stage(TableSpec.leaderless("b").forNodes(3)), "x"));
    TableId staged = stage(spec("a"));
    assertNull(apply(new RestoreStep.AddIndex(staged, IndexSpec.local("x", "x"))));
    assertEquals(Reason.BAD_REQUEST, setUniqueIndexes(staged, "x"));
    assertEquals(Reason.BAD_REQUEST, setUniqueIndexes(staged, "y", "y"));
  }

  @Test
  void twoBackupsAreNeverLoadedIntoOneTable() {
    TableId first = stage(spec("a"));
    assertEquals(first, stage(spec("a")));
    assertEquals(Reason.ALREADY_EXISTS, apply(new RestoreStep.Stage(spec("a"), null, "other")));
    apply(new RestoreStep.End(List.of(first)));
    assertEquals(Reason.NOT_FOUND, apply(new RestoreStep.Publish(List.of(first), false)));
  }

  @Test
  void aTableThatIsBeingConvertedKeepsItsName() {
    apply(new CatalogChange.CreateTable(spec("a")));
    apply(new CatalogChange.MigrateTable(spec("a").withPartitions(2)));
    assertEquals(Reason.BAD_REQUEST, apply(new CatalogChange.RenameTable("a", "b")));
    assertEquals(
        Reason.BAD_REQUEST, apply(new RestoreStep.Publish(List.of(stage(spec("a"))), true)));
  }

  @Test
  void aLeaderlessTableIsLoadedOnAMajorityAndDroppedIfItLosesAReplica() {
    TableId id = stage(TableSpec.leaderless("a").forNodes(3));
    assertNull(apply(new RestoreStep.Exclude(id, new NodeId(3))));
    assertEquals(Reason.BAD_REQUEST, apply(new RestoreStep.Exclude(id, new NodeId(2))));
    PartitionDescriptor partition = requireNonNull(catalog.table(id)).partitions().getFirst();
    NodeId lost = new NodeId(1);
    apply(new CatalogChange.RebuildReplica(partition.id(), lost, partition.originOf(lost), true));
    assertNull(catalog.table(id));
  }

  @Test
  void onlyRequestsForARenamedTableNeedTheNewCatalog() {
    apply(new CatalogChange.CreateTable(spec("a")));
    apply(new CatalogChange.CreateTable(spec("b")));
    Catalog before = catalog;
    TableId renamed = requireNonNull(catalog.table("a")).id();
    apply(new CatalogChange.RenameTable("a", "c"));
    assertEquals(Reason.STALE_EPOCH, check(before, renamed, PUT));
    assertEquals(Reason.STALE_EPOCH, check(before, renamed, new Operation.Get(KEY)));
    assertNull(check(catalog, renamed, PUT));
    assertNull(check(before, requireNonNull(catalog.table("b")).id(), PUT));
  }

  @Test
  void aStagedTableTakesValidItemsOfItsRestoreAndNothingElse() {
    TableId id = stage(spec("a"));
    long origin = TableRestore.origin(requireNonNull(catalog.table(id)).spec());
    assertEquals(Reason.STALE_EPOCH, check(catalog, id, PUT));
    assertNull(check(catalog, id, load(origin, Value.document("{}"))));
    assertEquals(Reason.BAD_REQUEST, check(catalog, id, load(origin + 1, Value.text("v"))));
    assertEquals(Reason.BAD_REQUEST, check(catalog, id, load(origin, Value.document("{"))));
    var fences = new MigrationRequest.AdoptState(new MigrationRequest.Copier(0, 0, 0), false, KEY);
    assertEquals(Reason.BAD_REQUEST, check(catalog, id, new Operation.MigrationOperation(fences)));

    apply(new RestoreStep.Publish(List.of(id), false));
    assertNull(check(catalog, id, PUT));
    assertEquals(Reason.BAD_REQUEST, check(catalog, id, load(origin, Value.text("v"))));
  }

  private static Operation load(long origin, Value value) {
    Item item = Item.of(new Version(HybridTime.ofMillis(1_000), new Dot(origin, 1)), value);
    return new Operation.MigrationOperation(
        new MigrationRequest.Adopt(
            new MigrationRequest.Copier(0, 0, 0),
            List.of(new MigrationRequest.Adopted(KEY, item))));
  }

  @Test
  void aBackupOfRelease040CanRecreateARestoredOrRenamedTable() {
    apply(new RestoreStep.Publish(List.of(stage(spec("a"))), false));
    apply(new CatalogChange.RenameTable("a", "b"));
    // That release removes only the internal options that it knows.
    TableSpec found = requireNonNull(catalog.table("b")).spec();
    var options = new TreeMap<>(found.settings().more());
    options.keySet().removeAll(List.of("origins", "switched"));
    TableSpec plain = spec("c");
    var create =
        new CatalogChange.CreateTable(
            new TableSpec(
                plain.name(),
                plain.strategy(),
                plain.partitionBy(),
                plain.partitionCount(),
                plain.replicaCount(),
                plain.splitAt(),
                plain.quorums(),
                plain.ttlMillis(),
                plain.acknowledgement(),
                new TableSettings(Level.OF_TABLE, Degradation.NONE, options)));
    assertNull(new PeerReleases().check(create));
    assertNull(apply(create));
    assertEquals(plain, requireNonNull(catalog.table("c")).spec());
  }
}

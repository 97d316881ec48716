package dev.gamut.node.peer;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Catalog;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableId;
import dev.gamut.model.TableIdentity;
import dev.gamut.model.TableSpec;
import dev.gamut.node.LoneNode;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class PeerReleasesTest {

  /// The tools of release 0.4.0 save the option with a converted table.
  @Test
  void aTableMayBeCreatedWithTheIdentityOfAnother() {
    TableSpec saved =
        new TableIdentity(new TableId(3), PartitionBy.HASH, 0)
            .recordIn(TableSpec.consensus("t").forNodes(2));
    assertNull(new PeerReleases().check(new CatalogChange.CreateTable(saved)));
  }

  private static String fault(int operation) {
    ByteReader in = new ByteReader(Bytes.wrap(new byte[] {(byte) operation}));
    return assertThrows(MalformedException.class, () -> Operation.read(in)).getMessage() + "";
  }

  @Test
  void aNodeTellsTheLastOperationThatItKnows() {
    String unknown = "unknown operation ";
    assertFalse(fault(Operation.LAST_NUMBER).startsWith(unknown));
    assertTrue(fault(Operation.LAST_NUMBER + 1).startsWith(unknown));
  }

  @Test
  void anUnknownTableOptionIsRejected() throws IOException {
    SortedMap<String, String> later = new TreeMap<>(Map.of("ofLaterReleases", "1"));
    Operation unknown = new CatalogChange.AlterTable("t", new TableAlteration(later));
    assertTrue(refusal(LoneNode.started().change(unknown)).contains("'ofLaterReleases'"));
  }

  @Test
  void aNewCatalogChangeRequiresTheClusterVersion() {
    PeerReleases releases = new PeerReleases();
    Catalog catalog = Catalog.first(new UUID(1, 2), List.of());
    CatalogChange change = new CatalogChange.RaiseClusterVersion(1, ClusterVersion.V0_6);
    releases.follow(catalog);
    assertTrue(refusal(releases.check(change)).contains("upgrade all nodes"));
    releases.follow(catalog.withClusterVersion(1, ClusterVersion.V0_6));
    assertNull(releases.check(change));
  }

  @Test
  void theTableOptionsOfANewReleaseRequireItsClusterVersion() {
    PeerReleases releases = new PeerReleases();
    TableSpec plain = TableSpec.consensus("t").forNodes(3);
    List<CatalogChange> changes =
        List.of(
            new CatalogChange.CreateTable(plain.withHome("eu")),
            new CatalogChange.MigrateTable(plain.withLeaseReads(true)),
            new CatalogChange.CreateTable(plain.withOldValues(false)),
            new CatalogChange.AlterTable("t", TableAlteration.parse(Map.of("home", "none"))));
    changes.forEach(each -> assertTrue(refusal(releases.check(each)).contains("release 0.6.0")));
    releases.follow(
        Catalog.first(new UUID(1, 2), List.of()).withClusterVersion(1, ClusterVersion.V0_6));
    changes.forEach(each -> assertNull(releases.check(each)));
  }

  private static String refusal(@Nullable Result result) {
    return assertInstanceOf(Result.Refused.class, result).message();
  }
}

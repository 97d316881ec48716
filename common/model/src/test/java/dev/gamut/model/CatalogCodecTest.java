package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.testing.CodecCheck;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The catalog's formats, with the golden bytes of each: never rewritten.
@Tag("randomized")
final class CatalogCodecTest {
  /// A catalog is compared by its bytes, which hold all of it.
  @Test
  void catalogs() {
    new CodecCheck<>(
            entropy -> ModelSamples.catalog(entropy).encode(),
            (encoded, out) -> out.raw(encoded),
            in -> Catalog.decode(in.rest()).encode())
        .run(13);
  }

  @Test
  void catalogFormatOne() throws MalformedException {
    TableSpec spec =
        new TableSpec(
            "w", StrategyKind.CONSENSUS, PartitionBy.RANGE, 2, 3, List.of(Bytes.utf8("m")));
    TableId id = new TableId(1);
    List<NodeId> nodes = List.of(new NodeId(1));
    Bytes middle = Bytes.utf8("m");
    Table table =
        new Table(
            id,
            spec,
            List.of(
                new PartitionDescriptor(new PartitionId(1), id, 1, 2, Bytes.EMPTY, middle, nodes),
                new PartitionDescriptor(new PartitionId(2), id, 1, 3, middle, null, nodes)));
    Catalog catalog =
        Catalog.first(new UUID(1, 2), List.of(new Member(new NodeId(1), "a:1", "")))
            .with(5, table, new Catalog.Counters(2, 3, 4, 7));
    String golden =
        "01"
            + "0100000000000000"
            + "0200000000000000"
            + "05"
            + "01"
            + "0103613a3100"
            + "01"
            + "01"
            + "0177"
            + "01"
            + "01"
            + "02"
            + "03"
            + "01"
            + "016d"
            + "02"
            + "01010102"
            + "00"
            + "01016d"
            + "0101"
            + "02010103"
            + "016d"
            + "00"
            + "0101"
            + "02030407";
    assertEquals(golden, catalog.encode().toHex());
    Catalog decoded = Catalog.decode(Bytes.wrap(HexFormat.of().parseHex(golden)));
    assertEquals(catalog.tables(), decoded.tables());
    assertEquals(catalog.members(), decoded.members());
    assertEquals(catalog.counters(), decoded.counters());
    assertEquals(5, decoded.version());
  }

  /// The golden bytes of the format that has dropped tables, which clients do not get.
  @Test
  void catalogFormatNine() throws MalformedException {
    Table table = table(TableSpec.consensus("w").withPartitions(1).withReplicas(1));
    Catalog before =
        Catalog.first(new UUID(1, 2), List.of(new Member(new NodeId(1), "a:1", "")))
            .with(5, table, new Catalog.Counters(2, 3, 4, 7));
    Catalog catalog = before.without(6, "w").keeping(table);
    String golden =
        "090100000000000000020000000000000006010103613a3100000000000001010177"
            + "01000101000000010101010200000101000001060000000203040700";
    assertEquals(golden, catalog.encode().toHex());
    Catalog decoded = Catalog.decode(Bytes.wrap(HexFormat.of().parseHex(golden)));
    assertEquals(Map.of(), decoded.tables());
    assertEquals(List.of(table), List.copyOf(decoded.dropped()));
    assertEquals(catalog.partitionsWithReplicas(), decoded.partitionsWithReplicas());
    assertEquals(before.without(6, "w").encode(), decoded.withoutUsers().encode());
    assertEquals(before.without(6, "w").encode(), decoded.without(6, table.id()).encode());
  }

  /// The golden bytes of the format that has pending replicas, which clients do not get.
  @Test
  void catalogFormatTen() throws MalformedException {
    Catalog before = Catalog.first(new UUID(1, 2), List.of(new Member(new NodeId(1), "a:1", "")));
    var pending = new PendingReplicas(true, new TreeMap<>(Map.of(new NodeId(1), 300L)));
    String golden =
        "0a0100000000000000020000000000000000010103613a31000000000000000101ac020101020100";
    assertEquals(golden, before.withPending(pending).encode().toHex());
    Catalog decoded = Catalog.decode(Bytes.wrap(HexFormat.of().parseHex(golden)));
    assertEquals(pending, decoded.pending());
    assertEquals(before.encode(), decoded.withoutUsers().encode());
  }

  /// The golden bytes of the format that has flags, and what tables give up.
  @Test
  void catalogFormatThree() throws MalformedException {
    TableSpec spec = new TableSpec("w", StrategyKind.LOCAL, PartitionBy.HASH, 1, 1, List.of());
    Table table =
        table(spec.with(Degradation.NONE.withEventualReads().withoutScans().alsoByFlag("f")));
    Catalog catalog =
        Catalog.first(new UUID(1, 2), List.of(new Member(new NodeId(1), "a:1", "")))
            .with(5, table, new Catalog.Counters(2, 3, 4, 7))
            .with(6, Flag.on("f", 0.5).withValue("1").changedAt(300));
    String golden =
        "030100000000000000020000000000000006010103613a31000101017700"
            + "00010100000001010101020000010103016601060000010166320131ac0202030407";
    assertEquals(golden, catalog.encode().toHex());
    Catalog decoded = Catalog.decode(Bytes.wrap(HexFormat.of().parseHex(golden)));
    assertEquals(catalog.tables(), decoded.tables());
    assertEquals(catalog.flags(), decoded.flags());
    assertEquals(catalog.counters(), decoded.counters());
  }

  /// The golden bytes of the format that has single-leader tables.
  @Test
  void catalogFormatFour() throws MalformedException {
    Acknowledgement acknowledgement = Acknowledgement.semiSync(2).orContinue();
    TableSpec spec = TableSpec.singleLeader("w").withPartitions(1).withReplicas(3);
    Catalog catalog =
        Catalog.first(new UUID(1, 2), List.of(new Member(new NodeId(1), "a:1", "")))
            .with(5, table(spec.with(acknowledgement)), new Catalog.Counters(2, 3, 4, 7));
    String golden =
        "040100000000000000020000000000000005010103613a310001010177020001030001020100000101010102"
            + "000001010000010600000002030407";
    assertEquals(golden, catalog.encode().toHex());
    Catalog decoded = Catalog.decode(Bytes.wrap(HexFormat.of().parseHex(golden)));
    assertEquals(catalog.tables(), decoded.tables());
    Table read = Objects.requireNonNull(decoded.table("w"));
    assertEquals(acknowledgement, read.spec().acknowledgement());
  }

  /// The golden bytes of the format that has options by their names. Clients keep those of later
  /// releases.
  @Test
  void catalogFormatFive() throws MalformedException {
    TableSpec spec = TableSpec.local("w").withPartitions(1).with(Level.eventual());
    TableSettings settings = spec.settings().with("b", "2").with("a", "1");
    Catalog catalog =
        Catalog.first(new UUID(1, 2), List.of(new Member(new NodeId(1), "a:1", "")))
            .with(5, table(spec.with(settings)), new Catalog.Counters(2, 3, 4, 7));
    String golden =
        "050100000000000000020000000000000005010103613a3100"
            + "01010177000001010000000101010102000001010000"
            + "010400000201610131016201320002030407";
    assertEquals(golden, catalog.encode().toHex());
    Catalog decoded = Catalog.decode(Bytes.wrap(HexFormat.of().parseHex(golden)));
    assertEquals(catalog.tables(), decoded.tables());
  }

  /// The golden bytes of the format that has users.
  @Test
  void catalogFormatSeven() throws MalformedException {
    User user = new User("ann", User.digest("t"), Map.of("w", Right.WRITE)).changedAt(9);
    Catalog catalog =
        Catalog.first(new UUID(1, 2), List.of(new Member(new NodeId(1), "a:1", ""))).with(5, user);
    String golden =
        "070100000000000000020000000000000005010103613a31000000000103616e6e20"
            + "e3b98a4da31a127d4bde6e43033f66ba274cab0eb7eb1c70ec41402bf6273dd8"
            + "010177010901010201";
    assertEquals(golden, catalog.encode().toHex());
    Catalog decoded = Catalog.decode(Bytes.wrap(HexFormat.of().parseHex(golden)));
    assertEquals(catalog.users(), decoded.users());
    User shown = Objects.requireNonNull(decoded.withoutDigests().users().get("ann"));
    assertEquals(Bytes.EMPTY, shown.digest());
  }

  private static Table table(TableSpec spec) {
    TableId id = new TableId(1);
    PartitionDescriptor only =
        new PartitionDescriptor(
            new PartitionId(1), id, 1, 2, Bytes.EMPTY, null, List.of(new NodeId(1)));
    return new Table(id, spec, List.of(only));
  }

  /// What earlier releases can read stays so until somebody uses more.
  @Test
  void aCatalogIsWrittenInTheFirstFormatThatHasAPlaceForIt() {
    Catalog plain = Catalog.first(new UUID(1, 2), List.of());
    assertEquals(1, plain.encode().get(0));
    assertEquals(3, plain.with(1, Flag.on("f")).encode().get(0));
    Table events = table(TableSpec.singleLeader("e").withPartitions(1).withReplicas(1));
    Catalog led = plain.with(1, events, Catalog.Counters.FIRST);
    assertEquals(4, led.encode().get(0));
    assertEquals(1, led.without(2, "e").encode().get(0));
    assertEquals(1, plain.with(1, Flag.on("f")).withoutFlag(2, "f").encode().get(0));
    Member there = new Member(new NodeId(1), "a:1", "", "eu");
    assertEquals(6, plain.withMembers(1, List.of(there)).encode().get(0));
    Catalog known = plain.with(1, new User("ann", User.digest("t"), Map.of()));
    assertEquals(7, known.encode().get(0));
    assertEquals(1, known.withoutUsers().encode().get(0));
  }

  @Test
  void aCatalogOfALaterFormatIsRefused() {
    byte[] later = Catalog.first(new UUID(1, 2), List.of()).encode().toByteArray();
    later[0] = Catalog.LAST_FORMAT + 1;
    assertThrows(MalformedException.class, () -> Catalog.decode(Bytes.wrap(later)));
  }

  @Test
  void catalogFormatEleven() throws MalformedException {
    BackupSchedule schedule = new BackupSchedule(9, "s3://b", 10_000, 20_000, true, "/k");
    BackupState state =
        BackupState.NONE
            .with(schedule, 3)
            .reported(9, new BackupStatus("n1", true, 4, 5, 0, 0, "e"))
            .tracking(true);
    Catalog catalog = Catalog.first(new UUID(1, 2), List.of()).with(state);
    String golden =
        "0b0100000000000000020000000000000000000000000000000109000000000000000673333a2f2f62"
            + "904ea09c0101022f6b03026e3101040500000165010101020100";
    assertEquals(golden, catalog.encode().toHex());
    assertEquals(state, Catalog.decode(Bytes.wrap(HexFormat.of().parseHex(golden))).backups());
    assertEquals(1, catalog.with(BackupState.NONE).encode().get(0));
  }

  @Test
  void catalogFormatTwelve() throws MalformedException {
    Catalog before = Catalog.first(new UUID(1, 2), List.of());
    Catalog catalog = before.withClusterVersion(0, ClusterVersion.V0_6).withInstance(7);
    String golden =
        "0c01000000000000000200000000000000010700000000000000"
            + "0000000000000000000000000000000000000000000101020100";
    assertEquals(golden, catalog.encode().toHex());
    Catalog decoded = Catalog.decode(Bytes.wrap(HexFormat.of().parseHex(golden)));
    assertEquals(ClusterVersion.V0_6, decoded.readableIn(12).withoutUsers().clusterVersion());
    assertEquals(7, decoded.instance());
    assertEquals(before.encode(), decoded.readableIn(0).encode());
  }
}

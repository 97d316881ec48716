package dev.gamut.node.strategy.leaderless.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.wire.MigrationRequest;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Records of format 3 stay in the journals of leaderless replicas, so their bytes never change.
final class MigrationRecordsTest {
  private static final MigrationRequest.Copier COPIER = new MigrationRequest.Copier(17, 4, 300);

  private static void assertStored(String sample, MigrationRequest request)
      throws MalformedException {
    Bytes stored = Bytes.wrap(HexFormat.of().parseHex(sample));
    assertEquals(sample, HexFormat.of().formatHex(MigrationRecords.encode(request).toByteArray()));
    assertTrue(MigrationRecords.isRecord(stored));
    assertEquals(request, MigrationRequest.read(new ByteReader(stored.slice(1, stored.length()))));
  }

  @Test
  void items() throws MalformedException {
    Version version = new Version(HybridTime.ofMillis(1_700_000_000_000L), new Dot(5, 9));
    List<MigrationRequest.Adopted> items =
        List.of(
            new MigrationRequest.Adopted(Bytes.utf8("a"), Item.of(version, Value.text("tea"))),
            new MigrationRequest.Adopted(Bytes.utf8("b"), null));
    assertStored(
        "03031104ac0202016101010100000068e5cf8b01050000000000000009000000000000000003746561016200",
        new MigrationRequest.Adopt(COPIER, items));
  }

  @Test
  void addedSiblings() throws MalformedException {
    Version version = new Version(HybridTime.ofMillis(1_700_000_000_000L), new Dot(5, 9));
    Item item = Item.of(version, Value.text("tea"));
    assertStored(
        "03031104ac0201016102010100000068e5cf8b01050000000000000009000000000000000003746561",
        new MigrationRequest.Adopt(
            COPIER, List.of(new MigrationRequest.Adopted(Bytes.utf8("a"), item, true))));
  }

  @Test
  void progress() throws MalformedException {
    MigrationRequest.Figures figures = new MigrationRequest.Figures(1, 2, 3, 4);
    assertStored(
        "03051104ac02010203040170",
        new MigrationRequest.NoteProgress(COPIER, figures, Bytes.utf8("p")));
  }

  @Test
  void lock() throws MalformedException {
    assertStored("0301ad02801000", new MigrationRequest.LockAll(301, 2_048, WriteName.NONE));
  }

  @Test
  void earlierWrites() throws MalformedException {
    assertStored(
        "03041104ac02010173", new MigrationRequest.AdoptState(COPIER, true, Bytes.utf8("s")));
  }

  @Test
  void opening() throws MalformedException {
    assertStored("03061104ac02ad02", new MigrationRequest.Open(COPIER, 301));
    assertStored("030d1104ac02ad0209", new MigrationRequest.Open(COPIER, 301, 9));
  }
}

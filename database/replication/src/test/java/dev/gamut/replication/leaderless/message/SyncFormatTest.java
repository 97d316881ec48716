package dev.gamut.replication.leaderless.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Golden bytes of the records that a full sync stores. Later releases must read them.
final class SyncFormatTest {
  private static final Dot DOT = new Dot(9, 7);
  private static final FullSyncPosition POSITION =
      new FullSyncPosition(Frontier.ofRange(9, 1, 300), Bytes.utf8("l"));
  private static final String POSITION_HEX = "01" + "01090100ab02" + "016c";
  private static final String DOT_HEX = "0109010600";

  private static Bytes bytes(String hex) {
    return Bytes.wrap(HexFormat.of().parseHex(hex));
  }

  private static void assertSample(String hex, LeaderlessLogRecord record)
      throws MalformedException {
    assertEquals(hex, record.encode().toHex());
    assertEquals(record, LeaderlessLogRecord.decode(bytes(hex)));
  }

  @Test
  void aPartialMergeMatchesItsSample() throws MalformedException {
    Item item = Item.of(new Version(new HybridTime(5), DOT), Value.text("v"));
    TransferredItem copied = new TransferredItem(Bytes.utf8("k"), item, Frontier.of(DOT));
    assertSample(
        "010a" + "00" + "00" + "00",
        new LeaderlessLogRecord.PartialMerge(List.of(), Frontier.EMPTY, null));
    String itemHex = "0101" + "050000000000000009000000000000000700000000000000" + "000176";
    assertSample(
        "010a" + "01" + "016b" + itemHex + DOT_HEX + "0109010001" + POSITION_HEX,
        new LeaderlessLogRecord.PartialMerge(List.of(copied), Frontier.ofRange(9, 1, 2), POSITION));
  }

  @Test
  void removalsMatchTheirSample() throws MalformedException {
    assertSample(
        "010f" + "07" + "01" + "016b" + "00".repeat(Version.SIZE) + "020500",
        new LeaderlessLogRecord.Removals(
            7,
            new TreeMap<>(Map.of(Bytes.utf8("k"), Version.NONE)),
            Bytes.wrap(new byte[] {5, 0})));
  }

  @Test
  void theEndOfAScanMatchesItsSample() throws MalformedException {
    assertSample("010b", new LeaderlessLogRecord.AllListed());
  }

  @Test
  void theStateMatchesItsSample() throws MalformedException {
    CatchUpState state = new CatchUpState(Frontier.of(DOT), POSITION);
    String hex = "01" + DOT_HEX + POSITION_HEX;
    ByteWriter out = new ByteWriter();
    state.write(out);
    assertEquals(hex, out.take().toHex());
    assertEquals(state, CatchUpState.read(new ByteReader(bytes(hex))));
  }

  @Test
  void aStateInALaterFormatIsRejected() {
    assertThrows(
        MalformedException.class, () -> CatchUpState.read(new ByteReader(bytes("020000"))));
  }
}

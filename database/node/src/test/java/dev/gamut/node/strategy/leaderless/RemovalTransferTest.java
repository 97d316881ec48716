package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.storage.Store;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The encoding of move messages 7 to 10.
final class RemovalTransferTest {
  @Test
  void aRequestAndItsPageHaveAStableFormat() throws MalformedException {
    LoneHome home = new LoneHome(LoneHome.table(3, 2));
    Store.Batch batch = new Store.Batch();
    Version delete = new Version(HybridTime.ofMillis(1), new Dot(2, 3));
    home.machine.migration().adopt(9, new TreeMap<>(Map.of(Bytes.utf8("k"), delete)), batch);
    home.store.write(batch);
    home.host.sent.clear();

    home.receive(new NodeId(2), out -> out.raw(Bytes.wrap(HexFormat.of().parseHex("02070500"))));
    home.endTurn();

    assertEquals(
        List.of(
            "02080500"
                + "010f0901016b"
                + "000001000000000002000000000000000300000000000000"
                + "00"),
        home.host.sent.stream().map(each -> each.body().toHex()).toList());
  }

  @Test
  void aPageOfAFeedHasAStableFormat() throws MalformedException {
    LoneHome home = new LoneHome(LoneHome.table(3, 2));
    home.host.sent.clear();

    home.receive(new NodeId(2), out -> out.raw(Bytes.wrap(HexFormat.of().parseHex("0209050000"))));

    assertEquals(
        List.of("020a0500" + "0000000000000000" + "0f000100"),
        home.host.sent.stream().map(each -> each.body().toHex()).toList());
  }
}

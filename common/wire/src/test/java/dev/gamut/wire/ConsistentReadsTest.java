package dev.gamut.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Release;
import dev.gamut.base.Version;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Level;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class ConsistentReadsTest {
  private static final Item ITEM =
      Item.of(new Version(new HybridTime(5), new Dot(2, 3)), Value.text("v"));

  @Test
  void theRequestHasItsGoldenEncoding() {
    var step =
        new TransactionRequest.Step(
            0, new TableId(7), Bytes.utf8("k"), new Condition.Always(), null);
    ByteWriter out = new ByteWriter();
    new Operation.OfTransaction(new TransactionRequest.Commit(List.of(step))).write(out);
    RequestShape shape =
        RequestShape.of(RequestShape.Kind.TRANSACTION, RequestShape.Guard.NONE, Level.OF_TABLE, 0);
    TableUse use =
        new TableUse(ClientApi.JAVA, Release.of(0, 6, 0), RequestIntent.CONSISTENT_READ, shape);

    assertEquals("1e010100070000016b", out.take().toHex());
    assertEquals(0x0000_1770_0340_0186L, use.code());
  }

  @Test
  void theResponseHasItsGoldenEncoding() throws MalformedException {
    Map<Integer, Item> items = new TreeMap<>(Map.of(0, ITEM, 300, ITEM));
    ByteWriter out = new ByteWriter();
    new Result.Page(ConsistentReads.encode(items), null).write(out);
    Bytes bytes = out.take();

    String item = "0101050000000000000002000000000000000300000000000000000176";
    assertEquals("0402" + "0100" + item + "02ac02" + item + "00", bytes.toHex());
    assertEquals(items, ConsistentReads.decode((Result.Page) Result.read(new ByteReader(bytes))));
  }

  @Test
  void aTruncatedStepNumberIsMalformed() {
    var item = new Result.EncodedItem(Bytes.wrap(new byte[] {(byte) 0x80}), ITEM);
    assertThrows(
        MalformedException.class,
        () -> ConsistentReads.decode(new Result.Page(List.of(item), null)));
  }
}

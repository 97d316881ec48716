package dev.gamut.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.FieldPath;
import dev.gamut.model.Filter;
import dev.gamut.model.Outcome;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ExtendedWriteTest {
  private static final Operation.Write WRITE =
      ExtendedWrite.of(
          update(Change.remove(FieldPath.of("a", 0))), Filter.eq("s", 1), Returning.NEW);

  private static Operation.Update update(DocumentChange change) {
    return new Operation.Update(Bytes.utf8("k"), new Condition.Present(), change, 100);
  }

  private static Bytes encode(Operation operation) {
    ByteWriter out = new ByteWriter();
    operation.write(out);
    return out.take();
  }

  @Test
  void theEncodingIsStable() throws MalformedException {
    Bytes encoded = encode(WRITE);
    assertEquals(
        "480201010101000173000101311d016b020103082e5b2261222c305d0064",
        HexFormat.of().formatHex(encoded.toByteArray()));
    assertEquals(WRITE, Operation.read(new ByteReader(encoded)));
  }

  @Test
  void theNumbersOfOperatorsAndSegmentsAreStable() {
    Filter filter =
        Filter.parse(
            """
            [{"field": ["a", 2], "eq": 1, "ne": 1, "lt": 1, "lte": 1, "gt": 1, "gte": 1,
              "in": [1], "notIn": [1], "exists": true}]
            """);
    Operation.Write delete = new Operation.Delete(Bytes.utf8("k"), new Condition.Present());
    String expected =
        """
        48 01 01 09
        P 00 010131 P 01 010131 P 02 010131 P 03 010131 P 04 010131 P 05 010131
        P 06 010131 P 07 010131 P 08 010474727565
        03 016b 02
        """;
    String path = "00020001610102";
    assertEquals(
        expected.replace("P", path).replaceAll("\\s", ""),
        encode(ExtendedWrite.of(delete, filter, Returning.OLD)).toHex());
  }

  @Test
  void aReturnedItemFollowsTheSumsInBase64() {
    Outcome sums = new Outcome.Changed(Version.NONE, List.of("7"));
    assertEquals(
        new Outcome.Changed(Version.NONE, List.of("7", "+/8=")),
        ReturnedItem.attach(Version.NONE, sums, Bytes.wrap(HexFormat.of().parseHex("fbff"))));
    assertEquals(
        new Outcome.Changed(Version.NONE, List.of("7", "")),
        ReturnedItem.attach(Version.NONE, sums, Bytes.EMPTY));
  }

  @Test
  void truncatedAndNestedWritesAreMalformed() {
    Bytes encoded = encode(WRITE);
    for (int length = 0; length < encoded.length(); length++) {
      ByteReader in = new ByteReader(encoded.slice(0, length));
      assertThrows(MalformedException.class, () -> Operation.read(in));
    }
    ByteReader nested = new ByteReader(encode(new ExtendedWrite(WRITE, null, Returning.OLD)));
    assertThrows(MalformedException.class, () -> Operation.read(nested));
  }

  @Test
  void onlyWritesThatUseAnExtensionRequireTheUpgrade() {
    Operation.Update dotted = update(Change.remove("a.0"));
    assertEquals(dotted, ExtendedWrite.of(dotted, null, Returning.NOTHING));
    assertFalse(ExtendedWrite.isIn(dotted));
    Operation.Update segments = update(Change.remove(FieldPath.of("a")));
    assertTrue(ExtendedWrite.isIn(segments));
    assertEquals(
        ExtendedWrite.NUMBER, ExtendedWrite.of(segments, null, Returning.NOTHING).number());
  }
}

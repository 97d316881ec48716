package dev.gamut.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.FieldPath;
import dev.gamut.model.Filter;
import java.util.HexFormat;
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

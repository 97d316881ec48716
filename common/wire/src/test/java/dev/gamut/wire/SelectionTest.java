package dev.gamut.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Filter;
import dev.gamut.model.Projection;
import org.junit.jupiter.api.Test;

final class SelectionTest {
  private static final Bytes KEY = Bytes.utf8("k");

  private static void golden(String hex, Operation operation) throws MalformedException {
    ByteWriter out = new ByteWriter();
    operation.write(out);
    Bytes bytes = out.take();
    assertEquals(hex.replace(" ", ""), bytes.toHex());
    assertEquals(operation, Operation.read(new ByteReader(bytes)));
  }

  private static Operation scan(Selection selection) {
    return new Operation.Scan(KEY, null, Bytes.EMPTY, 2, 3, false, selection);
  }

  private static Operation query(Selection selection) {
    return new Operation.Query(7, KEY, null, Bytes.EMPTY, 2, 3, selection);
  }

  @Test
  void onlyASelectionChangesTheEncodingOfARead() throws MalformedException {
    golden("04 016b 00 00 02 03", scan(Selection.ALL));
    golden("14 07 016b 00 00 02 03", query(Selection.ALL));
    golden(
        "49 01 01 01 0101000161 00 01 0131 00 01 016b 00 00 02 03",
        scan(Selection.ALL.descending().where(Filter.eq("a", 1)).counting()));
    golden(
        "4a 00 00 01 01 0101000161 00 07 016b 00 00 02 03",
        query(Selection.ALL.select(Projection.parse("[\"a\"]"))));
  }
}

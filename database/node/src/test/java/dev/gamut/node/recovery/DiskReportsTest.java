package dev.gamut.node.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class DiskReportsTest {
  private static final String FORMAT_1 =
      "01ac020102" + "feffffffffffffff" + "05" + "0010000000000000";

  private static Bytes bytes(String hex) {
    return Bytes.wrap(HexFormat.of().parseHex(hex));
  }

  @Test
  void format1IsStable() throws MalformedException {
    Map<NodeId, JournalPosition> reports = new TreeMap<>();
    assertEquals(300, DiskReports.decode(bytes(FORMAT_1), reports));
    assertEquals(Map.of(new NodeId(2), new JournalPosition(-2, 5, 4096)), reports);
    assertEquals(bytes(FORMAT_1), DiskReports.encode(300, reports));
  }

  @Test
  void everyTruncationIsRejected() {
    for (int end = 0; end < FORMAT_1.length(); end += 2) {
      Bytes truncated = bytes(FORMAT_1.substring(0, end));
      assertThrows(MalformedException.class, () -> DiskReports.decode(truncated, new TreeMap<>()));
    }
  }

  @Test
  void theFormatOfARollbackIsStable() throws MalformedException {
    DiskRollback rollback = new DiskRollback(List.of(new NodeId(2)), List.of(new NodeId(3)));
    ByteWriter out = new ByteWriter();
    rollback.write(out);
    assertEquals(bytes("01020103"), out.take());
    assertEquals(rollback, DiskRollback.read(new ByteReader(bytes("01020103"))));
  }
}

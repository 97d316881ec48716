package dev.gamut.node.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.SequenceWindow;
import dev.gamut.model.TableId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class NameDepartureTest {
  @Test
  void theRecordKeepsItsEncoding() throws MalformedException {
    NameDeparture departure =
        new NameDeparture(
            2,
            3,
            4,
            "t",
            new TableId(6),
            false,
            2,
            List.of(new NodeId(7)),
            new TreeMap<>(Map.of(5L, SequenceWindow.of(9))));
    assertEquals("01020304017406000201070105090101", departure.encode().toHex());
    assertEquals(departure, NameDeparture.decode(departure.encode()));
  }
}

package dev.gamut.node.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.TableId;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.SequenceWindow;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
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
            new TreeMap<>(Map.of(5L, SequenceWindow.of(9))),
            null);
    assertEquals("0102030401740600020107010500000100010900", departure.encode().toHex());
    assertEquals(departure, NameDeparture.decode(departure.encode()));
  }

  @Test
  void theLargestWindowIsSummarizedFirst() {
    SortedMap<Long, SequenceWindow> clients = new TreeMap<>();
    clients.put(1L, everyHundredth(200));
    clients.put(2L, everyHundredth(2_000));
    NameDeparture full =
        new NameDeparture(1, 1, 1, "t", new TableId(1), false, 1, List.of(), clients, null);

    NameDeparture shrunk = full.shrunkBy(1_000);

    assertTrue(shrunk.sizeBytes() <= full.sizeBytes() - 1_000);
    assertEquals(clients.get(1L), shrunk.clients().get(1L));
    assertTrue(shrunk.mayHaveReceived(new WriteName(2, 100)));
    assertFalse(shrunk.mayHaveReceived(new WriteName(2, 199_999)));
  }

  private static SequenceWindow everyHundredth(int count) {
    return SequenceWindow.unionOf(
        LongStream.rangeClosed(1, count).mapToObj(i -> SequenceWindow.of(100 * i)).toList());
  }
}

package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.internal.TableHistory;
import dev.gamut.model.internal.TableHistory.Event;
import dev.gamut.model.internal.TableHistory.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TableHistoryTest {
  private static Event event(Kind kind, long millis) {
    return new Event(kind, millis, new TableId(2), "t", 9);
  }

  @Test
  void theEncodingIsThatOfCatalogFormatTwelve() throws MalformedException {
    TableHistory history =
        TableHistory.EMPTY
            .with(new TableId(2), new TableHistory.Fence(3, 4, 5))
            .with(event(Kind.RENAMED, 7));
    ByteWriter out = new ByteWriter();
    history.write(out);
    Bytes encoded = out.take();
    assertEquals("01020304050101070201740900", encoded.toHex());
    assertEquals(history, TableHistory.read(new ByteReader(encoded)));
  }

  @Test
  void aFullHistoryRecordsWhenItDiscardsAChangeOfName() {
    TableHistory history =
        TableHistory.EMPTY.with(event(Kind.ALTERED, 1)).with(event(Kind.DROPPED, 2));
    for (int i = 1; i < TableHistory.EVENT_COUNT_MAX; i++) {
      history = history.with(event(Kind.ALTERED, 3));
    }
    assertEquals(0, history.forgottenMillis());
    assertEquals(2, history.with(event(Kind.ALTERED, 4)).forgottenMillis());
    Event late = event(Kind.ALTERED, 4 + TableHistory.RETENTION_MILLIS);
    assertEquals(List.of(late), history.with(late).events());
  }
}

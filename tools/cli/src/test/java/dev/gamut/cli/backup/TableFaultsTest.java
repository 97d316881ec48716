package dev.gamut.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

final class TableFaultsTest {
  private final TableFaults faults = new TableFaults("stock");

  @Test
  void aFewFaultsAreAllListed() {
    assertEquals(List.of(), faults.messages());
    faults.add("tv differs");
    assertEquals(List.of("table stock: tv differs"), faults.messages());
  }

  @Test
  void faultsBeyondAHundredAreOnlyCounted() {
    for (int i = 0; i < 5_000; i++) {
      faults.add(i + " differs");
    }
    assertEquals(101, faults.messages().size());
    assertEquals(
        "table stock: 5,000 items are faulty; the first 100 are listed",
        faults.messages().getLast());
  }
}

package dev.gamut.commands.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.commands.latency.LatencyCommand.LatencyChart;
import dev.gamut.commands.latency.LatencyCommand.LatencyTable;
import dev.gamut.commands.latency.LatencyRow.KnownLatency;
import dev.gamut.commands.latency.LatencyRow.TimeText;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LatencyTableTest {
  private static final List<LatencyRow> ROWS =
      List.of(
          new LatencyRow("this machine", "L1 cache", 1, 0, KnownLatency.L1_CACHE),
          new LatencyRow("this machine", "main memory", 98, 0, KnownLatency.MAIN_MEMORY),
          new LatencyRow("a consensus table", "put", 500_000, 2_000_000, null));

  @Test
  void barsAreLogarithmicAndColumnsAligned() {
    assertEquals(
        """
                       median     p99  ◆ list  │1 ns    │1 µs    │1 ms
        this machine
          L1 cache       1 ns          0.5 ns  ◆
          main memory   98 ns          100 ns  ━━━━━━◆
        a consensus table
          put          500 µs    2 ms          ━━━━━━━━━━━━━━━━━━─\
        """,
        new LatencyTable(ROWS, (_, plain) -> plain).text());
  }

  @Test
  void coloursAreAskedForByTheirNames() {
    String text = new LatencyTable(ROWS, (style, plain) -> "<" + style + ">" + plain).text();
    assertTrue(text.contains("<bold>this machine") && text.contains("<yellow>◆"), text);
  }

  @Test
  void thePictureHasEveryRow() {
    String svg = new LatencyChart().draw(ROWS);
    assertTrue(svg.startsWith("<svg") && svg.strip().endsWith("</svg>"), svg);
    ROWS.forEach(row -> assertTrue(svg.contains(">" + row.name() + "</text>"), svg));
    assertFalse(svg.contains("NaN"), svg);
  }

  @ParameterizedTest
  @CsvSource({
    "0.5, 0.5 ns",
    "9.96, 10 ns",
    "95.2, 95 ns",
    "999.6, 1 µs",
    "1500, 1.5 µs",
    "150000, 150 µs",
    "10000000, 10 ms",
    "2e9, 2 s"
  })
  void timesAreShort(double nanos, String text) {
    assertEquals(text, TimeText.of(nanos));
  }
}

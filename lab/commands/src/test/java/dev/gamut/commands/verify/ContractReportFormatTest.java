package dev.gamut.commands.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Json;
import dev.gamut.base.Text;
import dev.gamut.contract.check.ContractReport;
import dev.gamut.contract.check.Guarantee;
import dev.gamut.contract.check.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The report and exit code of `gamut verify`.
final class ContractReportFormatTest {
  private static final ContractReport VIOLATED =
      report(violation("put", "scan", "get"), violation("put", "get"));

  private static Violation violation(String... history) {
    return new Violation(
        List.of(Guarantee.STRONG_READS), "t", "a value is missing", List.of(history));
  }

  private static ContractReport report(Violation... violations) {
    return new ContractReport(9, List.of(violations), Map.of(Guarantee.TTL, 3L), new TreeMap<>());
  }

  @Test
  void theTextHasTheShortestHistoryAndEveryVerdict() {
    String text = ContractReportFormat.text(VIOLATED).replaceAll(" +", " ");
    assertTrue(
        text.startsWith("Violation of 4 (strong-reads): a value is missing\n table t\nput\nget\n"),
        text);
    for (String line :
        List.of(
            "1 more violation",
            "4 strong-reads VIOLATED",
            "18 ttl held 3",
            "28 locks not exercised",
            "1 held, 1 violated, 31 not exercised")) {
      assertTrue(text.contains(line), text);
    }
  }

  @Test
  void jsonHasEveryHistory() {
    JsonNode json = JsonMapper.shared().readTree(Json.write(ContractReportFormat.json(VIOLATED)));
    assertEquals("violated", json.at("/guarantees/3/result").asString());
    assertEquals("scan", json.at("/violations/0/history/1").asString());
    assertEquals(2, json.path("violations").size());
  }

  @Test
  void onlyAConclusiveAndCleanRunSucceeds() {
    assertEquals(0, new Verification.Outcome(report(), List.of(), true).exit().code());
    assertEquals(1, new Verification.Outcome(VIOLATED, List.of(), false).exit().code());
    assertEquals(3, new Verification.Outcome(report(), List.of("restart"), true).exit().code());
    assertEquals(4, new Verification.Outcome(report(), List.of(), false).exit().code());
  }

  @Test
  void theManualNumbersTheGuaranteesAsTheReportDoes() throws IOException {
    String page = Files.readString(Path.of("../../docs/concepts/guarantees.md"));
    String labels = Text.asciiLowerCase(page).replace(' ', '-');
    for (Guarantee each : Guarantee.values()) {
      assertTrue(labels.contains("\n**" + each.number() + ".-" + each.label()), each.label());
    }
  }
}

package dev.gamut.commands.faults.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.commands.faults.client.FaultTestResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The checks of the fault test can fail, and accept what is allowed.
final class VerificationTest {
  private static final FaultTestResponse ACKNOWLEDGED = FaultTestResponse.found(null);

  private final FaultTestFindings findings = new FaultTestFindings(_ -> {});
  private final WorkloadWriteOutcomes log =
      new WorkloadWriteOutcomes("write", findings, this::tick);
  private long nowNanos;

  private String write(FaultTestResponse response) {
    String id = log.begin("http");
    log.end(id, response);
    return id;
  }

  /// Returns a time after all earlier events and before all later ones.
  private long tick() {
    return ++nowNanos;
  }

  private FaultTestTableContents now() {
    long now = tick();
    return new FaultTestTableContents("the cluster", Map.of(), now, now);
  }

  private List<String> kinds() {
    return findings.violations().stream().map(FaultTestFindings.Violation::kind).toList();
  }

  @Test
  void aWriteWithAnUnknownOutcomeMayBePresentOrAbsent() {
    String present = write(FaultTestResponse.unknown("timed out"));
    write(FaultTestResponse.unknown("timed out"));
    write(FaultTestResponse.rejected("condition_not_met", "insufficient funds"));
    log.verify(List.of(present, write(ACKNOWLEDGED)), now());
    assertEquals(List.of(), kinds());
  }

  @Test
  void lostDuplicatedRejectedAndPhantomWritesAreViolations() {
    write(ACKNOWLEDGED);
    String twice = write(ACKNOWLEDGED);
    String rejected = write(FaultTestResponse.rejected("unavailable", "no leader"));
    log.verify(List.of(twice, twice, rejected, "write-99"), now());
    assertEquals(
        List.of("duplicate-write", "rejected-write-applied", "phantom-write", "lost-write"),
        kinds());
  }

  @Test
  void anErrorThatNoFaultExplainsIsAViolation() {
    write(FaultTestResponse.rejected("level_not_offered", "atomic"));
    assertEquals(List.of("unexpected-error"), kinds());
  }

  @Test
  void aBackupHasEarlierWritesAndNoLaterOnes() {
    String before = write(ACKNOWLEDGED);
    long began = tick();
    String during = write(ACKNOWLEDGED);
    FaultTestTableContents backup =
        new FaultTestTableContents("the backup", Map.of(), began, tick());
    String after = write(ACKNOWLEDGED);
    log.verify(List.of(before), backup);
    log.verify(List.of(before, during), backup);
    assertEquals(List.of(), kinds());
    log.verify(List.of(during, after), backup);
    assertEquals(List.of("phantom-write", "lost-write"), kinds());
  }

  @Test
  void anOverwrittenValueMustNotComeBack() {
    String unknown = write(FaultTestResponse.unknown("timed out"));
    String first = write(ACKNOWLEDGED);
    String second = write(ACKNOWLEDGED);
    log.verifyLatest(List.of(second), now());
    log.verifyLatest(List.of(unknown), now());
    assertEquals(List.of(), kinds());
    log.verifyLatest(List.of(first), now());
    assertEquals(List.of("lost-write"), kinds());
  }

  @Test
  void halfATransferUnbalancesTheBank() {
    Map<String, List<String>> checking = new HashMap<>();
    for (int i = 0; i < 8; i++) {
      checking.put("account-" + i, List.of("1000"));
    }
    Map<String, List<String>> savings = new HashMap<>(checking);
    FaultTestTableContents bank =
        new FaultTestTableContents("", Map.of("checking", checking, "savings", savings), 0, 0);
    savings.put("account-1", List.of("1050"));
    savings.put("bank-1", List.of("checking/account-0 savings/account-1 50"));
    checking.put("account-0", List.of("950"));
    assertEquals(List.of("bank-1"), BankWorkload.audit(bank, findings));
    assertEquals(List.of(), kinds());
    checking.put("account-0", List.of("1000"));
    BankWorkload.audit(bank, findings);
    assertEquals(List.of("unbalanced"), kinds());
  }
}

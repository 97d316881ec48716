package dev.gamut.server.log;

import dev.gamut.base.LogLine;
import dev.gamut.storage.journal.recovery.JournalRecovery.RecoveryReport;
import java.nio.file.Path;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs what a node tells. Damage and a full disk are warnings, and name the node's data directory:
/// what tells of them knows no files.
///
/// @param log whose name the lines bear
public record EventLog(Logger log, Path data) {
  /// What is written to it goes into a file of its own, see [NodeLog].
  public static final Logger AUDIT_LOG = LoggerFactory.getLogger("audit");

  private static final Set<String> WARNINGS =
      Set.of(
          "catalog-unknown",
          "given-up",
          "no-room",
          "older-copy",
          "cluster-rolled-back",
          "release-rejected",
          "replica-behind",
          "replica-damaged",
          "replica-differs",
          "replica-lost",
          "replica-not-rebuilt",
          "replica-quarantined",
          "write-stall-begins",
          "writes-lost");

  /// Those of the audit log.
  private static final Set<String> AUDIT =
      Set.of("catalog-changed", "forbidden", "sign-in-refused", "signed-in");

  /// @param line as [LogLine] writes it
  public void tell(String line) {
    int end = line.indexOf(' ');
    String event = end < 0 ? line : line.substring(0, end);
    if (AUDIT.contains(event)) {
      AUDIT_LOG.info(line);
    } else if (WARNINGS.contains(event)) {
      warn(line);
    } else {
      log.info(line);
    }
  }

  private void warn(String line) {
    log.warn(LogLine.of(line, "data", data));
  }

  /// Logs the findings at the opening of the journal.
  public void recovered(RecoveryReport report) {
    boolean isWhole = report.damage().isEmpty();
    String line =
        LogLine.of(
            "journal-recovered",
            "segments",
            report.segments(),
            "batches",
            report.batches(),
            "records",
            report.records(),
            "tornBytes",
            report.tornBytes(),
            "damage",
            isWhole ? "none" : String.join("; ", report.damage()));
    if (isWhole) {
      log.info(line);
    } else {
      warn(line);
    }
  }
}

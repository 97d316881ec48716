package dev.gamut.server.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.gamut.storage.journal.recovery.JournalRecovery.RecoveryReport;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EventLogTest {
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
  private final EventLog log;

  EventLogTest() {
    Logger logger = new LoggerContext().getLogger("node");
    logger.addAppender(lines);
    lines.start();
    log = new EventLog(logger, Path.of("n1/data"));
  }

  private List<String> lines() {
    return lines.list.stream().map(line -> line.getLevel() + " " + line.getMessage()).toList();
  }

  @Test
  void damageAndAFullDiskAreWarningsThatNameTheDirectory() {
    log.tell("no-room reason=\"journal: RESERVE\"");
    log.tell("replica-quarantined partition=p3");
    log.recovered(new RecoveryReport(1, 2, 3, 0, List.of("journal-000001 at 512"), false));
    assertEquals(
        List.of(
            "WARN no-room reason=\"journal: RESERVE\" data=n1/data",
            "WARN replica-quarantined partition=p3 data=n1/data",
            "WARN journal-recovered segments=1 batches=2 records=3 tornBytes=0"
                + " damage=\"journal-000001 at 512\" data=n1/data"),
        lines());
  }

  @Test
  void whatIsAsItShouldBeIsNotAWarning() {
    log.tell("serving");
    log.tell("mode-changed mode=serving");
    log.recovered(new RecoveryReport(1, 2, 3, 0, List.of(), false));
    assertEquals(
        List.of(
            "INFO serving",
            "INFO mode-changed mode=serving",
            "INFO journal-recovered segments=1 batches=2 records=3 tornBytes=0 damage=none"),
        lines());
  }
}

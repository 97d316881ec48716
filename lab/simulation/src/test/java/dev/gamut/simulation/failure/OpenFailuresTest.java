package dev.gamut.simulation.failure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Fails while a record in `lab/simulation/failures/` is open or invalid.
final class OpenFailuresTest {
  @Test
  void everyRecordedFailureIsExplained() throws IOException {
    List<Path> files = FailureRecord.filesIn(RecordedCampaign.CHECKOUT.failures());
    assertFalse(files.isEmpty(), "no records in " + RecordedCampaign.CHECKOUT.failures());
    List<String> problems = new ArrayList<>();
    for (Path file : files) {
      FailureRecord record = FailureRecord.parse(Files.readString(file));
      record.problems().forEach(problem -> problems.add(file + ": " + problem));
      if (record.isOpen()) {
        problems.add(file + " is open");
      }
    }
    assertEquals(List.of(), problems, "see \"Failure records\" in lab/simulation/README.md");
  }
}

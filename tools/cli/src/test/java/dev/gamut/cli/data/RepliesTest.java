package dev.gamut.cli.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.item.ExportedItemFields;
import dev.gamut.base.Bytes;
import dev.gamut.base.Json;
import dev.gamut.base.Version;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Failure.Reason;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.Value;
import dev.gamut.model.internal.DuplicateValue;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class RepliesTest {
  @Test
  void anUnknownOutcomeIsNeverCalledAFailure() {
    CommandException unknown =
        Replies.unexpected(new Reply.Written(new Outcome.Unknown(Outcome.Cause.TIMED_OUT), null));
    assertEquals(ExitCode.UNKNOWN, unknown.exit());
    assertEquals("the outcome of the write is unknown: timed out", unknown.text());
  }

  @ParameterizedTest
  @EnumSource(Reason.class)
  void everyFailureKeepsItsWordsAndHasAnExitCode(Reason reason) {
    CommandException failed = Replies.failed(new Failure(reason, "because"));
    assertEquals("because", failed.text());
    assertTrue(failed.exit() != ExitCode.DONE && failed.exit() != ExitCode.UNKNOWN);
  }

  @Test
  void valuesAreShownAsWhatTheyAre() {
    assertEquals("{\"document\":{\"a\": 1}}", json(Value.document("{\"a\": 1}")));
    assertEquals(
        "{\"value\":\"grüezi\",\"text\":\"grüezi\"}", json(Value.bytes(Bytes.utf8("grüezi"))));
    assertEquals(
        "{\"base64\":\"/wA=\"}", json(Value.bytes(Bytes.wrap(new byte[] {(byte) 0xff, 0}))));
  }

  private static String json(Value value) {
    Map<String, Object> fields = new LinkedHashMap<>();
    ExportedItemFields.put(fields, value);
    return Json.write(fields);
  }

  @Test
  void aReplacedClusterIsNotDiagnosedAsAnOutage() {
    CommandException failure =
        Replies.failed(new Failure(Failure.Reason.CLUSTER_REPLACED, "another cluster"));
    assertEquals(ExitCode.UNAVAILABLE, failure.exit());
    assertNull(failure.refusal());
  }

  /// The restore of a lost write prints its reply in this way.
  @Test
  void aDuplicateValueIsReportedAsAnError() {
    String reason = new DuplicateValue("by-seat", Key.of("k0")).reason();
    Reply reply = new Reply.Written(new Outcome.Impossible(Version.NONE, reason), null);
    CommandException error =
        assertThrows(
            CommandException.class, () -> Replies.written(new OutputOptions(), reply, "restored"));
    assertTrue(String.valueOf(error.getMessage()).endsWith(reason), error.getMessage());
  }
}

package dev.gamut.server.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import dev.gamut.base.LogLine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class JsonEncoderTest {
  private static JsonNode encode(String message, @Nullable Throwable cause) {
    var logger = new LoggerContext().getLogger("a.Some");
    byte[] encoded =
        new JsonEncoder().encode(new LoggingEvent("", logger, Level.WARN, message, cause, null));
    String line = new String(encoded, StandardCharsets.UTF_8);
    assertEquals(line.length() - 1, line.indexOf('\n'), line);
    return JsonMapper.shared().readTree(line);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"plain", "", "a=b c=d", "\"} \\n \\u0041 \\", "two\nlines\r\u001b[0m", "ü\ud800"})
  void theFieldsOfAnEventKeepTheirText(String value) {
    JsonNode record = encode(LogLine.of("peer-lost", "level", value, "peer", "n2"), null);
    assertEquals("WARN", record.get("level").asString());
    assertEquals("peer-lost", record.get("event").asString());
    assertEquals(value, record.at("/fields/level").asString());
    assertEquals("n2", record.at("/fields/peer").asString());
  }

  @Test
  void otherMessagesAndExceptionsStayOnOneLine() {
    JsonNode record = encode("a library has failed", new IOException("the cause"));
    assertEquals(
        List.of("time", "level", "logger", "message", "exception"),
        List.copyOf(record.propertyNames()));
    assertTrue(record.get("exception").asString().startsWith("java.io.IOException: the cause\n"));
    assertTrue(Instant.parse(record.get("time").asString()).isAfter(Instant.EPOCH));
  }
}

package dev.gamut.server.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import dev.gamut.base.LogLine;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/// Encodes a log record as one line of JSON. The fields of a [LogLine] are nested, so that their
/// names cannot collide with those of the record, and are always strings, so that a log index never
/// sees one change its type.
final class JsonEncoder extends EncoderBase<ILoggingEvent> {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  /// ASCII output has no control characters or broken surrogates, whatever clients send.
  private final JsonFactory factory =
      JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

  @Override
  public byte[] encode(ILoggingEvent record) {
    String message = String.valueOf(record.getFormattedMessage());
    StringWriter text = new StringWriter();
    try (JsonGenerator json = factory.createGenerator(ObjectWriteContext.empty(), text)) {
      json.writeStartObject();
      json.writeStringProperty("time", TIME.format(record.getInstant()));
      json.writeStringProperty("level", record.getLevel().toString());
      json.writeStringProperty("logger", record.getLoggerName());
      json.writeStringProperty("message", message);
      LogLine.Parsed line = LogLine.parse(message);
      if (line != null) {
        json.writeStringProperty("event", line.event());
        json.writeObjectPropertyStart("fields");
        line.fields().forEach(json::writeStringProperty);
        json.writeEndObject();
      }
      IThrowableProxy exception = record.getThrowableProxy();
      if (exception != null) {
        json.writeStringProperty("exception", ThrowableProxyUtil.asString(exception));
      }
      json.writeEndObject();
    }
    return (text + "\n").getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public byte[] headerBytes() {
    return new byte[0];
  }

  @Override
  public byte[] footerBytes() {
    return new byte[0];
  }
}

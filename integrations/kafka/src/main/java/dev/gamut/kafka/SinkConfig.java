package dev.gamut.kafka;

import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;

/// The configuration of the sink.
final class SinkConfig extends ConnectionConfig {
  private static final String TABLE = "table";
  private static final String FORMAT = "value.format";

  SinkConfig(Map<String, String> properties) {
    super(definition(), properties);
  }

  static ConfigDef definition() {
    return connectionDefinition()
        .define(
            TABLE,
            ConfigDef.Type.STRING,
            "${topic}",
            new ConfigDef.NonEmptyString(),
            Importance.HIGH,
            "The table to write. ${topic} stands for the record's topic.")
        .define(
            FORMAT,
            ConfigDef.Type.STRING,
            "auto",
            ConfigDef.ValidString.in("auto", "json", "event"),
            Importance.HIGH,
            "auto stores strings and bytes unchanged, and other values as JSON documents. json"
                + " treats strings and bytes as JSON text. event applies the events of the Gamut"
                + " source.");
  }

  String table(String topic) {
    return getString(TABLE).replace("${topic}", topic);
  }

  RecordWrites.Format format() {
    return RecordWrites.Format.valueOf(getString(FORMAT).toUpperCase(Locale.ROOT));
  }

  boolean toleratesErrors() {
    return "all".equalsIgnoreCase(originalsStrings().get("errors.tolerance"));
  }

  boolean hasDeadLetterQueue() {
    return !originalsStrings().getOrDefault("errors.deadletterqueue.topic.name", "").isBlank();
  }
}

package dev.gamut.kafka;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;

/// The configuration of the sink.
final class SinkConfig extends ConnectionConfig {
  private static final String TABLE = "table";
  private static final String FORMAT = "value.format";
  private static final String SESSION_TIMEOUT = "consumer.override.session.timeout.ms";
  private static final long DEFAULT_SESSION_TIMEOUT_MILLIS = 45_000;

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

  SinkRecordConverter.Format format() {
    return SinkRecordConverter.Format.valueOf(getString(FORMAT).toUpperCase(Locale.ROOT));
  }

  /// Returns a time well below that after which Kafka reassigns the partitions of a silent task.
  Duration timeLimit() {
    String given = originalsStrings().get(SESSION_TIMEOUT);
    long millis = given == null ? DEFAULT_SESSION_TIMEOUT_MILLIS : Long.parseLong(given.strip());
    return Duration.ofMillis(Math.min(millis, DEFAULT_SESSION_TIMEOUT_MILLIS)).dividedBy(4);
  }

  boolean hasDeadLetterQueue() {
    return !originalsStrings().getOrDefault("errors.deadletterqueue.topic.name", "").isBlank();
  }
}

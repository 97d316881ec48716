package dev.gamut.kafka;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/// The configuration of the source.
final class SourceConfig extends ConnectionConfig {
  static final String TASK_NUMBER = "task.number";
  static final String TASK_COUNT = "task.count";

  static final String TOLERANCE_PROBLEM =
      "with errors.tolerance=all, Kafka Connect discards changes that it cannot publish, and a"
          + " source has no dead letter queue; set errors.tolerance=none";

  private static final String KAFKA_TRANSFORMS = "org.apache.kafka.connect.transforms.";
  private static final String TABLES = "tables";
  private static final String TOPIC_PREFIX = "topic.prefix";
  private static final String START = "start.from";
  private static final String TOMBSTONES = "tombstones.on.delete";
  private static final String PROGRESS_TOPIC = "progress.topic";

  SourceConfig(Map<String, String> properties) {
    super(definition(), properties);
  }

  static ConfigDef definition() {
    return connectionDefinition()
        .define(
            TABLES,
            ConfigDef.Type.LIST,
            ConfigDef.NO_DEFAULT_VALUE,
            SourceConfig::requireTables,
            Importance.HIGH,
            "The tables to read. Each needs a change feed.")
        .define(
            TOPIC_PREFIX,
            ConfigDef.Type.STRING,
            "gamut.",
            Importance.HIGH,
            "A table's records go to the topic with this prefix and the table's name.")
        .define(
            START,
            ConfigDef.Type.STRING,
            "snapshot",
            ConfigDef.ValidString.in("snapshot", "earliest"),
            Importance.MEDIUM,
            "Whether a new connector starts with a snapshot, or at the oldest retained change.")
        .define(
            TOMBSTONES,
            ConfigDef.Type.BOOLEAN,
            true,
            Importance.MEDIUM,
            "Whether a tombstone follows each delete event, for log compaction.")
        .define(
            PROGRESS_TOPIC,
            ConfigDef.Type.STRING,
            "gamut-connect-progress",
            new ConfigDef.NonEmptyString(),
            Importance.LOW,
            "The topic for records that store offsets when a partition changes its phase.");
  }

  private static void requireTables(String name, @Nullable Object value) {
    if (!(value instanceof List<?> tables) || tables.isEmpty() || tables.contains("")) {
      throw new ConfigException(name, value, "list one or more tables, separated by commas");
    }
  }

  List<String> tables() {
    return getList(TABLES).stream().distinct().toList();
  }

  String topic(String table) {
    return getString(TOPIC_PREFIX) + table;
  }

  String progressTopic() {
    return getString(PROGRESS_TOPIC);
  }

  boolean startsWithSnapshot() {
    return getString(START).equals("snapshot");
  }

  /// This does not prove that the worker uses transactions: a standalone worker ignores it.
  boolean requiresExactlyOnce() {
    return "required".equalsIgnoreCase(originalsStrings().get("exactly.once.support"));
  }

  /// Returns whether a transformation may drop records on purpose. Among those that Kafka includes,
  /// only `Filter` does.
  boolean mayFilter() {
    return Stream.of(String.valueOf(originals().getOrDefault("transforms", "")).split(","))
        .filter(alias -> !alias.isBlank())
        .map(alias -> String.valueOf(originals().get("transforms." + alias.strip() + ".type")))
        .map(String::strip)
        .anyMatch(type -> !type.startsWith(KAFKA_TRANSFORMS) || type.endsWith(".Filter"));
  }

  boolean hasTombstones() {
    return getBoolean(TOMBSTONES);
  }

  /// Returns whether this task reads a partition. The rule also covers partitions that a migration
  /// creates later, so tasks never need to be reassigned.
  boolean owns(String table, int partition) {
    return (tables().indexOf(table) + partition) % taskSetting(TASK_COUNT)
        == taskSetting(TASK_NUMBER);
  }

  private int taskSetting(String name) {
    return Integer.parseInt(originalsStrings().get(name));
  }
}

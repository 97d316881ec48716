package dev.gamut.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.client.ChangeEvent;
import dev.gamut.client.Row;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/// Builds the records of one partition. `docs/how-to/integrate/kafka.md` describes their fields.
final class SourceRecordBuilder {
  private static final Schema KEY =
      SchemaBuilder.struct()
          .name("gamut.Key")
          .field("key", Schema.STRING_SCHEMA)
          .field("sort", Schema.STRING_SCHEMA)
          .field("base64", Schema.BOOLEAN_SCHEMA)
          .build();
  private static final Schema SIBLING = valueFields("gamut.Sibling").build();
  private static final Schema ITEM =
      valueFields("gamut.Item")
          .field("siblings", SchemaBuilder.array(SIBLING).optional().build())
          .optional()
          .build();
  private static final Schema EVENT =
      SchemaBuilder.struct()
          .name("gamut.Event")
          .field("op", Schema.STRING_SCHEMA)
          .field("table", Schema.STRING_SCHEMA)
          .field("version", Schema.STRING_SCHEMA)
          .field("ts_ms", Schema.INT64_SCHEMA)
          .field("before", ITEM)
          .field("after", ITEM)
          .build();
  private static final Schema PROGRESS =
      SchemaBuilder.struct()
          .name("gamut.Progress")
          .field("table", Schema.STRING_SCHEMA)
          .field("partition", Schema.INT32_SCHEMA)
          .field("phase", Schema.STRING_SCHEMA)
          .build();

  private final SourceConfig config;
  private final String table;
  private final int partition;
  private final Map<String, Object> source;
  private final String topic;

  SourceRecordBuilder(SourceConfig config, String table, int partition) {
    this.config = config;
    this.table = table;
    this.partition = partition;
    source = KafkaSourceOffset.sourcePartition(table, partition);
    topic = config.topic(table);
  }

  private static SchemaBuilder valueFields(String name) {
    return SchemaBuilder.struct()
        .name(name)
        .field("format", Schema.STRING_SCHEMA)
        .field("value", Schema.OPTIONAL_STRING_SCHEMA)
        .field("expires_ms", Schema.OPTIONAL_INT64_SCHEMA);
  }

  /// Returns false for tombstones and progress records.
  static boolean isEvent(SourceRecord record) {
    return EVENT.equals(record.valueSchema());
  }

  SourceRecord row(Row row, KafkaSourceOffset offset) {
    Version latest =
        row.siblings().stream()
            .map(Item.Sibling::version)
            .max(Comparator.comparing(Version::time))
            .orElseThrow();
    Struct event = event("r", latest, latest.time().millis(), List.of(), row.siblings());
    return new SourceRecord(source, offset.toMap(), topic, KEY, key(row.key()), EVENT, event);
  }

  /// Returns the event, and after a delete its tombstone.
  ///
  /// @param isAheadOfSnapshot whether the snapshot has yet to reach the key. An exactly-once
  ///   consumer has not received the old value then, and must not subtract it from an aggregate.
  /// @param after the offset of the last record
  List<SourceRecord> change(
      ChangeEvent change,
      boolean isAheadOfSnapshot,
      KafkaSourceOffset before,
      KafkaSourceOffset after) {
    boolean isDelete = change.siblings().isEmpty();
    // As in Debezium, "u" without `before` means that the old value is unknown.
    boolean isOmitted = change.isBeforeOmitted();
    List<Item.Sibling> old = isOmitted ? List.of() : change.siblingsBefore();
    String op = isDelete ? "d" : old.isEmpty() && !isOmitted ? "c" : "u";
    Struct key = key(change.key());
    Struct event =
        event(
            op,
            change.version(),
            change.time().toEpochMilli(),
            isAheadOfSnapshot && config.requiresExactlyOnce() ? List.of() : old,
            change.siblings());
    if (!isDelete || !config.hasTombstones()) {
      return List.of(new SourceRecord(source, after.toMap(), topic, KEY, key, EVENT, event));
    }
    return List.of(
        new SourceRecord(source, before.toMap(), topic, KEY, key, EVENT, event),
        new SourceRecord(source, after.toMap(), topic, KEY, key, null, null));
  }

  /// Kafka Connect stores offsets only together with records.
  SourceRecord progress(KafkaSourceOffset offset) {
    return progress(offset.phase(), source, offset.toMap());
  }

  SourceRecord progress(
      KafkaSourceOffset.Phase phase, Map<String, ?> sourcePartition, Map<String, ?> offset) {
    Struct value =
        new Struct(PROGRESS)
            .put("table", table)
            .put("partition", partition)
            .put("phase", Text.label(phase));
    return new SourceRecord(
        sourcePartition,
        offset,
        config.progressTopic(),
        KEY,
        key(Key.of(table, String.valueOf(partition))),
        PROGRESS,
        value);
  }

  private Struct event(
      String op,
      Version version,
      long millis,
      List<Item.Sibling> before,
      List<Item.Sibling> after) {
    return new Struct(EVENT)
        .put("op", op)
        .put("table", table)
        .put("version", version.token())
        .put("ts_ms", millis)
        .put("before", item(before))
        .put("after", item(after));
  }

  private static Struct key(Key key) {
    String partitionKey = utf8(key.partitionKey());
    String sortKey = utf8(key.sortKey());
    boolean isBinary = partitionKey == null || sortKey == null;
    return new Struct(KEY)
        .put("key", isBinary ? base64(key.partitionKey()) : partitionKey)
        .put("sort", isBinary ? base64(key.sortKey()) : sortKey)
        .put("base64", isBinary);
  }

  private static @Nullable Struct item(List<Item.Sibling> siblings) {
    return switch (siblings.size()) {
      case 0 -> null;
      case 1 -> value(ITEM, siblings.getFirst());
      default ->
          new Struct(ITEM)
              .put("format", "siblings")
              .put("siblings", siblings.stream().map(each -> value(SIBLING, each)).toList());
    };
  }

  private static Struct value(Schema schema, Item.Sibling sibling) {
    Value value = sibling.value();
    String text = utf8(value.bytes());
    long deadline = sibling.deadlineMillis();
    return new Struct(schema)
        .put(
            "format",
            text == null ? "base64" : value.kind() == Value.Kind.DOCUMENT ? "json" : "text")
        .put("value", text == null ? base64(value.bytes()) : text)
        .put("expires_ms", deadline == Long.MAX_VALUE ? null : deadline);
  }

  private static @Nullable String utf8(Bytes bytes) {
    try {
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.toByteArray())).toString();
    } catch (CharacterCodingException e) {
      return null;
    }
  }

  private static String base64(Bytes bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }
}

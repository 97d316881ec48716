package dev.gamut.importing.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.item.ExportedItem;
import dev.gamut.base.Bytes;
import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.base.RandomSource;
import dev.gamut.fuzz.FuzzTarget;
import dev.gamut.fuzz.Inputs;
import dev.gamut.fuzz.JsonSamples;
import dev.gamut.model.JsonSyntax;
import dev.gamut.model.ModelSamples;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Checks that JSON input to `gamut import` is rejected only with [InputException], that valid JSON
/// Lines are returned unchanged, and that any record can be searched for its key.
public final class JsonImportTarget implements FuzzTarget {
  private final ImportFileSettings options = ImportedRecords.options("--format=json");

  @Override
  public List<Bytes> seeds(RandomSource random) throws IOException {
    List<String> documents = ModelSamples.list(3, () -> JsonSamples.document(random));
    String lines = String.join("\n", documents) + "\n";
    List<Bytes> seeds = new ArrayList<>();
    Stream.of(
            lines,
            lines.replace(",", ",\r\n  "),
            Json.write(documents.stream().map(Json.Raw::new).toList()))
        .forEach(text -> seeds.add(Bytes.utf8(text)));
    JsonSamples.exportedItems(random).forEach(item -> seeds.add(Bytes.utf8(item)));
    for (Object key :
        List.of(
            Map.of("$date", "2026-01-01T00:00:00Z"),
            Map.of("$date", Map.of("$numberLong", "1")),
            Map.of("$binary", JsonFields.of("base64", "A".repeat(22) + "==", "subType", "04")))) {
      seeds.add(Bytes.utf8(Json.write(JsonFields.of("id", key, "a", Map.of("b", 1)))));
    }
    seeds.add(Bytes.wrap(lines.getBytes(StandardCharsets.UTF_16)));
    seeds.add(Inputs.gzip(Bytes.utf8(lines)));
    return seeds;
  }

  @Override
  public List<Bytes> dictionary() {
    return JsonSamples.dictionary();
  }

  @Override
  public long allocationMax(int inputLength) {
    return ImportedRecords.allocationMax(inputLength);
  }

  @Override
  public boolean check(Bytes input) throws IOException {
    ImportedRecords records = ImportedRecords.fromFileAndPipe(input, options);
    List<Bytes> texts = records.entries().stream().map(ImportRecord::text).toList();
    List<Bytes> lines = input.toUtf8().lines().map(Bytes::utf8).toList();
    if (Inputs.isUtf8(input) && lines.stream().allMatch(JsonImportTarget::isObject)) {
      assertEquals(lines, texts, "valid JSON Lines");
    }
    for (Bytes text : texts) {
      ExportedItem item = ExportedItem.parse(text);
      assertTrue(item == null || !item.oldestFirst().isEmpty(), "an item has a value");
      JsonDocuments.Keyed keyed = JsonDocuments.keyOf(text, "id", null);
      assertEquals(keyed.key() == null, !keyed.error().isEmpty(), "either a key or an error");
      assertTrue(keyed.key() == null || !Bytes.utf8(keyed.key()).isEmpty(), "the key is UTF-8");
      if (!JsonDocuments.keyOf(text, "a.b", "id").error().isEmpty()) {
        JsonDocuments.fields(text);
      }
    }
    return !records.isRejected();
  }

  private static boolean isObject(Bytes line) {
    return Inputs.tag(line) == '{' && JsonSyntax.fault(line) == null;
  }
}

package dev.gamut.backup.item;

import dev.gamut.base.Frontier;
import dev.gamut.base.Json;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Writes items as lines of JSON from which [ExportedItem#parse] recovers their exact bytes.
public final class ExportLineWriter {
  private ExportLineWriter() {}

  /// @param expires whether the table has a time to live
  public static String ofExport(Reply.Row row, boolean expires) {
    Map<String, Object> fields = ExportedItemFields.kept(row, expires);
    List<Item.Sibling> siblings = row.item().siblings();
    if (fields.get("siblings") instanceof List<?> shown) {
      List<Object> exact = new ArrayList<>();
      for (int i = 0; i < siblings.size(); i++) {
        exact.add(withExactBytes((Map<?, ?>) shown.get(i), siblings.get(i).value()));
      }
      fields.put("siblings", exact);
      return Json.write(fields);
    }
    return Json.write(withExactBytes(fields, row.item().single().value()));
  }

  /// Returns the line without the causal context. That changes with every write to the partition,
  /// so that an incremental backup would store every item again.
  public static String ofBackup(Reply.Row row, boolean expires) {
    Item values = new Item(row.item().siblings(), Frontier.EMPTY);
    return ofExport(new Reply.Row(row.key(), values), expires);
  }

  /// Adds the bytes of a document that has line breaks, tabs, control characters or white space
  /// around it, which its one-line form does not retain.
  private static Map<?, ?> withExactBytes(Map<?, ?> fields, Value value) {
    if (!(fields.get("document") instanceof Json.Raw(String line))
        || line.strip().equals(value.asText())) {
      return fields;
    }
    Map<Object, Object> exact = new LinkedHashMap<>(fields);
    exact.put(ExportedItem.EXACT, Base64.getEncoder().encodeToString(value.bytes().toByteArray()));
    return exact;
  }
}

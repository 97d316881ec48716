package dev.gamut.cli.data;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.gamut.backup.item.ExportLineWriter;
import dev.gamut.backup.item.ExportedItem;
import dev.gamut.backup.item.ValueWithExpiry;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ItemLinesTest {
  private static final List<Value> VALUES =
      List.of(
          Value.document("{\n  \"total\": 12.50\n}\n"),
          Value.document("{\"a\":\t1}"),
          Value.document("[1,\r\n2]"),
          Value.document("  {\"a\": 1} "),
          Value.document(" 7"),
          Value.document("-0.0e+10"),
          Value.document("null"),
          Value.document("\"\\u0041 \u007f \u0085 \u2028\""),
          Value.document("{\"a\":1,\n\"a\":2}"),
          Value.document("[" + "9".repeat(2_000) + "]"),
          Value.document("{\"" + "n".repeat(60_000) + "\":1}"),
          Value.text(""),
          Value.text("a\nb\t\0\u2028"),
          Value.bytes(Bytes.wrap(new byte[] {-1, 0, 10})));

  private static Reply.Row row(List<Value> values, Frontier context) {
    List<Item.Sibling> siblings = new ArrayList<>();
    for (Value value : values) {
      Dot dot = new Dot(siblings.size() + 1, 1);
      siblings.add(new Item.Sibling(new Version(new HybridTime(1L << 50), dot), value));
    }
    return new Reply.Row(Key.of("k"), new Item(siblings, context));
  }

  private static List<ValueWithExpiry> parse(String line) {
    assertEquals(1, line.lines().count(), line);
    return requireNonNull(ExportedItem.parse(Bytes.utf8(line)), line).values();
  }

  private static List<Value> values(String line) {
    return parse(line).stream().map(ValueWithExpiry::value).toList();
  }

  @Test
  void everyValueComesBackWithItsExactBytes() {
    for (Value value : VALUES) {
      List<Value> single = List.of(value);
      assertEquals(single, values(ExportLineWriter.ofBackup(row(single, Frontier.EMPTY), false)));
    }
  }

  @Test
  void siblingsComeBackWithTheirExactBytes() {
    assertEquals(VALUES, values(ExportLineWriter.ofExport(row(VALUES, Frontier.EMPTY), true)));
  }

  @Test
  void aMultiLineDocumentRetainsItsExpiry() {
    Reply.Row row = row(List.of(VALUES.getFirst().withTtl(5_000)), Frontier.EMPTY);
    assertEquals(
        row.item().deadlineMillis(),
        parse(ExportLineWriter.ofBackup(row, true)).getFirst().deadlineMillis());
  }

  @Test
  void aDocumentThatWasEditedInTheFileIsImportedAsEdited() {
    String line = ExportLineWriter.ofExport(row(List.of(VALUES.getFirst()), Frontier.EMPTY), false);
    assertEquals(List.of(Value.document("{\"total\": 13}")), values(line.replace("12.50", "13")));
  }

  @Test
  void anOrdinaryLineHasOnlyTheFieldsThatEarlierReleasesImport() {
    Reply.Row row = row(List.of(Value.document("{\"a\": 1}")), Frontier.EMPTY);
    assertFalse(ExportLineWriter.ofExport(row, false).contains(ExportedItem.EXACT));
  }

  @Test
  void aBackupLineDoesNotChangeWithWritesToOtherKeys() {
    List<Value> values = List.of(Value.text("v"));
    assertEquals(
        ExportLineWriter.ofBackup(row(values, Frontier.ofRange(9, 1, 5)), false),
        ExportLineWriter.ofBackup(row(values, Frontier.ofRange(9, 1, 6)), false));
  }
}

package dev.gamut.importing.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import de.siegmar.fastcsv.writer.CsvWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.base.RandomSource;
import dev.gamut.fuzz.FuzzTarget;
import dev.gamut.fuzz.Inputs;
import dev.gamut.model.JsonSyntax;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Checks that CSV input to `gamut import` is rejected only with [InputException], that every row
/// becomes a valid document, and that any text in a quoted cell is imported unchanged.
///
/// The tag selects the options: format detection (`a`), `--format csv` (`c`) or `--columns` (`h`).
/// After the tag `q`, the input is the text of one cell.
public final class CsvImportTarget implements FuzzTarget {
  private final Map<Character, ImportFileSettings> options =
      Map.of(
          'a', ImportedRecords.options(),
          'c', ImportedRecords.options("--format=csv"),
          'h', ImportedRecords.options("--columns=id,text,price", "--number=price"));
  private final ImportFileSettings oneCell =
      ImportedRecords.options("--delimiter=,", "--text=text");

  @Override
  public List<Bytes> seeds(RandomSource random) throws IOException {
    List<Bytes> seeds = new ArrayList<>();
    for (char delimiter : ",;\t|".toCharArray()) {
      StringWriter table = new StringWriter();
      try (CsvWriter out = CsvWriter.builder().fieldSeparator(delimiter).build(table)) {
        out.writeRecord("id", "text", "price");
        out.writeRecord("a", "\"é\",\n;", delimiter == ';' ? "1.234,5" : "1,234.5");
        out.writeRecord("b", "", Integer.toString(random.below(1_000)));
      }
      Bytes text = Bytes.utf8(table.toString());
      "achq".chars().forEach(tag -> seeds.add(Inputs.tagged((char) tag, text)));
      seeds.add(Inputs.tagged('a', Inputs.gzip(text)));
      seeds.add(Inputs.tagged('a', Bytes.wrap(table.toString().getBytes(StandardCharsets.UTF_16))));
    }
    return seeds;
  }

  @Override
  public List<Bytes> dictionary() {
    Stream<Bytes> types =
        Stream.of(CsvHeader.ColumnTypes.values()).map(type -> Bytes.utf8(type.word()));
    return Stream.concat(types, Inputs.words("id \"\" \r\n total 1e999 \u00a0 \ufeff").stream())
        .toList();
  }

  @Override
  public long allocationMax(int inputLength) {
    return ImportedRecords.allocationMax(inputLength);
  }

  @Override
  public boolean check(Bytes input) throws IOException {
    ImportFileSettings selected = options.get(Inputs.tag(input));
    if (selected == null) {
      return Inputs.tag(input) == 'q' && checkCell(Inputs.body(input).toUtf8());
    }
    ImportedRecords records = ImportedRecords.fromFileAndPipe(Inputs.body(input), selected);
    for (ImportRecord entry : records.entries()) {
      if (!entry.cells().isEmpty()) {
        assertNull(JsonSyntax.fault(entry.text()), "a row becomes JSON");
      }
    }
    return !records.isRejected();
  }

  private boolean checkCell(String cell) throws IOException {
    if (cell.isBlank() || cell.contains("\ufffd")) {
      return false;
    }
    Bytes table = Bytes.utf8("id,text\nk,\"" + cell.replace("\"", "\"\"") + "\"\n");
    Bytes document = Bytes.utf8(Json.write(JsonFields.of("id", "k", "text", cell.strip())));
    assertEquals(
        new ImportedRecords(List.of(new ImportRecord(2, document, "", List.of("k", cell))), false),
        ImportedRecords.fromPipe(table, oneCell));
    return true;
  }
}

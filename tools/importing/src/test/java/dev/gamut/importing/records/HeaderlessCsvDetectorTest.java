package dev.gamut.importing.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tables without a header, and the rows that an import rejected, which get one.
final class HeaderlessCsvDetectorTest {
  private static final String PAINTS = "p-1,2.5,red\np-2,6,blue\np-3,7.25,green\n";
  private static final List<String> READ =
      List.of(
          "{\"id\":\"p-1\",\"litres\":2.5,\"colour\":\"red\"}",
          "{\"id\":\"p-2\",\"litres\":6,\"colour\":\"blue\"}",
          "{\"id\":\"p-3\",\"litres\":7.25,\"colour\":\"green\"}");

  @TempDir private Path folder = Path.of("replaced");

  /// What an import reads, and what it would keep of the lines that it rejects.
  private record Import(List<String> documents, String rejects) {}

  private Import read(String text, String key, String... options) throws IOException {
    Path file = Files.writeString(folder.resolve("file"), text);
    ImportFileSettings parsed = TestSettings.of(options);
    List<String> documents = new ArrayList<>();
    List<Bytes> rejects = new ArrayList<>();
    try (ImportInputFile records = new ImportInputFile(file, parsed, key)) {
      for (ImportRecord entry = records.next(); entry != null; entry = records.next()) {
        if (entry.error().isEmpty()) {
          documents.add(entry.text().toUtf8());
        } else {
          rejects.add(records.line(entry));
        }
      }
      StringBuilder kept = new StringBuilder(records.head().toUtf8());
      rejects.forEach(line -> kept.append(line.toUtf8()));
      return new Import(documents, kept.toString());
    }
  }

  private String refusal(String text, String key, String... options) {
    InputException refused = assertThrows(InputException.class, () -> read(text, key, options));
    return refused.text() + ". " + refused.remedy();
  }

  @Test
  void columnsGetTheNamesThatAreSaid() throws IOException {
    for (String text :
        List.of(
            PAINTS,
            PAINTS.replace(',', ';').replace("2.5", "2,5").replace("7.25", "7,25"),
            PAINTS.replace(',', '\t'),
            "ID,Litres,Colour\n" + PAINTS)) {
      assertEquals(READ, read(text, "id", "--columns", "id,litres,colour").documents(), text);
    }
    assertEquals(List.of("{\"id\":\"a\"}"), read("a\n", "id", "--columns", "id").documents());
    assertTrue(
        refusal(PAINTS, "id", "--columns", "id,litres")
            .contains("lists 2 columns, but " + folder.resolve("file") + " has 3"));
    assertTrue(refusal(PAINTS, "id", "--columns", "a,b,c").endsWith("--key 'a'"));
    assertTrue(refusal(PAINTS, "id", "--columns", "id,b,b").startsWith("--columns lists b twice"));
  }

  @Test
  void aRecordIsNotTakenForTheHeader() throws IOException {
    String advice = "List the columns in order: --columns id,column2,column3";
    assertTrue(refusal(PAINTS, "id").endsWith(advice), refusal(PAINTS, "id"));
    assertTrue(
        refusal(PAINTS, "p-1").contains(advice + ", without --key. If that line is the header"));
    assertEquals(3, read(PAINTS, "id", "--columns", "id,column2,column3").documents().size());
    for (String first :
        List.of(
            "anna,1987-01-02\nben,2001-12-24\n", "anna,27\nben,31\n", "anna,1987\nben,1990\n")) {
      assertTrue(refusal(first, "id").contains("appears to have no header: line 1"), first);
    }
    assertTrue(refusal("anna,bern\nben,rom\n", "id").contains("--columns id,column2"));
    assertTrue(refusal("Country,2019,2020\nChile,5,6\n", "id").contains("--key 'Country'"));
    assertEquals(1, read("k1,v1\nk2,7\n", "k1", "--columns", "k1,v1").documents().size());
  }

  /// The first line alone misleads.
  @Test
  void bracketsAtTheBeginningAreNotAlwaysJson() throws IOException {
    assertEquals(1, read("[Sheet 1]\nid,n\na,1\n", "id").documents().size());
    String ids =
        "{3F2504E0-4F89-11D3-9A0C-0305E82C3301},a\n{3F2504E0-4F89-11D3-9A0C-0305E82C3302},b\n";
    assertEquals(2, read(ids, "id", "--format", "csv", "--columns", "id,n").documents().size());
    assertTrue(refusal(ids, "id").contains("appears to have no header"));
    String array = "[\n  {\n    \"id\": 1\n  }\n]\n";
    assertTrue(refusal("// exported\n" + array, "id").contains("line 1 has `/` where an object"));
  }

  @Test
  void correctedRejectsGiveWhatTheFirstImportShouldHaveGiven() throws IOException {
    String good = "id,name,price,zip,left\n1,a,1.5,0800,\n2,b,20,3000,\n";
    Import first = read(good + "3,c, d,7,3001,4\n", "id");
    assertEquals(
        "{\"id\":1,\"name\":\"a\",\"price\":1.5,\"zip\":\"0800\"}", first.documents().getFirst());
    String corrected =
        first.rejects().replace("c,\" d\"", "\"c, d\"").replace("c, d,", "\"c, d\",");
    List<String> wanted =
        List.of("{\"id\":3,\"name\":\"c, d\",\"price\":7,\"zip\":\"3001\",\"left\":4}");
    assertEquals(wanted, read(corrected, "id").documents(), corrected);
    // As a spreadsheet saves it.
    String saved = corrected.replace("\n", ",,\r\n");
    assertEquals(wanted, read(saved, "id").documents(), saved);
  }

  @Test
  void rejectsOfATableWithoutAHeaderAreReadWithTheSameOptions() throws IOException {
    String[] options = {"--columns", "id,litres,colour"};
    Import first = read(PAINTS + "p-4,1,dark, red\n", "id", options);
    assertEquals(READ, first.documents());
    String corrected =
        first.rejects().replace("dark, red", "dark red").replace("dark,\" red\"", "dark red");
    assertEquals(
        List.of("{\"id\":\"p-4\",\"litres\":1,\"colour\":\"dark red\"}"),
        read(corrected, "id", options).documents(),
        corrected);
  }
}

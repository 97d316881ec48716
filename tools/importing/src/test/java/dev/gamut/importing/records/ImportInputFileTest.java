package dev.gamut.importing.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.item.ExportedItem;
import dev.gamut.base.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The same records in all the forms in which people, Windows and spreadsheets save them.
final class ImportInputFileTest {
  private static final Charset WINDOWS = Charset.forName("windows-1252");
  private static final List<String> CITIES =
      List.of(
          "{\"id\":\"BR-1\",\"name\":\"Águas\",\"zone\":\"03\",\"lat\":-22.47}",
          "{\"id\":\"DE-2\",\"name\":\"Köln, Dom\",\"zone\":\"27\",\"lat\":50.9}");
  private static final String CSV =
      "id,name,zone,lat\nBR-1,Águas,03,-22.47\nDE-2,\"Köln, Dom\",27,50.9\n";
  private static final String LINES = String.join("\n", CITIES) + "\n";

  @TempDir private Path folder = Path.of("replaced");

  private ImportInputFile open(byte[] content, String... options) throws IOException {
    Path file = folder.resolve("file");
    Files.write(file, content);
    return new ImportInputFile(file, TestSettings.of(options), "id");
  }

  /// The documents, and the troubles of those that are none.
  private List<String> read(byte[] content, String... options) throws IOException {
    List<String> documents = new ArrayList<>();
    try (ImportInputFile file = open(content, options)) {
      for (ImportRecord entry = file.next(); entry != null; entry = file.next()) {
        String wrong = JsonDocuments.keyOf(entry.text(), file.keyField(), null).error();
        String error = entry.error().isEmpty() ? wrong : entry.error();
        documents.add(
            error.isEmpty() ? entry.text().toUtf8() : "line " + entry.line() + ": " + error);
      }
    }
    return documents;
  }

  private List<String> read(String content, String... options) throws IOException {
    return read(content.getBytes(StandardCharsets.UTF_8), options);
  }

  private void refused(String message, String remedy, byte[] content, String... options) {
    InputException refused = assertThrows(InputException.class, () -> read(content, options));
    String text = refused.text() + " / " + refused.remedy();
    assertTrue(refused.text().contains(message), text);
    assertTrue(refused.remedy().contains(remedy), text);
  }

  private void refused(String message, String remedy, String content, String... options) {
    refused(message, remedy, content.getBytes(StandardCharsets.UTF_8), options);
  }

  @ParameterizedTest
  @ValueSource(strings = {CSV, "LINES"})
  void everyEncodingLineEndAndPackingGivesTheSameRecords(String sample) throws IOException {
    String text = sample.equals("LINES") ? LINES : sample;
    for (String ends : List.of("\n", "\r\n", "\r", "\n\n", "\n  \n")) {
      assertEquals(CITIES, read(text.replace("\n", ends)), ends);
    }
    assertEquals(CITIES, read(text.strip()), "without an end");
    for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE")) {
      assertEquals(CITIES, read(("\ufeff" + text).getBytes(Charset.forName(charset))), charset);
    }
    assertEquals(CITIES, read(text.getBytes(StandardCharsets.UTF_16LE)), "without a mark");
    assertEquals(CITIES, read(text.getBytes(WINDOWS), "--encoding", "windows-1252"));
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(text.getBytes(StandardCharsets.UTF_16));
    }
    assertEquals(CITIES, read(packed.toByteArray()));
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void whatCanBeReadOnlyOnceGivesTheSameRecords() throws Exception {
    Path pipe = folder.resolve("pipe");
    assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
    Process writer = new ProcessBuilder("tee", pipe.toString()).start();
    try (OutputStream in = writer.getOutputStream()) {
      in.write(CSV.getBytes(StandardCharsets.UTF_8));
    }
    try (ImportInputFile file = new ImportInputFile(pipe, TestSettings.of(), "id")) {
      assertEquals(CITIES.getFirst(), Objects.requireNonNull(file.next()).text().toUtf8());
      assertEquals(CITIES.getLast(), Objects.requireNonNull(file.next()).text().toUtf8());
    } finally {
      writer.destroy();
    }
  }

  @Test
  void lineBreaksWithinObjectsDoNotMatter() throws IOException {
    List<String> routes =
        List.of(
            "{\"id\":\"a\",\"stops\":[{\"x\":\"]\"},{\"x\":2}]}", "{\"id\":\"b\",\"stops\":[]}");
    for (String separator : List.of("\n", "", " ", ",", ",\n", "\n,")) {
      String text = String.join(separator, routes);
      for (int at = 1; at < text.length(); at++) {
        if ("{[,:}".indexOf(text.charAt(at - 1)) >= 0) {
          String broken = text.substring(0, at) + "\r\n  " + text.substring(at);
          assertEquals(routes, read(broken).stream().map(String::strip).toList(), broken);
        }
      }
      assertEquals(routes, read(text), text);
      assertEquals(routes, read(text.replace(":[", ":[\n").replace("},", "},\n")), text);
    }
  }

  @Test
  void aTruncatedLineDoesNotTakeTheFollowingRecordsWithIt() throws IOException {
    for (String truncated :
        List.of("{\"id\":\"x\",\"a\":[", "{\"id\":", "{\"id\":\"x", "{\"a\":1")) {
      List<String> found = read(truncated + "\n" + LINES);
      assertEquals(CITIES, found.subList(1, found.size()), truncated);
      assertTrue(found.getFirst().matches("line 1: invalid JSON: [^\\[]*"), found.getFirst());
    }
  }

  @Test
  void aCodePageLeavesNoMarkAndIsAskedFor() {
    for (String text : List.of(CSV, LINES)) {
      byte[] content = text.getBytes(WINDOWS);
      refused(
          "is not valid UTF-8. Decoded as windows-1252, line ", "--encoding windows-1252", content);
      refused("Águas", "--encoding windows-1252", content);
    }
  }

  @Test
  void oneDamagedLetterIsAMatterOfItsLine() throws IOException {
    byte[] csv = CSV.replace("Águas", "Aguas!").getBytes(StandardCharsets.UTF_8);
    csv[new String(csv, StandardCharsets.ISO_8859_1).indexOf('!')] = (byte) 0xe1;
    List<String> read = read(csv);
    assertTrue(read.getFirst().startsWith("line 2: invalid UTF-8 in "), read + "");
    assertEquals(CITIES.getLast(), read.getLast());
    byte[] lines = LINES.replace("Águas", "Aguas!").getBytes(StandardCharsets.UTF_8);
    lines[new String(lines, StandardCharsets.ISO_8859_1).indexOf('!')] = (byte) 0xe1;
    assertTrue(read(lines).getFirst().startsWith("line 1: invalid UTF-8; use --encoding"));
  }

  @Test
  void jsonMayBeAnArrayOrGoOverLines() throws IOException {
    String pretty = LINES.replace("{", "{\n  ").replace(",\"", ",\n\t\"").replace("}", "\r\n}");
    String objects = pretty.strip().replace("}\n{", "},\n{");
    for (String text :
        List.of(
            "[" + String.join(",", CITIES) + "]",
            " [\n" + objects + "\n]\n",
            pretty,
            String.join(",\n", CITIES) + ",\n")) {
      assertEquals(CITIES, read(text), text);
    }
  }

  @Test
  void jsonThatWasCutOffOrHoldsNoObjectsSaysSo() {
    refused("is not closed: the file is truncated", "again", "[" + CITIES.getFirst() + ",\n");
    refused("is truncated in the object that starts in line 2", "again", "[\n{\"id\":\"}");
    refused("line 2 has `1` where an object", "one object per line", "[\n1,2]");
  }

  @Test
  void tablesAreReadWithEveryDelimiterAndWhatSpreadsheetsPutAroundThem() throws IOException {
    String semicolons = CSV.replace(", Dom", "@").replace(',', ';').replace("@", ", Dom");
    String tabs = semicolons.replace(';', '\t');
    for (String text :
        List.of(
            semicolons,
            semicolons.replace("-22.47", "\"-22,47\"").replace("50.9", "50,9"),
            tabs,
            "sep=;\n" + semicolons,
            "Report of cities,,,\n,,,\n" + CSV,
            "Exported: 2026-01-02\n\n" + CSV,
            CSV + ",,,\n,,,\n",
            CSV.replace("\n", ",\n"),
            CSV.replace("id,name", "\"id\", \"name\"")
                .replace("BR-1,Águas", "\"BR-1\" , Águas "))) {
      assertEquals(CITIES, read(text), text);
    }
  }

  @Test
  void aColumnIsOneOfNumbersOnlyIfAllItsCellsAre() throws IOException {
    String text =
        "id,n,zip,phone,big\n1,1,8001,+41,1234567890123456\n2,,0800,1,1\n3,1.50,9000,2,2\n";
    assertEquals(
        List.of(
            "{\"id\":1,\"n\":1,\"zip\":\"8001\",\"phone\":\"+41\",\"big\":\"1234567890123456\"}",
            "{\"id\":2,\"zip\":\"0800\",\"phone\":\"1\",\"big\":\"1\"}",
            "{\"id\":3,\"n\":1.50,\"zip\":\"9000\",\"phone\":\"2\",\"big\":\"2\"}"),
        read(text));
    try (ImportInputFile file = open(text.getBytes(StandardCharsets.UTF_8))) {
      assertTrue(
          file.note()
              .contains("numeric columns: id, n; mixed columns imported as text: zip (0800"));
    }
    assertEquals("{\"id\":\"1\",\"n\":\"1\"}", read("id,n\n1,1\n", "--text", "id,n").getFirst());
    assertEquals(
        List.of(
            "{\"id\":1,\"n\":1}",
            "line 3: n/a in column n is not a number; use --text 'n' to import it as text"),
        read("id,n\n1,1\n2,n/a\n", "--number", "n"));
  }

  @Test
  void quotesBelongToTheTextWhereTabsAloneSeparateCells() throws IOException {
    assertEquals(
        List.of(
            "{\"id\":\"a\",\"name\":\"\\\"open\",\"n\":1}",
            "{\"id\":\"b\",\"name\":\"closed\\\"\",\"n\":2}",
            "{\"id\":\"c\",\"name\":\"\\\"The Rock\\\" J.\",\"n\":3}"),
        read("id\tname\tn\na\t\"open\t1\nb\tclosed\"\t2\nc\t\"The Rock\" J.\t3\n"));
    assertEquals(
        List.of("{\"id\":\"a\",\"name\":\"x\\ty\"}", "{\"id\":\"b\",\"name\":\"5\\\"\\nz\"}"),
        read("id\tname\na\t\"x\ty\"\nb\t\"5\"\"\nz\"\n"),
        "as spreadsheets write them");
  }

  @Test
  void spacesThatDoNotBreakALineGroupThousands() throws IOException {
    String text = "id;n;price\na;1\u00a0234;1\u202f234,50\nb;20;0,5\nc;1\u00a0000\u00a0000;7\n";
    assertEquals(
        List.of(
            "{\"id\":\"a\",\"n\":1234,\"price\":1234.50}",
            "{\"id\":\"b\",\"n\":20,\"price\":0.5}",
            "{\"id\":\"c\",\"n\":1000000,\"price\":7}"),
        read(text));
    String street = "id;n\na;12\u00a034\nb;1 234\n";
    assertEquals("{\"id\":\"a\",\"n\":\"12\u00a034\"}", read(street).getFirst());
  }

  @Test
  void aNumberThatMayBeTwoIsAskedFor() throws IOException {
    String text = "id;price\na;1.234\n";
    refused("1.234 in column price, line 2", "--decimal point, --decimal comma", text);
    assertEquals(List.of("{\"id\":\"a\",\"price\":1.234}"), read(text, "--decimal", "point"));
    assertEquals(List.of("{\"id\":\"a\",\"price\":1234}"), read(text, "--decimal", "comma"));
    assertEquals(List.of("{\"id\":\"a\",\"price\":\"1.234\"}"), read(text, "--text", "price"));
    assertEquals(
        "{\"id\":\"b\",\"price\":0.5}", read(text + "b;0,5\n").getLast(), "others show it");
    refused("uses two decimal separators: 1.5 in line 2, and 2,5 in", "", "id;a;b\nx;1.5;2,5\n");
    assertEquals(List.of("{\"id\":\"a\",\"on\":\"01/02/2024\"}"), read("id,on\na,01/02/2024\n"));
  }

  @Test
  void whatIsNoTableOfKeysIsRefusedOnceWithWhatToDo() {
    refused(
        "has no column named id; its columns are Number, Name",
        "--key 'Number'",
        "Number;Name\n1;a\n");
    refused(
        "its columns are Nr, Name", "--key 'Nr'", "Customers of 2026;;\n;;\nNr;Name;\n7;Meier;\n");
    refused("neither JSON nor CSV with a column named id", "--key", "some\nwords\n");
    refused("two columns named a in line 1", "Rename", "id,a,a\n1,2,3\n");
    refused("a quote after line 1 is not closed", "Close the quote", "id,n\n1,\"open\n2,b\n3,c\n");
    refused("cannot be read as CSV", "must be doubled", "id,n\n1,\"a\"b\n");
    refused("an Excel workbook", "CSV UTF-8", "PK\u0003\u0004rest of it");
    refused("compressed with bzip2", "bzip2 -dc", "BZh91AY&SY");
  }

  @Test
  void aRowWithMoreCellsThanTheHeaderIsRejected() throws IOException {
    assertEquals(List.of("line 2: 3 cells, but the header has 2"), read("id,price\na,1,5\n"));
  }

  @Test
  void aRowMayLeaveOutItsLastCellsIfTheyAreEmpty() throws IOException {
    String remark =
        "line 6: one cell, but the header has 3: the line looks like a comment; if it is data,"
            + " append a comma";
    assertEquals(
        List.of(
            "{\"id\":1,\"a\":2,\"b\":3}", "{\"id\":4,\"a\":5}", "{\"id\":6}", "{\"id\":7}", remark),
        read("id,a,b\n1,2,3\n4,5\n6\n7,,\nSource: the office\n"));
  }

  @Test
  void spacesAroundCellsAndWithinTheirQuotesAreLeftOut() throws IOException {
    assertEquals(
        List.of("{\"id\":1,\"a\":\"x y\",\"b\":\"p,q\"}", "{\"id\":2,\"a\":\"z\"}"),
        read("id, a ,\"b \"\n 1 ,  \"x y\" ,\" p,q \"\n\"2\",\" z\" , \n"));
  }

  @Test
  void aRowOfTotalsIsNoRecord() throws IOException {
    List<String> read = read(CSV + "Total,,,28.43\n");
    assertEquals(CITIES, read.subList(0, 2));
    assertTrue(read.getLast().startsWith("line 4: the line looks like a row of totals"), read + "");
  }

  @Test
  void anExportedItemIsToldFromADocument() {
    String version = ",\"version\":\"1a2910518ed0000-2-2\"}";
    String line = "{\"key\":\"k\",\"sort\":\"s\",\"document\":{\"n\": 1.50}" + version;
    ExportedItem item = ExportedItem.parse(Bytes.utf8(line));
    assertTrue(item != null && item.key().sortKey().equals(Bytes.utf8("s")));
    assertTrue(
        item != null
            && item.values().getFirst().value().bytes().equals(Bytes.utf8("{\"n\": 1.50}")));
    for (String text :
        List.of("\"value\":\"v\"", "\"text\":\"v\"", "\"value\":\"v\",\"text\":\"v\"")) {
      ExportedItem read = ExportedItem.parse(Bytes.utf8("{\"key\":\"k\"," + text + version));
      assertEquals(1, read == null ? 0 : read.values().size(), text);
    }
    for (String other :
        List.of(
            "{\"key\":\"k\",\"value\":\"v\"}",
            "{\"key\":\"k\",\"value\":\"v\",\"version\":\"1.0\"}",
            "{\"key\":\"k\",\"value\":\"v\",\"owner\":1" + version)) {
      assertEquals(null, ExportedItem.parse(Bytes.utf8(other)), other);
    }
  }
}

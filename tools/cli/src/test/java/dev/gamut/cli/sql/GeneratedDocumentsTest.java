package dev.gamut.cli.sql;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import dev.gamut.cli.DocumentGenerator;
import dev.gamut.cli.SqlRows;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.schema.JsonValue;
import dev.gamut.schema.JsonValue.JsonNumber;
import dev.gamut.schema.JsonValue.JsonObject;
import dev.gamut.schema.JsonValue.JsonString;
import dev.gamut.schema.JsonValue.Member;
import dev.gamut.sql.DuckDbTableFile;
import dev.gamut.sql.ResultFile;
import dev.gamut.sql.SqlQueryRunner;
import dev.gamut.sql.SqlTableSource;
import dev.gamut.testing.Cases;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `from t` returns generated documents unchanged in every file format. Without a cluster, this
/// covers many more schemas than `RoundTripPropertiesTest`. `-Dseed=N` replays one seed, and
/// `-Dseeds=N` runs the first N.
@Tag("randomized")
@Tag("slow")
final class GeneratedDocumentsTest {
  private final List<Value> documents = new ArrayList<>();

  @TempDir private Path directory = Path.of("replaced");

  private final SqlTableSource source =
      new SqlTableSource() {
        @Override
        public List<String> tables() {
          return List.of("t");
        }

        @Override
        public List<String> read(Map<String, DuckDbTableFile> files) throws IOException {
          for (int i = 0; i < documents.size(); i++) {
            requireNonNull(files.get("t")).add(Key.of("k" + i), documents.get(i));
          }
          return List.of();
        }

        @Override
        public void close() {}
      };

  @Test
  void everyFormatHasTheStoredValues() throws Exception {
    Long only = Long.getLong("seed");
    LongStream seeds =
        only == null
            ? LongStream.rangeClosed(1, Long.getLong("seeds", Cases.count(30)))
            : LongStream.of(only);
    try (SqlQueryRunner queries = new SqlQueryRunner(source, _ -> {}, Long.MAX_VALUE)) {
      for (long seed : seeds.toArray()) {
        Random random = new Random(new Random(seed).nextLong());
        DocumentGenerator generator = new DocumentGenerator(random);
        documents.clear();
        for (int i = random.nextInt(40); i >= 0; i--) {
          documents.add(Value.document(generator.next()));
        }
        try {
          check(queries);
        } catch (RuntimeException | AssertionError failure) {
          throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
        }
      }
    }
  }

  private void check(SqlQueryRunner queries) throws Exception {
    List<String> json = Files.readAllLines(write(queries, "from t", "t.json"));
    Path parquet = write(queries, "from t", "t.parquet");
    List<String> reread = Files.readAllLines(write(queries, "from '" + parquet + "'", "p.json"));
    List<CsvRecord> csv;
    try (var reader = CsvReader.builder().ofCsvRecord(write(queries, "from t", "t.csv"))) {
      csv = reader.stream().skip(1).toList();
    }
    int count = documents.size();
    assertEquals(List.of(count, count, count), List.of(json.size(), reread.size(), csv.size()));
    for (int i = 0; i < count; i++) {
      String stored = SqlRows.ofItem(Key.of("k" + i), documents.get(i));
      assertEquals(stored, SqlRows.ofLine(json.get(i)), "JSON");
      assertEquals(stored, SqlRows.ofLine(reread.get(i)), "Parquet");
      checkCells(((JsonObject) JsonValue.parse(json.get(i))).members(), csv.get(i));
    }
  }

  /// Compares strings and numbers. A cell of a JSON column has the quotes of a string, too.
  private static void checkCells(List<Member> row, CsvRecord cells) {
    for (int i = 0; i < row.size(); i++) {
      JsonValue value = row.get(i).value();
      String cell = cells.getField(i);
      if (value instanceof JsonString(String text) && !cell.equals(value.toJson())) {
        assertEquals(text, cell, "CSV");
      } else if (value instanceof JsonNumber(String text)) {
        assertEquals(0, new BigDecimal(text).compareTo(new BigDecimal(cell)), "CSV: " + cell);
      }
    }
  }

  private Path write(SqlQueryRunner queries, String query, String name) throws Exception {
    ResultFile file = ResultFile.of(directory.resolve(name), false);
    queries.run(query, file.encoding(), file::write);
    return file.path();
  }
}

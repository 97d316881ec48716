package dev.gamut.cli.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import dev.gamut.cli.TestNode;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.model.TableSpec;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SqlCommandTest {
  private final TestNode node = new TestNode();

  @TempDir private Path folder = Path.of("replaced");

  @BeforeEach
  void fill() {
    node.run("table", "create", "orders", "--replicas", "1");
    node.run("table", "create", "customers", "--replicas", "1");
    node.run("put", "customers", "c1", "{\"name\": \"Ann'; drop table orders; --\"}");
    node.run("put", "customers", "c2", "{\"name\": \"Bo\"}");
    node.run("put", "orders", "o1", "{\"customer\": \"c1\", \"total\": 0.1, \"to\": {\"zip\": 1}}");
    node.run("put", "orders", "o2", "{\"customer\": \"c1\", \"total\": 0.2, \"lines\": [3, 4]}");
    node.run("put", "orders", "o3", "{\"customer\": \"c2\", \"total\": 12.35}");
  }

  @AfterEach
  void close() {
    node.close();
  }

  private String sql(String... arguments) {
    String[] all = new String[arguments.length + 1];
    all[0] = "sql";
    System.arraycopy(arguments, 0, all, 1, arguments.length);
    Run run = node.run(all);
    assertEquals(0, run.exit(), run.err());
    return run.out();
  }

  @Test
  void tablesAreJoinedAndMoneyAddsUp() {
    assertEquals(
        """
        {"name":"Bo","sum":12.35}
        {"name":"Ann'; drop table orders; --","sum":0.30}
        """,
        sql(
            "select name, sum(total) sum from orders join customers on customer = customers._key"
                + " group by all order by 2 desc",
            "--output",
            "json"));
  }

  @Test
  void nestedFieldsAreColumns() {
    assertEquals("zip\n  1\n", sql("select \"to\".zip from orders where _key = 'o1'"));
    assertEquals("n\n3\n4\n", sql("select unnest(lines) n from orders"));
  }

  @Test
  void whatIsNoDocumentHasAValue() {
    node.run("table", "create", "words", "--replicas", "1");
    node.run("put", "words", "a", "plain text");
    assertEquals("_key  value\na     plain text\n", sql("from words"));
  }

  @Test
  void anEmptyTableHasNoRows() {
    node.run("table", "create", "empty-one", "--replicas", "1");
    assertEquals("n\n0\n", sql("select count(*) n from \"empty-one\""));
  }

  @Test
  void aBackupAnswersAsItWas() {
    String backups = folder.resolve("backups").toString();
    assertEquals(0, node.run("backup", backups).exit());
    node.run("delete", "orders", "o1");
    assertEquals("n\n2\n", sql("select count(*) n from orders"));
    assertEquals("n\n3\n", sql("--backup", backups, "select count(*) n from orders"));
  }

  @Test
  void anAnswerCanBeAFile() throws Exception {
    Path file = folder.resolve("o.csv");
    String said = sql("select _key, total from orders order by 1;", "--to", file.toString());
    assertTrue(said.startsWith("wrote 3 rows"), said);
    assertEquals("_key,total\no1,0.10\no2,0.20\no3,12.35\n", Files.readString(file));
  }

  @Test
  void mistakesAreExplained() {
    Run wrong = node.run("sql", "selec 1");
    assertEquals(ExitCode.USAGE.code(), wrong.exit());
    assertTrue(wrong.err().contains("selec"), wrong.err());
    Run missing = node.run("sql", "from ordrs");
    assertEquals(ExitCode.REFUSED.code(), missing.exit());
    assertTrue(missing.err().contains("orders"), missing.err());
  }

  @Test
  void statementsThatWriteAndStrayOptionsAreRejected() {
    for (String write :
        List.of(
            "delete from orders returning *",
            "with x as (select 1) update orders set total = 1",
            "insert into orders (_key) values ('x'); select 1",
            "drop table orders",
            "create table copy as from orders")) {
      Run run = node.run("sql", write);
      assertEquals(ExitCode.USAGE.code(), run.exit(), write);
      assertTrue(run.err().contains("read-only"), run.err());
    }
    assertEquals(ExitCode.USAGE.code(), node.run("sql", "--id", "2026", "from orders").exit());
  }

  @Test
  void tablesAreFoundHoweverTheQueryNamesThem() {
    assertEquals("name\ncustomers\norders\n", sql("show tables"));
    assertEquals("n\n3\n", sql("select count(*) n from query_table('orders')"));
    assertEquals(
        "n\n2\n", sql("with orders as (from Orders limit 2) select count(*) n from orders"));
    assertEquals("n\n3\n", sql("create view v as from orders; select count(*) n from v"));
    node.run("table", "create", "my-t", "--replicas", "1");
    assertTrue(node.run("sql", "from my-t").err().contains("double quotes: \"my-t\""));
  }

  @Test
  void aSessionSeesTablesThatWereCreatedAfterItStarted() {
    byte[] query = "select count(*) n from orders;\n".getBytes(StandardCharsets.UTF_8);
    InputStream second =
        new ByteArrayInputStream(query) {
          @Override
          public synchronized int read(byte[] buffer, int offset, int length) {
            if (pos == 0) {
              node.run("table", "drop", "orders");
              node.run("table", "create", "orders", "--replicas", "1");
              node.run("put", "orders", "o4", "{}");
            }
            return super.read(buffer, offset, length);
          }
        };
    InputStream terminal = System.in;
    System.setIn(new SequenceInputStream(new ByteArrayInputStream(query), second));
    try {
      assertEquals("n\n3\nn\n1\n", sql());
    } finally {
      System.setIn(terminal);
    }
  }

  @Test
  @Tag("slow")
  void anIncompleteResultExitsWithFour() {
    String backups = folder.resolve("backups").toString();
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3))) {
      Table notes = cluster.client().createTable(TableSpec.local("notes").withPartitions(3));
      for (int i = 0; i < 20; i++) {
        var _ = notes.put("k" + i, "text");
      }
      String server = "--server=" + cluster.addresses().getFirst();
      String older = folder.resolve("older").toString();
      assertEquals(0, Run.gamut("backup", older, server).exit());
      cluster.stop(3);
      assertEquals(ExitCode.UNAVAILABLE.code(), Run.gamut("backup", backups, server).exit());
      for (String source : List.of(server, "--backup=" + backups)) {
        Run run = Run.gamut("sql", "from notes", source);
        assertEquals(ExitCode.UNAVAILABLE.code(), run.exit(), run.err());
        assertTrue(run.out().contains("text") && run.err().contains("incomplete"), run.err());
      }
      // As in a restore, an older backup that is complete takes precedence.
      assertEquals(ExitCode.UNAVAILABLE.code(), Run.gamut("backup", older, server).exit());
      Run run = Run.gamut("sql", "select count(*) from notes", "--backup", older);
      assertEquals(ExitCode.UNAVAILABLE.code(), run.exit(), run.err());
      assertTrue(run.out().contains("20"), run.out());
      assertTrue(run.err().matches("(?s).*skipped the newer.*reading backup.*"), run.err());
    }
  }

  @Test
  void aScriptIsReadInItsEncodingOrRejected() {
    String script = "select 'Zürich' s, 1 n; -- Zürich";
    for (byte[] bytes :
        List.of(
            ("\ufeff" + script).getBytes(StandardCharsets.UTF_8),
            ("\ufeff" + script).getBytes(StandardCharsets.UTF_16LE))) {
      assertEquals("{\"s\":\"Zürich\",\"n\":1}\n", runScript(bytes).out());
    }
    Run latin = runScript(script.getBytes(StandardCharsets.ISO_8859_1));
    assertEquals(ExitCode.USAGE.code(), latin.exit());
    assertTrue(latin.err().contains("not UTF-8 at Z?rich"), latin.err());
  }

  private Run runScript(byte[] script) {
    InputStream terminal = System.in;
    System.setIn(new ByteArrayInputStream(script));
    try {
      return node.run("sql", "-o", "json");
    } finally {
      System.setIn(terminal);
    }
  }

  @Test
  void everyStatementOnALinePrintsItsResult() {
    String line = "select 1 a; set TimeZone = 'UTC'; select 2 b";
    assertEquals("a\n1\nb\n2\n", sql(line));
    assertEquals("{\"a\":1}\n{\"b\":2}\n", node.pipe(line + ";", "sql", "-o", "json").out());
  }

  @Test
  void aScriptIsSplitAtSemicolonsOutsideQuotes() {
    Run run =
        node.pipe(
            "select 'a;\nb' s; -- one\nset TimeZone = 'Asia/Tokyo';\nselect 2 n",
            "sql",
            "-o",
            "json");
    assertEquals("{\"s\":\"a;\\nb\"}\n{\"n\":2}\n", run.out(), run.err());
  }
}

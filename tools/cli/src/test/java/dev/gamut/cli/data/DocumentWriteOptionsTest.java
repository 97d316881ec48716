package dev.gamut.cli.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import dev.gamut.cli.TestNode;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/// `--if-fields`, `--returning` and paths of segments against a running node.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DocumentWriteOptionsTest {
  private final TestNode node = new TestNode();

  @BeforeAll
  void createTable() {
    assertEquals(0, node.run("table", "create", "t", "--replicas", "1").exit());
  }

  @AfterAll
  void close() {
    node.close();
  }

  @Test
  void writesCheckFieldsAndPrintTheReturnedValue() {
    Run created = node.run("put", "t", "a", "{\"n\":1}", "--returning", "old");
    assertEquals(0, created.exit(), created.err());
    assertEquals("", created.out());
    Run unmet = node.run("delete", "t", "a", "--if-fields", "{\"n\":2}");
    assertEquals(ExitCode.REFUSED.code(), unmet.exit());
    assertTrue(unmet.err().contains("the field condition is not met"), unmet.err());
    assertEquals(
        "{\"n\":2}\n",
        node.run(
                "update",
                "t",
                "a",
                "--add",
                "n=1",
                "--if-fields",
                "{\"n\":1}",
                "--returning",
                "new")
            .out());
    String old = node.run("put", "t", "a", "{}", "--returning", "old", "--output", "json").out();
    assertTrue(old.contains("\"document\":{\"n\":2}"), old);
    String deleted = node.run("delete", "t", "a", "--returning", "new", "--output", "json").out();
    assertTrue(deleted.contains("\"item\":null"), deleted);
    assertEquals(2, node.run("delete", "t", "a", "--returning", "both").exit());
    assertEquals(2, node.run("delete", "t", "a", "--if-fields", "{").exit());
  }

  @Test
  void anErrorInJsonHasItsCause() {
    node.run("put", "t", "c", "{\"n\":1}");
    String exists = node.run("put", "t", "c", "{}", "--if-absent", "-o", "json").err();
    assertTrue(exists.contains("\"cause\":\"exists\""), exists);
    String fields = node.run("delete", "t", "c", "--if-fields", "{\"n\":2}", "-o", "json").err();
    assertTrue(fields.contains("\"cause\":\"fields\""), fields);
  }

  @Test
  void aDotAndAJsonArrayAreAPathOfSegments() {
    node.run("put", "t", "b", "{\"l\":[1,2]}");
    assertEquals("7\n", node.run("update", "t", "b", "--add", ".[\"l\",1]=5").out());
    Run changed =
        node.run(
            "update",
            "t",
            "b",
            "--remove",
            ".[\"l\",0]",
            "--set",
            ".[\"a.b=c\"]=x=y",
            "--set",
            "[0]=1",
            "--returning",
            "new");
    assertEquals("{\"l\":[7],\"a.b=c\":\"x=y\",\"[0]\":1}\n", changed.out());
    assertTrue(changed.err().contains("[0] is a field name"), changed.err());
    assertEquals(
        ExitCode.REFUSED.code(), node.run("update", "t", "b", "--remove", ".[\"l\",1]").exit());
  }
}

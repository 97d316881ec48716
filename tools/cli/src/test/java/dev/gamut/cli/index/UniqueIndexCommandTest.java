package dev.gamut.cli.index;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.Run;
import dev.gamut.cli.TestNode;
import dev.gamut.client.GamutException;
import dev.gamut.client.Query;
import dev.gamut.client.Row;
import dev.gamut.client.Scan;
import dev.gamut.client.Table;
import dev.gamut.model.IndexDuplicate;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Unique indexes on an embedded node, from the command line and the Java client.
@Timeout(120)
@Tag("slow")
final class UniqueIndexCommandTest {
  private static final String CREATE = "index create users by-email --field email";

  private final TestNode node = new TestNode();

  @BeforeEach
  void createDuplicates() {
    assertPrints(0, "", "table create users --partitions 2");
    assertPrints(0, "", "put users ann {\"email\":\"a@example.com\"}");
    assertPrints(0, "", "put users bob {\"email\":\"a@example.com\"}");
  }

  @AfterEach
  void close() {
    node.close();
  }

  private void assertPrints(int exit, String part, String command) {
    Run run = node.run(command.split(" "));
    String printed = run.out() + run.err();
    assertEquals(exit, run.exit(), printed);
    assertTrue(printed.contains(part), printed);
  }

  @Test
  void theCommandsReportDuplicatesUntilTheyAreRepaired() {
    assertPrints(2, "always global", CREATE + " --unique --scope local");
    assertPrints(2, "--wait requires", CREATE + " --wait 1");
    assertPrints(0, "created unique index by-email", CREATE + " --unique --wait 0");
    assertPrints(1, "'ann' and 'bob' have the same value", CREATE + " --unique");
    assertPrints(1, "of another kind", CREATE + " --synchronous");
    assertPrints(0, "by-email: unique, by email, not ready", "index list users");
    assertPrints(0, "index users.by-email: unique, by email, not ready", "status");
    assertPrints(0, "\"state\":\"conflicts\"", "status users -o json");
    assertPrints(0, "by-email\t[\"a@example.com\"]\tann, bob\n", "index list users --duplicates");
    assertPrints(
        0,
        "\"values\":[\"a@example.com\"],\"keys\":[{\"key\":\"ann\"},{\"key\":\"bob\"}]",
        "index list users --duplicates -o json");

    assertPrints(0, "", "delete users bob");
    assertPrints(0, "\"state\":\"ready\"", CREATE + " --unique -o json");
    assertPrints(0, "no duplicates", "index list users --duplicates");
    assertPrints(0, "synchronous index", "query users by-email a@example.com --explain");
    assertPrints(1, "drop the index", "table alter users --strategy leaderless");
    assertPrints(0, "dropped", "index drop users by-email");
    assertPrints(0, "", "put users bob {\"email\":\"a@example.com\"}");
  }

  @Test
  void rejectedChangesGiveTheirReason() {
    assertPrints(0, "", CREATE + " --synchronous");
    assertAll(
        () -> assertPrints(1, "a local table cannot commit", "table alter users --strategy local"),
        () -> assertPrints(2, "is an index", "table alter users.by-email --partitions 3"),
        () -> assertPrints(2, "has no indexes", "index create users.by-email x --field x"));
  }

  @Test
  void theJavaClientReportsDuplicatesUntilTheyAreRepaired() {
    Table users = node.client().table("users");
    assertThrows(
        GamutException.BadRequestException.class, () -> users.openUniqueIndex("by-email", "email"));
    assertEquals(
        List.of(
            new IndexDuplicate(
                List.of("a@example.com"), List.of(Key.of("ann"), Key.of("bob")), false)),
        users.indexDuplicates("by-email").toList());
    assertThrows(
        GamutException.IndexExistsException.class,
        () -> users.openIndex(IndexSpec.global("by-email", "email")));

    users.delete("bob");
    users.openUniqueIndex("by-email", "email");
    assertTrue(users.indexStatus("by-email").isReady());
    assertEquals(0, users.indexDuplicates("by-email").count());
    assertEquals(1, users.query("by-email").equalTo("a@example.com").count());
  }

  @Test
  void rowsWhoseKeysExceedTheKeyLimitArePaged() {
    Table users = node.client().table("users");
    String text = "v".repeat(Limits.INDEX_TEXT_SIZE_MAX);
    List<String> keys = Stream.of("a", "b").map(it -> it.repeat(Limits.KEY_SIZE_MAX)).toList();
    String fields = "{\"a\":\"" + text + "\",\"b\":\"" + text + "\",\"n\":";
    users.putJson(keys.getFirst(), fields + "1}");
    users.openUniqueIndex("long", "a", "b", "n");
    users.putJson(keys.getLast(), fields + "2}");
    Query<Row> query = users.query("long").equalTo(text);
    Scan.Page<Row> first = query.page(1);
    Scan.Page<Row> second = query.page(1, first.next().orElseThrow());
    assertEquals(
        keys, Stream.of(first, second).map(page -> page.items().getFirst().keyText()).toList());
  }

  @Test
  void theBuildDividesTransactionsWhoseRowsAreTooLarge() {
    Table users = node.client().table("users");
    String tags =
        IntStream.range(0, 60)
            .mapToObj(n -> "\"" + "t".repeat(1_000) + n + "\"")
            .toList()
            .toString();
    for (int i = 0; i < 100; i++) {
      users.putJson("k" + i, "{\"group\":1,\"tags\":" + tags + "}");
    }
    users.openSynchronousIndex("by-tag", "group", "tags");
    assertEquals(100, users.query("by-tag").equalTo(1, "t".repeat(1_000) + 7).count());
  }
}

package dev.gamut.cli.user;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import dev.gamut.cli.TestNode;
import dev.gamut.io.Caller;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.Priority;
import dev.gamut.model.Right;
import dev.gamut.model.User;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.node.request.RequestAuthorizer;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `gamut user` against a running node.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class UserCommandTest {
  private final TestNode node = new TestNode();

  @BeforeAll
  void table() {
    assertEquals(0, run("table create stock --replicas 1").exit());
  }

  @AfterAll
  void end() {
    node.close();
  }

  private Run run(String line) {
    return node.run(line.split(" "));
  }

  private Run done(String line) {
    Run run = run(line);
    assertEquals(0, run.exit(), run.err());
    return run;
  }

  private void refused(ExitCode code, String message, String line) {
    Run run = run(line);
    assertEquals(code.code(), run.exit(), run.out());
    assertTrue(run.err().startsWith("gamut: " + message), run.err());
  }

  private static String token(Run run) {
    Matcher token = Pattern.compile("gamut_[A-Za-z0-9_-]{43}").matcher(run.out());
    assertTrue(token.find(), run.out());
    return token.group();
  }

  @Test
  void aUserIsMadeWithATokenThatIsShownOnce() {
    Run made = done("user create ann --read stock,carts --write carts --admin stok");
    assertTrue(made.out().startsWith("ann reads stock; writes carts; administers stok\n"));
    assertTrue(made.err().contains("(table carts does not exist yet)"), made.err());
    assertTrue(made.err().contains("(table stok does not exist yet; did you mean \"stock\"?)"));
    String token = token(made);
    Run listed = done("user list --output json");
    String rights = "{\"carts\":\"write\",\"stock\":\"read\",\"stok\":\"administer\"}";
    assertTrue(
        listed.out().contains("{\"user\":\"ann\",\"rights\":" + rights + ",\"changed\":\"20"),
        listed.out());
    assertFalse(listed.out().contains("gamut_"), listed.out());
    refused(ExitCode.REFUSED, "there is a user 'ann' already", "user create ann --read stock");

    assertNotEquals(token, token(done("user alter ann --new-token --output json")));
    assertTrue(done("user list").out().contains("  reads stock; writes carts; administers stok"));
    Run altered = done("user alter ann --read *");
    assertEquals("ann reads all tables\n", altered.out());

    done("user delete ann");
    refused(ExitCode.REFUSED, "user 'ann' does not exist", "user delete ann");
  }

  @Test
  void aSlipInANameIsAnsweredWithTheNearestOne() {
    done("user create shop@eu --read stock");
    refused(
        ExitCode.REFUSED,
        "user 'shop@us' does not exist; did you mean \"shop@eu\"?",
        "user alter shop@us --read stock");
  }

  @Test
  void aUserForMonitoringNeedsNoPrivileges() {
    assertTrue(done("user create prometheus").err().contains("can read status and metrics"));
    assertTrue(done("user list").out().contains("prometheus"));
  }

  @Test
  void whatSaysNothingOrCannotBeIsWrongUsage() {
    refused(ExitCode.USAGE, "no change is specified for user bob", "user alter bob");
    refused(ExitCode.USAGE, "a user name must have 1 to 64", "user create 4bob --read stock");
    refused(
        ExitCode.USAGE,
        "--read contains an empty table name",
        "user create bob --read stock,,carts");
    refused(ExitCode.USAGE, "nothing to save", "user alter bob --read stock --save credentials");
  }

  @Test
  void withoutEncryptionThereAreNoCredentialsToSave(@TempDir Path folder) {
    Path saved = folder.resolve("bob");
    refused(
        ExitCode.USAGE,
        "--save needs a ca.crt to save",
        "user create bob --read stock --save " + saved);
    assertFalse(Files.exists(saved));
    refused(ExitCode.REFUSED, "user 'bob' does not exist", "user delete bob");
  }

  private String rights(String user) {
    Matcher rights =
        Pattern.compile("\"" + user + "\",\"rights\":(\\{.*?\\})")
            .matcher(done("user list --output json").out());
    assertTrue(rights.find());
    return rights.group(1);
  }

  @Test
  void rightsAreGivenAndTakenOneByOne() {
    done("user create shop --read stock --write orders");
    assertEquals(
        "shop reads stock; writes mails, orders\n", done("user grant shop --write mails").out());
    // Who writes keeps that when it is given a lesser right.
    done("user grant shop --read orders --admin stock");
    assertEquals(
        "{\"mails\":\"write\",\"orders\":\"write\",\"stock\":\"administer\"}", rights("shop"));
    done("user revoke shop --write orders,stock --read mails");
    assertEquals("{\"orders\":\"read\",\"stock\":\"read\"}", rights("shop"));
    assertTrue(
        done("user alter shop --read orders").err().contains("(no longer reads stock; "),
        "what was replaced is said");
    refused(ExitCode.REFUSED, "user 'shopp' does not exist", "user grant shopp --read stock");
    refused(ExitCode.USAGE, "no privileges are specified for user shop", "user revoke shop");
  }

  /// The command that a refusal names gives the right that was missing, and changes nothing else.
  @Test
  void theAdviceOfARefusalGivesThatRightAndKeepsTheOthers() {
    done("user create job --read stock --write orders");
    Catalog catalog =
        Catalog.first(new UUID(0, 1), List.of(new Member(new NodeId(1), "a:1", "")))
            .with(
                1,
                new User(
                    "job", User.digest("t"), Map.of("stock", Right.READ, "orders", Right.WRITE)));
    RequestAuthorizer access = new RequestAuthorizer(false, catalog, List.of());
    for (CatalogChange refused :
        List.of(
            new CatalogChange.DropTable("orders"),
            new CatalogChange.CreateTable(LocksTable.spec()))) {
      Envelope own = Envelope.own(Priority.CONTROL, 1, PartitionId.CATALOG, 0);
      Result.Refused refusal =
          Objects.requireNonNull(
              access.check(new Caller.User(User.digest("t")), new Request(own, refused)));
      Matcher advice = Pattern.compile("`gamut (.*)`").matcher(refusal.message());
      assertTrue(advice.find(), refusal.message());
      done(advice.group(1));
    }
    assertEquals(
        "{\"gamut.locks\":\"write\",\"orders\":\"administer\",\"stock\":\"read\"}", rights("job"));
  }
}
